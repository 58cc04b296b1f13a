import { callFailure, type VaultRequest, type VaultTransport } from "./call.ts";
import type { MissingReason } from "./discovery/node-discovery.ts";

type MissingNode = { readonly name: string; readonly address: string; readonly missing: MissingReason };

/** Stands in for a node that has no address now. Every call fails as `unreachable`, and nothing is sent. */
export function createMissingTransport(
  { name, address, missing }: MissingNode,
  isStale: () => boolean,
): VaultTransport {
  const fail = async ({
    method = "GET",
    path,
    isQuery,
  }: Partial<VaultRequest> & { readonly path: string }): Promise<never> => {
    const call = { method, path, nodeName: name, address, ...(isQuery === undefined ? {} : { isQuery }) };
    // The node may be back and healthy, so this must not count as a failure of the node.
    const unknown = {
      why: "its address is not known, because discovery fails",
      advice: "see the reason in sealwatch's log",
      obstacle: "own-side",
    } as const;
    const failure = callFailure(call, { reason: "unreachable", retryable: true, ...(isStale() ? unknown : missing) });
    return await Promise.reject(failure);
  };
  return {
    nodeName: name,
    address,
    request: fail,
    stream: fail,
    probeListener: async () =>
      await Promise.resolve({ resolveMs: undefined, connectMs: undefined, tlsMs: undefined, certificate: undefined }),
    close: async () => {},
  };
}
