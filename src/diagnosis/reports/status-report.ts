import type { Timestamp } from "../../lib/clock.ts";
import type { ChargeView } from "../views/charge-view.ts";
import type { Evaluation, FoundProblem } from "../evaluation/evaluate.ts";
import { runCommand, type NextAction } from "../advice/next-action.ts";
import type { ConnectionFailure } from "../observation/observation.ts";
import { deferToRunInCharge } from "../advice/run-in-charge.ts";
import type { ClusterStatusView, NodeStatusView } from "../views/status-view.ts";
import { unreadView } from "../views/unread-view.ts";

/** `view` is for the text of `sealwatch status`, and `report` for its JSON. */
export type ClusterStatus = { readonly view: Omit<ClusterStatusView, "audit">; readonly report: StatusReport };

export function buildClusterStatus(evaluation: Evaluation, view: ClusterStatusView): ClusterStatus {
  const { audit: _audit, ...shown } = withRaftId(view, evaluation);
  return { view: shown, report: toReport(evaluation, view) };
}

/** Replaces a status that could not be read again. */
export function unknownStatus(cluster: string, at: Timestamp, why: string): ClusterStatus {
  const view = unreadView({ name: cluster }, at, why);
  const { condition, serves } = view;
  const nothing = { problems: [], next: null, unchecked: [], firing: null, upgrade: null, inCharge: null, nodes: [] };
  return { view, report: { cluster, condition, serves, unknown: [{ problem: "all", why }], ...nothing } };
}

/** A cluster in `sealwatch status --json`. Scripts read it: keys may be added, but never renamed or removed. */
export type StatusReport = {
  readonly cluster: string;
  readonly condition: ClusterStatusView["condition"];
  /** False causes exit code 1. */
  readonly serves: boolean;
  /** The most severe first. */
  readonly problems: readonly ProblemReport[];
  /** Null if nothing is wrong. */
  readonly next: (NextAction & { readonly runCommand: string }) | null;
  /** Problems that could not be checked. */
  readonly unknown: readonly { readonly problem: string; readonly why: string }[];
  /** Problems that were not checked, because their collector is off. */
  readonly unchecked: StatusReport["unknown"];
  /** The firing alerts that match no problem; null if none is known and no source of alerts could be read. */
  readonly firing: readonly AlertReport[] | null;
  /** The id of the run that is upgrading the cluster. */
  readonly upgrade: string | null;
  /** The run that is in charge of the cluster. */
  readonly inCharge: ChargeView | null;
  readonly nodes: readonly NodeReport[];
};

type AlertReport = Readonly<Record<"severity" | "node" | "summary" | "runbook", string | null>> & {
  readonly alert: string;
  readonly since: number | null;
};

type ProblemReport = {
  readonly problem: string;
  readonly severity: FoundProblem["severity"];
  /** Null: the whole cluster. */
  readonly node: string | null;
  /** Set only for a problem of a mount. */
  readonly mount?: string;
  readonly says: string;
  readonly detail: string | null;
  readonly since: number;
  readonly helps: string;
  readonly forbids: FoundProblem["forbids"];
  readonly runbook: string | null;
};

export type NodeReport = {
  readonly node: string;
  readonly state: NodeStatusView["state"];
  /** Why the node is `unreachable`. */
  readonly contact: ConnectionFailure | "answers";
  readonly version: string;
  readonly detail: string;
};

export function toReport(evaluation: Evaluation, view: ClusterStatusView): StatusReport {
  const { cluster, problems, unknown } = deferToRunInCharge(evaluation);
  return {
    cluster,
    condition: view.condition,
    serves: view.serves,
    problems: problems.map(({ name, severity, node, mount, says, detail, since, helps, forbids, runbook }, index) => ({
      problem: name,
      severity,
      node: node ?? null,
      ...(mount !== undefined && { mount }),
      says,
      detail: detail ?? null,
      since,
      helps: view.problems[index]?.helps ?? helps,
      forbids,
      runbook: runbook ?? null,
    })),
    next: view.next ? { ...view.next, runCommand: runCommand(view.next) } : null,
    unknown: unknown.map(({ name, why }) => ({ problem: name, why })),
    unchecked: (evaluation.unchecked ?? []).map(({ name, why }) => ({ problem: name, why })),
    firing: alertReports(evaluation, view),
    upgrade: evaluation.operations?.upgrade?.run ?? null,
    inCharge: view.inCharge ?? null,
    nodes: view.nodes.map(toNodeReport),
  };
}

function alertReports({ alerts }: Evaluation, { firing = [] }: ClusterStatusView): StatusReport["firing"] {
  if (firing.length === 0 && (alerts === undefined || alerts.isOff === true || alerts.unread !== undefined))
    return null;
  return firing.map(({ name: alert, severity = null, node = null, summary = null, runbook = null, since = null }) => ({
    alert,
    severity,
    node,
    summary,
    runbook,
    since,
  }));
}

function toNodeReport({ name: node, state, contact, version, detail }: NodeStatusView): NodeReport {
  return { node, state, contact: contact ?? "answers", version, detail };
}

/** Behind one address, the other nodes are named by their raft ids. */
function withRaftId(view: ClusterStatusView, { members, topology: { entry } }: Evaluation): ClusterStatusView {
  const own = members?.value.find(({ id, node }) => entry !== undefined && node === entry.name && id !== node);
  const nodes = view.nodes.map((node) =>
    node.name === own?.node
      ? { ...node, name: own.id, detail: `${node.detail} (also called ${node.name})`.trim() }
      : node,
  );
  return { ...view, nodes };
}
