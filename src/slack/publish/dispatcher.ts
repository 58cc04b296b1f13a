/*
 * The loop that brings Slack up to date. It reads what is due from the outbox (a run, an alert group, a Home), plans
 * the calls that each item needs, and makes them by rank, as fast as Slack's rate limits allow. An item is settled
 * only when a new plan finds nothing left to do, so a crash loses nothing.
 */
import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import type { Outbox, OutboxItem } from "../../runs/runner/ports.ts";
import type { Delay } from "../timing.ts";
import { classifySlackError } from "../web-client.ts";
import { EDIT_LANE, type Lane } from "./lanes.ts";
import type { Plan, SlackCall } from "./plan.ts";
import { LaterError, LostLockError, refusalOf } from "./sender.ts";
import { createAvailability, createBackoff, createSleeper, type Availability, type Backoff } from "./waiting.ts";

export type Dispatcher = {
  /** Runs until the signal aborts and the calls in flight have finished. Never rejects. */
  readonly run: () => Promise<void>;
  /** Makes the loop read the outbox at once. */
  readonly notify: () => void;
  readonly unavailableSince: () => Timestamp | undefined;
  /** Since when the longest-waiting item has made no progress; undefined when none is pending. */
  readonly waitingSince: () => Timestamp | undefined;
};

type DispatcherOptions = {
  readonly outbox: Pick<Outbox, "due" | "settle">;
  readonly planOf: (item: OutboxItem) => Promise<Plan>;
  readonly lanes: (name: string) => Lane;
  /** A cheap call that shows whether Slack responds. */
  readonly probe: () => Promise<unknown>;
  /** Called each time the loop finds nothing to do. */
  readonly onIdle: () => void;
  readonly clock: Clock;
  readonly delay: Delay;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  readonly logger: Logger;
};

type Loop = DispatcherOptions & {
  /** By the item's key in the outbox (`run:R1`). */
  readonly pending: Map<string, PendingItem>;
  /** The lane of each call in flight, by the call's id. */
  readonly inFlight: Map<string, string>;
  readonly backoff: Backoff;
  readonly availability: Availability;
  /** Until when a lane that got a 429 makes one call at a time; otherwise each further 429 would cost several calls. */
  readonly throttledUntil: Map<string, Timestamp>;
  readonly wake: () => void;
  readonly tasks: Set<Promise<void>>;
  mustRead: boolean;
  readAt: Timestamp;
};

/** An item of the outbox whose messages may be out of date. */
type PendingItem = {
  item: OutboxItem;
  /** When it was first read. Not reset by changes, so that an item that changes all the time keeps its position in the queue. */
  readonly since: Timestamp;
  /** When one of its calls last succeeded. */
  progressAt: Timestamp;
  state: "stale" | "planning" | "planned";
  changedWhilePlanning: boolean;
  plannedAt: Timestamp;
  calls: readonly SlackCall[];
};

/** The outbox is read at least this often, because other replicas write to it too. */
const POLL_MS = 1000;
const MAX_ITEMS = 2000;
const PLANS_AT_ONCE = 8;
/** Per lane; more than one, so that a call that hangs does not hold up the others. */
const CALLS_AT_ONCE = 4;
/** A plan older than this is made again before its call is sent. */
const FRESH_MS = 50;

export function createDispatcher(options: DispatcherOptions): Dispatcher {
  const { signal, delay, timers } = options;
  const { sleep, wake } = createSleeper(delay, timers);
  const loop: Loop = {
    ...options,
    pending: new Map(),
    inFlight: new Map(),
    backoff: createBackoff(options.clock),
    availability: createAvailability({ ...options, onBack: wake }),
    throttledUntil: new Map(),
    wake,
    tasks: new Set(),
    mustRead: true,
    readAt: 0,
  };
  signal.addEventListener("abort", wake, { once: true });
  return {
    run: async () => {
      while (!signal.aborted) {
        const dueMs = (await readOutbox(loop)) ? startTasks(loop) : POLL_MS;
        await sleep(POLL_MS, dueMs);
      }
      await Promise.all(loop.tasks);
    },
    notify: () => {
      loop.mustRead = true;
      wake();
    },
    unavailableSince: loop.availability.unavailableSince,
    waitingSince: () =>
      loop.pending.size === 0 ? undefined : Math.min(...[...loop.pending.values()].map(({ progressAt }) => progressAt)),
  };
}

