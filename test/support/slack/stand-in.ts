import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { serveSocketMode, type SocketMode } from "../../../src/demo/slack/delivery/socket-mode.ts";
import { createRateLimiter, LIMITS } from "../../../src/demo/slack/limits.ts";
import type { TokenKind } from "../../../src/demo/slack/methods/method.ts";
import type { PeopleContext } from "../../../src/demo/slack/people/target.ts";
import { createResponseUrls } from "../../../src/demo/slack/response-urls.ts";
import { route } from "../../../src/demo/slack/router.ts";
import { ALL_SCOPES } from "../../../src/demo/slack/scopes.ts";
import { APP, messageReaders } from "../../../src/demo/slack/stand-in.ts";
import { createTriggers } from "../../../src/demo/slack/triggers.ts";
import type { WebApi } from "../../../src/demo/slack/web-api.ts";
import {
  openWorkspace,
  removeMessage,
  replaceItem,
  type StandInApp,
  type Workspace,
} from "../../../src/demo/slack/workspace.ts";
import { createDispatcher, createEventFeed, type EventFeed, type TestDispatcher } from "./dispatcher.ts";
import { createFaults, handleWithFault, type Faults } from "./faults.ts";
import { signBody } from "./http-mode.ts";
import { actInTest } from "./person.ts";
import type { SlackStandIn, SlackStandInOptions } from "./stand-in-types.ts";
import { waits, type Waiters } from "./waiters.ts";

export type { SlackStandIn, SlackStandInOptions } from "./stand-in-types.ts";

