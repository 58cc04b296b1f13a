import type { OpenBaoCluster, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { describeWith } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { slowDownDisk } from "../../../support/slow-disk.ts";
import { editConfig, joinAnew, repeat, restart, write } from "../../outages/operator.ts";
import { waitForSeries } from "../../outages/surfaces.ts";
import { USUAL_SCRAPE_MS } from "../../outages/incident-fixture.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { Heal, AlertTestCase, AlertTestEnvironment } from "./test-case.ts";

const AUTOPILOT = "sys/storage/raft/autopilot/configuration";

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

const LAGGING: AlertTestCase = {
  alert: "VaultFollowerLagging",
  how: "A standby that missed 2500 writes comes back with a disk that takes a second for each sync, and clients write on",
  watchesItself: true,
  provoke: async ({ cluster, hold, watch }) => {
    await waitUntilSettled(cluster);
    const leader = await cluster.activeNode();
    const [standby] = await standbysOf(cluster);
    const writeSecrets = async (count: number): Promise<void> =>
      await repeat(count, async (turn) => await cluster.call(leader, "POST", `cubbyhole/${turn}`, { turn }));
    await standby.kill();
    await writeSecrets(2500);
    await standby.start();
    await watch();
    const disk = hold(slowDownDisk(standby.pid ?? 0, 1000));
    const stopWriting = keepDoing(hold, async () => await writeSecrets(100));
    await standby.unseal();
    return async () => await Promise.all([stopWriting(), disk.mend()]);
  },
};

/** On OpenBao the other standby joins as a permanent non-voter first, and the alert must stay quiet for it. */
const STUCK: AlertTestCase = {
  alert: "VaultNonVoterStuck",
  how: "A node joins while autopilot's `server_stabilization_time` is longer than the alert waits",
  watchesItself: true,
  provoke: async ({ cluster, prometheus, watch }) => {
    await waitUntilSettled(cluster);
    const [joining, permanent] = await standbysOf(cluster);
    if (cluster.product === "openbao") {
      await removePeer(cluster, permanent.name);
      await editConfig(permanent, (config) => config.replace(/node_id = .*/u, "$&\n  retry_join_as_non_voter = true"));
      await joinAnew(permanent);
      await waitForSeries(await watch(), `sealwatch_raft_peer_awaits_vote{vault_node="${permanent.name}"} == 0`);
    }
    await watch();
    // Autopilot ignores that time until it has run for as long itself.
    await waitForSeries(prometheus, "time() - sealwatch_cluster_leader_since_timestamp_seconds > 150");
    await write(cluster, AUTOPILOT, { server_stabilization_time: "150s" });
    await removePeer(cluster, joining.name);
    await watch();
    await joinAnew(joining);
    return async () => await write(cluster, AUTOPILOT, { server_stabilization_time: "10s" });
  },
};

async function removePeer(cluster: OpenBaoCluster, name: string): Promise<void> {
  await write(cluster, "sys/storage/raft/remove-peer", { server_id: name });
}

/** Repeats the action until the incident is fixed, or the test environment is disposed of. */
function keepDoing(hold: AlertTestEnvironment["hold"], action: () => Promise<void>): Heal {
  const ending = hold(new DisposableStack());
  const doing = (async () => {
    while (!ending.disposed) await action();
  })();
  // If the test case fails first, its own error says more.
  doing.catch(() => undefined);
  return async () => {
    ending.dispose();
    await doing;
  };
}

function playAll(product: ServerProduct): void {
  runTestCases(product, OUTAGES);
  runTestCases(product, [LAGGING, STUCK], { scrapeMs: USUAL_SCRAPE_MS });
}

describeWith(["vault", "strace", "prometheus", "alertmanager"], "alerts of a cluster, on HashiCorp Vault", () => {
  playAll("vault");
});

describeWith(["openbao", "strace", "prometheus", "alertmanager"], "alerts of a cluster, on OpenBao", () => {
  playAll("openbao");
});
