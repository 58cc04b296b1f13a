import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { appendFile, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { packageRoot } from "../../src/lib/package/files.ts";
import { readVersion } from "../support/binaries.ts";
import { proofOf } from "./subjects.ts";
import { RESULTS, TABLE } from "./table.ts";

/** Notes the result of each drill and alert scene as soon as its file ends, so a run that is stopped keeps them. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class ResultsReporter {
  #file = join(RESULTS, `${randomUUID()}.jsonl`);
  #commit = readCommit();

  async onTestFileResult({ path }, { testResults, testExecError }) {
    for (const test of testResults) {
      // A test outside of any suite only says that a program is missing.
      const proof = test.status === "pending" || test.ancestorTitles.length === 0 ? undefined : proofOf(path, test);
      if (proof === undefined) continue;
      const passed = test.status === "passed" && !testExecError;
      const result = { id: proof.id, passed, version: await readVersion(proof.server), commit: this.#commit };
      await mkdir(RESULTS, { recursive: true });
      await appendFile(this.#file, `${JSON.stringify({ ...result, at: Date.now() })}\n`);
    }
  }
}

function readCommit() {
  const git = (...args) => execFileSync("git", args, { cwd: packageRoot, encoding: "utf8", stdio: "pipe" }).trim();
  try {
    const isDirty = git("status", "--porcelain", "--", ".", `:!${TABLE}`) !== "";
    return git("rev-parse", "--short=8", "HEAD") + (isDirty ? "-dirty" : "");
  } catch {
    return "unknown";
  }
}
