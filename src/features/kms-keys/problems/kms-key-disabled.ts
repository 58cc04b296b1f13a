import { explainUnreadKeys, keyFindings } from "../fact.ts";
import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";

export const kmsKeyDisabled = defineProblem({
  name: "kms-key-disabled",
  severity: "critical",
  traits: { recovery: "kms", doctorRule: "kms-keys", hasDoctorCheck: true },
  says: "The KMS key of {cluster} is disabled or unavailable: a node that restarts cannot unseal.",
  helps:
    "Do not restart any node. Pause automatic restarts. Then have the key's owner restore the same key: a new key of that name decrypts nothing.",
  runbook: "kms-unavailable",
  alert: "VaultKmsKeyDisabled",
  hasOwnRule: true,
  settlesMs: 0,
  needs: ["kmsKeys"],
  forbids: { restart: "a node that restarts now cannot unseal" },
  forbidsAt: "every-node",
  doubt: explainUnreadKeys,
  find: ({ kmsKeys: { keys, unread } }) =>
    keyFindings(
      keys.filter(({ condition }) => ["disabled", "unavailable", "missing"].includes(condition)),
      unread,
    ),
});
