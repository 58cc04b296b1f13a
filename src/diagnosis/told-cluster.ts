import type { Timestamp } from "../lib/clock.ts";
import type { FoundProblem, Judgement } from "./judge.ts";
import type { NodeView, Word } from "./picture.ts";
import { forbiddenWords, problemAdvice, problemAge, unknownLines } from "./words.ts";

/** ToldCluster is a judgement as people read it, in a terminal, in Slack and on the web page. */
export type ToldCluster = {
  readonly cluster: string;
  readonly at: Timestamp;
  /** `well`, `serves, with 1 warning`, or `NOT well`. */
  readonly state: string;
  /** Every node is unsealed, one leads, and no problem is critical. */
  readonly serves: boolean;
  /** The worst first. */
  readonly problems: readonly ToldProblem[];
  /** What must not be done now, with the reasons; empty when nothing is forbidden. */
  readonly notNow: string;
  /** What cannot be said, a line for each reason. */
  readonly unknown: readonly string[];
  readonly nodes: readonly ToldNode[];
};

/** A problem in its sentence, and what helps. */
export type ToldProblem = Pick<FoundProblem, "severity" | "node" | "says" | "detail" | "helps" | "runbook"> & {
  /** Such as "for 1m 22s". */
  readonly age: string;
  /** `helps` with the name of the runbook, where it is no link. */
  readonly advice: string;
};

/** A node's state in a word, and what stands behind it. */
export type ToldNode = {
  readonly name: string;
  readonly address: string;
  /** `silent`, `closed`, `unreached` and `refuses-us` tell apart why a node says nothing. */
  readonly state: Exclude<Word["state"], "empty"> | "uninitialized" | Exclude<NodeView["contact"], "answers">;
  /** The state as people read it. */
  readonly word: string;
  /** Empty when the node hides it, or says nothing. */
  readonly version: string;
  readonly detail: string;
};

/** Tells a judgement in the words that every place shows. */
export function tellCluster(judgement: Judgement): ToldCluster {
  const { cluster, at, problems, consequences, unknown } = judgement;
  const nodes = judgement.nodes.map(tellNode);
  const isServing =
    nodes.filter(({ state }) => state === "active").length === 1 &&
    nodes.every(({ state }) => state === "active" || state === "standby") &&
    problems.every(({ severity }) => severity !== "critical");
  return {
    cluster,
    at,
    state: isServing ? warnings(problems.length) : "NOT well",
    serves: isServing,
    problems: problems.map((problem) => tellProblem(problem, at)),
    notNow: forbiddenWords([...problems, ...consequences]),
    unknown: unknownLines(unknown),
    nodes,
  };
}

function warnings(count: number): string {
  if (count === 0) return "well";
  return `serves, with ${count} ${count === 1 ? "warning" : "warnings"}`;
}

function tellProblem(problem: FoundProblem, at: Timestamp): ToldProblem {
  const { severity, node, says, detail, helps, runbook } = problem;
  const told = { severity, node, says, detail, helps, ...(runbook === undefined ? {} : { runbook }) };
  return { ...told, age: problemAge(problem, at), advice: problemAdvice(problem) };
}

const WORDS: Readonly<Partial<Record<ToldNode["state"], string>>> = {
  closed: "not running",
  unreached: "not reached",
  "refuses-us": "refuses us",
};

function tellNode({ name, address, kin, ...view }: NodeView): ToldNode {
  const { contact } = view;
  if (contact !== "answers")
    return { name, address, state: contact, word: WORDS[contact] ?? contact, version: "", detail: view.why.message };
  const { word } = view;
  const state = word.state === "empty" ? "uninitialized" : word.state;
  const detail = kin === "stranger" ? "belongs to another cluster" : detailOf(word);
  return { name, address, state, word: state, version: word.version, detail };
}

function detailOf({ state, seal }: Word): string {
  if (state === "empty") return "has no data: empty or wrong volume?";
  if (state === "removed") return "was removed from the cluster: key shares do not help";
  if (state === "unsealed") return "does not say whether it leads";
  if (seal === undefined) return "";
  if (state !== "sealed") return `seal ${seal.type}`;
  if (seal.migration) return `seal ${seal.type}: a seal migration is pending`;
  if (seal.type !== "shamir") return `seal ${seal.type}: look at its key service first`;
  return `seal shamir: ${seal.progress} of ${seal.threshold} key shares entered`;
}
