import { createHash } from "node:crypto";
import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { canonicalJson, parseJson, type Json } from "../../lib/json.ts";
import type { RunEvent } from "../engine/events.ts";
import type { StoredEvent } from "../runner/ports.ts";

export function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

/** The "previous hash" of a run's first event. */
export const CHAIN_START = "0".repeat(64);

/** `text` is the event's canonical JSON, byte for byte. */
export type ChainEntry = { readonly sequence: number; readonly text: string; readonly hash: string };

/** What the run's own row records: the number of events, and the hash of the last one. */
export type ChainHead = { readonly version: number; readonly head: string };

/**
 * SHA-256 (hex) of four lines: the previous hash, the event's text, the run's id and the sequence. None of them
 * contains a line break, so different inputs never give the same text. Stored runs depend on this: NEVER change it.
 */
export function chainHash(previous: string, runId: string, entry: Omit<ChainEntry, "hash">): string {
  return sha256(`${previous}\n${entry.text}\n${runId}\n${entry.sequence}`);
}

export function extendChain(runId: string, from: ChainHead, texts: readonly string[]): ChainEntry[] {
  let { head } = from;
  return texts.map((text, index) => {
    const sequence = from.version + index + 1;
    head = chainHash(head, runId, { sequence, text });
    return { sequence, text, hash: head };
  });
}

/**
 * Returns the sequence of the first event that breaks the chain, or undefined. Edits, deletions and reordering break it
 * where they happened; a deletion at the end is detected by the run's row. This CANNOT detect a rewrite of all later
 * hashes and that row, or the deletion of a whole run. For that, compare the head with its copies outside the store: in
 * the Slack thread, on the run's page, in an export.
 */
export function firstBreak(runId: string, entries: readonly ChainEntry[], head: ChainHead): number | undefined {
  let previous = CHAIN_START;
  for (const [index, entry] of entries.entries()) {
    // The hash covers the sequence, so this also finds an event in the wrong position.
    if (entry.hash !== chainHash(previous, runId, entry)) return index + 1;
    previous = entry.hash;
  }
  if (entries.length < head.version) return entries.length + 1;
  if (entries.length > head.version) return head.version + 1;
  return previous === head.head ? undefined : Math.max(1, entries.length);
}

/** The fields that every event has, whichever version wrote it. */
const Envelope = z.looseObject({ type: z.string().min(1), at: z.number() });

/** The text that is stored and hashed. Keys whose value is undefined are left out. */
export function writeEvent(event: RunEvent): string {
  return canonicalJson(event as unknown as Json);
}

/** Throws reason `invalid-answer` if the text is not an event. `where` names the file or the database. */
export function readEvent(runId: string, entry: ChainEntry, where: string): StoredEvent {
  const parsed = Envelope.safeParse(parseJson(entry.text));
  if (parsed.success) return { sequence: entry.sequence, event: parsed.data as unknown as RunEvent, hash: entry.hash };
  const [issue] = parsed.error.issues;
  const what = issue === undefined || issue.path.length === 0 ? "it" : `its "${issue.path.join(".")}"`;
  throw new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message:
      `cannot read event ${entry.sequence} of run ${runId} in ${where}: ${what} is not what sealwatch writes ` +
      `(${issue?.message ?? "no JSON"}); run "sealwatch run verify ${runId}" and restore the store from its backup if it is corrupt`,
  });
}

/*
 * Nine tenths of a run's size is its runbook: the text, its parsed form, and the included runbooks. These are the same
 * for every run, so each is stored once in the table `texts`, by its SHA-256. The event holds a reference instead: a
 * line feed and the digest. Canonical JSON has no line feeds, so the full text can be restored exactly. The hash chain
 * covers the full text.
 */
const REFERENCE = /\n(?<digest>[0-9a-f]{64})/gu;

/** Shorter parts stay in the event, because a reference takes 65 characters itself. */
const MIN_SHARED_LENGTH = 200;

/** The parts that other runs probably share. Sorted, so that replicas lock their rows in the same order. */
export function sharedParts(events: readonly RunEvent[]): readonly string[] {
  const parts = events.flatMap((event): readonly unknown[] =>
    event.type === "RunStarted" ? [event.runbook, event.runbookText, ...Object.values(event.included ?? {})] : [],
  );
  const texts = parts.map((part) => canonicalJson(part as Json)).filter((text) => text.length >= MIN_SHARED_LENGTH);
  return [...new Set(texts)].sort();
}

/** Replaces parts with references. `digestOf` returns the digest under which a part is stored. */
export function shorten(text: string, parts: readonly string[], digestOf: (part: string) => string): string {
  return parts.reduce(
    (left, part) => (left.includes(part) ? left.replaceAll(part, `\n${digestOf(part)}`) : left),
    text,
  );
}

/** Replaces references with their parts. A reference to a missing part stays, so reading and verifying both fail. */
export function expand(text: string, partOf: (digest: string) => string | undefined): string {
  return text.includes("\n")
    ? text.replaceAll(REFERENCE, (reference, digest: string) => partOf(digest) ?? reference)
    : text;
}
