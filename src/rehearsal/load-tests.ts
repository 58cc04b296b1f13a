import { readdir, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join } from "node:path";
import { z } from "zod";
import { registryFor, type Registry } from "../actions/registry.ts";
import { loadCallsAndExec } from "../config/load-calls.ts";
import { decodeYaml } from "../lib/document/parse-yaml.ts";
import type { DocumentPath, Positions } from "../lib/document/positions.ts";
import { readDocument, sortFindings, unreadableFile } from "../lib/document/read-document.ts";
import { readText } from "../lib/files/read-text.ts";
import { formatFinding, type Finding } from "../lib/finding.ts";
import { suggestion } from "../lib/nearest.ts";
import { loadCatalog, type CatalogEntry } from "../runbook/catalog/load.ts";
import { allSteps, definitionPath, stepAtPath } from "../runbook/steps.ts";
import { compileProgram } from "../runs/runner/compile-program.ts";
import type { CompileRun } from "../runs/runner/timeline.ts";
import type { OwnCalls } from "./answer.ts";
import { NODE_CHANGES, type Change } from "./change.ts";
import { checkAnswers, type Problem } from "./check-answers.ts";
import { castOf } from "./people.ts";
import {
  nodeNames,
  RunbookTestFile,
  settingOf,
  type ClusterSetting,
  type Rehearsal,
  type Rehearsed,
} from "./test-file.ts";

/** The part of the name before this is the runbook's id. */
const ENDING = ".test.yaml";

export type TestSuite = {
  readonly file: string;
  readonly entry: CatalogEntry;
  readonly compile: CompileRun;
  readonly tests: readonly Rehearsed[];
};

type LoadedTests = { readonly suites: readonly TestSuite[]; readonly findings: readonly Finding[] };

/** `named` goes before a test file's `config`; `fallback` is used without either, if it is there. */
type ConfigChoice = { readonly named?: string | undefined; readonly fallback?: string };

/** Loads test files and directories of them, each with the runbook beside it. Never throws: problems are findings. */
export async function loadTests(paths: readonly string[], config: ConfigChoice = {}): Promise<LoadedTests> {
  const found = (await Promise.all(paths.map(filesAt))).flat();
  const files = found.flatMap((each) => (typeof each === "string" ? [each] : []));
  const includable = await Promise.all(paths.map(folderOf));
  const loaded = await Promise.all(files.map(async (file) => await loadOne(file, includable, config)));
  const findings = [
    ...found.flatMap((each) => (typeof each === "string" ? [] : [each])),
    ...loaded.flatMap((each) => ("entry" in each ? [] : each)),
  ];
  return {
    suites: loaded.flatMap((each) => ("entry" in each ? [each] : [])),
    // Many test files may share one configuration, and with it its mistakes.
    findings: [...new Map(findings.map((finding) => [formatFinding(finding), finding])).values()],
  };
}

async function filesAt(path: string): Promise<readonly (string | Finding)[]> {
  try {
    if (!(await stat(path)).isDirectory()) return [testFileOf(path)];
    const names = (await readdir(path)).filter((name) => name.endsWith(ENDING)).sort();
    return names.map((name) => join(path, name));
  } catch (error) {
    return [unreadableFile(path, error)];
  }
}

async function folderOf(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  return found?.isDirectory() === true ? path : dirname(path);
}

/** The path of a runbook stands for its test file. */
function testFileOf(path: string): string {
  return path.endsWith(ENDING) || !path.endsWith(".yaml") ? path : path.replace(/[.]yaml$/u, ENDING);
}

async function loadOne(
  file: string,
  includable: readonly string[],
  config: ConfigChoice,
): Promise<TestSuite | readonly Finding[]> {
  const text = await readText(file, decodeYaml).catch((error: unknown) => unreadableFile(file, error));
  if (typeof text !== "string") return [text];
  const id = basename(file, ENDING);
  const own = await ownCallsOf(file, text, config);
  if (!own.ok) return own.findings;
  const declarations = registryFor(own.calls);
  const { runbooks, findings } = await loadCatalog({
    directory: dirname(file),
    includable,
    declarations,
    only: [`${id}.yaml`],
  });
  const entry = runbooks.get(id);
  const reading = readTestFile({ file, text, id, entry, own });
  if (!reading.ok || entry === undefined) return [...findings, ...(reading.ok ? [] : reading.findings)];
  return suiteOf(file, reading.file, { entry, own, registry: declarations });
}

const NamesConfig = z.object({ config: z.string().min(1).optional() });

