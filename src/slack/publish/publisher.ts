import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import type { TimedLock } from "../../lib/timed-lock.ts";
import type {
  AlertGroup,
  AlertStore,
  MessageStore,
  Outbox,
  OutboxItem,
  RecordStore,
  RunService,
} from "../../runs/runner/ports.ts";
import type { Audience } from "../audience.ts";
import type { AlertCard } from "../render/alert-card.ts";
import type { Insight } from "../insight.ts";
import type { OutgoingClient } from "../outgoing.ts";
import type { Delay } from "../timing.ts";
import { createAlertActionReader } from "./alert-actions.ts";
import type { Attachments } from "./attachments.ts";
import { createDispatcher, type Dispatcher } from "./dispatcher.ts";
import { createLanes, HOME_LANE } from "./lanes.ts";
import { createLedger, createRecent } from "./ledger.ts";
import type { MatchAlert } from "./match-alert.ts";
import { UP_TO_DATE, type Plan } from "./plan.ts";
import { createRunGroups, planAlert, type AlertPlanner } from "./plan-alert.ts";
import { planConfigNotice } from "./plan-config-notice.ts";
import { planRun, type RunPlanner } from "./plan-run.ts";
import { planSilenceNotice } from "./plan-silence.ts";
import { createAlertRefresher } from "./related-runs.ts";
import { createFacts, type RunRenderOptions } from "./render-run.ts";
import { serveTerms, type Term } from "./sender-lock.ts";
import { planRefusal, watchRefusals } from "./watch-refusals.ts";

/**
 * Keeps the messages in Slack in line with the stored state. Every replica runs a publisher; the one that holds the
 * lock sends.
 */
export type Publisher = {
  readonly start: () => void;
  /** Puts a subject (`run:R1`, `alert:<group key>`, `home:<member>`) into the outbox after a change. Never throws. */
  readonly note: (subject: string) => void;
  /** Resolves when nothing is due. */
  readonly idle: () => Promise<void>;
  /** Waits for the calls in flight, then releases the lock so that another replica takes over at once. */
  readonly stop: () => Promise<void>;
  readonly status: () => Promise<PublisherStatus>;
};

export type PublisherStatus = {
  /** How many items of the outbox are due; undefined if the store does not respond. */
  readonly depth: number | undefined;
  /** Since when the oldest of them has been waiting. */
  readonly oldestAt: Timestamp | undefined;
  /** Since when Slack has given this replica no clear response. */
  readonly unavailableSince: Timestamp | undefined;
  /** Whether this replica holds the lock. */
  readonly isSender: boolean;
};

export type PublisherOptions = Omit<RunRenderOptions, "facts" | "permalink" | "insight"> & {
  readonly outgoing: Pick<OutgoingClient, "post" | "update" | "direct" | "findKeys" | "whoAmI" | "permalink">;
  readonly runs: Pick<RunService, "get" | "list" | "summaries" | "subscribe">;
  readonly alerts: AlertStore;
  readonly messages: MessageStore;
  readonly records: RecordStore;
  readonly outbox: Outbox;
  readonly lock: TimedLock;
  readonly insight: Pick<Insight, "cluster" | "notices" | "isOfSeal" | "alertActionSelector" | "withoutLogs">;
  readonly audience: Audience;
  readonly match: MatchAlert;
  /** The runbook for an alert group, and others that also list it. */
  readonly offered: (group: AlertGroup) => Required<Pick<AlertCard, "runbook" | "others">>;
  readonly channelOf: (cluster: string | undefined) => string;
  readonly silencer?: AlertPlanner["silencer"];
  /** Without it, messages are sent without charts and files. */
  readonly attachments?: Attachments;
  /** Updates a person's Home, and returns the milliseconds until its next update. Without it, no Home is published. */
  readonly updateHome?: (item: OutboxItem) => Promise<number | undefined>;
  readonly clock: Clock;
  readonly delay: Delay;
  readonly timers: Timers;
  readonly logger: Logger;
};

/** Does nothing until `start` is called. */
export function createPublisher(options: PublisherOptions): Publisher {
  const { outbox, clock, logger, runs } = options;
  const stopping = new AbortController();
  const idle = createWaiters();
  const role = createSenderRole(options, idle.release);
  let served: Promise<void> = Promise.resolve();
  return {
    start: () => {
      const unsubscribers = [runs.subscribe(role.notify), outbox.watch(role.notify)];
      stopping.signal.addEventListener("abort", () => unsubscribers.forEach((end) => end()), { once: true });
      const onOther = (): void => {
        if (idle.some()) releaseWhenDone(options, idle);
      };
      served = serveTerms({ ...options, serve: role.serve, onOther, signal: stopping.signal });
    },
    note: (subject) => {
      const failed = (error: unknown): void =>
        logger.error("cannot note what slack should show", { subject, error: toFailure(error).message });
      void outbox.note(subject, clock.now()).then(role.notify, failed);
    },
    idle: async () => {
      const idleAgain = idle.wait();
      role.notify();
      await idleAgain;
    },
    stop: async () => {
      stopping.abort();
      await served;
      idle.release();
    },
    status: async () => {
      const backlog = await outbox.backlog(clock.now()).catch(() => undefined);
      const { count: depth, oldestAt } = backlog ?? { count: undefined, oldestAt: undefined };
      const own = role.status();
      // Every repeat of an alert resets its time in the outbox, so the sender may know of an earlier one.
      return {
        ...own,
        depth,
        oldestAt: oldestAt === undefined ? undefined : Math.min(oldestAt, own.oldestAt ?? oldestAt),
      };
    },
  };
}

