import { createAlertmanagerClient, type AlertmanagerClient } from "../alerting/alertmanager.ts";
import type { AlertmanagerApi } from "../config/sections/alertmanager-api.ts";
import type { SecretEnvironment } from "../lib/files/read-secret.ts";
import type { Logger } from "../lib/logger.ts";

export function openAlertmanager(
  api: AlertmanagerApi,
  environment: SecretEnvironment,
  logger?: Logger,
): AlertmanagerClient {
  return createAlertmanagerClient({ ...api, timeoutMs: api.timeout, environment, logger });
}
