import { terminalUser } from "../../app/system.ts";
import { packageVersion } from "../../lib/package/files.ts";
import { table } from "../io.ts";
import { shellWord } from "../login-script.ts";
import { shippedAuditFile } from "./audit-device.ts";
import { hasSecret, RELEASE, SECRETS, withLogFile } from "./configuration.ts";
import { ADDITIONS_FILE, MANIFEST_FILE, REVIEW_FILE, SCRIPT_FILE } from "./file-names.ts";
import { mainFile } from "./files.ts";
import type { LogFiles } from "./local-servers.ts";
import type { Plan } from "./plan.ts";
import type { InitFlags } from "./questions.ts";
import type { DiscoveredCluster } from "./read-cluster.ts";
import { describeGates } from "./team.ts";
import type { NewFile } from "./write-files.ts";

export function foundLine({ product, version, size }: DiscoveredCluster): string {
  const what = `${product === "vault" ? "Vault" : "OpenBao"} ${version.replaceAll(/[^\w.+-]/gu, "")}`.trim();
  return typeof size === "string"
    ? `Found ${what}, but not its nodes: ${size}.`
    : `Found ${what} with ${size} ${size === 1 ? "node" : "nodes"}.`;
}

/** What was written, what to know, and what to do next. */
export function summary(plan: Plan, files: readonly NewFile[], flags: InitFlags): readonly string[] {
  const { isExporterOnly } = plan;
  const rows = files.flatMap(({ path, purpose }) => (purpose === undefined ? [] : [[`  ${path}`, purpose]]));
  const notes = [
    nodesNote(plan),
    clientAddressNote(plan),
    ...(isExporterOnly ? [listenNote(plan)] : [teamNote(plan), terminalNote(plan), listenNote(plan), logNote(plan)]),
    backupNote(plan),
    ...files.map(({ warning }) => warning),
  ];
  const additions = files.find(({ path }) => path === ADDITIONS_FILE)?.text.trimEnd();
  const steps = [
    ...(flags.out === "." ? [] : [`Go there: \`cd ${shellWord(flags.out)}\``]),
    ...(isExporterOnly ? [] : [`Have ${REVIEW_FILE} approved.`]),
    `Run the script as Vault's administrator: \`sh ${SCRIPT_FILE}\``,
    ...(additions === undefined ? [] : [`Follow ${ADDITIONS_FILE}, printed above.`]),
    ...(plan.slackChannel === undefined ? [] : [SLACK_STEP]),
    ...(plan.helm === undefined ? hostSteps(plan, flags) : helmSteps(plan)),
    ...(isExporterOnly ? [] : signInSteps(plan)),
  ];
  return [
    "Nothing was changed in Vault, and your token was not saved. Written:",
    ...table([...rows, ...secretsRow(plan)]),
    ...notes.flatMap((note) => (note === undefined ? [] : ["", note])),
    ...(additions === undefined ? [] : ["", ...additions.split("\n")]),
    "",
    "Next:",
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
  ];
}

function secretsRow(plan: Plan): readonly string[][] {
  const names = plan.people.map(({ name }) => `"${name}"`).join(", ");
  if (!plan.isExporterOnly) return [["  secrets/", `keys, and a personal token for each approver: ${names}`]];
  return plan.helm !== undefined && hasSecret(plan) ? [["  secrets/", "the TLS files for Vault"]] : [];
}

function signInSteps({ externalUrl }: Plan): readonly string[] {
  return [
    "Give each person their own secrets/NAME.token, and no other file: whoever can read secrets/ can forge approvals.",
    `They sign in with it at ${externalUrl}, or in a terminal: \`sealwatch status --server ${shellWord(externalUrl)} --id-token-file NAME.token\``,
  ];
}

function backupNote({ backup, isWatchOnly, isExporterOnly }: Plan): string | undefined {
  if (backup === undefined) return isWatchOnly || isExporterOnly ? WATCHED_BACKUP_NOTE : BACKUP_NOTE;
  return backup.directory === undefined
    ? "sealwatch reads the bucket with the cloud's default credentials, such as those of its host. `sealwatch doctor` checks them."
    : undefined;
}

const BACKUP_NOTE =
  "Backups are not watched, and runbooks cannot save snapshots, until you add a directory or a bucket to clusters[].backups.";

const WATCHED_BACKUP_NOTE = "Backups are not watched until you add a directory or a bucket to clusters[].backups.";

const SLACK_STEP = `Create a Slack app from ${MANIFEST_FILE}, and invite it to the channel. Paste its tokens into secrets/${SECRETS.slackApp} and secrets/${SECRETS.slackBot}.`;

function hostSteps(
  { hasWebhook, alertmanager, isExporterOnly }: Plan,
  { prometheusConfig, alertmanagerConfig }: InitFlags,
): readonly string[] {
  const step = (program: string, existing: string | undefined): string =>
    existing === undefined
      ? `Start ${program} with the files in ${program.toLowerCase()}/, or add them to yours as their first lines say.`
      : `Copy the files in ${program.toLowerCase()}/ to where ${existing} is, let ${program}'s user read them, and reload it.`;
  return [
    "Start it: `sealwatch serve`",
    step("Prometheus", prometheusConfig),
    ...(hasWebhook || isExporterOnly ? [step("Alertmanager", alertmanagerConfig)] : []),
    `Check everything: \`sealwatch doctor${alertmanager === undefined || isExporterOnly ? "" : " --test-alert"}\``,
  ];
}

