/* npm run test:table: writes the results table of the checked-out commit, and the durations, from .cache/results. */
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { tierOf } from "../support/tiers.ts";
import { cleanCommit, DURATIONS, TABLE } from "./commit.ts";
import { committedDurations, recordedDurations } from "./durations.ts";
import { readRecords } from "./records.ts";
import { listProofs } from "./subjects.ts";
import { resultRows, resultsPage } from "./table.ts";

/** Quicker unit files hardly affect the order, and there are hundreds. */
const MIN_UNIT_SECONDS = 5;

function fail(reason: string): never {
  process.stderr.write(`cannot write ${TABLE}: ${reason}\n`);
  process.exit(1);
}

const root = process.cwd();
const commit =
  cleanCommit(root) ?? fail("the working tree is not a clean checkout; commit or undo what git status lists");
const records = readRecords(root).filter((record) => record.commit === commit);
if (records.every(({ proofs }) => proofs.length === 0))
  fail(`no drill or alert test has run at ${commit.slice(0, 8)}; run npm run test:all, or check out the tested commit`);
await writeFile(join(root, TABLE), resultsPage(resultRows(await listProofs(), records, commit), commit));

const durations = Object.entries({ ...committedDurations(root), ...recordedDurations(records, true) })
  .filter(([file, seconds]) => existsSync(join(root, file)) && (tierOf(file) !== "unit" || seconds >= MIN_UNIT_SECONDS))
  .sort(([left], [right]) => (left < right ? -1 : 1))
  .map(([file, seconds]) => [file, Math.ceil(seconds)]);
await writeFile(join(root, DURATIONS), `${JSON.stringify(Object.fromEntries(durations), undefined, 2)}\n`);
process.stdout.write(`${TABLE} and ${DURATIONS} are written for ${commit.slice(0, 8)}\n`);
