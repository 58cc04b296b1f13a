import { readdir, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { registryFor, type Registry } from "../../actions/registry.ts";
import { loadWithShipped } from "../../app/load-settings.ts";
import type { Call } from "../../config/sections/calls.ts";
import { unreadableFile } from "../../lib/document/read-document.ts";
import type { Finding } from "../../lib/finding.ts";
import { packageVersion } from "../../lib/package/files.ts";
import { builtinRunbooks, filesIn, isPartFile, PARTS_FOLDER, runbookFolderOf } from "../../runbook/catalog/layout.ts";
import type { LoadedCatalog } from "../../runbook/catalog/load.ts";
import { rules } from "../../runbook/lint.ts";
import { EXIT, reportFindings, type Io } from "../io.ts";

export type LintFormat = "text" | "json" | "sarif";

/**
 * Lints runbook files and directories with the server's own code; without paths, the built-in runbooks. Any finding
 * gives exit code 2, and a path without a runbook is a finding.
 */
export async function runbookLint(
  io: Io,
  paths: readonly string[],
  format: LintFormat,
  calls: readonly Call[] = [],
): Promise<number> {
  const declarations = registryFor(calls);
  const targets = await groupByDirectory(paths.length === 0 ? [builtinRunbooks] : paths);
  const includable = targets.map(({ directory }) => directory);
  const loaded = await Promise.all(targets.map(async (target) => await load(target, includable, declarations)));
  const findings = loaded.flatMap((catalog) => catalog.findings);
  const good = loaded.reduce((sum, catalog) => sum + catalog.runbooks.size, 0);
  if (format === "sarif") io.out(sarifLog(findings, { version: packageVersion(), rules }));
  else reportFindings(io, findings, format === "json");
  if (format === "text") for (const line of await replacements(loaded)) io.out(line);
  if (format === "text") io.out(`${good} runbook(s) good, ${findings.length} finding(s)`);
  return findings.length === 0 ? EXIT.fine : EXIT.badInput;
}

/** Says which files would replace a shipped runbook, or one of an earlier path, in `runbooks.directories`. */
async function replacements(loaded: readonly Pick<LoadedCatalog, "runbooks">[]): Promise<readonly string[]> {
  const used = new Map((await filesIn(builtinRunbooks, [PARTS_FOLDER])).map((file) => [basename(file), file]));
  const lines: string[] = [];
  for (const { file, extends: base } of loaded.flatMap(({ runbooks }) => [...runbooks.values()])) {
    const earlier = used.get(basename(file));
    if (base !== undefined) lines.push(`${file}: extends ${base}`);
    else if (earlier !== undefined && resolve(earlier) !== resolve(file)) lines.push(`${file}: replaces ${earlier}`);
    used.set(basename(file), file);
  }
  return lines;
}

/** A whole directory, or only some of its files. */
type LintTarget = { readonly directory: string; readonly only: readonly string[] | undefined };

/** Groups files by directory, so that the runbooks they include are read only once. */
async function groupByDirectory(paths: readonly string[]): Promise<readonly LintTarget[]> {
  const targets: LintTarget[] = [];
  const files = new Map<string, string[]>();
  for (const path of paths) {
    const isDirectory = await stat(path).then(
      (stats) => stats.isDirectory(),
      () => false,
    );
    const directory = isDirectory ? path : dirname(path);
    // A part is linted in the folder above its `parts/`, where the runbook of a section is.
    const folder = isDirectory || isPartFile(path) ? await runbookFolderOf(directory) : directory;
    const parts = isDirectory && folder !== directory ? (await readdir(path)).filter(isPartFile) : [];
    if (!isDirectory) files.getOrInsert(folder, []).push(basename(path));
    else if (parts.length > 0) files.getOrInsert(folder, []).push(...parts);
    else targets.push({ directory, only: undefined });
  }
  return [...targets, ...[...files].map(([directory, only]) => ({ directory, only }))];
}

async function load(
  { directory, only }: LintTarget,
  includable: readonly string[],
  declarations: Registry,
): Promise<Pick<LoadedCatalog, "runbooks" | "findings">> {
  const source = { directory, includable, declarations, ...(only !== undefined && { only }) };
  const { runbooks: whole, parts = [], findings } = await loadWithShipped(source);
  const runbooks = new Map([...whole, ...parts]);
  const strange = await Promise.all((only ?? []).filter((name) => !/\.ya?ml$/u.test(name)).map(noRunbook(directory)));
  const all = [...findings, ...strange];
  if (runbooks.size + all.length > 0) return { runbooks, findings: all };
  const where = only === undefined ? directory : join(directory, only[0] ?? "");
  const message =
    "there is no runbook here: no *.yaml other than *.test.yaml; subdirectories other than parts/ are not searched";
  return { runbooks, findings: [{ file: where, line: 1, column: 1, rule: "no-runbook", message }] };
}

function noRunbook(directory: string): (name: string) => Promise<Finding> {
  return async (name) => {
    const file = join(directory, name);
    const why = await stat(file).then(
      () => undefined,
      (error: unknown) => error,
    );
    if (why !== undefined) return unreadableFile(file, why);
    return {
      file,
      line: 1,
      column: 1,
      rule: "file-name",
      message: "is not a runbook; a runbook's file is named <id>.yaml",
    };
  };
}

export type SarifTool = {
  readonly version: string;
  readonly rules: readonly { readonly name: string; readonly summary: string }[];
};

/**
 * Renders findings as SARIF 2.1.0, which GitHub, GitLab and editors read
 * (https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html). Relative paths stay relative to the working
 * directory.
 */
export function sarifLog(findings: readonly Finding[], tool: SarifTool): string {
  const others = findings.map(({ rule }) => rule).filter((rule) => !tool.rules.some(({ name }) => name === rule));
  const ids = [...tool.rules.map(({ name }) => name), ...new Set(others)];
  const log = {
    $schema: "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json",
    version: "2.1.0",
    runs: [
      {
        tool: { driver: { name: "sealwatch", version: tool.version, rules: ids.map((id) => descriptor(id, tool)) } },
        columnKind: "utf16CodeUnits",
        results: findings.map((finding) => resultOf(finding, ids)),
      },
    ],
  };
  return JSON.stringify(log, undefined, 2);
}

function descriptor(id: string, { rules }: SarifTool) {
  const summary = rules.find(({ name }) => name === id)?.summary;
  return summary === undefined ? { id } : { id, shortDescription: { text: summary } };
}

function resultOf({ file, line, column, rule, message }: Finding, ids: readonly string[]) {
  return {
    ruleId: rule,
    ruleIndex: ids.indexOf(rule),
    level: "error",
    message: { text: message },
    locations: [
      {
        physicalLocation: {
          artifactLocation: { uri: uriOf(file) },
          region: { startLine: line, startColumn: column },
        },
      },
    ],
  };
}

/** A file name may contain characters that a URI must escape: space, `#`, `%`. */
function uriOf(file: string): string {
  if (isAbsolute(file)) return pathToFileURL(file).href;
  return file.split(sep).map(encodeURIComponent).join("/");
}
