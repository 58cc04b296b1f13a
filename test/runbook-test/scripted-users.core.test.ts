import { fileURLToPath } from "node:url";
import { describe, expect, it } from "@jest/globals";
import { loadTests } from "../../src/runbook-test/load-tests.ts";
import { readTestFile } from "../../src/runbook-test/read-test-file.ts";
import { runSuite, formatTestResult } from "../../src/runbook-test/run-suite.ts";

const file = fileURLToPath(new URL("../fixtures/runbook-test-shipped/outer.test.yaml", import.meta.url));
const { suites, findings } = await loadTests([file]);
const [own] = suites;
if (own === undefined) throw new Error(JSON.stringify(findings));
const entry = { ...own.entry, shippedIncludes: ["inner"] };
const shipped = { ...own, entry, tests: own.tests.map((test) => ({ ...test, entry })) };

async function report(suite: Parameters<typeof runSuite>[0], name: string): Promise<string> {
  const { tests } = await runSuite(suite, { crashEverywhere: true, wanted: (each) => each === name });
  return tests.flatMap(formatTestResult).join("\n");
}

describe("people inside an included shipped runbook", () => {
  it.each(["questions and tasks that nobody is listed for", "another order", "an abort at a task that is not asked"])(
    "%s: passes there, and fails in the team's own",
    async (name) => {
      expect(await report(shipped, name)).toMatch(/^ok/u);
      expect(await report(own, name)).toContain("waits for a human");
    },
  );

  it.each([
    ["nobody at the gate", '"inc.move" (gate) and waits for a human'],
    ["nobody at the team's task", '"ticket" (manual) and waits for a human'],
    ["a scene too many at the team's task", "the run never came to"],
    ["a task that is not asked", 'never came to where starter does "confirm" at "inc.announce"'],
    ["a refusal that is not tried", 'never came to where viewer does "confirm" at "inc.announce"'],
    ["an approval that is not asked for", 'never came to where approver does "approve" at "inc.move"'],
    ["a call that is not made", "- vault.step-down on vault-0"],
  ])("%s: fails", async (name, why) => {
    expect(await report(shipped, name)).toContain(why);
  });

  it("may be listed at a step that is gone", () => {
    const test = { name: "gone", people: [{ at: "inc.gone", confirm: true }], expect: { outcome: "resolved" } };
    const source = { file, id: "outer", text: JSON.stringify({ runbook: "outer", tests: [test] }) };
    expect(readTestFile({ ...source, entry }).ok).toBe(true);
    expect(readTestFile({ ...source, entry: own.entry })).toMatchObject({ findings: [{ rule: "unknown-step" }] });
  });
});

describe("a test that was written for release 1.0.0", () => {
  it("passes with entries at steps that are no longer asked, and reports a refusal that was not tried", async () => {
    const path = fileURLToPath(new URL("../fixtures/runbook-test-shipped/sealing.test.yaml", import.meta.url));
    const [suite] = (await loadTests([path])).suites;
    const { tests } = await runSuite(suite, { crashEverywhere: false, wanted: () => true });

    expect(tests.flatMap(formatTestResult)).toEqual([
      "ok     the checklist comes before the gate",
      '  not checked, because this step is no longer asked here: viewer does "confirm" at "inc.holders"',
    ]);
  });
});
