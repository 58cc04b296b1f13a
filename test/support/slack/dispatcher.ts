import {
  failed,
  type Attempt,
  type Delivery,
  type Envelope,
  type Retry,
} from "../../../src/demo/slack/delivery/delivery.ts";
import { wrapEvent, type Dispatcher } from "../../../src/demo/slack/delivery/dispatcher.ts";
import type { SocketMode } from "../../../src/demo/slack/delivery/socket-mode.ts";
import type { JsonObject } from "../../../src/demo/slack/json-object.ts";
import type { StandInApp, Workspace } from "../../../src/demo/slack/workspace.ts";
import type { Clock } from "../../../src/lib/clock.ts";
import { createHttpMode, replay, type HttpMode, type HttpModeOptions, type SentRequest } from "./http-mode.ts";

/** Delivers user actions to the app, over Socket Mode or HTTP. */
export type TestDispatcher = Dispatcher & {
  /** Like `deliver`, but says why it failed. */
  readonly attempt: (envelope: Envelope) => Promise<Attempt>;
  readonly http: (requestUrl: string) => void;
  readonly socket: () => void;
  readonly deliverTwice: (on: boolean) => void;
  /** Sends the last signed request again; throws if there is none. */
  readonly replayLast: () => Promise<{ readonly status: number; readonly body: string }>;
  readonly lastRequest: () => SentRequest | undefined;
  readonly verifyUrl: () => Promise<boolean>;
  readonly cut: (on: boolean) => void;
};

type DispatcherOptions = Omit<HttpModeOptions, "url"> & {
  readonly sockets: SocketMode;
  readonly workspace: Workspace;
};

/** Uses Socket Mode until `http` is called. */
export function createDispatcher({ sockets, workspace, ...options }: DispatcherOptions): TestDispatcher {
  let http: HttpMode | undefined;
  let twice = false;
  let cut = false;
  const attempt = async (envelope: Envelope): Promise<Attempt> => {
    if (cut) return failed("connection_failed");
    const transport = http ?? sockets;
    const first = transport.attempt(envelope);
    const result = await (twice ? firstAcked(first, transport.attempt(envelope)) : first);
    if (transport !== sockets && result.outcome === "acked")
      workspace.payloads.push({ via: "ack", body: result.payload });
    return result;
  };
  return {
    attempt,
    deliver: async (kind, payload) => {
      const result = await attempt({ kind, payload });
      return result.outcome === "acked" ? result : { outcome: "dispatch_failed" };
    },
    http: (url) => {
      http = createHttpMode({ ...options, url });
      workspace.changed();
    },
    socket: () => {
      http = undefined;
      workspace.changed();
    },
    deliverTwice: (on) => {
      twice = on;
    },
    lastRequest: () => http?.last(),
    replayLast: async () => {
      const last = http?.last();
      if (last === undefined) throw new Error("cannot replay: nothing was sent over HTTP yet; call http(url) and act");
      return await replay(last);
    },
    verifyUrl: async () => {
      if (http === undefined) throw new Error("cannot verify the Request URL: there is none; call http(url) first");
      return await http.verifyUrl();
    },
    reaches: () => !cut && (http !== undefined || sockets.connections() > 0),
    cut: (on) => {
      cut = on;
    },
  };
}

/** The result of a duplicate delivery: acked if either copy was. */
async function firstAcked(first: Promise<Attempt>, second: Promise<Attempt>): Promise<Attempt> {
  const [one, other] = await Promise.all([first, second]);
  return one.outcome === "acked" ? one : other;
}

/** `eventId` sets the event's id; `retry` delivers it as if that many attempts had failed before. */
export type EventOptions = { readonly eventId?: string; readonly retry?: number };

/** Delivers events and, like Slack, retries those that are not acked: at once, after one minute and after five. */
export type EventFeed = {
  /** Resolves after the first attempt or, if that fails, after the immediate retry. */
  readonly publish: (event: JsonObject, options?: EventOptions) => Promise<Delivery>;
  /** Makes all pending retries now. */
  readonly redeliver: () => Promise<void>;
  readonly waiting: () => number;
  readonly close: () => void;
};

type EventFeedOptions = {
  readonly dispatcher: TestDispatcher;
  readonly workspace: Workspace;
  readonly app: StandInApp;
  readonly clock: Clock;
};

/** The delay before each retry. */
const RETRY_AFTER_MS = [0, 60_000, 5 * 60_000] as const;
const POLL_MS = 250;

type UnackedEvent = { readonly payload: JsonObject; readonly retry: Retry; readonly dueAt: number };

/** Checks four times a second whether a retry is due. */
export function createEventFeed({ dispatcher, workspace, app, clock }: EventFeedOptions): EventFeed {
  const unacked = new Set<UnackedEvent>();
  const deliver = async (payload: JsonObject, retry: Retry | undefined): Promise<Delivery> => {
    const result = await dispatcher.attempt({ kind: "events_api", payload, ...(retry === undefined ? {} : { retry }) });
    if (result.outcome === "acked") return result;
    const num = (retry?.num ?? 0) + 1;
    const after = RETRY_AFTER_MS[num - 1];
    if (result.noRetry || after === undefined) return { outcome: "dispatch_failed" };
    const next = { num, reason: result.reason };
    if (after === 0) return await deliver(payload, next);
    unacked.add({ payload, retry: next, dueAt: clock.now() + after });
    return { outcome: "dispatch_failed" };
  };
  const again = async (due: (held: UnackedEvent) => boolean): Promise<void> => {
    const chosen = [...unacked].filter(due);
    for (const held of chosen) unacked.delete(held);
    await Promise.all(chosen.map(async ({ payload, retry }) => await deliver(payload, retry)));
  };
  const timer = setInterval(() => void again(({ dueAt }) => dueAt <= clock.now()), POLL_MS).unref();
  return {
    publish: async (event, { eventId = workspace.nextId("Ev"), retry = 0 } = {}) =>
      await deliver(
        wrapEvent({ app, clock, event, eventId }),
        retry === 0 ? undefined : { num: retry, reason: "http_timeout" },
      ),
    redeliver: async () => await again(() => true),
    waiting: () => unacked.size,
    close: () => clearInterval(timer),
  };
}
