import type { Timers } from "../../lib/clock.ts";

/** A call that ends sooner leaves no progress in the journal. */
const NEW_TEXT_AFTER_MS = 1000;
/** A text in which only the numbers change, such as bytes and a rate, is recorded this often: 360 events in an hour. */
const NUMBERS_AFTER_MS = 10_000;

export type CallProgress = {
  readonly report: (text: string) => void;
  /** Drops what was not yet recorded, and all later reports. */
  readonly end: () => void;
};

/** Throttles what a long call reports, so that it may report every piece. The latest text is the one recorded. */
export function createCallProgress(timers: Timers, record: (text: string) => void): CallProgress {
  let recorded: string | undefined;
  let latest = "";
  let due: { readonly isNews: boolean; readonly cancel: () => void } | undefined;
  let isEnded = false;
  const flush = (): void => {
    due = undefined;
    recorded = latest;
    record(latest);
  };
  return {
    report: (text) => {
      latest = text;
      if (isEnded || text === recorded) return;
      const isNews = recorded === undefined || withoutNumbers(text) !== withoutNumbers(recorded);
      if (due !== undefined && (due.isNews || !isNews)) return;
      due?.cancel();
      due = { isNews, cancel: timers.after(isNews ? NEW_TEXT_AFTER_MS : NUMBERS_AFTER_MS, flush) };
    },
    end: () => {
      isEnded = true;
      due?.cancel();
    },
  };
}

/** Without the numbers and their units of bytes. */
function withoutNumbers(text: string): string {
  return text.replaceAll(/[\d.,]+(?: ?[kKMGT]?i?B\b)?/gu, "");
}
