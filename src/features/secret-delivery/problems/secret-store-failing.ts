import { fromDelivery } from "../evaluation/verdict.ts";
import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";

export const secretStoreFailing = defineProblem({
  ...fromDelivery("secret-store-failing"),
  severity: "warning",
  traits: { doctorRule: "secret-delivery", hasDoctorCheck: true, impact: "maintenance" },
  says: "A secret store or its operator cannot sync from {cluster}: Kubernetes Secrets keep their old values.",
  helps: "Fix the store or operator that `sealwatch status {cluster}` names. Do not delete the Secrets.",
  runbook: "clients-failing",
  alert: "VaultSecretStoreFailing",
  settlesMs: 5 * 60_000,
});
