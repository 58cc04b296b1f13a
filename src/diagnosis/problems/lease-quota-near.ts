import { defineProblem, thresholdsOf } from "../evaluation/problem.ts";

export const leaseQuotaNear = defineProblem({
  name: "lease-quota-near",
  severity: "warning",
  says: "A lease count quota of {cluster} is nearly used up: at its limit, logins and new credentials are refused.",
  helps: "Find what holds the leases. If all are needed, raise the quota's `max_leases`.",
  runbook: "lease-explosion",
  alert: "VaultLeasesNearQuota",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["leaseQuotas"],
  find: (state) => {
    const details = state.leaseQuotas
      .filter(({ held, limit }) => (100 * held) / limit > thresholdsOf(state).leaseQuotaPercent)
      .map(({ quota, held, limit }) => `${quota}: ${held} of ${limit}`);
    return details.length === 0 ? [] : [{ detail: details.join("; ") }];
  },
});