/** While another replica sends, only the outbox shows whether it is done. */
function releaseWhenDone({ outbox, clock }: PublisherOptions, idle: Waiters): void {
  void outbox.due(clock.now(), 1).then(
    ([item]) => item === undefined && idle.release(),
    () => {},
  );
}

/** What a replica does while it holds the lock. */
type SenderRole = {
  /** Sends for one term. Its caches end with the term, because another replica may send afterwards. */
  readonly serve: (term: Term) => Promise<void>;
  readonly notify: () => void;
  readonly status: () => Pick<PublisherStatus, "unavailableSince" | "isSender" | "oldestAt">;
};

/**
 * The lanes outlive a term, because Slack's rate limits do too. When the clock is set back, the sender forgets them and
 * begins a new term: all its pauses are times on that clock, and would last until the clock has caught up.
 */
function createSenderRole(options: PublisherOptions, onIdle: () => void): SenderRole {
  const { permalink } = options.outgoing;
  const begin = () => ({ lanes: createLanes(), facts: createFacts(options), setBack: new AbortController() });
  let session = begin();
  const clock = watchClock(options.clock, (milliseconds) => {
    options.logger.warn("the clock was set back; sending to slack begins anew", { milliseconds });
    const { setBack } = session;
    session = begin();
    setBack.abort();
  });
  const groups = createRunGroups(options.runs);
  const probe = options.outgoing.whoAmI;
  let dispatcher: Dispatcher | undefined;
  return {
    serve: async ({ signal: termSignal, isOurs }) => {
      const { lanes, facts, setBack } = session;
      const signal = AbortSignal.any([termSignal, setBack.signal]);
      const rendering = { ...options, permalink, facts };
      const recent = createRecent(options.clock);
      const ledger = createLedger(options.messages, recent, options.clock);
      const outgoing = watchRefusals(options);
      const sender = { ...options, outgoing, attachments: options.attachments, recent, ledger, isOurs };
      const readAction = createAlertActionReader({ ...options.insight, cluster: facts }, options.match, options.clock);
      const planOf = createPlanner({ ...options, rendering, sender, groups, readAction });
      dispatcher = createDispatcher({ ...options, clock, planOf, lanes, probe, onIdle, signal });
      await dispatcher.run();
      dispatcher = undefined;
    },
    notify: () => dispatcher?.notify(),
    status: () => ({
      unavailableSince: dispatcher?.unavailableSince(),
      isSender: dispatcher !== undefined,
      oldestAt: dispatcher?.waitingSince(),
    }),
  };
}

/** A smaller step back only delays messages by as much. */
const SET_BACK_MS = 2000;

function watchClock(clock: Clock, onSetBack: (milliseconds: number) => void): Clock {
  let last = clock.now();
  return {
    now: () => {
      const [before, now] = [last, clock.now()];
      last = now;
      if (before - now > SET_BACK_MS) onSetBack(before - now);
      return now;
    },
  };
}

type Planner = AlertPlanner & Omit<RunPlanner, "planAlert"> & Pick<PublisherOptions, "outbox" | "clock" | "updateHome">;

function createPlanner(planner: Planner): (item: OutboxItem) => Promise<Plan> {
  const planHome = homePlanner(planner);
  const refreshAlerts = createAlertRefresher(planner);
  const alertOf = async (group: string, at?: number) => await planAlert(planner, group, at);
  return async (item) => {
    const [kind, rest] = split(item.subject);
    if (kind === "run") {
      await refreshAlerts(rest);
      return await planRun({ ...planner, planAlert: alertOf }, rest);
    }
    if (kind === "alert") return await alertOf(rest);
    if (kind === "refusal") return await planRefusal(planner, rest);
    if (kind === "config") return await planConfigNotice(planner, item.subject);
    if (kind === "silence") return await planSilenceNotice(planner, item.subject);
    return kind === "home" ? planHome(item) : UP_TO_DATE;
  };
}

function split(subject: string): readonly [kind: string, rest: string] {
  const at = subject.indexOf(":");
  return [subject.slice(0, at), subject.slice(at + 1)];
}

/** A Home is published as a whole, once for each revision of its item in the outbox. */
function homePlanner({ updateHome, rendering: { clock } }: Planner): (item: OutboxItem) => Plan {
  const published = new Map<string, { readonly revision: number; readonly againAt: number | undefined }>();
  return (item) => {
    const { subject, revision } = item;
    const last = published.get(subject);
    if (last?.revision === revision) {
      published.delete(subject);
      return { calls: [], againAt: last.againAt };
    }
    if (updateHome === undefined) return UP_TO_DATE;
    const send = async (): Promise<void> => {
      const againMs = await updateHome(item);
      published.set(subject, { revision, againAt: againMs === undefined ? undefined : clock.now() + againMs });
    };
    return { calls: [{ id: subject, lane: HOME_LANE, rank: 3, order: 0, notBefore: 0, send }], againAt: undefined };
  };
}

/** Callers who wait for the next `release`. */
type Waiters = {
  readonly wait: () => Promise<void>;
  readonly release: () => void;
  readonly some: () => boolean;
};

function createWaiters(): Waiters {
  let waiting: (() => void)[] = [];
  return {
    wait: async () => await new Promise<void>((resolve) => waiting.push(resolve)),
    release: () => {
      const all = waiting;
      waiting = [];
      for (const resolve of all) resolve();
    },
    some: () => waiting.length > 0,
  };
}
