import { FailureError, type FailureReason } from "../../lib/failure.ts";
import { explainHandshake } from "../../lib/handshake.ts";
import { createDispatcher, type ConnectOptions } from "../../lib/wire/dispatcher.ts";
import { CutOff, send, type WireRequest, type WireResponse } from "../../lib/wire/send.ts";
import { isProtectedAddress } from "../access/sources.ts";

export type AskOptions = Pick<ConnectOptions, "tls" | "proxies"> & {
  /** For error messages: `the keys of https://issuer.example`. */
  readonly what: string;
  /** For the whole answer. */
  readonly timeoutMs: number;
  /** The key of the configuration that names a certificate authority for this service. */
  readonly caKey: string;
};

/** Limit for an answer; far more than any issuer's keys or any schedule needs. */
const MOST_BYTES = 256 * 1024;

/**
 * A request to a service that says who people are: over https or loopback, without redirects, and limited in time and
 * size. Throws `FailureError` with the reason `refused`, `unreachable`, `timeout` or `too-large`.
 */
export async function askService(
  request: Pick<WireRequest, "method" | "url" | "headers" | "body">,
  options: AskOptions,
): Promise<WireResponse> {
  const { timeoutMs, tls, proxies, caKey } = options;
  const { url } = request;
  if (!isProtectedAddress(url)) throw failure(options, "refused", `${url} is neither https nor on loopback; use https`);
  // Plain HTTP is allowed on loopback only, and must not leave the machine through a proxy.
  const dispatcher = createDispatcher({
    connectMs: timeoutMs,
    tls,
    proxies: url.startsWith("https:") ? proxies : undefined,
  });
  try {
    const answer = await send(dispatcher, { ...request, timeoutMs, maxBytes: MOST_BYTES });
    if (answer.statusCode < 300 || answer.statusCode >= 400) return answer;
    const why = `it answers with a redirect (${answer.statusCode}), and none is followed; name the address itself`;
    throw failure(options, "refused", why);
  } catch (error) {
    if (error instanceof FailureError) throw error;
    if (error instanceof CutOff && error.kind === "too-large")
      throw failure(options, "too-large", `the answer is larger than ${MOST_BYTES / 1024} KiB`);
    if (error instanceof CutOff) throw failure(options, "timeout", `no answer within ${timeoutMs} ms`, error);
    throw failure(options, "unreachable", connectionWords(error, caKey), error);
  } finally {
    await dispatcher.destroy();
  }
}

/** A GET. Besides what `askService` throws, the reason may be `server-error` or `invalid-answer`. */
export async function readJson(
  url: string,
  options: AskOptions,
  headers: WireRequest["headers"] = {},
): Promise<unknown> {
  const request = { method: "GET", url, headers: { accept: "application/json", ...headers } } as const;
  const { statusCode, text } = await askService(request, options);
  if (statusCode !== 200) throw failure(options, "server-error", `it answers HTTP ${statusCode}`);
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    throw failure(options, "invalid-answer", "the answer is not JSON", error);
  }
}

function failure({ what }: AskOptions, reason: FailureReason, why: string, cause?: unknown): FailureError {
  return new FailureError(
    { reason, retryable: reason !== "refused", message: `cannot read ${what}: ${why}` },
    { cause },
  );
}

function connectionWords(error: unknown, caKey: string): string {
  const code = typeof error === "object" && error !== null && "code" in error ? String(error.code) : "no connection";
  if (code === "UND_ERR_SOCKET" || code === "ECONNRESET") return "the connection broke";
  const handshake = explainHandshake(code, {
    ifUnknownAuthority: `name its certificate authority in ${caKey}`,
    ifNotTls: "check the port",
  });
  return handshake === undefined ? code : `${handshake.why}; ${handshake.advice}`;
}
