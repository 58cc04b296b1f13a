import { fromLabels, mergeAlerts, type ClusterAlert } from "../alerting/cluster-alerts.ts";
import { cleaned, readFiringAlerts } from "../alerting/firing-alerts.ts";
import { alertText } from "../alerting/records/read-alerts.ts";
import type { Config } from "../config/schema.ts";
import type { FiringAlerts } from "../diagnosis/evaluation/firing.ts";
import { abortable } from "../lib/deadline.ts";
import { FailureError } from "../lib/failure.ts";
import { silentLogger } from "../lib/logger.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import type { OpenStoreOptions } from "./postgres-options.ts";
import { lateStore, type ViewStore } from "./view-store.ts";

type AlertSources = Pick<Config, "alertmanager" | "prometheus"> &
  Pick<OpenStoreOptions, "env"> & { readonly view: ViewStore };

/** All sources are queried in parallel, and Slack waits 2.5 s for a status. */
const TIMEOUT_MS = 1500;

/** A cluster's firing alerts and those about sealwatch itself, from every source that is configured. Never throws. */
export async function readClusterAlerts(sources: AlertSources, cluster: string): Promise<FiringAlerts> {
  const matchers = [`vault_cluster=${JSON.stringify(cluster)}`, 'alertname=~"Sealwatch.+"'];
  const results = await Promise.allSettled([
    queryAlertmanager(sources, matchers),
    readReceived(sources),
    queryPrometheus(sources, matchers),
  ]);
  return mergeAlerts(results, cluster);
}

async function readReceived({ alertmanager, view }: AlertSources): Promise<readonly ClusterAlert[] | undefined> {
  if (alertmanager === undefined) return undefined;
  const reading = view(async (store) => await readFiringAlerts(store, new Map()));
  const received = await abortable(reading, timeoutSignal(TIMEOUT_MS), lateStore);
  if (received === undefined) throw new FailureError({ reason: "not-found", retryable: false, message: NO_STORE });
  return received.map(({ name, severity, cluster, node, summary, runbook, since, mayHaveEnded }) => ({
    name,
    severity,
    cluster,
    node,
    summary,
    runbook,
    since,
    mayHaveEnded,
  }));
}

const NO_STORE =
  "cannot read the received alerts: the server's store is not on this machine; configure alertmanager.api or prometheus";

async function queryAlertmanager(
  { alertmanager, env }: AlertSources,
  matchers: readonly string[],
): Promise<readonly ClusterAlert[] | undefined> {
  const api = alertmanager?.api;
  if (api === undefined) return undefined;
  const { openAlertmanager } = await import("./open-alertmanager.ts");
  const client = openAlertmanager({ ...api, timeout: Math.ceil(TIMEOUT_MS / api.urls.length) }, { env });
  try {
    const alerts = (await Promise.all(matchers.map(client.alerts))).flat();
    return alerts.map(({ labels, annotations, startsAt }) => ({
      ...fromLabels(labels),
      summary: alertText(cleaned(annotations), "summary"),
      since: startsAt,
    }));
  } finally {
    client.close();
  }
}

async function queryPrometheus(
  { prometheus, env }: AlertSources,
  matchers: readonly string[],
): Promise<readonly ClusterAlert[] | undefined> {
  if (prometheus === undefined) return undefined;
  const { openPrometheus } = await import("./open-prometheus.ts");
  const client = openPrometheus({ ...prometheus, timeout: TIMEOUT_MS }, { env }, silentLogger);
  const query = matchers.map((matcher) => `ALERTS{alertstate="firing",${matcher}}`).join(" or ");
  try {
    return (await client.query(query, new AbortController())).map(({ labels }) => fromLabels(labels));
  } finally {
    client.close();
  }
}
