/** The kinds of service that can hold a key of auto-unseal. */
export const KEY_PROVIDERS = ["aws", "gcp", "azure", "transit", "pkcs11"] as const;

/**
 * What asking a key service for a key can end in, the worst first. What the service says about the key comes before
 * what kept sealwatch from asking, which may not concern the nodes.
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
export const OWN_VIEW = "This was seen with sealwatch's own identity and network; a node's may differ.";
