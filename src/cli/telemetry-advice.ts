import { formatDuration } from "../lib/duration.ts";
import type { ServerSettings } from "../vault/endpoints/server.ts";

/** The 30 s in both products' documentation drops metrics that are rarely written. */
export const RETENTION_SETTING = 'prometheus_retention_time = "24h"';

export const TELEMETRY_STANZA = `telemetry { ${RETENTION_SETTING} disable_hostname = true }`;

export const USAGE_PERIOD_MS = 600_000;

const LONGEST_RETENTION_MS = 48 * 3_600_000;

/** Undefined if the retention is good, unknown, or turns the metrics off. */
export function whyRetentionMisleads(settings: ServerSettings | undefined): string | undefined {
  const { prometheusRetentionMs: retention = 0, usageGaugePeriodMs: period = USAGE_PERIOD_MS } = settings ?? {};
  if (retention === 0) return undefined;
  const said = `prometheus_retention_time is ${formatDuration(retention)}`;
  if (retention < 2 * period) return `${said}: gauges that are written every ${formatDuration(period)} come and go`;
  return retention > LONGEST_RETENTION_MS
    ? `${said}: a former leader keeps showing its old values for that long`
    : undefined;
}
