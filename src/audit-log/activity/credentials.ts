import { hash } from "node:crypto";
import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { isRecord } from "../../lib/json.ts";
import type { AuditEntry, EntryAuth, WrapInfo } from "../audit-entry.ts";
import type { AuditedRequest } from "./audited-request.ts";
import { BoundedMap, worthOfUse } from "./bounded-map.ts";
import { digestOf, isPortable, type Digest, type FieldDigests } from "./digest.ts";
import { callerOf, policiesOf, takesPassword, toName } from "./names.ts";
import { warningOf } from "./outcome.ts";

const Kind = z.enum(["token", "secret-id", "lease", "login-field"]);

/** A credential that a client presents, and what the log has shown of it. */
const Credential = z.object({
  kind: Kind,
  /** Empty if several callers present the credential. */
  caller: z.string(),
  policies: z.array(z.string()).readonly(),
  /** The path that issued the credential; empty if that was not seen. */
  origin: z.string(),
  firstAt: z.number(),
  /** The time of the credential's last successful use. */
  usedAt: z.number(),
  /** 0 if unknown, like `revokedAt`. */
  expiresAt: z.number(),
  revokedAt: z.number(),
  revokedBy: z.string(),
  usesLeft: z.number().optional(),
  /** The namespace in which the credential was issued, and by whom. A login issues its own token. */
  namespace: z.string().optional(),
  issuedBy: z.string().optional(),
  issuedAt: z.number().optional(),
  /** The lifetime with which the credential was issued. */
  ttlMs: z.number().optional(),
  renewedAt: z.number().optional(),
  /** The credential's last renewal was cut short by its maximum lifetime. */
  isCapped: z.boolean().optional(),
  /** Vault's warning when the credential was last issued or renewed. */
  warning: z.string().optional(),
  isWrapping: z.boolean().optional(),
});
/** A credential ends when its `parent` token does. */
export type Credential = z.infer<typeof Credential> & { parent?: Credential | undefined; grants?: Grants | undefined };

/** A token's entity, and the policies that the token has from that entity or from a group. They are not stored. */
export type Grants = { readonly entity: string; readonly identityPolicies: readonly string[] };
const NO_GRANTS: Grants = { entity: "", identityPolicies: [] };

export const StoredCredentials = z.array(z.tuple([z.string(), Credential.extend({ parent: Credential.optional() })]));

/** What was known of a credential when a request failed with it. */
export const CredentialHistory = Credential.pick({
  kind: true,
  firstAt: true,
  usedAt: true,
  expiresAt: true,
  namespace: true,
  issuedBy: true,
  issuedAt: true,
  ttlMs: true,
  renewedAt: true,
  isCapped: true,
  warning: true,
  isWrapping: true,
});
export type CredentialHistory = z.infer<typeof CredentialHistory>;

/** How a credential ended. `isInherited`: it ended because the token that had created it did. */
export const Expiry = z.object({
  kind: Kind,
  how: z.enum(["expired", "revoked", "used-up"]),
  at: z.number(),
  by: z.string(),
  isInherited: z.boolean(),
});
export type Expiry = z.infer<typeof Expiry>;

const MAX_KEPT = 15_000;
const MAX_STORED = 300;

/**
 * Allows for imprecise end times: issue times are whole seconds, a busy leader revokes late, and its standbys learn of
 * that later still.
 */
const SLACK_MS = 10_000;

/** A credential may end this much earlier than expected, because its lifetime begins before the response is logged. */
const EARLY_MS = 3000;

/** A secret ID expires only when its mount is tidied, once a minute. */
const SECRET_ID_SLACK_MS = 70_000;

/** The fields of a login that only their owner knows. A client certificate is not in the log. */
const SECRET_FIELDS = ["password", "secret_id", "jwt", "token", "pkcs7", "signature", "iam_request_headers"];

/** The caller of a wrapping token. Whoever holds such a token is not the one who created it. */
export const WRAPPING_CALLER = "wrapping token";

const RENEWAL = /^(?:auth\/token|sys(?:\/leases)?)\/renew/u;
const REVOCATION = /^(?:auth\/token\/revoke|sys\/(?:leases\/)?revoke$|auth\/.+\/secret-id(?:-accessor)?\/destroy$)/u;

/**
 * Tokens, secret IDs, leases and the fields of logins, by digest. A refused request names no caller, but its credential
 * can identify one.
 */
