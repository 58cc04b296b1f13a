import { hkdfSync } from "node:crypto";
import { CompactEncrypt, compactDecrypt } from "jose";
import { z } from "zod";
import type { Clock } from "../../lib/clock.ts";
import { Secret } from "../../lib/secret.ts";
import type { Identity } from "../access/identity.ts";
import type { ReadUserinfo } from "./id-tokens.ts";
import type { OidcClient, RefreshedGrant } from "./oidc-client.ts";
import { SESSION_KEYS, type SessionRecord, type SessionStore } from "./session-records.ts";

/** Ends a session when the provider has disabled its account, or has taken the person out of a group. */
export type ProviderCheck = {
  /** Stores the session's refresh token, encrypted. */
  readonly keep: (sessionId: string, refreshToken: Secret) => Promise<void>;
  /** Does nothing before the next check is due. Throws if the provider gives no clear response; the session stays. */
  readonly check: (session: SessionRecord) => Promise<void>;
};

type ProviderCheckOptions = {
  readonly memory: SessionStore;
  readonly readKey: () => Promise<Secret>;
  readonly refresh: OidcClient["refresh"];
  readonly verify: (idToken: Secret, readUserinfo: ReadUserinfo) => Promise<Identity>;
  readonly clock: Clock;
};

const CHECK_EVERY_MS = 30_000;

const StoredToken = z.object({ encrypted: z.string(), at: z.number() });

export function createProviderCheck(options: ProviderCheckOptions): ProviderCheck {
  const { memory, readKey, refresh, verify, clock } = options;
  const keyOf = async (id: string): Promise<Uint8Array> =>
    new Uint8Array(hkdfSync("sha256", (await readKey()).reveal(), id, "refresh token", 32));
  const keep: ProviderCheck["keep"] = async (id, token) => {
    const plain = new CompactEncrypt(Buffer.from(token.reveal())).setProtectedHeader({ alg: "dir", enc: "A256GCM" });
    const encrypted = await plain.encrypt(await keyOf(id));
    await memory.put(SESSION_KEYS.refresh(id), JSON.stringify({ encrypted, at: clock.now() }));
  };
  return {
    keep,
    check: async ({ id, identity, expiresAt }) => {
      const text = await memory.get(SESSION_KEYS.refresh(id));
      if (text === undefined || clock.now() >= expiresAt) return;
      const { encrypted, at } = StoredToken.parse(JSON.parse(text));
      const round = Math.floor((clock.now() - at) / CHECK_EVERY_MS);
      if (round < 1 || (await memory.get(SESSION_KEYS.signedOut(id))) !== undefined) return;
      // One replica asks, because a provider may accept each refresh token only once.
      if (!(await memory.first(`${SESSION_KEYS.refresh(id)}/${at}/${round}`))) return;
      const { plaintext } = await compactDecrypt(encrypted, await keyOf(id));
      const token = new Secret(Buffer.from(plaintext).toString());
      const grant = await refresh(token);
      if (grant !== undefined) await keep(id, grant.refreshToken ?? token);
      const why = grant === undefined ? "the provider has ended it" : await describeLoss(identity, grant, verify);
      if (why !== undefined) await memory.put(SESSION_KEYS.revoked(id), why);
    },
  };
}

async function describeLoss(
  before: Identity,
  { idToken, readUserinfo }: RefreshedGrant,
  verify: ProviderCheckOptions["verify"],
): Promise<string | undefined> {
  if (idToken === undefined) return undefined;
  let userinfo: ReturnType<ReadUserinfo> | undefined;
  const now = await verify(idToken, async () => await (userinfo = readUserinfo()));
  // `verify` tolerates a failure of this endpoint, which would then look like the loss of every group.
  await userinfo;
  const hasGroups = before.claims.every(({ name, value }) =>
    now.claims.some((claim) => claim.name === name && claim.value === value),
  );
  return hasGroups && now.subject === before.subject ? undefined : "the account or its groups changed at the provider";
}
