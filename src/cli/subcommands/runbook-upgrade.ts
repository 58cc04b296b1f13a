import { readdir, readFile, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { actions, checks } from "../../actions/registry.ts";
import { decodeYaml } from "../../lib/document/parse-yaml.ts";
import { unreadableFile } from "../../lib/document/read-document.ts";
import { toFailure } from "../../lib/failure.ts";
import { readText } from "../../lib/files/read-text.ts";
import { replaceText } from "../../lib/files/replace-text.ts";
import type { Finding } from "../../lib/finding.ts";
import { loadCatalog } from "../../runbook/catalog/load.ts";
import { MAX_CHARACTERS, parseFile } from "../../runbook/parse.ts";
import { upgradeRunbook } from "../../runbook/upgrade/upgrade.ts";
import { EXIT, reportFindings, type Io } from "../io.ts";

export type UpgradeMode = "write" | "check" | "print";

/** Upgrades each file separately, so a broken one does not block the others. The exit code is the worst one. */
export async function runbookUpgrade(
  io: Io,
  paths: readonly string[],
  mode: UpgradeMode,
  json = false,
): Promise<number> {
  const files = (await Promise.all(paths.map(runbooksAt))).flat();
  if (files.length === 0) {
    io.err(`sealwatch: there is no runbook in ${paths.join(", ")}: no *.yaml other than *.test.yaml`);
    return EXIT.badInput;
  }
  if (mode === "print" && files.length > 1) {
    io.err(`sealwatch: --print shows one runbook, and ${files.length} were given; name one file`);
    return EXIT.badInput;
  }
  let code: number = EXIT.fine;
  for (const file of files) code = Math.max(code, await upgradeFile(io, file, mode, json));
  return code;
}

/** Tests are skipped, so that `runbooks/*.yaml` can be given. */
async function runbooksAt(path: string): Promise<readonly string[]> {
  const names = await readdir(path).catch(() => undefined);
  const files = names?.filter((name) => /^[^.].*\.yaml$/u.test(name)).map((name) => join(path, name)) ?? [path];
  return files.filter((file) => !file.endsWith(".test.yaml")).sort();
}

async function upgradeFile(io: Io, file: string, mode: UpgradeMode, json: boolean): Promise<number> {
  const read = await readRunbook(file);
  if ("findings" in read) {
    reportFindings(io, read.findings, false);
    io.err(`${file}: not upgraded, because it cannot be read as a runbook`);
    return EXIT.badInput;
  }
  const { text, rewritten, left } = upgradeRunbook(file, read.text);
  const damage = rewritten === 0 ? [] : await newFindings(file, read.text, text);
  if (damage.length > 0) {
    for (const { message } of damage) io.err(`${file}: ${message}`);
    io.err(`${file}: not upgraded, because the result would have these mistakes; the file still works as it is`);
    return EXIT.failed;
  }
  if (mode === "print") io.exact(text);
  if (mode === "write" && rewritten > 0 && !(await write(io, file, read.bytes, text))) return EXIT.failed;
  const staying = mode === "check" ? left.before : left.after;
  reportFindings(io, staying, false);
  if (json) io.out(JSON.stringify({ file, rewritten, left: staying.length }));
  else if (mode !== "print") io.out(`${file}: ${summary(rewritten, staying.length, mode)}`);
  return mode === "check" && rewritten > 0 ? EXIT.failed : EXIT.fine;
}

type Reading = { readonly bytes: Uint8Array; readonly text: string } | { readonly findings: readonly Finding[] };

async function readRunbook(file: string): Promise<Reading> {
  try {
    if ((await stat(file)).size > 4 * MAX_CHARACTERS) {
      const message = `the file has more than ${MAX_CHARACTERS} characters`;
      return { findings: [{ file, line: 1, column: 1, rule: "too-much", message }] };
    }
    const bytes = await readFile(file);
    const text = decodeYaml(bytes);
    const parsing = parseFile(file, text);
    return parsing.ok ? { bytes, text } : parsing;
  } catch (error) {
    return { findings: [unreadableFile(file, error)] };
  }
}

/** The result must parse, and it must pass lint if the original does. */
async function newFindings(file: string, before: string, after: string): Promise<readonly Finding[]> {
  const parsing = parseFile(file, after);
  if (!parsing.ok) return parsing.findings;
  const findings = await lint(file, after);
  return findings.length === 0 || (await lint(file, before)).length > 0 ? [] : findings;
}

/** Lints a text in the place of a file, with the runbooks that it includes from there. */
async function lint(file: string, text: string): Promise<readonly Finding[]> {
  const { findings } = await loadCatalog({
    directory: dirname(file),
    only: [basename(file)],
    declarations: { checks, actions },
    readText: async (other) => (resolve(other) === resolve(file) ? text : await readText(other, decodeYaml)),
  });
  return findings;
}

async function write(io: Io, file: string, before: Uint8Array, text: string): Promise<boolean> {
  try {
    await replaceText(file, before, text);
    return true;
  } catch (error) {
    const why = (error as NodeJS.ErrnoException).code ?? toFailure(error).message;
    io.err(`${file}: cannot write the file or its directory (${why}); it is unchanged, and --print shows the result`);
    return false;
  }
}

function summary(rewritten: number, left: number, mode: UpgradeMode): string {
  const done =
    rewritten === 0 ? "nothing to rewrite" : `${rewritten} text(s) ${mode === "check" ? "would be " : ""}rewritten`;
  return left === 0 ? done : `${done}, ${left} left for you`;
}
