import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { slowDownDisk } from "../../../support/slow-disk.ts";
import { editConfig, joinAnew, removePeer, repeat, write } from "../../outages/operator.ts";
import { waitForSeries } from "../../outages/surfaces.ts";
import { USUAL_SCRAPE_MS } from "../../outages/incident-fixture.ts";
import { keepDoing } from "./keep-doing.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase } from "./test-case.ts";

const AUTOPILOT = "sys/storage/raft/autopilot/configuration";

const LAGGING: AlertTestCase = {
  alert: "VaultFollowerLagging",
  how: "A standby that missed 2500 writes comes back with a disk that takes a second for each sync, and clients write on",
  brieflyTrue: "VaultStandbyStalled",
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
    // Autopilot ignores `server_stabilization_time` until it has been running for that long itself.
    await waitForSeries(prometheus, "time() - sealwatch_cluster_leader_since_timestamp_seconds > 150");
    await write(cluster, AUTOPILOT, { server_stabilization_time: "150s" });
    await removePeer(cluster, joining.name);
    await watch();
    await joinAnew(joining);
    return async () => await write(cluster, AUTOPILOT, { server_stabilization_time: "10s" });
  },
};

describeOnBoth(["vault", "openbao", "strace", "prometheus", "alertmanager"], "alerts of followers", (product) => {
  runTestCases(product, [LAGGING, STUCK], { scrapeMs: USUAL_SCRAPE_MS });
});
