import { z } from "zod";
import { canonicalJson, type Json } from "../../lib/json.ts";
import { findSecret, redact } from "../../lib/secret.ts";
import type { RunEvent } from "../engine/events.ts";
import type { FinishedRun, OpenRun } from "../engine/run.ts";
import { digest, recordRun, type Report } from "./format-1/record.ts";

/** Name and version of the form of an exported run. */
const EXPORT_FORMAT = "sealwatch-run-export/1";

/** Written into every export, so that it can be verified without sealwatch. Its wording is part of the format. */
export const HASH_RULE =
  "The hash of an entry is the SHA-256, in hex, of four lines joined by line feeds (and none at the end): the hash of the entry before it (64 zeros for the first), the entry's text exactly as it stands here (canonical JSON: keys sorted, no spaces), the id of the run, the entry's sequence. The last hash is the head.";

const Hash = z.string().regex(/^sha256:[0-9a-f]{64}$/u, "a hash like sha256:0123…");

/**
 * `text` is what was hashed. If `redacted`, a possible secret was removed from it, so its hash cannot be recomputed.
 */
const Entry = z.strictObject({
  sequence: z.int().min(1),
  at: z.string(),
  hash: Hash,
  text: z.string(),
  redacted: z.literal(true).optional(),
});

/** An exported run: every entry with its hash, and the report derived from them. */
export const ExportFile = z.strictObject({
  format: z.literal(EXPORT_FORMAT),
  hashRule: z.string(),
  exportedAt: z.string(),
  runId: z.string().min(1),
  head: Hash,
  verification: z.strictObject({ whole: z.boolean(), entries: z.int(), firstBreak: z.int().optional() }),
  report: z.record(z.string(), z.unknown()),
  entries: z.array(Entry).min(1),
});
export type ExportFile = Omit<z.infer<typeof ExportFile>, "report"> & { readonly report: Report };
type ExportEntry = z.infer<typeof Entry>;

type ExportSource = {
  readonly run: OpenRun | FinishedRun;
  readonly head: string;
  readonly stored: readonly { readonly sequence: number; readonly event: RunEvent; readonly hash: string }[];
  /** The result of verifying the chain in the store. */
  readonly firstBreak: number | undefined;
  readonly exportedAt: number;
};

export function exportRun({ run, head, stored, firstBreak, exportedAt }: ExportSource): ExportFile {
  return {
    format: EXPORT_FORMAT,
    hashRule: HASH_RULE,
    exportedAt: new Date(exportedAt).toISOString(),
    runId: run.id,
    head: digest(head),
    verification: {
      whole: firstBreak === undefined,
      entries: stored.length,
      ...(firstBreak !== undefined && { firstBreak }),
    },
    report: recordRun(
      run,
      stored.map(({ event }) => event),
    ),
    entries: stored.map(entryOf),
  };
}

/** JSON with one entry on each line, so that two exports can be compared line by line. */
export function exportText(file: ExportFile): string {
  const { entries, ...head } = file;
  const open = JSON.stringify(head, undefined, 2).replace(/\n\}$/u, "");
  const lines = entries.map((entry) => `    ${JSON.stringify(entry)}`);
  return `${open},\n  "entries": [\n${lines.join(",\n")}\n  ]\n}\n`;
}

function entryOf({ sequence, event, hash }: ExportSource["stored"][number]): ExportEntry {
  const text = canonicalJson(event as unknown as Json);
  const common = { sequence, at: new Date(event.at).toISOString(), hash: digest(hash) };
  const shown = redactEntry(text);
  return shown === text ? { ...common, text } : { ...common, text: shown, redacted: true };
}

/** Our own digests look like key shares, and so does the `sub` of some providers. They must not be redacted. */
const DIGEST = /("(?:runbookDigest|planHash|sha256)":"[0-9a-f]{64}"|"(?:sub|oidc|proxy):[A-Za-z0-9+/=]{44,64}")/u;

function redactEntry(text: string): string {
  const pieces = text.split(DIGEST);
  if (pieces.every((piece, index) => index % 2 === 1 || findSecret(piece) === undefined)) return text;
  return pieces.map((piece, index) => (index % 2 === 1 ? piece : redact(piece))).join("");
}
