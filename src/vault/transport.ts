import { apiBaseOf } from "../lib/address.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { createReloadingTls, type TlsFiles } from "../lib/files/tls-files.ts";
import { parseJson } from "../lib/json.ts";
import type { Logger } from "../lib/logger.ts";
import { Secret } from "../lib/secret.ts";
import type { ConnectOptions, Dispatcher } from "../lib/wire/dispatcher.ts";
import { openStream, type WireRequest } from "../lib/wire/send.ts";
import { responseFailure, errorText } from "./response-failure.ts";
import {
  callFailure,
  type Call,
  type TokenSource,
  type VaultRequest,
  type VaultResponse,
  type VaultStream,
  type VaultTransport,
} from "./call.ts";
import { connectionFailure, type Limits } from "./connection-failure.ts";
import { isAdministrative, isRootOnly, namespacePath } from "./endpoints/namespaces.ts";
import { probeListener } from "./listener-probe.ts";
import { openNodeVault, type NodeVault } from "./node-vault.ts";
import { checkNodeName } from "./server-name.ts";
import { createSharedLookup } from "./shared-lookup.ts";
import { createTokenNamespaces, type Locate } from "./token-namespaces.ts";

const CONNECT_MS = 2000;
const RESPONSE_MS = 5000;
/** A hundred times the largest ordinary response (raft configuration, mounts). */
const MAX_BYTES = 4 * 1024 * 1024;

/** Vault's errors are far shorter; anything longer is the page of a proxy or another server. */
const MAX_ERROR_BYTES = 64 * 1024;

export type TransportOptions = {
  readonly node: { readonly name: string; readonly address: string };
  readonly tls?: TlsFiles & Pick<ConnectOptions, "serverName">;
  readonly logger?: Logger | undefined;
  readonly tokens: Tokens;
  /** Sent with calls that need a token, unless the path exists only in the root namespace. */
  readonly namespace?: string | undefined;
  readonly timeouts?: { readonly connectMs?: number; readonly responseMs?: number };
  readonly maxBytes?: number;
  readonly idleMs?: ConnectOptions["idleMs"];
  /** By default the transport makes its own pool from `tls`, and closes it. */
  readonly dispatcher?: Dispatcher;
};

/** Opens no connection before the first call. */
export function createVaultTransport(options: TransportOptions): VaultTransport {
  const { name, address } = options.node;
  const connectMs = options.timeouts?.connectMs ?? CONNECT_MS;
  const { dispatcher, ...connections } = createConnections(options, connectMs);
  let client: Promise<NodeVault> | undefined;
  const homes = createTokenNamespaces(options.namespace, async (vaultRequest) => await request(vaultRequest));

  const prepare = async (vaultRequest: VaultRequest, admin: string | undefined): Promise<PreparedCall> => {
    const { method, path, query, isQuery, ifRefused } = vaultRequest;
    const of = { ...(query === undefined ? {} : { query }), ...(isQuery === undefined ? {} : { isQuery }) };
    const known: Call = { method, path, nodeName: name, address, ...of, ...(ifRefused && { ifRefused }) };
    const limits: Limits = {
      connectMs,
      timeoutMs: vaultRequest.timeoutMs ?? options.timeouts?.responseMs ?? RESPONSE_MS,
      maxBytes: vaultRequest.maxBytes ?? options.maxBytes ?? MAX_BYTES,
    };
    const token = await callToken(known, { ...vaultRequest, timeoutMs: limits.timeoutMs }, options.tokens);
    const namespace = admin ?? requestNamespace(vaultRequest, options.namespace);
    const headers = headersOf(vaultRequest, token, namespace);
    const refuse = refusalOf(known, token, homes?.of(vaultRequest, token?.token, namespacePath(namespace)));
    const signal = vaultRequest.signal === undefined ? {} : { signal: vaultRequest.signal };
    return { known, limits, refuse, wire: { method, headers, ...limits, ...signal } };
  };

  const request = async (vaultRequest: VaultRequest, admin?: string): Promise<VaultResponse> => {
    const { known, limits, refuse, wire } = await prepare(vaultRequest, admin);
    const body = vaultRequest.body === undefined ? {} : { body: JSON.stringify(vaultRequest.body) };
    try {
      const vault = await (client ??= openNodeVault(apiBaseOf(address)));
      const { path, certificate } = vaultRequest;
      const sent = { ...wire, ...body, dispatcher: await dispatcher(certificate) };
      const result = await vault(path + searchOf(vaultRequest), sent);
      const response = { ...result, body: parseBody(result.text) };
      if (isAcceptedResponse(vaultRequest, response)) return response;
      throw await refuse(response);
    } catch (error) {
      throw connectionFailure(known, limits, error);
    }
  };

  const stream = async (vaultRequest: Omit<VaultRequest, "method">, admin?: string): Promise<VaultStream> => {
    const { known, limits, refuse, wire } = await prepare({ ...vaultRequest, method: "GET" }, admin);
    // node-vault cannot stream a response.
    const url = `${apiBaseOf(address)}/v1/${vaultRequest.path}${searchOf(vaultRequest)}`;
    try {
      const { statusCode, headers, body } = await openStream(await dispatcher(), { ...wire, url });
      if (statusCode >= 200 && statusCode < 300) return { headers, body: withStreamErrors(body, known, limits) };
      const text = await readAtMost(body, MAX_ERROR_BYTES);
      throw await refuse({ statusCode, headers, text, body: parseBody(text) });
    } catch (error) {
      throw connectionFailure(known, limits, error);
    }
  };

  return {
    nodeName: name,
    address,
    request: withFallback(homes, request),
    stream: withFallback(homes, stream),
    ...connections,
  };
}