export class Credentials {
  readonly #known = new BoundedMap<Digest, Credential>(MAX_KEPT, ({ firstAt, usedAt }) => worthOfUse(firstAt, usedAt));

  get(digest: Digest | undefined): Credential | undefined {
    return digest ? this.#known.get(digest) : undefined;
  }

  /**
   * The token of a request. HashiCorp Vault logs two forms of a token, but only the client's form once the token is
   * invalid.
   */
  tokenOf({ auth, request }: AuditEntry, at: Timestamp): Credential | undefined {
    const digest = digestOf(request?.client_token);
    const known = this.get(digest);
    if (digest === "" || !auth || (auth.display_name === undefined && !isWrappingToken(auth))) return known;
    const token = known ?? this.#token(auth, at);
    if (known === undefined) this.#known.set(digest, token);
    token.usedAt = Math.max(token.usedAt, at);
    // A change to a group or an entity can change a token's policies at any time.
    if (token.grants === undefined || !isSameList(token.policies, auth.policies))
      [token.policies, token.grants] = [policiesOf(auth), grantsOf(auth)];
    // The record has the number of uses that were left before this use.
    if (auth.remaining_uses === 1 || auth.remaining_uses === -1) token.usesLeft = 0;
    return token;
  }

  /** The caller who has sent the same fields in a login that succeeded. */
  callerOfLogin({ mount, address }: AuditedRequest, fields: FieldDigests): string {
    const callers = loginKeys(mount, address, fields).map((key) => this.get(key)?.caller);
    return callers.find(Boolean) ?? this.get(fields.get("secret_id"))?.caller ?? "";
  }

  /** The secret of a login, if Vault has accepted it before. */
  secretOf(request: AuditedRequest, fields: FieldDigests): Credential | undefined {
    return this.get(secretKey(request, fields));
  }

  /** Whether a failed login has a secret that Vault has issued, or has accepted before. */
  hasBeenValid(request: AuditedRequest, fields: FieldDigests): boolean {
    const secret = this.secretOf(request, fields);
    // A secret that keeps failing must stay known.
    if (secret !== undefined) secret.usedAt = Math.max(secret.usedAt, request.at);
    return secret !== undefined || this.get(fields.get("secret_id"))?.kind === "secret-id";
  }

  addLogin(request: AuditedRequest, fields: FieldDigests): void {
    const { at, caller, mount, mountType, address } = request;
    const secret = secretKey(request, fields);
    if (secret !== undefined) this.#open(secret, "login-field", "", at);
    if (takesPassword(mountType)) return;
    for (const key of loginKeys(mount, address, fields)) {
      const field = this.#open(key, "login-field", caller, at);
      if (field.caller !== caller) field.caller = "";
    }
    const digest = fields.get("secret_id");
    const isNew = at > (this.get(digest)?.usedAt ?? 0);
    const secretId = digest === undefined ? undefined : this.#open(digest, "secret-id", caller, at);
    if (secretId?.usesLeft !== undefined && isNew) secretId.usesLeft--;
  }

  /** Notes what a successful request has issued, renewed or revoked. */
  addSuccess(entry: AuditEntry, request: AuditedRequest, fields: FieldDigests, token?: Credential): void {
    const { at, path, caller } = request;
    const granted = this.#addGranted(entry, request, fields, token);
    if (granted !== undefined) noteGrant(granted, entry, request);
    if (entry.response?.wrap_info) noteGrant(this.#addWrapping(entry.response.wrap_info, request), entry, request);
    if (path === "sys/wrapping/unwrap") {
      const wrapping = this.get(fields.get("token")) ?? token;
      if (wrapping?.isWrapping) [wrapping.usesLeft, wrapping.usedAt] = [0, at];
    } else if (granted === undefined && REVOCATION.test(path)) {
      const revoked = path.endsWith("-self") ? [token] : [...fields.values()].map((digest) => this.get(digest));
      for (const each of revoked) Object.assign(each ?? {}, { revokedAt: at, revokedBy: caller });
    }
  }

  #addGranted(
    { request: logged, response }: AuditEntry,
    request: AuditedRequest,
    fields: FieldDigests,
    token: Credential | undefined,
  ): Credential | undefined {
    if (response?.auth) {
      const granted = this.#addToken(response.auth, request, fields.has("no_parent") ? undefined : token);
      const form = response.auth.client_token;
      // A token that is refused from its first request on is known only by this form. But if a login was sent with a
      // token, OpenBao logs the sent token here, which must not be recorded as the new one.
      if (form !== undefined && form !== logged?.client_token) this.#known.set(digestOf(form), granted);
      return granted;
    }
    if (response?.secret?.lease_id) return this.#addLease(response.secret.lease_id, request, fields, token);
    const isSecretId = request.mountType === "approle" && request.path.endsWith("secret-id");
    return isSecretId ? this.#addSecretId(response?.data, request) : undefined;
  }

