import { describe, expect, it, jest } from "@jest/globals";
import { loadTests, type TestSuite } from "../../../../src/runbook-test/load-tests.ts";
import { runSuite } from "../../../../src/runbook-test/run-suite.ts";
import type { PreparedTest } from "../../../../src/runbook-test/test-file.ts";
import { builtinRunbooks } from "../../../../src/runbook/catalog/layout.ts";

jest.setTimeout(1_800_000);

/** These ask people for other things on Vault, and have tests of their own for it. */
const WITH_OWN_TESTS = new Set(["audit-device-failure", "emergency-seal"]);

/** Tests of what only OpenBao does, by the beginning of their names. */
const ONLY_OPENBAO = [
  "OpenBao 2.7",
  // OpenBao's standbys answer requests about their hosts and about raft's members themselves.
  "the audit hangs, the server's metrics with it",
  "the network between the nodes is slow",
  "a node leads again before anybody looks",
  "no number explains it, and the token may not read the machines",
  "it cannot be brought back after all",
  // The simulated Vault reports a KMS failure at once, so nobody has to find it.
  "the KMS fails while the node in hand is down",
  // Only OpenBao restarts for a root token, and only its removed nodes stay unsealed.
  "OpenBao is not restarted while that would cost the quorum",
  "a single OpenBao node restarts in an announced outage",
  "it is unsealed, but no member",
  "the lost nodes are gone for good",
  "enough nodes are unsealed, and the network between them is cut",
  "a disk is full and processors are busy",
  "the leader's machine alone is short of CPU",
  "a survivor is sealed, and the lost come back",
  // Vault's community edition has neither non-voters nor namespaces.
  "non-voters are gone",
  "most nodes run, and most voters do not",
  "a role in a nested namespace",
  "an unfinished search that found nothing",
  "after an unfinished search",
  // OpenBao does not count its responses by status code.
  "an alert whose problem cannot be checked",
  // OpenBao's standbys report their own key term.
  "the key is rotated, and OpenBao's standby",
  // OpenBao's nodes do not notice their removal.
  "nobody leads after the call",
  "OpenBao's removed node",
  "raft is asked as soon as there is a leader",
];

/** `openbao.org` is the domain of an operator's annotations, not the name of a program. */
const withVaultNames = (text: string): string => text.replaceAll(/\b(?:open)?bao\b(?!\.org)/gu, "vault");

/** A test that names a version keeps it. */
function onVault(prepared: PreparedTest, version: string): readonly PreparedTest[] {
  const { test, entry } = prepared;
  const setting = { version, ...prepared.setting, product: "vault" } as const;
  if (prepared.setting.product === "vault") return [{ ...prepared, setting }];
  if (WITH_OWN_TESTS.has(entry.runbook.id) || ONLY_OPENBAO.some((name) => test.name.startsWith(name))) return [];
  const { says, commands } = test.expect;
  const expected = {
    ...test.expect,
    says: says.map(withVaultNames),
    commands: commands?.map(withVaultNames),
  };
  return [{ ...prepared, setting, test: { ...test, expect: expected } }];
}

const { suites } = await loadTests([builtinRunbooks]);

async function play(suite: TestSuite, test: PreparedTest, version: string) {
  const tests = onVault(test, version);
  const played = await runSuite({ ...suite, tests }, { crashEverywhere: false, wanted: () => true });
  const failures = played.tests.flatMap(({ name, flops }) =>
    flops.map(({ differences }) => ({ version, name, differences })),
  );
  return { failures, steps: played.coverage.taken.filter((branch) => branch.endsWith(": ran")) };
}

// The simulator's two versions differ in a few routes, and the drills play Vault 1.21.4 itself.
describe("on a simulated HashiCorp Vault", () => {
  it.each(suites)(
    "$entry.runbook.id comes out as its tests say on 2.2.2, and in each step on 1.21.4",
    async (suite) => {
      const failed: object[] = [];
      const seen = new Set<string>();
      for (const test of suite.tests) {
        const { failures, steps } = await play(suite, test, "2.2.2");
        failed.push(...failures);
        if (steps.every((step) => seen.has(step))) continue;
        for (const step of steps) seen.add(step);
        failed.push(...(await play(suite, test, "1.21.4")).failures);
      }

      expect(seen.size).toBeGreaterThan(0);
      expect(failed).toEqual([]);
    },
  );
});
