import { createHash, randomBytes, randomInt } from "node:crypto";
import { errors, jwtVerify, SignJWT } from "jose";
import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { Secret } from "../../lib/secret.ts";
import { Identity } from "../access/identity.ts";
import {
  createSessionRecords,
  SESSION_KEYS,
  type SessionRecords,
  type SessionRecordsOptions,
  type SessionStore,
} from "./session-records.ts";

/** A token works only where it was made for. Above all, an assistant's token opens neither the pages nor the API. */
export type Purpose = "browser" | "terminal" | "assistant";

const Session = z.object({
  id: z.string(),
  identity: Identity,
  expiresAt: z.number(),
  beganAt: z.number(),
  /** Of a terminal: the id of the browser's session, with which it ends. */
  parent: z.string().optional(),
});
export type Session = z.infer<typeof Session>;

/** The state that a browser must bring back from the provider. `next` is the path of the page that it came from. */
const PendingSignIn = z.object({ state: z.string(), nonce: z.string(), verifier: z.string(), next: z.string() });
export type PendingSignIn = z.infer<typeof PendingSignIn>;

/**
 * Sessions are signed tokens with a record in the store, so every replica accepts them, and a restart or an outage of
 * the provider invalidates none. Every method that reads a token throws `FailureError` with the reason `denied` if it is not valid.
 */
export type Sessions = Pick<SessionRecords, "sweep"> & {
  readonly begin: (identity: Identity) => Session;
  readonly write: (purpose: Purpose, session: Session) => Promise<Secret>;
  readonly read: (purpose: Purpose, token: Secret) => Promise<Session>;
  readonly end: (session: Session) => Promise<void>;
  readonly writePending: (pending: PendingSignIn) => Promise<Secret>;
  readonly readPending: (token: Secret) => Promise<PendingSignIn>;
  /** Makes the code that a person carries from the browser to the terminal whose PKCE challenge this is. */
  readonly offerCode: (session: Session, challenge: string) => Promise<string>;
  /** A code works once, and only with the verifier of its challenge. The session expires no later than the browser's. */
  readonly redeemCode: (code: string, verifier: string) => Promise<Session>;
};

type SessionsOptions = SessionRecordsOptions & {
  /** Read at each use, so that a new key invalidates all sessions at once. */
  readonly readKey: () => Promise<Secret>;
  readonly lengthMs: number;
};

export const PENDING_MS = 10 * 60_000;
const CODE_MS = 5 * 60_000;

const ALL_REVOKED_AT = "sessions:ended-at";

/** For a restored store, which has forgotten the sign-outs since its backup. */
export async function revokeAllSessions(memory: Pick<SessionStore, "put">, at: Timestamp): Promise<void> {
  await memory.put(ALL_REVOKED_AT, String(at));
}

export function createSessions(options: SessionsOptions): Sessions {
  const { lengthMs, memory, clock } = options;
  const { sign, verify } = createSigner(options);
  const records = createSessionRecords(options);
  const signBound = async (audience: string, session: Session, expiresAt: Timestamp): Promise<Secret> => {
    const token = await sign(audience, session, expiresAt);
    const why = await records.bind({ ...session, id: session.parent ?? session.id });
    if (why !== undefined) throw denied(why);
    return token;
  };
  const accept = async (audience: string, token: Secret): Promise<Session> => {
    const session = Session.parse(await verify(audience, token));
    const { id, parent = id, beganAt } = session;
    for (const each of new Set([id, parent]))
      if ((await memory.get(SESSION_KEYS.signedOut(each))) !== undefined) throw denied("it was signed out");
    if (beganAt < Number((await memory.get(ALL_REVOKED_AT)) ?? 0)) throw denied("the store was restored since");
    const why = await records.whyRevoked(parent);
    if (why !== undefined) throw denied(why);
    return session;
  };
  return {
    begin: (identity) => {
      const [id, beganAt] = [newId(), clock.now()];
      const expiresAt = Math.min(beganAt + lengthMs, identity.expiresAt ?? Infinity);
      return { id, identity: { ...identity, session: id }, beganAt, expiresAt };
    },
    write: async (purpose, session) => await signBound(purpose, session, session.expiresAt),
    read: accept,
    end: async ({ id, expiresAt }) => await memory.put(SESSION_KEYS.signedOut(id), String(expiresAt)),
    sweep: records.sweep,
    writePending: async (pending) => await sign("pending", pending, clock.now() + PENDING_MS),
    readPending: async (token) => PendingSignIn.parse(await verify("pending", token)),
    offerCode: async (session, challenge) => {
      const code = newCode();
      const key = codeKey(code, challenge);
      const own = { ...session, id: newId(), parent: session.id };
      // Signed for this key alone, so that the stored text is of no use to a reader of the store.
      const offer = await signBound(key, own, Math.min(session.expiresAt, clock.now() + CODE_MS));
      await memory.put(key, offer.reveal());
      return code;
    },
    redeemCode: async (code, verifier) => {
      const key = codeKey(code, sha256(verifier));
      const offer = await memory.get(key);
      if (offer === undefined) throw denied("the code is wrong, or was made for another terminal");
      const session = await accept(key, new Secret(offer));
      if (!(await memory.first(key))) throw denied("the code was used already");
      return session;
    },
  };
}

