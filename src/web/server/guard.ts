import type { Request, RequestHandler, Response } from "express";
import type { WebConfig } from "../../config/web-config.ts";
import type { Clock } from "../../lib/clock.ts";
import { createPasswordCheck } from "./passwords.ts";
import { findRoute } from "./routes.ts";

/** The web configuration (TLS, users, headers, rate limit), which is reloaded when its files change. */
export type WebAccess = {
  /** The last valid configuration. */
  readonly current: () => WebConfig;
  /** Reloads if a file has changed. Never throws. */
  readonly freshen: () => Promise<void>;
};

/** Runs before every router, and applies the current web configuration: rate limit, headers and login. */
export function createGuard(access: WebAccess, clock: Clock): RequestHandler {
  const isWithinRate = createTokenBucket(clock);
  const check = createPasswordCheck();
  return async (request, response, next) => {
    await access.freshen();
    const { headers, users, rateLimit } = access.current();
    const isAdmitted = (): boolean => rateLimit === undefined || isWithinRate(rateLimit);
    const route = findRoute(request.path);
    if (route?.access === "health") {
      // A probe is never refused: a flood of requests must not make the kubelet think that sealwatch is dead. But a
      // probe with a login counts against the rate limit, or passwords could be guessed here.
      const isLoggedIn = async (): Promise<boolean> =>
        request.get("Authorization") !== undefined &&
        isAdmitted() &&
        (await check(users, loginOf(request))) === "right";
      response.locals["hasPassword"] = users.size > 0 && (await isLoggedIn());
      response.locals["isAnonymous"] = users.size > 0 && !hasPassword(response);
      response.set(headers);
      next();
      return;
    }
    if (!isAdmitted()) {
      refuse(response, 429, "too many requests; the web configuration limits them");
      return;
    }
    response.set(headers);
    // These callers need the Authorization header for their own token, or sign their requests.
    const isExempt = users.size === 0 || route?.access === "token";
    const verdict = isExempt ? "right" : await check(users, loginOf(request));
    response.locals["hasPassword"] = !isExempt && verdict === "right";
    if (verdict === "right") next();
    else if (verdict === "busy") refuse(response, 429, "too many logins at once");
    else {
      response.set("WWW-Authenticate", 'Basic realm="sealwatch", charset="UTF-8"');
      refuse(response, 401, "user or password is missing or wrong");
    }
  };
}

/** Whether the request had a right password of `basic_auth_users`. */
export function hasPassword(response: Response): boolean {
  return response.locals["hasPassword"] === true;
}

/** A missing or malformed header gives an empty user and password. */
function loginOf(request: Request): { user: string; password: string } {
  const encoded = /^Basic +(?<text>[A-Za-z0-9+/=_-]+) *$/iu.exec(request.get("Authorization") ?? "")?.groups?.["text"];
  const text = Buffer.from(encoded ?? "", "base64").toString("utf8");
  const colon = text.indexOf(":");
  return colon === -1 ? { user: "", password: "" } : { user: text.slice(0, colon), password: text.slice(colon + 1) };
}

function refuse(response: Response, status: number, why: string): void {
  if (status === 429) response.set("Retry-After", "1");
  response.status(status).type("text/plain").end(`cannot answer: ${why}\n`);
}

/** One request per interval, with bursts of up to `burst`. */
type RateLimit = { readonly intervalMs: number; readonly burst: number };

/** Each call takes a token and returns whether there was one. The bucket keeps its tokens when the limit changes. */
export function createTokenBucket(clock: Clock): (limit: RateLimit) => boolean {
  let tokens: number | undefined;
  let filledAt = clock.now();
  return ({ intervalMs, burst }) => {
    const now = clock.now();
    tokens = Math.min(burst, (tokens ?? burst) + Math.max(0, now - filledAt) / intervalMs);
    filledAt = now;
    if (tokens < 1) return false;
    tokens -= 1;
    return true;
  };
}
