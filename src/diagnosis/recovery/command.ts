import { nodeCommand, type NodeCommand } from "../../vocabulary/node-command.ts";
import { PACKAGES } from "../../vocabulary/site.ts";
import type { Evaluation } from "../evaluation/evaluation.ts";
import { leastVersionOf } from "../guards/outdated-nodes.ts";
import { viewOf } from "../observation/leader-status.ts";
import { reportsOtherSeal } from "../observation/node-history.ts";
import { isLogQuoted } from "../logs/log-quote.ts";
import type { DescribedStep } from "./describe.ts";
import { fixesCause, type StepKind } from "./step.ts";
import { orderedKind, WORDING } from "./wording.ts";

/** `where` introduces `command`, which may have several lines. Both are empty if there is none. */
type StepCommand = { readonly where: string; readonly command: string };

const NONE: StepCommand = { where: "", command: "" };

const REPLACES_POD: ReadonlySet<StepKind> = new Set(["start", "restart", "update"]);

const WITH_INSTALL: Partial<Record<NodeCommand, NodeCommand>> = {
  start: "startVersion",
  restart: "restartVersion",
};

/** The command of a step. If the step fixes a cause, this is the command of the step that follows the fix. */
export function commandOf(evaluation: Evaluation, step: DescribedStep): StepCommand {
  const namespace = evaluation.site?.placement?.kubernetes?.namespace;
  const kind = orderedKind(step);
  if (kind === "inspect" && step.subject === "problem") return NONE;
  if (namespace === undefined) return namedCommand(evaluation, step, WORDING[kind].command?.hosts, step.nodes);
  const image = REPLACES_POD.has(kind) ? imageCommand(evaluation, step.nodes) : "";
  if (image !== "") return { where: "First give the StatefulSet the newer image:", command: image };
  if (kind === "start") return podStartCommand(namespace, step);
  return namedCommand(evaluation, step, WORDING[kind].command?.pods, []);
}

function namedCommand(
  evaluation: Evaluation,
  { nodes, version }: DescribedStep,
  usual: NodeCommand | undefined,
  hosts: readonly string[],
): StepCommand {
  if (usual === undefined || isNeedless(evaluation, usual, nodes)) return NONE;
  const { setup: { product } = {}, site } = evaluation;
  const name = (version === undefined ? undefined : WITH_INSTALL[usual]) ?? usual;
  const needsBinary = name !== usual && site?.commands?.install === undefined;
  const binary = `The command needs the binary of ${version} as \`./${PACKAGES[product ?? "vault"].binary}\`. `;
  return {
    where: (needsBinary ? binary : "") + introduce(name, hosts, site),
    command: nodeCommand(name, nodes, { product, site }, version),
  };
}

/** Empty unless a new pod would get an older version than the data of these nodes requires. */
function imageCommand(evaluation: Evaluation, nodes: readonly string[]): string {
  const { setup, site } = evaluation;
  return nodeCommand("updateImage", [], { product: setup?.product, site }, leastVersionOf(evaluation, nodes));
}

/** Kubernetes starts a pod by itself, so the command only helps to find out why the pod has not started. */
function podStartCommand(namespace: string, step: DescribedStep): StepCommand {
  return fixesCause(step) ? NONE : { where: "Run:", command: `kubectl get pods -n ${namespace} -o wide` };
}

/** No command is needed if a certificate or proxy only keeps sealwatch out, or to read a log that is already quoted. */
function isNeedless({ nodes: views, logs }: Evaluation, name: NodeCommand, nodes: readonly string[]): boolean {
  const keepsUsOut = nodes
    .map((node) => viewOf(views, node))
    .every((view) => view?.contact === "refuses-us" && !reportsOtherSeal(view));
  return keepsUsOut || (name === "log" && isLogQuoted(logs, nodes));
}

/** The text before a command. A team's command that contains the node's name can be run from any machine. */
function introduce(name: NodeCommand, hosts: readonly string[], site: Evaluation["site"]): string {
  if (name === "unseal" || name === "migrate")
    return `Each key holder${site?.keyHolders ? ` (${site.keyHolders.join(", ")})` : ""} runs, in their own terminal:`;
  const forNode = (node: string): string => nodeCommand(name, [node], { product: undefined, site });
  const isLocal = hosts.length > 0 && forNode("a") === forNode("b");
  return `${name === "log" ? "Read the log" : "Run"}${isLocal ? ` on ${hosts.join(" and on ")}` : ""}:`;
}