  /** Merges what another process has stored, and returns what to store. */
  merge(stored: z.infer<typeof StoredCredentials>): typeof stored {
    for (const [digest, credential] of stored) {
      const own = this.get(digest);
      if (own === undefined) this.#known.set(digest, credential);
      else {
        own.expiresAt = Math.max(own.expiresAt, credential.expiresAt);
        own.origin ||= credential.origin;
        own.parent ??= credential.parent;
        own.namespace ??= credential.namespace;
        own.issuedBy ??= credential.issuedBy;
      }
    }
    return StoredCredentials.parse(this.#known.mostValuable(MAX_STORED).filter(([digest]) => isPortable(digest)));
  }

  #addToken(auth: EntryAuth, { at, path }: AuditedRequest, by: Credential | undefined): Credential {
    const token = this.#token(auth, at);
    if (token.policies.length === 0) token.policies = policiesOf(auth);
    token.expiresAt = Math.max(token.expiresAt, after(at, auth.token_ttl));
    if (!path.startsWith("auth/token/renew")) token.origin = path;
    if (path === "auth/token/create" && by !== token) token.parent = by?.parent?.parent ? undefined : by;
    if (!path.startsWith("auth/token/renew")) token.ttlMs ??= toMs(auth.token_ttl);
    return token;
  }

  #addWrapping(wrapping: WrapInfo, { at }: AuditedRequest): Credential {
    const token = this.#open(digestOf(wrapping.accessor), "token", WRAPPING_CALLER, at);
    Object.assign(token, { isWrapping: true, expiresAt: after(at, wrapping.ttl), ttlMs: toMs(wrapping.ttl) });
    this.#known.set(digestOf(wrapping.token), token);
    return token;
  }

  /** A response has the lease's id in clear, and a request has it hashed. A renewal has both. */
  #addLease(id: unknown, { at, path, caller }: AuditedRequest, fields: FieldDigests, token?: Credential): Credential {
    const hashed = fields.get("lease_id");
    const lease = this.#open(
      hashed !== undefined && this.get(hashed)?.parent ? hashed : digestOf(id),
      "lease",
      caller,
      at,
    );
    if (hashed !== undefined) this.#known.set(hashed, lease);
    else if (!path.startsWith("sys/")) [lease.origin, lease.parent] = [path, token];
    return lease;
  }

  #addSecretId(data: unknown, { at, path }: AuditedRequest): Credential | undefined {
    if (!isRecord(data) || data["secret_id"] === undefined) return undefined;
    const { secret_id: id, secret_id_accessor: accessor, secret_id_ttl: ttl, secret_id_num_uses: uses } = data;
    const secretId = this.#open(digestOf(id), "secret-id", path.split("/").at(-2) ?? "", at);
    secretId.expiresAt = after(at, ttl);
    if (typeof uses === "number" && Number.isFinite(uses) && uses > 0) secretId.usesLeft ??= uses;
    secretId.ttlMs = toMs(ttl);
    this.#known.set(digestOf(accessor), secretId);
    return secretId;
  }

  #token(auth: EntryAuth, at: Timestamp): Credential {
    const token = this.#open(digestOf(auth.accessor ?? auth.client_token), "token", callerOf(auth), at);
    if (isWrappingToken(auth)) [token.caller, token.isWrapping] = [WRAPPING_CALLER, true];
    const issuedAt = typeof auth.token_issue_time === "string" ? Date.parse(auth.token_issue_time) : Number.NaN;
    token.expiresAt ||= after(issuedAt, auth.token_ttl);
    if (!Number.isNaN(issuedAt))
      [token.issuedAt, token.ttlMs] = [token.issuedAt ?? issuedAt, token.ttlMs ?? toMs(auth.token_ttl)];
    return token;
  }

  #open(digest: Digest, kind: Credential["kind"], caller: string, at: Timestamp): Credential {
    const known = this.get(digest);
    const credential = known ?? newCredential(kind, caller, at);
    if (known === undefined) this.#known.set(digest, credential);
    credential.usedAt = Math.max(credential.usedAt, at);
    return credential;
  }
}

