import { createHash } from "node:crypto";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tierOf } from "../tiers.ts";
import { readCommitted, SAVED_RECORDS } from "./commit.ts";

/** One file of JSON lines for each run of Jest. To join shards, copy their files into it. */
export const RESULTS = ".cache/results";
const LOCAL_RECORDS = `${RESULTS}/*.jsonl`;

/** One run of one test file. */
export type FileRecord = {
  readonly file: string;
  /** Undefined if the working tree differed from the commit. */
  readonly commit: string | undefined;
  readonly settings: string;
  readonly at: number;
  readonly seconds: number;
  /** `error` is a failure outside of the tests: the file did not load, or its process or an `afterAll` failed. */
  readonly status: "passed" | "failed" | "error";
  /** `partial` if a name filter or a missing program skipped tests. */
  readonly scope: "complete" | "one-product" | "partial";
  /** The drills and alert tests that ran, with the server's version. */
  readonly proofs: readonly { readonly id: string; readonly passed: boolean; readonly version: string }[];
};

/** This machine's records and the saved ones, each once, oldest first. */
export function readRecords(root: string): readonly FileRecord[] {
  return readRecordsIn(root, [SAVED_RECORDS, LOCAL_RECORDS]);
}

export function readLocalRecords(root: string): readonly FileRecord[] {
  return readRecordsIn(root, [LOCAL_RECORDS]);
}

function readRecordsIn(root: string, patterns: readonly string[]): readonly FileRecord[] {
  const files = globSync(patterns, { cwd: root });
  const lines = new Set(files.flatMap((file) => readFileSync(join(root, file), "utf8").split(/\r?\n/u)));
  return [...lines].flatMap(parseRecord).sort((left, right) => left.at - right.at);
}

/** Returns the commit that the saved table describes. It is in the first record, because reruns are saved last. */
export function savedCommit(root: string): string | undefined {
  return readCommitted(root, SAVED_RECORDS)?.split("\n", 1).flatMap(parseRecord)[0]?.commit;
}

/**
 * Saves the records in the repository, so that another machine can continue the run. Unit tests are left out, because
 * they are quick to repeat.
 */
export function saveRecords(root: string, records: readonly FileRecord[]): void {
  const lines = records.filter(({ file }) => tierOf(file) !== "unit").map((record) => `${JSON.stringify(record)}\n`);
  writeFileSync(join(root, SAVED_RECORDS), lines.join(""));
}

/** Skips a line that a kill truncated, and one in another format. */
function parseRecord(line: string): readonly FileRecord[] {
  try {
    const record = JSON.parse(line) as FileRecord;
    return "scope" in record ? [record] : [];
  } catch {
    return [];
  }
}

const SETTING = /^(?:SEALWATCH_(?!FIRST_PORT_RANGE|REQUIRE)|(?:VAULT|PROMTOOL)\w*_BIN$|UPDATE_GOLDEN$)/u;

/** A digest of the sizes, seeds and servers that the environment selects, and of the user: some tests need root. */
export function settingsDigest(env: NodeJS.ProcessEnv = process.env): string {
  const values = Object.keys(env).flatMap((name) => (SETTING.test(name) ? `${name}=${env[name]}` : []));
  return createHash("sha256")
    .update(JSON.stringify([process.getuid?.(), values.sort()]))
    .digest("hex")
    .slice(0, 8);
}

type Run = Pick<FileRecord, "commit" | "settings"> & { readonly oneProduct: boolean };

/**
 * Returns the files that `run` need not repeat. A later failure at the same commit cancels a pass, even with other
 * settings.
 */
export function passedFiles(records: readonly FileRecord[], run: Run): ReadonlySet<string> {
  const passed = new Set<string>();
  for (const { file, commit, settings, status, scope } of records) {
    if (commit === undefined || commit !== run.commit) continue;
    const isEnough = scope === "complete" || (scope === "one-product" && run.oneProduct);
    if (status !== "passed") passed.delete(file);
    else if (isEnough && settings === run.settings) passed.add(file);
  }
  return passed;
}
