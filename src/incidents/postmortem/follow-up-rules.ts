import { NEXT_STEP_CHECK } from "../../vocabulary/manual-remedy.ts";
import { RECOVERY_RUNBOOK } from "../../vocabulary/recovery-runbook.ts";
import { showValue } from "../../runs/engine/program.ts";
import type { Values } from "../../runs/engine/run.ts";
import { REOPEN_RUNBOOK } from "../../runs/engine/sealed-outcome.ts";

/**
 * Work that one milestone makes necessary and a later one does. A milestone is a call, a task's remedy, a step of a
 * shipped runbook, a reading, or `healthy`. All but the steps are the same in a team's own runbooks.
 */
type FollowUpRule = {
  readonly after: readonly string[];
  readonly until: readonly string[];
  /** `input` is that of the call. Two texts are two follow-ups, as for two quotas. */
  readonly text: (cluster: string, input: Values) => string;
};

const SEALED = ["vault.seal-cluster", "kubernetes.scale-to-zero", "emergency-seal/sealed"];
export const CLIENTS_OUT = `${REOPEN_RUNBOOK}/cut_off`;
export const CLIENTS_IN = `${REOPEN_RUNBOOK}/let_in`;
const SECRETS_CHANGED = `${REOPEN_RUNBOOK}/credentials`;
/** Released runbooks declared no remedy. */
const PEERS_JSON = ["peers.json", "no-leader/peers"];

/** The most urgent first. */
export const FOLLOW_UP_RULES: readonly FollowUpRule[] = [
  {
    after: [...SEALED, "vault.seal-node", "left-sealed"],
    until: [CLIENTS_IN, "healthy", "full-strength"],
    text: (cluster) =>
      `Reopen ${cluster} with the runbook \`${REOPEN_RUNBOOK}\`, once the attacker's way in is closed.`,
  },
  {
    after: ["emergency-seal/sealed", "emergency-seal/not_sealed", `${REOPEN_RUNBOOK}/findings`],
    until: [SECRETS_CHANGED],
    text: () => "Rotate the secrets and credentials that the attacker may have read.",
  },
  {
    after: [CLIENTS_OUT],
    until: [CLIENTS_IN],
    text: () => "Remove the firewall rule or Service patch that keeps clients out, once stolen access is revoked.",
  },
  {
    after: ["emergency-seal/sealed"],
    until: [CLIENTS_IN],
    text: () => "After the reopening, switch on any automation that people paused for the seal.",
  },
  {
    after: ["kubernetes.stop-self-healing"],
    until: ["kubernetes.restore-self-healing"],
    text: () => "After the reopening, resume the self-healing that sealwatch suspended in Kubernetes.",
  },
  {
    after: [...PEERS_JSON, "vault.rotate-keyring", "vault.database-rotate-root", SECRETS_CHANGED],
    until: ["vault.snapshot-save", "snapshot-by-hand"],
    text: (cluster) => `Take a snapshot of ${cluster}. The earlier ones lack the changes made here.`,
  },
  {
    after: [...PEERS_JSON, "vault.raft-remove-peer"],
    until: ["healthy", "full-strength"],
    text: (cluster) =>
      `Get ${cluster} back to its full number of voters with the runbook \`${RECOVERY_RUNBOOK}\`. Do not start a removed node with its old data: it may only rejoin empty.`,
  },
  {
    after: ["mixed-versions"],
    until: ["one-version"],
    text: () => "Finish the upgrade or roll it back: the nodes were left on different versions.",
  },
  {
    after: ["kubernetes.pause-rollout"],
    until: ["kubernetes.resume-rollout"],
    text: () => "Restore the StatefulSet's strategy `RollingUpdate`, once the upgrade is finished or rolled back.",
  },
  {
    after: ["vault.rate-limit-quota-set"],
    until: ["vault.rate-limit-quota-clear"],
    text: (_cluster, { name = "" }) =>
      `Remove the rate limit quota \`${showValue(name)}\`, once the reason for it is fixed.`,
  },
  {
    after: ["vault.audit-disable"],
    until: [],
    text: (_cluster, { device = "" }) => `Replace the audit device \`${showValue(device)}\`, which was disabled.`,
  },
];

/** The milestone that a check's result shows. */
export function milestoneOfReading(check: string, result: Values): string | undefined {
  const has = (list: string): boolean => Array.isArray(result[list]) && result[list].length > 0;
  if (check === NEXT_STEP_CHECK) return result["full_strength"] === true ? "full-strength" : undefined;
  if (check !== "vault.versions" && check !== "vault.upgrade-order") return undefined;
  if (result["skew"] === true || (has("done_names") && has("remaining_names"))) return "mixed-versions";
  return has("unknown_names") || has("newer_names") || has("remaining_names") ? undefined : "one-version";
}
