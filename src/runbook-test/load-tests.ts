import { stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join } from "node:path";
import { z } from "zod";
import { registryFor, type Registry } from "../actions/registry.ts";
import { loadWithShipped } from "../app/load-settings.ts";
import { loadCallsAndExec } from "../config/load-calls.ts";
import { readDocument, unreadableFile } from "../lib/document/read-document.ts";
import { readText } from "../lib/files/read-text.ts";
import { formatFinding, type Finding } from "../lib/finding.ts";
import {
  isRunbookFile,
  builtinRunbooks,
  runbookFolderOf,
  TEST_FILE_SUFFIX,
  testFilesOf,
  testFilesIn,
} from "../runbook/catalog/layout.ts";
import type { CatalogEntry, CatalogSource } from "../runbook/catalog/load.ts";
import { compileProgram } from "../runs/runner/compile-program.ts";
import type { CompileRun } from "../runs/runner/timeline.ts";
import type { CustomCalls } from "./scripted-response.ts";
import { createUsers } from "./users.ts";
import { readTestFile } from "./read-test-file.ts";
import type { RunbookTestFile, PreparedTest } from "./test-file.ts";
import { settingOf, type ClusterSetting } from "./cluster-setting.ts";
import { simulatedHostActions } from "./environment/host-calls.ts";

export type TestSuite = {
  readonly file: string;
  readonly entry: CatalogEntry;
  readonly compile: CompileRun;
  readonly tests: readonly PreparedTest[];
};

type LoadedTests = { readonly suites: readonly TestSuite[]; readonly findings: readonly Finding[] };

/** `named` overrides a test file's `config`. If neither is given, `fallback` is used if that file exists. */
type ConfigChoice = { readonly named?: string | undefined; readonly fallback?: string };

/** Loads test files and directories of them, each with its runbook. Never throws: problems are findings. */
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

/** The path of a runbook stands for its tests. */
async function filesAt(path: string): Promise<readonly (string | Finding)[]> {
  try {
    if (!(await stat(path)).isDirectory()) return isRunbookFile(path) ? await testFilesOf(path) : [path];
    return await testFilesIn(path);
  } catch (error) {
    return [unreadableFile(path, error)];
  }
}

async function folderOf(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  return await runbookFolderOf(found?.isDirectory() === true ? path : dirname(path));
}

async function loadOne(
  file: string,
  includable: readonly string[],
  config: ConfigChoice,
): Promise<TestSuite | readonly Finding[]> {
  const text = await readText(file).catch((error: unknown) => unreadableFile(file, error));
  if (typeof text !== "string") return [text];
  const id = basename(file, TEST_FILE_SUFFIX);
  const own = await readCustomCalls(file, text, config);
  if (!own.ok) return own.findings;
  const declarations = registryFor(own.calls);
  const { runbooks, parts, findings } = await loadWithShipped({
    ...(await foldersFor(`${id}.yaml`, await runbookFolderOf(dirname(file)))),
    includable,
    declarations,
    only: [`${id}.yaml`],
  });
  const entry = runbooks.get(id) ?? parts?.get(id);
  const reading = readTestFile({ file, text, id, entry, own });
  if (!reading.ok || entry === undefined) return [...findings, ...(reading.ok ? [] : reading.findings)];
  return suiteOf(file, reading.file, { entry, own, registry: declarations });
}

/** A team may test a shipped runbook with its own calls and sections, without a copy of that runbook. */
async function foldersFor(name: string, own: string): Promise<Pick<CatalogSource, "directory" | "added">> {
  const has = async (folder: string): Promise<boolean> => (await stat(join(folder, name)).catch(() => false)) !== false;
  const isShipped = !(await has(own)) && (await has(builtinRunbooks));
  return isShipped ? { directory: builtinRunbooks, added: [own] } : { directory: own };
}

const NamesConfig = z.object({ config: z.string().min(1).optional() });

/**
 * Reads `config` separately from the rest of the test file, so that a mistake elsewhere in the file does not make the
 * runbook's custom calls unknown.
 */
async function readCustomCalls(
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

type SuiteDependencies = { readonly entry: CatalogEntry; readonly own: CustomCalls; readonly registry: Registry };

function suiteOf(file: string, written: RunbookTestFile, { entry, own, registry }: SuiteDependencies): TestSuite {
  const { cluster, inputs, answers, people, tests } = written;
  const actionsFor = ({ calls }: ClusterSetting) =>
    new Map([...registry.actions, ...simulatedHostActions(own.calls, calls)]);
  const program = compileProgram(entry.runbook, entry.included, registry, actionsFor(cluster));
  // Compiled once for all executions, because compiling takes longer than running a test.
  const compile: CompileRun = () => program;
  const users = createUsers(people);
  return {
    file,
    entry,
    compile,
    tests: tests.map((test) => ({
      test,
      entry,
      compile,
      checks: registry.checks,
      actions: actionsFor(settingOf(cluster, test.cluster)),
      own,
      answers: [...test.answers, ...answers],
      users,
      setting: settingOf(cluster, test.cluster),
      inputs: textsOf({ ...inputs, ...test.inputs }),
    })),
  };
}

function textsOf(values: Readonly<Record<string, string | number | boolean>>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}
