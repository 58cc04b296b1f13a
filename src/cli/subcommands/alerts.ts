import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { asOneFile, groupsOf } from "../../alerting/one-rule-file.ts";
import { canFire, type Usage } from "../../app/rule-needs.ts";
import { rulesOf, SEVERITIES, shippedRuleFiles, type RuleFile } from "../../alerting/rule-files.ts";
import { tuneRules, unknownNames, type AlertTuning, type Tuning } from "../../alerting/tune-rules.ts";
import { loadAsWritten } from "../../config/load-as-written.ts";
import { loadExternalUrl } from "../../config/load-external-url.ts";
import { BaseUrl } from "../../config/sections/values.ts";
import { toFailure } from "../../lib/failure.ts";
import { suggestion } from "../../lib/nearest.ts";
import { EXIT, reportFindings, table, type Io } from "../io.ts";
import { defaultConfigFile, type Cli } from "../options.ts";

export type AlertsFlags = {
  readonly set?: readonly string[];
  readonly speed: string;
  readonly url?: string;
  readonly config?: string;
  readonly out?: string;
  readonly all?: boolean;
  readonly list: boolean;
  readonly json?: boolean;
};

/** No sign, exponent or separator: "50,000" and "50.000" mean different numbers in different countries. */
const NUMBER = /^\d{1,15}(?:[.]\d{1,6})?$/u;
/** Prometheus takes each unit once, the largest first. */
const DURATION = /^(?=.)(?:\d+d)?(?:\d+h)?(?:\d+m)?(?:\d+s)?$/u;
const SETTING = /^\s*(?<name>[^.=\s]+)(?:[.](?<field>[^=\s]+))?\s*=\s*(?<value>.*?)\s*$/u;

/** Prints or writes the shipped alert rules, with the changes that the flags name. */
export async function alerts({ io, env }: Pick<Cli, "io" | "env">, flags: AlertsFlags): Promise<number> {
  const shipped = await shippedRuleFiles();
  const { tuning, mistakes } = readFlags(flags);
  const refusals = [...mistakes, ...unknownNames(shipped, tuning)];
  for (const refusal of refusals) io.err(`sealwatch alerts: ${refusal}`);
  if (refusals.length > 0) {
    io.err("`sealwatch alerts --list --all` shows all alerts and thresholds.");
    return EXIT.badInput;
  }
  const [file, isNamed] = [flags.config ?? defaultConfigFile(env), flags.config !== undefined];
  const { externalUrl, findings } =
    flags.url === undefined
      ? await loadExternalUrl(file, { isNamed })
      : { externalUrl: flags.url.trim(), findings: [] };
  reportFindings(io, findings, false);
  if (isNamed && findings.length > 0) return EXIT.badInput;
  if (findings.length > 0) io.err("sealwatch alerts: continuing without externalUrl; give --url for the links");
  const config = flags.all === true ? undefined : await loadAsWritten(file);
  const files = tuneRules(shipped, { ...tuning, externalUrl, isNeeded: config && ((rule) => canFire(rule, config)) });
  await print(io, files, { ...flags, head: headOf(flags, externalUrl) + (config === undefined ? "" : SELECTED) });
  return EXIT.fine;
}

const SELECTED =
  "# It has only the rules that can fire with the configuration. Make it again when you turn a feature on.\n";

async function print(
  io: Io,
  files: readonly RuleFile[],
  { head, ...flags }: AlertsFlags & { readonly head: string },
): Promise<void> {
  if (flags.json === true)
    io.exact(`${JSON.stringify(flags.list ? listedAlerts(files) : { groups: groupsOf(files) }, undefined, 2)}\n`);
  else if (flags.list) for (const line of listOf(files)) io.out(line);
  else if (flags.out === undefined) io.exact(head + asOneFile(files));
  else {
    await writeFiles(flags.out, files, head);
    io.out(`${files.flatMap(rulesOf).length} alerts in ${files.length} files written to ${flags.out}`);
  }
}

/** The output of `sealwatch alerts --url` with this configuration. */
export async function rulesText(externalUrl: string, config: Usage): Promise<string> {
  const files = tuneRules(await shippedRuleFiles(), { externalUrl, isNeeded: (rule) => canFire(rule, config) });
  return headOf({ speed: "1" }, externalUrl) + SELECTED + asOneFile(files);
}

