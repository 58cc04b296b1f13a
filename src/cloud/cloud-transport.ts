import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "../lib/backoff.ts";
import { createBodyLimit } from "../lib/body-limit.ts";
import { abortable } from "../lib/deadline.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import type { Dispatcher } from "../lib/wire/dispatcher.ts";
import type { ProxyVariables } from "../lib/wire/proxy.ts";
import { ExplainedError, isTransient, HttpStatusError, WRONG_SERVER } from "./cloud-failure.ts";

export type CloudLimits = {
  readonly connectMs: number;
  /** Longest wait for a login, for the response headers, and between two chunks in either direction. */
  readonly idleTimeoutMs: number;
  readonly attempts: number;
  /** The pause before the second attempt. It doubles with each further attempt. */
  readonly pauseMs: number;
  /** The maximum number of pages in one listing. A page has up to 1000 objects. */
  readonly pages: number;
  /** The size limit of a response that is not an object's content. */
  readonly bodyBytes: number;
  /**
   * An upload holds one part in memory. Google wants a multiple of 256 KiB. Azure allows 50 000 parts, which makes 400
   * GB.
   */
  readonly partBytes: number;
};

export const CLOUD_LIMITS: CloudLimits = {
  connectMs: 5000,
  idleTimeoutMs: 15_000,
  attempts: 3,
  pauseMs: 500,
  pages: 1000,
  bodyBytes: 16 * 1024 * 1024,
  partBytes: 8 * 1024 * 1024,
};

export type CloudRequest = {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | undefined;
  readonly signal: AbortSignal;
  /** The response is an object's content, of any size. */
  readonly isDownload?: boolean;
  /** The status 401 is an expected response, which says how to log in. */
  readonly expectsChallenge?: boolean;
  /** Replaces the idle timeout, for a call that the server takes long to carry out. */
  readonly idleTimeoutMs?: number | undefined;
};

export type CloudResponse = {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
  /** Set only for a download. Its bytes are never unpacked. */
  readonly stream?: Readable;
};

/** Throws `HttpStatusError` for an error status. Follows no redirect. */
export type Send = (request: CloudRequest) => Promise<CloudResponse>;

type TransportOptions = {
  readonly limits: CloudLimits;
  readonly proxies: ProxyVariables | undefined;
  /** Finds the service's error code in a response. */
  readonly errorCodeOf: (result: CloudResponse) => unknown;
};

/**
 * Sends the requests of Google's and Azure's SDKs. Their own transports have no limit on idle time or size and read the
 * proxy variables in their own ways, and Google's cannot be aborted. Every request must be safe to repeat.
 */
export function createTransport(options: TransportOptions): Send {
  const { limits, proxies } = options;
  let pool: Dispatcher | undefined;
  return async (request) => {
    const { createDispatcher } = await import("../lib/wire/dispatcher.ts");
    pool ??= createDispatcher({ connectMs: limits.connectMs, proxies });
    for (let attempt = 1; ; attempt += 1) {
      try {
        // Undici reacts to an abort only once it is connected.
        return await abortable(exchange(pool, request, options), request.signal);
      } catch (error) {
        if (attempt >= limits.attempts || !isTransient(error)) throw error;
      }
      await sleep(backoffMs(attempt - 1, limits.pauseMs), undefined, { signal: request.signal });
    }
  };
}

/** Google's response to a part that is not the last one. */
export const RESUME_INCOMPLETE = 308;

async function exchange(pool: Dispatcher, request: CloudRequest, options: TransportOptions): Promise<CloudResponse> {
  const { method, body, signal, idleTimeoutMs = options.limits.idleTimeoutMs } = request;
  const { origin, pathname, search } = new URL(request.url);
  const isBytes = body instanceof Uint8Array;
  const response = await pool.request({
    origin,
    path: pathname + search,
    method,
    headers: { ...request.headers, ...(isBytes ? { "content-length": String(body.length) } : {}) },
    // Undici takes any iterable, though its types do not say so.
    body: isBytes ? (slicesOf(body) as unknown as Readable) : (body ?? null),
    signal,
    headersTimeout: idleTimeoutMs,
    bodyTimeout: idleTimeoutMs,
  });
  // The body's reader still gets the error. Without a listener, an error that comes before the reader would end the
  // process.
  response.body.on("error", () => {});
  const status = response.statusCode;
  const headers = Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, String(value)]));
  if (request.isDownload === true && status < 300) {
    if (status === 206 || !isRangeRequest(request)) return { status, headers, text: "", stream: response.body };
    response.body.destroy();
    throw new ExplainedError("invalid-answer", "the server sends the whole object instead of a range", WRONG_SERVER);
  }
  const result = { status, headers, text: await readText(response.body, options.limits.bodyBytes) };
  if (status < 300 || (status === RESUME_INCOMPLETE && "content-range" in request.headers)) return result;
  if (status === 401 && request.expectsChallenge === true) return result;
  throw new HttpStatusError(status, options.errorCodeOf(result));
}

function isRangeRequest({ headers }: CloudRequest): boolean {
  return "range" in headers || "x-ms-range" in headers;
}

const SLICE_BYTES = 64 * 1024;

/** Each slice that is sent restarts the idle timeout, so a slow connection is not taken for a dead one. */
function* slicesOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) yield bytes.subarray(at, at + SLICE_BYTES);
}

/** Allows 200 values for each object of a page. */
const MAX_VALUES = 200_000;

async function readText(body: AsyncIterable<Buffer>, maxBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  const exceeded = createBodyLimit(maxBytes, MAX_VALUES);
  for await (const chunk of body) {
    const why = exceeded(chunk);
    if (why !== undefined) throw new ExplainedError("too-large", why, WRONG_SERVER);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

/** The SDKs' logins have no time limit, and not all of them can be aborted. */
export async function awaitLogin<T>(login: Promise<T>, limits: CloudLimits, signal: AbortSignal): Promise<T> {
  const late = timeoutSignal(limits.idleTimeoutMs);
  try {
    return await abortable(login, AbortSignal.any([signal, late]));
  } catch (error) {
    if (!late.aborted) throw error;
    throw new ExplainedError(
      "timeout",
      "the login did not end in time",
      "check that the login service can be reached from here",
    );
  }
}
