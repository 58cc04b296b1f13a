import type { z } from "zod";
import { FEATURES } from "../features/index.ts";
import { explainIssue, type DocumentProblem } from "../lib/document/explain-issue.ts";
import { parseYaml } from "../lib/document/parse-yaml.ts";
import type { DocumentPath } from "../lib/document/positions.ts";
import { findSecretsInText, sortFindings } from "../lib/document/read-document.ts";
import { valueAt } from "../lib/document/schema-at.ts";
import type { Finding, SkippedConfigPart } from "../lib/finding.ts";
import { isRecord } from "../lib/json.ts";
import { nearest } from "../lib/nearest.ts";
import { redact } from "../lib/secret.ts";
import {
  findNamesakes,
  isAccessEntry,
  isSameIssuer,
  keepUnlistedOut,
  nameAccessPart,
  onlyAccess,
  replaceBrokenEntries,
} from "./access-entries.ts";
import type { ConfigProblem } from "./check-config.ts";
import { Config } from "./schema.ts";
import { chooseSecretSource } from "./sections/values.ts";

/** A configuration with its invalid parts left out. */
export type PartialConfig = {
  readonly config: Config;
  readonly leftOut: readonly SkippedConfigPart[];
  readonly warnings: readonly Finding[];
};

/** Completes and checks a configuration that fits the schema. `hasAllClusters` is false if a cluster was left out. */
type ValidateConfig = (
  config: Config,
  hasAllClusters: boolean,
) => Promise<{ readonly config: Config; readonly problems: readonly ConfigProblem[] }>;

/**
 * The parts that sealwatch can run without, smallest first; `*` is any item. Everything else identifies or protects the
 * service (`listen`, `store`, `signIn`, `exporter.webConfigFile`), and an error there prevents the start. Each default in
 * `access` grants the least, so leaving out a part of it gives no one a right.
 */
const OPTIONAL: readonly (readonly string[])[] = [
  ...FEATURES.flatMap(({ optionalParts = [] }) => optionalParts),
  ["clusters", "*", "backups", "*"],
  ["clusters", "*", "clients"],
  ["clusters", "*"],
  ["exporter", "modules", "*"],
  ["exporter", "modules"],
  ["exporter", "collectors", "*"],
  ["exporter", "collectors"],
  ["exporter", "passthrough"],
  ["exporter", "timeout"],
  ["exporter", "timeoutOffset"],
  ["exporter", "compatMetrics"],
  ["exporter", "leaseWalk"],
  ["probes", "*"],
  ["probes"],
  ["exec", "*"],
  ["exec"],
  ["calls", "*"],
  ["calls"],
  ["schedule", "*"],
  ["schedule"],
  ["slack", "channels", "*"],
  ["slack", "postProblems"],
  ["slack"],
  ["prometheus"],
  ["alertmanager", "api"],
  ["alertmanager"],
  ["auditLog", "sensitivePaths", "*"],
  ["auditLog"],
  ["investigations"],
  ["access", "people", "*", "groups", "*"],
  ["access", "groups", "*", "people", "*"],
  ["access", "people", "*"],
  ["access", "groups", "*"],
  ["access", "*"],
  ["access"],
  ["runbooks"],
  ["externalUrl"],
  ["log"],
];

/** Files and variables are read on use and may appear later, so these rules never cause a part to be left out. */
const RULES_FOR_LATER: readonly string[] = ["unreadable-secret", "unreadable-file", "unusable-store"];

/**
 * An entry of `access` with one of these errors stays, because one edit can cause them in every entry. An account
 * without its service grants nothing, and each vote is checked for second ids anyway.
 */
const HARMLESS_IN_ACCESS: readonly string[] = ["no-issuer", "no-slack", "two-ids"];

type Problem = Pick<ConfigProblem | DocumentProblem, "path" | "on" | "rule" | "message">;

/**
 * Leaves out invalid optional parts until the rest is valid. Undefined if a required part is invalid or no cluster is
 * left.
 */
export async function findPartialConfig(
  file: string,
  text: string,
  validate: ValidateConfig,
): Promise<PartialConfig | undefined> {
  const document = parseLeniently(file, text);
  const found = document && (await leaveOutInvalid(document, Config, validate));
  return found && { ...found, leftOut: [...found.leftOut, ...secretsOf(file, text)] };
}

/** `running` with the valid parts of the file's `access`, whatever is wrong elsewhere. Undefined if it cannot be read. */
export async function findUsableAccess(
  file: string,
  text: string,
  running: Config,
  validate: ValidateConfig,
): Promise<PartialConfig | undefined> {
  const document = parseLeniently(file, text) ?? parseLeniently(file, onlyAccess(text));
  if (document === undefined || !isRecord(document.value)) return undefined;
  const { access } = document.value;
  // The section may have been misspelt, or the file cut off. Neither means that everyone was removed.
  if (access === undefined) return undefined;
  const schema = Config.pick({ access: true }).transform((parsed) => ({ ...running, ...parsed }));
  const found = await leaveOutInvalid({ ...document, value: { access } }, schema, validate);
  const { oidc } = running.access;
  if (found === undefined || found.config.access.oidc !== undefined || !isSameIssuer(access, oidc)) return found;
  // A mistake in another key of the issuer, such as its CA, must not sign everyone out.
  const leftOut = found.leftOut.filter(({ part }) => part !== "access.oidc");
  return { ...found, leftOut, config: { ...found.config, access: { ...found.config.access, oidc } } };
}

