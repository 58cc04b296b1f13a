import { secretMetadataPolicy } from "../../vault/endpoints/kv.ts";
import type { Feature } from "../feature.ts";
import { CLIENTS_KEYS } from "./config.ts";
import { secretAges } from "./fact.ts";
import { ROTATION_FAMILIES, rotationFamilies } from "./metrics.ts";
import { secretsOverdue } from "./problems/secrets-overdue.ts";
import { prefixesOf } from "./secret-prefix.ts";
import type { PrefixSummary } from "./summary.ts";

declare module "../feature.ts" {
  interface ClientsKeys {
    readonly secrets: typeof CLIENTS_KEYS.secrets;
  }
  interface FeatureFacts {
    readonly secretAges: readonly PrefixSummary[];
  }
}

/** Watches the age of KV secrets. It reads only their metadata. */
export const secretRotation: Feature = {
  enabledBy: ["clusters.*.clients.secrets"],
  keys: { clients: CLIENTS_KEYS },
  optionalParts: [["clusters", "*", "clients", "secrets"]],
  checkConfig: async ({ clusters }) => {
    const { duplicates } = await import("../../config/check-config.ts");
    return clusters.flatMap(({ clients }, index) =>
      duplicates(
        "entry",
        prefixesOf(clients).map(({ name }, at) => ({
          path: ["clusters", index, "clients", "secrets", at, "prefix"],
          value: name,
        })),
      ),
    );
  },
  facts: { secretAges },
  problems: [secretsOverdue],
  listExpiries: async (cluster, { clients }, clock) => {
    const { listSecrets, toExpiryList } = await import("./list-secrets.ts");
    return toExpiryList(await listSecrets(cluster, prefixesOf(clients), clock));
  },
  diagnosisMetrics: { families: ROTATION_FAMILIES, collect: rotationFamilies },
  diagnosisPolicy: ({ clients }) => prefixesOf(clients).flatMap(secretMetadataPolicy),
  open: () => ({
    doctor: { rule: "clients", evaluate: async (exam) => (await import("./doctor.ts")).evaluatePrefixes(exam) },
  }),
};