function readFlags({ set = [], speed, url }: AlertsFlags): { tuning: Tuning; mistakes: readonly string[] } {
  const thresholds = new Map<string, number>();
  const byAlert = new Map<string, AlertTuning>();
  const mistakes: string[] = [];
  for (const setting of set) {
    const { name, field, value = "" } = SETTING.exec(setting)?.groups ?? {};
    const refuse = (why: string): void => void mistakes.push(`cannot use --set ${JSON.stringify(setting)}: ${why}`);
    if (name === undefined) refuse("write THRESHOLD=NUMBER or ALERT.FIELD=VALUE, as in VaultNodeSealed.for=5m");
    else if (field !== undefined) {
      const change = readChange(field, value.toLowerCase());
      if (typeof change === "string") refuse(change);
      else byAlert.set(name, { ...byAlert.get(name), ...change });
    } else if (NUMBER.test(value)) thresholds.set(name, Number(value));
    else refuse("a threshold is a plain number such as 80000 or 0.5, in the unit that its name says");
  }
  if (!NUMBER.test(speed) || Number(speed) < 1) mistakes.push(`cannot use --speed ${speed}: give a number from 1 up`);
  if (url !== undefined && !BaseUrl.safeParse(url).success)
    mistakes.push("cannot use --url: give an address like https://sealwatch.example.org, without a password, ? or #");
  const tuning = { thresholds: Object.fromEntries(thresholds), alerts: Object.fromEntries(byAlert) };
  return { tuning: { ...tuning, speed: Number(speed) }, mistakes };
}

/** A string says why the change is refused. */
function readChange(field: string, value: string): AlertTuning | string {
  if (field === "for") return DURATION.test(value) ? { for: value } : "`for` is a time such as 30s, 5m or 1h30m";
  if (field === "enabled")
    return value === "true" || value === "false" ? { enabled: value === "true" } : "`enabled` is true or false";
  if (field !== "severity")
    return `an alert has no field "${field}"${suggestion(field, ["for", "severity", "enabled"])}`;
  const severity = SEVERITIES.find((known) => known === value);
  return severity === undefined ? "`severity` is critical (a page), warning (a ticket) or info" : { severity };
}

function listedAlerts(files: readonly RuleFile[]) {
  return files
    .flatMap(rulesOf)
    .map(({ alert, labels: { severity }, for: wait, thresholds }) => ({ alert, severity, for: wait, thresholds }));
}

function listOf(files: readonly RuleFile[]): readonly string[] {
  const rows = listedAlerts(files).map(({ alert, severity, for: wait, thresholds }) => {
    return [alert, severity, wait, thresholds.map(({ name, value }) => `${name}=${value}`).join(" ")];
  });
  return table([["ALERT", "SEVERITY", "FOR", "THRESHOLDS"], ...rows]);
}

/** The command that makes the same copy from a later version. */
function headOf(
  { set = [], speed, all, config }: Pick<AlertsFlags, "set" | "speed" | "all" | "config">,
  externalUrl: string | undefined,
): string {
  const flags = set.map((setting) => `--set ${setting.replaceAll(/\s/gu, "")}`);
  if (all === true) flags.push("--all");
  else if (config !== undefined) flags.push(`--config ${/^[\w./-]+$/u.test(config) ? config : JSON.stringify(config)}`);
  if (externalUrl !== undefined) flags.push(`--url ${externalUrl.replaceAll(/\s/gu, "")}`);
  return `# Made by: ${["sealwatch alerts", ...flags, ...(speed === "1" ? [] : [`--speed ${speed}`])].join(" ")}\n`;
}

async function writeFiles(folder: string, files: readonly RuleFile[], head: string): Promise<void> {
  try {
    await mkdir(folder, { recursive: true });
    for (const { name, text } of files) await writeFile(join(folder, name), head + text);
  } catch (cause) {
    const why = toFailure(cause).message;
    throw new Error(`cannot write the rules to ${folder}: ${why}; give --out a folder that you may write`, { cause });
  }
}