function newCredential(kind: Credential["kind"], caller: string, at: Timestamp): Credential {
  return { kind, caller, policies: [], origin: "", firstAt: at, usedAt: at, expiresAt: 0, revokedAt: 0, revokedBy: "" };
}

/** Vault warns when it gives a credential less time than was asked for. */
function noteGrant(credential: Credential, entry: AuditEntry, { at, caller, namespace, path }: AuditedRequest): void {
  credential.warning = warningOf(entry, path);
  if (RENEWAL.test(path)) [credential.renewedAt, credential.isCapped] = [at, credential.warning !== undefined];
  else if (credential.issuedBy === undefined)
    [credential.issuedAt, credential.issuedBy, credential.namespace] = [at, caller, namespace];
}

export function historyOf(credential: Credential): CredentialHistory {
  const {
    kind,
    firstAt,
    usedAt,
    expiresAt,
    namespace,
    issuedBy,
    issuedAt,
    ttlMs,
    renewedAt,
    isCapped,
    warning,
    isWrapping,
  } = credential;
  return {
    kind,
    firstAt,
    usedAt,
    expiresAt,
    namespace,
    issuedBy,
    issuedAt,
    ttlMs,
    renewedAt,
    isCapped,
    warning,
    isWrapping,
  };
}

function grantsOf({ entity_id: entity, identity_policies: policies }: EntryAuth): Grants {
  return Array.isArray(policies) ? { entity: toName(entity), identityPolicies: policiesOf({ policies }) } : NO_GRANTS;
}

function isWrappingToken({ policies }: EntryAuth): boolean {
  return Array.isArray(policies) && policies[0] === "response-wrapping";
}

function toMs(seconds: unknown): number | undefined {
  return after(0, seconds) || undefined;
}

function isSameList(known: readonly string[], logged: unknown): boolean {
  return Array.isArray(logged) && logged.length === known.length && known.every((each, i) => each === logged[i]);
}

function after(at: Timestamp, seconds: unknown): Timestamp {
  const end = typeof seconds === "number" && seconds > 0 ? at + seconds * 1000 : 0;
  return Number.isFinite(end) ? end : 0;
}

/**
 * The keys that identify a login: the field that selects a role, or else all fields. A login with a certificate may
 * have only its address.
 */
function loginKeys(mount: string, address: string, fields: FieldDigests): readonly string[] {
  const role = fields.get("role_id") ?? fields.get("role") ?? fields.get("name");
  const digests = role === undefined ? [...fields.values()] : [role];
  return (digests.length === 0 ? [address] : digests).map((digest) => `${digest} ${mount}`);
}

/** The key of a password includes the login's path, so that the password counts only for its user. */
function secretKey({ path }: AuditedRequest, fields: FieldDigests): string | undefined {
  const digests = SECRET_FIELDS.flatMap((name) => fields.get(name) ?? []);
  if (digests.length === 0) return undefined;
  const key = hash("sha256", `${digests.join()} ${fields.has("password") ? path.toLowerCase() : ""}`).slice(0, 12);
  return digests.every(isPortable) ? key : digestOf(key);
}

/**
 * Why a credential does not work at this time. An end time is ignored if the credential was used after it, because the
 * log has then missed a renewal.
 */
export function expiryOf(credential: Credential | undefined, now: Timestamp): Expiry | undefined {
  if (credential === undefined) return undefined;
  const { kind, usedAt, usesLeft, parent } = credential;
  if (usesLeft === 0) return { kind, how: "used-up", at: usedAt, by: "", isInherited: false };
  const slack = kind === "secret-id" ? SECRET_ID_SLACK_MS : SLACK_MS;
  return [credential, parent, parent?.parent]
    .flatMap((each): readonly Expiry[] => {
      if (each === undefined) return [];
      const { revokedAt, expiresAt, revokedBy: by } = each;
      const at = revokedAt || expiresAt;
      const isEnd = at >= Math.max(usedAt, each.usedAt) - slack && at <= now + EARLY_MS;
      return isEnd ? [{ kind, how: revokedAt ? "revoked" : "expired", at, by, isInherited: each !== credential }] : [];
    })
    .at(0);
}
