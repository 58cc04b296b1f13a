import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text as readText } from "node:stream/consumers";
import { parseJson } from "../../lib/json.ts";
import { errors, type SimulatedResponse } from "./route.ts";

export type SimulatedRequest = {
  readonly method: string;
  /** Below `/v1/`. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly token: string | undefined;
  readonly namespace?: string | undefined;
  readonly forwardingForbidden: boolean;
  readonly body: Readonly<Record<string, unknown>>;
};

type NodeServerOptions = {
  readonly faults: Faults;
  readonly note: (request: SimulatedRequest) => void;
  /** Resolves when the node may respond: after the latency, and not while it is frozen. */
  readonly held: () => Promise<void>;
  readonly handle: (request: SimulatedRequest) => SimulatedResponse;
};

/** The HTTP server of one simulated node. It keeps its loopback port across restarts. */
export type NodeServer = {
  readonly port: () => number;
  readonly listen: () => Promise<void>;
  /** Closes every connection; the port then refuses new ones. */
  readonly close: () => Promise<void>;
};

export function createNodeServer(options: NodeServerOptions): NodeServer {
  let port = 0;
  let server: Server | undefined;
  return {
    port: () => port,
    listen: async () => {
      if (server !== undefined) return;
      const opened = createServer((request, response) => {
        serve(request, response, options).catch(() => response.destroy());
      });
      await once(opened.listen(port, "127.0.0.1"), "listening");
      server = opened;
      port = (opened.address() as AddressInfo).port;
    },
    close: async () => {
      const closing = server;
      server = undefined;
      if (closing === undefined) return;
      closing.close().closeAllConnections();
      await once(closing, "close");
    },
  };
}

async function serve(incoming: IncomingMessage, response: ServerResponse, options: NodeServerOptions): Promise<void> {
  const request = await readRequest(incoming);
  options.note(request);
  await options.held();
  const fault = options.faults.take(request.path);
  if (fault === "drop-before") response.destroy();
  else if (fault === "500") sendResponse(response, errors(500, "internal error"));
  else {
    const simulated = options.handle(request);
    if (fault === "drop-after-effect") response.destroy();
    else sendResponse(response, simulated);
  }
}

async function readRequest(incoming: IncomingMessage): Promise<SimulatedRequest> {
  const { pathname, searchParams } = new URL(incoming.url ?? "/", "http://node");
  const { "x-vault-token": token, "x-vault-no-request-forwarding": forbidden } = incoming.headers;
  return {
    method: incoming.method ?? "GET",
    path: pathname.replace(/^\/v1\//u, ""),
    query: searchParams,
    token: Array.isArray(token) ? token[0] : token,
    namespace: incoming.headers["x-vault-namespace"]?.toString(),
    forwardingForbidden: forbidden !== undefined,
    body: parseBody(await readText(incoming)),
  };
}

function parseBody(text: string): Readonly<Record<string, unknown>> {
  const body = parseJson(text);
  return body !== null && typeof body === "object" ? (body as Record<string, unknown>) : {};
}

function sendResponse(response: ServerResponse, { statusCode, body, headers }: SimulatedResponse): void {
  response.writeHead(statusCode, { "cache-control": "no-store", "content-type": "application/json", ...headers });
  response.end(contentOf(body));
}

function contentOf(body: unknown): string | Buffer {
  if (typeof body === "string" || Buffer.isBuffer(body)) return body;
  return body === undefined ? "" : `${JSON.stringify(body)}\n`;
}

/** With `drop-after-effect` the request takes effect, but the caller never learns of it. */
export type Fault = "drop-before" | "drop-after-effect" | "500";

export type Faults = {
  /** Fails the next request to this path (below `/v1/`) on any node. */
  readonly failNext: (path: string, fault: Fault) => void;
  /** Fails every request to this path, until it is called without a fault. */
  readonly failEvery: (path: string, fault?: Fault) => void;
  readonly take: (path: string) => Fault | undefined;
};

export function createFaults(): Faults {
  const waiting: { readonly path: string; readonly fault: Fault }[] = [];
  const lasting = new Map<string, Fault | undefined>();
  return {
    failNext: (path, fault) => {
      waiting.push({ path, fault });
    },
    failEvery: (path, fault) => {
      lasting.set(path, fault);
    },
    take: (path) => {
      const index = waiting.findIndex((each) => each.path === path);
      return index === -1 ? lasting.get(path) : waiting.splice(index, 1)[0]?.fault;
    },
  };
}
