import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { registryFor } from "../../actions/registry.ts";
import { catalogSource, loadWithShipped } from "../../app/load-settings.ts";
import { suggestion } from "../../lib/nearest.ts";
import { builtinRunbooks, runbookFolderOf } from "../../runbook/catalog/layout.ts";
import type { CatalogEntry, CatalogSource } from "../../runbook/catalog/load.ts";
import type { Declarations } from "../../runbook/scope.ts";
import type { Summaries } from "../../runs/engine/flow-text.ts";
import { flowOf } from "../../runs/engine/flow.ts";
import { procedureOf } from "../../runs/procedure/procedure.ts";
import { EXIT, reportFindings, type Io } from "../io.ts";
import { defaultConfigFile } from "../options.ts";
import { renderFlow } from "../runbook/render-flow.ts";
import { renderProcedure } from "../runbook/render-procedure.ts";
import { withCalls, withSettings, type Env } from "../settings.ts";

export type ShowOptions = { readonly config?: string; readonly full: boolean; readonly json: boolean };

/**
 * Prints a runbook as a procedure, or with `--full` every step. A file is loaded as the linter loads it, and an id is
 * looked up as the server does. The exit code is 2 if the runbook is missing or has mistakes.
 */
export async function runbookShow(io: Io, env: Env, name: string, options: ShowOptions): Promise<number> {
  return await withCalls({ io, env }, options.config, async (calls) => {
    const declarations = registryFor(calls);
    const show = (entry: CatalogEntry | undefined): number => {
      if (entry === undefined) return EXIT.badInput;
      print(io, entry, declarations, options);
      return EXIT.fine;
    };
    if (/[./\\]/u.test(name)) return show(await loadFile(io, name, declarations));
    const file = options.config ?? defaultConfigFile(env);
    if (!existsSync(file)) return show(await loadId(io, name, { directory: builtinRunbooks, declarations }));
    return await withSettings({ io, env, needsSecrets: false }, file, async (settings) =>
      show(await loadId(io, name, { ...catalogSource(settings), declarations })),
    );
  });
}

async function loadFile(io: Io, path: string, declarations: Declarations): Promise<CatalogEntry | undefined> {
  const file = basename(path).replace(/[.]test[.]yaml$/u, ".yaml");
  const directory = await runbookFolderOf(dirname(path));
  const loaded = await loadWithShipped({ directory, declarations, only: [file] });
  const [entry] = loaded.runbooks.values();
  reportFindings(io, loaded.findings, false);
  if (entry === undefined && loaded.findings.length === 0)
    io.err(`sealwatch: cannot show ${path}: it is not a runbook; give an id, or a file named <id>.yaml`);
  return entry;
}

async function loadId(io: Io, id: string, source: CatalogSource): Promise<CatalogEntry | undefined> {
  const entry = (await loadWithShipped({ ...source, only: [`${id}.yaml`] })).runbooks.get(id);
  if (entry !== undefined) return entry;
  const { runbooks, broken } = await loadWithShipped(source);
  const findings = broken.filter((each) => each.id === id || each.id === undefined).flatMap((each) => each.findings);
  reportFindings(io, findings, false);
  if (findings.length === 0) io.err(`sealwatch: there is no runbook "${id}"${suggestion(id, [...runbooks.keys()])}`);
  return undefined;
}

function print(io: Io, entry: CatalogEntry, summaries: Summaries, { full, json }: ShowOptions): void {
  const { runbook, file } = entry;
  const style = { styled: io.styled === true };
  if (json) {
    const { id, title, alerts, meaning, impact, verify, escalate, rollback, departs, inputs } = runbook;
    const header = { id, title, file, alerts, meaning, impact, verify, escalate, rollback, departs, inputs };
    const procedure = procedureOf(entry, summaries);
    io.out(JSON.stringify({ ...header, ...flowOf(entry, summaries), procedure }, undefined, 2));
  } else if (full) io.out(renderFlow(runbook, flowOf(entry, summaries), style).join("\n"));
  else {
    io.out(renderProcedure(runbook, procedureOf(entry, summaries), style).join("\n"));
    io.err("\nCommands need VAULT_ADDR and a login. On OpenBao, type `bao` for `vault`. Add --full for every step.");
  }
}
