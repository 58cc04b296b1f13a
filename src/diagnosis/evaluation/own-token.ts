import type { OwnToken } from "../../vault/endpoints/tokens.ts";

/** A token that sealwatch does not renew should last this long. */
export const LASTING_TOKEN_SECONDS = 7 * 86_400;

/** As in SealwatchTokenEndsSoon: an agent renews a token before the last twelfth of its life. */
const RENEWAL_DIVISOR = 12;

/** For a token that sealwatch does not renew. An agent may renew a `short-lived` token, but nothing renews an `ending` one. */
export function evaluateTokenLife(token: OwnToken): "good" | "short-lived" | "ending" {
  const { expiresAtSeconds, ttlSeconds, creationTtlSeconds } = token;
  if (expiresAtSeconds === undefined || ttlSeconds >= LASTING_TOKEN_SECONDS) return "good";
  return ttlSeconds < creationTtlSeconds / RENEWAL_DIVISOR ? "ending" : "short-lived";
}
