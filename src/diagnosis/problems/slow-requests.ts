import { isBlocked } from "../facts/audit.ts";
import { namedCause } from "../latency/advice.ts";
import { defineProblem, type ClusterState, type Finding } from "../evaluation/problem.ts";
import { hasSlowReads } from "../observation/storage-errors.ts";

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
    "Look for a slow audit device: check the disk of the audit log, and the reader of each audit pipe or socket. If they are healthy, the runbook high-latency measures where the time goes.",
  runbook: "audit-device-failure",
  alert: "VaultAuditBlocked",
  settlesMs: 120_000,
  needs: ["auditing"],
  find: (state) => {
    const { leader: node, answer } = state.auditing;
    const cause = measuredDelay(state);
    const isSlow = answer === "slow" || (isBlocked(state.auditing) && cause !== undefined);
    return isSlow ? [{ node, ...(cause ?? namedCause(state)?.advice) }] : [];
  },
});

/** Another cause that delays reads with a token. If there is one, a timeout does not prove a blocked audit device. */
export function measuredDelay(state: ClusterState): Finding | undefined {
  if (hasSlowReads(state)) return BY_STORAGE;
  const { auditing } = state.facts;
  // A read that has waited as long as a blocked device would take is not merely slow.
  return "value" in auditing && auditing.value.answer === "waits" ? namedCause(state)?.advice : undefined;
}
