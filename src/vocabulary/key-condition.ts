/** The kinds of service that can hold a key of auto-unseal. */
export const KEY_PROVIDERS = ["aws", "gcp", "azure", "transit", "pkcs11"] as const;

/**
 * The possible results of querying a KMS for a key, the worst first. The key's own states come before failures of
 * sealwatch's query, which may not affect the nodes.
 */
export const KEY_CONDITIONS = [
  "pending-deletion",
  "missing",
  "disabled",
  "unavailable",
  "unreachable",
  "throttled",
  "denied",
  "unknown",
  "enabled",
] as const;

export type KeyCondition = (typeof KEY_CONDITIONS)[number];

/** Goes with everything that sealwatch reports about a key. */
export const OWN_IDENTITY_NOTE = "This was seen with sealwatch's own identity and network; a node's may differ.";
