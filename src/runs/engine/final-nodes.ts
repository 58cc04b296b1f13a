import type { FinalNode } from "../../vocabulary/final-node.ts";
import { isUp } from "../../vocabulary/node-up.ts";
import type { FinishedRun, OpenRun } from "./run.ts";

/**
 * Says in what state a finished run left each node. Undefined if it ended as resolved with every node up on one
 * version, and for a run that has no such reading.
 */
export function finalNodesText(run: OpenRun | FinishedRun): string | undefined {
  if (run.status !== "finished") return undefined;
  const { nodes } = run.annotations ?? {};
  if (nodes === undefined) return undefined;
  if (nodes.length === 0)
    return "sealwatch has no reading of the nodes from the end of the run. Check the cluster's status.";
  const areMixed = new Set(nodes.flatMap(({ version }) => version || [])).size > 1;
  if (run.result === "resolved" && nodes.every(isUp) && !areMixed) return undefined;
  const showsVersions = areMixed || "version" in run.inputs;
  return `Nodes when the run ended: ${nodes.map((node) => describeNode(node, showsVersions)).join(", ")}.`;
}

function describeNode({ name, state, word, version }: FinalNode, showsVersion: boolean): string {
  if (!showsVersion || version === "") return `${name} (${word})`;
  return `${name} (${word}, ${state === "unreachable" ? "last seen with " : ""}${version})`;
}
