import { assistant } from "./assistant/index.ts";
import type { Feature, Keys } from "./feature.ts";
import { hardening } from "./hardening/index.ts";
import { kmsKeys } from "./kms-keys/index.ts";
import { replication } from "./replication/index.ts";
import { restoreDrill } from "./restore-drill/index.ts";
import { secretDelivery } from "./secret-delivery/index.ts";
import { secretRotation } from "./secret-rotation/index.ts";
import { snapshotAgent } from "./snapshot-agent/index.ts";

/** The optional subjects. The core knows them only through this list. */
export const FEATURES: readonly Feature[] = [
  assistant,
  hardening,
  kmsKeys,
  replication,
  restoreDrill,
  secretDelivery,
  secretRotation,
  snapshotAgent,
];

/** The schemas that the features add to a section. */
export function featureKeys<Section extends keyof Keys>(section: Section): Keys[Section] {
  return Object.assign({}, ...FEATURES.map(({ keys }) => keys?.[section])) as Keys[Section];
}

/** Removes the features' keys from a section of the configuration. */
export function withoutFeatureKeys<T extends object>(section: keyof Keys, value: T): T {
  const keys = featureKeys(section);
  return Object.fromEntries(Object.entries(value).filter(([key]) => !(key in keys))) as T;
}
