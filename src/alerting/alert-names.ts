import { z } from "zod";
import type { PrometheusClient } from "./prometheus.ts";
import { shippedRuleFiles } from "./rule-files.ts";

const RuleGroups = z.object({
  groups: z.array(z.object({ rules: z.array(z.object({ name: z.string(), type: z.string() })) })),
});

/**
 * The names of the alerts that sealwatch ships and, with a Prometheus that responds, of a team's own rules. It closes
 * the client.
 */
export async function readAlertNames(prometheus: PrometheusClient | undefined): Promise<readonly string[]> {
  const [files, loaded] = await Promise.all([
    shippedRuleFiles(),
    prometheus
      ?.read("rules?type=alert&exclude_alerts=true", RuleGroups)
      .catch(() => undefined)
      .finally(prometheus.close),
  ]);
  // Parsing the YAML of all rules would keep a person waiting.
  const shipped = files.flatMap(({ text }) => [...text.matchAll(/^ *- alert: (\w+)$/gmu)].map(([, name = ""]) => name));
  const own = (loaded?.groups ?? []).flatMap(({ rules }) => rules.filter(({ type }) => type === "alerting"));
  return [...new Set([...shipped, ...own.map(({ name }) => name)])];
}
