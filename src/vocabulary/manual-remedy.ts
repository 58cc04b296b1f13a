import { REMEDIES, type Remedy } from "./remedy.ts";

/** The remedies that a runbook's task may declare. A start is guarded as an `unseal`. */
export const MANUAL_REMEDIES = [
  "restart",
  "stop",
  "wipe",
  "unseal",
  "peers.json",
  "discard",
] as const satisfies readonly Remedy[];
export type ManualRemedy = (typeof MANUAL_REMEDIES)[number];

export type Instruction = {
  readonly kind: ManualRemedy;
  /** Empty if the step names none. For `peers.json`, the survivors. */
  readonly nodes: readonly string[];
  /** The cluster is meant to go down, or is being rebuilt. */
  readonly outage: boolean;
  /** The problems whose prohibitions do not apply, because this instruction is their fix. */
  readonly despite?: readonly string[] | undefined;
};

/** In the `despite` of a stop with `outage`, this value means that no problem withdraws the instruction. */
export const ALL_PROBLEMS = "all";

/** In `despite`, this value means that the task itself sets the StatefulSet's image before it deletes a pod. */
export const OLDER_IMAGE = "older-image";

/** The check by which a run queries the diagnosis about an instruction. */
export const REMEDY_CHECK = "cluster.remedy";

/** The check by which a run gets the next step of a recovery. */
export const NEXT_STEP_CHECK = "cluster.next-step";

/** The check by which a reopening learns whether clients may come back. */
export const STALE_NODES_CHECK = "cluster.stale-nodes";

/** "stop vault-0" */
export function describeInstruction({ kind, nodes }: Instruction): string {
  const named = nodes.join(", ");
  if (kind === "peers.json") return `recover ${named || "the surviving nodes"} with peers.json`;
  if (kind === "discard") return `discard data${named && ` of ${named}`}`;
  return REMEDIES[kind].act(named || "the cluster's nodes");
}

/** "Do not stop vault-0" */
export function prohibitionOf({ kind, nodes }: Instruction): string {
  if (kind === "peers.json") return "Do not recover with peers.json";
  return `Do not ${REMEDIES[kind].act(nodes.length === 0 ? "any node" : nodes.join(", "))}`;
}
