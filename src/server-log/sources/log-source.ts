import type { Clock } from "../../lib/clock.ts";
import { createEntryReader, type EntryReader } from "../entry-reader.ts";
import { createSummarizer, type Summarizer } from "../summary.ts";

/** Where a source puts one node's lines. */
export type LogSink = EntryReader & Summarizer;

/** Reads what is new since its last call; less of the past if `isHurried`. Throws `FailureError` if it cannot. */
export type LogSource = (signal: AbortSignal, isHurried?: boolean) => Promise<void>;

export function createLogSink(clock: Clock): LogSink {
  const summarizer = createSummarizer(() => clock.now());
  return { ...createEntryReader(summarizer.add), ...summarizer };
}
