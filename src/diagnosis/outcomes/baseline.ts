/* Compares successes and failures with their own recent past. */
import type { Timestamp } from "../../lib/clock.ts";

/** The successes and failures between two readings of the leader's counters. */
export type Step = {
  readonly ok: number;
  readonly failed: number;
  readonly from: Timestamp;
  readonly to: Timestamp;
  /** The mean duration of the step's requests. Requests that time out were sent long before they are counted. */
  readonly tookMs?: number | undefined;
};

/**
 * `busySeconds` leaves out the steps without a success. In a streak, it leaves out the steps without a failure instead.
 */
type Tally = { readonly ok: number; readonly failed: number; readonly seconds: number; readonly busySeconds: number };

/** Consecutive steps in which too few attempts succeeded. Steps without an attempt do not interrupt it. */
export type Streak = Tally & {
  readonly since: Timestamp;
  readonly failedAt: Timestamp;
  /** Successes came as usual until the streak began. If they had stopped earlier, their clients had simply finished. */
  readonly followsSuccess: boolean;
  /** When the next success was due at the latest. */
  readonly dueAt: Timestamp;
  /** The streak is too long to be chance. From then on it is never learned as usual. */
  readonly isConfirmed: boolean;
};

/** The last minutes that had successes. Rates are per second. */
type Recent = {
  readonly rate: number;
  /** The failures that came on top of the usual successes. */
  readonly noise: number;
  /** The longest pause, and when it ended. */
  readonly pause: { readonly seconds: number; readonly at: Timestamp };
};

export type Baseline = {
  /** The usual outcomes, in which older steps weigh less. They are not updated during a streak. */
  readonly usual: Tally;
  readonly succeededAt?: Timestamp | undefined;
  /** The longest recent time between two successes. */
  readonly pauseSeconds: number;
  readonly recent?: Recent | undefined;
  readonly streak?: Streak | undefined;
};

export type Rule = {
  /** Requires that expected successes are missing too. Anyone can add failures, and so lower the share of successes. */
  readonly needsLoss?: boolean;
  /** The part of the usual share of successes that a step must lose to belong to a streak. */
  readonly drop: number;
  /** `excess` is the number of failures beyond the usual number for the streak's duration. */
  readonly confirms: (streak: Streak & { readonly excess: number }, usual: Tally) => boolean;
};

/** After this time a step weighs 1/e. */
const MEMORY_SECONDS = 1800;

const RECENT_SECONDS = 45;

/** Clients that have not paused for this long are no longer expected to. */
const RECENT_PAUSE_MS = 300_000;

/** Longer than an election or the failover of a database. */
const MIN_STREAK_SECONDS = 45;

/** A streak that is not confirmed within this time is learned as usual. */
const UNCONFIRMED_SECONDS = 900;

/**
 * After this time without a failure, the clients have given up. It is longer than the five minutes for which Kubernetes
 * holds back a crashing pod.
 */
const GIVEN_UP_MS = 600_000;

/** What the leader counted before the first poll weighs no more than this, because it may be weeks old. */
const PAST_SECONDS = 300;

const NOTHING: Tally = { ok: 0, failed: 0, seconds: 0, busySeconds: 0 };

export const NO_BASELINE: Baseline = { usual: NOTHING, pauseSeconds: 0 };

/**
 * The rule for clients that used to succeed and now fail. Nearly nothing may succeed. At least `leastMissed` successes
 * must have been seen before, and as many must have been due since. The attempts must go on at `minRateShare` of the
 * usual rate or more.
 */
export function outage({ leastMissed, minRateShare }: Readonly<Record<"leastMissed" | "minRateShare", number>>): Rule {
  return {
    drop: 0.9,
    needsLoss: true,
    confirms: ({ excess, seconds, busySeconds, followsSuccess }, usual) =>
      followsSuccess &&
      excess >= 8 &&
      Math.min(usual.ok, perSecond(usual.ok, usual.seconds) * seconds) >= leastMissed &&
      perSecond(excess, busySeconds) >= perSecond(usual.ok, usual.busySeconds) * minRateShare,
  };
}

