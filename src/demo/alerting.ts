import { hash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import {
  demoRules,
  firingOf,
  readSamples,
  type DemoRule,
  type FiringLabelSets,
  type PageSample,
} from "./demo-rules.ts";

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

type Alert = { readonly labels: FiringLabelSets[number]; readonly startsAt: string; readonly endsAt?: string };

type AlertingState = {
  /** The firing alerts of each rule and cluster, as last sent, by fingerprint. */
  readonly groups: Map<string, ReadonlyMap<string, Alert>>;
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
      const group = `${rule.alert} ${cluster}`;
      const firing = firingOf(rule, known.samples, earlier).filter((labels) => labels["vault_cluster"] === cluster);
      if (!isSteady(known, group, JSON.stringify(firing))) continue;
      const before = known.groups.get(group) ?? new Map<string, Alert>();
      const now = new Date().toISOString();
      const current = new Map(
        firing.map((labels) => {
          const fingerprint = fingerprintOf(rule, labels);
          return [fingerprint, before.get(fingerprint) ?? { labels, startsAt: now }];
        }),
      );
      const resolved = [...before].flatMap(([key, alert]) => (current.has(key) ? [] : { ...alert, endsAt: now }));
      if (resolved.length === 0 && current.size === before.size) continue;
      const alerts = [...current.values(), ...resolved];
      await notify({ address, token, signal }, payload({ rule, cluster, address: externalUrl }, alerts));
      known.groups.set(group, current);
    }
}

function fingerprintOf({ alert }: DemoRule, labels: Alert["labels"]): string {
  return hash("sha256", JSON.stringify([alert, labels])).slice(0, 16);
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

type AlertContext = { readonly rule: DemoRule; readonly cluster: string; readonly address: string };

/** Alertmanager's webhook payload, version 4. An alert that has resolved is sent once, beside those that still fire. */
function payload(about: AlertContext, alerts: readonly Alert[]): unknown {
  const { cluster } = about;
  const groupLabels = { alertname: about.rule.alert, vault_cluster: cluster };
  return {
    version: "4",
    groupKey: `{}:{alertname="${about.rule.alert}", vault_cluster="${cluster}"}`,
    truncatedAlerts: 0,
    status: alerts.some(({ endsAt }) => endsAt === undefined) ? "firing" : "resolved",
    receiver: "sealwatch",
    groupLabels,
    commonLabels: groupLabels,
    commonAnnotations: {},
    externalURL: about.address,
    alerts: alerts.map((alert) => alertOf(about, alert)),
  };
}

function alertOf({ rule, address }: AlertContext, { labels, startsAt, endsAt }: Alert): unknown {
  const query = new URLSearchParams({ cluster: labels["vault_cluster"] ?? "", node: labels["vault_node"] ?? "" });
  return {
    status: endsAt === undefined ? "firing" : "resolved",
    labels: { ...labels, alertname: rule.alert, severity: rule.severity, runbook: rule.runbook },
    annotations: {
      summary: rule.summary(labels),
      runbook_url: `${address}/runbooks/${rule.runbook}?${query.toString()}`,
    },
    startsAt,
    endsAt: endsAt ?? "0001-01-01T00:00:00Z",
    generatorURL: address,
    fingerprint: fingerprintOf(rule, labels),
  };
}
