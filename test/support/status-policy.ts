import { DIAGNOSIS_POLICY } from "../../src/diagnosis/diagnosis.ts";
import type { PolicyRule } from "../../src/vocabulary/vault-policy.ts";

/** What the diagnosis reads with the default collectors. */
export const STATUS_POLICY: readonly PolicyRule[] = [
  ...DIAGNOSIS_POLICY,
  { path: "sys/key-status", capabilities: ["read"] },
  { path: "sys/leases/count", capabilities: ["read"] },
];
