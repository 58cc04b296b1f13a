import type { Evaluation, FoundProblem } from "../evaluation.ts";
import { SEALED_ON_PURPOSE } from "../intentional-seal.ts";
import { objectToOldData } from "../old-data.ts";
import { unhealthyNodes, type RecoveryContext } from "./context.ts";
import { namesOf, problemOf, type RecoveryNode, type RecoveryNodeState } from "./state.ts";
import type { RecoveryStep, StepKind } from "./step.ts";

/** A step in the words that every surface uses. */
export type DescribedStep = RecoveryStep & {
  /** An order or a question, without a full stop. */
  readonly title: string;
  /** What was observed. */
  readonly reason: string;
  /** How to do it, where no command says that. Otherwise empty. */
  readonly advice: string;
  /** The one prohibition that matters most; may be empty. */
  readonly warning: string;
  /** The version to install before a start, because an older one must not run again. */
  readonly version: string | undefined;
};

const TITLES: Readonly<Record<StepKind, (nodes: string, cluster: string) => string>> = {
  done: () => "Nothing more to recover",
  "stay-sealed": (nodes, cluster) => `Leave ${nodes || cluster} sealed`,
  wait: (nodes) => `Wait for ${nodes || "the leader's list of members"}`,
  fix: (nodes) => (nodes === "" ? "Fix the cause" : `Check ${nodes}`),
  "test-kms": () => "Test the KMS",
  "fix-kms": () => "Restore KMS access",
  inspect: (nodes) => `Start and unseal ${nodes || "the nodes that are down"}`,
  start: (nodes) => `Start ${nodes}`,
  unseal: (nodes) => `Unseal ${nodes}`,
  migrate: (nodes) => `Finish the seal migration on ${nodes}`,
  stop: (nodes) => `Stop ${nodes}`,
  restart: (nodes) => `Restart ${nodes}`,
  remove: (nodes) => `Remove ${nodes} from raft`,
  rejoin: (nodes) => `Rejoin ${nodes} with empty data`,
  "copy-data": (nodes) => `Copy the data of ${nodes}`,
  "stop-survivors": (nodes) => `Stop ${nodes}`,
  "peers-json": (nodes) => `Recover ${nodes} with peers.json`,
  snapshot: () => "Take a snapshot",
  restore: (_nodes, cluster) => `Find the data of ${cluster}, or restore a snapshot`,
  "ask-lost": (nodes) => `Can ${nodes} come back with the same data?`,
  "ask-rejoin": (nodes) => `Rejoin ${nodes} with empty data`,
  "ask-continue": () => "Go on with the recovery?",
  "ask-recovery": () => "Go on with peers.json?",
};

/** Each follows "is" or "are". */
const STATES: Readonly<Record<RecoveryNodeState, string>> = {
  unsealed: "unsealed",
  sealed: "sealed",
  migrating: "sealed, in a seal migration",
  stopped: "not running",
  unreachable: "unreachable",
  hanging: "timing out",
  uninitialized: "running without data",
  removed: "removed from raft",
  foreign: "in another cluster",
  waiting: "waiting for an earlier pod",
  unknown: "not answering sealwatch",
  hidden: "not answering the leader",
  restarting: "restarting",
  rejoining: "rejoining",
};

export function titleOf({ kind, nodes, subject }: RecoveryStep, cluster: string): string {
  if (subject === "kms") return "Wait for the active node's KMS test";
  if (subject === "exit") return `Fix why ${nodes.join(", ")} ${nodes.length === 1 ? "exits" : "exit"} at startup`;
  if (subject === "join") return `Find out why ${nodes.join(", ")} gets no data`;
  if (subject === "election") return kind === "fix" ? "Fix what prevents an election" : "Wait for an election";
  return TITLES[kind](nodes.join(", "), cluster);
}

export function describeStep(evaluation: Evaluation, context: RecoveryContext, step: RecoveryStep): DescribedStep {
  const problem = findProblem(evaluation, step);
  const own = context.nodes.filter(({ name }) => step.nodes.includes(name));
  const { version } = context.intent;
  const detail = problem?.detail === undefined ? "" : ` (${problem.detail})`;
  return {
    ...step,
    problem: problem?.name,
    title: titleOf(step, evaluation.cluster),
    reason: problem ? problem.says + detail : describeNodes(context, own.length > 0 ? own : unhealthyNodes(context)),
    advice: problem?.helps ?? generalAdvice(evaluation, context, step),
    warning: warningOf(context, step),
    version: isRequired(evaluation, step, version) ? version : undefined,
  };
}

function isRequired({ layout, operations }: Evaluation, { kind }: RecoveryStep, version: string | undefined): boolean {
  const { upgrade } = operations ?? {};
  // SAFETY: the old version may misread what the new one wrote, so a rollback installs it only on an empty node.
  if (upgrade?.isRollback === true) return kind === "rejoin" && version === layout?.activeVersion;
  return version === layout?.activeVersion || (upgrade?.isVersionRequired === true && version === upgrade.version);
}

function findProblem(evaluation: Evaluation, step: RecoveryStep): FoundProblem | undefined {
  const {
    kind,
    subject,
    nodes: [node],
    problem,
  } = step;
  if (kind === "fix" && subject !== "join" && node !== undefined) return problemOf(evaluation, node);
  return evaluation.problems.find(({ name }) => name === (kind === "stay-sealed" ? SEALED_ON_PURPOSE : problem));
}

/** "vault-1, vault-2 are not running. vault-0 is sealed." */
export function describeNodes({ leader }: RecoveryContext, nodes: readonly RecoveryNode[]): string {
  const phraseOf = ({ state, role, isHealthy }: RecoveryNode): string => {
    if (role === "non-member" && state !== "removed") return `${STATES[state]}, and outside raft`;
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
  if (kind !== "fix" && kind !== "wait") return "";
  if (subject === "join")
    return `It has joined raft, but cannot unseal without the leader's data. Check its disk, and the network from ${context.leader ?? "the leader"} to its cluster port (8201).`;
  if (subject === "kms") return "It repeats every minute.";
  return objectToOldData(evaluation, step.nodes[0] ?? "") ?? listSuspects(evaluation, step);
}

function listSuspects({ topology }: Evaluation, { kind, subject }: RecoveryStep): string {
  const { ha, storage = "other storage" } = topology;
  const link = ha === "raft" ? "the network between the nodes on the cluster port (8201)" : `the storage (${storage})`;
  const suspects = `${subject === "election" ? "each node's" : "its"} log, disk and clock, and ${link}.`;
  return kind === "wait" ? `If that takes over a minute, check ${suspects}` : `Check ${suspects}`;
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
  const others = members.filter(({ name, state }) => state === "unsealed" && !step.nodes.includes(name));
  const isTight = leader === undefined || others.filter(({ role }) => role === "voter").length <= needed;
  return step.nodes.length > 0 && others.length > 0 && isTight ? "Do not restart other nodes." : "";
}