function withFallback<R extends Pick<VaultRequest, "path" | "token">, T>(
  homes: ReturnType<typeof createTokenNamespaces>,
  send: (vaultRequest: R, admin?: string) => Promise<T>,
): (vaultRequest: R) => Promise<T> {
  return homes === undefined
    ? send
    : async (vaultRequest) =>
        await homes.withAdminFallback(vaultRequest, async (admin) => await send(vaultRequest, admin));
}

type Connections = Pick<VaultTransport, "probeListener" | "close"> & {
  readonly dispatcher: (certificate?: VaultRequest["certificate"]) => Promise<Dispatcher>;
};

function createConnections(options: TransportOptions, connectMs: number): Connections {
  const { address } = options.node;
  // Discovery may have found an invalid address. That throws once here, instead of at each call.
  const isTls = new URL(address).protocol === "https:";
  const tls = createReloadingTls(options.tls ?? {}, { section: "tls", logger: options.logger });
  const serverName = options.tls?.serverName;
  const lookup = createSharedLookup();
  /** By the client certificate: a connection shows only one. */
  const pools = new Map<string, Promise<Dispatcher>>();
  let isClosed = false;
  const pool: Connections["dispatcher"] = async (certificate) => {
    const key = JSON.stringify(certificate ?? {});
    // A transport that was closed before its first call fails like any closed pool.
    if (isClosed && !pools.has(key)) throw Object.assign(new Error("closed"), { code: "UND_ERR_CLOSED" });
    const opening =
      pools.get(key) ??
      openDispatcher({
        tls:
          certificate === undefined
            ? tls
            : createReloadingTls({ ...options.tls, ...certificate }, { ...certificate, logger: options.logger }),
        serverName,
        checkName: checkNodeName,
        connectMs,
        lookup,
        idleMs: options.idleMs,
      });
    pools.set(key, opening);
    return await opening;
  };
  return {
    dispatcher: async (certificate) => options.dispatcher ?? (await pool(certificate)),
    probeListener: async (call) =>
      await probeListener({ address, tls: isTls ? { secureContext: tls(), serverName } : undefined, lookup }, call),
    close: async (when = "now") => {
      isClosed = true;
      const opened = await Promise.all(pools.values());
      await Promise.all(opened.map(async (own) => await (when === "idle" ? own.close() : own.destroy())));
    },
  };
}

/** Loaded with the first call, because undici is heavy and would slow down the start. */
async function openDispatcher(options: ConnectOptions): Promise<Dispatcher> {
  const { createDispatcher } = await import("../lib/wire/dispatcher.ts");
  return createDispatcher(options);
}

type PreparedCall = {
  readonly known: Call;
  readonly limits: Limits;
  readonly refuse: (response: VaultResponse) => Promise<Error>;
  readonly wire: Omit<WireRequest, "url" | "body">;
};

/** What Vault and OpenBao respond to a root-only path in an ordinary namespace. */
const NOT_IN_NAMESPACE = /unsupported path|unavailable in namespaces|only available in root namespace/u;

