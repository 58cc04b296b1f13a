import { randomUUID } from "node:crypto";
import type { IncomingMessage, Server } from "node:http";
import type { Duplex } from "node:stream";
import { WebSocketServer, type WebSocket } from "ws";
import { isJsonObject } from "../json-object.ts";
import type { Workspace } from "../workspace.ts";
import { failed, type Attempt, type Envelope } from "./delivery.ts";

/** Delivers each envelope over one of the app's WebSockets, round robin. */
export type SocketMode = {
  /** Never rejects. */
  readonly attempt: (envelope: Envelope) => Promise<Attempt>;
  /** Returns a URL that is valid for one connection. */
  readonly ticket: (base: string) => string;
  readonly connections: () => number;
  /**
   * Sends `disconnect` with the reason `warning` on every connection. From then on, newer connections are preferred.
   */
  readonly warnAll: () => void;
  /** Sends `disconnect` with the reason `refresh_requested` on every connection, and closes it. */
  readonly disconnectAll: () => void;
  /** Cuts every connection without notice. */
  readonly dropAll: () => void;
  /** Stops reading and writing on the open connections until `thaw`: no pongs, no acks, and envelopes are queued. */
  readonly freeze: () => void;
  readonly thaw: () => void;
  /** Accepts new connections but never responds on them, until `unmute`. Open connections are not affected. */
  readonly mute: () => void;
  readonly unmute: () => void;
  readonly refuse: (on: boolean) => void;
  readonly close: () => void;
};

/** Further connections are closed with `too_many_websockets`. */
const MAX_CONNECTIONS = 10;

/** Slack pings its clients, and a client that hears nothing for long assumes that the connection is dead. */
const PING_MS = 5000;

type Client = { readonly socket: WebSocket; warned: boolean; frozen: boolean; readonly held: string[] };

type Hub = {
  readonly workspace: Workspace;
  readonly clients: Set<Client>;
  readonly waiting: Map<string, (attempt: Attempt) => void>;
  readonly tickets: Set<string>;
  readonly pending: Set<Duplex>;
  readonly ackMs: number;
  turn: number;
  muted: boolean;
  refusing: boolean;
};

export function serveSocketMode(server: Server, workspace: Workspace, ackMs: number): SocketMode {
  const sockets = new WebSocketServer({ noServer: true });
  const hub: Hub = {
    workspace,
    clients: new Set(),
    waiting: new Map(),
    tickets: new Set(),
    pending: new Set(),
    ackMs,
    turn: 0,
    muted: false,
    refusing: false,
  };
  server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    if (hub.refusing) return void socket.destroy();
    if (hub.muted) return holdSocket(hub.pending, socket);
    if (!hub.tickets.delete(request.url ?? "")) return void socket.destroy();
    sockets.handleUpgrade(request, socket, head, (connection) => greet(hub, connection));
  });
  const pings = setInterval(() => {
    for (const { socket, frozen } of open(hub)) if (!frozen) socket.ping("Ping from the stand-in");
  }, PING_MS).unref();
  return {
    ...controls(hub),
    ticket: (base) => {
      const path = `/socket?ticket=${randomUUID()}`;
      hub.tickets.add(path);
      return `${base.replace("http:", "ws:")}${path}`;
    },
    attempt: async (envelope) => await post(hub, envelope),
    close: () => {
      clearInterval(pings);
      for (const { socket } of hub.clients) socket.terminate();
      for (const socket of hub.pending) socket.destroy();
      for (const settle of hub.waiting.values()) settle(failed("connection_failed"));
      sockets.close();
    },
  };
}

