import { without, type History } from "./history.ts";
import { isDown, isMissing, namesOf, runsWithData, type RecoveryNode, type RecoveryState } from "./state.ts";
import type { RecoveryStep, StepKind } from "./step.ts";

export type PendingStep = NonNullable<History["pending"]>;
type NodeTest = (node: RecoveryNode, state: RecoveryState, step: RecoveryStep) => boolean;

const isUnsealed: NodeTest = ({ state }) => state === "unsealed";
const hasStarted: NodeTest = (node) => runsWithData(node) || (isMissing(node) && !isDown(node));

/** If the log shows no start, only the end of the error does. */
export function isNewProcess({ startedAt = 0, error }: RecoveryNode, before: number | undefined): boolean {
  return startedAt !== before || (startedAt === 0 && error === undefined);
}

/** What each step does to its node. A start may also reveal that the node has no data. */
const EFFECTS: Partial<Record<StepKind, NodeTest>> = {
  start: (node, state, step) => (step.subject === "quorum" ? runsWithData(node) : hasStarted(node, state, step)),
  unseal: isUnsealed,
  migrate: isUnsealed,
  inspect: isUnsealed,
  restart: (node, _state, { startedAt }) =>
    ["unsealed", "uninitialized", "removed"].includes(node.state) &&
    node.lacksLeaderAddress !== true &&
    isNewProcess(node, startedAt),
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

/** The step's nodes that do not show its effect. */
export function remainingNodes(state: RecoveryState, step: RecoveryStep): readonly string[] {
  return step.nodes.filter((name) => {
    const node = state.nodes.find((each) => each.name === name);
    return node === undefined ? !HIDING.has(step.kind) : EFFECTS[step.kind]?.(node, state, step) !== true;
  });
}

export function hasEffect(state: RecoveryState, step: PendingStep): boolean {
  const { kind, nodes, problem } = step;
  // SAFETY: survivors that merely crashed are no confirmation of a loss.
  if (kind === "stop-survivors") return false;
  if (kind === "fix" && problem !== undefined) return state.problems.every(({ name }) => name !== problem);
  if (nodes.length === 0) return (kind === "fix" || kind === "inspect") && state.leader !== undefined;
  const remaining = remainingNodes(state, step).length;
  // The first node that starts may be enough for a quorum, and the others may never come.
  return remaining === 0 || (kind === "start" && remaining < nodes.length) || isReplaced(state, step);
}

/** A new machine has joined under another name. */
export function isReplaced(state: RecoveryState, { kind, nodes, members }: PendingStep): boolean {
  const listed = memberNames(state);
  return kind === "rejoin" && listed.length > members && without(nodes, listed).length > 0;
}

export function memberNames({ nodes }: RecoveryState): readonly string[] {
  return namesOf(nodes.filter(({ role }) => role !== "non-member"));
}
