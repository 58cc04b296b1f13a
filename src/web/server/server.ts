import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { Server as TlsServer } from "node:tls";
import { unescape } from "node:querystring";
import express, { type Express, type Router } from "express";
import type { ErrorRequestHandler, Request, RequestHandler, Response } from "express";
import type { Clock } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { silentLogger, type Logger } from "../../lib/logger.ts";
import { findSecret } from "../../lib/secret.ts";
import { createGuard, hasPassword, type WebAccess } from "./guard.ts";
import { parseListen } from "./listen.ts";
import { hasProxyInFront, isFromLoopback } from "./loopback.ts";
import { createWebServer } from "./node-server.ts";
import { findRoute } from "./routes.ts";

/** Routers are tried in order; each brings its own body parsers. */
type HttpOptions = {
  /** `host:port`; port 0 picks a free port, and an empty host means all interfaces. */
  readonly listen: string;
  readonly routers: readonly Router[];
  /** The public URL. Every route is also served below its path. */
  readonly externalUrl?: string | undefined;
  /** TLS, logins and rate limit; default: plain HTTP, open to all. */
  readonly web?: { readonly access: WebAccess; readonly clock: Clock };
  readonly logger?: Logger;
};

export type HttpServer = {
  /** `http://host:port` or `https://…`, with the actual port. "All interfaces" becomes the loopback address. */
  readonly address: string;
  /** Stops accepting connections, closes idle ones at once and the rest after 5 s. */
  readonly close: () => Promise<void>;
};

/** How long running requests may continue after `close`. */
const GRACE_MS = 5000;

/** How long a client may take to send a request. */
const REQUEST_TIMEOUT_MS = 30_000;

/** Throws `FailureError` if it cannot listen. */
export async function startHttpServer(options: HttpOptions): Promise<HttpServer> {
  const { listen, web, logger = silentLogger } = options;
  const { host, port } = parseListen(listen);
  const server = createWebServer(createApp(options), { access: web?.access, logger });
  server.requestTimeout = REQUEST_TIMEOUT_MS;
  const connections = watchConnections(server);
  try {
    server.listen({ port, ...(host === "" ? {} : { host }) });
    await once(server, "listening");
  } catch (error) {
    throw cannotListen(listen, error);
  }
  const address = addressOf(server);
  logger.info("listening", { address });
  return { address, close: async () => await close(server, connections) };
}

function createApp({ routers, externalUrl, web, logger = silentLogger }: HttpOptions): Express {
  const app = express();
  app.disable("x-powered-by");
  app.disable("etag");
  app.set("query parser", "simple");
  app.use(securityHeaders);
  // Before the guard, which MUST see the same path as the routers.
  app.use(serveBelowPath(externalUrl));
  if (web !== undefined) app.use(createGuard(web.access, web.clock));
  app.use((request, response, next) => {
    const isLocal = isFromLoopback(request) && !hasProxyInFront(request, externalUrl);
    response.locals["isTrusted"] = isLocal || hasPassword(response);
    next();
  });
  for (const router of routers) app.use(router);
  app.use(sendNotFound);
  app.use(createErrorHandler(logger));
  return app;
}

/** Whether the caller may read runs where there is no sign-in: with a password, or certainly from this host. */
export function isTrusted(response: Response): boolean {
  return response.locals["isTrusted"] === true;
}

/**
 * Set on every response: nothing may be loaded, framed or cached. A page that needs a style or a script replaces the
 * policy with one that has their hashes.
 */
const HEADERS = {
  "Cache-Control": "no-store",
  "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'",
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
  "X-Frame-Options": "DENY",
};

const securityHeaders: RequestHandler = (_request, response, next) => {
  response.set(HEADERS);
  next();
};

/** This matters only if the base path begins like a route, as `/runbooks` does. A final slash means the overview. */
function isRoute(path: string): boolean {
  return !path.endsWith("/") && findRoute(path) !== undefined;
}

/**
 * Serves everything both below the path of `externalUrl` and at the root: some proxies pass their path on, others strip
 * it, and Prometheus scrapes the port directly. Pages put `response.locals.basePath` in front of their links, so these
 * work in all three cases.
 */
