/*
 * SAFETY: a session is bound to what admitted its person. Once a replica sees that this has changed, it stores the
 * revocation, so the session stays ended on every replica, whatever the configuration says later.
 */
import { z } from "zod";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { Identity } from "../access/identity.ts";

/** Shared by all replicas. */
export type SessionStore = {
  readonly get: (key: string) => Promise<string | undefined>;
  readonly put: (key: string, text: string) => Promise<void>;
  readonly list: (prefix: string) => Promise<ReadonlyMap<string, string>>;
  readonly remove: (key: string) => Promise<void>;
  /** True only for the first caller with this key. */
  readonly first: (key: string) => Promise<boolean>;
};

/** The keys of a session's records. The id is the browser's, which its terminals and assistants share. */
export const SESSION_KEYS = {
  refresh: (id: string): string => `session-refresh:${id}`,
  signedOut: (id: string): string => `signed-out:${id}`,
  /** Holds the reason, as a clause. Unlike a sign-out, a revocation also cancels the session's approvals. */
  revoked: (id: string): string => `session-revoked:${id}`,
  /** Last, so that an interrupted removal is repeated. */
  record: (id: string): string => `session:${id}`,
} as const;

const Admission = z.object({
  /** A keyed digest of the personal token, of the issuer's settings, or of the proxy's header and secret. */
  credential: z.string(),
  /** The person's name under `access.people`. */
  listed: z.string().optional(),
  /** The entries of the configuration that can give the person a role. */
  roleSources: z.array(z.string()),
});
export type Admission = z.infer<typeof Admission>;

/** The configuration and the secrets at one moment. */
export type Admissions = {
  /** A string is a clause that says why the identity is not admitted. */
  readonly of: (identity: Identity) => Admission | string;
  readonly loadedAt: Timestamp;
};

const SessionRecord = z.object({
  id: z.string(),
  identity: Identity,
  expiresAt: z.number(),
  admission: Admission,
  /** When the configuration that admitted the person was loaded. */
  loadedAt: z.number(),
});
export type SessionRecord = z.infer<typeof SessionRecord>;

export type SessionRecords = {
  /** Does nothing if the session is bound already. Returns why it cannot be bound, if so. */
  readonly bind: (session: Pick<SessionRecord, "id" | "identity" | "expiresAt">) => Promise<string | undefined>;
  /** Undefined while the session's admission holds. */
  readonly whyRevoked: (id: string) => Promise<string | undefined>;
  /** Stores the revocations that no request has noticed, removes old records, and returns the other sessions. */
  readonly sweep: () => Promise<readonly SessionRecord[]>;
};

export type SessionRecordsOptions = {
  readonly memory: SessionStore;
  readonly readAdmissions: () => Promise<Admissions>;
  readonly clock: Clock;
};

/** Longer than an approval is valid, because an approval can outlast its session. */
const KEPT_AFTER_EXPIRY_MS = 3_600_000;

export function createSessionRecords({ memory, readAdmissions, clock }: SessionRecordsOptions): SessionRecords {
  const check = async (record: SessionRecord, now: Admissions): Promise<string | undefined> => {
    const stored = await memory.get(SESSION_KEYS.revoked(record.id));
    if (stored !== undefined) return stored;
    const why = describeChange(record.admission, now.of(record.identity));
    // A replica that has not reloaded yet must not end the sessions of people who were added since.
    if (why !== undefined && now.loadedAt >= record.loadedAt) await memory.put(SESSION_KEYS.revoked(record.id), why);
    return why;
  };
  return {
    bind: async ({ id, identity, expiresAt }) => {
      if ((await memory.get(SESSION_KEYS.record(id))) !== undefined) return undefined;
      const { of, loadedAt } = await readAdmissions();
      const admission = of(identity);
      if (typeof admission === "string") return admission;
      await memory.put(SESSION_KEYS.record(id), JSON.stringify({ id, identity, expiresAt, admission, loadedAt }));
      return undefined;
    },
    whyRevoked: async (id) => {
      const text = await memory.get(SESSION_KEYS.record(id));
      if (text === undefined) return "it began before an upgrade, or with another store";
      return await check(parseRecord(text), await readAdmissions());
    },
    sweep: async () => {
      // Listed first, so that no session is compared with a token file from before its beginning.
      const records = [...(await memory.list(SESSION_KEYS.record(""))).values()].map(parseRecord);
      const now = await readAdmissions();
      const open: SessionRecord[] = [];
      for (const record of records) {
        if (clock.now() > record.expiresAt + KEPT_AFTER_EXPIRY_MS)
          for (const keyOf of Object.values(SESSION_KEYS)) await memory.remove(keyOf(record.id));
        else if ((await check(record, now)) === undefined) open.push(record);
      }
      return open;
    },
  };
}

function parseRecord(text: string): SessionRecord {
  return SessionRecord.parse(JSON.parse(text));
}

/** A session that began without a role never gets one, because it may have begun while its person was revoked. */
function describeChange(before: Admission, now: Admission | string): string | undefined {
  if (typeof now === "string") return now;
  if (now.credential !== before.credential) return "the settings or secrets of the sign-in have changed";
  const hasSameSources =
    before.roleSources.length === 0
      ? now.roleSources.length === 0
      : before.roleSources.every((source) => now.roleSources.includes(source));
  return now.listed === before.listed && hasSameSources ? undefined : "the person's access was removed or changed";
}
