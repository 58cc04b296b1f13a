import { explainUnreadKeys, keyFindings } from "../fact.ts";
import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";

export const kmsKeyPendingDeletion = defineProblem({
  name: "kms-key-pending-deletion",
  severity: "critical",
  traits: { doctorRule: "kms-keys", hasDoctorCheck: true },
  says: "The KMS key of {cluster} is scheduled for deletion: no node can unseal, and data and snapshots are lost with it.",
  helps:
    "Do not restart any node. Pause automatic restarts. Then have the key's owner cancel the deletion and enable the key.",
  runbook: "kms-unavailable",
  alert: "VaultKmsKeyPendingDeletion",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["kmsKeys"],
  forbids: { restart: "a node that restarts now cannot unseal" },
  forbidsAt: "every-node",
  doubt: explainUnreadKeys,
  find: ({ kmsKeys: { keys, unread } }) =>
    keyFindings(
      keys.filter(({ condition }) => condition === "pending-deletion"),
      unread,
    ),
});
