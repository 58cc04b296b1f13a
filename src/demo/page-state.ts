import { readFiringAlerts } from "../alerting/firing-alerts.ts";
import type { ReadyApp } from "../app/app.ts";
import { viewRun } from "../runs/engine/view.ts";
import type { Alerting } from "./alerting.ts";

/** The metrics that the demo's faults move. */
const SHOWN_METRICS = /^sealwatch_(?:node_sealed|cluster_active_nodes|raft_margin|leases|kms_healthy|problem)$/u;

/** The state that the demo's page renders: all of it was read from sealwatch, and none from the faults themselves. */
export async function readPageState({ core }: ReadyApp, alerting: Alerting): Promise<object> {
  const samples = alerting.samples();
  const nodes = samples.filter(({ name, value }) => name === "sealwatch_node_state" && value === 1);
  const runs = await core.runs.list({ limit: 20 });
  return {
    nodes: nodes.map(({ labels }) => ({
      cluster: labels["vault_cluster"],
      name: labels["vault_node"],
      state: labels["state"],
    })),
    metrics: samples.filter(
      ({ name, value }) => SHOWN_METRICS.test(name) && (name !== "sealwatch_problem" || value === 1),
    ),
    alerts: await readFiringAlerts(core.store, new Map()),
    runs: runs.map(({ run }) => ({
      id: run.id,
      isOpen: run.status === "open",
      runbook: run.runbook.id,
      state: viewRun(run).state,
      approvals: run.gates.at(-1)?.gate.votes.length,
    })),
  };
}
