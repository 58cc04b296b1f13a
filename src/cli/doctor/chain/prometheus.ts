import { z } from "zod";
import { createPrometheusClient, type PrometheusClient } from "../../../alerting/prometheus.ts";
import { systemClock } from "../../../app/system.ts";
import type { Config } from "../../../config/schema.ts";
import { isTimeout, toFailure, type Failure } from "../../../lib/failure.ts";
import { plain } from "../../../lib/plain-text.ts";
import { redact } from "../../../lib/secret.ts";
import type { Env } from "../../settings.ts";
import { failed, notChecked, ok, problem, someOf, warning, type Verdict } from "../../verdict.ts";
import { ELSEWHERE, evaluateRules, evaluateThresholds, THRESHOLDS_QUERY } from "./rules.ts";

/** A shared Prometheus lists thousands of targets and rules. */
const MAX_BYTES = 32 * 1024 * 1024;
const LONGEST_MS = 8000;

/** After a start or a reload, Prometheus needs some seconds to find its targets and Alertmanagers. */
const SETTLING_MS = 20_000;
const AGAIN = "run doctor again in a moment";

const Shown = z
  .string()
  .default("")
  .transform((text) => redact(plain(text)).slice(0, 300));

const Target = z.object({ scrapePool: Shown, scrapeUrl: z.string(), health: z.string(), lastError: Shown });
const Targets = z.object({ activeTargets: z.array(Target) });
const Rules = z
  .object({
    groups: z.array(z.object({ rules: z.array(z.object({ name: z.string(), lastError: Shown })) })).nullable(),
  })
  .transform(({ groups }) => (groups ?? []).flatMap(({ rules }) => rules));
const Alertmanagers = z.object({ activeAlertmanagers: z.array(z.object({ url: z.string() })) });
const Runtime = z.object({ lastConfigTime: z.string().transform(Date.parse) });

type Options = { readonly env: Env; readonly clusters: readonly string[] };

/** Checks that Prometheus responds, scrapes sealwatch, has its rules and thresholds, and sends to an Alertmanager. */
export async function checkPrometheus(config: Config, { env, clusters }: Options): Promise<readonly Verdict[]> {
  const { prometheus } = config;
  if (prometheus === undefined) return [];
  const timeoutMs = Math.min(prometheus.timeout, LONGEST_MS);
  const client = createPrometheusClient({ ...prometheus, timeoutMs, maxBytes: MAX_BYTES, environment: { env } });
  try {
    const series = await client.query("count by (vault_cluster) (sealwatch_collector_success)", new AbortController());
    const seen = series.map(({ labels }) => labels["vault_cluster"] ?? "");
    const skipped: Failure[] = [];
    const skip = (error: unknown): undefined => void skipped.push(toFailure(error));
    // Thanos, Mimir and VictoriaMetrics lack some of these.
    const [runtime, sending, rules, targets, applied] = await Promise.all([
      client.read("status/runtimeinfo", Runtime).catch(skip),
      client.read("alertmanagers", Alertmanagers).catch(skip),
      client.read("rules?exclude_alerts=true", Rules).catch((error: unknown) => toFailure(error)),
      seen.length === 0 ? readOurTargets(client, config) : [],
      client.query(THRESHOLDS_QUERY, new AbortController()),
    ]);
    const isSettling = hasJustLoaded(runtime);
    const isAlerting = config.alertmanager !== undefined;
    // Only a server that sends alerts itself is sure to be the one that evaluates the rules.
    const isEvaluator = sending !== undefined && runtime !== undefined;
    const scrape = seen.length === 0 ? evaluateTargets(targets, isSettling) : evaluateClusters(seen, clusters);
    const timeout = skipped.find(isTimeout);
    if (timeout !== undefined) return [scrape, notChecked("rules and Alertmanagers", timeout)];
    const loaded = "reason" in rules ? evaluateUnlisted(rules) : await evaluateRules(rules, config, isEvaluator);
    // Right after a start, the scrape's finding already says to wait.
    const isReported = isSettling && scrape.level !== "ok" && sending?.activeAlertmanagers.length === 0;
    return [
      scrape,
      loaded,
      ...evaluateThresholds(applied, config, clusters),
      ...(isAlerting && isEvaluator && !isReported ? [evaluateAlertmanagers(sending, isSettling)] : []),
    ];
  } catch (error) {
    return [failed(error, "check the section prometheus")];
  }
}

