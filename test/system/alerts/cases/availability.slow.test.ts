import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { describeWith } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { restart } from "../../outages/operator.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase } from "./test-case.ts";

const TEST_CASES: readonly AlertTestCase[] = [
  {
    alert: "VaultNodeSealed",
    how: "A standby is sealed",
    provoke: async ({ cluster }) => {
      const [standby] = await standbysOf(cluster);
      await standby.seal();
      return standby.unseal;
    },
  },
  {
    alert: "VaultQuorumAtRisk",
    how: "One of three voters is killed",
    provoke: async ({ cluster }) => {
      await waitUntilSettled(cluster);
      const [standby] = await standbysOf(cluster);
      await standby.kill();
      return async () => await restart(standby);
    },
  },
  {
    alert: "VaultNoActiveNode",
    how: "Both standbys are killed, and the leader loses its majority",
    provoke: async ({ cluster }) => {
      const standbys = await standbysOf(cluster);
      for (const node of standbys) await node.kill();
      return async () => await Promise.all(standbys.map(async (node) => await restart(node)));
    },
  },
];

describeWith(["openbao", "prometheus", "alertmanager"], "alerts of availability, on OpenBao", () => {
  runTestCases("openbao", TEST_CASES);
});
