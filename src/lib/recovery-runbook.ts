/** The shipped runbook that leads from any state to full strength. */
export const RECOVERY_RUNBOOK = "recover-cluster";