/** Many more attempts fail than usual, faster than people make mistakes. */
export function surge(drop: number): Rule {
  return { drop, confirms: ({ excess, seconds }) => excess >= 30 && perSecond(excess, seconds) >= 0.5 };
}

/** Starts from all that the leader has counted since it became active. */
export function baselineOf({ ok, failed, from, to }: Step): Baseline {
  const seconds = Math.max(1, (to - from) / 1000);
  const weight = Math.min(1, PAST_SECONDS / seconds);
  const usual = { ok: ok * weight, failed: failed * weight, seconds: seconds * weight, busySeconds: seconds * weight };
  return { usual, pauseSeconds: 0, succeededAt: ok > 0 ? to : undefined };
}

/** Continues at `at`, after a time in which nothing was counted. That time does not count as a pause of the clients. */
export function resume(before: Baseline, { at, gapMs }: { readonly at: Timestamp; readonly gapMs: number }): Baseline {
  const { streak, succeededAt } = before;
  const resumed = { ...before, succeededAt: succeededAt && succeededAt + gapMs };
  return streak?.isConfirmed === true && at - streak.failedAt < GIVEN_UP_MS ? resumed : endStreak(resumed);
}

export function updateBaseline(before: Baseline, step: Step, rule: Rule): Baseline {
  const { streak } = before;
  const isIdle = step.ok + step.failed === 0;
  const goesOn = isIdle ? streak !== undefined && step.to - streak.failedAt < GIVEN_UP_MS : isBad(before, step, rule);
  if (!goesOn) return learn(endStreak(before), step);
  const longer = extendStreak(before, step, rule);
  const next = { ...before, streak: longer, succeededAt: step.ok > 0 ? step.to : before.succeededAt };
  return longer.isConfirmed || longer.seconds < UNCONFIRMED_SECONDS ? next : endStreak(next);
}

/** The streak, if it is confirmed. */
export function confirmed({ streak }: Baseline): Streak | undefined {
  return streak?.isConfirmed === true ? streak : undefined;
}

/** From 0 to 1; 0 if there was no attempt. */
export function failedShare({ ok, failed }: Pick<Tally, "ok" | "failed">): number {
  return failed === 0 ? 0 : failed / (ok + failed);
}

export function perSecond(count: number, seconds: number): number {
  return seconds === 0 ? 0 : count / seconds;
}

/** A confirmed streak needs only half of the drop, so that it does not flap at the threshold. */
function isBad(before: Baseline, step: Step, rule: Rule): boolean {
  const { usual, streak } = before;
  const needed = streak?.isConfirmed === true ? rule.drop / 2 : rule.drop;
  if (rule.needsLoss === true && step.ok > dueIn(step, expectedOf(before, rule)) * (1 - needed)) return false;
  return step.failed > 0 && 1 - failedShare(step) <= (1 - failedShare(usual)) * (1 - needed);
}

/**
 * The expected outcomes. For a rule that needs a loss, recent background failures count as usual, and the successes of
 * a job that has ended are no longer expected.
 */
function expectedOf({ usual, recent }: Baseline, { needsLoss }: Rule): Tally {
  if (needsLoss !== true || recent === undefined) return usual;
  const { ok, failed, seconds } = usual;
  return { ...usual, ok: Math.min(ok, 2 * recent.rate * seconds), failed: Math.max(failed, recent.noise * seconds) };
}

/** How many successes are usual for the duration of this step. */
function dueIn({ from, to }: Step, usual: Tally): number {
  return (perSecond(usual.ok, usual.seconds) * (to - from)) / 1000;
}

