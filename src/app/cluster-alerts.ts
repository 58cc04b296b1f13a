import type { Config } from "../config/schema.ts";
import type { Firing, FiringAlerts } from "../diagnosis/firing.ts";
import { abortable } from "../lib/abortable.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { silentLogger } from "../lib/logger.ts";
import { alertText } from "../slack/read-alerts.ts";
import { cleaned, readFiringAlerts } from "./firing-alerts.ts";
import type { OpenStoreOptions } from "./postgres-options.ts";
import { lateStore, type ViewStore } from "./view-store.ts";

type AlertSources = Pick<Config, "alertmanager" | "prometheus"> &
  Pick<OpenStoreOptions, "env"> & { readonly view: ViewStore };
type Placed = Firing & { readonly cluster: string | undefined };

/** All sources are asked at once, and Slack waits 2.5 s for a status. */
const WITHIN_MS = 1500;

/** A cluster's firing alerts and those about sealwatch itself, from every source that is configured. Never throws. */
export async function readClusterAlerts(sources: AlertSources, cluster: string): Promise<FiringAlerts> {
  const matchers = [`vault_cluster=${JSON.stringify(cluster)}`, 'alertname=~"Sealwatch.+"'];
  const answers = await Promise.allSettled([
    askAlertmanager(sources, matchers),
    readReceived(sources),
    askPrometheus(sources, matchers),
  ]);
  const [listed, received, evaluated] = answers.map((answer) =>
    answer.status === "fulfilled" ? answer.value : undefined,
  );
  // Alertmanager's own list is newer than what it has sent. Prometheus has no summaries, so it only adds to them.
  const told = listed ?? received ?? [];
  const isOurs = (alert: Placed): boolean =>
    alert.cluster === undefined ? alert.name.startsWith("Sealwatch") : alert.cluster === cluster;
  const added = (evaluated ?? []).filter(
    ({ name, node }) => !told.some((each) => isOurs(each) && each.name === name && each.node === node),
  );
  const distinct = new Map(
    [...told, ...added].filter(isOurs).map((alert) => [`${alert.name} ${alert.node} ${alert.summary}`, alert]),
  );
  const failed = answers.find((answer) => answer.status === "rejected");
  const isCurrent = listed !== undefined || evaluated !== undefined;
  return { firing: [...distinct.values()], unread: isCurrent ? undefined : failed && toFailure(failed.reason).message };
}

async function readReceived({ alertmanager, view }: AlertSources): Promise<readonly Placed[] | undefined> {
  if (alertmanager === undefined) return undefined;
  const reading = view(async (store) => await readFiringAlerts(store, new Map()));
  const received = await abortable(reading, AbortSignal.timeout(WITHIN_MS), lateStore);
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

async function askAlertmanager(
  { alertmanager, env }: AlertSources,
  matchers: readonly string[],
): Promise<readonly Placed[] | undefined> {
  const api = alertmanager?.api;
  if (api === undefined) return undefined;
  const { openAlertmanager } = await import("./open-alertmanager.ts");
  const client = openAlertmanager({ ...api, timeout: Math.ceil(WITHIN_MS / api.urls.length) }, { env });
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

async function askPrometheus(
  { prometheus, env }: AlertSources,
  matchers: readonly string[],
): Promise<readonly Placed[] | undefined> {
  if (prometheus === undefined) return undefined;
  const { openPrometheus } = await import("./open-prometheus.ts");
  const client = openPrometheus({ ...prometheus, timeout: WITHIN_MS }, { env }, silentLogger);
  const query = matchers.map((matcher) => `ALERTS{alertstate="firing",${matcher}}`).join(" or ");
  try {
    return (await client.query(query, new AbortController())).map(({ labels }) => fromLabels(labels));
  } finally {
    client.close();
  }
}

function fromLabels(given: Readonly<Record<string, string>>): Placed {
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
