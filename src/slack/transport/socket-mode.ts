import type { Timers } from "../../lib/clock.ts";
import { within } from "../timing.ts";
import { createSocket, type Socket, type SocketOptions } from "./connection.ts";
import { watchDeliveries } from "./deliveries.ts";
import type { Transport, TransportState } from "./transport.ts";

/** Slack sends each delivery over any one of the `connections`. */
type SocketsOptions = SocketOptions & { readonly connections: number };

/** Slack's limit for one app, across all its replicas. */
const MAX_CONNECTIONS = 10;
/** Slack closes connections by age, so they start this far apart and are not all renewed at once. */
const STAGGER_MS = 5000;
/**
 * On stop, wait this long for deliveries in flight. A closing connection cannot ack, and Slack never resends a click.
 */
const LINGER_MS = 250;
/** Slack waits at most this long for an ack. */
const ACK_MS = 3000;

/** The transport for Socket Mode. It keeps several connections, so that one can be renewed while the others work. */
export function createSockets(options: SocketsOptions): Transport {
  const count = Math.min(Math.max(1, options.connections), MAX_CONNECTIONS);
  const sockets = Array.from({ length: count }, () => createSocket(options));
  let cancels: readonly (() => void)[] = [];
  const start = (): void => {
    cancels = sockets.map((socket, index) => startLater(socket, index * STAGGER_MS, options.timers));
  };
  const deliveries = watchDeliveries(options.observer);
  const stop = async (): Promise<void> => {
    for (const cancel of cancels) cancel();
    if (sockets.some((socket) => socket.state() === "connected")) {
      await options.delay(LINGER_MS, new AbortController().signal);
      await within(ACK_MS, deliveries.over());
    }
    await Promise.all(sockets.map(async (socket) => await socket.stop()));
  };
  const open = (): number => sockets.filter((socket) => socket.state() === "connected").length;
  return {
    receiver: {
      init: (app) => {
        for (const { receiver } of sockets) receiver.init(deliveries.watched(app));
      },
      start: async () => await Promise.resolve(start()),
      stop,
    },
    start,
    stop,
    state: () => stateOf(sockets),
    why: () => sockets.map((socket) => socket.why()).find((why) => why !== undefined),
    connections: open,
  };
}

function startLater(socket: Socket, milliseconds: number, timers: Timers): () => void {
  if (milliseconds > 0) return timers.after(milliseconds, socket.start);
  socket.start();
  return () => {};
}

/** One open connection is enough. */
function stateOf(sockets: readonly Socket[]): TransportState {
  const states = sockets.map((socket) => socket.state());
  if (states.includes("connected")) return "connected";
  return states.includes("stopped") ? "stopped" : "connecting";
}
