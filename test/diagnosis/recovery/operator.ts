import type { Outcome } from "../../../src/diagnosis/recovery/advance.ts";
import { fixesCause, type RecoveryStep, type StepKind } from "../../../src/diagnosis/recovery/step.ts";
import { has, indexOf, join, maskOf, remove, start, stop, unseal, where, wipe, type Model } from "./model.ts";

/** Performs a step. Returns the person's answer, or nothing for a task that sealwatch verifies by its effect. */
type Work = (model: Model, nodes: number[], step: RecoveryStep) => Outcome | void;

const onEach =
  (...acts: ((model: Model, index: number) => void)[]): Work =>
  (model, nodes) => {
    for (const index of nodes) for (const act of acts) act(model, index);
  };

/** People confirm the loss of the writes that most survivors lack. */
function confirmLoss(model: Model, survivors: number[]): void {
  model.writes = model.writes.filter(
    (holders) => survivors.filter((index) => has(holders, index)).length >= survivors.length / 2,
  );
}

/** Models the worst case: a machine that an earlier recovery gave up works again when somebody is told to start it. */
function revive({ nodes, recoveries }: Model, index: number): void {
  const isLeftBehind = nodes.some(({ lineage, disk }) => disk === "intact" && lineage > nodes[index].lineage);
  if (recoveries > 0 && isLeftBehind && nodes[index].disk === "dead" && nodes[index].file === 0)
    nodes[index].disk = "intact";
}

/** Whether the node received no data, or missed the `peers.json` that the leader has read. */
function hasBrokenData({ nodes, leader }: Model, index: number): boolean {
  return nodes[index].disk === "partial" || (leader !== -1 && nodes[index].lineage !== nodes[leader].lineage);
}

function repair({ nodes }: Model, index: number): void {
  delete nodes[index].hasError;
}

const WORK: Partial<Record<StepKind, Work>> = {
  start: (model, nodes, step) =>
    onEach(...(step.subject === "exit" ? [repair] : []), revive, start)(model, nodes, step),
  unseal: onEach(unseal),
  restart: (model, nodes, step) =>
    onEach(stop, ...(step.startedAt === undefined ? [] : [repair]), start, unseal)(model, nodes, step),
  stop: onEach(stop),
  remove: onEach(remove),
  rejoin: onEach(wipe, start, join),
  inspect: (model, nodes, step) => {
    const members = where(model, (_node, index) => has(model.listed.members, index));
    onEach(start, unseal)(model, nodes.length > 0 ? nodes : members, step);
  },
  fix: (model, nodes, step) => {
    // On the last node, the error is in the configuration, so it lasts until a restart.
    if (step.subject === "error" && nodes.includes(2)) return "no";
    if (step.subject === "error") onEach(repair)(model, nodes, step);
    // In this model, whatever undid a step happened only once. So the cause counts as fixed, unless the node is lost.
    if (fixesCause(step)) return nodes.every((index) => model.nodes[index].disk === "intact") ? "yes" : undefined;
    for (const index of nodes.length > 0 ? nodes : model.nodes.keys()) model.nodes[index].isCutOff = false;
    return undefined;
  },
  "test-kms": ({ kms }) => (kms === "works" ? "yes" : "no"),
  "fix-kms": (model) => {
    model.kms = "works";
    return "yes";
  },
  "ask-lost": (model, nodes, step) => {
    if (nodes.every((index) => model.nodes[index].disk !== "intact")) return "yes";
    return step.subject === "quorum" ? "no" : onEach(start)(model, nodes, step);
  },
  "ask-rejoin": () => "yes",
  // The question says to power off a node whose data is broken.
  "ask-continue": (model, nodes, { subject }) => {
    for (const index of nodes) if (subject === "retry" && hasBrokenData(model, index)) wipe(model, index);
    return "yes";
  },
  "ask-recovery": (model, survivors) => {
    const hasBegun = survivors.some((index) => model.nodes[index].lineage === model.recoveries);
    if (hasBegun || survivors.some((index) => model.nodes[index].file !== 0)) {
      confirmLoss(model, survivors);
      return "yes";
    }
    return "no";
  },
  "copy-data": () => "yes",
  "stop-survivors": (model, nodes, step) => {
    confirmLoss(model, nodes);
    model.recoveries += 1;
    onEach(stop)(model, nodes, step);
    return "yes";
  },
  "peers-json": (model, nodes, step) => {
    for (const index of nodes) if (model.nodes[index].disk === "intact") model.nodes[index].file = maskOf(nodes);
    onEach(start)(model, nodes, step);
  },
  snapshot: (model) => {
    model.hasSnapshot = true;
    return "yes";
  },
};

/** Does exactly what a step says, and answers truthfully. */
export function obey(model: Model, step: RecoveryStep): Outcome | undefined {
  return WORK[step.kind]?.(model, step.nodes.map(indexOf), step) ?? undefined;
}
