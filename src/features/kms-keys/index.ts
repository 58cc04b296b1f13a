import type { Deadline } from "../../diagnosis/observation/call-budget.ts";
import type { KeyReport } from "../../vocabulary/key-report.ts";
import type { Feature } from "../feature.ts";
import { createKmsKeyCollector } from "./collector.ts";
import { CLUSTER_KEYS } from "./config.ts";
import { kmsKeys as fact, type KmsKeys } from "./fact.ts";
import { open } from "./open.ts";
import { kmsKeyDisabled } from "./problems/kms-key-disabled.ts";
import { kmsKeyExpires } from "./problems/kms-key-expires.ts";
import { kmsKeyPendingDeletion } from "./problems/kms-key-pending-deletion.ts";
import { TEST_CHANGE_KEYS, TEST_CLUSTER_KEYS } from "./test-keys.ts";

declare module "../feature.ts" {
  interface ClusterKeys {
    readonly kmsKeys: typeof CLUSTER_KEYS.kmsKeys;
  }
  interface TestClusterKeys {
    readonly kmsKey: typeof TEST_CLUSTER_KEYS.kmsKey;
  }
  interface TestChangeKeys {
    readonly kmsKey: typeof TEST_CHANGE_KEYS.kmsKey;
  }
  interface FeatureFacts {
    readonly kmsKeys: KmsKeys;
  }
  interface FeatureSources {
    readonly keys?: ((deadline: Deadline) => Promise<readonly KeyReport[]>) | undefined;
  }
}

/**
 * Reads the state of auto-unseal keys from their KMS, with one file for each provider. The check `kms.keys` is the
 * core's, because the runbook sealed-node needs it. Without this feature, it finds no key.
 */
export const kmsKeys: Feature = {
  enabledBy: ["clusters.*.kmsKeys"],
  keys: { cluster: CLUSTER_KEYS, testCluster: TEST_CLUSTER_KEYS, testChange: TEST_CHANGE_KEYS },
  optionalParts: [
    ["clusters", "*", "kmsKeys", "*"],
    ["clusters", "*", "kmsKeys"],
  ],
  checkConfig: async (config, dependencies) =>
    await (await import("./check-config.ts")).checkConfig(config, dependencies),
  facts: { kmsKeys: fact },
  problems: [kmsKeyDisabled, kmsKeyExpires, kmsKeyPendingDeletion],
  collectors: [createKmsKeyCollector(async () => [])],
  open,
  loadSimulation: async () => (await import("./simulation.ts")).simulate,
};
