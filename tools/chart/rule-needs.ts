import { selectorOf, type Rule } from "../../src/alerting/rule-files.ts";
import { needsOf } from "../../src/app/rule-needs.ts";
import { DEFAULT_COLLECTORS } from "../../src/config/sections/exporter.ts";

/** Writes `files/rule-needs.json`: what each alert needs to fire, and the recording rules that it reads. */
export function ruleNeedsData(rules: readonly Rule[]): string {
  const alerts = rules.map((rule) => {
    const entry = { needs: needsOf(rule), records: rule.records.map(selectorOf) };
    return `    ${JSON.stringify(rule.alert)}: ${JSON.stringify(entry)}`;
  });
  return `{\n  "defaultCollectors": ${JSON.stringify(DEFAULT_COLLECTORS)},\n  "alerts": {\n${alerts.join(",\n")}\n  }\n}\n`;
}