function controls(hub: Hub): Omit<SocketMode, "ticket" | "attempt" | "close"> {
  return {
    connections: () => open(hub).length,
    warnAll: () => {
      for (const client of open(hub)) {
        client.warned = true;
        say(client, { type: "disconnect", reason: "warning", debug_info: DEBUG_INFO });
      }
    },
    disconnectAll: () => {
      for (const client of open(hub)) {
        say(client, { type: "disconnect", reason: "refresh_requested", debug_info: DEBUG_INFO });
        client.socket.close(1000);
      }
    },
    dropAll: () => {
      for (const { socket } of open(hub)) socket.terminate();
    },
    freeze: () => {
      for (const client of open(hub)) {
        client.frozen = true;
        client.socket.pause();
      }
    },
    thaw: () => {
      for (const client of open(hub)) thaw(client);
    },
    mute: () => {
      hub.muted = true;
    },
    unmute: () => {
      hub.muted = false;
    },
    refuse: (on) => {
      hub.refusing = on;
    },
  };
}

const DEBUG_INFO = { host: "stand-in" };

function open({ clients }: Hub): readonly Client[] {
  return [...clients].filter(({ socket }) => socket.readyState === socket.OPEN);
}

function say(client: Client, message: object): void {
  if (client.frozen) client.held.push(JSON.stringify(message));
  else client.socket.send(JSON.stringify(message));
}

function thaw(client: Client): void {
  client.frozen = false;
  client.socket.resume();
  for (const text of client.held.splice(0)) client.socket.send(text);
}

async function post(hub: Hub, { kind, payload, retry }: Envelope): Promise<Attempt> {
  const connections = open(hub);
  const fresh = connections.filter(({ warned }) => !warned);
  const choice = fresh.length > 0 ? fresh : connections;
  const client = choice[hub.turn++ % Math.max(1, choice.length)];
  if (client === undefined) return failed("connection_failed");
  const id = randomUUID();
  const acked = waitForAck(hub, id);
  say(client, {
    envelope_id: id,
    type: kind,
    payload,
    accepts_response_payload: kind !== "events_api",
    ...(kind === "events_api" ? { retry_attempt: retry?.num ?? 0, retry_reason: retry?.reason ?? "" } : {}),
  });
  return await acked;
}

async function waitForAck({ waiting, ackMs }: Hub, id: string): Promise<Attempt> {
  return await new Promise((resolve) => {
    const settle = (attempt: Attempt): void => {
      clearTimeout(timer);
      waiting.delete(id);
      resolve(attempt);
    };
    // The app may share this process. Node runs timers before it reads its sockets, where a timely ack may wait.
    const timer = setTimeout(() => setImmediate(settle, failed("timeout")), ackMs);
    waiting.set(id, settle);
  });
}

function holdSocket(heldSockets: Set<Duplex>, socket: Duplex): void {
  heldSockets.add(socket);
  socket.on("error", () => socket.destroy());
  socket.on("close", () => heldSockets.delete(socket));
  socket.resume();
}

function greet(hub: Hub, socket: WebSocket): void {
  const client: Client = { socket, warned: false, frozen: false, held: [] };
  socket.on("error", () => socket.terminate());
  if (open(hub).length >= MAX_CONNECTIONS) {
    say(client, { type: "disconnect", reason: "too_many_websockets", debug_info: DEBUG_INFO });
    return socket.close(1000);
  }
  hub.clients.add(client);
  socket.on("close", () => {
    hub.clients.delete(client);
    hub.workspace.changed();
  });
  say(client, {
    type: "hello",
    num_connections: open(hub).length,
    connection_info: { app_id: "A0SEALWATCH" },
    debug_info: { ...DEBUG_INFO, approximate_connection_time: 18_060 },
  });
  socket.on("message", (data: Buffer) => takeAck(hub, data));
  hub.workspace.changed();
}

function takeAck({ workspace, waiting }: Hub, data: Buffer): void {
  const ack: unknown = JSON.parse(data.toString("utf8"));
  if (!isJsonObject(ack)) return;
  workspace.payloads.push({ via: "ack", body: ack["payload"] });
  const payload = isJsonObject(ack["payload"]) ? ack["payload"] : {};
  waiting.get(String(ack["envelope_id"]))?.({ outcome: "acked", payload });
}
