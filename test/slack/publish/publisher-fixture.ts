import { alertActionSelector } from "../../../src/diagnosis/advice/alert-action.ts";
import { startSlackStandIn, type SlackStandIn, type SlackStandInOptions } from "../../support/slack/stand-in.ts";
import type { Timestamp } from "../../../src/lib/clock.ts";
import type { LogFacts, Logger } from "../../../src/lib/logger.ts";
import { Secret } from "../../../src/lib/secret.ts";
import type { TimedLock } from "../../../src/lib/timed-lock.ts";
import type { AlertGroup, Outbox } from "../../../src/runs/runner/ports.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import type { OutgoingClient } from "../../../src/slack/outgoing.ts";
import { createOutgoing } from "../../../src/slack/publish/create-outgoing.ts";
import { createPublisher, type Publisher, type PublisherOptions } from "../../../src/slack/publish/publisher.ts";
import { approversWithIds } from "../render/render.ts";
import { memoryAlerts, memoryMessages, memoryRuns, USERS } from "../memory.ts";
import { runbook, T0 } from "../timeline.ts";
import { virtualTime, type VirtualTime } from "../virtual-time.ts";
import { APP_TOKEN, BOT_TOKEN, CHANNEL, littleInsight, until } from "../fixture.ts";

/**
 * A recorded call of Slack's Web API. `about` is the keys of a post or the ts of an edit, and `at` is on the fixture's
 * clock.
 */
export type Call = {
  readonly method: "post" | "update" | "direct" | "findKeys" | "whoAmI" | "permalink";
  readonly about: string;
  readonly at: Timestamp;
};

/**
 * A Slack stand-in, the stores, and the publishers between them. They share one virtual clock, so no test really waits.
 */
export type PublisherFixture = AsyncDisposable & {
  readonly slack: SlackStandIn;
  readonly runs: ReturnType<typeof memoryRuns>;
  readonly messages: ReturnType<typeof memoryMessages>;
  readonly alerts: ReturnType<typeof memoryAlerts>;
  readonly outbox: Outbox;
  readonly lock: TimedLock;
  readonly logs: readonly string[];
  readonly time: VirtualTime;
  readonly calls: readonly Call[];
  readonly outgoing: Pick<OutgoingClient, Call["method"]>;
  publisher: Publisher;
  /** Makes another publisher over the same stores; it is not started. */
  readonly another: (change?: Partial<PublisherOptions>) => Publisher;
  /** Stops the publisher and starts another. */
  readonly restart: () => Promise<void>;
  readonly idle: () => Promise<void>;
  readonly alert: (group: AlertGroup) => Promise<void>;
};

/** Overrides for the fixture. */
export type PressOptions = {
  readonly publisher?: Partial<PublisherOptions>;
  readonly slack?: Partial<SlackStandInOptions>;
  /** Do not start the publisher. */
  readonly still?: boolean;
};

