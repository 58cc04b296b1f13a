import type { Clock, Timestamp } from "../../../src/lib/clock.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { Secret } from "../../../src/lib/secret.ts";
import type { IssuedToken, TokenApi } from "../../../src/vault/login/token-api.ts";

/** A server that issues tokens, with everything that can go wrong with them. */
export type TokenFixture = {
  readonly api: TokenApi;
  /** Every call so far, with its time. */
  readonly calls: { readonly name: keyof TokenApi; readonly at: Timestamp; readonly token?: string }[];
  /** Why each call fails from now on; undefined: none does. */
  failing: FailureReason | undefined;
  /** Why renewals alone fail. */
  renewalsFailing: FailureReason | undefined;
  /** What a login gives. */
  ttlMs: number;
  maxTtlMs: number;
  renewable: boolean;
  /** The tokens that the server still knows, oldest first. */
  readonly living: () => readonly string[];
  readonly revokeAll: () => void;
  readonly calledTimes: (name: keyof TokenApi) => number;
};

/** Creates a server whose tokens live for an hour. */
export function createTokenFixture(clock: Clock): TokenFixture {
  const tokens = new Map<string, { readonly issuedAt: Timestamp; expiresAt: Timestamp }>();
  let serial = 0;
  const lives = (token: string): boolean => clock.now() < (tokens.get(token)?.expiresAt ?? 0);
  const called = async (name: keyof TokenApi, token?: Secret): Promise<string> => {
    const text = token?.reveal();
    fixture.calls.push({ name, at: clock.now(), ...(text === undefined ? {} : { token: text }) });
    const failing = fixture.failing ?? (name === "renew" ? fixture.renewalsFailing : undefined);
    if (failing !== undefined) throw failure(failing);
    if (text !== undefined && name !== "isValid" && !lives(text)) throw failure("denied");
    return await Promise.resolve(text ?? "");
  };
  const give = (token: string): IssuedToken => {
    const held = tokens.get(token) ?? { issuedAt: clock.now(), expiresAt: 0 };
    const ttlMs = Math.min(fixture.ttlMs, held.issuedAt + fixture.maxTtlMs - clock.now());
    tokens.set(token, { ...held, expiresAt: clock.now() + ttlMs });
    return { token: new Secret(token), ttlMs, renewable: fixture.renewable };
  };
  const fixture: TokenFixture = {
    calls: [],
    failing: undefined,
    renewalsFailing: undefined,
    ttlMs: 3_600_000,
    maxTtlMs: Infinity,
    renewable: true,
    living: () => [...tokens.keys()].filter(lives),
    revokeAll: () => tokens.clear(),
    calledTimes: (name) => fixture.calls.filter((call) => call.name === name).length,
    api: {
      login: async () => {
        await called("login");
        serial += 1;
        return give(`token-${serial}`);
      },
      renew: async (token) => give(await called("renew", token)),
      isValid: async (token) => lives(await called("isValid", token)),
      revoke: async (token) => {
        tokens.delete(await called("revoke", token));
      },
    },
  };
  return fixture;
}

function failure(reason: FailureReason): FailureError {
  return new FailureError({ reason, retryable: true, message: `cannot: ${reason}` });
}
