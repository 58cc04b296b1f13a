import { without, type History } from "./history.ts";
import { isDown, isMissing, namesOf, runsWithData, type RecoveryNode, type RecoveryState } from "./state.ts";
import type { RecoveryStep, StepKind } from "./step.ts";

export type PendingStep = NonNullable<History["pending"]>;
type NodeTest = (node: RecoveryNode, state: RecoveryState, step: RecoveryStep) => boolean;

const isUnsealed: NodeTest = ({ state }) => state === "unsealed";
const hasStarted: NodeTest = (node) => runsWithData(node) || (isMissing(node) && !isDown(node));

/** Whether the node has restarted. If its log shows no start time, the only evidence is that its error has ended. */
export function isNewProcess({ startedAt = 0, error }: RecoveryNode, before: number | undefined): boolean {
  return startedAt !== before || (startedAt === 0 && error === undefined);
}

/**
 * Tests whether a node shows the effect of a step. A start also counts as done if it reveals that the node has no data.
 */
const EFFECTS: Partial<Record<StepKind, NodeTest>> = {
  start: (node, state, step) => (step.subject === "quorum" ? runsWithData(node) : hasStarted(node, state, step)),
  unseal: isUnsealed,
  migrate: isUnsealed,
  inspect: isUnsealed,
  restart: (node, _state, { startedAt }) =>
    ["unsealed", "uninitialized", "removed"].includes(node.state) &&
    node.lacksLeaderAddress !== true &&
    isNewProcess(node, startedAt),
  update: ({ isOutdated = false }) => !isOutdated,
  fix: (node, { leader }, { subject }) =>
    leader === undefined ? node.state === "unsealed" && subject !== "error" : node.isHealthy,
  stop: isMissing,
  "stop-survivors": isDown,
  "peers-json": hasStarted,
  remove: ({ role }) => role === "non-member",
  rejoin: ({ state, role }) => state === "unsealed" && role !== "non-member",
};

/** Steps after which discovery may no longer list the node. */
const HIDING: ReadonlySet<StepKind> = new Set(["stop", "stop-survivors", "remove"]);

/** The step's nodes that do not show the step's effect yet. */
export function remainingNodes(state: RecoveryState, step: RecoveryStep): readonly string[] {
  return step.nodes.filter((name) => {
    const node = state.nodes.find((each) => each.name === name);
    return node === undefined ? !HIDING.has(step.kind) : EFFECTS[step.kind]?.(node, state, step) !== true;
  });
}

export function hasEffect(state: RecoveryState, step: PendingStep): boolean {
  const { kind, nodes, problem } = step;
  // SAFETY: this step confirms that the other nodes are lost, so only a person can complete it. Survivors that are down
  // may merely have crashed.
  if (kind === "stop-survivors") return false;
  if (kind === "fix" && problem !== undefined) return state.problems.every(({ name }) => name !== problem);
  if (nodes.length === 0) return (kind === "fix" || kind === "inspect") && state.leader !== undefined;
  const remaining = remainingNodes(state, step).length;
  // The first node that starts may be enough for a quorum, and the other nodes may never start.
  return remaining === 0 || (kind === "start" && remaining < nodes.length) || isReplaced(state, step);
}

/** Whether a new machine has joined under another name, in place of the step's node. */
export function isReplaced(state: RecoveryState, { kind, nodes, members }: PendingStep): boolean {
  const listed = memberNames(state);
  return kind === "rejoin" && listed.length > members && without(nodes, listed).length > 0;
}

export function memberNames({ nodes }: RecoveryState): readonly string[] {
  return namesOf(nodes.filter(({ role }) => role !== "non-member"));
}
