import { X509Certificate } from "node:crypto";
import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { enveloped, escapePath, type Endpoint, type Parsed } from "../endpoint.ts";

const Text = z.string().catch("");

const AuthBackend = z
  .object({
    kubernetes_host: Text,
    url: Text,
    oidc_discovery_url: Text,
    jwks_url: Text,
    kubernetes_ca_cert: Text,
    certificate: Text,
    oidc_discovery_ca_pem: Text,
    jwks_ca_pem: Text,
  })
  .transform(({ kubernetes_host, url, oidc_discovery_url, jwks_url, ...authorities }) => ({
    /** Hosts and ports only: a URL may hold a password. */
    hosts: [kubernetes_host, ...url.split(","), oidc_discovery_url, jwks_url].flatMap(
      (each) => URL.parse(each.trim())?.host || [],
    ),
    /** When the last of the CA certificates expires by which it trusts them; undefined if it has none. */
    trustedUntil: lastExpiry(Object.values(authorities).join("\n")),
  }));

function lastExpiry(bundle: string): Timestamp | undefined {
  try {
    const pems = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/gu) ?? [];
    return pems.length === 0 ? undefined : Math.max(...pems.map((pem) => Date.parse(new X509Certificate(pem).validTo)));
  } catch {
    return undefined;
  }
}

/**
 * `GET auth/<method>/config` (`read`): the backend that Kubernetes, LDAP, JWT or OIDC auth queries. Vault leaves out
 * its credentials.
 */
export function authBackend(mount: string): Endpoint<Parsed<typeof AuthBackend>> {
  return { path: escapePath(`${mount}config`), token: "read", response: enveloped(AuthBackend) };
}

const OfMount = z.object({ mount_accessor: z.string(), counts: z.number() });
const LockedUsers = z
  .object({ by_namespace: z.array(z.object({ mount_accessors: z.array(OfMount).nullish() })).nullish() })
  .transform(({ by_namespace }) =>
    (by_namespace ?? [])
      .flatMap(({ mount_accessors }) => mount_accessors ?? [])
      .map(({ mount_accessor: accessor, counts: users }) => ({ accessor, users })),
  );

/** `GET sys/locked-users` (`read`): how many are locked out at each auth method. An AppRole's alias is its role id, so names are left out. */
export const sysLockedUsers: Endpoint<Parsed<typeof LockedUsers>> = {
  path: "sys/locked-users",
  token: "read",
  response: enveloped(LockedUsers),
};
