import { FailureError } from "./failure.ts";

export const LIST_NODES =
  "list each node under clusters[].nodes, as `sealwatch init` does, or set clusters[].discovery";

/** For a call that only one node can answer, in a cluster of which another address is the only configured one. */
export function outOfReach(node: string, path: string): FailureError {
  const why = "it takes a node's own address, and the token goes only to the configured one";
  return new FailureError({
    reason: "standby",
    subreason: "needs-node-address",
    retryable: false,
    message: `cannot call ${path} on ${node}: ${why}; ${LIST_NODES}`,
  });
}
