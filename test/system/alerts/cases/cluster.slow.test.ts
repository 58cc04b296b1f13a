import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { joinAnew, removePeer, restart, write } from "../../outages/operator.ts";
import { waitForSeries } from "../../outages/surfaces.ts";
import { keepDoing } from "./keep-doing.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase } from "./test-case.ts";

/** The flapping comes first, because each of the others changes the leader too. */
const OUTAGES: readonly AlertTestCase[] = [
  {
    alert: "VaultLeaderFlapping",
    how: "Each new leader is told to step down",
    thresholds: { leaderChanges: 2 },
    provoke: async ({ cluster, prometheus, hold }) => {
      await waitUntilSettled(cluster);
      return keepDoing(hold, async () => {
        const { name } = await cluster.activeNode();
        await waitForSeries(prometheus, `sealwatch_cluster_leader_info{vault_node="${name}"}`);
        await write(cluster, "sys/step-down");
        await waitForSeries(prometheus, `sealwatch_cluster_leader_info{vault_node!="${name}"}`);
      });
    },
  },
  {
    alert: "VaultClusterSealed",
    how: "Two of three nodes are sealed",
    provoke: async ({ cluster }) => {
      const standbys = await standbysOf(cluster);
      for (const node of standbys) await node.seal();
      return async () => await Promise.all(standbys.map(async (node) => await node.unseal()));
    },
  },
  {
    alert: "VaultClusterUnreachable",
    how: "All nodes are killed",
    provoke: async ({ cluster }) => {
      await cluster.stop();
      return async () => await Promise.all(cluster.nodes.map(async (node) => await restart(node)));
    },
  },
  {
    alert: "VaultProblemUnconfirmed",
    how: "A voter is removed, and then the leader that lists the voters loses its majority",
    provoke: async ({ cluster, prometheus }) => {
      await waitUntilSettled(cluster);
      const [removed, other] = await standbysOf(cluster);
      await removed.kill();
      await removePeer(cluster, removed.name);
      await waitForSeries(prometheus, 'sealwatch_problem{problem="too-few-voters"}');
      await other.kill();
      return async () => {
        await restart(other);
        await cluster.activeNode();
        await joinAnew(removed);
      };
    },
  },
];

describeOnBoth(["vault", "openbao", "prometheus", "alertmanager"], "alerts of a cluster", (product) => {
  runTestCases(product, OUTAGES);
});
