import type { Agent as NodeAgent } from "node:http";
import type { LookupFunction, Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { checkServerIdentity, SecureContext } from "node:tls";
import { callbackify } from "node:util";
import { Agent, buildConnector, errors, fetch, type Dispatcher, type RequestInit, type Response } from "undici";
import { FailureError } from "../failure.ts";
import { defaultTls, type CurrentTls } from "../files/tls-files.ts";
import { setLimit } from "../running-time.ts";
import { openTunnel, proxyFor, type ProxyVariables, type Target } from "./proxy.ts";

export type { Dispatcher };

export type ConnectOptions = {
  readonly connectMs: number;
  /** How long a pool keeps an unused connection; default 4 s. */
  readonly idleMs?: number | undefined;
  /** Default: the CAs of Node and of the system, and no client certificate. */
  readonly tls?: CurrentTls | undefined;
  /** Name to expect in the server's certificate instead of its host. */
  readonly serverName?: string | undefined;
  /** Default: Node's own check of the certificate's names. */
  readonly checkName?: typeof checkServerIdentity;
  /**
   * Default: no proxy. The proxy variables apply only to services that may be outside the company's network: Slack,
   * buckets and the issuer of ID tokens.
   */
  readonly proxies?: ProxyVariables | undefined;
  /** A proxy for every server, instead of those of `proxies`, with its key in the configuration. */
  readonly proxy?: { readonly url: URL; readonly key: string };
  /** How names are looked up; default: as every connection of Node does it. */
  readonly lookup?: LookupFunction;
  /** Called for each new connection. */
  readonly onSocket?: (socket: Socket) => void;
};

/** Creates a pool of connections. */
export function createDispatcher(options: ConnectOptions): Dispatcher {
  const connect = callbackify(createConnect(options));
  return new Agent({
    // Vault offers HTTP/2, and undici would take it; one stalled connection would then stall every probe of the node.
    allowH2: false,
    keepAliveTimeout: options.idleMs ?? 4000,
    // send.ts has one time limit for the whole call, which covers these two.
    headersTimeout: 0,
    bodyTimeout: 0,
    connect: ({ protocol, hostname, port }, done) => {
      const isTls = protocol === "https:";
      connect(
        { isTls, hostname, port: Number(port) || (isTls ? 443 : 80) },
        done as (error: Error | null, socket: Socket) => void,
      );
    },
  });
}

/** Creates a pool whose connections all go to one Unix socket, whatever host a request names. */
export function createSocketDispatcher(socketPath: string): Dispatcher {
  return new Agent({ allowH2: false, headersTimeout: 0, bodyTimeout: 0, connect: { socketPath } });
}

/** Creates a pool whose connections all come from `open`, whatever host a request names. */
export function createStreamDispatcher(open: () => Promise<Duplex>): Dispatcher {
  const connect = callbackify(open);
  return new Agent({
    allowH2: false,
    headersTimeout: 0,
    bodyTimeout: 0,
    connect: (_target, done) => connect(done as (error: Error | null, stream: Duplex) => void),
  });
}

/**
 * Creates a `fetch` with a pool of its own, for libraries that take one. The caller's signal is its only time limit
 * once it is connected.
 */
export function createFetch(options: ConnectOptions): (url: string | URL, init?: object) => Promise<Response> {
  const dispatcher = createDispatcher(options);
  return async (url, init: RequestInit = {}) =>
    await fetch(url, { ...init, dispatcher }).catch((error: Error) => {
      // Throw the real cause instead of the generic "fetch failed".
      throw error.cause instanceof FailureError ? error.cause : error;
    });
}

/** Creates agents of Node's own HTTP client, for SDKs that take these. */
export function createAgents(options: ConnectOptions): Record<"httpAgent" | "httpsAgent", NodeAgent> {
  const connect = callbackify(createConnect(options));
  const create = (isTls: boolean): NodeAgent => {
    const agent = new (process.getBuiltinModule(isTls ? "node:https" : "node:http").Agent)({ keepAlive: true });
    agent.createConnection = ({ host, port }, done) => {
      connect({ isTls, hostname: host ?? "", port: Number(port) }, (error, socket) => done?.(error, socket));
      return undefined;
    };
    return agent;
  };
  return { httpAgent: create(false), httpsAgent: create(true) };
}

/**
 * Creates the function that opens each connection of a client: through a proxy or directly, and with the TLS files as
 * they are then.
 */
function createConnect(options: ConnectOptions): (target: Target) => Promise<Socket> {
  const { connectMs, tls = defaultTls, serverName, checkName, proxies = {}, lookup, onSocket } = options;
  const build = (secureContext?: SecureContext): buildConnector.connector =>
    buildConnector({
      // No timeout here, because `open` applies the limit in running time.
      timeout: 0,
      allowH2: false,
      // Set explicitly. Otherwise NODE_TLS_REJECT_UNAUTHORIZED=0 would send the token to any server that responds.
      rejectUnauthorized: true,
      ...(lookup === undefined ? {} : { lookup }),
      ...(secureContext === undefined ? {} : { secureContext }),
      ...(checkName === undefined ? {} : { checkServerIdentity: checkName }),
      ...(serverName === undefined || secureContext === undefined ? {} : { servername: serverName }),
    });
  const plain = build();
  // A connector resumes TLS sessions, and a resumed session keeps the old certificates. So renewed certificate files
  // need a new connector.
  let secure: { readonly context: SecureContext; readonly connector: buildConnector.connector } | undefined;
  const secureConnector = (): buildConnector.connector => {
    const context = tls();
    if (secure?.context !== context) secure = { context, connector: build(context) };
    return secure.connector;
  };
  return async (target) => {
    const connector = target.isTls ? secureConnector() : plain;
    const proxy = options.proxy?.url ?? proxyFor(target, proxies);
    const tunnel = proxy === undefined ? undefined : await openTunnel(proxy, target, connectMs, options.proxy?.key);
    const socket = tunnel !== undefined && !target.isTls ? tunnel : await open(connector, target, connectMs, tunnel);
    onSocket?.(socket);
    return socket;
  };
}

async function open(
  connector: buildConnector.connector,
  { isTls, hostname, port }: Target,
  connectMs: number,
  tunnel?: Socket,
): Promise<Socket> {
  const endpoint = {
    protocol: isTls ? "https:" : "http:",
    hostname,
    host: hostname.includes(":") ? `[${hostname}]` : hostname,
    port: String(port),
    ...(tunnel === undefined ? {} : { httpSocket: tunnel }),
  };
  const { promise, resolve, reject } = Promise.withResolvers<Socket>();
  // The connector returns its socket, although its type does not say so.
  const connecting = connector(endpoint, (error, socket) =>
    error === null ? resolve(socket) : reject(error),
  ) as unknown as Socket;
  const giveUp = (): void =>
    void connecting.destroy(
      new errors.ConnectTimeoutError(`no connection to ${endpoint.host}:${port} within ${connectMs} ms`),
    );
  return await promise.finally(setLimit(connectMs, giveUp, { keepsAlive: false }));
}
