import type { Fuzzer } from "./fuzz.ts";
import { auditActivity } from "./targets/audit-activity.ts";
import { auditLog } from "./targets/audit-log.ts";
import { configuration } from "./targets/configuration.ts";
import { exposition } from "./targets/exposition.ts";
import { expression } from "./targets/expression.ts";
import { largePolicy } from "./targets/large-policy.ts";
import { policy } from "./targets/policy.ts";
import { responses } from "./targets/responses.ts";
import { runbook } from "./targets/runbook.ts";
import { serverLog } from "./targets/server-log.ts";
import { slack } from "./targets/slack.ts";
import { snapshot } from "./targets/snapshot.ts";
import { webhook } from "./targets/webhook.ts";

export const TARGETS: Readonly<Record<string, Fuzzer>> = {
  "audit-activity": auditActivity,
  "audit-log": auditLog,
  configuration,
  exposition,
  expression,
  "large-policy": largePolicy,
  policy,
  responses,
  runbook,
  "server-log": serverLog,
  slack,
  snapshot,
  webhook,
};