export async function startSlackStandIn(options: SlackStandInOptions): Promise<SlackStandIn> {
  const server = createServer();
  const base = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const workspace = openWorkspace({
    users: [...options.users],
    userGroups: [...(options.userGroups ?? [])],
    plan: options.plan ?? "paid",
    channel: options.channel,
    channels: options.channels ?? [],
    unsupported: options.unsupported ?? [],
    clock: options.clock,
  });
  const sockets = serveSocketMode(server, workspace, options.ackMs ?? LIMITS.ackMs);
  const people = createPeopleContext(options, { workspace, sockets, base });
  const api = openApi(options, { people, base, sockets });
  const router = createRouter(api, people);
  server.on("request", (request, response) => router.handle(request, response));
  await once(server.listen(options.port ?? 0, "127.0.0.1"), "listening");
  return {
    ...createControls({ people, api, sockets, router }),
    apiUrl: `${base()}/api/`,
    pageUrl: `${base()}/`,
    as: (userId) => actInTest(people, userId),
    event: people.events.publish,
    sign: signer(options),
    [Symbol.asyncDispose]: async () => {
      people.events.close();
      sockets.close();
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}

type People = PeopleContext & { readonly dispatcher: TestDispatcher; readonly events: EventFeed };

type SharedServices = { readonly workspace: Workspace; readonly sockets: SocketMode; readonly base: () => string };

function createPeopleContext(options: SlackStandInOptions, { workspace, sockets, base }: SharedServices): People {
  const { clock } = options;
  const app = appOf(options);
  const ackMs = options.ackMs ?? LIMITS.ackMs;
  const dispatcher = createDispatcher({ sockets, workspace, ackMs, sign: (body) => ({ ...signer(options)(body) }) });
  return {
    workspace,
    app,
    triggers: createTriggers(clock),
    responseUrls: createResponseUrls(workspace, base),
    dispatcher,
    events: createEventFeed({ dispatcher, workspace, app, clock }),
    scopes: new Set(options.scopes ?? ALL_SCOPES),
  };
}

function appOf({ teamId = APP.teamId, enterpriseId, orgWide }: SlackStandInOptions): StandInApp {
  return {
    ...APP,
    teamId,
    ...(enterpriseId === undefined ? {} : { enterpriseId }),
    ...(orgWide === undefined ? {} : { orgTeams: [teamId, ...orgWide.otherTeams] }),
  };
}

type ApiDependencies = { readonly people: People; readonly base: () => string; readonly sockets: SocketMode };

function openApi(options: SlackStandInOptions, { people, base, sockets }: ApiDependencies): WebApi {
  const { workspace, triggers, app, scopes } = people;
  const tokens = new Map<string, TokenKind>([
    [options.botToken, "bot"],
    [options.appToken, "app"],
  ]);
  if (options.userToken !== undefined) tokens.set(options.userToken, "user");
  return {
    context: { workspace, triggers, app, base, scopes, ticket: () => sockets.ticket(base()) },
    tokens,
    rates: createRateLimiter(options.clock),
  };
}

type Router = Pick<Faults, "failNext"> & {
  readonly handle: (request: IncomingMessage, response: ServerResponse) => void;
  /** While on, cuts every request of the app. The page stays reachable. */
  readonly refuse: (on: boolean) => void;
};

function createRouter(api: WebApi, people: People): Router {
  const faults = createFaults();
  let refusing = false;
  return {
    failNext: faults.failNext,
    refuse: (on) => {
      refusing = on;
    },
    handle: (request, response) => {
      const { pathname } = new URL(request.url ?? "/", "http://stand-in");
      if (refusing && /^\/(?:api|response|upload)\//u.test(pathname)) return void request.socket.destroy();
      const fault = faults.take(pathname.replace("/api/", ""));
      if (fault === undefined) void route({ api, people }, request, response);
      else handleWithFault(api, fault, request, response).catch(() => response.destroy());
    },
  };
}

function signer({ signingSecret, clock }: SlackStandInOptions): SlackStandIn["sign"] {
  return (body) => signBody(signingSecret ?? "stand-in signing secret", body, Math.floor(clock.now() / 1000));
}

type Internals = {
  readonly people: People;
  readonly api: WebApi;
  readonly sockets: SocketMode;
  readonly router: Router;
};

type DirectMembers = "apiUrl" | "pageUrl" | "as" | "event" | "sign" | typeof Symbol.asyncDispose;

function createControls(internals: Internals): Omit<SlackStandIn, DirectMembers> {
  const { workspace } = internals.people;
  return { ...reads(workspace), ...waits(workspace), ...connectionControls(internals), ...administration(workspace) };
}

type StateReaders =
  "messages" | "directMessages" | "deleted" | "ephemerals" | "views" | "homes" | "files" | "calls" | "payloads";

function reads(workspace: Workspace): Pick<SlackStandIn, StateReaders> {
  return {
    ...messageReaders(workspace),
    deleted: () => [...workspace.deleted],
    views: (userId) => workspace.views.filter((view) => view.userId === userId),
    homes: (userId) => workspace.homes.get(userId)?.view,
    files: () => [...workspace.files],
    calls: () => [...workspace.calls],
    payloads: () => [...workspace.payloads],
  };
}

type Admin = "deleteMessage" | "changeUser" | "setUserGroup" | "setChannel";

function administration(workspace: Workspace): Pick<SlackStandIn, Admin> {
  const put = <T extends { readonly id: string }>(list: T[], item: T): void => {
    const old = list.find(({ id }) => id === item.id);
    if (old === undefined) list.push(item);
    else replaceItem(list, old, item);
    workspace.changed();
  };
  return {
    deleteMessage: (ts) => {
      const message = workspace.messages.find((held) => held.ts === ts);
      if (message === undefined) throw new Error(`cannot delete message ${ts}: there is none`);
      removeMessage(workspace, message, "person");
    },
    changeUser: (userId, change) => {
      const user = workspace.users.find(({ id }) => id === userId);
      if (user === undefined) throw new Error(`cannot change ${userId}: no such user in the stand-in`);
      put(workspace.users, { ...user, ...change });
    },
    setUserGroup: (group) => put(workspace.userGroups, group),
    setChannel: (channel) => put(workspace.channels, channel),
  };
}

type ConnectionControls = Exclude<keyof Omit<SlackStandIn, DirectMembers>, StateReaders | Waiters | Admin>;

function connectionControls({ people, api, sockets, router }: Internals): Pick<SlackStandIn, ConnectionControls> {
  const { dispatcher, events } = people;
  const setUnavailable = (on: boolean): void => {
    router.refuse(on);
    dispatcher.cut(on);
    sockets.refuse(on);
    if (on) sockets.dropAll();
    people.workspace.changed();
  };
  return {
    http: dispatcher.http,
    socket: dispatcher.socket,
    verifyUrl: dispatcher.verifyUrl,
    replayLast: dispatcher.replayLast,
    lastRequest: dispatcher.lastRequest,
    deliverTwice: dispatcher.deliverTwice,
    redeliver: events.redeliver,
    undelivered: events.waiting,
    connections: sockets.connections,
    warnAll: sockets.warnAll,
    disconnectAll: sockets.disconnectAll,
    dropAll: sockets.dropAll,
    freeze: sockets.freeze,
    thaw: sockets.thaw,
    mute: sockets.mute,
    unmute: sockets.unmute,
    down: () => setUnavailable(true),
    up: () => setUnavailable(false),
    holdFiles: (on) => holdFiles(people.workspace, on),
    failNext: router.failNext,
    tighten: api.rates.tighten,
  };
}

function holdFiles(workspace: Workspace, on: boolean): void {
  workspace.filesHeld = on;
  if (on) return;
  for (const file of workspace.files) replaceItem(workspace.files, file, { ...file, ready: true });
}
