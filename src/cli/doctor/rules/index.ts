import type { Rule } from "../rule.ts";
import { backups } from "./backups.ts";
import { clients } from "./clients.ts";
import { certificate, clock, identity, leader, members, problems, reachable, sealed, version } from "./cluster.ts";
import { hostCalls } from "./hosts.ts";
import { auditLogs, logs } from "./logs.ts";
import { metricsAccess, telemetry } from "./metrics.ts";
import { operator, permissions, token } from "./tokens.ts";

/** In the order of the report. A test checks that no rule of this folder is missing. */
export const rules: readonly Rule[] = [
  reachable,
  certificate,
  sealed,
  identity,
  leader,
  members,
  clock,
  version,
  problems,
  logs,
  auditLogs,
  clients,
  backups,
  token,
  permissions,
  operator,
  hostCalls,
  metricsAccess,
  telemetry,
];