type ParsedFile = { readonly value: unknown; readonly findingOf: (problem: Problem) => Finding };

/** Tolerates syntax errors within the entries of `access`. */
function parseLeniently(file: string, text: string): ParsedFile | undefined {
  const strict = parseYaml(file, text);
  const repaired = strict.ok ? undefined : replaceBrokenEntries(file, text);
  const yaml = repaired === undefined ? strict : parseYaml(file, repaired.text);
  if (!yaml.ok) return undefined;
  return {
    value: yaml.value,
    findingOf: ({ path, on, rule, message }) => {
      const position = yaml.positions.at(path, { on: on ?? "value" });
      return repaired?.findings.get(position.line) ?? { file, ...position, rule, message: redact(message) };
    },
  };
}

type Removed = Map<string, { readonly path: DocumentPath; readonly problems: Problem[] }>;

async function leaveOutInvalid(
  { value, findingOf }: ParsedFile,
  schema: z.ZodType<Config>,
  validate: ValidateConfig,
): Promise<PartialConfig | undefined> {
  const removed: Removed = new Map();
  for (;;) {
    const paths = [...removed.values()].map(({ path }) => path);
    const { config, wrong, warnings } = await validateWithout(value, paths, schema, validate);
    if (wrong.length === 0) {
      const leftOut = [...removed.values()].map(({ path, problems }) => ({
        ...(nameAccessPart(path) ?? nameOf(path, value, paths)),
        findings: sortFindings([...new Set(problems.map(findingOf))]),
      }));
      return (
        config && {
          config: keepUnlistedOut(config, value, paths),
          leftOut,
          warnings: sortFindings(warnings.map(findingOf)),
        }
      );
    }
    if (wrong.map(optionalPart).some((path) => path === undefined || removed.has(keyOf(path)))) return undefined;
    for (const problem of wrong) {
      const path = optionalPart(problem) ?? [];
      removed.getOrInsert(keyOf(path), { path, problems: [] }).problems.push(problem);
    }
    removeNamesakes(removed, value);
  }
}

function removeNamesakes(removed: Removed, whole: unknown): void {
  for (const { path: invalid } of removed.values())
    for (const path of isAccessEntry(invalid) ? findNamesakes(whole, invalid) : []) {
      const message = `this entry has the name or an account of entry ${Number(invalid[2]) + 1}; keep one of them`;
      removed.getOrInsert(keyOf(path), { path, problems: [{ path, rule: "duplicate-name", message }] });
    }
}

type ValidationResult = {
  readonly config: Config | undefined;
  readonly wrong: readonly Problem[];
  readonly warnings: readonly Problem[];
};

/** Checks the file without the removed parts. The paths of the problems refer to the whole file. */
async function validateWithout(
  whole: unknown,
  removed: readonly DocumentPath[],
  schema: z.ZodType<Config>,
  validate: ValidateConfig,
): Promise<ValidationResult> {
  const value = without(whole, removed);
  const parsed = schema.safeParse(value);
  const inWhole = <T extends Problem>(problem: T): T => ({ ...problem, path: originalPath(problem.path, removed) });
  if (!parsed.success) {
    const context = { schema: Config, value, choose: chooseSecretSource };
    const wrong = parsed.error.issues.flatMap((issue) => explainIssue(issue, context)).map(inWhole);
    return { config: undefined, wrong, warnings: [] };
  }
  const clusters = removed.filter((path) => path[0] === "clusters" && path.length === 2);
  const { config, problems } = await validate(parsed.data, clusters.length === 0);
  const meant = problems.map(inWhole).filter((problem) => !isAboutRemoved(problem, removed));
  const isWrong = ({ severity, rule, path }: ConfigProblem): boolean =>
    severity === "error" &&
    !RULES_FOR_LATER.includes(rule) &&
    !(path[0] === "access" && HARMLESS_IN_ACCESS.includes(rule));
  return { config, wrong: meant.filter(isWrong), warnings: meant.filter((problem) => !isWrong(problem)) };
}

/**
 * A reference to a part that was left out is not an error. Once a cluster is left out, any unknown cluster name is
 * excused, because the name may be what was wrong with it.
 */
function isAboutRemoved({ path, rule }: ConfigProblem, removed: readonly DocumentPath[]): boolean {
  if (rule === "no-slack") return removed.some((each) => each[0] === "slack" && each.length === 1);
  if (rule === "no-issuer" || rule === "no-sign-in") return removed.some((each) => each[0] === "access");
  if (rule === "unknown-name" && path[0] === "access")
    return removed.some((each) => each[0] === "access" && each.length <= 3);
  const isOfCluster = rule === "unknown-cluster" || (rule === "unknown-name" && path[0] === "slack");
  return isOfCluster && removed.some((each) => each[0] === "clusters" && each.length === 2);
}

