import { formatBytes } from "../bytes.ts";
import { explainConnection, type ConnectionHints } from "../connection-error.ts";
import { formatDuration } from "../duration.ts";
import { FailureError, refusal, type Failure } from "../failure.ts";
import { readSecret, readToken, type SecretEnvironment } from "../files/read-secret.ts";
import { createReloadingTls } from "../files/tls-files.ts";
import { headerSource, type HttpSettings } from "../http-settings.ts";
import type { Logger } from "../logger.ts";
import { redact } from "../secret.ts";
import type { ConnectOptions } from "./dispatcher.ts";
import { CallAbortedError, openStream, send, type WireRequest, type WireResponse } from "./send.ts";

export type ServiceOptions = {
  /** Where the settings stand in the configuration, for advice: `alertmanager.api`. */
  readonly section: string;
  /** Default: no variables. */
  readonly environment?: SecretEnvironment | undefined;
  readonly logger?: Logger | undefined;
  /** Default: as long as the request may take. */
  readonly connectMs?: number;
  /** Replaces the usual advice. */
  readonly advice?: ConnectionHints["advice"] & { readonly "too-large"?: string; readonly slow?: string };
};

export type ServiceRequest = Omit<WireRequest, "headers"> & {
  /** The configured headers win over these. */
  readonly headers?: WireRequest["headers"];
  /** The response's body is not read. */
  readonly isHeadOnly?: true;
};

export type ServiceResponse = WireResponse & {
  /** Removes the request's secrets: a server may echo them, and `redact` cannot recognise an arbitrary one. */
  readonly hideSecrets: (text: string) => string;
  /** Prepares the server's text for a message: one short line, without a secret or a header's value. */
  readonly quote: (message: string) => string;
};

/** A request that got no response. The caller puts "cannot …" before the message. */
export class RequestFailure extends FailureError {
  readonly why: string;
  /** The server certainly did not get the request. */
  readonly isUnsent: boolean;

  constructor({ why, advice, isUnsent, handshake, reason, retryable = true }: RequestFailureDetails) {
    super({ reason, retryable, obstacle: handshake, message: advice === undefined ? why : `${why}; ${advice}` });
    this.why = why;
    this.isUnsent = isUnsent;
  }
}

type RequestFailureDetails = Pick<Failure, "reason"> & {
  readonly why: string;
  readonly advice?: string;
  readonly isUnsent: boolean;
  readonly retryable?: boolean;
  readonly handshake?: FailureError["obstacle"];
};

export type ServiceClient = {
  /** Gives a response with any status code, and follows no redirect. Throws only `RequestFailure`. */
  readonly send: (request: ServiceRequest) => Promise<ServiceResponse>;
  /** Throws `FailureError` if a secret or a TLS file cannot be used now. */
  readonly check: () => Promise<void>;
  /** Ends the running requests, and refuses later ones. */
  readonly close: () => void;
};

/**
 * The HTTP client of every outside service. Secrets and TLS files are read for each request. Each request has its own
 * connection: on a reused one that the other side has closed, nobody could tell whether a change arrived.
 */
export function createServiceClient(settings: HttpSettings, options: ServiceOptions): ServiceClient {
  const { environment = { env: {} } } = options;
  const { caFile, certFile, keyFile } = settings;
  const tls = createReloadingTls({ caFile, certFile, keyFile }, options);
  const closing = new AbortController();
  return {
    send: async (request) => {
      let isConnected = false;
      try {
        const { headers, secrets } = await readHeaders(settings, environment);
        const connect = { tls, ...(await readProxy(settings, options)), onSocket: () => (isConnected = true) };
        const signal = AbortSignal.any([closing.signal, ...(request.signal === undefined ? [] : [request.signal])]);
        const response = await exchange(
          { ...request, signal, headers: { accept: "*/*", "user-agent": "sealwatch", ...request.headers, ...headers } },
          { ...connect, connectMs: Math.min(options.connectMs ?? Infinity, request.timeoutMs) },
        );
        return { ...response, ...createRedactors(secrets, Object.values(headers)) };
      } catch (error) {
        throw requestFailure(error, request, options, isConnected);
      }
    },
    check: async () => {
      await readHeaders(settings, environment);
      await readProxy(settings, options);
      tls();
    },
    close: () => closing.abort(),
  };
}

async function exchange(request: ServiceRequest & WireRequest, connect: ConnectOptions): Promise<WireResponse> {
  // Loaded with the first request: undici is heavy.
  const dispatcher = (await import("./dispatcher.ts")).createDispatcher(connect);
  try {
    if (request.isHeadOnly !== true) return await send(dispatcher, request);
    const { statusCode, headers } = await openStream(dispatcher, request);
    return { statusCode, headers, text: "" };
  } finally {
    await dispatcher.destroy();
  }
}