export async function openPublisherFixture(change: PressOptions = {}): Promise<PublisherFixture> {
  let inFlight = 0;
  const time = virtualTime(T0, () => inFlight > 0);
  const { clock, timers, delay } = time;
  const slack = await startSlackStandIn({
    users: USERS,
    channel: { id: CHANNEL, name: "vault-incidents" },
    botToken: BOT_TOKEN,
    appToken: APP_TOKEN,
    clock,
    ...change.slack,
  });
  const { outbox, records, timedLock: lock } = createMemoryStore();
  const noting = { outbox, clock };
  const stores = { runs: memoryRuns(noting), messages: memoryMessages(), alerts: memoryAlerts(noting), outbox, lock };
  const logs: string[] = [];
  const logger = recorder(logs);
  const calls: Call[] = [];
  const real = createOutgoing({
    botToken: new Secret(BOT_TOKEN),
    apiUrl: slack.apiUrl,
    clock: change.publisher?.clock ?? clock,
    logger,
    backgroundMs: 400,
  });
  const counted = <A extends readonly unknown[], T>(method: Call["method"], call: (...args: A) => Promise<T>) => {
    return async (...args: A): Promise<T> => {
      inFlight += 1;
      const [, about] = args;
      const what = Array.isArray(about) ? about.join(",") : about;
      calls.push({ method, about: typeof what === "string" ? what : "", at: clock.now() });
      try {
        return await call(...args);
      } finally {
        inFlight -= 1;
      }
    };
  };
  const outgoing: Pick<OutgoingClient, Call["method"]> = {
    post: counted("post", real.post),
    update: counted("update", real.update),
    direct: counted("direct", real.direct),
    findKeys: counted("findKeys", real.findKeys),
    whoAmI: counted("whoAmI", real.whoAmI),
    permalink: counted("permalink", real.permalink),
  };
  const another = (options: Partial<PublisherOptions> = {}): Publisher =>
    createPublisher({
      records,
      ...stores,
      outgoing,
      insight: { ...littleInsight, alertActionSelector },
      match: matchSealed,
      offered: (group) => ({
        runbook: matchSealed(group) === undefined ? undefined : { id: runbook.id, title: runbook.title },
        others: [],
      }),
      channelOf: () => CHANNEL,
      audience: async () => undefined,
      approversOf: async (run) =>
        approversWithIds(...["U0ALICE", "U0BOB"].filter((id) => id !== `U0${run.startedBy.name.toUpperCase()}`)),
      externalUrl: "https://sealwatch.example",
      steps: "classic",
      waits: { remindAfterMs: 5 * 60_000, escalateAfterMs: 15 * 60_000, escalateTo: undefined },
      clock,
      timers,
      delay,
      logger,
      ...change.publisher,
      ...options,
    });
  const press: PublisherFixture = {
    ...stores,
    slack,
    logs,
    time,
    calls,
    outgoing,
    publisher: another(),
    another,
    restart: async () => {
      await press.publisher.stop();
      press.publisher = another();
      press.publisher.start();
    },
    idle: async () => await press.publisher.idle(),
    alert: async (group) => await press.alerts.put(group),
    [Symbol.asyncDispose]: async () => {
      await press.publisher.stop();
      await slack[Symbol.asyncDispose]();
    },
  };
  if (change.still !== true) {
    press.publisher.start();
    await untilSender(press.publisher);
  }
  return press;
}

/** Waits until this publisher has become the sender. */
export async function untilSender(publisher: Publisher): Promise<void> {
  let isSender = false;
  await until(() => {
    void publisher.status().then((status) => (isSender = status.isSender));
    return isSender;
  });
}

/** Returns the keys of all messages in Slack. One post may carry several keys. */
export function keysOf(slack: SlackStandIn): readonly string[] {
  return slack
    .messages()
    .flatMap(({ metadata }) =>
      [...JSON.stringify(metadata ?? {}).matchAll(/"key":"([^"]+)"/gu)].map(([, key]) => key ?? ""),
    );
}

/** Returns the highest number of calls of `method` within any window of `milliseconds`. */
export function mostWithin(calls: readonly Call[], method: Call["method"], milliseconds: number): number {
  const times = calls.filter((call) => call.method === method).map(({ at }) => at);
  return Math.max(0, ...times.map((from) => times.filter((at) => at >= from && at < from + milliseconds).length));
}

const matchSealed: PublisherOptions["match"] = (group) => {
  const labels = group.alerts[0]?.labels;
  if (labels?.["alertname"] !== "VaultNodeSealed") return undefined;
  return {
    runbook: runbook.id,
    inputs: { cluster: labels["vault_cluster"] ?? "", node: labels["vault_node"] ?? "" },
  };
};

function recorder(logs: string[]): Logger {
  const write =
    (level: string) =>
    (message: string, facts?: LogFacts): void =>
      void logs.push(`${level} ${message} ${JSON.stringify(facts ?? {})}`);
  return { debug: write("debug"), info: write("info"), warn: write("warn"), error: write("error") };
}
