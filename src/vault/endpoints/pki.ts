import { X509Certificate } from "node:crypto";
import { z } from "zod";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import {
  enveloped,
  escapePath,
  READ_INTERVALS,
  parseGoDuration,
  type Endpoint,
  type Parsed,
  type StreamedEndpoint,
} from "../endpoint.ts";

/* `mount` has a trailing slash. Issuers and CRLs are public, so they need no rule in the token's policy. */

/** Not `+/roles/*`: that would also let the token read a secret at such a path of a KV mount. */
export function pkiPolicy(mount: string): readonly PolicyRule[] {
  return [
    { path: `${mount}config/+`, capabilities: ["read"], isOptional: true },
    { path: `${mount}issuer/+`, capabilities: ["read"], isOptional: true },
    { path: `${mount}roles/*`, capabilities: ["read", "list"], isOptional: true },
    { path: `sys/mounts/${mount}tune`, capabilities: ["read"], isOptional: true },
  ];
}

function read<T>(path: string, data: z.ZodType<T>): Endpoint<T> {
  return { path: escapePath(path), token: "read", interval: READ_INTERVALS.state, response: enveloped(data) };
}

const LIST = { query: { list: "true" } };

const IssuerList = z
  .object({
    key_info: z
      .record(
        z.string(),
        z.object({
          issuer_name: z.string().default(""),
          is_default: z.boolean().default(false),
          key_id: z.string().optional(),
        }),
      )
      .default({}),
  })
  .transform(({ key_info }) =>
    Object.entries(key_info).map(([id, { issuer_name: name, is_default: isDefault, key_id }]) => ({
      id,
      name,
      isDefault,
      /** False for a parent CA that was imported only to complete a chain. */
      hasKey: key_id !== "",
    })),
  );
export type ListedIssuer = z.infer<typeof IssuerList>[number];

/** `LIST <mount>/issuers`; `not-found` if there is none. */
export function pkiIssuers(mount: string): Endpoint<readonly ListedIssuer[]> {
  return { ...read(`${mount}issuers`, IssuerList), ...LIST };
}

const Certificate = z.string().transform((pem, context) => {
  try {
    const { subject, validFrom, validTo } = new X509Certificate(pem);
    return { subject, notBefore: Date.parse(validFrom), notAfter: Date.parse(validTo) };
  } catch {
    context.addIssue("not a PEM certificate");
    return z.NEVER;
  }
});

const Issuer = z
  .object({
    certificate: Certificate,
    ca_chain: z.array(Certificate).nullish(),
    leaf_not_after_behavior: z.string().default("err"),
    crl_distribution_points: z.array(z.string()).nullish(),
  })
  .transform(({ certificate: { subject, notBefore, notAfter }, ca_chain, ...settings }) => ({
    commonName: /^CN=(?<name>.*)$/mu.exec(subject ?? "")?.groups?.["name"] ?? "",
    notBefore,
    notAfter,
    /** A CA that was reissued or cross-signed is in the chain twice, and lasts as long as its later certificate. */
    chainNotAfter: Math.min(
      notAfter,
      ...[...Map.groupBy(ca_chain ?? [], (each) => each.subject).values()].map((alike) =>
        Math.max(...alike.map((each) => each.notAfter)),
      ),
    ),
    /** It refuses a certificate that would outlive it, instead of shortening or permitting it. */
    refusesLonger: settings.leaf_not_after_behavior.endsWith("err"),
    publishesCrl: (settings.crl_distribution_points ?? []).length > 0,
  }));
export type Issuer = Parsed<typeof Issuer>;

/** `GET <mount>/issuer/<id>` (`read`). The public form, below `/json`, lacks the settings; they get their defaults. */
export function pkiIssuer(mount: string, id: string, form: "whole" | "public"): Endpoint<Issuer> {
  return read(`${mount}issuer/${id}${form === "public" ? "/json" : ""}`, Issuer);
}

/** `LIST <mount>/roles` (`list`); `not-found` if there is none. */
export function pkiRoles(mount: string): Endpoint<readonly string[]> {
  const names = z.object({ keys: z.array(z.string()).default([]) }).transform(({ keys }) => keys);
  return { ...read(`${mount}roles`, names), ...LIST };
}

/** 0 leaves it to the mount. */
const Ttl = z
  .number()
  .default(0)
  .transform((seconds) => seconds * 1000);

const Role = z
  .object({ ttl: Ttl, max_ttl: Ttl, issuer_ref: z.string().default(""), not_after: z.string().default("") })
  .transform(({ ttl, max_ttl, issuer_ref, not_after }) => ({
    ttlMs: ttl,
    maxTtlMs: max_ttl,
    /** An issuer's id or name, or `default`. */
    issuer: issuer_ref || "default",
    hasFixedEnd: not_after !== "",
  }));
export type Role = Parsed<typeof Role>;

/** `GET <mount>/roles/<role>` (`read`). */
export function pkiRole(mount: string, role: string): Endpoint<Role> {
  return read(`${mount}roles/${role}`, Role);
}

export type MountTtls = Pick<Role, "ttlMs" | "maxTtlMs">;

/** `GET sys/mounts/<mount>/tune` (`read`). Unlike `sys/mounts`, it fills in the server's defaults. */
export function mountTtls(mount: string): Endpoint<MountTtls> {
  const ttls = z.object({ default_lease_ttl: Ttl, max_lease_ttl: Ttl });
  return read(
    `sys/mounts/${mount}tune`,
    ttls.transform((each) => ({ ttlMs: each.default_lease_ttl, maxTtlMs: each.max_lease_ttl })),
  );
}

/** `GET <mount>/config/urls` (`read`): whether its certificates tell their verifiers where the CRL is. */
export function pkiPublishesCrl(mount: string): Endpoint<boolean> {
  const urls = z.object({ crl_distribution_points: z.array(z.string()).nullish() });
  return read(
    `${mount}config/urls`,
    urls.transform((each) => (each.crl_distribution_points ?? []).length > 0),
  );
}

const CrlSettings = z
  .object({
    auto_rebuild: z.boolean().default(false),
    auto_rebuild_grace_period: z.string().default("12h"),
  })
  .transform((crl) => ({
    rebuildsBeforeMs: crl.auto_rebuild ? parseGoDuration(crl.auto_rebuild_grace_period) : undefined,
  }));

/** `GET <mount>/config/crl` (`read`). */
export function pkiCrlSettings(mount: string): Endpoint<Parsed<typeof CrlSettings>> {
  return read(`${mount}config/crl`, CrlSettings);
}

/** `GET <mount>/issuer/<id>/crl/der`. It may have megabytes, and its dates are at the start. */
export function pkiCrl(mount: string, id: string): StreamedEndpoint {
  return { path: escapePath(`${mount}issuer/${id}/crl/der`), token: "read", maxBytes: 1024 * 1024 };
}
