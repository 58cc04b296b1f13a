import { beforeAll, describe, expect, it } from "@jest/globals";
import { rulesOf, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { tierOf } from "../tiers.ts";
import { jestArguments } from "./select.ts";
import { listProofs, MAIN_RUNBOOKS, RUNBOOKS, WITHOUT_TEST_CASE, type Proof } from "./subjects.ts";

let proofs: readonly Proof[];
beforeAll(async () => {
  proofs = await listProofs();
});

const subjects = (fits: (proof: Proof) => boolean) => [...new Set(proofs.filter(fits).map(({ subject }) => subject))];
const select = async (line: string) => await jestArguments(line.split(" "), async () => proofs);

describe("the tests on real servers", () => {
  it.each(["vault", "openbao"])("carry out every runbook on %s", (product) => {
    expect(subjects(({ kind, server }) => kind === "runbook" && server === product).sort()).toEqual(
      RUNBOOKS.toSorted(),
    );
  });

  it.each(["vault", "openbao"])("carry out the main runbooks on %s in the CI", (product) => {
    expect(subjects(({ file, server }) => tierOf(file) === "core" && server === product)).toEqual(
      expect.arrayContaining(MAIN_RUNBOOKS),
    );
  });

  it("provoke every alert, or say why they cannot", async () => {
    const alerts = new Set((await shippedRuleFiles()).flatMap(rulesOf).map(({ alert }) => alert));

    expect([...subjects(({ kind }) => kind === "alert"), ...Object.keys(WITHOUT_TEST_CASE)].sort()).toEqual(
      [...alerts].sort(),
    );
  });

  it("have a name each, under which their results are kept", () => {
    expect(proofs.filter(({ id }, at) => proofs.findIndex((other) => other.id === id) < at)).toEqual([]);
  });
});

describe("the arguments of npm run test:all", () => {
  it("select a runbook's drills in both tiers, and not those of a runbook with a longer name", async () => {
    const args = await select("--shard 1/2 --runbook upgrade");

    expect(args.filter((arg) => !arg.startsWith("test/system/runbooks/drills/upgrade"))).toEqual(["--shard", "1/2"]);
    expect(new Set(args.slice(0, -2).map(tierOf))).toEqual(new Set(["core", "slow"]));
  });

  it("select exactly the test cases of each alert", async () => {
    for (const alert of subjects(({ kind }) => kind === "alert")) {
      const args = await select(`--alert=${alert}`);
      const pattern = new RegExp(args.at(-1)?.replace("--testNamePattern=", "") ?? "", "iu");

      expect(proofs.filter(({ id, file }) => args.includes(file) && pattern.test(id))).toEqual(
        proofs.filter(({ subject }) => subject === alert),
      );
    }
  });

  it.each([
    ["--runbook sealed-nod", 'did you mean "sealed-node"?'],
    ["--alert vaultnodesealed", 'did you mean "VaultNodeSealed"?'],
    ["--alert VaultLeasesNearQuota", "only Vault Enterprise"],
    ["--runbook", "known: "],
    ["--runbook upgrade --alert VaultNodeSealed", "run one after the other"],
  ])("refuse %s", async (line, why) => {
    await expect(select(line)).rejects.toThrow(why);
  });
});