/** Read apart from the rest of the test file, so that a mistake there does not make the runbook's calls unknown. */
async function ownCallsOf(
  file: string,
  text: string,
  { named, fallback }: ConfigChoice,
): ReturnType<typeof loadCallsAndExec> {
  if (named !== undefined) return await loadCallsAndExec(named, { isNamed: true });
  const reading = readDocument({ file, text, schema: NamesConfig });
  if (!reading.ok) return reading;
  const { config } = reading.value;
  if (config !== undefined)
    return await loadCallsAndExec(isAbsolute(config) ? config : join(dirname(file), config), { isNamed: true });
  return fallback === undefined
    ? { ok: true, calls: [], exec: [] }
    : await loadCallsAndExec(fallback, { isNamed: false });
}

type Loaded = { readonly entry: CatalogEntry; readonly own: OwnCalls; readonly registry: Registry };

function suiteOf(file: string, written: RunbookTestFile, { entry, own, registry }: Loaded): TestSuite {
  const { cluster, inputs, answers, people, tests } = written;
  const program = compileProgram(entry.runbook, entry.included, registry, registry.actions);
  // Compiled once for all plays, because compiling takes longer than a play.
  const compile: CompileRun = () => program;
  const cast = castOf(people);
  return {
    file,
    entry,
    compile,
    tests: tests.map((test) => ({
      test,
      entry,
      compile,
      ...registry,
      own,
      answers: [...test.answers, ...answers],
      cast,
      setting: settingOf(cluster, test.cluster),
      inputs: textsOf({ ...inputs, ...test.inputs }),
    })),
  };
}

function textsOf(values: Readonly<Record<string, string | number | boolean>>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}

export type TestFileReading =
  { readonly ok: true; readonly file: RunbookTestFile } | { readonly ok: false; readonly findings: readonly Finding[] };

/** `entry` is the runbook beside the test file; undefined if that could not be loaded. */
type TestFileSource = {
  readonly file: string;
  readonly text: string;
  /** The runbook's id by the file's name. */
  readonly id: string;
  readonly entry: CatalogEntry | undefined;
  readonly own?: OwnCalls;
};

/** Never throws. Reports every unknown step, node, input and person at once. */
export function readTestFile({
  file,
  text,
  id,
  entry,
  own = { calls: [], exec: [] },
}: TestFileSource): TestFileReading {
  const reading = readDocument({ file, text, schema: RunbookTestFile });
  if (!reading.ok) return reading;
  const { value, positions } = reading;
  const problems = [
    ...ofFile(value, id),
    ...checkAnswers(value, own),
    ...(entry === undefined ? [] : problemsOf(value, entry)),
  ];
  const findings = problems.map((problem) => findingOf(file, problem, positions));
  return findings.length === 0 ? { ok: true, file: value } : { ok: false, findings: sortFindings(findings) };
}

function findingOf(file: string, { path, rule, message }: Problem, positions: Positions): Finding {
  return { file, ...positions.at(path), rule, message };
}

function ofFile({ runbook, tests }: RunbookTestFile, id: string): readonly Problem[] {
  const names = tests.map(({ name }) => name);
  const twice = tests.flatMap(({ name }, index) =>
    names.indexOf(name) < index
      ? [
          {
            path: ["tests", index, "name"],
            rule: "duplicate-test",
            message: `the name "${name}" is another test's already`,
          },
        ]
      : [],
  );
  if (runbook === id) return twice;
  const message = `"${runbook}" is not the runbook of this file; write ${id}, or call the file ${runbook}.test.yaml`;
  return [{ path: ["runbook"], rule: "file-name", message }, ...twice];
}

function problemsOf(file: RunbookTestFile, entry: CatalogEntry): readonly Problem[] {
  const cast = [...castOf(file.people).keys()];
  const common = settingProblems(file.cluster, ["cluster"], nodeNames(file.cluster));
  return [
    ...common,
    ...inputProblems(file.inputs, ["inputs"], entry),
    ...file.tests.flatMap((test, index) => ofTest(test, { at: ["tests", index], cast, entry, shared: file.cluster })),
  ];
}

type TestContext = {
  readonly at: DocumentPath;
  readonly cast: readonly string[];
  readonly entry: CatalogEntry;
  readonly shared: ClusterSetting;
};

