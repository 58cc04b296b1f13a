/* npm run test:table [-- --reruns]: writes the results table of the tested commit, its records and the durations. */
import { existsSync, globSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { tierOf } from "../tiers.ts";
import { testedCommit, DURATIONS, SAVED_RECORDS, TABLE } from "./commit.ts";
import { committedDurations, recordedDurations } from "./durations.ts";
import { readRecords, savedCommit, saveRecords } from "./records.ts";
import { listProofs } from "./subjects.ts";
import { findReruns, resultRows, resultsPage, tierRows } from "./table.ts";

/** Faster unit test files get no saved duration. There are hundreds of them, and they hardly affect the order. */
const MIN_UNIT_SECONDS = 5;

function fail(reason: string): never {
  process.stderr.write(`cannot write ${TABLE}: ${reason}\n`);
  process.exit(1);
}

const root = process.cwd();
const commit = process.argv.includes("--reruns")
  ? (savedCommit(root) ?? fail(`${SAVED_RECORDS} holds no committed run; run npm run test:all, and commit its results`))
  : (testedCommit(root) ?? fail("the working tree is not a clean checkout; commit or undo what git status lists"));
const all = readRecords(root);
const records = all.filter((record) => record.commit === commit);
if (records.every(({ proofs }) => proofs.length === 0))
  fail(`no drill or alert test has run at ${commit.slice(0, 8)}; run npm run test:all, or check out the tested commit`);
const tiers = tierRows(globSync("test/**/*.test.ts", { cwd: root }), records, commit);
const rows = resultRows(await listProofs(), records, commit);
const reruns = findReruns(all, commit);
await writeFile(join(root, TABLE), resultsPage({ tiers, rows, reruns }, commit));
saveRecords(root, [...records, ...reruns]);

const durations = Object.entries({ ...committedDurations(root), ...recordedDurations(records, true) })
  .filter(([file, seconds]) => existsSync(join(root, file)) && (tierOf(file) !== "unit" || seconds >= MIN_UNIT_SECONDS))
  .sort(([left], [right]) => (left < right ? -1 : 1))
  .map(([file, seconds]) => [file, Math.ceil(seconds)]);
await writeFile(join(root, DURATIONS), `${JSON.stringify(Object.fromEntries(durations), undefined, 2)}\n`);
process.stdout.write(`${TABLE}, ${SAVED_RECORDS} and ${DURATIONS} are written for ${commit.slice(0, 8)}\n`);
