/**
 * sealwatch sends a few requests that Vault must refuse, such as the one which proves that a token is revoked. Each has
 * this parameter, with a random value that sealwatch has sent just before in a request with a valid token. An audit
 * device hashes both values alike, so every reader of the log can match them, and nobody can copy one from the log.
 */
export const PROBE_PARAMETER = "sealwatch_probe";

export type ProbeMark = { readonly [PROBE_PARAMETER]: string };

export function newProbeMark(): ProbeMark {
  return { [PROBE_PARAMETER]: crypto.randomUUID() };
}
