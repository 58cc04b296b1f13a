import type { Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { healthLicense, licenseStatus } from "../../vault/endpoints/enterprise.ts";
import { sealBackendStatus } from "../../vault/endpoints/seal.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact, type FactReads } from "./fact.ts";
import type { NativeSample } from "../observation/reads.ts";
import { hasRecoveryKeys } from "./seal.ts";

const DEADLINE_SHARE = 0.4;

/** True if the server is not Vault Enterprise, so that its features do not apply. False if no node responds. */
export function isOtherEdition({ observation: { nodes } }: FactReads): boolean {
  const responses = nodes.flatMap(({ membership, status }) =>
    membership === "stranger" ? [] : (status?.health ?? []),
  );
  return responses.length > 0 && responses.every(({ enterprise }) => !enterprise);
}

/** Empty for an edition without a licence. */
type License = {
  readonly expiresAt?: Timestamp | undefined;
  readonly terminatesAt?: Timestamp | undefined;
  readonly isTerminated?: boolean | undefined;
  /** Why the licence could not be read. Only the data in `sys/health` is known then. */
  readonly unread?: string;
};

export const license = defineFact<License>({
  policy: [],
  collector: "license",
  read: async (reads) => {
    if (isOtherEdition(reads)) return {};
    const [active, budget] = [await reads.active(), callBudget(reads, DEADLINE_SHARE)];
    const [status, fromHealth] = await Promise.all([
      active.read(licenseStatus, budget).catch(toFailure),
      active.read(healthLicense, budget),
    ]);
    const open = { expiresAt: inMs(fromHealth?.expiresAtSeconds), isTerminated: fromHealth?.terminated };
    if ("reason" in status && open.expiresAt === undefined) throw new FailureError(status);
    if ("reason" in status) return { ...open, unread: status.message };
    return {
      ...open,
      expiresAt: inMs(status.expiresAtSeconds) ?? open.expiresAt,
      terminatesAt: inMs(status.terminatesAtSeconds),
    };
  },
});

function inMs(seconds: number | undefined): Timestamp | undefined {
  return seconds === undefined ? undefined : seconds * 1000;
}

export const LEASE_NATIVE = { held: "quota_lease_count_counter", limit: "quota_lease_count_max" };

type LeaseQuota = { readonly quota: string; readonly held: number; readonly limit: number };

export const leaseQuotas = defineFact<readonly LeaseQuota[]>({
  policy: [],
  native: Object.values(LEASE_NATIVE),
  collector: "quotas",
  read: async (reads) => (isOtherEdition(reads) ? [] : leaseQuotasIn(await reads.native())),
});

/** The fullest first. A quota is listed only if Vault reports both of its numbers. */
export function leaseQuotasIn(native: readonly NativeSample[]): readonly LeaseQuota[] {
  const byQuota = (wanted: string): ReadonlyMap<string, number> =>
    new Map(native.filter(({ name }) => name === wanted).map(({ labels, value }) => [labels["name"] ?? "", value]));
  const limits = byQuota(LEASE_NATIVE.limit);
  return [...byQuota(LEASE_NATIVE.held)]
    .flatMap(([quota, held]) => {
      const limit = limits.get(quota);
      return limit === undefined ? [] : [{ quota, held, limit }];
    })
    .sort((left, right) => right.held / right.limit - left.held / left.limit);
}

/** The seals that fail while another works (Seal HA). */
export const failingSeals = defineFact<readonly string[]>({
  policy: [],
  collector: "kms",
  read: async (reads) => {
    if (isOtherEdition(reads)) return [];
    const active = await reads.active();
    if (!hasRecoveryKeys(reads.observation, active.name)) return [];
    try {
      const { backends } = await active.read(sealBackendStatus, callBudget(reads, DEADLINE_SHARE));
      const failing = backends.filter(({ healthy }) => !healthy).map(({ name }) => name);
      return failing.length < backends.length ? failing : [];
    } catch (error) {
      // Before 1.15, Vault has one seal only.
      if (toFailure(error).reason === "not-found") return [];
      throw error;
    }
  },
});
