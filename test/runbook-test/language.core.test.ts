import { fileURLToPath } from "node:url";
import { describe, expect, it } from "@jest/globals";
import { loadTests } from "../../src/runbook-test/load-tests.ts";
import { runSuite } from "../../src/runbook-test/run-suite.ts";

const file = fileURLToPath(new URL("../fixtures/runbook-test-language/tell-seal.test.yaml", import.meta.url));
const [suite] = (await loadTests([file])).suites;
if (suite === undefined) throw new Error("the fixture is no good test file");

describe("a run with gives, causes, finish and built-in names", () => {
  it.each(suite.tests.map(({ test }) => test.name))("%s", async (name) => {
    const { tests } = await runSuite(suite, { crashEverywhere: true, wanted: (each) => each === name });
    expect(tests.map(({ flops: failures }) => failures)).toEqual([[]]);
  });

  it("counts each likely cause of a table, and that none is, as branches", async () => {
    const { coverage } = await runSuite(suite, { crashEverywhere: false, wanted: (name) => name.includes("stops") });
    const ofTable = (branches: readonly string[]) => branches.filter((branch) => branch.startsWith("weigh: "));
    expect(ofTable(coverage.taken)).toEqual(["weigh: ran", "weigh: cause Seal"]);
    expect(ofTable(coverage.missed)).toEqual(["weigh: no cause"]);
  });
});
