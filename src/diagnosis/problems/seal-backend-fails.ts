import { defineProblem } from "../evaluation/problem.ts";

export const sealBackendFails = defineProblem({
  name: "seal-backend-fails",
  severity: "warning",
  says: "{cluster} cannot use one of its seals, and depends on the others to unseal.",
  helps:
    "<log>The log of the active node has the cause. </log>Repair that KMS. Do not remove a seal until sys/seal-backend-status says fully_wrapped.",
  runbook: "kms-unavailable",
  alert: "VaultSealBackendFailing",
  hasOwnRule: true,
  settlesMs: 300_000,
  needs: ["failingSeals"],
  find: ({ failingSeals }) => (failingSeals.length === 0 ? [] : [{ detail: failingSeals.join(", ") }]),
});