function hasJustLoaded(runtime: z.infer<typeof Runtime> | undefined): boolean {
  return runtime !== undefined && systemClock.now() - runtime.lastConfigTime < SETTLING_MS;
}

function evaluateClusters(seen: readonly string[], clusters: readonly string[]): Verdict {
  const missing = clusters.filter((name) => !seen.includes(name));
  if (missing.length === 0) return ok(`it scrapes sealwatch, and has the metrics of ${someOf(clusters)}`);
  return problem(
    `it has sealwatch's metrics of ${someOf(seen)}, but none of ${someOf(missing)}`,
    "scrape the sealwatch that has this configuration, and reload that if the cluster is new",
  );
}

/** Ours are known by the name of their job, or by their port. Undefined if the server does not list its targets. */
async function readOurTargets(
  client: PrometheusClient,
  { listen, externalUrl = "" }: Config,
): Promise<readonly z.infer<typeof Target>[] | undefined> {
  const listed = await client.read("targets?state=active", Targets).catch(() => undefined);
  return listed?.activeTargets.filter(({ scrapePool, scrapeUrl }) => {
    const { host = "", port = "" } = URL.parse(scrapeUrl) ?? {};
    return (
      /sealwatch/iu.test(scrapePool + host) || listen.endsWith(`:${port}`) || host === URL.parse(externalUrl)?.host
    );
  });
}

function evaluateTargets(targets: readonly z.infer<typeof Target>[] | undefined, isSettling: boolean): Verdict {
  const [target] = [...(targets ?? []).filter(({ health }) => health === "down"), ...(targets ?? [])];
  if (target === undefined && isSettling)
    return warning("it has just loaded its configuration, and has no target yet", AGAIN);
  if (target === undefined)
    return problem(
      `it has no metrics of sealwatch${targets === undefined ? "" : ", and no target for it"}`,
      "add the scrape job of alerts/prometheus.example.yaml, or set serviceMonitor.enabled in the chart",
    );
  const where = `${URL.parse(target.scrapeUrl)?.host} (job ${target.scrapePool})`;
  if (target.health === "down")
    return problem(
      `its scrape of ${where} fails: ${target.lastError}`,
      "check that `sealwatch serve` runs, and that the job's address and login fit it",
    );
  if (target.health !== "up") return warning(`it has not scraped ${where} yet`, AGAIN);
  return problem(
    `it scrapes ${where}, but has no sealwatch_collector_success`,
    "check the job's address, metrics_path and metric_relabel_configs",
  );
}

function evaluateUnlisted({ reason, message }: Failure): Verdict {
  if (isTimeout({ reason })) return notChecked("rules", { message });
  return reason === "not-found"
    ? ok(ELSEWHERE)
    : warning(`rules not checked: ${message}`, "let sealwatch read /api/v1/rules");
}

function evaluateAlertmanagers({ activeAlertmanagers }: z.infer<typeof Alertmanagers>, isSettling: boolean): Verdict {
  const hosts = activeAlertmanagers.flatMap(({ url }) => URL.parse(url)?.host ?? []);
  if (hosts.length > 0) return ok(`it is set to send alerts to ${someOf(hosts)}`);
  if (isSettling) return warning("it has just loaded its configuration, and has no Alertmanager yet", AGAIN);
  return problem("it sends its alerts to no Alertmanager", "list every Alertmanager under alerting.alertmanagers");
}
