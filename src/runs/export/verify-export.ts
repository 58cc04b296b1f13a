import { toFailure } from "../../lib/failure.ts";
import { parseJson, canonicalJson, type Json } from "../../lib/json.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import type { RunEvent } from "../engine/events.ts";
import { replay } from "../engine/evolve.ts";
import { ExportFile, HASH_RULE } from "./export-file.ts";
import { digest, recordRun, redactTexts } from "./format-1/record.ts";

/** Must hash exactly as the store does. */
type HashEntry = (
  previous: string,
  runId: string,
  entry: { readonly sequence: number; readonly text: string },
) => string;

type Chain = {
  readonly runId: string;
  readonly head: string;
  readonly entries: number;
  /** Entries that do not fit their hash, and claim that a secret was taken out of them. */
  readonly redacted: readonly number[];
};

type ExportVerdict =
  | ({ readonly ok: true; readonly hashes: readonly string[] } & Chain)
  | ({ readonly ok: false; readonly why: string; readonly hashes?: never } & Partial<Chain>);

/** The "previous hash" of a run's first entry. */
const CHAIN_START = "0".repeat(64);

/** Verifies an export without a store: the chain from the first entry to the head, and that the report matches it. */
export function verifyExport(text: string, hash: HashEntry): ExportVerdict {
  const file = parse(text);
  if (typeof file === "string") return invalid(file);
  const { runId, head } = file;
  const fits = (entry: Entry, index: number): boolean => {
    const previous = file.entries[index - 1]?.hash.slice(digest("").length) ?? CHAIN_START;
    return entry.hash === digest(hash(previous, runId, entry));
  };
  const checksums = checksumsIn(file);
  const entries = file.entries.map((entry, index) => {
    if (entry.redacted !== true) return entry;
    const originals = checksums
      .values()
      .map((sum) => ({ ...entry, text: entry.text.replaceAll(HIDDEN, `SHA-256 ${sum}`) }));
    return originals.find((original) => fits(original, index)) ?? entry;
  });
  const unfit = entries.filter((entry, index) => !fits(entry, index));
  const broken = brokenEntry(file, unfit.find(({ redacted }) => redacted !== true)?.sequence);
  if (broken !== undefined) return invalid(broken);
  const chain = { runId, head, entries: entries.length, redacted: unfit.map(({ sequence }) => sequence) };
  // SAFETY: anyone can mark an entry as redacted, and then change it and everything before it.
  if (unfit.length > 0) {
    const why = `NOT verified: entry ${chain.redacted.join(", ")} is marked as redacted, which cannot be distinguished from an edit; verify the run in its store with \`sealwatch run verify RUN\``;
    return { ok: false, why, ...chain };
  }
  const stray = reportMismatch(
    { ...file, entries },
    entries.some((entry, index) => entry.text !== file.entries[index]?.text),
  );
  return stray === undefined ? { ok: true, ...chain, hashes: entries.map((entry) => entry.hash) } : invalid(stray);
}

type ParsedExport = ReturnType<typeof ExportFile.parse>;
type Entry = ParsedExport["entries"][number];

/** Version 0.1.0 took a snapshot's checksum in a sentence for a key share. The step's result still has it. */
const HIDDEN = "SHA-256 <redacted key share>";

/** Limits the hashes that are tried for one entry. A run takes a snapshot or two. */
const MAX_CHECKSUMS = 20;

function checksumsIn({ entries }: ParsedExport): readonly string[] {
  const sums = entries.flatMap(({ text }) => text.match(/(?<="sha256":")[0-9a-f]{64}/gu) ?? []);
  return [...new Set(sums)].slice(0, MAX_CHECKSUMS);
}

function parse(text: string): ParsedExport | string {
  const json = parseJson(text);
  if (json === undefined) return "it is not JSON";
  const parsed = parseUntrusted(ExportFile, json);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  return `it is no exported run: ${issue?.path.join(".") ?? ""}: ${issue?.message ?? "unreadable"}`;
}

function brokenEntry(
  { entries, head, verification, hashRule }: ParsedExport,
  unfit: number | undefined,
): string | undefined {
  for (const [index, { sequence }] of entries.entries()) {
    if (sequence !== index + 1) return `entry ${index + 1} is missing: the one in its place has the number ${sequence}`;
    if (sequence === unfit) return `entry ${sequence} does not fit the chain: it was changed after it was written`;
  }
  if (entries.at(-1)?.hash !== head) return "the last entry is not the head: entries are missing at the end";
  if (verification.entries !== entries.length || hashRule !== HASH_RULE) return "its header was changed";
  if (verification.whole) return undefined;
  return `the chain was broken at entry ${verification.firstBreak ?? "?"} already when it was exported`;
}

/** The report is not hashed, so it is derived from the entries again and compared. */
function reportMismatch({ entries, report }: ParsedExport, hidesChecksums: boolean): string | undefined {
  try {
    const events = entries.map(({ text }) => JSON.parse(text) as RunEvent);
    const moved = events.findIndex(({ at }, index) => new Date(at).toISOString() !== entries[index]?.at);
    if (moved !== -1) return `the time of entry ${moved + 1} was changed`;
    const run = replay(events);
    if (run.status === "none") return "its entries begin no run";
    const derived = canonicalJson(recordRun(run, events) as unknown as Json);
    const expected = hidesChecksums ? derived.replaceAll(/SHA-256 [0-9a-f]{64}/gu, HIDDEN) : derived;
    // An earlier version knew fewer forms of secrets, and left the others in its report.
    const same = expected === canonicalJson(redactTexts(report as Json));
    return same ? undefined : "its report does not follow from its entries: it was changed";
  } catch (error) {
    return `its entries cannot be read: ${toFailure(error).message}`;
  }
}

function invalid(why: string): ExportVerdict {
  return { ok: false, why };
}
