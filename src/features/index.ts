import type { Feature, Keys } from "./feature.ts";
import * as list from "./list.ts";

/** The core knows the features only through this file. */
export const FEATURES: readonly Feature[] = Object.values(list);

/** The schemas that the features add to a section. */
export function featureKeys<Section extends keyof Keys>(section: Section): Keys[Section] {
  return Object.assign({}, ...FEATURES.map(({ keys }) => keys?.[section])) as Keys[Section];
}

/** Removes the features' keys from a section of the configuration. */
export function withoutFeatureKeys<T extends object>(section: keyof Keys, value: T): T {
  const keys = featureKeys(section);
  return Object.fromEntries(Object.entries(value).filter(([key]) => !(key in keys))) as T;
}
