import { cacheAge, type Clock, type Timestamp } from "../lib/clock.ts";
import { toFailure, type FailureReason } from "../lib/failure.ts";
import { withinCall, type CallOptions } from "./call.ts";
import type { Endpoint } from "./endpoint.ts";
import { raftConfiguration, type RaftConfiguration } from "./endpoints/raft.ts";

/**
 * - `scrape` sets the beat: once in each interval it reads anew, whoever else has read in between.
 * - `view`, such as a page or a card, takes what a scrape has read, and reads only if that is overdue.
 * - `fresh` always reads, and leaves its answers to the others, so that none of them goes back in time.
 */
export type Reader = "scrape" | "view" | "fresh";

type Question<T> = {
  readonly key: string;
  readonly path: string;
  /** For errors: `sys/audit on vault-0`. */
  readonly what: string;
  readonly intervals: number;
  /** For a `not-found` that no cue can change. */
  readonly intervalsIfAbsent?: number | undefined;
  /** The answer is outdated when this changes. Without a result, it lasts one interval. */
  readonly cue?: Promise<string | undefined> | undefined;
  readonly call: CallOptions;
  readonly read: () => Promise<T>;
};

/** The poll that makes a request. `at` is when it began, so a node that delays it does not shift the refresh schedule. */
export type Asker = { readonly reader: Reader; readonly at: Timestamp; readonly clock: Clock };

export type Answer<T> = { readonly value: T; readonly by: Asker; readonly tookMs: number };

/** The answers of one cluster that all readers in a process share, because Vault audits each request. */
export type KeptAnswers = {
  readonly isOn: () => boolean;
  /** Takes what each node says without a token, by its name. Any change outdates all answers. */
  readonly follow: (signals: ReadonlyMap<string, string>, now: Timestamp) => void;
  /** An answer that is due is never given again: if the new read fails, so does this. */
  readonly get: <T>(question: Question<T>, asker: Asker) => Promise<Answer<T>>;
  /**
   * Raft's configuration if a poll has just read it, or found it still valid. Makes no request. It is the same object
   * until it is read again.
   */
  readonly members: () => Promise<RaftConfiguration | undefined>;
};

type Kept = Pick<Question<unknown>, "cue" | "path"> & {
  readonly answer: Promise<Answer<unknown>>;
  readonly at: Timestamp;
  readonly scrapedAt: Timestamp | undefined;
  intervals: number;
  /** The last poll that read it or compared its invalidation key. */
  checkedBy: Asker;
  isAbsent?: true;
};

/** The part of an interval by which a scrape may be early or late. */
const JITTER = 0.1;

/** Asking again at once would only add the same refusal to the audit log. */
const LASTING: ReadonlySet<FailureReason> = new Set(["denied", "not-found", "refused", "standby"]);

export function createKeptAnswers(intervalMs: () => number): KeptAnswers {
  const answers = new Map<string, Kept>();
  const lastSignals = new Map<string, string>();

  const renew = async <T>(
    { key, path, intervals, intervalsIfAbsent, cue, read }: Question<T>,
    by: Asker,
  ): Promise<Answer<T>> => {
    const begunAt = by.clock.now();
    const answer = read().then((value) => ({ value, by, tookMs: by.clock.now() - begunAt }));
    const scrapedAt = by.reader === "scrape" ? by.at : answers.get(key)?.scrapedAt;
    const kept: Kept = { answer, at: by.at, scrapedAt, intervals, cue, path, checkedBy: by };
    answers.set(key, kept);
    return await answer.catch((error: unknown) => {
      const { reason } = toFailure(error);
      if (reason !== "not-found") kept.intervals = 1;
      else if (intervalsIfAbsent !== undefined) [kept.intervals, kept.isAbsent] = [intervalsIfAbsent, true];
      if (!LASTING.has(reason) && answers.get(key) === kept) answers.delete(key);
      throw error;
    });
  };
  const get = async <T>(question: Question<T>, asker: Asker): Promise<Answer<T>> => {
    const { key, cue, call, what } = question;
    const kept = answers.get(key);
    if (kept === undefined || isDue(kept, asker, intervalMs())) return await renew(question, asker);
    if (cue !== undefined && kept.isAbsent !== true) {
      const intervals = await withinCall(intervalsByCue(kept, cue), call, what).catch(() => undefined);
      if (answers.get(key) !== kept) return await get(question, asker);
      if (intervals !== undefined && isDue({ ...kept, intervals }, asker, intervalMs()))
        return await renew(question, asker);
      if (intervals !== undefined) kept.checkedBy = asker;
    }
    try {
      return (await withinCall(kept.answer, call, `cannot read ${what}`)) as Answer<T>;
    } catch (error) {
      // The reader who asked first has left.
      if (toFailure(error).reason === "aborted" && call.signal?.aborted !== true) return await get(question, asker);
      throw error;
    }
  };
  return {
    isOn: () => intervalMs() > 0,
    follow: (signals, now) => {
      const hasChanged = [...signals].some(([node, signal]) => lastSignals.get(node) !== signal);
      for (const [node, signal] of signals) lastSignals.set(node, signal);
      for (const [key, { at, intervals }] of answers)
        if (hasChanged || cacheAge(at, now) > (intervals + 1) * intervalMs()) answers.delete(key);
    },
    get,
    members: async () => await currentOf(raftConfiguration, answers.values(), intervalMs()),
  };
}

async function currentOf<T>({ path }: Endpoint<T>, all: Iterable<Kept>, intervalMs: number): Promise<T | undefined> {
  const isCurrent = ({ at, clock }: Asker): boolean => cacheAge(at, clock.now()) < (1 + 2 * JITTER) * intervalMs;
  const kept = [...all].find((each) => each.path === path && isCurrent(each.checkedBy));
  return (await kept?.answer.catch(() => undefined))?.value as T | undefined;
}

function isDue({ at, scrapedAt, intervals }: Kept, asker: Asker, intervalMs: number): boolean {
  if (asker.reader === "fresh" || intervals === 0) return true;
  const isScrape = asker.reader === "scrape";
  const since = isScrape && intervals === 1 ? scrapedAt : at;
  const waitsForScrape = !isScrape && scrapedAt === at;
  return since === undefined || asker.at - since >= (intervals + (waitsForScrape ? JITTER : -JITTER)) * intervalMs;
}

/** Throws if the cue has timed out. No time is left for another read then, so the answer keeps its pace. */
async function intervalsByCue(kept: Kept, cue: Promise<string | undefined>): Promise<number> {
  const [before, now] = await Promise.all([kept.cue?.catch(() => undefined), cue]);
  if (before === undefined || now === undefined) return 1;
  return before === now ? kept.intervals : 0;
}
