import { z } from "zod";
import { trimTrailingSlashes } from "../../lib/slashes.ts";
import {
  enveloped,
  escapePath,
  READ_INTERVALS,
  type Change,
  type Endpoint,
  type Parsed,
  type StreamedEndpoint,
} from "../endpoint.ts";

/** More than ten million leases. The response is streamed, so this limit only stops one that never ends. */
const MAX_LIST_BYTES = 1024 * 1024 * 1024;

/**
 * `LIST sys/leases/lookup/<prefix>` (`list`, `sudo`): one level, unpaginated; names that end in a slash are prefixes.
 * No lease there is `not-found`. EXPENSIVE: storage walks every lease below the prefix, and the whole response is
 * hashed into the audit log.
 */
export function leasesLookup(prefix: string): StreamedEndpoint {
  return {
    path: `sys/leases/lookup/${escapePath(prefix)}`,
    query: { list: "true" },
    token: "read",
    maxBytes: MAX_LIST_BYTES,
  };
}

const Lease = z
  .object({
    issue_time: z.string().nullish(),
    expire_time: z.string().nullish(),
    ttl: z.number(),
    renewable: z.boolean().default(false),
  })
  .transform((lease) => ({
    issued: lease.issue_time ?? "",
    /** RFC 3339; empty if it never expires. */
    expires: lease.expire_time ?? "",
    /** Time left; 0 if it never expires or has expired. */
    ttlSeconds: lease.ttl,
    renewable: lease.renewable,
  }));
export type Lease = Parsed<typeof Lease>;

/**
 * `POST sys/leases/lookup` (`update`, in the `default` policy): one lease, without its secret. Renews nothing. A lease
 * that has expired, was revoked or never existed is `not-found`.
 */
export function leaseById(leaseId: string): Endpoint<Lease> {
  return { path: "sys/leases/lookup", token: "read", question: { lease_id: leaseId }, response: enveloped(Lease) };
}

const IrrevocableLeases = z
  .object({ lease_count: z.number(), counts: z.record(z.string(), z.number()).nullish() })
  .transform(({ lease_count, counts }) => ({ total: lease_count, byMountAccessor: counts ?? {} }));

/** Leases that Vault gave up revoking: their credentials still work in some backend. */
export type IrrevocableLeases = Parsed<typeof IrrevocableLeases>;

/** `GET sys/leases/count?type=irrevocable` (`read`): cheap, served from memory. Any other type is a 404. */
export const irrevocableLeases: Endpoint<IrrevocableLeases> = {
  path: "sys/leases/count",
  query: { type: "irrevocable" },
  token: "read",
  interval: { ...READ_INTERVALS.rare, invalidationKey: { metric: "expire_num_irrevocable_leases", by: "value" } },
  response: enveloped(IrrevocableLeases),
};

/** `GET sys/leases?type=irrevocable` (`read`, `sudo`): cheap, served from memory. 100 ids are enough for examples. */
export const irrevocableLeaseIds: Endpoint<readonly string[]> = {
  path: "sys/leases",
  query: { type: "irrevocable", limit: "100" },
  token: "read",
  response: enveloped(z.object({ leases: z.array(z.object({ lease_id: z.string() })).nullish() })).transform(
    ({ leases }) => (leases ?? []).map(({ lease_id: id }) => id),
  ),
};

/**
 * OpenBao 2.7.2 rewrites every lease before it responds (about 80 a second on a slow disk), and goes on after the
 * caller has left. After its own request timeout of 90 s no response will come; then only the list of leases shows the
 * result.
 */
const QUEUE_MS = 90_000;

/**
 * `PUT sys/leases/revoke-prefix/<prefix>` (`update`, `sudo`): returns 202 and revokes in the background. Without `sync:
 * false`, Vault would revoke one lease after another within the request and stop at the first failure. OpenBao refuses
 * a trailing slash; without it the same leases are meant.
 */
export function prefixRevocation(prefix: string): Change {
  const path = `sys/leases/revoke-prefix/${escapePath(trimTrailingSlashes(prefix))}`;
  return { method: "PUT", path, body: { sync: false }, timeoutMs: QUEUE_MS };
}

const IrrevocableLease = z
  .object({ lease_id: z.string(), mount_id: z.string(), error: z.string().default("") })
  .transform(({ lease_id, mount_id, error }) => ({ id: lease_id, mountAccessor: mount_id, error }));

/** `error` is why Vault gave up, and later attempts do not change it. A BACKEND WROTE IT: it may hold a password. */
export type IrrevocableLease = Parsed<typeof IrrevocableLease>;

/** `GET sys/leases?type=irrevocable` (`read`, `sudo`) with the errors. Vault cuts the list off at 10 000 leases. */
export const irrevocableLeaseList: Endpoint<readonly IrrevocableLease[]> = {
  path: "sys/leases",
  query: { type: "irrevocable" },
  token: "read",
  maxBytes: 16 * 1024 * 1024,
  response: enveloped(z.object({ leases: z.array(IrrevocableLease).nullish() })).transform(
    ({ leases }) => leases ?? [],
  ),
};

/**
 * `PUT sys/leases/revoke` (`update`): waits for the backend, at most as long as the server's own request timeout. The
 * backend's refusal is a 400, and revoking a lease that is gone succeeds. With `sync: false` both products return 202
 * and leave an irrevocable lease as it is.
 */
export function leaseRevocation(leaseId: string): Change {
  return { method: "PUT", path: "sys/leases/revoke", body: { lease_id: leaseId, sync: true }, timeoutMs: 90_000 };
}
