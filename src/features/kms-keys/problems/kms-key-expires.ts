import { DAY_MS } from "../../../vocabulary/alert-thresholds.ts";
import { formatMinute } from "../../../lib/iso-time.ts";
import { explainUnreadKeys } from "../fact.ts";
import { defineProblem, thresholdsOf } from "../../../diagnosis/evaluation/problem.ts";

export const kmsKeyExpires = defineProblem({
  name: "kms-key-expires",
  severity: "warning",
  traits: { doctorRule: "kms-keys", hasDoctorCheck: true },
  says: "The KMS key of {cluster} expires soon: auto-unseal depends on it.",
  helps:
    "Have the key's owner extend it. On AWS, import the same key material with a later expiry; on Azure, run `az keyvault key set-attributes --expires`.",
  runbook: "diagnose",
  alert: "VaultKmsKeyExpiresSoon",
  settlesMs: 0,
  needs: ["kmsKeys"],
  doubt: explainUnreadKeys,
  find: (state) => {
    const soon = state.at + thresholdsOf(state).kmsKeyExpiryDays * DAY_MS;
    const details = state.kmsKeys.keys.flatMap(({ name, condition, expiresAt = Infinity }) =>
      condition === "enabled" && expiresAt < soon ? [`${name} on ${formatMinute(expiresAt)} UTC`] : [],
    );
    return details.length === 0 ? [] : [{ detail: details.join(", ") }];
  },
});
