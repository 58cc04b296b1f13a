import type { Evaluation } from "../../../diagnosis/evaluation/evaluation.ts";
import { leastVersionOf, recordOf } from "../../../diagnosis/guards/outdated-nodes.ts";
import type { StatefulSet, WorkloadSettings } from "../../../kubernetes/workload.ts";
import { nodeCommand } from "../../../vocabulary/node-command.ts";
import { siteOf, withOperator } from "../../../vocabulary/site.ts";

/**
 * Why the pods of these nodes must not be replaced: the new ones would get an older version than has been active, or
 * than the nodes ran. An empty list stands for any node. An emptied node may get any version.
 */
export function objectToOlderImage(
  evaluation: Evaluation,
  nodes: readonly string[],
  { settings, set }: { readonly settings: WorkloadSettings; readonly set: StatefulSet },
): string | undefined {
  const withData = evaluation.nodes
    .filter((view) => (nodes.length === 0 || nodes.includes(view.name)) && recordOf(evaluation, view) !== undefined)
    .map(({ name }) => name);
  const least = withData.length === 0 ? undefined : leastVersionOf(evaluation, withData);
  if (least === undefined) return undefined;
  const { owner, container, image } = set;
  const site = withOperator(siteOf({}, { nodes: [], kubernetes: settings }), { owner, container, image });
  const command = nodeCommand("updateImage", [], { product: evaluation.setup?.product, site }, least);
  if (command === "") return undefined;
  const why = `a new pod would get the image ${image}, and the data needs ${least}. First give the StatefulSet the newer image:`;
  return [why, "```", command, "```"].join("\n");
}
