import type { Feature, FeatureContext, OpenFeature } from "../feature.ts";
import { clusterSecretDelivery } from "./check.ts";
import { CLUSTER_KEYS, TEST_CHANGE_KEYS } from "./config.ts";
import type { Delivery } from "./evaluation/delivery.ts";
import type { DeliverySource } from "./evaluation/source.ts";
import { delivery } from "./fact.ts";
import { deliveryGrants } from "./grants.ts";
import { PROBLEMS } from "./problems/index.ts";
import { createDeliverySources } from "./sources.ts";

declare module "../feature.ts" {
  interface ClusterKeys {
    readonly secretDelivery: typeof CLUSTER_KEYS.secretDelivery;
  }
  interface TestChangeKeys {
    readonly delivery: typeof TEST_CHANGE_KEYS.delivery;
  }
  interface FeatureFacts {
    readonly delivery: Delivery;
  }
  interface FeatureSources {
    /** Absent without `secretDelivery`. */
    readonly delivery?: DeliverySource | undefined;
  }
  interface FeatureServices {
    /** Reads `secretDelivery` now. A poll only uses the last reading. */
    readonly refreshDelivery?: ((cluster: string) => Promise<void>) | undefined;
  }
}

/** How long a command waits for its first reading. */
const FIRST_WAIT_MS = 2500;

/** Watches what brings secrets to pods: the Agent Injector, External Secrets and the Vault Secrets Operator. */
export const secretDelivery: Feature = {
  enabledBy: ["clusters.*.secretDelivery"],
  keys: { cluster: CLUSTER_KEYS, testChange: TEST_CHANGE_KEYS },
  optionalParts: [["clusters", "*", "secretDelivery"]],
  checkConfig: async ({ clusters }, dependencies) => {
    const { checkFile } = await import("../../config/check-files.ts");
    const found = clusters.map(async ({ secretDelivery: settings }, index) => {
      const path = ["clusters", index, "secretDelivery", "kubeconfigFile"];
      return await checkFile({ path, value: settings?.kubeconfigFile, severity: "warning" }, dependencies);
    });
    return (await Promise.all(found)).flat();
  },
  facts: { delivery },
  problems: PROBLEMS,
  checks: [clusterSecretDelivery],
  kubernetesGrants: (cluster) => deliveryGrants(cluster.secretDelivery),
  open,
  loadSimulation: async () => (await import("./simulation.ts")).simulate,
};

function open({ config, env, isServer }: FeatureContext): OpenFeature {
  const { sourceOf, refresh } = createDeliverySources(config, env, isServer ? 0 : FIRST_WAIT_MS);
  return {
    sources: ({ cluster }) => ({ delivery: sourceOf(cluster) }),
    services: () => ({ refreshDelivery: refresh }),
    doctor: {
      rule: "secret-delivery",
      prepare: refresh,
      evaluate: async (exam) => (await import("./doctor.ts")).evaluateSecretDelivery(exam),
    },
  };
}
