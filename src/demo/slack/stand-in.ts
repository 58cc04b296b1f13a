import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createDispatcher, createEventFeed } from "./delivery/dispatcher.ts";
import { signBody } from "./delivery/http-mode.ts";
import { serveSocketMode, type SocketMode } from "./delivery/socket-mode.ts";
import { createRateLimiter, LIMITS } from "./limits.ts";
import type { TokenKind } from "./methods/method.ts";
import { actAs } from "./people/act-as.ts";
import type { PeopleContext } from "./people/target.ts";
import { createResponseUrls } from "./response-urls.ts";
import { createRouter, type Router } from "./router.ts";
import { ALL_SCOPES } from "./scopes.ts";
import type { SlackStandIn, SlackStandInOptions } from "./stand-in-types.ts";
import { createTriggers } from "./triggers.ts";
import { createFaults, type WebApi } from "./web-api.ts";
import { openWorkspace, removeMessage, replaceItem, type StandInApp, type Workspace } from "./workspace.ts";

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
  const router = createRouter({ api, people });
  server.on("request", (request, response) => void router.handle(request, response));
  await once(server.listen(options.port ?? 0, "127.0.0.1"), "listening");
  return {
    ...createControls({ people, api, sockets, router }),
    apiUrl: `${base()}/api/`,
    pageUrl: `${base()}/`,
    as: (userId) => actAs(people, userId),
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

type SharedServices = { readonly workspace: Workspace; readonly sockets: SocketMode; readonly base: () => string };

function createPeopleContext(
  options: SlackStandInOptions,
  { workspace, sockets, base }: SharedServices,
): PeopleContext {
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

function appOf({ teamId = "T0STANDIN", enterpriseId, orgWide }: SlackStandInOptions): StandInApp {
  return {
    appId: "A0SEALWATCH",
    userId: "U0SEALWATCH",
    botId: "B0SEALWATCH",
    teamId,
    teamName: "Stand-in",
    ...(enterpriseId === undefined ? {} : { enterpriseId }),
    ...(orgWide === undefined ? {} : { orgTeams: [teamId, ...orgWide.otherTeams] }),
  };
}

type ApiDependencies = { readonly people: PeopleContext; readonly base: () => string; readonly sockets: SocketMode };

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
    faults: createFaults(),
  };
}

function signer({ signingSecret, clock }: SlackStandInOptions): SlackStandIn["sign"] {
  return (body) => signBody(signingSecret ?? "stand-in signing secret", body, Math.floor(clock.now() / 1000));
}

type Internals = {
  readonly people: PeopleContext;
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
    messages: () => messagesWith(workspace, undefined),
    directMessages: (userId) => messagesWith(workspace, userId),
    deleted: () => [...workspace.deleted],
    ephemerals: (userId) => workspace.ephemerals.filter((ephemeral) => ephemeral.userId === userId),
    views: (userId) => workspace.views.filter((view) => view.userId === userId),
    homes: (userId) => workspace.homes.get(userId)?.view,
    files: () => [...workspace.files],
    calls: () => [...workspace.calls],
    payloads: () => [...workspace.payloads],
  };
}

/** The direct messages with a person or, without one, the messages of all channels. */
function messagesWith({ messages, channels }: Workspace, userId: string | undefined): Workspace["messages"] {
  return messages.filter(({ channel }) => channels.find(({ id }) => id === channel)?.im === userId);
}

type Waiters = "waitForMessage" | "waitForEphemeral" | "waitForView" | "waitForHome";
const WAIT_MS = 10_000;

function waits(workspace: Workspace): Pick<SlackStandIn, Waiters> {
  const { ephemerals, views, homes } = workspace;
  return {
    waitForMessage: async (fits, timeoutMs = WAIT_MS) =>
      await waitFor(workspace, () => messagesWith(workspace, undefined).findLast(fits), timeoutMs),
    waitForEphemeral: async (userId, fits, timeoutMs = WAIT_MS) =>
      await waitFor(workspace, () => ephemerals.findLast((held) => held.userId === userId && fits(held)), timeoutMs),
    waitForView: async (userId, callbackId, timeoutMs = WAIT_MS) =>
      await waitFor(
        workspace,
        () => views.findLast((held) => held.userId === userId && held.view["callback_id"] === callbackId),
        timeoutMs,
      ),
    waitForHome: async (userId, fits, timeoutMs = WAIT_MS) =>
      await waitFor(
        workspace,
        () => {
          const view = homes.get(userId)?.view;
          return view !== undefined && fits(view) ? view : undefined;
        },
        timeoutMs,
      ),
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
    failNext: api.faults.failNext,
    tighten: api.rates.tighten,
  };
}

function holdFiles(workspace: Workspace, on: boolean): void {
  workspace.filesHeld = on;
  if (on) return;
  for (const file of workspace.files) replaceItem(workspace.files, file, { ...file, ready: true });
}

/** Calls `read` after every change until it returns something. On timeout, the error lists what is in the workspace. */
async function waitFor<T>(workspace: Workspace, read: () => T | undefined, timeoutMs: number): Promise<T> {
  const now = read();
  if (now !== undefined) return now;
  return await new Promise<T>((resolve, reject) => {
    const end = workspace.onChange(() => {
      const value = read();
      if (value === undefined) return;
      clearTimeout(timer);
      end();
      resolve(value);
    });
    const timer = setTimeout(() => {
      end();
      reject(new Error(`no match within ${timeoutMs} ms; the workspace has:\n${describe(workspace)}`));
    }, timeoutMs);
  });
}

function describe(workspace: Workspace): string {
  const lines = [
    ...workspace.messages.map(
      (message) => `message ${message.ts}${message.threadTs === undefined ? "" : " in a thread"}: ${message.text}`,
    ),
    ...workspace.ephemerals.map((ephemeral) => `ephemeral for ${ephemeral.userId}: ${ephemeral.text}`),
    ...workspace.views.map((view) => `view ${view.id} for ${view.userId}: ${String(view.view["callback_id"])}`),
  ];
  return lines.length === 0 ? "(nothing)" : lines.join("\n");
}
