import { clusterPorts } from "../../vocabulary/raft.ts";
import type { Evaluation, FoundProblem } from "../evaluation/evaluation.ts";
import { SEALED_ON_PURPOSE } from "../evaluation/intentional-seal.ts";
import { advertisedLeaders } from "../observation/leader-status.ts";
import { isLogQuoted } from "../logs/log-quote.ts";
import { objectToOldData } from "../guards/old-data.ts";
import { oldData } from "../problems/old-data.ts";
import { unhealthyNodes, type RecoveryContext } from "./context.ts";
import {
  namesOf,
  problemOf,
  raftMemberOf,
  updateProblemOf,
  type RecoveryNode,
  type RecoveryNodeState,
} from "./state.ts";
import { fixesCause, type RecoveryStep } from "./step.ts";
import { updateOf, updateTitle, updateAdvice, type Update } from "./update.ts";
import { describeFollowing, errorTitle, titleOf } from "./wording.ts";

/** A step with the texts that every surface shows. */
export type DescribedStep = RecoveryStep &
  Update & {
    /** An instruction or a question, without a full stop. */
    readonly title: string;
    /** What was observed. */
    readonly reason: string;
    /** How to do the step, if no command says that. Otherwise empty. */
    readonly advice: string;
    /** For the fix of a cause, a sentence that begins with "Only then". Otherwise empty. */
    readonly afterwards: string;
    /** The one prohibition that matters most; may be empty. */
    readonly warning: string;
  };

/** Each phrase follows "is" or "are". */
const STATES: Readonly<Record<RecoveryNodeState, string>> = {
  unsealed: "unsealed",
  sealed: "sealed",
  migrating: "sealed, in a seal migration",
  stopped: "not listening",
  starting: "running, but not listening",
  unreachable: "unreachable",
  hanging: "timing out",
  uninitialized: "running without data",
  removed: "removed from raft",
  foreign: "in another cluster",
  waiting: "waiting for an earlier pod",
  unknown: "not answering sealwatch",
  hidden: "not answering the leader",
  restarting: "restarting",
  updating: "restarting",
  rejoining: "rejoining",
};

export function describeStep(evaluation: Evaluation, context: RecoveryContext, step: RecoveryStep): DescribedStep {
  const problem = findProblem(evaluation, step);
  const own = context.nodes.filter(({ name }) => step.nodes.includes(name));
  const update = updateOf(evaluation, step, context.intent.version);
  const detail = problem?.detail === undefined ? "" : ` (${problem.detail})`;
  const described = {
    ...step,
    problem: problem?.name,
    ...update,
    title: updateTitle(step, update) ?? titleOf(step, evaluation.cluster),
    reason: problem ? problem.says + detail : describeNodes(context, own.length > 0 ? own : unhealthyNodes(context)),
    advice: updateAdvice(evaluation, step, update) ?? problem?.helps ?? generalAdvice(evaluation, context, step),
    afterwards: describeFollowing(step),
    warning: warningOf(context, step),
  };
  return fixesCause(step) ? describeCause(evaluation, context, step, described) : described;
}

/**
 * The hint for the logged error replaces a node's usual advice, which only lists possible causes. The advice of a
 * problem of the cluster says more, and is kept.
 */
function describeCause(
  { logs, cluster }: Evaluation,
  { history }: RecoveryContext,
  { subject, nodes, problem, following }: RecoveryStep,
  usual: DescribedStep,
): DescribedStep {
  const errors = subject === "relapse" ? [] : (logs?.standing ?? []);
  const first = errors.find(({ node }) => node === nodes[0])?.quote;
  const hint = first?.hint ?? "";
  const keepsAdvice = problem !== undefined || (hint === "" && (following === "fix" || following === "wait"));
  const undone = history.attempts.find(({ node, isUndone }) => isUndone === true && nodes.includes(node));
  const relapse = undone && `"${titleOf({ kind: undone.kind, nodes: [undone.node] }, cluster)}" did not last.`;
  return {
    ...usual,
    ...(first !== undefined && !nodes.includes(first.node) && { title: errorTitle([first.node], nodes) }),
    advice: [relapse, hint, keepsAdvice && usual.advice].filter(Boolean).join(" "),
  };
}

function findProblem(evaluation: Evaluation, step: RecoveryStep): FoundProblem | undefined {
  const { kind, subject, problem, following = kind } = step;
  const [node] = step.nodes;
  const stale = evaluation.problems.find((found) => found.name === oldData.name && found.node === node);
  if (kind === "stop" && stale !== undefined) return stale;
  if (kind === "update" || subject === "update") return updateProblemOf(evaluation, node ?? "");
  const isOfNode = kind === "fix" && subject !== "join" && (following === "fix" || following === "wait");
  if (isOfNode && problem === undefined && node !== undefined) return problemOf(evaluation, node);
  return evaluation.problems.find(({ name }) => name === (kind === "stay-sealed" ? SEALED_ON_PURPOSE : problem));
}

