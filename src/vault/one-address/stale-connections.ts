import type { VaultTransport } from "../call.ts";

/** More than a pool has open. */
const CONNECTIONS = 32;

/**
 * A load balancer leaves open connections at a node that was sealed or has lost the lead. So after a seal, and when the
 * health changes, the next calls each close theirs.
 */
export function dropStaleConnections(transport: VaultTransport): VaultTransport {
  let lastHealth: number | undefined;
  let toClose = 0;
  return {
    ...transport,
    request: async (request) => {
      toClose = request.path === "sys/seal" ? CONNECTIONS : Math.max(0, toClose - 1);
      const response = await transport.request(toClose > 0 ? { ...request, closesConnection: true } : request);
      if (request.path !== "sys/health") return response;
      if (response.statusCode !== (lastHealth ?? response.statusCode)) toClose = CONNECTIONS;
      lastHealth = response.statusCode;
      return response;
    },
  };
}
