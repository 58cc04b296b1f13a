/*
 * Merges the native metrics of five nodes: megabytes of exposition text a second of one core's time, beside a loop that
 * only reads every byte of the same pages, which shows how quick this machine is now; then pages ten times as large,
 * for the memory. Each side is a process of its own.
 */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { median, reportRow } from "./report.ts";

type Side = { readonly rounds: readonly number[]; readonly rssMb: number; readonly growthMb: number };

const MEGABYTE = 1_000_000;
const TARGET = { atLeast: 0.25 } as const;

async function measure(side: "look" | "parse" | "merge", bytes: number): Promise<Side> {
  const file = fileURLToPath(new URL("passthrough-side.ts", import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [file, side, String(bytes)]);
  return JSON.parse(stdout) as Side;
}

for (const bytes of [50_000, MEGABYTE]) {
  const baseline = await measure("look", bytes);
  const merge = await measure("merge", bytes);
  const sides = { unit: "MB/s", ours: median(merge.rounds), floor: median(baseline.rounds) };
  reportRow({ what: `merging 5 pages of ${bytes / 1000} kB; floor: look at each byte`, ...sides, target: TARGET });
  const parse = await measure("parse", bytes);
  reportRow({ what: "the same pages, only checking and splitting the lines", ...sides, ours: median(parse.rounds) });
}
const large = await measure("merge", 10 * MEGABYTE);
process.stdout.write(
  `5 pages of 10 MB, which the bench itself holds: ${large.growthMb.toFixed(0)} MB more while merging\n`,
);
