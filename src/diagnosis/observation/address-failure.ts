import { whyOf, type Failure } from "../../lib/failure.ts";
import type { NodeView } from "./observation.ts";
import type { FailedRequest } from "./probe-nodes.ts";

export const KEEP_CLOSED = "Do not open an address that was closed on purpose, as after an emergency seal.";

/** A server error that a proxy made. Vault's own errors on the probed paths are a 500 with a message. */
export function isGatewayError({ reason, internalError }: FailedRequest): boolean {
  return reason === "server-error" && internalError === undefined;
}

/** Leaves out the error's own advice, which is meant for a node. */
export function describeFailure({ address }: NodeView, failure: Failure): string {
  const cause = whyOf(failure);
  return cause.includes(address) ? cause : `${address}: ${cause}`;
}
