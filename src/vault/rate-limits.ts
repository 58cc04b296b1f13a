import { wait, type Clock, type Timers, type Timestamp } from "../lib/clock.ts";
import { formatDuration } from "../lib/duration.ts";
import { FailureError } from "../lib/failure.ts";
import { callFailure, type Call, type VaultRequest, type VaultTransport } from "./call.ts";

/** Exempt from every rate limit, unless `rate_limit_exempt_paths` was changed. */
const EXEMPT: readonly string[] = ["sys/health", "sys/seal-status"];

/** The pause after a refusal, if the server does not say how long to wait. Doubles with each further refusal. */
const PAUSE_MS = { first: 10_000, longest: 60_000 };

/** The gap between reads after a pause. Doubles each time the limit is hit in spite of it. */
const SPACING_MS = { first: 500, longest: 4000 };

/** The limit may have been raised, so the gap is halved after each such period without a refusal. */
const RELAX_AFTER_MS = 30_000;

/** A call with a timeout queues no longer than this, so that the rest of a scrape is still reported in time. */
const MAX_WAIT_MS = 3000;

/** After this long without a refusal, reads are no longer slowed down. */
const RESET_AFTER_MS = 3_600_000;

type ThrottledRequest = Pick<VaultRequest, "path" | "query" | "signal" | "token" | "isQuery" | "timeoutMs"> & {
  readonly method: VaultRequest["method"];
};

/** How fast one mount of one node is read since a rate limit refused us there. */
type Throttle = {
  readonly refusedAt: Timestamp;
  readonly pausedUntil: Timestamp;
  readonly pauseMs: number;
  readonly spacingMs: number;
  /** The gap is not halved below this: a shorter one was tried and hit the limit. */
  readonly leastMs: number;
  nextAt: Timestamp;
  /** When the node first responded again after the refusal. */
  respondedAt: Timestamp | undefined;
};

/**
 * Slows down reads after a rate limit has refused one. A scrape sends its reads all at once, and a limit that they hit
 * may block every client behind our address for minutes, over and over. So after a refusal nothing is read until the
 * block is over, and then one read at a time. Changes are never held back.
 */
export function respectRateLimits(
  transport: VaultTransport,
  time: { readonly clock: Clock; readonly timers: Timers },
): VaultTransport {
  const throttles = new Map<string, Throttle>();
  const { clock } = time;

  const waitForSlot = async (request: ThrottledRequest): Promise<void> => {
    const mount = mountOf(request.path);
    const throttle = throttles.get(mount);
    if (throttle === undefined) return;
    const now = clock.now();
    if (now - throttle.refusedAt >= RESET_AFTER_MS) return void throttles.delete(mount);
    if (now < throttle.pausedUntil) throw throttledFailure(transport, request, throttle.pausedUntil - now);
    const waitMs = reserveSlot(throttle, request, now);
    if (waitMs === undefined) throw throttledFailure(transport, request, throttle.nextAt - now);
    if (waitMs > 0) await wait(waitMs, time.timers, request.signal);
    const { pausedUntil = 0 } = throttles.get(mount) ?? {};
    if (clock.now() < pausedUntil) throw throttledFailure(transport, request, pausedUntil - clock.now());
  };
  const throttled = async <T>(request: ThrottledRequest, send: () => Promise<T>): Promise<T> => {
    const isRead = (request.method === "GET" || request.isQuery === true) && request.token !== "operate";
    if (!isRead || EXEMPT.includes(request.path)) return await send();
    await waitForSlot(request);
    const mount = mountOf(request.path);
    const before = throttles.get(mount);
    try {
      const response = await send();
      if (before !== undefined) before.respondedAt ??= clock.now();
      return response;
    } catch (error) {
      // Reads that were sent together are refused together, and count as one refusal.
      const isNewRefusal = throttles.get(mount) === before;
      if (error instanceof FailureError && error.reason === "rate-limited" && isNewRefusal)
        throttles.set(mount, slowDown(before, clock.now(), retryAfterMs(error)));
      throw error;
    }
  };
  return {
    ...transport,
    request: async (request) => await throttled(request, async () => await transport.request(request)),
    stream: async (request) =>
      await throttled({ ...request, method: "GET" }, async () => await transport.stream(request)),
  };
}

/** A limit applies to the whole server, a namespace or a mount. */
function mountOf(path: string): string {
  return path.split("/", path.startsWith("auth/") ? 2 : 1).join("/");
}

/**
 * Reserves a slot in the queue and returns the wait. If that would be too long, reserves nothing and returns undefined.
 */
function reserveSlot(throttle: Throttle, { token, timeoutMs }: ThrottledRequest, now: Timestamp): number | undefined {
  // Reads without a token go first: they find the leader, and all other reads wait for that.
  const at = token === "none" ? now : Math.max(now, throttle.nextAt);
  if (timeoutMs !== undefined && at - now > Math.min(timeoutMs, MAX_WAIT_MS)) return undefined;
  throttle.nextAt = Math.max(throttle.nextAt, at + spacingAt(throttle, now));
  return at - now;
}

function spacingAt({ spacingMs, leastMs, respondedAt }: Throttle, now: Timestamp): number {
  const halvings = Math.floor(Math.max(0, now - (respondedAt ?? now)) / RELAX_AFTER_MS);
  return Math.max(leastMs, Math.floor(spacingMs / 2 ** halvings));
}

function slowDown(before: Throttle | undefined, now: Timestamp, retryAfter: number | undefined): Throttle {
  const isStillShut = before !== undefined && before.respondedAt === undefined;
  const pauseMs = isStillShut ? Math.min(PAUSE_MS.longest, before.pauseMs * 2) : PAUSE_MS.first;
  const pausedUntil = now + (retryAfter ?? pauseMs);
  const { spacingMs, leastMs } = isStillShut ? before : widenSpacing(before, now);
  return { refusedAt: now, pausedUntil, pauseMs, spacingMs, leastMs, nextAt: pausedUntil, respondedAt: undefined };
}

function widenSpacing(before: Throttle | undefined, now: Timestamp): Pick<Throttle, "spacingMs" | "leastMs"> {
  if (before === undefined) return { spacingMs: SPACING_MS.first, leastMs: 0 };
  const refusedMs = spacingAt(before, now);
  const spacingMs = Math.min(SPACING_MS.longest, Math.max(SPACING_MS.first / 2, refusedMs * 2));
  return { spacingMs, leastMs: refusedMs < before.spacingMs ? spacingMs : before.leastMs };
}

/** The server sends it only with `enable_rate_limit_response_headers`. */
function retryAfterMs({ cause }: FailureError): number | undefined {
  const { retryAfter } = Object(cause) as { readonly retryAfter?: string };
  const seconds = Number.parseInt(retryAfter ?? "", 10);
  return Number.isNaN(seconds) ? undefined : seconds * 1000;
}

function throttledFailure(
  { nodeName, address }: VaultTransport,
  request: ThrottledRequest,
  milliseconds: number,
): FailureError {
  const { method, path, query, isQuery } = request;
  const call: Call = { method, path, nodeName, address, ...(query && { query }), ...(isQuery && { isQuery }) };
  return callFailure(call, {
    reason: "rate-limited",
    retryable: true,
    why: `a rate limit quota refused sealwatch, which asks again in ${formatDuration(milliseconds)}`,
    advice: "raise the limit, or exempt the path in sys/quotas/config",
  });
}
