import { formatDuration } from "../lib/duration.ts";
import type { ServerSettings } from "../vault/endpoints/server.ts";

/** The documentation of Vault and OpenBao suggests 30 s, but with that retention rarely written metrics disappear. */
export const RETENTION_SETTING = 'prometheus_retention_time = "24h"';

export const TELEMETRY_STANZA = `telemetry { ${RETENTION_SETTING} disable_hostname = true }`;

export const USAGE_PERIOD_MS = 600_000;

const LONGEST_RETENTION_MS = 48 * 3_600_000;

/** Says why the retention makes the metrics misleading. Undefined if it is suitable, unknown, or 0 (metrics off). */
export function whyRetentionMisleads(settings: ServerSettings | undefined): string | undefined {
  const { prometheusRetentionMs: retention = 0, usageGaugePeriodMs: period = USAGE_PERIOD_MS } = settings ?? {};
  if (retention === 0) return undefined;
  const said = `prometheus_retention_time is ${formatDuration(retention)}`;
  if (retention < 2 * period) return `${said}: gauges that are written every ${formatDuration(period)} come and go`;
  return retention > LONGEST_RETENTION_MS
    ? `${said}: a former leader keeps showing its old values for that long`
    : undefined;
}