/** False if the outbox could not be read. */
async function readOutbox(loop: Loop): Promise<boolean> {
  const { outbox, pending, clock, logger, onIdle } = loop;
  if (!loop.mustRead && clock.now() - loop.readAt < POLL_MS) return true;
  loop.mustRead = false;
  loop.readAt = clock.now();
  try {
    for (const item of await outbox.due(clock.now(), MAX_ITEMS)) {
      const known = pending.get(item.subject);
      if (known === undefined) pending.set(item.subject, newPending(item, clock.now()));
      else if (known.item.revision !== item.revision) {
        known.item = item;
        makeStale(known);
      }
    }
  } catch (error) {
    loop.mustRead = true;
    logger.error("cannot read what slack should show; trying again", { error: toFailure(error).message });
    return false;
  }
  if (pending.size === 0) onIdle();
  return true;
}

function newPending(item: OutboxItem, since: Timestamp): PendingItem {
  return { item, since, progressAt: since, state: "stale", changedWhilePlanning: false, plannedAt: 0, calls: [] };
}

function makeStale(entry: PendingItem): void {
  if (entry.state === "planning") entry.changedWhilePlanning = true;
  else entry.state = "stale";
}

/** Starts the plans and calls that can start now. Returns the milliseconds until the next one can, if any waits. */
function startTasks(loop: Loop): number | undefined {
  const { pending, availability, clock, backoff, signal } = loop;
  if (availability.unavailableSince() !== undefined || signal.aborted) return undefined;
  const now = clock.now();
  const stale = [...pending.values()].filter(({ state }) => state === "stale");
  const ready = stale.filter(({ item }) => backoff.until(item.subject) <= now).toSorted(runsFirst);
  const planning = [...pending.values()].filter(({ state }) => state === "planning").length;
  for (const entry of ready.slice(0, PLANS_AT_ONCE - planning)) track(loop, plan(loop, entry));
  const choices = [...Map.groupBy(queuedCalls(loop), ({ call }) => call.lane)].map(([lane, queued]) =>
    chooseInLane(loop, lane, queued),
  );
  for (const queued of choices.flatMap(({ chosen }) => chosen)) track(loop, send(loop, queued));
  const later = [...choices.map(({ nextAt }) => nextAt), ...stale.map(({ item }) => backoff.until(item.subject))];
  const next = Math.min(...later.filter((at) => at > now));
  return Number.isFinite(next) ? next - now : undefined;
}

/** A gate must not wait until a storm of alerts has been planned. */
function runsFirst(left: PendingItem, right: PendingItem): number {
  const isRun = ({ item }: PendingItem): boolean => item.subject.startsWith("run:");
  return Number(isRun(right)) - Number(isRun(left));
}

function track({ tasks, wake }: Loop, task: Promise<void>): void {
  const settled: Promise<void> = task.finally(() => {
    tasks.delete(settled);
    wake();
  });
  tasks.add(settled);
}

/** Plans an item's calls, and settles it in the outbox if it needs none. */
async function plan(loop: Loop, entry: PendingItem): Promise<void> {
  const { outbox, pending, backoff, clock, planOf, logger } = loop;
  const { item } = entry;
  const { subject } = item;
  entry.state = "planning";
  entry.changedWhilePlanning = false;
  try {
    const { calls, againAt } = await planOf(item);
    entry.calls = calls;
    entry.plannedAt = clock.now();
    entry.state = entry.changedWhilePlanning ? "stale" : "planned";
    backoff.reset(subject);
    if (calls.length > 0 || entry.changedWhilePlanning) return;
    if (await outbox.settle(item, againAt)) pending.delete(subject);
    else makeStale(entry);
    loop.mustRead = true;
  } catch (error) {
    entry.state = "stale";
    const failures = backoff.failed(subject);
    const { message } = toFailure(error);
    logger.warn("cannot bring slack messages up to date; trying again", { subject, failures, error: message });
  }
}

type QueuedCall = { readonly call: SlackCall; readonly entry: PendingItem };

/** Lists each call once, although several items may need it: the runs of one alert all need its card. */
function queuedCalls({ pending, inFlight }: Loop): readonly QueuedCall[] {
  const found = new Map<string, QueuedCall>();
  for (const entry of pending.values())
    for (const call of entry.calls)
      if (!inFlight.has(call.id) && !found.has(call.id)) found.set(call.id, { call, entry });
  return [...found.values()];
}

