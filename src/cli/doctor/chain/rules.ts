import type { Series } from "../../../actions/services.ts";
import { rulesOf, shippedRuleFiles, THRESHOLD_RECORD, type Rule } from "../../../alerting/rule-files.ts";
import { canFire } from "../../../app/rule-needs.ts";
import type { Config } from "../../../config/schema.ts";
import { ALERT_THRESHOLDS, thresholdsOfCluster } from "../../../vocabulary/alert-thresholds.ts";
import { ok, problem, someOf, warning, type Verdict } from "../../verdict.ts";

/** An alert rule or a recording rule, as Prometheus lists it. */
type LoadedRule = { readonly name: string; readonly lastError: string };

/** The thresholds that the loaded rules apply. */
export const THRESHOLDS_QUERY = `max by (vault_cluster, name) (${THRESHOLD_RECORD})`;

export const ELSEWHERE = "rules not checked: this server lists none of sealwatch's, and another may evaluate them";

const REPLACE = "replace its rule file with the output of `sealwatch alerts`, or upgrade the chart's release";

/** `isEvaluator` says that this server is sure to be the one that evaluates the rules. */
export async function evaluateRules(
  listed: readonly LoadedRule[],
  config: Config,
  isEvaluator: boolean,
): Promise<Verdict> {
  const shipped = (await shippedRuleFiles()).flatMap(rulesOf);
  const ours = new Set(shipped.flatMap(namesOf));
  const loaded = listed.filter(({ name }) => ours.has(name));
  if (loaded.length === 0 && !isEvaluator) return ok(ELSEWHERE);
  if (loaded.length === 0) {
    const fix = "add the output of `sealwatch alerts` to its rule_files, or set prometheusRule.enabled in the chart";
    return (config.alertmanager === undefined ? warning : problem)("it has none of sealwatch's alert rules", fix);
  }
  const failing = loaded.filter(({ lastError }) => lastError !== "");
  if (failing.length > 0)
    return problem(
      `it cannot evaluate ${someOf(failing.map(({ name }) => name))}: ${failing[0]?.lastError}`,
      "see its page /rules; these alerts cannot fire",
    );
  const needed = shipped.filter((rule) => canFire(rule, config));
  const has = new Set(loaded.map(({ name }) => name));
  const missing = needed.map(({ alert }) => alert).filter((alert) => !has.has(alert));
  if (missing.length > 0)
    return warning(
      `it lacks ${missing.length} of the ${needed.length} alert rules that this configuration needs: ${someOf(missing)}`,
      `unless you have turned them off on purpose, ${REPLACE}`,
    );
  const unrecorded = [...new Set(needed.flatMap(namesOf))].filter((name) => !has.has(name));
  if (unrecorded.length > 0)
    return warning(`its rules are not those of this version, because it lacks ${someOf(unrecorded)}`, REPLACE);
  return ok(`it has all ${needed.length} alert rules that this configuration needs`);
}

function namesOf({ alert, records }: Rule): readonly string[] {
  return [alert, ...records.map(({ record }) => record)];
}

/** Compares the result of `THRESHOLDS_QUERY` with the configuration. A series without a cluster is that of all. */
export function evaluateThresholds(applied: readonly Series[], config: Config, clusters: readonly string[]): Verdict[] {
  const differing = applied.flatMap(({ labels: { vault_cluster: cluster = "", name = "" }, points }) => {
    if (!Object.hasOwn(ALERT_THRESHOLDS, name) || (cluster !== "" && !clusters.includes(cluster))) return [];
    const value = points[0]?.[1];
    const configured = thresholdsOfCluster(config, cluster)[name as keyof typeof ALERT_THRESHOLDS];
    return value === configured ? [] : [`${name}${cluster && ` of ${cluster}`} is ${value}, not ${configured}`];
  });
  if (differing.length === 0) return [];
  return [
    warning(
      `its rules use other thresholds than the configuration: ${someOf(differing)}`,
      "move each number from `sealwatch alerts --set` or prometheusRule.thresholds to `thresholds`; if you have just edited the configuration, reload sealwatch and wait for a scrape",
    ),
  ];
}
