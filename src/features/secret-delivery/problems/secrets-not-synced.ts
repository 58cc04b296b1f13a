import { fromDelivery } from "../evaluation/verdict.ts";
import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";

export const secretsNotSynced = defineProblem({
  ...fromDelivery("secrets-not-synced"),
  severity: "warning",
  traits: { doctorRule: "secret-delivery", hasDoctorCheck: true, impact: "advisory", isBacklog: true },
  says: "Some Kubernetes Secrets are not synced from {cluster}: they are missing or keep their old values.",
  helps: "Check the path, role and policy of those that `sealwatch status {cluster}` names.",
  runbook: "clients-failing",
  alert: "VaultSecretsNotSynced",
  // Longer than secrets can fail before their store is validated, or after it has recovered.
  settlesMs: 15 * 60_000,
});
