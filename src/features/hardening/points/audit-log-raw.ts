import { shellWord } from "../../../lib/shell-word.ts";
import type { AuditDevice } from "../../../vault/endpoints/audit.ts";
import { bad, binaryOf, counted, good, listed, notApplicable, unknown } from "../point.ts";
import type { Evidence, FixStep, HardeningPoint } from "../point.ts";
import { RELOAD } from "./audit-devices.ts";

export const auditLogRaw: HardeningPoint = {
  name: "audit-log-raw",
  evaluate: (evidence) => {
    if ("why" in evidence.auditDevices) return unknown(evidence.auditDevices.why);
    const devices = evidence.auditDevices.value;
    if (devices.length === 0) return notApplicable("there is no audit device");
    const raw = devices.filter((device) => device.rawOptions !== undefined);
    if (raw.length === 0) return good(`no log_raw on ${counted(devices.length, "device")}`);
    return bad(`log_raw writes secrets and tokens in plain text to ${listed(raw.map(({ path }) => path))}`, [
      ...raw.flatMap((device, index) => replace(device, index + 1, devices, evidence)),
      { text: "Then rotate the secrets and revoke the tokens in the old logs, and restrict access to every copy." },
    ]);
  },
};

/** A device cannot be edited. The old one goes only once its replacement works, so no request is left unaudited. */
function replace(old: AuditDevice, number: number, devices: readonly AuditDevice[], evidence: Evidence): FixStep[] {
  const name = replacementName(old, devices);
  const disable = `${binaryOf(evidence)} audit disable -- ${shellWord(old.path)}`;
  if (devices.some(({ path }) => path === `${name}/`)) {
    const done = `${name}/ has replaced ${old.path}.`;
    return evidence.declaredDevices.includes(old.path)
      ? [{ text: `${done} Remove the \`audit\` block of ${old.path} from every node's configuration.` }, RELOAD]
      : [{ text: `${done} Disable the old device:`, command: disable }];
  }
  const options = Object.entries(old.rawOptions ?? {}).map(([key, value]) => ({
    key,
    value,
    variable: `${key.toUpperCase()}_${number}`,
  }));
  const blanks = options.filter(({ value }) => value === null).map((option) => describeBlank(option, evidence));
  const text = `${blanks.join("")}Replace ${old.path} by a device without log_raw`;
  if (evidence.product === "openbao")
    return [
      { text: `${text}. Do not edit its block; add this one on every node:`, config: auditBlock(old, name, options) },
      RELOAD,
      { text: `Run this check again. Once the new device works, it says how to remove ${old.path}.` },
    ];
  const stdout = options.find(({ value }) => value === "stdout");
  if (stdout === undefined) return [{ text: `${text}:`, command: `${enable(old, name, options)} && ${disable}` }];
  // Vault refuses a second device on stdout, so a file takes over meanwhile.
  const interim = options.map((option) => (option === stdout ? { ...option, value: null } : option));
  const commands = [
    enable(old, name, interim),
    disable,
    enable(old, old.path, options),
    `vault audit disable -- ${shellWord(name)}`,
  ];
  return [
    {
      text: `Set ${stdout.variable} to a temporary file that the server can write. ${text}:`,
      command: commands.join(" && "),
    },
  ];
}

function enable({ type, isLocal }: AuditDevice, path: string, options: readonly Option[]): string {
  const settings = options.map(({ key, value, variable }) =>
    value === null ? `${key}="\${${variable}:?}"` : `${key}=${shellWord(value)}`,
  );
  return [
    `vault audit enable -path=${shellWord(path)}`,
    ...(isLocal ? ["-local"] : []),
    shellWord(type),
    ...settings,
  ].join(" ");
}

type Option = { readonly key: string; readonly value: string | null; readonly variable: string };

/** Passes over a name that a device has which would be no replacement. */
function replacementName(old: AuditDevice, devices: readonly AuditDevice[]): string {
  const unfit = devices.filter(
    ({ rawOptions, isDiscarded, isPartial }) => rawOptions !== undefined || isDiscarded || isPartial !== old.isPartial,
  );
  const taken = new Set(unfit.map(({ path }) => path));
  let name = `${old.path.slice(0, -1)}-hashed`;
  while (taken.has(`${name}/`)) name += "-2";
  return name;
}

function describeBlank({ key, variable }: Option, evidence: Evidence): string {
  return key === "file_path" || key === "path"
    ? `Set ${variable} to a new file that every node can write, and point the log's readers at it. `
    : `Set ${variable} as \`${binaryOf(evidence)} audit list -detailed\` shows it. `;
}

function auditBlock({ type, isLocal }: AuditDevice, name: string, options: readonly Option[]): string {
  return [
    `audit ${JSON.stringify(type)} ${JSON.stringify(name)} {`,
    ...(isLocal ? ["  local = true"] : []),
    "  options {",
    ...options.map(({ key, value, variable }) => `    ${key} = ${JSON.stringify(value ?? `<${variable}>`)}`),
    "  }",
    "}",
  ].join("\n");
}
