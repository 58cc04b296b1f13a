import { nodeCommand, type NodeCommand } from "../../lib/node-command.ts";
import type { Evaluation } from "../evaluation/evaluation.ts";
import { viewOf } from "../observation/leader-status.ts";
import { isLogQuoted } from "../logs/log-quote.ts";
import type { DescribedStep } from "./describe.ts";
import { fixesCause } from "./step.ts";
import { orderedKind, WORDING } from "./wording.ts";

/** `where` introduces `command`, which may have several lines. Both are empty if there is none. */
type StepCommand = { readonly where: string; readonly command: string };

const NONE: StepCommand = { where: "", command: "" };

/** The command of a step. If the step fixes a cause, this is the command of the step that follows the fix. */
export function commandOf(evaluation: Evaluation, step: DescribedStep): StepCommand {
  const { setup = {}, site } = evaluation;
  const { nodes, version } = step;
  const kind = orderedKind(step);
  const namespace = site?.placement?.kubernetes?.namespace;
  const inPods = namespace !== undefined;
  if (inPods && kind === "start") return podStartCommand(namespace, step);
  const name = WORDING[kind].command?.[inPods ? "pods" : "hosts"];
  if (name === undefined || isNeedless(evaluation, name, nodes)) return NONE;
  const names: readonly NodeCommand[] = name === "start" && version !== undefined ? ["install", name] : [name];
  const command = names.map((each) => nodeCommand(each, nodes, { product: setup.product, site }, version)).join("\n");
  return { where: introduce(name, inPods ? [] : nodes, site), command };
}

/** Kubernetes starts a pod by itself, so the command only helps to find out why the pod has not started. */
function podStartCommand(namespace: string, step: DescribedStep): StepCommand {
  return fixesCause(step) ? NONE : { where: "Run:", command: `kubectl get pods -n ${namespace} -o wide` };
}

/** No command is needed if a certificate or proxy only keeps sealwatch out, or to read a log that is already quoted. */
function isNeedless({ nodes: views, logs }: Evaluation, name: NodeCommand, nodes: readonly string[]): boolean {
  const keepsUsOut = nodes.every((node) => viewOf(views, node)?.contact === "refuses-us");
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
