import { hostCallMistakes } from "../config/check-host-calls.ts";
import type { DocumentPath, Positions } from "../lib/document/positions.ts";
import { readDocument, sortFindings } from "../lib/document/read-document.ts";
import type { Finding } from "../lib/finding.ts";
import { suggestion } from "../lib/nearest.ts";
import type { CatalogEntry } from "../runbook/catalog/load.ts";
import { allSteps, definitionPath, stepAtPath } from "../runbook/steps.ts";
import type { CustomCalls } from "./scripted-response.ts";
import { NODE_CHANGES, type Change } from "./change.ts";
import { checkResponses, type Problem } from "./check-responses.ts";
import { createUsers } from "./users.ts";
import { nodeNames, RunbookTestFile, type TestCase } from "./test-file.ts";
import { settingOf, type ClusterSetting } from "./cluster-setting.ts";

export type TestFileReading =
  { readonly ok: true; readonly file: RunbookTestFile } | { readonly ok: false; readonly findings: readonly Finding[] };

/** `entry` is the runbook beside the test file; undefined if that could not be loaded. */
type TestFileSource = {
  readonly file: string;
  readonly text: string;
  /** The runbook's id by the file's name. */
  readonly id: string;
  readonly entry: CatalogEntry | undefined;
  readonly own?: CustomCalls;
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
    ...checkResponses(value, own),
    ...hostCallProblems(value, own),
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

function hostCallProblems({ cluster, tests }: RunbookTestFile, { calls }: CustomCalls): readonly Problem[] {
  const settings = [
    { at: ["cluster"], own: cluster },
    ...tests.map((test, index) => ({ at: ["tests", index, "cluster"], own: test.cluster })),
  ];
  return settings.flatMap(({ at, own }) =>
    [...hostCallMistakes({ ...own, name: own.name ?? cluster.name ?? "prod" }, calls)].map(([path, message]) => ({
      path: [...at, "calls", ...path],
      rule: "invalid-host-call",
      message,
    })),
  );
}

function problemsOf(file: RunbookTestFile, entry: CatalogEntry): readonly Problem[] {
  const users = [...createUsers(file.people).keys()];
  const common = settingProblems(file.cluster, ["cluster"], nodeNames(file.cluster));
  return [
    ...common,
    ...inputProblems(file.inputs, ["inputs"], entry),
    ...file.tests.flatMap((test, index) => ofTest(test, { at: ["tests", index], users, entry, shared: file.cluster })),
  ];
}

type TestContext = {
  readonly at: DocumentPath;
  readonly users: readonly string[];
  readonly entry: CatalogEntry;
  readonly shared: ClusterSetting;
};

function ofTest(test: TestCase, { at, users, entry, shared }: TestContext): readonly Problem[] {
  const nodes = nodeNames(settingOf(shared, test.cluster));
  const step = (path: string, ...rest: DocumentPath): readonly Problem[] => stepProblems(path, [...at, ...rest], entry);
  const person = (name: string, ...rest: DocumentPath): readonly Problem[] =>
    nameProblems(name, users, { path: [...at, ...rest], rule: "unknown-person", what: "person" });
  const { gates, failures, path = [], cluster } = test.expect;
  return [
    ...settingProblems(test.cluster, [...at, "cluster"], nodes),
    ...inputProblems(test.inputs, [...at, "inputs"], entry),
    ...person(test.by, "by"),
    ...test.changes.flatMap(({ when, do: all }, index) => [
      ...(when === "start" ? [] : step(when, "changes", index, "when")),
      ...changeProblems(all, [...at, "changes", index, "do"], nodes),
    ]),
    ...test.people.flatMap((interaction, index) => [
      ...step(interaction.at, "people", index, "at"),
      ...[interaction.by].flat().flatMap((name) => person(name, "people", index, "by")),
      ...(interaction.assign === undefined ? [] : person(interaction.assign, "people", index, "assign")),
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
    ...(["upgrade", "certificate", "reseal", "logs"] as const).flatMap((key) =>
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

/**
 * Refuses a path with a round index in the wrong place. No run has such a step, so `neverReaches` would always pass.
 */
function reachProblems(path: string, at: DocumentPath, entry: CatalogEntry): readonly Problem[] {
  const unknown = stepProblems(path, at, entry);
  if (unknown.length > 0) return unknown;
  const withoutRounds = path.replaceAll(/\[(?:0|[1-9]\d*)\](?=[.])/gu, (round, index: number) =>
    "forEach" in (stepAtPath(entry, path.slice(0, index)) ?? {}) ? "" : round,
  );
  if (withoutRounds === definitionPath(path)) return [];
  const message = `"${path}" cannot start: a round goes between a loop and its step, like rolling[0].restart`;
  return [{ path: at, rule: "unknown-step", message }];
}

type NameUse = { readonly path: DocumentPath; readonly rule: string; readonly what: string };

function nameProblems(name: string, known: readonly string[], { path, rule, what }: NameUse): readonly Problem[] {
  return known.includes(name)
    ? []
    : [{ path, rule, message: `there is no ${what} "${name}"${suggestion(name, known)}` }];
}
