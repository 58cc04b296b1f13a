import { cacheAge, stopwatch, type Clock, type Timestamp } from "../lib/clock.ts";
import { toFailure, type FailureReason } from "../lib/failure.ts";
import { withinCall, type CallOptions } from "./call.ts";
import type { Endpoint } from "./endpoint.ts";
import { raftConfiguration, type RaftConfiguration } from "./endpoints/raft.ts";

/**
 * - `scrape` drives the refresh: it reads once in each interval, whoever else has read in between.
 * - `view`, such as a page or a card, uses what a scrape has read, and reads only if the scrape is overdue.
 * - `fresh` always reads. It caches its responses for the other readers, so that none of them sees older data later.
 */
export type ReaderKind = "scrape" | "view" | "fresh";

type CacheQuery<T> = {
  readonly key: string;
  readonly path: string;
  /** For errors: `sys/audit on vault-0`. */
  readonly what: string;
  readonly intervals: number;
  /** How many intervals a `not-found` stays cached, if no invalidation key can change it. */
  readonly intervalsIfAbsent?: number | undefined;
  /** The response is outdated when this key changes. If the key is unavailable, the response lasts one interval. */
  readonly invalidationKey?: Promise<string | undefined> | undefined;
  readonly call: CallOptions;
  readonly read: () => Promise<T>;
};

/** The poll that makes a request. `at` is when it began, so a node that delays it does not shift the refresh schedule. */
export type CacheRequester = { readonly reader: ReaderKind; readonly at: Timestamp; readonly clock: Clock };

export type CachedResponse<T> = { readonly value: T; readonly by: CacheRequester; readonly tookMs: number };

/** The responses of one cluster that all readers in a process share, because Vault audits each request. */
export type ResponseCache = {
  readonly isOn: () => boolean;
  /** Takes a fingerprint of each node's token-free status, by node name. Any change invalidates the whole cache. */
  readonly follow: (signals: ReadonlyMap<string, string>, now: Timestamp) => void;
  /** An expired response is never returned: if the new read fails, `get` fails too. */
  readonly get: <T>(query: CacheQuery<T>, requester: CacheRequester) => Promise<CachedResponse<T>>;
  /**
   * Raft's configuration, if a poll has just read it or found it still valid. Makes no request. Returns the same object
   * until the configuration is read again.
   */
  readonly members: () => Promise<RaftConfiguration | undefined>;
};

type CacheEntry = Pick<CacheQuery<unknown>, "invalidationKey" | "path"> & {
  readonly response: Promise<CachedResponse<unknown>>;
  readonly at: Timestamp;
  readonly scrapedAt: Timestamp | undefined;
  intervals: number;
  /** The last poll that read the entry or compared its invalidation key. */
  checkedBy: CacheRequester;
  isAbsent?: true;
};

/** The part of an interval by which a scrape may be early or late. */
const JITTER = 0.1;

/** These failures are cached, because querying again at once would only add the same refusal to the audit log. */
const CACHEABLE_FAILURES: ReadonlySet<FailureReason> = new Set(["denied", "not-found", "refused", "standby"]);

export function createResponseCache(intervalMs: () => number): ResponseCache {
  const entries = new Map<string, CacheEntry>();
  const lastSignals = new Map<string, string>();

  const renew = async <T>(
    { key, path, intervals, intervalsIfAbsent, invalidationKey, read }: CacheQuery<T>,
    by: CacheRequester,
  ): Promise<CachedResponse<T>> => {
    const elapsed = stopwatch(by.clock);
    const response = read().then((value) => ({ value, by, tookMs: elapsed() }));
    const scrapedAt = by.reader === "scrape" ? by.at : entries.get(key)?.scrapedAt;
    const entry: CacheEntry = { response, at: by.at, scrapedAt, intervals, invalidationKey, path, checkedBy: by };
    entries.set(key, entry);
    return await response.catch((error: unknown) => {
      const { reason } = toFailure(error);
      if (reason !== "not-found") entry.intervals = 1;
      else if (intervalsIfAbsent !== undefined) [entry.intervals, entry.isAbsent] = [intervalsIfAbsent, true];
      if (!CACHEABLE_FAILURES.has(reason) && entries.get(key) === entry) entries.delete(key);
      throw error;
    });
  };
  const get = async <T>(query: CacheQuery<T>, requester: CacheRequester): Promise<CachedResponse<T>> => {
    const { key, invalidationKey, call, what } = query;
    const entry = entries.get(key);
    if (entry === undefined || isDue(entry, requester, intervalMs())) return await renew(query, requester);
    if (invalidationKey !== undefined && entry.isAbsent !== true) {
      const intervals = await withinCall(intervalsByInvalidationKey(entry, invalidationKey), call, what).catch(
        () => undefined,
      );
      if (entries.get(key) !== entry) return await get(query, requester);
      if (intervals !== undefined && isDue({ ...entry, intervals }, requester, intervalMs()))
        return await renew(query, requester);
      if (intervals !== undefined) entry.checkedBy = requester;
    }
    try {
      return (await withinCall(entry.response, call, `cannot read ${what}`)) as CachedResponse<T>;
    } catch (error) {
      // The reader that started the request has aborted it.
      if (toFailure(error).reason === "aborted" && call.signal?.aborted !== true) return await get(query, requester);
      throw error;
    }
  };
  return {
    isOn: () => intervalMs() > 0,
    follow: (signals, now) => {
      const hasChanged = [...signals].some(([node, signal]) => lastSignals.get(node) !== signal);
      for (const [node, signal] of signals) lastSignals.set(node, signal);
      for (const [key, { at, intervals }] of entries)
        if (hasChanged || cacheAge(at, now) > (intervals + 1) * intervalMs()) entries.delete(key);
    },
    get,
    members: async () => await currentOf(raftConfiguration, entries.values(), intervalMs()),
  };
}

async function currentOf<T>(
  { path }: Endpoint<T>,
  all: Iterable<CacheEntry>,
  intervalMs: number,
): Promise<T | undefined> {
  const isCurrent = ({ at, clock }: CacheRequester): boolean =>
    cacheAge(at, clock.now()) < (1 + 2 * JITTER) * intervalMs;
  const entry = [...all].find((each) => each.path === path && isCurrent(each.checkedBy));
  return (await entry?.response.catch(() => undefined))?.value as T | undefined;
}

function isDue({ at, scrapedAt, intervals }: CacheEntry, requester: CacheRequester, intervalMs: number): boolean {
  if (requester.reader === "fresh" || intervals === 0) return true;
  const isScrape = requester.reader === "scrape";
  const since = isScrape && intervals === 1 ? scrapedAt : at;
  const waitsForScrape = !isScrape && scrapedAt === at;
  return since === undefined || requester.at - since >= (intervals + (waitsForScrape ? JITTER : -JITTER)) * intervalMs;
}

/**
 * Throws if reading the invalidation key has timed out. No time is left for another read then, so the response keeps
 * its interval.
 */
async function intervalsByInvalidationKey(
  entry: CacheEntry,
  invalidationKey: Promise<string | undefined>,
): Promise<number> {
  const [before, now] = await Promise.all([entry.invalidationKey?.catch(() => undefined), invalidationKey]);
  if (before === undefined || now === undefined) return 1;
  return before === now ? entry.intervals : 0;
}
