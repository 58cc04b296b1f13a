import type { Clock, Timestamp } from "../lib/clock.ts";
import type { AuditEntry } from "./audit-entry.ts";
import { isRequestLine, type TimedEntry } from "./parse-entry.ts";
import { createEntryReader, MAX_RECORD_BYTES } from "./read-entries.ts";
import type { Line } from "./split-lines.ts";
import { isUnanswered, UNANSWERED } from "./unanswered.ts";

/** Matches the request records that count without a response: those that never get one, and those with an error. */
const WANTED_REQUEST = new RegExp(`${UNANSWERED.replaceAll("/", String.raw`\\?/`)}|"error":"[^"]`, "u");

/** The usual size of a request with its response, to estimate how many requests the skipped bytes held. */
const USUAL_REQUEST_BYTES = 2800;

/**
 * Receives one node's audit lines from a source. It passes on responses, and the requests that have an error or get no
 * response.
 */
export class AuditSink {
  lastRecordAt: Timestamp | undefined;
  dropped = 0;
  droppedAt: Timestamp | undefined;
  readonly read: (line: Pick<Line, "bytes" | "cut">) => void;
  readonly #clock: Clock;

  constructor(clock: Clock, onEntry: (entry: AuditEntry, at: Timestamp) => void) {
    this.#clock = clock;
    const reader = createEntryReader({
      maxBytes: MAX_RECORD_BYTES,
      skips: (text) => isRequestLine(text) && !WANTED_REQUEST.test(text),
      onEntry: ({ entry, at }: TimedEntry) => {
        if (entry.type === "request" && !entry.error && !isUnanswered(entry)) return;
        this.lastRecordAt = Math.max(at, this.lastRecordAt ?? at);
        onEntry(entry, at);
      },
      onFlaw: (kind) => {
        if (kind === "broken" || kind === "omitted") this.noteDropped(1, this.lastRecordAt);
      },
    });
    this.read = ({ bytes, cut }) => reader.read({ bytes, cut, number: 0, file: "", count: 1, depth: 0 });
  }

  /** With 0 bytes, this marks a gap without counting a dropped request. */
  noteDropped(bytes = 1, at = this.#clock.now()): void {
    this.dropped += Math.ceil(bytes / USUAL_REQUEST_BYTES);
    this.droppedAt = Math.max(at, this.droppedAt ?? at);
  }
}