/** A 403 means either a missing policy rule or a dead token. The token's source finds out which. */
function refusalOf(known: Call, token: CallToken | undefined, locate: Locate | undefined): PreparedCall["refuse"] {
  return async (response) => {
    if (token === undefined) return responseFailure({ ...known, tokenFree: true }, response);
    const explain = (call: Call): FailureError => responseFailure(call, withoutToken(response, token.token.reveal()));
    if (isAdministrative(known.path) && NOT_IN_NAMESPACE.test(response.text) && locate !== undefined)
      return new FailureError({ ...toFailure(explain(known)), namespace: "root-only" });
    if (response.statusCode !== 403) return explain(known);
    token.denied();
    return locate === undefined ? explain(known) : await locate((namespaces) => explain({ ...known, namespaces }));
  };
}

/** A proxy may echo the request, and `redact` cannot recognize a token that has no known prefix. */
function withoutToken(response: VaultResponse, token: string): VaultResponse {
  if (!response.text.includes(token)) return response;
  const text = response.text.replaceAll(token, "<redacted Vault token>");
  return { ...response, text, body: parseBody(text) };
}

/** Turns the error of a stream that breaks off into the usual failure of a call. */
async function* withStreamErrors(
  body: AsyncIterable<Uint8Array>,
  known: Call,
  limits: Limits,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* body;
  } catch (error) {
    throw connectionFailure(known, limits, error);
  }
}

async function readAtMost(body: AsyncIterable<Buffer>, maxBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= maxBytes) break;
  }
  return Buffer.concat(chunks).toString("utf8", 0, maxBytes);
}

function headersOf(
  { body, wrapMs, closesConnection }: VaultRequest,
  token: CallToken | undefined,
  namespace: string | undefined,
): Record<string, string> {
  return {
    accept: "*/*",
    "user-agent": "sealwatch",
    // An agent or a proxy may require this header, to guard against forged requests.
    "x-vault-request": "true",
    ...(closesConnection === true ? { connection: "close" } : {}),
    ...(body === undefined ? {} : { "content-type": "application/json" }),
    ...(token === undefined ? {} : { "x-vault-token": token.token.reveal() }),
    ...(wrapMs === undefined ? {} : { "x-vault-wrap-ttl": `${Math.ceil(wrapMs / 1000)}s` }),
    ...(namespace === undefined ? {} : { "x-vault-namespace": namespace }),
  };
}

function searchOf({ query }: Pick<VaultRequest, "query">): string {
  const text = query === undefined ? "" : new URLSearchParams(query).toString();
  return text === "" ? "" : `?${text}`;
}

/**
 * An accepted status code counts only without `errors`: with them, a 429 on `sys/health` is a quota and not a standby.
 */
function isAcceptedResponse({ accept }: VaultRequest, { statusCode, body }: VaultResponse): boolean {
  if (statusCode >= 200 && statusCode < 300) return true;
  return accept?.includes(statusCode) === true && errorText(body) === undefined;
}

function parseBody(text: string): unknown {
  return parseJson(text.replace(/^\uFEFF/u, ""));
}

export type Tokens = { readonly read?: TokenSource; readonly operate?: TokenSource };

/** The token of one call, and how to tell its source about a 403. */
type CallToken = { readonly token: Secret; readonly denied: () => void };

/** Undefined for a call without a token. Throws `denied` if the needed token is not available. */
async function callToken(call: Call, vaultRequest: VaultRequest, tokens: Tokens): Promise<CallToken | undefined> {
  const { token: kind } = vaultRequest;
  if (kind === "none") return undefined;
  if (kind instanceof Secret) return { token: kind, denied: () => {} };
  const source = tokens[kind];
  if (source === undefined) throw unconfigured(call, kind);
  const token = await source.read(vaultRequest);
  return { token, denied: () => source.denied?.(token) };
}

function unconfigured(call: Call, kind: "read" | "operate"): Error {
  const [purpose, key] =
    kind === "read"
      ? ["reading", "clusters[].token or clusters[].auth"]
      : ["actions", "clusters[].operator or clusters[].operatorToken"];
  return callFailure(call, {
    reason: "denied",
    retryable: false,
    why: `no token is configured for ${purpose}`,
    advice: `set ${key} in the configuration`,
  });
}

/**
 * The namespace header of a request: its own namespace, else the cluster's if it has a token. None for `root`, and none
 * on a path that exists only in the root namespace.
 */
export function requestNamespace(
  { path, token, namespace }: Pick<VaultRequest, "path" | "token" | "namespace">,
  ofCluster: string | undefined,
): string | undefined {
  if (isRootOnly(path)) return undefined;
  const chosen = namespace ?? (token === "none" ? undefined : ofCluster);
  return namespacePath(chosen).slice(0, -1) || undefined;
}
