import { createPrometheusClient, type PrometheusClient } from "../alerting/prometheus.ts";
import type { Prometheus } from "../config/sections/runbook-services.ts";
import type { SecretEnvironment } from "../lib/files/read-secret.ts";
import { type Logger } from "../lib/logger.ts";

export function openPrometheus(
  prometheus: Prometheus,
  environment: SecretEnvironment,
  logger: Logger,
): PrometheusClient {
  return createPrometheusClient({ ...prometheus, timeoutMs: prometheus.timeout, environment, logger });
}
