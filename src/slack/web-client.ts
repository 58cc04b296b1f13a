import { LogLevel, webApi, type Logger as BoltLogger } from "@slack/bolt";
import { FailureError } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import { redact, type Secret } from "../lib/secret.ts";
import { createFetch } from "../lib/wire/dispatcher.ts";
import type { ProxyVariables } from "../lib/wire/proxy.ts";

/** The address of Slack's Web API, and the proxy to reach it. */
export type SlackRoute = { readonly apiUrl: string; readonly proxies?: ProxyVariables | undefined };

/** Time limit for connecting to Slack; each call also has its own limit. */
export const SLACK_CONNECT_MS = 10_000;

export type SlackFetch = ReturnType<typeof createFetch>;

export function createSlackFetch({ proxies }: SlackRoute): SlackFetch {
  return createFetch({ connectMs: SLACK_CONNECT_MS, proxies });
}

/** No automatic retries, which could post twice, and no waiting after a 429, which would keep people waiting. */
export function clientOptions(
  route: SlackRoute,
  timeoutMs: number,
  fetch = createSlackFetch(route),
): webApi.WebClientOptions {
  return {
    slackApiUrl: route.apiUrl,
    timeout: timeoutMs,
    retryConfig: { retries: 0 },
    rejectRateLimitedCalls: true,
    fetch,
  };
}

/** Clients that are given the same `fetch` share its connections. */
export function createWebClient(
  token: Secret,
  options: SlackRoute & { readonly timeoutMs: number; readonly logger: Logger; readonly fetch?: SlackFetch },
): webApi.WebClient {
  const logger = boltLogger(options.logger);
  return new webApi.WebClient(token.reveal(), { ...clientOptions(options, options.timeoutMs, options.fetch), logger });
}

/** What a failed Web API call means for the caller. */
export type SlackFailure =
  /** Nothing happened; retry after `waitMs`. */
  | { readonly kind: "rate-limited"; readonly waitMs: number }
  /** Slack refused, with this error code; nothing happened. */
  | { readonly kind: "refused"; readonly error: string }
  /** The call MAY have taken effect. With `isOurs`, sealwatch wrote the text, so it contains no secret. */
  | { readonly kind: "uncertain"; readonly error: string; readonly isOurs?: true };

export function classifySlackError(error: unknown): SlackFailure {
  if (error instanceof webApi.WebAPIRateLimitedError) return { kind: "rate-limited", waitMs: error.retryAfter * 1000 };
  if (error instanceof webApi.WebAPIPlatformError) return { kind: "refused", error: error.data.error };
  if (error instanceof webApi.WebAPIHTTPError) return { kind: "uncertain", error: `HTTP ${error.statusCode}` };
  if (error instanceof webApi.WebAPIRequestError && error.original instanceof FailureError)
    return { kind: "uncertain", error: error.original.message, isOurs: true };
  return { kind: "uncertain", error: error instanceof Error ? error.message : String(error) };
}

/** Slack's temporary errors: the same call may succeed in a moment. */
export const TRANSIENT_ERRORS: ReadonlySet<string> = new Set([
  "fatal_error",
  "internal_error",
  "request_timeout",
  "service_unavailable",
]);

/** Passes Bolt's warnings and errors to our log. NEVER enable its debug level: that prints whole payloads. */
export function boltLogger(logger: Logger): BoltLogger {
  const format = (parts: readonly unknown[]): string =>
    redact(parts.map((part) => (part instanceof Error ? part.message : String(part))).join(" "));
  return {
    debug: () => {},
    info: () => {},
    warn: (...parts) => logger.warn("slack library warns", { text: format(parts) }),
    error: (...parts) => logger.error("slack library reports an error", { text: format(parts) }),
    setLevel: () => {},
    getLevel: () => LogLevel.WARN,
    setName: () => {},
  };
}