/** Returns sentences such as "vault-1, vault-2 are not listening. vault-0 is sealed." */
export function describeNodes({ leader }: RecoveryContext, nodes: readonly RecoveryNode[]): string {
  const phraseOf = ({ state, role, hasOldData, isHealthy, isOutdated = false }: RecoveryNode): string => {
    if (hasOldData === true) return `${STATES[state]}, with data from before the restore`;
    if (role === "non-member" && state !== "removed") return `${STATES[state]}, and outside raft`;
    if (isOutdated) return `${STATES[state]}, with an outdated version or seal`;
    if (state !== "unsealed" || isHealthy || leader === undefined) return STATES[state];
    return role === "voter" ? "unsealed, but not healthy yet" : "unsealed, but without a vote yet";
  };
  return [...Map.groupBy(nodes, phraseOf)]
    .map(([phrase, same]) => `${namesOf(same).join(", ")} ${same.length === 1 ? "is" : "are"} ${phrase}.`)
    .join(" ");
}

function generalAdvice(evaluation: Evaluation, context: RecoveryContext, step: RecoveryStep): string {
  const { kind, subject } = step;
  if (context.isDeadlocked && (kind === "ask-lost" || kind === "copy-data"))
    return `${context.history.deadlocked.join(", ")} elect no leader, so one may have been removed from raft. A recovery fixes no network, disk or clock.`;
  if (subject === "empty")
    return "If it had data before, reattach its volume. Otherwise let its `retry_join` name a running node. Then restart it.";
  if (kind !== "fix" && kind !== "wait") return "";
  if (subject === "join")
    return `It has joined raft, but cannot unseal without the leader's data. Check its disk, and the network from ${context.leader ?? "the leader"} to its cluster port (${portsOf(evaluation, step).join(", ")}).`;
  if (subject === "kms") return "It repeats every minute.";
  if (subject === "election") return describeUnreadPeers(context) + listSuspects(evaluation, step);
  return objectToOldData(evaluation, step.nodes[0] ?? "") ?? listSuspects(evaluation, step);
}

/** No endpoint shows a node's members without a leader, so only its log tells whether it has read the file. */
function describeUnreadPeers({ history: { peers } }: RecoveryContext): string {
  if (peers?.stage !== "started") return "";
  return `Each of ${peers.survivors.join(", ")} must have logged "raft recovery deleted peers.json" at its last start. A node without that line had no such file, and still waits for the lost nodes. `;
}

function listSuspects(evaluation: Evaluation, step: RecoveryStep): string {
  const { kind, subject, nodes } = step;
  const { ha, storage = "other storage" } = evaluation.topology;
  const network = `the network between the nodes on the cluster port (${portsOf(evaluation, step).join(", ")})`;
  const whose = subject === "election" || nodes.length > 1 ? "each node's" : "its";
  const log = isLogQuoted(evaluation.logs, nodes) ? "" : "log, ";
  const suspects =
    ha !== "raft" && subject === "election"
      ? `who holds the lock in the storage (${storage}), because a node that is gone may not have released it. Then check ${whose} ${log === "" ? "" : "log and "}clock.`
      : `${whose} ${log}disk and clock, and ${ha === "raft" ? network : `the storage (${storage})`}.`;
  return kind === "wait" ? `If that takes over a minute, check ${suspects}` : `Check ${suspects}`;
}

/** The last list of members, which may date from before an outage. */
export function knownMembers({ members, layout }: Evaluation): readonly { readonly address: string }[] {
  return members?.value ?? layout?.members ?? [];
}

/** The cluster ports of the step's nodes, or else of all members. */
export function portsOf(evaluation: Evaluation, { nodes }: Pick<RecoveryStep, "nodes">): readonly string[] {
  const own = nodes.flatMap((name) => raftMemberOf(evaluation, name) ?? []);
  const all = knownMembers(evaluation);
  return clusterPorts([own, all, advertisedLeaders(evaluation.nodes)].find((each) => each.length > 0));
}

function warningOf({ nodes, members, needed, leader }: RecoveryContext, step: RecoveryStep): string {
  const outside = nodes.filter(
    ({ role, state, mayBeStale }) => (role === "non-member" || mayBeStale) && state !== "uninitialized",
  );
  const serving = namesOf(outside.filter(({ state }) => state === "unsealed"));
  if (serving.length > 0 && serving.length === outside.length)
    return `Do not send clients to ${serving.join(", ")}: the secrets there are old.`;
  if (outside.length > 0) return `Do not start or unseal ${namesOf(outside).join(", ")} with old data.`;
  if (nodes.some(({ state }) => state === "uninitialized")) return "Do not initialize any node.";
  const outdated = members.filter(({ isOutdated, state }) => isOutdated && ["sealed", "migrating"].includes(state));
  if (outdated.length > 0) return `Do not unseal ${namesOf(outdated).join(", ")} before the update.`;
  const others = members.filter(({ name, state }) => state === "unsealed" && !step.nodes.includes(name));
  const isTight = leader === undefined || others.filter(({ role }) => role === "voter").length <= needed;
  return step.nodes.length > 0 && others.length > 0 && isTight ? "Do not restart other nodes." : "";
}
