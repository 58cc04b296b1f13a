import { isBlocked } from "../facts/audit.ts";
import { defineProblem } from "../problem.ts";
import { hasSlowReads } from "../storage-errors.ts";

const BY_STORAGE = {
  says: "{node} takes a second or more for even a small request to {cluster}.",
  helps: "Its storage is slow: check that first.",
  runbook: "high-latency",
};

/** Unlike with `audit-device-blocks`, requests are still served. */
export const slowRequests = defineProblem({
  name: "slow-requests",
  severity: "critical",
  traits: { affectsRequests: true },
  says: "{node} takes a second or more for even a small audited request to {cluster}.",
  helps:
    "Check the disk of the audit log, and the reader of each audit pipe or socket. If they are healthy, the runbook high-latency measures where the time goes.",
  runbook: "audit-device-failure",
  alert: "VaultAuditBlocked",
  settlesMs: 120_000,
  needs: ["auditing"],
  find: (state) => {
    const { leader: node, answer } = state.auditing;
    if (hasSlowReads(state)) return answer === "slow" || isBlocked(state.auditing) ? [{ node, ...BY_STORAGE }] : [];
    return answer === "slow" ? [{ node }] : [];
  },
});