/** The smallest optional part that contains the problem. */
function optionalPart({ path, rule }: Problem): DocumentPath | undefined {
  const [section, key] = path;
  const isSection = path.length === 1 || (path.length === 2 && section === "exporter");
  if (rule !== "unknown-key" || !isSection) return matching(path);
  // A misspelt key counts as the key that was meant. One that resembles no known key may have been meant as a
  // protection, so it is not optional.
  const shape = path.length === 1 ? Config.shape : Config.shape.exporter.unwrap().shape;
  const meant = nearest(String(path.length === 1 ? section : key), Object.keys(shape));
  return meant !== undefined && matching([...path.slice(0, -1), meant]) !== undefined ? path : undefined;
}

function matching(path: DocumentPath): DocumentPath | undefined {
  const found = OPTIONAL.find(
    (part) => part.length <= path.length && part.every((step, index) => step === "*" || step === path[index]),
  );
  return found === undefined ? undefined : path.slice(0, found.length);
}

function keyOf(path: DocumentPath): string {
  return JSON.stringify(path.map(String));
}

function without(value: unknown, removed: readonly DocumentPath[]): unknown {
  const keys = new Set(removed.map(keyOf));
  const copy = (held: unknown, path: DocumentPath): unknown => {
    const isRemaining = (step: PropertyKey): boolean => !keys.has(keyOf([...path, step]));
    if (Array.isArray(held))
      return held.flatMap((each: unknown, index) => (isRemaining(index) ? [copy(each, [...path, index])] : []));
    if (typeof held !== "object" || held === null) return held;
    const remaining = Object.entries(held).filter(([key]) => isRemaining(key));
    return Object.fromEntries(remaining.map(([key, each]) => [key, copy(each, [...path, key])]));
  };
  return copy(value, []);
}

/** Translates list indexes back to the whole file, where the removed items still count. */
function originalPath(path: DocumentPath, removed: readonly DocumentPath[]): DocumentPath {
  const keys = new Set(removed.map(keyOf));
  const found: PropertyKey[] = [];
  for (const step of path) {
    const isRemoved = (index: number): boolean => keys.has(keyOf([...found, index]));
    found.push(typeof step === "number" ? originalIndex(step, isRemoved) : step);
  }
  return found;
}

function originalIndex(nth: number, isRemoved: (index: number) => boolean): number {
  let index = 0;
  for (let left = nth; left > 0 || isRemoved(index); index++) if (!isRemoved(index)) left--;
  return index;
}

const ITEM_LABELS: Readonly<Record<string, string>> = {
  clusters: "cluster",
  probes: "probe",
  schedule: "schedule",
  exec: "program",
  calls: "call",
};

function nameOf(
  path: DocumentPath,
  whole: unknown,
  removed: readonly DocumentPath[],
): Omit<SkippedConfigPart, "findings"> {
  const [first, second, third] = path.map(String);
  const section = path.slice(0, first === "exporter" || first === "alertmanager" ? 2 : 1).join(".");
  const named = (at: DocumentPath): string => {
    const name = valueAt(whole, [...at, "name"]);
    return typeof name === "string" ? redact(name).slice(0, 60) : String(Number(at.at(-1)) + 1);
  };
  if (first === "clusters" && third !== undefined)
    return { part: `${clusterPart(path, named(path))} of cluster ${named(path.slice(0, 2))}`, section };
  const label = path.length === 2 && first !== undefined ? ITEM_LABELS[first] : undefined;
  if (label === undefined) {
    const value = valueAt(whole, path);
    const isItem = section === "exporter.collectors" && typeof value === "string";
    return { part: isItem ? `collector ${redact(value).slice(0, 60)}` : path.map(String).join("."), section };
  }
  const name = named(path);
  // If two items share a name, the first one is in use, so say which one was left out.
  const others = valueAt(without(whole, removed), [first ?? ""]);
  const isTwice = Array.isArray(others) && others.some((each) => valueAt(each, ["name"]) === name);
  const part = `${label} ${name}${isTwice ? ` (item ${Number(second) + 1})` : ""}`;
  return { part, section, ...(first === "clusters" && { cluster: name }) };
}

/** A secret in the file does not prevent the start. It is reported so that it gets removed and rotated. */
function secretsOf(file: string, text: string): readonly SkippedConfigPart[] {
  const findings = findSecretsInText(file, text);
  return findings.length === 0 ? [] : [{ part: "a secret in the configuration file", section: "file", findings }];
}

function clusterPart(path: DocumentPath, name: string): string {
  if (typeof path.at(-1) !== "number") return `the section ${path.slice(2).join(".")}`;
  return path[2] === "backups" ? `backup ${name}` : `the entry ${name} in ${path.slice(2, -1).join(".")}`;
}
