import type { FiringAlertSummary, FiringAlerts } from "../diagnosis/evaluation/firing.ts";
import { toFailure } from "../lib/failure.ts";
import { cleaned } from "./firing-alerts.ts";
import { alertText } from "./records/read-alerts.ts";

export type ClusterAlert = FiringAlertSummary & { readonly cluster: string | undefined };

/** Undefined if the source is not configured. */
type SourceResult = PromiseSettledResult<readonly ClusterAlert[] | undefined>;

/** Merges the sources' results into one list: a cluster's alerts and those about sealwatch itself. */
export function mergeAlerts(
  results: readonly [listed: SourceResult, received: SourceResult, evaluated: SourceResult],
  cluster: string,
): FiringAlerts {
  const [listed, received, evaluated] = results.map((result) =>
    result.status === "fulfilled" ? result.value : undefined,
  );
  // Alertmanager's API is more current than its past notifications. Prometheus' alerts have no summaries, so they are
  // added only if Alertmanager does not have them.
  const fromAlertmanager = listed ?? received ?? [];
  const isOurs = (alert: ClusterAlert): boolean =>
    alert.cluster === undefined ? alert.name.startsWith("Sealwatch") : alert.cluster === cluster;
  const added = (evaluated ?? []).filter(
    ({ name, node }) => !fromAlertmanager.some((each) => isOurs(each) && each.name === name && each.node === node),
  );
  const distinct = new Map(
    [...fromAlertmanager, ...added]
      .filter(isOurs)
      .map((alert) => [`${alert.name} ${alert.node} ${alert.summary}`, alert]),
  );
  const failed = results.find((result) => result.status === "rejected");
  const isCurrent = listed !== undefined || evaluated !== undefined;
  return { firing: [...distinct.values()], unread: isCurrent ? undefined : failed && toFailure(failed.reason).message };
}

export function fromLabels(given: Readonly<Record<string, string>>): ClusterAlert {
  const labels = cleaned(given);
  return {
    name: alertText(labels, "alertname") ?? "An alert without a name",
    severity: alertText(labels, "severity"),
    cluster: alertText(labels, "vault_cluster"),
    node: alertText(labels, "vault_node"),
    runbook: alertText(labels, "runbook"),
    summary: undefined,
    since: undefined,
  };
}