function extendStreak(before: Baseline, step: Step, rule: Rule): Streak {
  const { streak = beginStreak(before, step, rule) } = before;
  const usual = expectedOf(before, rule);
  const tally = add(streak, tallyOf(step, step.failed), 1);
  const longer = { ...streak, ...tally, failedAt: step.failed > 0 ? step.to : streak.failedAt };
  const expected = perSecond(usual.failed, usual.seconds) * longer.seconds;
  const excess = longer.failed - expected;
  // One burst followed by no traffic is not a streak.
  const isConfirmed =
    hasLasted(longer.failedAt - longer.dueAt) && excess >= expected / 2 && rule.confirms({ ...longer, excess }, usual);
  return { ...longer, isConfirmed: streak.isConfirmed || isConfirmed };
}

/** Three scrapes, 15 s apart, may span a little less than 45 s. */
const JITTER_MS = 2000;

export function hasLasted(milliseconds: number): boolean {
  return milliseconds >= MIN_STREAK_SECONDS * 1000 - JITTER_MS;
}

function beginStreak(before: Baseline, { from, to, tookMs = 0 }: Step, { needsLoss }: Rule): Streak {
  const { succeededAt = 0, pauseSeconds, recent } = before;
  const followsSuccess = from - tookMs - succeededAt <= 2000 * pauseSeconds + (to - from);
  const dueAt = needsLoss === true ? Math.max(from, succeededAt + 1000 * (recent?.pause.seconds ?? 0)) : from;
  return { ...NOTHING, since: from, failedAt: to, dueAt, followsSuccess, isConfirmed: false };
}

function endStreak({ streak, ...rest }: Baseline): Baseline {
  if (streak === undefined) return rest;
  // The duration of an outage must not be learned as a usual pause.
  if (streak.isConfirmed) return { ...rest, succeededAt: undefined };
  return { ...rest, usual: add(rest.usual, { ...streak, busySeconds: 0 }, weightAfter(streak.seconds)) };
}

function learn(before: Baseline, step: Step): Baseline {
  const { usual, succeededAt, pauseSeconds, recent } = before;
  const tally = tallyOf(step, step.ok);
  const weight = weightAfter(tally.seconds);
  const pause = step.ok > 0 ? (step.from - (succeededAt ?? step.from)) / 1000 : 0;
  return {
    usual: add(usual, tally, weight),
    recent: step.ok > 0 ? learnRecent(before, step, pause) : recent,
    succeededAt: step.ok > 0 ? step.to : succeededAt,
    pauseSeconds: Math.max(pauseSeconds * weight, pause),
  };
}

function learnRecent({ usual, recent }: Baseline, step: Step, pauseSeconds: number): Recent {
  const seconds = (step.to - step.from) / 1000;
  const [rate, pause] = [perSecond(step.ok, pauseSeconds + seconds), { seconds: pauseSeconds, at: step.to }];
  const last = recent ?? { rate, noise: 0, pause };
  const weight = 1 - Math.exp(-(pauseSeconds + seconds) / RECENT_SECONDS);
  // In an outage that spreads, failures replace successes. Those failures must not be learned as noise.
  const noise = step.ok >= 0.75 * dueIn(step, usual) ? perSecond(step.failed, seconds) : last.noise;
  const isKept = last.pause.seconds > pauseSeconds && step.to - last.pause.at < RECENT_PAUSE_MS;
  return {
    rate: last.rate + weight * (rate - last.rate),
    noise: last.noise + (1 - Math.exp(-seconds / RECENT_SECONDS)) * (noise - last.noise),
    pause: isKept ? last.pause : pause,
  };
}

function tallyOf({ ok, failed, from, to }: Step, busyWith: number): Tally {
  const seconds = (to - from) / 1000;
  return { ok, failed, seconds, busySeconds: busyWith > 0 ? seconds : 0 };
}

function add(older: Tally, newer: Tally, weight: number): Tally {
  return {
    ok: older.ok * weight + newer.ok,
    failed: older.failed * weight + newer.failed,
    seconds: older.seconds * weight + newer.seconds,
    busySeconds: older.busySeconds * weight + newer.busySeconds,
  };
}

function weightAfter(seconds: number): number {
  return Math.exp(-seconds / MEMORY_SECONDS);
}
