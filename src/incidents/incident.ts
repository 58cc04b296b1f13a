import type { Condition } from "../diagnosis/evaluation/condition.ts";
import type { NodeState } from "../diagnosis/observation/node-state.ts";
import type { Timestamp } from "../lib/clock.ts";
import type { ListedRun } from "../runs/runner/ports.ts";

/** One cluster's problems, alerts and runs, from the first sign until its acute signs have ended. Never stored. */
export type Incident = {
  /** The cluster and the first sign, such as `prod-20270101T184005Z`. It still finds the incident if that grows. */
  readonly id: string;
  readonly cluster: string;
  readonly startedAt: Timestamp;
  /** When its last problem, alert or run ended. Undefined while it is `open`. */
  readonly endedAt: Timestamp | undefined;
  /**
   * - `monitoring`: all has ended, but a new sign would still belong to it.
   * - `unconfirmed`: it is over, but the cluster was not seen up afterwards.
   */
  readonly state: "open" | "monitoring" | "resolved" | "unconfirmed";
  /** Its worst state and what caused that, in one sentence without log text or a person's name. */
  readonly title: string;
  /** The worst condition that was seen; Unknown if the cluster was not watched. */
  readonly worst: Condition;
  /** The evidence from Vault's logs for what the title says. */
  readonly cause: LogText | undefined;
  /** What the diagnosis made of `cause`, in one sentence without log text. */
  readonly diagnosis?: string | undefined;
  /** Oldest first, as are the other lists. They cover the incident without a gap: unwatched time is Unknown. */
  readonly conditions: readonly ConditionPeriod[];
  readonly problems: readonly ProblemPeriod[];
  readonly alerts: readonly AlertPeriod[];
  readonly runs: readonly ListedRun[];
};

/** `to` is undefined while it lasts. */
export type Period = { readonly from: Timestamp; readonly to?: Timestamp | undefined };

export type ConditionPeriod = Period & { readonly condition: Condition };

export type ProblemPeriod = Period & {
  readonly name: string;
  readonly node?: string | undefined;
  readonly mount?: string | undefined;
  readonly isCritical: boolean;
  /** The last poll could not check it, so it may have ended. */
  readonly isUnchecked?: boolean | undefined;
  /** As the diagnosis said it then. */
  readonly says: string;
  readonly cause?: LogText | undefined;
  /** What the diagnosis made of `cause`, in fixed words such as "a full disk". */
  readonly reason?: string | undefined;
  /** False for a warning that only lasted at the same time. */
  readonly isRelated: boolean;
};

export type NodePeriod = {
  readonly from: Timestamp;
  readonly to: Timestamp;
  readonly state: Exclude<NodeState, "waiting"> | "timed-out";
};

export type NodeCourse = { readonly name: string; readonly periods: readonly NodePeriod[] };

/** The states of the cluster and its nodes from shortly before an incident until shortly after, each without a gap. */
export type Course = {
  readonly from: Timestamp;
  readonly to: Timestamp;
  readonly conditions: readonly ConditionPeriod[];
  readonly nodes: readonly NodeCourse[];
};

/** Its texts are untrusted. */
export type AlertPeriod = Period & {
  readonly name: string;
  readonly node?: string | undefined;
  /** Alertmanager's group key. */
  readonly group: string;
  /** False for a warning that only fired at the same time. */
  readonly isRelated: boolean;
};

/** UNTRUSTED (P18): one line, in which names and quotes from a log are in backticks. Show those as code. */
export type LogText = string;

/** Something that sealwatch saw happen to a cluster. The texts of `log` and `write` are `LogText`. */
export type ClusterEvent = {
  readonly at: Timestamp;
  readonly kind: "restart" | "leader" | "version" | "log" | "write";
  readonly text: string;
  readonly node?: string | undefined;
};

export type TimelineEntry = {
  readonly at: Timestamp;
  readonly kind: ClusterEvent["kind"] | "condition" | "problem" | "alert" | "run" | "decision" | "note";
  /** One sentence. Untrusted: render only its backticks, as code. */
  readonly text: string;
  readonly runId?: string;
  /** The person who did it. */
  readonly by?: string | undefined;
  /** The node that restarted or changed its version. */
  readonly node?: string | undefined;
  /** A task or a call of a run was carried out. */
  readonly isWork?: true;
};

/** What a person has written, on the incident or on one of its runs. Its text is untrusted. */
export type IncidentNote = { readonly at: Timestamp; readonly by: string; readonly text: string };

export type IncidentDetails = Incident & {
  readonly course: Course;
  /** Oldest first. */
  readonly notes: readonly IncidentNote[];
  /** Oldest first. It begins with what happened shortly before the first sign. */
  readonly timeline: readonly TimelineEntry[];
};

/** Without `withLogs`, an incident and its problems have no `cause`, and it has no `log` or `write` entry. */
export type Audience = { readonly withLogs: boolean };

/** Reads incidents from the store. It makes no request to Vault, and throws if the store fails. */
export type Incidents = {
  /** Newest first. */
  readonly list: (filter: Audience & { readonly cluster?: string | undefined }) => Promise<readonly Incident[]>;
  /** By its own id, or by the id of one of its runs. */
  readonly get: (id: string, audience: Audience) => Promise<IncidentDetails | undefined>;
  /** The recorded conditions since that time, without a gap. */
  readonly conditions: (cluster: string, since: Timestamp) => Promise<readonly ConditionPeriod[]>;
};
