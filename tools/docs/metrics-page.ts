import type { MetricsSection } from "../../src/app/metric-sections.ts";
import type { Collector } from "../../src/exporter/collector.ts";
import { generatedNote, inCode, markdownTable } from "./markdown.ts";

/** Writes `docs/reference/metrics.md`: every family of every collector, and every other. */
export function metricsPage(collectors: readonly Collector[], others: readonly MetricsSection[]): string {
  const sections: readonly MetricsSection[] = [
    ...collectors.map(({ name, help, policy, families }) => ({
      title: `\`${name}\``,
      help: `${help} ${policy.length === 0 ? "Needs no token." : "Needs a token."}`,
      families: families.map((family) => ({ ...family, labels: withCluster(family.labels) })),
    })),
    ...others,
  ];
  return `${generatedNote("src/exporter")}

# Metrics

A collector's metrics have the prefix \`sealwatch_\` and the label \`vault_cluster\`; those about one node also have
\`vault_node\`. An unknown value has no sample, and the metric's help says when that happens. \`sealwatch_node_state\`,
\`sealwatch_node_up\`, \`sealwatch_cluster_expected_nodes\` and \`sealwatch_collector_success\` always have samples, so you
can alert on the absence of the others.

${sections.map(sectionText).join("\n\n")}
`;
}

function sectionText({ title, help, families }: MetricsSection): string {
  const rows = families.map(({ name, type, labels, help: says }) => [`\`${name}\``, type, inCode(labels), says]);
  return `## ${title}

${help}

${markdownTable(["metric", "type", "labels", "what it says"], rows)}`;
}

function withCluster(labels: readonly string[]): readonly string[] {
  return ["vault_cluster", ...labels.filter((label) => label !== "vault_cluster")];
}
