import type { Replication } from "../../vault/endpoints/enterprise.ts";

/** Which peers a cluster has lost; undefined if it reports none as lost. */
export function whyDisconnected(status: Replication): string | undefined {
  const { connectionState, primaries, knownSecondaries: known = 0, connectedSecondaries: connected = 0 } = status;
  // Older versions have no `connection_state`.
  const isCutOff =
    connectionState === undefined
      ? primaries.length > 0 && primaries.every(({ isConnected }) => !isConnected)
      : connectionState !== "ready";
  if (isCutOff) return "not connected to the primary";
  return connected < known ? `${connected} of ${known} secondaries connected` : undefined;
}

/** True for a secondary that does not follow each write. */
export function isBehindPrimary({ mode, state }: Replication): boolean {
  return mode === "secondary" && state !== "stream-wals";
}
