import type { FamilyDeclaration } from "../exporter/collector.ts";
import { compat } from "../exporter/compat.ts";
import { PASSTHROUGH_FAMILIES } from "../exporter/native/passthrough.ts";
import { createCollectors } from "../exporter/registry.ts";
import { SCRAPE_FAMILIES } from "../exporter/scrape-families.ts";
import { createSelfMetrics } from "../exporter/self.ts";
import { FEATURES } from "../features/index.ts";
import { RUN_FAMILIES } from "../runs/metrics/run-metrics.ts";
import { SCHEDULE_FAMILIES } from "../runs/metrics/schedule-metrics.ts";
import { SLACK_FAMILIES } from "../slack/metrics.ts";
import { selfGauges } from "./metrics.ts";
import { SUBSYSTEM_FAMILY } from "./subsystems.ts";

/** Metric families that come from no collector: scrape, passthrough and process metrics. */
export type MetricsSection = {
  readonly title: string;
  readonly help: string;
  readonly families: readonly (Pick<FamilyDeclaration, "name" | "help" | "labels"> & {
    readonly type: FamilyDeclaration["type"] | "histogram" | "summary";
  })[];
};

/** Every metric that sealwatch can export, with what it means. */
export async function allMetrics(): Promise<MetricsSection["families"]> {
  const ofCollectors = createCollectors({ backups: [] }).flatMap(({ families }) => families);
  const labelled = ofCollectors.map((family) => ({ ...family, labels: ["vault_cluster", ...family.labels] }));
  return [...labelled, ...(await metricsSections()).flatMap(({ families }) => families)];
}

/** The sections of the metrics documentation that do not come from a collector. */
export async function metricsSections(): Promise<readonly MetricsSection[]> {
  return [
    {
      title: "Every scrape",
      help: "About the scrape itself, login and node discovery.",
      families: SCRAPE_FAMILIES.map((family) => ({ ...family, labels: ["vault_cluster", ...family.labels] })),
    },
    {
      title: "Passthrough",
      help: "With `exporter.passthrough`: how reading Vault's own metrics went. Those keep their names and get `vault_cluster` and `vault_node`; Vault's `process_*` become `vault_process_*`, because sealwatch has its own.",
      families: PASSTHROUGH_FAMILIES.map((family) => ({ ...family, labels: ["vault_cluster", ...family.labels] })),
    },
    {
      title: "`compat`",
      help: `${compat.help} With \`exporter.compatMetrics\` or \`serve --compat-metrics\`.`,
      families: compat.families.map((family) => ({ ...family, labels: ["vault_cluster", ...family.labels] })),
    },
    {
      title: "Runs",
      help: "The outcomes of runs and approvals, and which are open. Gauges are read from the store at each scrape and survive a restart; counters and histograms cover only this process.",
      families: Object.values(RUN_FAMILIES),
    },
    {
      title: "Schedules",
      help: "Present when `schedule` is configured. The store holds them, so they survive a restart and all replicas report the same values. They reset when `when` or `timeZone` changes.",
      families: Object.values(SCHEDULE_FAMILIES),
    },
    ...FEATURES.flatMap(({ subsystem }) => subsystem?.metrics ?? []),
    {
      title: "Slack",
      help: "Traffic between sealwatch and Slack. Present when Slack is configured.",
      families: Object.values(SLACK_FAMILIES),
    },
    {
      title: "The sealwatch process",
      help: "About sealwatch itself; without `vault_cluster`.",
      families: [SUBSYSTEM_FAMILY, ...(await ownFamilies())],
    },
  ];
}

async function ownFamilies(): Promise<MetricsSection["families"]> {
  const good = { status: () => ({ successful: true, attemptedAt: 0, succeededAt: 0, findings: [] }) };
  const runbooks = { ...good, broken: () => [{ id: "x", file: "x.yaml", alerts: [], findings: [] }] };
  const gauges = selfGauges({ config: good, runbooks, web: good, leftOut: () => [] });
  const families = await createSelfMetrics({ version: "", nodeVersion: "", gauges }).families();
  return families.map(({ name, help, type, samples }) => ({
    name: name as `sealwatch_${string}`,
    help,
    type: type === "counter" ? "counter" : "gauge",
    // The labels of the runtime's metrics are not ours to promise, so they are not documented.
    labels: name.startsWith("sealwatch_") ? Object.keys(samples[0]?.labels ?? {}) : [],
  }));
}
