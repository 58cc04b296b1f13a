import { z } from "zod";
import { NOT_HOST_AND_PORT, readBindAddress } from "../lib/address.ts";
import { ALERT_THRESHOLDS, type AlertThresholds } from "../vocabulary/alert-thresholds.ts";
import { Access } from "./sections/access.ts";
import { Alertmanager } from "./sections/alertmanager.ts";
import { AuditLog } from "./sections/audit-log.ts";
import { Call } from "./sections/calls.ts";
import { Cluster } from "./sections/cluster.ts";
import { Exporter } from "./sections/exporter.ts";
import { Exec, Investigations, Probe, Prometheus } from "./sections/runbook-services.ts";
import { Schedule } from "./sections/schedule.ts";
import { ServerLogs } from "./sections/server-logs.ts";
import { SignIn } from "./sections/sign-in.ts";
import { Slack } from "./sections/slack.ts";
import { Store, type StoreConfig } from "./sections/store.ts";
import { BaseUrl } from "./sections/values.ts";

/** The whole configuration file; its parts are in sections/. The `describe` texts become docs/reference/configuration.md. */
export const Config = z.strictObject({
  listen: z
    .string()
    .refine((text) => readBindAddress(text) !== undefined, NOT_HOST_AND_PORT)
    .default("127.0.0.1:9410")
    .describe("Address and port for metrics, the web UI and the webhook."),
  externalUrl: BaseUrl.optional().describe(
    "URL at which people reach sealwatch, used in links. Default: http://<listen>.",
  ),
  log: z.strictObject({ level: z.enum(["debug", "info", "warn", "error"]).default("info") }).prefault({}),
  store: Store.prefault({}),
  runbooks: z
    .strictObject({
      directory: z
        .string()
        .optional()
        .describe("Directory of runbooks to use instead of those that sealwatch ships, which can still be included."),
      directories: z
        .array(z.string().min(1))
        .optional()
        .describe(
          "Directories of your own runbooks, added to the others. A runbook replaces one with the same id; the last directory wins.",
        ),
    })
    .prefault({}),
  schedule: z
    .array(Schedule)
    .default([])
    .describe("Runs that sealwatch starts at set times; their gates wait for people."),
  clusters: z.array(Cluster).min(1),
  exporter: Exporter.prefault({}),
  alertmanager: Alertmanager.optional(),
  prometheus: Prometheus.optional().describe("Prometheus server that runbook checks and `status` may query."),
  thresholds: z
    .partialRecord(z.enum(Object.keys(ALERT_THRESHOLDS) as (keyof AlertThresholds)[]), z.number().min(0))
    .optional()
    .describe("Limits of problems, named as in the alert rules; see [alerting.md](alerting.md#thresholds)."),
  serverLogs: ServerLogs.optional().describe("How the nodes' own logs are read; see [logs.md](logs.md)."),
  auditLog: AuditLog.optional().describe("What is taken from audit logs; see [logs.md](logs.md)."),
  probes: z.array(Probe).default([]).describe("URLs that runbooks may request by name."),
  exec: z.array(Exec).default([]).describe("Programs that runbooks may run by name, without a shell."),
  calls: z.array(Call).default([]).describe("Checks and actions of your own; see [calls.md](calls.md)."),
  investigations: Investigations.optional().describe(
    "Where lists of tokens to revoke are kept; without it, such lists cannot be used.",
  ),
  slack: Slack.optional(),
  access: Access.prefault({}),
  signIn: SignIn.optional().describe(
    "Lets people act in a browser and from their own terminal; see [sign-in.md](sign-in.md). Without it, the web UI is read-only.",
  ),
});

export type Config = Omit<z.infer<typeof Config>, "store" | "access"> & {
  access: Access;
  store: StoreConfig;
  /** There is no file: the `VAULT_*` or `BAO_*` variables name the cluster. */
  readonly isImplicit?: true;
};

export function configJsonSchema(): Readonly<Record<string, unknown>> {
  const { $schema, ...schema } = z.toJSONSchema(Config, { io: "input" });
  return { $schema, title: "sealwatch configuration", ...schema };
}
