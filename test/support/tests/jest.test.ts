import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, it } from "@jest/globals";
import config from "../../../tools/jest.config.js";
import { temporaryDirectory } from "../temporary-directory.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

const { projects, ...global } = config;
const FIXTURES = { ...global, ...projects[0], rootDir: ROOT, testMatch: ["**/test/fixtures/jest/*.ts"] };

type Report = {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[];
  }[];
};

/** Runs the test files of test/fixtures/jest one after the other in one process, as `npm test` would. */
async function runFixtures(): Promise<{ readonly exitCode: unknown; readonly report: Report }> {
  await using directory = await temporaryDirectory();
  const file = join(directory.path, "report.json");
  const flags = ["--maxWorkers=1", `--config=${JSON.stringify(FIXTURES)}`, "--json", `--outputFile=${file}`];
  const jest = [join(ROOT, "node_modules/jest/bin/jest.js"), ...flags, "test/fixtures/jest"];
  const exitCode = await new Promise((resolve) => {
    execFile(process.execPath, jest, { cwd: ROOT }, (error) => resolve(error?.code ?? 0));
  });
  return { exitCode, report: JSON.parse(await readFile(file, "utf8")) as Report };
}

describe("Jest with modules loaded by Node", () => {
  let exitCode: unknown;
  let files: ReadonlyMap<string, Report["testResults"][number]>;

  beforeAll(async () => {
    const run = await runFixtures();
    exitCode = run.exitCode;
    files = new Map(run.report.testResults.map((each) => [basename(each.name), each]));
  });

  it("fails the run", () => {
    expect(exitCode).toBe(1);
  });

  it("fails a test that hangs, asserts nothing, or leaves an error to nobody, and only that", () => {
    const { assertionResults = [] } = files.get("wrong.ts") ?? {};
    expect(Object.fromEntries(assertionResults.map(({ title, status }) => [title, status]))).toEqual({
      passes: "passed",
      hangs: "failed",
      "asserts nothing": "failed",
      "leaves a rejection to nobody": "failed",
      "throws outside of the test": "failed",
      "is not run": "pending",
      "fails with it": "failed",
      "passes before that": "passed",
    });
  });

  it("reports a suite that cannot end, and a file that does not load", () => {
    expect(files.get("wrong.ts")?.message).toContain("cannot end");
    expect(files.get("broken.ts")).toMatchObject({ status: "failed", assertionResults: [] });
    expect(files.get("broken.ts")?.message).toContain("does not load");
  });

  it("gives each file the environment and the helpers as they were", () => {
    expect(files.get("fresh.ts")?.status).toBe("passed");
  });
});
