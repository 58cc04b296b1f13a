import { z } from "zod";
import { formatDuration } from "../lib/duration.ts";
import { FailureError, type FailureReason } from "../lib/failure.ts";
import { followTlsFiles, type TlsFiles } from "../lib/files/tls-files.ts";
import { parseJson } from "../lib/json.ts";
import type { Logger } from "../lib/logger.ts";
import { parseUntrusted } from "../lib/parse-untrusted.ts";
import { redact, type Secret } from "../lib/secret.ts";
import type { Dispatcher } from "../lib/wire/dispatcher.ts";
import { CutOff, send, type WireRequest, type WireResponse } from "../lib/wire/send.ts";
import { explainConnection, shorten } from "./explain-connection.ts";
import { createAccepts, type Accepts, type Matcher, type Silence } from "./silence.ts";

const SECTION = "alertmanager.api";
const CONNECT_MS = 2000;
/** The list includes the expired silences of five days; this is room for about 30,000. */
const MAX_BYTES = 16 * 1024 * 1024;

export type AlertmanagerClientOptions = {
  /** The members of ONE Alertmanager cluster, which share their silences. Each includes any path before `/api`. */
  readonly urls: readonly string[];
  /** Called for every request, because the secret's file may change. With `username` it is a password, else a token. */
  readonly credentials?: { readonly username?: string; readonly read: () => Promise<Secret> } | undefined;
  readonly tls?: TlsFiles;
  /** For one request to one address. */
  readonly timeoutMs: number;
  readonly logger?: Logger | undefined;
};

/** `unknown`: the request may have arrived, but no clear answer came back. */
type Creation =
  | { readonly outcome: "made"; readonly id: string }
  | { readonly outcome: "not-made" | "unknown"; readonly why: string };

/** The silences and alerts of Alertmanager's API v2. `list` and `expire` throw `FailureError` if no address does as asked. */
export type AlertmanagerClient = {
  /** Includes those that expired recently. */
  readonly list: () => Promise<readonly Silence[]>;
  /** Tries another address only if the last one certainly made no silence. */
  readonly create: (silence: Omit<Silence, "id" | "state">) => Promise<Creation>;
  readonly expire: (id: string) => Promise<void>;
  /** Includes silenced and inhibited alerts. */
  readonly alerts: (matcher: string) => Promise<z.infer<typeof Alerts>>;
  readonly accepts: Accepts;
  readonly close: () => Promise<void>;
};

/** Opens no connection before the first request. */
export function createAlertmanagerClient(options: AlertmanagerClientOptions): AlertmanagerClient {
  let opening: Promise<Dispatcher> | undefined;
  const ask = createFailover(options, async () => await (opening ??= openDispatcher(options)));
  const demand = async <T>(call: Call<T>): Promise<T> => {
    const result = await ask(call);
    if ("value" in result) return result.value;
    throw new FailureError({ reason: result.reason, message: result.why, retryable: true });
  };
  return {
    list: async () => await demand({ what: "list the silences", method: "GET", path: "silences", answer: Silences }),
    alerts: async (matcher) => {
      const path = `alerts?filter=${encodeURIComponent(matcher)}`;
      return await demand({ what: "list the alerts", method: "GET", path, answer: Alerts });
    },
    create: async (silence) => {
      const body = JSON.stringify(toWire(silence));
      const result = await ask({ what: "make a silence", method: "POST", path: "silences", body, answer: Created });
      if ("value" in result) return { outcome: "made", id: result.value.silenceID };
      return { outcome: result.hadNoEffect ? "not-made" : "unknown", why: result.why };
    },
    expire: async (id) => {
      const path = `silence/${encodeURIComponent(id)}`;
      await demand({ what: "remove the silence", method: "DELETE", path, answer: z.unknown() });
    },
    accepts: createAccepts(),
    close: async () => {
      await (await opening)?.destroy();
    },
  };
}

async function openDispatcher({ tls = {}, logger, timeoutMs }: AlertmanagerClientOptions): Promise<Dispatcher> {
  const { createDispatcher } = await import("../lib/wire/dispatcher.ts");
  // Connecting must time out first: only then is it known that nothing was sent.
  const connectMs = Math.min(CONNECT_MS, timeoutMs / 2);
  return createDispatcher({ connectMs, tls: followTlsFiles(tls, { section: SECTION, logger }) });
}

type Call<T> = Pick<WireRequest, "method" | "body"> & {
  readonly what: string;
  readonly path: string;
  readonly answer: z.ZodType<T>;
};

type Failed = { readonly reason: FailureReason; readonly why: string; readonly hadNoEffect: boolean };
type Result<T> = { readonly value: T } | Failed;

/** Begins with the address that answered last, so that a member that is away costs its timeout only once. */
function createFailover(options: AlertmanagerClientOptions, connect: () => Promise<Dispatcher>) {
  let urls = options.urls.map((url) => url.replace(/\/+$/u, ""));
  return async <T>(call: Call<T>): Promise<Result<T>> => {
    const whys: string[] = [];
    let last: Failed = { reason: "unreachable", why: "", hadNoEffect: true };
    for (const url of urls) {
      const result = await attempt(options, { url, connect }, call);
      if ("value" in result) {
        urls = [url, ...urls.filter((other) => other !== url)];
        return result;
      }
      last = result;
      whys.push(`at ${url}: ${result.why}`);
      // A second POST would make a second silence.
      if (call.method === "POST" && !result.hadNoEffect) break;
    }
    return { ...last, why: `cannot ${call.what} in Alertmanager ${whys.join(". Nor ")}` };
  };
}