const SHORTEST_KEY = 32;

function createSigner({ readKey, clock }: SessionsOptions) {
  const key = async (): Promise<Uint8Array> => {
    const text = (await readKey()).reveal();
    if (text.length >= SHORTEST_KEY) return Buffer.from(text);
    const message = `cannot sign people in: signIn.sessionKey has fewer than ${SHORTEST_KEY} characters; make one with \`openssl rand -base64 36\``;
    throw new FailureError({ reason: "refused", retryable: false, message });
  };
  return {
    sign: async (audience: string, held: object, expiresAt: Timestamp): Promise<Secret> => {
      const token = new SignJWT({ held }).setProtectedHeader({ alg: "HS256", typ: TYPE }).setAudience(audience);
      return new Secret(await token.setExpirationTime(new Date(expiresAt)).sign(await key()));
    },
    verify: async (audience: string, token: Secret): Promise<unknown> => {
      const rules = { algorithms: ["HS256"], typ: TYPE, audience, currentDate: new Date(clock.now()) };
      try {
        return (await jwtVerify(token.reveal(), await key(), rules)).payload["held"];
      } catch (error) {
        throw error instanceof errors.JOSEError ? denied(whyInvalid(error)) : error;
      }
    },
  };
}

const TYPE = "sealwatch+jwt";

/** Distinguishes our own tokens from ID tokens. It proves nothing. */
export function looksLikeSession(token: Secret): boolean {
  const [header = ""] = token.reveal().split(".", 1);
  return Buffer.from(header, "base64url").toString().includes(`"${TYPE}"`);
}

function whyInvalid(error: errors.JOSEError): string {
  if (error instanceof errors.JWTExpired) return "it has expired";
  const isForOtherUse = error instanceof errors.JWTClaimValidationFailed && error.claim === "aud";
  return isForOtherUse ? "the token was made for another use" : "this sealwatch did not sign it, or has a new key";
}

function denied(why: string): FailureError {
  const message = `cannot accept the sign-in: ${why}; sign in again`;
  return new FailureError({ reason: "denied", retryable: false, message });
}

function newId(): string {
  return randomBytes(16).toString("base64url");
}

/** No vowels, and no two characters that look alike. Ten of them are 47 bits. */
const CODE_ALPHABET = "BCDFGHJKMNPQRSTVWXZ2346789";

function newCode(): string {
  const half = (): string => Array.from({ length: 5 }, () => CODE_ALPHABET[randomInt(CODE_ALPHABET.length)]).join("");
  return `${half()}-${half()}`;
}

/** People type a code in any case, and with or without its hyphen. */
function codeKey(code: string, challenge: string): string {
  return `terminal-code:${sha256(`${code.toUpperCase().replaceAll(/[\s-]/gu, "")}:${challenge}`)}`;
}

function sha256(text: string): string {
  return createHash("sha256").update(text).digest("base64url");
}
