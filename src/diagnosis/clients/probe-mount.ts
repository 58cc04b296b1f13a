import { FailureError, statusCodeOf, toFailure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { mountHelp, type Mount } from "../../vault/endpoints/mounts.ts";
import type { VaultNode } from "../../vault/node.ts";

/** A node cannot become active without these, and some of them report no version. */
const CORE = /^(?:ns_)?(?:system|token|cubbyhole|identity|agent_registry)$/u;

export type MountFault = {
  /** A disable or move closes the mount first, and leaves it `half-disabled` if one of its leases cannot be revoked. */
  readonly kind: "half-disabled" | "plugin";
  readonly says: string;
};

export function isCoreMount({ type = "" }: Pick<Mount, "type">): boolean {
  return CORE.test(type);
}

/**
 * Sends a harmless request to a mount's plugin. Returns why the mount fails it, or undefined if it responds or is gone.
 * Throws if the failure is not the mount's.
 */
export async function probeMount(
  node: Pick<VaultNode, "read">,
  mount: string,
  call: CallOptions,
): Promise<MountFault | undefined> {
  try {
    await node.read(mountHelp(mount), call);
    return undefined;
  } catch (error) {
    const { message } = toFailure(error);
    if (message.includes(" is tainted")) return { kind: "half-disabled", says: "it is being disabled or moved" };
    if (message.includes("no handler for route") && !message.includes("route entry not found"))
      return { kind: "plugin", says: "its plugin is not loaded" };
    if (statusCodeOf(error) === 404) return undefined;
    if (error instanceof FailureError && error.internalError !== undefined) {
      if (error.internalError === "internal error") throw error;
      return { kind: "plugin", says: `its plugin answers "${error.internalError}"` };
    }
    throw error;
  }
}
