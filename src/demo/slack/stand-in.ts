import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Clock } from "../../lib/clock.ts";
import { createDispatcher, wrapEvent } from "./delivery/dispatcher.ts";
import { serveSocketMode } from "./delivery/socket-mode.ts";
import { createRateLimiter, LIMITS } from "./limits.ts";
import type { TokenKind } from "./methods/method.ts";
import { actAs, type StandInPerson } from "./people/act-as.ts";
import type { PeopleContext } from "./people/target.ts";
import { createResponseUrls } from "./response-urls.ts";
import { route } from "./router.ts";
import { ALL_SCOPES } from "./scopes.ts";
import { createTriggers } from "./triggers.ts";
import type { WebApi } from "./web-api.ts";
import {
  openWorkspace,
  type StandInApp,
  type StandInChannel,
  type StandInEphemeral,
  type StandInMessage,
  type StandInUser,
  type Workspace,
} from "./workspace.ts";

export type DemoSlackOptions = {
  readonly users: readonly StandInUser[];
  /** The default channel for what people do. The app is in it. */
  readonly channel: StandInChannel;
  /** The caller makes up the tokens; any other token gets `invalid_auth`. */
  readonly botToken: string;
  readonly appToken: string;
  /** Drives triggers, response URLs and rate limits. Acks are timed in real time. */
  readonly clock: Clock;
};

/** A fake Slack that enforces Slack's limits and deadlines. People act in it from a script or in a browser. */
export type DemoSlack = AsyncDisposable &
  MessageReaders & {
    /** The base URL of the Web API, with a trailing slash: pass it to the bot as `apiUrl`. */
    readonly apiUrl: string;
    readonly pageUrl: string;
    readonly workspace: Workspace;
    readonly as: (userId: string) => StandInPerson;
  };

type MessageReaders = {
  /** Every message of the channels in its current form, oldest first. */
  readonly messages: () => readonly StandInMessage[];
  readonly directMessages: (userId: string) => readonly StandInMessage[];
  readonly ephemerals: (userId: string) => readonly StandInEphemeral[];
};

export const APP: StandInApp = {
  appId: "A0SEALWATCH",
  userId: "U0SEALWATCH",
  botId: "B0SEALWATCH",
  teamId: "T0STANDIN",
  teamName: "Stand-in",
};

/** Listens on a free port of 127.0.0.1, and reaches the app in Socket Mode. */
export async function startDemoSlack({
  users,
  channel,
  botToken,
  appToken,
  clock,
}: DemoSlackOptions): Promise<DemoSlack> {
  const server = createServer();
  const base = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const workspace = openWorkspace({ users: [...users], userGroups: [], plan: "paid", channel, clock });
  const sockets = serveSocketMode(server, workspace, LIMITS.ackMs);
  const dispatcher = createDispatcher(sockets);
  const shared = { workspace, app: APP, triggers: createTriggers(clock), scopes: new Set(ALL_SCOPES) };
  const people: PeopleContext = {
    ...shared,
    responseUrls: createResponseUrls(workspace, base),
    dispatcher,
    events: {
      publish: async (event) =>
        await dispatcher.deliver("events_api", wrapEvent({ app: APP, clock, event, eventId: workspace.nextId("Ev") })),
    },
  };
  const api: WebApi = {
    context: { ...shared, base, ticket: () => sockets.ticket(base()) },
    tokens: new Map<string, TokenKind>([
      [botToken, "bot"],
      [appToken, "app"],
    ]),
    rates: createRateLimiter(clock),
  };
  server.on("request", (request, response) => void route({ api, people }, request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    ...messageReaders(workspace),
    apiUrl: `${base()}/api/`,
    pageUrl: `${base()}/`,
    workspace,
    as: (userId) => actAs(people, userId),
    [Symbol.asyncDispose]: async () => {
      sockets.close();
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}

export function messageReaders({ messages, channels, ephemerals }: Workspace): MessageReaders {
  const messagesWith = (userId: string | undefined): readonly StandInMessage[] =>
    messages.filter(({ channel }) => channels.find(({ id }) => id === channel)?.im === userId);
  return {
    messages: () => messagesWith(undefined),
    directMessages: messagesWith,
    ephemerals: (userId) => ephemerals.filter((ephemeral) => ephemeral.userId === userId),
  };
}
