/*
 * People have copied the released runbooks and examples with their tests, so those must pass unchanged. If you reword a
 * sentence that one quotes, add it to `src/runbook-test/released-quotes.ts`.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { SuiteResult } from "../../../src/runbook-test/run-suite.ts";
import { call } from "../../cli/captured-io.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";
import { releasedFiles, RELEASES } from "./released-files.ts";

/** The tests that expected a wrong result, which has been corrected since. */
const CORRECTED: Readonly<Record<string, readonly string[]>> = {
  // Vault's last node cannot be sealed, and nobody has to mark that as done any more.
  "0.1.0 runbooks/emergency-seal.test.yaml": [
    "HashiCorp's server seals leaders only, so people stop the process of the last one",
  ],
  // A frozen node is not lost, because it still has its data.
  "0.1.0 runbooks/lost-peer.test.yaml": ["a frozen machine is as lost as one that is gone"],
  "0.1.0 runbooks/no-leader.test.yaml": ["frozen machines are as lost as those that are gone"],
  // The diagnosis knows the KMS key, so the same refusal comes one step earlier.
  "1.0.0 runbooks/seal-migration.test.yaml": ["a key that is about to be deleted is refused"],
};

/** Runbooks without a goal used to end as resolved although people had skipped their work (P14). */
function resolvedSkippedWork({ timeline }: { readonly timeline: readonly string[] }): boolean {
  return /RunFinished +Not verified: .* was not carried out/u.test(timeline.at(-1) ?? "");
}

describe.each(RELEASES)("the runbook tests of version %s", (version) => {
  const files = releasedFiles(version);
  let directory: TemporaryDirectory;

  beforeAll(async () => {
    directory = await temporaryDirectory();
    for (const [path, text] of Object.entries(files)) {
      const file = join(directory.path, path);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
    }
  });
  afterAll(async () => await directory[Symbol.asyncDispose]());

  it.each(Object.keys(files).filter((path) => path.endsWith(".test.yaml")))("%s plays as before", async (path) => {
    const { out, err } = await call(["runbook", "test", "--json", join(directory.path, path)]);
    const tests = (JSON.parse(out) as { results: SuiteResult[] }).results.flatMap((result) => result.tests);
    const corrected = CORRECTED[`${version} ${path}`] ?? [];
    const changed = tests.filter(
      ({ name, flops }) => flops.length > 0 && (corrected.includes(name) || !flops.every(resolvedSkippedWork)),
    );

    expect(err).toBe("");
    expect(tests.length).toBeGreaterThan(0);
    expect(changed.map(({ name }) => name)).toEqual(corrected);
  });
});
