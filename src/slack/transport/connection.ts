import { SocketModeReceiver } from "@slack/bolt";
import { backoffMs } from "../../lib/backoff.ts";
import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import type { Logger } from "../../lib/logger.ts";
import type { Secret } from "../../lib/secret.ts";
import { createDispatcher, type ConnectOptions } from "../../lib/wire/dispatcher.ts";
import type { SlackObserver } from "../observer.ts";
import { within, type Delay } from "../timing.ts";
import {
  boltLogger,
  clientOptions,
  SLACK_CONNECT_MS,
  classifySlackError,
  type SlackFailure,
  type SlackRoute,
} from "../web-client.ts";
import type { TransportState } from "./transport.ts";

/** One Socket Mode connection. */
export type Socket = {
  readonly receiver: SocketModeReceiver;
  /** Returns at once. Connects, and reconnects whenever the connection closes, until `stop`. */
  readonly start: () => void;
  readonly state: () => TransportState;
  /** Why the last attempt to connect failed, if any did. */
  readonly why: () => string | undefined;
  readonly stop: () => Promise<void>;
};

export type SocketOptions = SlackRoute & {
  readonly appToken: Secret;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly observer: SlackObserver;
  readonly logger: Logger;
  readonly delay: Delay;
  /** Called for every new connection. */
  readonly onConnected: () => void;
  /** Time limit for one attempt; default: 15,000. */
  readonly connectMs?: number;
};

type SocketClient = SocketModeReceiver["client"];

const STOP_MS = 2000;
const CONNECT_MS = 15_000;
/**
 * A connection without a message for this long is reopened: it may be dead although pings are answered. Bolt only
 * closes connections whose pings go unanswered, after 15 to 25 s.
 */
const IDLE_TIMEOUT_MS = 10 * 60_000;

const LONGEST_PAUSE_MS = 30_000;
/** A connection that closes sooner counts as short-lived: the app has too many, or something in between cuts them. */
const SHORT_LIFE_MS = 5000;
/** After this many short-lived connections in a row, reconnecting backs off. */
const SHORT_LIVES = 3;

type Status = {
  state: TransportState;
  looping: boolean;
  /** Failed attempts since the last connection. */
  fails: number;
  /** Why the last attempt failed. */
  why?: string;
  openedAt: Timestamp;
  /** Short-lived connections in a row. */
  shortLives: number;
};

/**
 * We reconnect ourselves. Bolt's reconnecting leaves a gap of five seconds at every refresh, in which clicks are lost,
 * and exits the process when its last attempt fails.
 */
export function createSocket(options: SocketOptions): Socket {
  const { logger, observer, clock, timers, connectMs = CONNECT_MS } = options;
  // Bolt cannot close the socket of a dispatcher that we gave it, and an unresponsive peer would keep it open.
  let dropConnection = (): void => {};
  const receiver = createReceiver(options, (socket) => (dropConnection = () => void socket.destroy()));
  const { client } = receiver;
  const stopping = new AbortController();
  const status: Status = { state: "connecting", looping: false, fails: 0, openedAt: 0, shortLives: 0 };
  const connect = (): void => void connectLoop({ ...options, status, client, signal: stopping.signal, connectMs });
  let endWatch = (): void => {};
  const watch = (): void => {
    endWatch();
    endWatch = timers.after(IDLE_TIMEOUT_MS, () => {
      logger.info("a connection to slack has been idle for too long; reconnecting");
      forceDisconnect(client);
    });
  };
  guardMessages(client, logger, () => {
    observer.heard();
    if (status.state === "connected") watch();
  });
  client.on("connected", () => {
    // The bot stopped while this attempt was under way.
    if (status.state === "stopped") return forceDisconnect(client);
    status.state = "connected";
    status.openedAt = clock.now();
    observer.connection("opened");
    watch();
    options.onConnected();
  });
  client.on("disconnected", () => {
    dropConnection();
    endWatch();
    if (status.state === "connected") noteLoss(status, clock.now(), observer);
    connect();
  });
  return {
    receiver,
    state: () => status.state,
    why: () => status.why,
    start: connect,
    stop: async () => {
      if (status.state === "connected") observer.connection("lost");
      status.state = "stopped";
      endWatch();
      stopping.abort();
      if (!(await within(STOP_MS, client.disconnect()))) forceDisconnect(client);
    },
  };
}

