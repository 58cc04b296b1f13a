import { randomUUID } from "node:crypto";
import { appendFileSync, mkdirSync } from "node:fs";
import { join, relative } from "node:path";
import { readVersion } from "../binaries.ts";
import { FULL_RUN, tierOf } from "../tiers.ts";
import { testedCommit } from "./commit.ts";
import { OTHER_PRODUCT } from "./products.ts";
import { RESULTS, settingsDigest } from "./records.ts";
import { proofOf } from "./subjects.ts";

/** Records each test file as soon as it finishes, so that an interrupted run keeps its results. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class ResultsReporter {
  #name = `${randomUUID()}.jsonl`;
  #settings = settingsDigest();
  #versions = new Map();
  #config;
  #commit;

  constructor(config) {
    this.#config = config;
    this.#commit = testedCommit(config.rootDir);
  }

  async onTestFileResult({ path }, { testResults, testExecError, numFailingTests, perfStats }) {
    const { rootDir } = this.#config;
    const ran = testResults.filter((test) => test.status === "passed" || test.status === "failed");
    const status = testExecError ? "error" : numFailingTests > 0 ? "failed" : "passed";
    // Passes in `npm test` are not recorded. Nothing uses them later, and each record costs a `git status`.
    if (status === "passed" && (ran.length === 0 || (!FULL_RUN && tierOf(path) === "unit"))) return;
    this.#checkCommit();
    const record = {
      file: relative(rootDir, path),
      commit: this.#commit,
      settings: this.#settings,
      at: Date.now(),
      seconds: perfStats.runtime / 1000,
      status,
      scope: this.#scopeOf(testResults.filter((test) => test.status === "pending")),
      proofs: await this.#proofsOf(path, ran),
    };
    mkdirSync(join(rootDir, RESULTS), { recursive: true });
    appendFileSync(join(rootDir, RESULTS, this.#name), `${JSON.stringify(record)}\n`);
  }

  /**
   * Once the working tree has changed, the rest of the run counts for no commit. Undoing the change does not help,
   * because workers cache modules.
   */
  #checkCommit() {
    if (this.#commit === undefined || testedCommit(this.#config.rootDir) === this.#commit) return;
    this.#commit = undefined;
    process.stderr.write("The working tree has changed, so the rest of this run counts for no commit.\n");
  }

  #scopeOf(skipped) {
    const isFiltered = Boolean(this.#config.testNamePattern);
    if (skipped.some(({ fullName }) => isFiltered || fullName.includes("(left out: "))) return "partial";
    return skipped.some(({ title }) => title.endsWith(OTHER_PRODUCT)) ? "one-product" : "complete";
  }

  async #proofsOf(path, tests) {
    const proofs = [];
    for (const test of tests) {
      // A test outside of any suite proves nothing. It only reports that a required program is missing.
      const proof = test.ancestorTitles.length === 0 ? undefined : proofOf(path, test);
      if (proof === undefined) continue;
      if (!this.#versions.has(proof.server)) this.#versions.set(proof.server, await readVersion(proof.server));
      proofs.push({ id: proof.id, passed: test.status === "passed", version: this.#versions.get(proof.server) });
    }
    return proofs;
  }
}