function ofTest(test: Rehearsal, { at, cast, entry, shared }: TestContext): readonly Problem[] {
  const nodes = nodeNames(settingOf(shared, test.cluster));
  const step = (path: string, ...rest: DocumentPath): readonly Problem[] => stepProblems(path, [...at, ...rest], entry);
  const person = (name: string, ...rest: DocumentPath): readonly Problem[] =>
    nameProblems(name, cast, { path: [...at, ...rest], rule: "unknown-person", what: "person" });
  const { gates, failures, path = [], cluster } = test.expect;
  return [
    ...settingProblems(test.cluster, [...at, "cluster"], nodes),
    ...inputProblems(test.inputs, [...at, "inputs"], entry),
    ...person(test.by, "by"),
    ...test.changes.flatMap(({ when, do: all }, index) => [
      ...(when === "start" ? [] : step(when, "changes", index, "when")),
      ...changeProblems(all, [...at, "changes", index, "do"], nodes),
    ]),
    ...test.people.flatMap((scene, index) => [
      ...step(scene.at, "people", index, "at"),
      ...[scene.by].flat().flatMap((name) => person(name, "people", index, "by")),
      ...(scene.assign === undefined ? [] : person(scene.assign, "people", index, "assign")),
    ]),
    ...path.flatMap((each, index) => step(each, "expect", "path", index)),
    ...(["reaches", "neverReaches"] as const).flatMap((key) =>
      (test.expect[key] ?? []).flatMap((each, index) => reachProblems(each, [...at, "expect", key, index], entry)),
    ),
    ...gates.flatMap((gate, index) => step(gate.step, "expect", "gates", index, "step")),
    ...failures.flatMap((failure, index) => step(failure.step, "expect", "failures", index, "step")),
    ...nodeProblems(
      [cluster?.leader ?? "none", ...(cluster?.sealed ?? []), ...(cluster?.members ?? [])],
      [...at, "expect", "cluster"],
      ["none", ...nodes],
    ),
  ];
}

function settingProblems(setting: ClusterSetting, at: DocumentPath, nodes: readonly string[]): readonly Problem[] {
  return [
    ...changeProblems(setting.faults, [...at, "faults"], nodes),
    ...(["unmatched", "renamed", "unconfigured"] as const).flatMap((key) =>
      nodeProblems(setting[key], [...at, key], nodes),
    ),
    ...podProblems(setting.kubernetes, [...at, "kubernetes"], nodes),
  ];
}

function changeProblems(
  changes: readonly Change[] | undefined,
  at: DocumentPath,
  nodes: readonly string[],
): readonly Problem[] {
  return (changes ?? []).flatMap((change, index) => [
    ...NODE_CHANGES.flatMap((key) => nodeProblems(change[key], [...at, index, key], nodes)),
    ...(["upgrade", "certificate", "reseal"] as const).flatMap((key) =>
      nodeProblems(Object.keys(change[key] ?? {}), [...at, index, key], nodes),
    ),
    ...podProblems(change.kubernetes, [...at, index, "kubernetes"], nodes),
  ]);
}

function podProblems(given: Change["kubernetes"], at: DocumentPath, nodes: readonly string[]): readonly Problem[] {
  return (["stranded", "broken", "recreate"] as const).flatMap((key) =>
    nodeProblems(given?.[key], [...at, key], nodes),
  );
}

function nodeProblems(
  names: readonly string[] | undefined,
  path: DocumentPath,
  nodes: readonly string[],
): readonly Problem[] {
  return (names ?? []).flatMap((name) => nameProblems(name, nodes, { path, rule: "unknown-node", what: "node" }));
}

function inputProblems(inputs: object, at: DocumentPath, { runbook }: CatalogEntry): readonly Problem[] {
  return Object.keys(inputs).flatMap((name) =>
    nameProblems(name, Object.keys(runbook.inputs), { path: [...at, name], rule: "unknown-input", what: "input" }),
  );
}

function stepProblems(path: string, at: DocumentPath, entry: CatalogEntry): readonly Problem[] {
  if (stepAtPath(entry, path) !== undefined) return [];
  const known = allSteps(entry).map((each) => each.path);
  const message = `there is no step "${definitionPath(path)}" in ${entry.runbook.id}${suggestion(path, known)}`;
  return [{ path: at, rule: "unknown-step", message }];
}

/** No run has a step with a misplaced round, so `neverReaches` would always hold for it. */
function reachProblems(path: string, at: DocumentPath, entry: CatalogEntry): readonly Problem[] {
  const unknown = stepProblems(path, at, entry);
  if (unknown.length > 0) return unknown;
  const withoutRounds = path.replaceAll(/\[(?:0|[1-9]\d*)\](?=[.])/gu, (round, index: number) =>
    "forEach" in (stepAtPath(entry, path.slice(0, index)) ?? {}) ? "" : round,
  );
  if (withoutRounds === definitionPath(path)) return [];
  const message = `"${path}" cannot begin: a round stands between a loop and its step, like rolling[0].restart`;
  return [{ path: at, rule: "unknown-step", message }];
}

type Named = { readonly path: DocumentPath; readonly rule: string; readonly what: string };

function nameProblems(name: string, known: readonly string[], { path, rule, what }: Named): readonly Problem[] {
  return known.includes(name)
    ? []
    : [{ path, rule, message: `there is no ${what} "${name}"${suggestion(name, known)}` }];
}
