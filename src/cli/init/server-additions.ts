import { dirname, isAbsolute } from "node:path";
import { shellWord } from "../../lib/shell-word.ts";
import { RETENTION_SETTING, TELEMETRY_STANZA } from "../telemetry-advice.ts";
import { logReader } from "./audit-device.ts";
import type { Plan } from "./plan.ts";

/**
 * Everything that the servers lack for sealwatch, in the order in which to apply it. It is valid HCL, with the commands
 * in its comments. Undefined if they lack nothing.
 */
export function serverAdditions(plan: Plan): string | undefined {
  const settings = [...telemetrySettings(plan), ...auditStanza(plan)];
  const steps = [
    commandStep("On each node, run as root:", plan.isExporterOnly ? [] : permissionCommands(plan)),
    settings.length === 0 ? [] : [settingsTitle(plan), "", ...settings, ""],
    settings.length === 0 ? [] : [restartTitle(plan)],
    commandStep("Run this once, logged in as an administrator. It needs no restart:", auditCommand(plan)),
  ].filter((lines) => lines.length > 0);
  if (steps.length === 0) return undefined;
  const lines = [
    `# What the servers of ${plan.name} lack for sealwatch. ${settings.length === 0 ? "No restart is needed." : "One rolling restart applies all of it."}`,
    ...steps.flatMap(([title, ...rest], index) => [`# ${index + 1}. ${title}`, ...rest]),
    ...auditAdvice(plan),
  ];
  return `${lines.join("\n")}\n`;
}

function commandStep(title: string, commands: readonly string[]): readonly string[] {
  return commands.length === 0 ? [] : [title, ...commands.map((command) => `#      ${command}`)];
}

function settingsTitle({ found: { pods } }: Plan): string {
  return pods === undefined
    ? "Add this to the end of each node's configuration file:"
    : "Add this to the servers' configuration (`server.ha.raft.config` in the official chart), and upgrade that release:";
}

function restartTitle({ found: { pods } }: Plan): string {
  return `${pods === undefined ? "Restart the nodes" : "Delete the pods"} one at a time, the active node last. Go on only when \`sealwatch status\` shows every node unsealed.`;
}

function telemetrySettings({ name, found: { telemetry, clusterName } }: Plan): readonly string[] {
  const clusterNameLines = [
    "# The name that the cluster has already. Without it, a restarted node's metrics say that it is sealed.",
    `cluster_name = "${/^[\w.-]+$/u.test(clusterName) ? clusterName : name}"`,
  ];
  return [...TELEMETRY[telemetry.state], ...(telemetry.hasClusterName ? [] : clusterNameLines)];
}

/**
 * A server does not start with two `telemetry` blocks. So the block is written as HCL only if it is known to be
 * missing, and as a comment otherwise.
 */
const TELEMETRY: Readonly<Record<Plan["found"]["telemetry"]["state"], readonly string[]>> = {
  on: [],
  missing: ["# For the server's own metrics, such as latency and leases.", TELEMETRY_STANZA],
  misconfigured: [`# In the telemetry block that is there, set: ${RETENTION_SETTING}`],
  unknown: [
    "# This node did not report its telemetry; the active node does. Only if there is no telemetry block yet, add:",
    `#   ${TELEMETRY_STANZA}`,
  ],
};

/** OpenBao takes audit devices from its configuration since 2.4, and refuses them through the API. */
function declaresAuditDevices({ product, version }: Plan["found"]): boolean {
  return product === "openbao" && !/^v?2\.[0-3]\./u.test(version);
}

function auditOptions(path: string): readonly (readonly [string, string])[] {
  return Object.entries({ file_path: path, ...(path !== "stdout" && { mode: "0640" }) });
}

function auditStanza({ found, newAuditDevice: device }: Plan): readonly string[] {
  if (device === undefined || !declaresAuditDevices(found)) return [];
  return [
    "# For naming failing callers and recent changes. It must be the same on every node.",
    `audit "file" "${device.name}" {`,
    `  options { ${auditOptions(device.path)
      .map(([key, value]) => `${key} = "${value}"`)
      .join(" ")} }`,
    "}",
  ];
}

function auditCommand({ found, newAuditDevice: device }: Plan): readonly string[] {
  if (device === undefined || declaresAuditDevices(found)) return [];
  const options = auditOptions(device.path).map((pair) => pair.join("="));
  return [`${found.product === "vault" ? "vault" : "bao"} audit enable -path=${device.name} file ${options.join(" ")}`];
}

/**
 * The commands that make the logs readable. The directory has the setgid bit, so new files get the reader's group, and
 * the reader does not need to join the Vault server's group.
 */
function permissionCommands(plan: Plan): readonly string[] {
  const { found, logShipper, newAuditDevice: { path = "" } = {} } = plan;
  const reader = logReader(found, plan);
  const local = [...(found.localServers?.values() ?? [])];
  const access = reader === undefined ? "-m 0750" : `-g ${reader} -m 2750`;
  const directory = isAbsolute(path)
    ? [`install -d -o ${local[0]?.uid ?? found.product} ${access} ${dirname(path)}`]
    : [];
  if (reader === undefined || logShipper !== undefined) return directory;
  const logs = local.flatMap(({ isLogPrivate, files: { log } }) =>
    isLogPrivate && log !== undefined && !/\p{Cc}/u.test(log.file) ? [shellWord(log.file)] : [],
  );
  const commands = [...directory, ...logs.map((file) => `chgrp ${reader} ${file} && chmod g+r ${file}`)];
  return commands.length === 0 ? [] : [`groupadd --system --force ${reader}`, ...commands];
}

function auditAdvice({ found, newAuditDevice: device }: Plan): readonly string[] {
  if (device === undefined) return [];
  return [
    ...(device.path === "stdout" ? [] : [`# Rotate ${device.path}, and send the server SIGHUP afterwards.`]),
    ...(found.audit?.names.length === 0
      ? ["# The cluster refuses all requests while no audit device can write. Add a second device, on another disk."]
      : []),
  ];
}