function createReceiver(options: SocketOptions, onSocket: NonNullable<ConnectOptions["onSocket"]>): SocketModeReceiver {
  const { appToken, proxies, logger } = options;
  return new SocketModeReceiver({
    appToken: appToken.reveal(),
    logger: boltLogger(logger),
    dispatcher: createDispatcher({ connectMs: SLACK_CONNECT_MS, proxies, onSocket }),
    autoReconnectEnabled: false,
    clientPingTimeout: 15_000,
    serverPingTimeout: 60_000,
    // Must be a fresh object: Bolt modifies it.
    installerOptions: { clientOptions: clientOptions(options, 10_000) },
    // Bolt's default handler acks in some cases, without awaiting it, over a connection that may be gone.
    processEventErrorHandler: async ({ error }) => {
      logger.error("cannot handle what slack delivered", { error: error.name });
      return await Promise.resolve(false);
    },
  });
}

function noteLoss(status: Status, now: Timestamp, observer: SlackObserver): void {
  status.state = "connecting";
  status.shortLives = now - status.openedAt < SHORT_LIFE_MS ? status.shortLives + 1 : 0;
  observer.connection("lost");
}

type Loop = {
  readonly delay: Delay;
  readonly logger: Logger;
  readonly status: Status;
  readonly client: SocketClient;
  readonly signal: AbortSignal;
  readonly connectMs: number;
};

/**
 * Retries until connected. There must be no `await` between the last check of the state and `looping = false`, or a
 * connection lost in between would never be reopened.
 */
async function connectLoop(loop: Loop): Promise<void> {
  const { status, signal, delay } = loop;
  if (status.looping) return;
  status.looping = true;
  const tooSoon = status.shortLives - SHORT_LIVES;
  if (tooSoon > 0) await delay(pauseAfter(tooSoon), signal);
  while (status.state === "connecting" && !signal.aborted) {
    await attempt(loop);
    if (status.state === "connecting") await delay(pauseAfter(status.fails), signal);
  }
  status.looping = false;
}

function pauseAfter(fails: number): number {
  return backoffMs(fails, 250, LONGEST_PAUSE_MS);
}

async function attempt({ status, client, logger, connectMs }: Loop): Promise<void> {
  let error = "no connection in time";
  try {
    if (await within(connectMs, client.start())) {
      status.fails = 0;
      return;
    }
    forceDisconnect(client);
  } catch (thrown) {
    error = thrown === undefined ? "the connection closed" : describeFailure(classifySlackError(thrown));
  }
  status.fails += 1;
  status.why = error;
  logger.warn("cannot connect to slack; trying again", { fails: status.fails, error });
}

/** Slack's error codes and our own messages are safe to show; a network error's text may contain anything. */
function describeFailure(failure: SlackFailure): string {
  if (failure.kind === "uncertain" && failure.isOurs === true) return failure.error;
  return failure.kind === "refused" ? `Slack refuses the app token (${failure.error})` : failure.kind;
}

/** For a peer that may be unresponsive: the first call asks to close, the second closes without waiting for the response. */
function forceDisconnect(client: SocketClient): void {
  void client.disconnect();
  void client.disconnect();
}

type OnMessage = (data: unknown, isBinary: unknown) => unknown;

/**
 * Catches what Bolt's own listener throws, for instance at an `app_rate_limited` event. That listener is async and not
 * awaited, so an error in it would END THE PROCESS. `heard` is called for each message.
 */
function guardMessages(client: SocketClient, logger: Logger, heard: () => void): void {
  const listeners = client.listeners("ws_message") as OnMessage[];
  client.removeAllListeners("ws_message");
  client.on("ws_message", (data: unknown, isBinary: unknown) => {
    heard();
    for (const listener of listeners) void survive(async () => await listener(data, isBinary), logger);
  });
}

async function survive(work: () => Promise<unknown>, logger: Logger): Promise<void> {
  try {
    await work();
  } catch (error) {
    // Only the error's name: its text may contain the message.
    logger.warn("cannot read a message from slack", { error: error instanceof Error ? error.name : "unknown" });
  }
}
