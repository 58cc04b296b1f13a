import type { FoundProblem, Judgement } from "../../diagnosis/judge.ts";
import type { ToldCluster, ToldNode, ToldProblem } from "../../diagnosis/told-cluster.ts";
import { problemSentence } from "../../diagnosis/words.ts";
import { table } from "../report.ts";

/** A cluster as `sealwatch status --json` prints it. Keys are never renamed or left out; new ones may come. */
export type StatusReport = {
  readonly cluster: string;
  /** What the exit code says. */
  readonly serves: boolean;
  /** The worst first. */
  readonly problems: readonly ProblemReport[];
  /** Problems that may be there or not. */
  readonly unknown: readonly { readonly problem: string; readonly why: string }[];
  readonly nodes: readonly NodeStatus[];
};

type ProblemReport = {
  readonly problem: string;
  readonly severity: FoundProblem["severity"];
  /** Null: the whole cluster. */
  readonly node: string | null;
  readonly says: string;
  readonly detail: string | null;
  readonly since: number;
  readonly helps: string;
  readonly forbids: FoundProblem["forbids"];
  readonly runbook: string | null;
};

type Silence = "silent" | "closed" | "unreached" | "refuses-us";

/** A node as programs read it. */
export type NodeStatus = {
  readonly node: string;
  readonly state: Exclude<ToldNode["state"], Silence> | "unreachable";
  /** What `unreachable` means. */
  readonly contact: Silence | "answers";
  readonly version: string;
  readonly detail: string;
};

/** Makes what programs read of a cluster. */
export function toReport(judgement: Judgement, told: ToldCluster): StatusReport {
  const { cluster, problems, unknown } = judgement;
  return {
    cluster,
    serves: told.serves,
    problems: problems.map(({ name, severity, node, says, detail, since, helps, forbids, runbook }) => ({
      problem: name,
      severity,
      node: node ?? null,
      says,
      detail: detail ?? null,
      since,
      helps,
      forbids,
      runbook: runbook ?? null,
    })),
    unknown: unknown.map(({ name, why }) => ({ problem: name, why })),
    nodes: told.nodes.map(toNodeStatus),
  };
}

function toNodeStatus({ name: node, state, version, detail }: ToldNode): NodeStatus {
  return isSilence(state)
    ? { node, state: "unreachable", contact: state, version, detail }
    : { node, state, contact: "answers", version, detail };
}

function isSilence(state: ToldNode["state"]): state is Silence {
  return state === "silent" || state === "closed" || state === "unreached" || state === "refuses-us";
}

const MARKS = { critical: "PROBLEM", warning: "WARNING" } as const;

/** Writes for people: what is wrong and what helps, what cannot be said, and then the nodes. */
export function renderStatus({ cluster, state, problems, notNow, unknown, nodes }: ToldCluster): readonly string[] {
  return [
    `${cluster}: ${state}`,
    ...problems.flatMap(problemLines),
    ...(notNow === "" ? [] : [`  NOT NOW  ${notNow}`]),
    ...unknown.map((line) => `  ${line}`),
    ...table(nodes.map(({ name, word, version, detail }) => [`  ${name}`, word, version, detail])),
  ];
}

function problemLines(problem: ToldProblem): readonly string[] {
  return [
    `  ${MARKS[problem.severity]}  ${problemSentence(problem)}`,
    `           ${problem.age}`,
    `           → ${problem.advice}`,
  ];
}
