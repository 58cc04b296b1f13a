import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { restart, rollOut } from "../../outages/operator.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase } from "./test-case.ts";

const TEST_CASE: AlertTestCase = {
  alert: "VaultVersionsDiffer",
  how: "One standby is upgraded, and the other nodes are forgotten",
  inputs: { version: "2.7.2" },
  for: "10m",
  provoke: async ({ cluster }) => {
    const [standby] = await standbysOf(cluster);
    standby.useBinary(requireBinary("openbao"));
    await restart(standby, "SIGTERM");
    return async () => await rollOut(cluster, (node) => node.useBinary(requireBinary("openbao")));
  },
};

const LEFT_BEHIND: AlertTestCase = {
  alert: "VaultNodeOutdated",
  how: "Both standbys are upgraded, and the leader is restarted with its old version",
  provoke: async ({ cluster }) => {
    const leader = await cluster.activeNode();
    await rollOut(cluster, (node) => node !== leader && node.useBinary(requireBinary("openbao")));
    return async () => {
      leader.useBinary(requireBinary("openbao"));
      await restart(leader, "SIGTERM");
    };
  },
};

describeWith(["openbao", "openbao-previous", "prometheus", "alertmanager"], "alerts of versions, on OpenBao", () => {
  for (const testCase of [TEST_CASE, LEFT_BEHIND])
    runTestCases("openbao", [testCase], async () => ({ cluster: { binary: requireBinary("openbao-previous") } }));
});
