import { ALERT_THRESHOLDS, type AlertThresholds } from "../../lib/alert-thresholds.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { tailor, type ClusterSetup } from "../../lib/cluster-setup.ts";
import type { Failure } from "../../lib/failure.ts";
import { DEFAULT_CLUSTER_PORT } from "../../lib/raft.ts";
import { FORBIDDABLE_REMEDIES, type ForbiddableRemedy, type Remedy } from "../../lib/remedy.ts";
import type { ClusterLogs } from "../../server-log/node-log.ts";
import type { AuditEvidence } from "../audit/audit-evidence.ts";
import type { SeenCertificates } from "../observation/certificate-changes.ts";
import type { Dated, Reading } from "../facts/fact.ts";
import type { FactName, Facts } from "../facts/index.ts";
import type { ExpectedMetric } from "../facts/missing-metrics.ts";
import type { LeaderStatus } from "../observation/leader-status.ts";
import type { HealthyTimes } from "../logs/healthy-times.ts";
import type { Observation } from "../observation/observation.ts";
import type { ProblemTraits } from "./problem-traits.ts";
import type { RaftHistory } from "../observation/raft-history.ts";

export { FORBIDDABLE_REMEDIES, type ForbiddableRemedy };

/** Each remedy as it appears in a sentence such as "no restart now". */
export const REMEDY_LABELS: Readonly<Record<ForbiddableRemedy, string>> = {
  "step-down": "step-down",
  restart: "restart",
  remove: "removal from raft",
  "peers.json": "`peers.json`",
  sighup: "SIGHUP",
  unseal: "unsealing",
  start: "start with old data",
};

/** Advice that has a person do something to nodes. The diagnosis withholds it while that would do harm. */
export type RemedyAdvice = {
  /** Of several things, the most dangerous. */
  readonly orders: Remedy;
  /** Default: the problem's node. `closed-nodes` are those that are not unsealed; `chosen-nodes` a person must pick. */
  readonly at?: "every-node" | "closed-nodes" | "chosen-nodes";
  /** Whole sentences, which the rest of the advice can do without. */
  readonly text: string;
};

/**
 * The input for finding problems. `facts` has each fact's current value or why it is missing; `last` has its last known
 * value.
 */
export type ClusterState = Observation & {
  readonly leaderStatus: LeaderStatus;
  /** Those that differ from the defaults. */
  readonly thresholds?: Partial<AlertThresholds> | undefined;
  /** Absent if no node has a log source. */
  readonly logs?: ClusterLogs | undefined;
  /** Absent without an audit log. */
  readonly audit?: AuditEvidence | undefined;
  readonly facts: { readonly [F in FactName]: Reading<Facts[F]> };
  readonly last: { readonly [F in FactName]?: Dated<Facts[F]> } & {
    readonly raftHistory?: Dated<RaftHistory>;
    /** Absent if no node has a log source. */
    readonly healthyTimes?: Dated<HealthyTimes>;
    /** Absent without an audit log. */
    readonly certificates?: Dated<SeenCertificates>;
  };
};

export function thresholdsOf({ thresholds }: Pick<ClusterState, "thresholds">): AlertThresholds {
  return { ...ALERT_THRESHOLDS, ...thresholds };
}

/** One occurrence of a problem. It may replace the problem's sentences and prohibitions with more exact ones. */
export type Finding = Partial<Pick<Problem, "says" | "helps" | "forbids">> & {
  /** Undefined if it concerns the whole cluster. */
  readonly node?: string;
  /** The path of the secrets engine or auth method that it concerns: `auth/kubernetes/`. */
  readonly mount?: string;
  /** Numbers and names from this poll, shown after the sentence. */
  readonly detail?: string;
  /** Replaces the problem's runbook if that cannot be started for this occurrence. */
  readonly runbook?: string;
  /** The start time, if the servers report it; default: when it was first seen. */
  readonly since?: Timestamp | undefined;
  /** The audit log shows that it has lasted, so it need not settle. */
  readonly isConfirmed?: true;
  /** How many the metrics have counted since its start. The audit log can refute it only if it has them too. */
  readonly failedRequests?: number | undefined;
  /** Its requests leave no audit record, so the log cannot refute it. */
  readonly isUnaudited?: true;
};