/** Chooses calls by rank while the lane has room. `nextAt` is when another could start; infinity if none waits. */
function chooseInLane(
  loop: Loop,
  name: string,
  queued: readonly QueuedCall[],
): { chosen: QueuedCall[]; nextAt: Timestamp } {
  const { lanes, clock, backoff, inFlight, throttledUntil } = loop;
  const now = clock.now();
  const readyAt = ({ call }: QueuedCall): Timestamp => Math.max(call.notBefore, backoff.until(call.id));
  const ready = queued.filter((each) => readyAt(each) <= now).toSorted(byRank);
  const later = queued.map(readyAt).filter((at) => at > now);
  const busy = [...inFlight.values()].filter((lane) => lane === name).length;
  const atOnce = (throttledUntil.get(name) ?? 0) > now ? 1 : CALLS_AT_ONCE;
  const lane = lanes(name);
  const chosen: QueuedCall[] = [];
  // The slots are taken only to see how many calls fit. `send` takes them for good, before anything else can.
  const releases: (() => void)[] = [];
  for (const each of ready) {
    const freeAt = lane.freeAt(each.call.rank, now);
    if (freeAt > now) later.push(freeAt);
    if (freeAt > now || busy + chosen.length >= atOnce) break;
    releases.push(lane.take(now));
    chosen.push(each);
  }
  for (const release of releases) release();
  return { chosen, nextAt: Math.min(...later) };
}

function byRank(left: QueuedCall, right: QueuedCall): number {
  return left.call.rank - right.call.rank || left.call.order - right.call.order || left.entry.since - right.entry.since;
}

/** Makes a call if it is still needed. However it ends, the items that needed it are planned again. */
async function send(loop: Loop, { call, entry }: QueuedCall): Promise<void> {
  const { inFlight, lanes, clock, backoff, pending, signal } = loop;
  inFlight.set(call.id, call.lane);
  const release = lanes(call.lane).take(clock.now());
  try {
    const fresh = await refresh(loop, call, entry);
    if (fresh === undefined || signal.aborted) return release();
    await fresh.send();
    entry.progressAt = clock.now();
    backoff.reset(call.id);
  } catch (error) {
    handleFailure(loop, call, error);
  } finally {
    inFlight.delete(call.id);
    for (const each of pending.values()) dropCall(each, call.id);
  }
}

/** The run or alert may have changed while the call was queued, so it is planned again: Slack gets the latest state. */
async function refresh({ clock, planOf }: Loop, call: SlackCall, entry: PendingItem): Promise<SlackCall | undefined> {
  if (entry.state === "planned" && clock.now() - entry.plannedAt <= FRESH_MS) return call;
  const { calls } = await planOf(entry.item);
  return calls.find(({ id, lane, notBefore }) => id === call.id && lane === call.lane && notBefore <= clock.now());
}

function dropCall(entry: PendingItem, id: string): void {
  const left = entry.calls.filter((call) => call.id !== id);
  if (left.length === entry.calls.length) return;
  entry.calls = left;
  makeStale(entry);
}

/** Long enough for the next renewal of the lock to show whether this replica still holds it. */
const LOCK_UNSURE_MS = 500;
/** How long a lane stays throttled after the pause that a 429 asked for. */
const THROTTLED_MS = 60_000;
/** How long a lane pauses after a refusal that its other calls would get too: a bad token, an archived channel. */
const LANE_PAUSE_MS = 15_000;
/** The longest backoff for a call that Slack refuses on its own: many of those must not use up the rate limit. */
const REFUSED_BACKOFF_MS = 10 * 60_000;

function handleFailure(loop: Loop, call: SlackCall, error: unknown): void {
  const { backoff, logger } = loop;
  if (error instanceof LostLockError) return backoff.wait(call.id, LOCK_UNSURE_MS);
  if (error instanceof LaterError) return backoff.wait(call.id, error.waitMs);
  if (!(error instanceof FailureError)) return handleSlackError(loop, call, error);
  const failures = backoff.failed(call.id);
  logger.warn("cannot send to slack; trying again", { step: call.id, failures, error: error.message });
}

/** A 429 pauses the call's lane, an unclear response pauses everything until Slack responds, a refusal delays the call. */
function handleSlackError(loop: Loop, { id, lane }: SlackCall, error: unknown): void {
  const { backoff, lanes, clock, availability, throttledUntil, logger } = loop;
  const failure = classifySlackError(error);
  if (failure.kind === "rate-limited") {
    logger.warn("slack asks for a pause", { lane, milliseconds: failure.waitMs });
    throttledUntil.set(lane, clock.now() + failure.waitMs + THROTTLED_MS);
    return lanes(lane).block(clock.now() + failure.waitMs);
  }
  const refusal = refusalOf(error);
  // All channels share the lane of edits, so one refused channel must not pause it.
  const hitsLane = refusal === "token" || (refusal === "channel" && lane !== EDIT_LANE);
  if (hitsLane) lanes(lane).block(clock.now() + LANE_PAUSE_MS);
  if (failure.kind === "uncertain") availability.doubt();
  const failures = backoff.failed(id, failure.kind === "refused" && !hitsLane ? REFUSED_BACKOFF_MS : undefined);
  logger.warn("cannot send to slack; trying again", { step: id, failures, kind: failure.kind, error: failure.error });
}
