import type { FinalNode } from "../../vocabulary/final-node.ts";
import type { Evaluation } from "../evaluation/evaluation.ts";
import { buildNodeViews } from "./node-status-view.ts";

/** The nodes in the words of `status`, reduced to what a run stores when it ends. */
export function buildFinalNodes(evaluation: Evaluation): readonly FinalNode[] {
  return buildNodeViews(evaluation).map(({ name, state, word, version, isFailing }) => ({
    name,
    state,
    word,
    version: version || (evaluation.nodeHistory?.nodes.find((record) => record.name === name)?.version ?? ""),
    ...(isFailing && { isFailing }),
  }));
}