const WITHOUT_OPERATOR =
  "--set serviceMonitor.enabled=false,prometheusRule.enabled=false,alertmanagerConfig.enabled=false";

function helmSteps(plan: Plan): readonly string[] {
  const { protocol, port } = new URL(plan.externalUrl);
  const namespace = plan.helm?.namespace;
  return [
    `Create the namespace, if it is new: \`kubectl create namespace ${namespace}\``,
    ...(hasSecret(plan)
      ? [`Create the Secret: \`kubectl --namespace ${namespace} create secret generic ${RELEASE} --from-file=secrets\``]
      : []),
    `Install the chart: \`helm install ${RELEASE} CHART --version ${packageVersion()} --namespace ${namespace} --values ${mainFile(plan)} --wait\`. CHART is the address in the release notes, or helm/sealwatch in a checkout. Without the Prometheus operator, add \`${WITHOUT_OPERATOR}\``,
    `Check everything: \`kubectl --namespace ${namespace} exec deployment/${RELEASE} -- sealwatch doctor\``,
    protocol === "https:"
      ? `Route ${plan.externalUrl} to the Service ${RELEASE}, for instance with the chart's \`ingress\` or \`httpRoute\`.`
      : `To reach it, each person keeps this running: \`kubectl --namespace ${namespace} port-forward service/${RELEASE} ${port === "" ? 80 : port}:9410\``,
  ];
}

function nodesNote({ nodes, pods, helm, found: { size } }: Plan): string | undefined {
  if (pods !== undefined) return undefined;
  if (helm !== undefined && nodes.some(({ address }) => /\/\/(?:127\.|localhost|\[::1\])/u.test(address)))
    return "A pod cannot reach a node on loopback. Write the nodes' own addresses under `nodes`.";
  if (typeof size === "string" || nodes.length >= size) return undefined;
  return `The cluster has ${size} nodes, and the configuration only ${nodes.length}. The others are down, or cannot be reached from here at the addresses that they advertise. Add them under \`nodes\`.`;
}

function clientAddressNote({ clientAddress, nodes, pods, helm }: Plan): string | undefined {
  if (clientAddress !== undefined)
    return `sealwatch will watch ${clientAddress} as the address that clients use, so it must reach that address from where it runs.`;
  if (pods === undefined && nodes.length === 1) return undefined;
  const kind = helm === undefined ? "a load balancer" : "a Service or an Ingress";
  return `sealwatch will watch only the nodes. If clients use ${kind}, set clusters[].clients.address to its address.`;
}

function logNote(plan: Plan): string {
  const { logShipper, pods, nodes, externalUrl, found, newAuditDevice } = plan;
  if (logShipper !== undefined)
    return `Add each file in logs/ to ${logShipper} on its node. It holds a token, and must reach sealwatch at ${externalUrl}. It reads the audit log at ${shippedAuditFile(plan)}.`;
  const lacks = (key: keyof LogFiles): boolean =>
    pods === undefined && nodes.some((node) => withLogFile(node, plan)[key] === undefined);
  if (lacks("log"))
    return "Failures are shown without Vault's own error until you connect each node's logs: set nodes[].log and nodes[].auditLog, or use --log-shipper.";
  if (lacks("auditLog"))
    return "The server logs are connected. To have failing callers named, enable a file audit device and set nodes[].auditLog.";
  if (pods !== undefined && found.audit === undefined)
    return "The pods' logs are connected. Failing callers are named only with an audit device that has file_path=stdout.";
  return newAuditDevice === undefined
    ? "The server logs and audit logs are connected; `sealwatch doctor` checks that they can be read."
    : `The server logs are connected, and so are the audit logs once you have applied ${ADDITIONS_FILE}.`;
}

const WATCH_ONLY_NOTE =
  "sealwatch only watches. When a runbook reaches a change, it shows the command after the approval, and a person runs it.";

function teamNote(plan: Plan): string | undefined {
  return [...(plan.isWatchOnly ? [WATCH_ONLY_NOTE] : []), ...describeGates(plan)].join(" ") || undefined;
}

/** A terminal on the host is identified by its user name, which `init` can match only to an approver of that name. */
function terminalNote({ people, helm }: Plan): string | undefined {
  if (helm !== undefined || people.some(({ cli }) => cli !== undefined)) return undefined;
  const user = terminalUser();
  return `No approver has your user name, ${user}. To start runbooks from this account, add \`cli: ${user}\` to your entry in access.people.`;
}

function listenNote({ helm, listen, target }: Plan): string | undefined {
  if (helm !== undefined || listen === target) return undefined;
  return `sealwatch will listen on every address, with /metrics open. Prometheus and Alertmanager must reach it at ${target}.`;
}
