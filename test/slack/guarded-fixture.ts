import { Access } from "../../src/config/sections/access.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { Secret } from "../../src/lib/secret.ts";
import { createFreshSlackDirectory } from "../../src/people/identity/slack-cache.ts";
import { createPeople, type People } from "../../src/people/lookup/people.ts";
import type { RunningService } from "../../src/runs/runner/run-service.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import type { Store } from "../../src/runs/store/store.ts";
import type { SlackBotOptions } from "../../src/slack/bot.ts";
import { KEYS } from "../../src/slack/ids.ts";
import { createSlackDirectory } from "../../src/slack/user-groups.ts";
import { createGuardedService, RUN, startGuardedRun, type Danger } from "./guarded-run.ts";
import { recordingObserver, serve, type Heard, type Served } from "./transport/serve.ts";
import { BOT_TOKEN, byKey, openBotFixture, type BotFixture } from "./fixture.ts";

/*
 * A bot as in production: the real engine and run service, the real directory of people over Slack's user groups, and a
 * run that waits at a gate. Alice started it; she and bob may approve (bob by a user group), carol is a viewer, dave
 * has no role.
 */
const GROUP = { id: "S0APPROVE", handle: "approvers" };

/** How the bot is reached. */
export type Mode = "socket" | "http";

/** What a test works with. */
export type GuardedFixture = AsyncDisposable & {
  readonly fixture: BotFixture;
  readonly service: RunningService;
  readonly store: Store;
  readonly observer: Heard;
  /** Where the bot takes requests; only over HTTP. */
  readonly url: string;
  /** Whether a message is the gate's. */
  readonly isGate: ReturnType<typeof byKey>;
  readonly gateId: string;
  /** Lets time pass for what is remembered of people. */
  readonly pass: (milliseconds: number) => void;
  /** Who is in the group of approvers from now on. */
  readonly setApprovers: (...members: readonly string[]) => void;
  /** The types of the run's events. */
  readonly events: () => Promise<readonly string[]>;
  /** Starts another replica over the same stores; gives where it takes requests and what it observes. */
  readonly replica: () => Promise<Served & { readonly observer: Heard }>;
};

/** Opens it with a gate of the given strength: `disruptive` is approved by a button, `destructive` by a form with the cluster's name. */
export async function openGuarded(mode: Mode, danger: Danger = "disruptive"): Promise<GuardedFixture> {
  const store = createMemoryStore();
  const service = createGuardedService(store, danger);
  const observer = recordingObserver();
  let people: People | undefined;
  let now = 0;
  const change = {
    runs: service,
    messages: store.messages,
    records: store.records,
    alerts: store.alerts,
    outbox: store.outbox,
    inbox: store.inbox,
    lock: store.timedLock,
    observer,
    identify: async (slackId: string) => await (people ?? missing()).bySlack(slackId),
    approvers: async () => await Promise.resolve({ people: [], userGroups: [] }),
  } satisfies Partial<SlackBotOptions>;
  const fixture = await openBotFixture(change, { sameTime: true });
  const setApprovers = (...users: readonly string[]): void =>
    fixture.slack.setUserGroup({ ...GROUP, users: [...users] });
  setApprovers("U0BOB");
  people = openPeople(fixture.options.config.apiUrl, () => now);
  const servers = mode === "http" ? [await overHttp(fixture)] : [];
  const gateId = await startGuardedRun(service);
  await fixture.bot.idle();
  return {
    fixture,
    service,
    store,
    observer,
    url: servers[0]?.url ?? "",
    gateId,
    isGate: byKey(KEYS.gate(RUN, gateId)),
    pass: (milliseconds) => void (now += milliseconds),
    setApprovers,
    events: async () => (await store.runs.read(RUN)).map(({ event }) => event.type),
    replica: async () => await openReplica(fixture),
    [Symbol.asyncDispose]: async () => {
      for (const server of servers) await server[Symbol.asyncDispose]();
      await fixture[Symbol.asyncDispose]();
    },
  };
}

function openPeople(apiUrl: string, now: () => number): People {
  const access = Access.parse({
    people: [
      { name: "alice", role: "approver", slack: "U0ALICE" },
      { name: "bob", role: "viewer", slack: "U0BOB" },
      { name: "carol", role: "viewer", slack: "U0CAROL" },
    ],
    groups: [{ name: "approvers", role: "approver", slackUserGroup: "@approvers" }],
  });
  const directory = createSlackDirectory({ botToken: new Secret(BOT_TOKEN), apiUrl, logger: silentLogger });
  const clock = { now };
  return createPeople({
    clock,
    access: () => access,
    slack: createFreshSlackDirectory({ directory, clock, steady: clock, logger: silentLogger }),
    idTokens: () => missing(),
  });
}

/** The stand-in's own signing secret. */
const HTTP = { mode: "http", signingSecret: new Secret("stand-in signing secret") } as const;

async function overHttp(fixture: BotFixture): Promise<Served> {
  await fixture.restart({ config: { ...fixture.options.config, ...HTTP } });
  const served = await serve(fixture.bot.handle ?? missing());
  fixture.slack.http(served.url);
  return served;
}

async function openReplica(fixture: BotFixture): Promise<Served & { readonly observer: Heard }> {
  const { startSlackBot } = await import("../../src/slack/start-bot.ts");
  const observer = recordingObserver();
  const bot = await startSlackBot({
    ...fixture.options,
    observer,
    ackBudgetMs: 200,
    config: { ...fixture.options.config, ...HTTP },
  });
  const served = await serve(bot.handle ?? missing());
  return {
    url: served.url,
    observer,
    [Symbol.asyncDispose]: async () => {
      await served[Symbol.asyncDispose]();
      await bot.stop();
    },
  };
}

function missing(): never {
  throw new Error("this is not there in the test");
}
