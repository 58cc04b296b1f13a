import { switchOperator } from "../../vocabulary/kubernetes-operators.ts";
import { withOperator, type NodeLocation } from "../../vocabulary/site.ts";
import { productIn } from "./blocks.ts";
import type { OpenRun, ResolvedCall, Values } from "./run.ts";

/** Discovery may find a node, or its new address, only after the run began. Commands use what a check last reported. */
export function commandContextIn(result: Values, run: OpenRun, step: string): Pick<OpenRun, "product" | "site"> {
  const { site, phase } = run;
  const product = productIn(result, run, step);
  const operated = withOperatorFacts(result, run);
  if (operated !== undefined) return { ...product, site: operated };
  if (site?.placement === undefined || (phase.name !== "checking" && phase.name !== "waiting")) return product;
  const known = new Map(site.placement.nodes.map((node) => [node.name, node]));
  for (const node of nodesIn(result, phase.call, known)) known.set(node.name, { ...known.get(node.name), ...node });
  const balancer = phase.call.name === "vault.cluster-nodes" && (result as Outputs).balancer;
  const placement = { ...site.placement, nodes: [...known.values()], ...(balancer && { balancer }) };
  return { ...product, site: { ...site, placement } };
}

/** Undefined unless the step has read the StatefulSet, or stopped its operator. */
function withOperatorFacts(result: Values, { site, phase }: OpenRun): OpenRun["site"] {
  if (site?.placement?.kubernetes === undefined) return undefined;
  const { kubernetes } = site.placement;
  const isStopped = phase.name === "manual" && phase.commands.includes(switchOperator(kubernetes, "stop"));
  const wasRead = phase.name === "checking" && phase.call.name === "kubernetes.access";
  if (!isStopped && !wasRead) return undefined;
  return withOperator(site, isStopped ? { isStopped } : statefulSetIn(result));
}

/** Empty if the StatefulSet was not read, or if the result is from an older release. */
function statefulSetIn(result: Values): object {
  const { owner, unsealer, container, image, operator_deployment: deployment, data_volume: dataVolume } = result;
  return typeof dataVolume === "string" && dataVolume !== ""
    ? { owner, unsealer, container, image, deployment, dataVolume }
    : {};
}

type Outputs = {
  readonly addresses?: readonly NodeLocation[];
  readonly address?: string;
  readonly api?: { readonly endpoints: readonly { readonly name: string; readonly url: string }[] };
  readonly balancer?: string;
};

function nodesIn(result: Outputs, call: ResolvedCall, known: Map<string, NodeLocation>): readonly NodeLocation[] {
  const { addresses = [], address, api } = result;
  const { node } = call.with;
  if (call.name === "cluster.next-step") return addresses.map(({ pod, ...rest }) => (pod ? { ...rest, pod } : rest));
  if (call.name === "vault.seal-status" && typeof node === "string" && address) return [{ name: node, address }];
  if (call.name !== "vault.cluster-nodes" || api === undefined) return [];
  // These URLs lack a proxy's path, so a known address with the same origin is kept.
  return api.endpoints
    .filter(({ name, url }) => URL.parse(known.get(name)?.address ?? "")?.origin !== url)
    .map(({ name, url }) => ({ name, address: url }));
}