function serveBelowPath(externalUrl: string | undefined): RequestHandler {
  const segments = (URL.parse(externalUrl ?? "")?.pathname ?? "").split("/").slice(1);
  const basePath = segments.map((segment) => (segment === "" ? "" : `/${segment}`)).join("");
  return (request, response, next) => {
    response.locals["basePath"] = basePath;
    const { path, url } = request;
    const rest = path.slice(basePath.length) || "/";
    const isBelow = basePath !== "" && `${path}/`.startsWith(`${basePath}/`);
    const query = url.includes("?") ? url.slice(url.indexOf("?")) : "";
    if (isBelow && (isRoute(rest) || !isRoute(path))) request.url = rest + query;
    next();
  };
}

export function sendNotFound(request: Request, response: Response): void {
  sendError(request, response, 404, `cannot ${request.method} ${redactedPath(request)}: there is no such page`);
}

/** A client error keeps its status. Any other error is logged, and the response only points to the log. */
function createErrorHandler(logger: Logger): ErrorRequestHandler {
  return (error: unknown, request, response, next) => {
    if (response.headersSent) {
      next(error);
      return;
    }
    const status = clientErrorStatus(error);
    if (status !== undefined) {
      sendError(
        request,
        response,
        status,
        `cannot ${request.method} ${redactedPath(request)}: the request is not well-formed`,
      );
      return;
    }
    const { reason, message } = toFailure(error);
    logger.error("request failed", { method: request.method, path: redactedPath(request), reason, why: message });
    sendError(
      request,
      response,
      500,
      `cannot ${request.method} ${redactedPath(request)}: it failed; see sealwatch's log`,
    );
  };
}

/** A person may have pasted a secret into the address, where it is percent-encoded and follows a slash. */
function redactedPath({ path }: Request): string {
  const parts = [path, ...path.split("/")].map((part) => unescape(part));
  return parts.some((part) => findSecret(part) !== undefined) ? "this path" : path;
}

export function sendError(request: Request, response: Response, status: number, error: string): void {
  response.status(status);
  if (request.accepts(["text", "json"]) === "json") response.json({ error });
  else response.type("text").send(`${error}\n`);
}

/** The status of an error that is the client's fault (a bad escape in the URL, a body too large); else undefined. */
function clientErrorStatus(error: unknown): number | undefined {
  if (typeof error !== "object" || error === null || !("status" in error)) return undefined;
  return typeof error.status === "number" && error.status >= 400 && error.status < 500 ? error.status : undefined;
}

function cannotListen(listen: string, error: unknown): FailureError {
  const code = Error.isError(error) && "code" in error ? String(error.code) : "unknown";
  const advice =
    code === "EADDRINUSE" ? "stop the program that is using the port" : "check the address and the permissions";
  const message = `cannot listen on ${listen}: ${code}; ${advice}, or set "listen" in the configuration`;
  return new FailureError({ reason: "refused", message, retryable: false }, { cause: error });
}

function addressOf(server: Server): string {
  const { address, family, port } = server.address() as AddressInfo;
  const scheme = server instanceof TlsServer ? "https" : "http";
  if (address === "0.0.0.0" || address === "::") return `${scheme}://127.0.0.1:${port}`;
  return `${scheme}://${family === "IPv6" ? `[${address}]` : address}:${port}`;
}

async function close(server: Server, connections: Connections): Promise<void> {
  if (!server.listening) return;
  const closed = once(server, "close");
  server.close();
  connections.drain();
  const end = setTimeout(() => server.closeAllConnections(), GRACE_MS);
  await closed;
  clearTimeout(end);
}

type Connections = {
  /** Closes idle connections at once, and each other one when its response has been sent. */
  readonly drain: () => void;
};

/**
 * `server.close` alone would wait for connections that a browser opened in advance and never used, and for those that a
 * client keeps alive.
 */
function watchConnections(server: Server): Connections {
  const open = new Map<string, Socket>();
  const busy = new Set<string>();
  let draining = false;
  server.on("connection", (socket: Socket) => {
    const client = clientOf(socket);
    open.set(client, socket);
    socket.once("close", () => open.delete(client));
  });
  server.on("request", ({ socket }, response) => {
    const client = clientOf(socket);
    busy.add(client);
    response.once("close", () => {
      busy.delete(client);
      if (draining) socket.destroySoon();
    });
  });
  return {
    drain: () => {
      draining = true;
      for (const [client, socket] of open) if (!busy.has(client)) socket.destroySoon();
    },
  };
}

/** With TLS, a request's socket is not the connection's socket, but both have the same address and port. */
function clientOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
