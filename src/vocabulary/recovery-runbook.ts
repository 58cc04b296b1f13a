/** The shipped runbook that leads from any state to full strength. */
export const RECOVERY_RUNBOOK = "recover-cluster";

/** They lead through the same steps. */
export const RECOVERY_RUNBOOKS: ReadonlySet<string | undefined> = new Set([
  RECOVERY_RUNBOOK,
  "lost-member",
  "lost-peer",
  "no-leader",
  "sealed-node",
]);
