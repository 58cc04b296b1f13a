import type { Timers } from "../clock.ts";
import { explainConnection } from "../connection-error.ts";
import { formatDuration } from "../duration.ts";
import { FailureError, type FailureReason } from "../failure.ts";
import type { ProxyVariables } from "./proxy.ts";
import { openStream, type WireStream } from "./send.ts";

export type Download = { readonly bytes: number | undefined; readonly content: AsyncIterable<Uint8Array> };

type Options = { readonly proxies: ProxyVariables; readonly timers: Timers; readonly signal: AbortSignal };

const CONNECT_MS = 10_000;
/** Limits the wait for the next byte. A large file may take hours, so the limit for all of it is only a formality. */
const IDLE_TIMEOUT_MS = 60_000;
const TOTAL_TIMEOUT_MS = 24 * 3_600_000;

/** A presigned URL's query is a secret. */
export function withoutQuery({ origin, pathname }: URL): string {
  return origin + pathname;
}

/**
 * Streams a URL, and follows no redirect. Both the call and the iteration throw `FailureError`, which never shows the
 * query. The connection ends with the iteration, or with the signal.
 */
export async function download(url: URL, { proxies, timers, signal }: Options): Promise<Download> {
  const fail = (reason: FailureReason, why: string): FailureError =>
    new FailureError({ reason, retryable: true, message: `cannot read ${withoutQuery(url)}: ${why}` });
  if (url.username !== "" || url.password !== "")
    throw fail("refused", "sealwatch takes no password in a URL; download it with curl, and pipe it in as -");
  const { createDispatcher } = await import("./dispatcher.ts");
  const dispatcher = createDispatcher({ connectMs: CONNECT_MS, proxies });
  const idle = new AbortController();
  const withIdleTimeout = async <T>(work: Promise<T>): Promise<T> => {
    const cancel = timers.after(IDLE_TIMEOUT_MS, () => idle.abort());
    try {
      return await work;
    } catch (error) {
      await dispatcher.destroy();
      if (idle.signal.aborted)
        throw fail("timeout", `nothing came for ${formatDuration(IDLE_TIMEOUT_MS)}; check the server and the network`);
      if (error instanceof FailureError) throw error;
      const { why, advice } = explainConnection(error);
      throw fail("unreachable", `${why}; ${advice}`);
    } finally {
      cancel();
    }
  };
  const limits = { timeoutMs: TOTAL_TIMEOUT_MS, maxBytes: Infinity, signal: AbortSignal.any([signal, idle.signal]) };
  const response = await withIdleTimeout(
    openStream(dispatcher, { method: "GET", url: url.href, headers: {}, ...limits }),
  );
  if (response.statusCode !== 200) {
    await dispatcher.destroy();
    throw fail(...whyRefused(response, url));
  }
  const content = async function* (): AsyncGenerator<Uint8Array> {
    const pieces = response.body[Symbol.asyncIterator]();
    try {
      for (
        let next = await withIdleTimeout(pieces.next());
        next.done !== true;
        next = await withIdleTimeout(pieces.next())
      )
        yield next.value;
    } finally {
      await dispatcher.destroy();
    }
  };
  return { bytes: Number(response.headers["content-length"]) || undefined, content: content() };
}

function whyRefused({ statusCode, headers }: WireStream, url: URL): readonly [FailureReason, string] {
  const statusText = `the server answered ${statusCode}`;
  if (statusCode >= 300 && statusCode < 400) {
    const host = URL.parse(headers["location"] ?? "?", url.href)?.host ?? url.host;
    return ["refused", `${statusText}, a redirect to ${host}, which sealwatch does not follow; give the final URL`];
  }
  if (statusCode === 404) return ["not-found", `${statusText}; check the URL`];
  if (statusCode === 400 || statusCode === 401 || statusCode === 403)
    return ["denied", `${statusText}; it needs a presigned URL that has not expired, in quotes because of its &`];
  return ["server-error", `${statusText}; check the server`];
}
