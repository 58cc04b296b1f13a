import { createPrometheusClient, type PrometheusClient } from "../alerting/prometheus.ts";
import type { Prometheus } from "../config/sections/runbook-services.ts";
import { readToken, type SecretEnvironment } from "../lib/files/read-secret.ts";
import { type Logger } from "../lib/logger.ts";

export function openPrometheus(
  { url, token, caFile, timeout }: Prometheus,
  environment: SecretEnvironment,
  logger: Logger,
): PrometheusClient {
  return createPrometheusClient({
    url,
    logger,
    timeoutMs: timeout,
    ...(token === undefined ? {} : { readToken: async () => await readToken(token, environment) }),
    ...(caFile === undefined ? {} : { caFile }),
  });
}
