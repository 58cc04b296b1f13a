import type { VaultTransport } from "./call.ts";
import { sysMetrics } from "./endpoints/server.ts";
import type { NodeAddress } from "./live-nodes.ts";

/** The node's `metricsAddress`, or else its scheme and host with the cluster's `metricsPort`. */
export function metricsAddressOf(
  { address, metricsAddress }: NodeAddress,
  port: number | undefined,
): string | undefined {
  if (metricsAddress !== undefined || port === undefined) return metricsAddress;
  const { protocol, hostname } = new URL(address);
  return `${protocol}//${hostname}:${port}`;
}

/**
 * Reads Vault's own metrics from a listener that needs no token, and never sends one there. A call that has no token
 * anyway stays at the API address: with it, `doctor` checks whether that listener is open too.
 */
export function withMetricsListener(api: VaultTransport, listener: VaultTransport): VaultTransport {
  return {
    ...api,
    stream: async (request) =>
      request.path === sysMetrics.path && request.token !== "none"
        ? await listener.stream({ ...request, token: "none" })
        : await api.stream(request),
    close: async (when) => {
      await Promise.all([api.close(when), listener.close(when)]);
    },
  };
}
