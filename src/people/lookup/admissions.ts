import type { Clock } from "../../lib/clock.ts";
import type { SecretEnvironment } from "../../lib/files/read-secret.ts";
import type { Secret } from "../../lib/secret.ts";
import type { Identity } from "../access/identity.ts";
import { evaluate, type ListedPerson } from "../access/roster.ts";
import { keyedDigest, readTokenAccounts, whyTokenEnded, type TokenHolder } from "../identity/personal-tokens.ts";
import type { Admissions } from "../identity/session-records.ts";
import { findOwner, holdsClaim, loginOf } from "./identify.ts";
import type { AccessSettings } from "./settings.ts";

type AdmissionSources = {
  readonly access: AccessSettings;
  readonly key: Secret;
  /** Where `key` is stored. */
  readonly sessionKey: TokenHolder["token"];
  readonly proxy: { readonly userHeader: string; readonly secret: Secret | undefined } | undefined;
  readonly env: SecretEnvironment["env"];
  readonly clock: Clock;
};

/** Queries neither Slack nor a schedule, so that their outages and shift changes sign no one out. */
export async function readAdmissions(sources: AdmissionSources): Promise<Admissions["of"]> {
  const { access, key, sessionKey, proxy, env, clock } = sources;
  const tokenAccounts = await readTokenAccounts(access.people, sessionKey, { env });
  const { issuer, audience, subjectClaim, groupsClaim } = access.oidc ?? {};
  const settings = {
    token: [],
    oidc: [issuer, audience, subjectClaim, groupsClaim],
    proxy: [proxy?.userHeader.toLowerCase(), proxy?.secret?.reveal()],
  };
  return (identity) => {
    const { via, credential = "" } = identity;
    const listed = findOwner(access, loginOf(identity));
    const ended = via === "token" ? whyTokenEnded(credential, listed, tokenAccounts, clock) : undefined;
    return (
      ended ?? {
        credential: keyedDigest(JSON.stringify([via, credential, settings[via]]), key),
        listed: listed?.name,
        roleSources: roleSourcesOf(access, listed, identity),
      }
    );
  };
}

function roleSourcesOf(access: AccessSettings, listed: ListedPerson | undefined, identity: Identity): string[] {
  const { groups } = evaluate(access, {
    person: { id: identity.sub, name: identity.subject },
    listed,
    hasClaim: holdsClaim(identity),
    inSlackGroup: () => ({ ok: true, value: listed?.slack !== undefined }),
    isOnCall: (group) => ({
      ok: true,
      value: listed?.email !== undefined && access.groups.some(({ name, onCall }) => name === group && onCall),
    }),
  });
  const withRole = access.groups.filter(({ name, role }) => role !== undefined && groups.includes(name));
  return [...(listed?.role === undefined ? [] : ["person"]), ...withRole.map(({ name }) => `group:${name}`)];
}
