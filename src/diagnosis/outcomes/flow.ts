/*
 * Some failures are counted only for the whole cluster. Where they rise just as a steady flow of requests falls, they
 * are that flow's: its clients used to succeed, however small their share of the cluster.
 */
import type { Timestamp } from "../../lib/clock.ts";
import { hasLasted, type Step } from "./baseline.ts";

/** Consecutive steps in which requests were missing from a flow, and failures took their place. */
export type Loss = {
  readonly since: Timestamp;
  readonly seconds: number;
  readonly missing: number;
  /** Beyond the usual ones. */
  readonly failed: number;
  /** The latest missing requests for which too few failures were seen. Later failures make up for them. */
  readonly unexplained: number;
  readonly isConfirmed: boolean;
};

/** Rates are per second, over the last minutes. They stand still during a loss. */
export type Flow = {
  readonly rate: number;
  readonly lastRate: number;
  /** The mean change from one step to the next. Unlike a variance, it soon forgets one jump, as at a deployment. */
  readonly jitter: number;
  readonly failureRate: number;
  /** How long it has been watched. */
  readonly seconds: number;
  readonly loss?: Loss | undefined;
};

/** Short, so that a batch job that has ended is soon no longer missed. */
const MEMORY_SECONDS = 120;

/** From few steps, some of a hundred mounts would look steady by chance. */
const JITTER_SECONDS = 600;

/** About three standard deviations. */
const CHANCE_JITTERS = 2.7;

/** Until then the jitter says too little. */
const MIN_SECONDS = 25;

const MIN_DROP = 0.05;
const MIN_MISSING = 30;

/** OpenBao's leader sees only its share of the refusals, which for so few requests may be none. */
const MAX_UNEXPLAINED = 15;

const NO_LOSS = { seconds: 0, missing: 0, failed: 0, unexplained: 0, isConfirmed: false };

export const NO_FLOW: Flow = { rate: 0, lastRate: 0, jitter: 0, failureRate: 0, seconds: 0 };

/** `leastFailed`: how many failures must be seen for each missing request. */
export function updateFlow(before: Flow, step: Step, leastFailed: number): Flow {
  const { rate, lastRate, jitter, failureRate, loss } = before;
  const seconds = (step.to - step.from) / 1000;
  if (seconds <= 0) return before;
  const missing = rate * seconds - step.ok;
  const failed = step.failed - failureRate * seconds;
  const chance = Math.max(CHANCE_JITTERS * jitter, MIN_DROP * rate) * seconds;
  const last = { ...NO_LOSS, since: step.from, ...loss };
  // A confirmed loss needs only half, so that it does not flap at the threshold.
  const needed = last.isConfirmed ? 0.5 : 1;
  const unexplained = Math.max(0, last.unexplained + missing - failed / (needed * leastFailed));
  const isLost = missing > needed * chance && unexplained <= MAX_UNEXPLAINED;
  // If they had stopped before the failures began, their clients had simply finished.
  const wasUsual = before.seconds >= MIN_SECONDS && (rate - lastRate) * seconds <= chance;
  if (!isLost || !(wasUsual || loss !== undefined)) return learn(before, step, seconds);
  const sums = { seconds: last.seconds + seconds, missing: last.missing + missing, failed: last.failed + failed };
  const longer = { ...last, ...sums, unexplained };
  return { ...before, loss: { ...longer, isConfirmed: last.isConfirmed || confirms(longer) } };
}

function confirms({ unexplained, missing, seconds }: Loss): boolean {
  return unexplained === 0 && missing >= MIN_MISSING && hasLasted(seconds * 1000);
}

/** The loss, if it is a problem. */
export function confirmedLoss({ loss }: Flow): Loss | undefined {
  return loss?.isConfirmed === true ? loss : undefined;
}

/** Goes on after `gapMs` in which nothing was counted, as after an election. */
export function resumeFlow(before: Flow, gapMs: number): Flow {
  if (gapMs > 2 * MEMORY_SECONDS * 1000) return NO_FLOW;
  return { ...before, loss: confirmedLoss(before) };
}

/** Requests a second that still passed during the loss. */
export function rateDuring({ rate }: Flow, { seconds, missing }: Loss): number {
  return Math.max(0, rate - missing / seconds);
}

function learn(before: Flow, { ok, failed }: Step, stepSeconds: number): Flow {
  // The step in which a loss ends is still a part of it.
  if (confirmedLoss(before) !== undefined) return { ...before, loss: undefined };
  const seconds = Math.min(before.seconds + stepSeconds, JITTER_SECONDS);
  const weight = Math.min(1, stepSeconds / Math.min(seconds, MEMORY_SECONDS));
  const lastRate = ok / stepSeconds;
  const change = before.seconds === 0 ? 0 : Math.abs(lastRate - before.lastRate);
  return {
    rate: before.rate + weight * (lastRate - before.rate),
    lastRate,
    jitter: before.jitter + Math.min(1, stepSeconds / seconds) * (change - before.jitter),
    failureRate: before.failureRate + weight * (failed / stepSeconds - before.failureRate),
    seconds,
  };
}
