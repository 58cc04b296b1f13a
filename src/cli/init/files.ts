import { randomBytes } from "node:crypto";
import type { Settings } from "../../app/load-settings.ts";
import { DEFAULT_CONFIG_FILE } from "../../config/default-file.ts";
import { readPem } from "../../lib/files/tls-files.ts";
import { newPersonalToken } from "../../people/identity/personal-tokens.ts";
import { requirementsOf } from "../../slack/setup/needs.ts";
import { loginScript } from "../login-script.ts";
import { rulesText } from "../subcommands/alerts.ts";
import { manifestText } from "../subcommands/slack-manifest.ts";
import { shippedAuditFile } from "./audit-device.ts";
import { AUDIENCE, configurationText, helmValuesText, RELEASE, SECRETS } from "./configuration.ts";
import {
  ADDITIONS_FILE,
  ALERTMANAGER_FILE,
  MANIFEST_FILE,
  REVIEW_FILE,
  RULES_FILE,
  SCRIPT_FILE,
} from "./file-names.ts";
import { SHIPPERS } from "./log-shippers.ts";
import { alertmanagerFile, exporterAlertmanagerText, prometheusText, WEBHOOK_TOKEN_FILE } from "./monitoring.ts";
import type { Plan } from "./plan.ts";
import type { InitFlags } from "./questions.ts";
import { reviewPage } from "./review/page.ts";
import { serverAdditions } from "./server-additions.ts";
import type { NewFile } from "./write-files.ts";

export function mainFile({ helm }: { readonly helm?: unknown }): string {
  return helm === undefined ? DEFAULT_CONFIG_FILE : "values.yaml";
}

/** `settings` is the plan's configuration as sealwatch will read it, but with its paths as written. */
export async function filesOf(plan: Plan, settings: Settings, flags: InitFlags): Promise<readonly NewFile[]> {
  const { helm, found, slackChannel } = plan;
  const webhookToken = randomSecret();
  const account = helm && { namespace: helm.namespace, name: RELEASE, audience: AUDIENCE };
  const manifest = manifestText(requirementsOf(settings.config, "both"), undefined);
  const additions = serverAdditions(plan);
  const files = [
    helm === undefined
      ? { path: mainFile(plan), text: configurationText(plan), purpose: "the configuration" }
      : { path: mainFile(plan), text: helmValuesText(plan), purpose: "the values for the chart" },
    {
      path: SCRIPT_FILE,
      text: `${loginScript(settings, { account, clusterId: found.clusterId })}\n`,
      purpose:
        plan.isWatchOnly || plan.isExporterOnly
          ? "creates one policy and one login, which only read"
          : "creates the policies, the read login and the operator's login",
    },
    ...(additions === undefined ? [] : [{ path: ADDITIONS_FILE, text: additions, purpose: "what the servers lack" }]),
    ...(helm === undefined ? await monitoringFiles(plan, settings, flags, webhookToken) : []),
    ...(slackChannel === undefined ? [] : [{ path: MANIFEST_FILE, text: manifest, purpose: "the Slack app" }]),
    ...shipperFiles(plan),
    ...secretFiles(plan, webhookToken),
  ];
  if (plan.isExporterOnly) return files;
  const review = await reviewPage(plan, settings, files);
  return [
    { path: REVIEW_FILE, text: review, purpose: "one page for the reviewer: alerts, rights and Slack" },
    ...files,
  ];
}

/** The log shipper's configuration for each node. These files are secret, because they contain the push token. */
function shipperFiles(plan: Plan): readonly NewFile[] {
  const { logShipper, name: cluster, nodes, externalUrl, found } = plan;
  if (logShipper === undefined) return [];
  const { extension, fragment } = SHIPPERS[logShipper];
  const token = randomSecret();
  const server = { unit: `${found.product}.service`, program: found.product === "vault" ? "vault" : "bao" };
  const fragments = nodes.map(({ name }) => ({
    path: `logs/${encodeURIComponent(name)}.${extension}`,
    text: fragment({
      ...server,
      token,
      auditFile: shippedAuditFile(plan),
      url: `${externalUrl}/logs/${cluster}/${encodeURIComponent(name)}`,
    }),
    isSecret: true,
    purpose: `for ${logShipper} on ${name}`,
  }));
  return [...fragments, { path: `secrets/${SECRETS.logs}`, text: token, isSecret: true }];
}

/**
 * Prometheus and Alertmanager each get a directory, whose files can be copied into that program's configuration
 * directory.
 */
async function monitoringFiles(
  plan: Plan,
  { config }: Settings,
  flags: InitFlags,
  webhookToken: string,
): Promise<readonly NewFile[]> {
  const { prometheusConfig, alertmanagerConfig } = flags;
  // A copy of the user's own configuration is secret, because it may contain passwords.
  const ofProgram = (existing: string | undefined, parts: string) => ({
    isSecret: existing !== undefined,
    purpose: existing === undefined ? parts : `your file, plus ${parts}`,
  });
  const prometheus: readonly NewFile[] = [
    {
      path: "prometheus/prometheus.yml",
      text: await prometheusText(plan, prometheusConfig),
      ...ofProgram(prometheusConfig, "the scrape job and the rules"),
    },
    { path: `prometheus/${RULES_FILE}`, text: await rulesText(plan.externalUrl, config) },
  ];
  if (plan.isExporterOnly) {
    const text = await exporterAlertmanagerText(alertmanagerConfig);
    return [...prometheus, { path: ALERTMANAGER_FILE, text, ...ofProgram(alertmanagerConfig, "the inhibitions") }];
  }
  if (!plan.hasWebhook) return prometheus;
  return [
    ...prometheus,
    {
      path: ALERTMANAGER_FILE,
      ...(await alertmanagerFile(plan, alertmanagerConfig)),
      ...ofProgram(alertmanagerConfig, "the route, the receiver and the inhibitions"),
    },
    { path: `alertmanager/${WEBHOOK_TOKEN_FILE}`, text: webhookToken, isSecret: true },
  ];
}

/**
 * The files for Slack's tokens are created empty, so that they already have a private mode when the user fills them.
 */
function secretFiles(plan: Plan, webhookToken: string): readonly NewFile[] {
  const { people, helm, found } = plan;
  const pems = (["caFile", "certFile", "keyFile"] as const).flatMap((key) => {
    const file = found.tls[key];
    return helm === undefined || file === undefined ? [] : [[SECRETS[key], readPem(file)] as const];
  });
  const texts: Readonly<Record<string, string>> = {
    ...(!plan.isExporterOnly && { [SECRETS.session]: randomSecret() }),
    ...(plan.hasWebhook && { [SECRETS.webhook]: webhookToken }),
    ...(plan.slackChannel !== undefined && { [SECRETS.slackApp]: "", [SECRETS.slackBot]: "" }),
    ...Object.fromEntries(people.map(({ tokenFile }) => [tokenFile, `${newPersonalToken().reveal()}\n`])),
    ...Object.fromEntries(pems),
  };
  return Object.entries(texts).map(([name, text]) => ({ path: `secrets/${name}`, text, isSecret: true }));
}

function randomSecret(): string {
  return randomBytes(36).toString("base64url");
}
