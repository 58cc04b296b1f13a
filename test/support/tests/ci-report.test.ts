import { describe, expect, it } from "@jest/globals";
import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { temporaryDirectory } from "../temporary-directory.ts";

const REPORT = join(import.meta.dirname, "../../..", ".ci", "report.js");
const PASSED = "passed     1.2 s  npm ci";
const PROPERTY = `Error: Property failed after 24 tests
{ seed: -184098742, path: "23:1:4:4", endOnFailure: true }
Counterexample: [["a","a"]]
    at buildError (file:///app/node_modules/fast-check/lib/fast-check.js:2469:16)

[cause]: Error: expect(received).toEqual(expected) // deep equality

- Expected  - 1
+ Received  + 0

  Array [
-   "a",
    "a",
  ]
    at file:///app/test/x.test.ts:11:132`;

type Outcome = { readonly code: number; readonly lines: readonly string[] };

async function report(steps: readonly string[], failures: readonly string[], ...parts: string[]): Promise<Outcome> {
  await using folder = await temporaryDirectory();
  const assertionResults = [
    { status: "passed", fullName: "good", failureMessages: [] },
    ...failures.map((message, index) => ({ status: "failed", fullName: `bad ${index}`, failureMessages: [message] })),
  ];
  const file = { name: join(process.cwd(), "test", "x.test.ts"), startTime: 0, endTime: 1500, assertionResults };
  await mkdir(join(folder.path, "results"));
  await mkdir(join(folder.path, "logs"));
  await writeFile(join(folder.path, "results", "tests.json"), JSON.stringify({ testResults: [file] }));
  const slow = { ...file, name: "test/y.slow.test.ts", assertionResults: [{ status: "pending" }, { status: "todo" }] };
  await writeFile(join(folder.path, "results", "slow.json"), JSON.stringify({ testResults: [slow] }));
  await writeFile(join(folder.path, "logs", "chart--helm.log"), "linting\nError: a bad value\n\n");
  await writeFile(join(folder.path, "steps"), steps.join("\n"));
  return await new Promise((resolve) => {
    execFile(process.execPath, [REPORT, folder.path, "tests", ...parts], (error, stdout) =>
      resolve({ code: error === null ? 0 : Number(error.code), lines: stdout.trim().split("\n") }),
    );
  });
}

describe("the end of the CI's output", () => {
  it("reports how long each step and the slowest files took when all is well", async () => {
    expect(await report([PASSED], [])).toEqual({
      code: 0,
      lines: [PASSED, "", "slowest test files", "     1.5 s  test/x.test.ts", "tests: 1 passed, 0 failed, 0 skipped"],
    });
  });

  it("counts what was skipped, and does not call it passed", async () => {
    const { code, lines } = await report([PASSED], [], "slow");
    expect([code, ...lines.slice(-2)]).toEqual([
      0,
      "       2  in *.slow.test.ts: npm run test:all runs them",
      "tests: 1 passed, 0 failed, 2 skipped",
    ]);
  });

  it("first names each test and step that failed, with why in the same line: what differs, and the seed of a random test", async () => {
    const { code, lines } = await report(
      [PASSED, "FAILED     2.2 s  chart: helm"],
      [PROPERTY, "Error: cannot ask vault: no answer in 2s\n    at file:///app/test/x.test.ts:1:1"],
    );
    expect(code).toBe(1);
    expect(lines.slice(0, 3)).toEqual([
      'FAILED test/x.test.ts: bad 0: seed -184098742: expect(received).toEqual(expected) | -   "a",',
      "FAILED test/x.test.ts: bad 1: cannot ask vault: no answer in 2s",
      "FAILED     2.2 s  chart: helm: Error: a bad value",
    ]);
    expect(lines.at(-1)).toBe("tests: 1 passed, 2 failed, 0 skipped");
  });

  it.each([1, 3, 10, 21, 22, 200])("has at most 25 lines when %d tests failed", async (count) => {
    const { lines } = await report([PASSED], Array<string>(count).fill(PROPERTY));
    expect(lines.length).toBeLessThan(25);
    expect(lines.filter((line) => line.startsWith("FAILED"))).toHaveLength(Math.min(count, 22));
    expect(lines.at(-1)).toBe(`tests: 1 passed, ${count} failed, 0 skipped`);
  });

  it("is bad when a step failed although all tests are good, and when a part of the tests left no results", async () => {
    const step = await report([PASSED, "FAILED     2.2 s  chart: helm"], []);
    expect([step.code, step.lines[0]]).toEqual([1, "FAILED     2.2 s  chart: helm: Error: a bad value"]);
    const part = await report([PASSED], [], "quiet");
    expect([part.code, part.lines[0]]).toEqual([1, "FAILED quiet: it has no results; see the logs of the steps"]);
  });
});
