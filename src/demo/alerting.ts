import { setTimeout as delay } from "node:timers/promises";
import { demoRules, readSamples, type DemoRule, type FiringLabelSets, type PageSample } from "./demo-rules.ts";

type AlertingOptions = {
  /** sealwatch's address. */
  readonly address: string;
  /** The base of the alerts' links; default: `address`. */
  readonly externalUrl?: string;
  /** The webhook's bearer token. */
  readonly token: string;
  readonly everyMs: number;
};

/** Stands in for Prometheus and Alertmanager in the demo: polls the metrics page and reports changes to the webhook. */
export type Alerting = AsyncDisposable & {
  /** Those of the last scrape. */
  readonly samples: () => readonly PageSample[];
};

/** The last notification for each alert in each cluster, and the last scrape. */
type AlertingState = {
  readonly groups: Map<string, { readonly startsAt: string; readonly serialized: string }>;
  /** What each rule gave in the latest scrapes. */
  readonly results: Map<string, readonly string[]>;
  samples: readonly PageSample[];
};

/** On a busy machine a scrape times out now and then. An alert that resolved for that would void a gate's approvals. */
const STEADY_SCRAPES = 3;

/** A failed scrape or notification is retried at the next poll. */
export function startAlerting(options: AlertingOptions): Alerting {
  const stopped = new AbortController();
  const known: AlertingState = { groups: new Map(), results: new Map(), samples: [] };
  const loop = (async () => {
    while (!stopped.signal.aborted) {
      await poll(options, known, stopped.signal).catch(() => undefined);
      await delay(options.everyMs, undefined, { signal: stopped.signal }).catch(() => undefined);
    }
  })();
  return {
    samples: () => known.samples,
    [Symbol.asyncDispose]: async () => {
      stopped.abort();
      await loop;
    },
  };
}

async function poll(
  { address, externalUrl = address, token }: AlertingOptions,
  known: AlertingState,
  signal: AbortSignal,
): Promise<void> {
  // A frozen node takes a scrape's whole time, and the demo should not.
  const page = await fetch(`${address}/metrics`, { signal, headers: { "X-Prometheus-Scrape-Timeout-Seconds": "4" } });
  // An error page has no samples, so every alert would look resolved.
  if (!page.ok) throw new Error(`the page of metrics answered ${page.status}`);
  const earlier = known.samples;
  known.samples = readSamples(await page.text());
  const clusters = new Set(known.samples.flatMap(({ labels }) => labels["vault_cluster"] ?? []));
  for (const rule of demoRules)
    for (const cluster of clusters) {
      const firing = rule.firing(known.samples, earlier).filter((labels) => labels["vault_cluster"] === cluster);
      const serialized = JSON.stringify(firing);
      if (!isSteady(known, `${rule.alert} ${cluster}`, serialized)) continue;
      const before = known.groups.get(`${rule.alert} ${cluster}`);
      if (serialized === (before?.serialized ?? "[]")) continue;
      const startsAt = before === undefined || before.serialized === "[]" ? new Date().toISOString() : before.startsAt;
      const gone = firing.length === 0 ? (JSON.parse(before?.serialized ?? "[]") as FiringLabelSets) : [];
      await notify({ address, token, signal }, payload({ rule, address: externalUrl, startsAt }, firing, gone));
      known.groups.set(`${rule.alert} ${cluster}`, { startsAt, serialized });
    }
}

/** Records a result, and says whether the scrapes before had the same. */
function isSteady({ results }: AlertingState, group: string, result: string): boolean {
  const latest = [...(results.get(group) ?? []), result].slice(-STEADY_SCRAPES);
  results.set(group, latest);
  return latest.filter((each) => each === result).length === STEADY_SCRAPES;
}

async function notify(
  { address, token, signal }: { address: string; token: string; signal: AbortSignal },
  body: unknown,
): Promise<void> {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const response = await fetch(`${address}/alertmanager`, {
    method: "POST",
    headers,
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(`the webhook answered ${response.status}`);
}

type AlertContext = { readonly rule: DemoRule; readonly address: string; readonly startsAt: string };

/** Alertmanager's webhook payload, version 4. */
function payload(about: AlertContext, firing: FiringLabelSets, gone: FiringLabelSets): unknown {
  const alerts = [
    ...firing.map((labels) => alertOf(about, labels, "firing")),
    ...gone.map((labels) => alertOf(about, labels, "resolved")),
  ];
  const cluster = (firing[0] ?? gone[0])?.["vault_cluster"] ?? "";
  const groupLabels = { alertname: about.rule.alert, vault_cluster: cluster };
  return {
    version: "4",
    groupKey: `{}:{alertname="${about.rule.alert}", vault_cluster="${cluster}"}`,
    truncatedAlerts: 0,
    status: firing.length > 0 ? "firing" : "resolved",
    receiver: "sealwatch",
    groupLabels,
    commonLabels: groupLabels,
    commonAnnotations: {},
    externalURL: about.address,
    alerts,
  };
}

function alertOf(
  { rule, address, startsAt }: AlertContext,
  labels: Readonly<Record<string, string>>,
  status: "firing" | "resolved",
): unknown {
  const query = new URLSearchParams({ cluster: labels["vault_cluster"] ?? "", node: labels["vault_node"] ?? "" });
  return {
    status,
    labels: { ...labels, alertname: rule.alert, severity: rule.severity, runbook: rule.runbook },
    annotations: {
      summary: rule.summary(labels),
      runbook_url: `${address}/runbooks/${rule.runbook}?${query.toString()}`,
    },
    startsAt,
    endsAt: status === "resolved" ? new Date().toISOString() : "0001-01-01T00:00:00Z",
    generatorURL: address,
    fingerprint: `${rule.alert}-${labels["vault_node"] ?? "cluster"}`,
  };
}