async function readHeaders(
  { token, basicAuth, headers: declared = {} }: HttpSettings,
  environment: SecretEnvironment,
): Promise<{ readonly headers: WireRequest["headers"]; readonly secrets: readonly string[] }> {
  const headers: Record<string, string> = {};
  const secrets: string[] = [];
  const add = (name: string, prefix: string, secret: string): void => {
    if (!/^[ -~]+$/u.test(secret)) throw refusal(`the secret for the header ${name} is not plain ASCII; correct it`);
    headers[name.toLowerCase()] = prefix + secret;
    secrets.push(secret);
  };
  for (const [name, value] of Object.entries(declared)) {
    if (typeof value === "string") headers[name.toLowerCase()] = value;
    else add(name, value.prefix, (await readSecret(headerSource(value), environment)).reveal());
  }
  if (token !== undefined) add("Authorization", "Bearer ", (await readToken(token, environment)).reveal());
  if (basicAuth !== undefined) {
    const password = (await readSecret(basicAuth.password, environment)).reveal();
    add("Authorization", "Basic ", Buffer.from(`${basicAuth.username}:${password}`).toString("base64"));
    secrets.push(password);
  }
  return { headers, secrets };
}

async function readProxy(
  { proxy = "none" }: HttpSettings,
  { section, environment = { env: {} } }: ServiceOptions,
): Promise<Pick<ConnectOptions, "proxies" | "proxy">> {
  if (proxy === "none") return {};
  if (proxy === "environment") return { proxies: environment.env };
  const url = URL.parse(typeof proxy === "string" ? proxy : (await readSecret(proxy, environment)).reveal());
  if (url?.protocol === "http:" || url?.protocol === "https:") return { proxy: { url, key: `${section}.proxy` } };
  throw refusal(`${section}.proxy holds no http:// or https:// address; correct it`);
}

const MAX_QUOTE_LENGTH = 300;

function createRedactors(
  secrets: readonly string[],
  values: readonly string[],
): Omit<ServiceResponse, keyof WireResponse> {
  // A service may echo the request as it is, inside JSON or inside a URL.
  const echoes = secrets
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(secret)])
    .toSorted((left, right) => right.length - left.length);
  const hideSecrets = (text: string): string =>
    echoes.reduce((rest, echo) => rest.replaceAll(echo, "<redacted>"), text);
  // A tenant may be called "1", so a fixed value counts only as a whole word.
  const hideValue = (text: string, value: string): string =>
    text.replaceAll(new RegExp(`(?<!\\w)${RegExp.escape(value)}(?!\\w)`, "gu"), "<redacted>");
  return {
    hideSecrets,
    quote: (message) => {
      const hidden = values
        .filter(Boolean)
        .reduce(hideValue, hideSecrets(message))
        .slice(0, 20 * MAX_QUOTE_LENGTH);
      const line = redact(hidden.replaceAll(/[\s\p{Cc}]+/gu, " ").trim());
      return line.length > MAX_QUOTE_LENGTH ? `${line.slice(0, MAX_QUOTE_LENGTH)}…` : line;
    },
  };
}

/** Whether a request was sent is decided by whether its connection came about, not by the error. */
export function requestFailure(
  error: unknown,
  { timeoutMs, maxBytes }: Pick<WireRequest, "timeoutMs" | "maxBytes">,
  { section, advice = {} }: ServiceOptions,
  isConnected: boolean,
): RequestFailure {
  const isUnsent = !isConnected;
  // A secret, a TLS file or the proxy.
  if (error instanceof FailureError)
    return new RequestFailure({ reason: error.reason, retryable: error.retryable, why: error.message, isUnsent });
  if (error instanceof CallAbortedError) {
    const message = {
      timeout: {
        why: `no ${isUnsent ? "connection" : "whole answer"} within ${formatDuration(timeoutMs)}`,
        advice: isUnsent ? "check the network and its policies" : (advice.slow ?? "see whether it is overloaded"),
      },
      aborted: { why: "the caller gave up", advice: "start it again when needed" },
      "too-large": {
        why: `the answer is larger than ${formatBytes(maxBytes)}`,
        advice: advice["too-large"] ?? "check the address",
      },
    };
    return new RequestFailure({ ...message[error.kind], reason: error.kind, isUnsent });
  }
  const ownKeys = {
    "certificate-authority": `set ${section}.caFile`,
    "client-certificate": `check certFile and keyFile of ${section}`,
  };
  return new RequestFailure({ ...explainConnection(error, { advice: { ...ownKeys, ...advice } }), isUnsent });
}
