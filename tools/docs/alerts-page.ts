import type { Rule, Severity } from "../../src/alerting/rule-files.ts";
import { stripTemplate } from "../../src/alerting/strip-template.ts";
import { THRESHOLDS } from "../../src/vocabulary/alert-thresholds.ts";
import { generatedNote, markdownTable } from "./markdown.ts";

const SECTIONS: readonly (readonly [Severity, string])[] = [
  ["critical", "Pages: `severity: critical`"],
  ["warning", "Tickets: `severity: warning`"],
  ["info", "For information: `severity: info`"],
];

/** Writes `docs/reference/alerts.md`: every alert and threshold, and how to change them. */
export function alertsPage(rules: readonly Rule[]): string {
  const sorted = rules.toSorted((left, right) => (left.alert < right.alert ? -1 : 1));
  const sections = SECTIONS.flatMap(([severity, title]) => {
    const rows = sorted.filter(({ labels }) => labels.severity === severity).map(alertRow);
    return rows.length === 0
      ? []
      : [`## ${title}\n\n${markdownTable(["alert", "for", "runbook", "what it means"], rows)}`];
  });
  return `${generatedNote("alerts/")}

# Alerts

The ${rules.length} alerts of [alerts/](../../alerts/). [Alerting](../alerting.md) says how to load and route them, and [the test results](../development/test-results.md) which of them fired on real servers at one commit. The comment above a rule gives the reason for its shape and its threshold.

${sections.join("\n\n")}

## Thresholds

[Set a threshold in \`sealwatch.yaml\`](../alerting.md#thresholds), for all clusters or for one. A threshold without an alert in this table is applied by the diagnosis, and \`--set\` cannot change it.

${markdownTable(["threshold", "default", "what it is", "alert"], thresholdRows(sorted))}

## Changing them

\`sealwatch alerts\` prints the rules as one file, with your changes. Run the same command after an upgrade: it stands in the file's first line. The links begin with \`--url\`, or else with the configuration's \`externalUrl\`. Prometheus' external label \`sealwatch_url\` wins over both.

\`\`\`sh
sealwatch alerts --set VaultNodeSealed.for=5m > sealwatch.rules.yaml
sealwatch alerts --set VaultNodeSealed.severity=warning --set VaultKeyringOld.enabled=false --out rules
sealwatch alerts --list
\`\`\`

The chart takes the same changes as values:

\`\`\`yaml
prometheusRule:
  enabled: true
  alerts:
    VaultNodeSealed: { for: 5m, severity: warning }
    VaultKeyringOld: { enabled: false }
\`\`\`

Both refuse a name that they do not know. \`--set leases=80000\` and the chart's \`prometheusRule.thresholds\` fix a threshold in the rules, for every cluster. \`status\`, the dashboards and the runbooks do not follow such a number, so \`doctor\` warns if it differs from the configuration. If you lower an alert's severity, check the inhibitions that name it, or a ticket may hide a page.

To see alerts fire on a test cluster, \`--speed 60\` divides every \`for\`, range and offset by 60. A \`for\` stays at least 1 s and a range 10 s, so scrape every second or two.
`;
}

function alertRow({ alert, for: wait, labels, annotations }: Rule): readonly string[] {
  const runbooks = (labels.runbook ?? "").split(/\{\{.*?\}\}/u).filter((id) => id !== "");
  return [
    `\`${alert}\``,
    wait,
    runbooks.join(" or "),
    stripTemplate(`${annotations.summary} ${annotations.description}`),
  ];
}

function thresholdRows(rules: readonly Rule[]): readonly (readonly string[])[] {
  return Object.entries(THRESHOLDS).map(([name, [value, help]]) => {
    const readers = rules.filter(({ thresholds }) => thresholds.some((threshold) => threshold.name === name));
    return [`\`${name}\``, String(value), help, readers.map(({ alert }) => `\`${alert}\``).join(", ")];
  });
}
