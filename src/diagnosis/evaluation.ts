import type { Timestamp } from "../lib/clock.ts";
import type { ClientSide } from "./clients/expiring.ts";
import type { UnknownReason } from "./fact.ts";
import type { Facts } from "./facts/index.ts";
import type { FiringAlerts } from "./firing.ts";
import type { Lead } from "./lead.ts";
import type { NodeView } from "./observation.ts";
import type { Problem, Remedy, Seen } from "./problem.ts";
import type { RaftHistory } from "./raft-history.ts";
import type { Topology } from "./topology.ts";

/** A problem that is present, with the sentences that every interface shows. */
export type FoundProblem = Pick<Problem, "name" | "severity" | "traits" | "alert" | "runbook"> & {
  /** Undefined if it concerns the whole cluster. */
  readonly node: string | undefined;
  readonly mount?: string;
  readonly since: Timestamp;
  /** It has lasted longer than a healthy cluster can look like this. */
  readonly isSettled: boolean;
  readonly says: string;
  readonly helps: string;
  readonly detail: string | undefined;
  /** The remedies that would do harm now, each with the reason. */
  readonly forbids: readonly { readonly remedy: Remedy; readonly why: string }[];
  readonly forbidsAt?: Problem["forbidsAt"];
  /** The nodes that another problem's cure stops in spite of this one's ban on restarts. */
  readonly exempt?: readonly string[];
  /** `helps` lacks a remedy that it usually orders, and says why. */
  readonly isWithheld?: true;
  /** The problem's usual sentences, if this occurrence has its own. */
  readonly general?: Pick<Problem, "says" | "helps">;
  /** A consequence of a seal on purpose. Its alert still fires. */
  readonly isIntended?: true;
};

/** What is wrong with a cluster, and what could not be determined. */
export type Evaluation = {
  readonly cluster: string;
  readonly at: Timestamp;
  readonly nodes: readonly NodeView[];
  readonly lead: Lead;
  readonly topology: Topology;
  /** Raft's members as a leader last reported them. Without a leader, HashiCorp's Vault does not report them. */
  readonly members: Seen["last"]["members"];
  readonly raftHistory?: RaftHistory;
  /** The worst first. */
  readonly problems: readonly FoundProblem[];
  /** Problems that are only a consequence of one in `problems`. */
  readonly consequences: readonly FoundProblem[];
  /** Problems that can be neither confirmed nor ruled out, each with the reason. */
  readonly unknown: readonly UnknownProblem[];
  /** Problems that were not checked, because their collector is off. */
  readonly unchecked?: readonly UnknownProblem[];
  /** What people are doing to the cluster through sealwatch. */
  readonly operations?: Facts["operations"] | undefined;
  /** Only in polls that show the cluster's status to people. */
  readonly alerts?: FiringAlerts;
  readonly clients?: ClientSide;
  readonly auditing?: Seen["facts"]["auditing"];
  readonly namespaces?: Seen["facts"]["namespaces"];
  readonly outcomes?: Seen["facts"]["outcomes"];
  readonly processes?: Seen["facts"]["processes"];
};

export type UnknownProblem = {
  readonly name: string;
  readonly why: string;
  readonly reason: UnknownReason;
};