async function attempt<T>(
  { credentials, timeoutMs }: AlertmanagerClientOptions,
  { url, connect }: { readonly url: string; readonly connect: () => Promise<Dispatcher> },
  { method, path, body, answer }: Call<T>,
): Promise<Result<T>> {
  try {
    const { headers, secrets } = await authorize(credentials);
    const response = await send(await connect(), {
      method,
      url: `${url}/api/v2/${path}`,
      headers: {
        accept: "application/json",
        "content-type": "application/json",
        "user-agent": "sealwatch",
        ...headers,
      },
      ...(body === undefined ? {} : { body }),
      timeoutMs,
      maxBytes: MAX_BYTES,
    });
    const parsed = response.statusCode === 200 ? parseUntrusted(answer, parseJson(response.text)) : undefined;
    if (parsed?.success === true) return { value: parsed.data };
    // A proxy may echo the request, and `redact` cannot recognise an arbitrary secret.
    const text = secrets.reduce((rest, secret) => rest.replaceAll(secret, "<redacted>"), response.text);
    return explainAnswer({ ...response, text });
  } catch (error) {
    return explainError(error, timeoutMs);
  }
}

async function authorize(
  credentials: AlertmanagerClientOptions["credentials"],
): Promise<{ readonly headers: Readonly<Record<string, string>>; readonly secrets: readonly string[] }> {
  if (credentials === undefined) return { headers: {}, secrets: [] };
  const secret = (await credentials.read()).reveal();
  if (credentials.username === undefined) return { headers: { authorization: `Bearer ${secret}` }, secrets: [secret] };
  const encoded = Buffer.from(`${credentials.username}:${secret}`).toString("base64");
  return { headers: { authorization: `Basic ${encoded}` }, secrets: [encoded, secret] };
}

function explainAnswer({ statusCode: status, text }: WireResponse): Failed {
  // A proxy may answer 5xx after Alertmanager did the work.
  const failed = (reason: FailureReason, why: string): Failed => ({
    reason,
    why,
    hadNoEffect: status >= 300 && status < 500,
  });
  if (status >= 500) return failed("server-error", `server error (${status}); read its log`);
  if (status === 401 || status === 403)
    return failed("denied", `it denied access (${status}); check token or basicAuth in ${SECTION}`);
  if (status === 404) return failed("not-found", `it found nothing (404); ${SECTION}.urls must end before /api`);
  if (status === 429) return failed("rate-limited", "a rate limit was reached (429); wait a little");
  if (status >= 400) return failed("refused", `it refused (${status}): ${shorten(text)}`);
  if (status >= 300)
    return failed("refused", `it redirects (${status}), which is not followed; put its own address in ${SECTION}.urls`);
  return failed("invalid-answer", `its answer (${status}) is not what Alertmanager sends; check ${SECTION}.urls`);
}

function explainError(error: unknown, timeoutMs: number): Failed {
  // A secret or a TLS file could not be read.
  if (error instanceof FailureError) return { reason: error.reason, why: error.message, hadNoEffect: true };
  if (error instanceof CutOff) {
    const why =
      error.kind === "too-large"
        ? `the answer is larger than ${MAX_BYTES} bytes; lower its --data.retention`
        : `no whole answer within ${formatDuration(timeoutMs)}; see whether it is overloaded`;
    return { reason: error.kind, why, hadNoEffect: false };
  }
  const { reason, why, isUnsent } = explainConnection(error, { url: `${SECTION}.urls`, caFile: `${SECTION}.caFile` });
  return { reason, why, hadNoEffect: isUnsent };
}

const Id = z.string().regex(/^[\w-]{1,64}$/u);
const Time = z.string().transform(Date.parse).pipe(z.number());
/** Anyone who reaches Alertmanager can write these texts, and they get stored. */
const Clean = z.string().default("").transform(redact);

const Texts = z.record(z.string(), z.string());
const Alerts = z.array(z.object({ labels: Texts, annotations: Texts, startsAt: Time }));

const WireMatcher = z
  .object({ name: Clean, value: Clean, isRegex: z.boolean(), isEqual: z.boolean().default(true) })
  .transform(({ name, value, isRegex, isEqual }): Matcher => {
    if (isRegex) return { name, operator: isEqual ? "=~" : "!~", value };
    return { name, operator: isEqual ? "=" : "!=", value };
  });

const Silences = z.array(
  z
    .object({
      id: Id,
      status: z.object({ state: z.enum(["pending", "active", "expired"]) }),
      matchers: z.array(WireMatcher),
      startsAt: Time,
      endsAt: Time,
      createdBy: Clean,
      comment: Clean,
    })
    .transform(({ status, ...silence }): Silence => ({ ...silence, state: status.state })),
);

const Created = z.object({ silenceID: Id });

function toWire({ matchers, startsAt, endsAt, createdBy, comment }: Omit<Silence, "id" | "state">): object {
  return {
    matchers: matchers.map(({ name, operator, value }) => ({
      name,
      value,
      isRegex: operator.endsWith("~"),
      isEqual: operator.startsWith("="),
    })),
    startsAt: new Date(startsAt).toISOString(),
    endsAt: new Date(endsAt).toISOString(),
    createdBy,
    comment,
  };
}
