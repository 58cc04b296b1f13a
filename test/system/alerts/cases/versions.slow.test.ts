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

describeWith(["openbao", "openbao-previous", "prometheus", "alertmanager"], "alerts of versions, on OpenBao", () => {
  runTestCases("openbao", [TEST_CASE], async () => ({
    cluster: { binary: requireBinary("openbao-previous") },
  }));
});
