/* A run stores the texts in which its runbook has filled in what checks read from logs, so a reader gets them masked. */
import { readFixes } from "../../vocabulary/client-fixes.ts";
import { isRecord } from "../../lib/json.ts";
import { ASIDE_KEYS, stepAtPath } from "../../runbook/steps.ts";
import type { FinishedRun, OpenRun, Values } from "./run.ts";

type AnyRun = OpenRun | FinishedRun;

/** Returns a copy of a run, of its events or of anything derived from them, without log text. */
export type LogMask = <T>(value: T) => T;

const HIDDEN = "(hidden)";

/** The texts that each check takes from a server's log or from the audit log. */
const LOG_TEXTS: Readonly<Record<string, (result: Values) => readonly string[]>> = {
  "kubernetes.logs": ({ lines }) => stringsOf(lines),
  "vault.server-log": ({ error, groups }) => stringsOf([error, groups]),
  // A gate shows `1: token-ci` as `1 "token-ci"`.
  "investigation.list": ({ names }) => stringsOf(names).flatMap((name) => [name, name.replace(/: (.*)/su, ' "$1"')]),
  "cluster.client-problems": (result) => namesIn(result).map((name) => `\`${name}\``),
};

/** The fields that hold text for people. Ids and states are left alone, because a log line may be any word. */
const TEXT_FIELDS: ReadonlySet<string> = new Set([
  ...ASIDE_KEYS,
  "text",
  "title",
  "summary",
  "prohibitions",
  "progress",
  "seen",
  "message",
  "evidence",
  "differences",
  "call",
  "cost",
  "proof",
  "command",
  "commands",
]);

/** A runbook is its author's text, and screens match a run's texts against it. */
const AUTHORED_FIELDS: ReadonlySet<string> = new Set(["runbook", "included"]);

/** For readers who may not see logs (P18). Undefined if these runs have read no log text. */
export function logMaskOf(runs: readonly AnyRun[]): LogMask | undefined {
  const texts = runs
    .flatMap(logTextsOf)
    .map((text) => text.trim())
    .filter(Boolean)
    .toSorted((left, right) => right.length - left.length);
  if (texts.length === 0) return undefined;
  // Half a command could do harm, so one with a name gives way to the command that prints it.
  const named = runs.flatMap(({ results, cluster }) =>
    Object.values(results).flatMap((result) => namesIn(result).map((name) => ({ name, cluster }))),
  );
  const maskText = (text: string, field: string): string => {
    const cluster = field.startsWith("command") ? named.find(({ name }) => text.includes(name))?.cluster : undefined;
    return cluster === undefined ? texts.reduce(hide, text) : `sealwatch why --cluster ${cluster}`;
  };
  return <T>(value: T) => mapTexts(value, "", maskText) as T;
}

/** The run itself if it has no log text. */
export function withoutLogText<Run extends AnyRun>(run: Run): Run {
  return logMaskOf([run])?.(run) ?? run;
}

function logTextsOf(run: AnyRun): readonly string[] {
  const read = Object.entries(run.results).flatMap(([path, result]) => logReaderAt(run, path)?.(result) ?? []);
  // A step that polls stores no result before it succeeds, so all that it has said about its readings counts.
  const failed = run.steps.filter(
    ({ id, kind, status }) => kind === "wait" && status === "failed" && logReaderAt(run, id),
  );
  const phase = run.status === "open" && "progress" in run.phase ? run.phase : undefined;
  const isQuoting = phase && logReaderAt(run, phase.step) && checkAt(run, phase.step) !== "cluster.client-problems";
  return [...read, ...stringsOf([failed.map(({ text }) => text), isQuoting && phase.progress])];
}

function logReaderAt(run: AnyRun, path: string): (typeof LOG_TEXTS)[string] | undefined {
  return LOG_TEXTS[checkAt(run, path) ?? ""];
}

function checkAt(run: AnyRun, path: string): string | undefined {
  const step = stepAtPath(run, path);
  if (step === undefined) return undefined;
  if ("check" in step) return step.check;
  if ("wait" in step) return step.wait;
  return "manual" in step ? step.watch?.check : undefined;
}

/**
 * The callers, policies and paths that `cluster.client-problems` has put into commands. Alerts name the mount too. Runs
 * up to 1.3.0 also stored a `target`.
 */
function namesIn({ has_log_names: hasNames, target, fixes, mount }: Values): readonly string[] {
  if (hasNames !== true) return [];
  const names = stringsOf(fixes).flatMap((text) => readFixes(text).flatMap((fix) => fix.names));
  return stringsOf([target, names]).filter((name) => name !== mount);
}

function stringsOf(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(stringsOf);
  return typeof value === "string" && value !== "" ? [value] : [];
}

/** A log text is recognised by this much of its beginning, because a summary may have cut off its end. */
const RECOGNISED = 24;

function hide(text: string, logText: string): string {
  const head = logText.slice(0, RECOGNISED);
  const whole = text.replaceAll(logText, HIDDEN);
  return head === logText || !whole.includes(head)
    ? whole
    : whole.replaceAll(/[^\n]+/gu, (line) => (line.includes(head) ? `${line.split(head)[0]}${HIDDEN}` : line));
}

function mapTexts(value: unknown, field: string, map: (text: string, field: string) => string): unknown {
  if (typeof value === "string") return TEXT_FIELDS.has(field) ? map(value, field) : value;
  if (Array.isArray(value)) {
    const mapped = value.map((each) => mapTexts(each, field, map));
    return field === "commands" ? [...new Set(mapped)] : mapped;
  }
  if (!isRecord(value) || AUTHORED_FIELDS.has(field)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, mapTexts(each, key, map)]));
}
