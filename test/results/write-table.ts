/* npm run test:table: writes the results table of the tested commit, its records and the durations. */
import { existsSync, globSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { tierOf } from "../support/tiers.ts";
import { testedCommit, DURATIONS, SAVED_RECORDS, TABLE } from "./commit.ts";
import { committedDurations, recordedDurations } from "./durations.ts";
import { readRecords, saveRecords } from "./records.ts";
import { listProofs } from "./subjects.ts";
import { resultRows, resultsPage, tierRows } from "./table.ts";

/** Quicker unit files hardly affect the order, and there are hundreds. */
const MIN_UNIT_SECONDS = 5;

function fail(reason: string): never {
  process.stderr.write(`cannot write ${TABLE}: ${reason}\n`);
  process.exit(1);
}

const root = process.cwd();
const commit =
  testedCommit(root) ?? fail("the working tree is not a clean checkout; commit or undo what git status lists");
const records = readRecords(root).filter((record) => record.commit === commit);
if (records.every(({ proofs }) => proofs.length === 0))
  fail(`no drill or alert test has run at ${commit.slice(0, 8)}; run npm run test:all, or check out the tested commit`);
const tiers = tierRows(globSync("test/**/*.test.ts", { cwd: root }), records, commit);
await writeFile(join(root, TABLE), resultsPage(tiers, resultRows(await listProofs(), records, commit), commit));
saveRecords(root, records);

const durations = Object.entries({ ...committedDurations(root), ...recordedDurations(records, true) })
  .filter(([file, seconds]) => existsSync(join(root, file)) && (tierOf(file) !== "unit" || seconds >= MIN_UNIT_SECONDS))
  .sort(([left], [right]) => (left < right ? -1 : 1))
  .map(([file, seconds]) => [file, Math.ceil(seconds)]);
await writeFile(join(root, DURATIONS), `${JSON.stringify(Object.fromEntries(durations), undefined, 2)}\n`);
process.stdout.write(`${TABLE}, ${SAVED_RECORDS} and ${DURATIONS} are written for ${commit.slice(0, 8)}\n`);