/** With `notChecked`, the cluster can still be Healthy. */
export type Doubt = Failure | string | { readonly notChecked: string };

/**
 * Something that can be wrong with a cluster. `status`, `doctor`, metrics, alerts, Slack, the web pages and runbooks
 * all use these definitions.
 */
export type Problem = {
  /** Appears in metrics, alerts and runbooks, so it must NEVER change. */
  readonly name: string;
  /** `critical` wakes the person on call. */
  readonly severity: "critical" | "warning";
  readonly traits?: ProblemTraits;
  /**
   * One sentence for a tired person. Alerts use it too, so its only variables are `{node}`, `{mount}` and `{cluster}`.
   */
  readonly says: string;
  /**
   * What to do, in one to three sentences. Mark what fits only some clusters: `<shamir>…</shamir>` (see `tailor`).
   * `<log>…</log>` sends people to a log, and is left out when sealwatch quotes that. `{port}` is the cluster port.
   */
  readonly helps: string;
  /** The parts of `helps` that order a remedy. */
  readonly orders: readonly RemedyAdvice[];
  /** The remedies that would do harm while the problem lasts, each with the reason. */
  readonly forbids?: { readonly [R in ForbiddableRemedy]?: string };
  /** Where they are forbidden: on the affected node (default), on all others, or on every node. */
  readonly forbidsAt?: "node" | "others" | "every-node";
  /** Problems that merely follow from this one. They are not reported beside it. */
  readonly explains?: readonly string[];
  /** The id of the runbook that resolves it. */
  readonly runbook?: string;
  /** The alert that reports it; absent if it is not urgent. */
  readonly alert?: string;
  /**
   * The alert's rule reads a collector's metrics, with labels and texts of its own. It may be tuned or hold older
   * values, so the problem's absence does not refute the alert.
   */
  readonly hasOwnRule?: true;
  /** Why the problem cannot be ruled out at this poll even if nothing is found; undefined if it can. */
  readonly doubt?: (state: ClusterState) => Doubt | undefined;
  /** If a telemetry filter hides one of these, finding nothing proves nothing. */
  readonly metrics?: readonly ExpectedMetric[];
  /** How long a healthy cluster can look like this, for example during an election. */
  readonly settlesMs: number;
  /** If one of these facts cannot be read, the problem is unknown and `find` is not called. */
  readonly needs: readonly FactName[];
  readonly find: (state: ClusterState & Facts) => readonly Finding[];
};

/** Types `find` so that it can only use the facts in `needs`. */
export function defineProblem<const N extends FactName = never>(
  problem: Omit<Problem, "helps" | "orders" | "needs" | "find"> & {
    readonly helps: string | readonly (string | RemedyAdvice)[];
    readonly needs?: readonly N[];
    readonly find: (state: ClusterState & Pick<Facts, N>) => readonly Finding[];
  },
): Problem {
  const parts = [problem.helps].flat();
  const helps = parts.map((part) => (typeof part === "string" ? part : part.text)).join(" ");
  return { needs: [], ...problem, helps, orders: parts.filter((part) => typeof part !== "string") };
}

type Occurrence = { readonly name: string; readonly node: string | undefined };

/** Whether `other` merely follows from this problem at `node`. */
export function followsFrom(other: Occurrence, { explains = [] }: Problem, node: string | undefined): boolean {
  return explains.includes(other.name) && (node === undefined || other.node === undefined || node === other.node);
}

/** What `fill` puts into a sentence. */
export type Names = {
  readonly cluster: string;
  readonly node?: string | undefined;
  readonly mount?: string | undefined;
  readonly setup?: ClusterSetup | undefined;
  readonly clusterPort?: string | undefined;
  readonly isLogQuoted?: boolean | undefined;
};

export function fill(text: string, names: Names): string {
  const { cluster, node, mount = "a mount", setup, clusterPort = DEFAULT_CLUSTER_PORT, isLogQuoted = false } = names;
  return tailor(text, setup)
    .replaceAll(/<log>(.*?)<\/log>/gu, isLogQuoted ? "" : "$1")
    .trim()
    .replaceAll("{port}", clusterPort)
    .replaceAll("{cluster}", cluster)
    .replaceAll("{node}", node ?? cluster)
    .replaceAll("{mount}", () => mount);
}
