import { lru } from "tiny-lru";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { toFailure, type Failure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import type { SlackAccount, SlackDirectory, LookupResult } from "../access/sources.ts";

/** Returns data that is at most a minute old, or says since when Slack has not responded. Never throws. */
export type FreshSlackDirectory = {
  readonly members: (userGroup: string) => Promise<LookupResult<ReadonlySet<string>>>;
  readonly account: (memberId: string) => Promise<LookupResult<SlackAccount>>;
  /** Clears the cache of user groups; called when Slack reports a change. */
  readonly forgetMembers: () => void;
};

type FreshSlackOptions = Pick<FreshReadsOptions<unknown>, "clock" | "steady"> & {
  readonly directory: SlackDirectory;
  readonly logger: Logger;
};

/** Slack allows about 20 list calls a minute, so a response is cached for 30 s, and for 30 s more if Slack fails. */
const TIMES = { refreshMs: 30_000, maxAgeMs: 60_000, pauseMs: 5000 };

export function createFreshSlackDirectory({ directory, logger, ...clocks }: FreshSlackOptions): FreshSlackDirectory {
  const cached = <T>(what: string, read: (key: string) => Promise<T>): FreshReads<T> =>
    createFreshReads({
      read,
      ...clocks,
      ...TIMES,
      onFailure: (key, { reason, message }) =>
        logger.warn("cannot read user groups or accounts from slack; roles that depend on them are not granted", {
          what,
          key,
          reason,
          why: message,
        }),
    });
  const cachedMembers = (): FreshReads<ReadonlySet<string>> =>
    cached("user group", async (userGroup) => new Set(await directory.members(userGroup)));
  // Replaced, not emptied, so that a read that began before the change cannot put its old response back.
  let members = cachedMembers();
  const account = cached("account", directory.account);
  return {
    members: async (userGroup) => toLookupResult(await members(userGroup)),
    account: async (memberId) => toLookupResult(await account(memberId)),
    forgetMembers: () => void (members = cachedMembers()),
  };
}

function toLookupResult<T>(fresh: FreshResult<T>): LookupResult<T> {
  if (fresh.ok) return fresh;
  const since = new Date(fresh.since).toISOString().replace("T", " ").slice(0, 19);
  return { ok: false, why: `could not be read from Slack since ${since} UTC (${fresh.failure.reason})` };
}

/** A value that is recent enough to use, or since when reading has failed and why. */
type FreshResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly since: Timestamp; readonly failure: Failure };

/** Never returns a value that was requested more than `maxAgeMs` ago. */
type FreshReads<T> = (key: string) => Promise<FreshResult<T>>;

type FreshReadsOptions<T> = {
  readonly read: (key: string) => Promise<T>;
  readonly clock: Clock;
  /** A monotonic clock. Ages are checked on both: this one may stop while the machine sleeps, `clock` can be set. */
  readonly steady: Clock;
  /** A value younger than this is returned without reading again. */
  readonly refreshMs: number;
  /** While reads fail, the last value is returned until it is this old. */
  readonly maxAgeMs: number;
  /** After a failure, the key is not read again for this long. */
  readonly pauseMs: number;
  /** Called only for the first failure in a row. */
  readonly onFailure?: (key: string, failure: Failure) => void;
};

type Moment = { readonly wall: Timestamp; readonly steady: number };

type Entry<T> = {
  /** `at` is the time of the request, not of the response: the data may be that old. */
  held?: { readonly value: T; readonly at: Moment } | undefined;
  failing?: { readonly since: Timestamp; readonly triedAt: Moment; readonly failure: Failure } | undefined;
  reading?: Promise<void> | undefined;
};

/** Keys come from user input, so the cache needs a limit. */
const MAX_ENTRIES = 1000;

/** A cache that fails closed: it returns no value rather than a stale one. It runs one read at a time for each key. */
export function createFreshReads<T>(options: FreshReadsOptions<T>): FreshReads<T> {
  const { clock, steady, refreshMs, maxAgeMs, pauseMs } = options;
  const entries = lru<Entry<T>>(MAX_ENTRIES);
  const within = (at: Moment | undefined, limitMs: number): boolean => {
    if (at === undefined) return false;
    const ages = [clock.now() - at.wall, steady.now() - at.steady];
    // A clock that was set back makes an age negative.
    return ages.every((age) => age >= 0 && age <= limitMs);
  };
  return async (key) => {
    const entry = entries.get(key) ?? {};
    entries.set(key, entry);
    const isDue = !within(entry.held?.at, refreshMs) && !within(entry.failing?.triedAt, pauseMs);
    if (isDue) entry.reading ??= readInto(entry, key, options).finally(() => (entry.reading = undefined));
    await entry.reading;
    const { held, failing } = entry;
    if (held !== undefined && within(held.at, maxAgeMs)) return { ok: true, value: held.value };
    return { ok: false, since: failing?.since ?? clock.now(), failure: failing?.failure ?? TOO_SLOW };
  };
}

/** The read succeeded, but took longer than `maxAgeMs`. */
const TOO_SLOW: Failure = { reason: "timeout", retryable: true, message: "the answer arrived too late to be used" };

async function readInto<T>(entry: Entry<T>, key: string, options: FreshReadsOptions<T>): Promise<void> {
  const at = momentOf(options);
  try {
    entry.held = { value: await options.read(key), at };
    entry.failing = undefined;
  } catch (error) {
    const failure = toFailure(error);
    if (entry.failing === undefined) options.onFailure?.(key, failure);
    entry.failing = { since: entry.failing?.since ?? at.wall, triedAt: momentOf(options), failure };
  }
}

function momentOf({ clock, steady }: Pick<FreshReadsOptions<unknown>, "clock" | "steady">): Moment {
  return { wall: clock.now(), steady: steady.now() };
}
