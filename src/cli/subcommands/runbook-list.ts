import { existsSync } from "node:fs";
import { registryFor } from "../../actions/registry.ts";
import { catalogSource, loadWithShipped } from "../../app/load-settings.ts";
import { builtinRunbooks } from "../../runbook/catalog/layout.ts";
import type { CatalogSource } from "../../runbook/catalog/load.ts";
import { searchRunbooks, usualFirst } from "../../runbook/request/search.ts";
import { table, EXIT, reportFindings, type Io } from "../io.ts";
import { defaultConfigFile } from "../options.ts";
import { withSettings, type Env } from "../settings.ts";

type ListOptions = { readonly config?: string; readonly json: boolean };

/** Without a configuration, it lists the shipped runbooks. */
export async function runbookList(
  io: Io,
  env: Env,
  searchTerms: readonly string[],
  { config, json }: ListOptions,
): Promise<number> {
  const list = async (source: CatalogSource): Promise<number> => {
    const { runbooks, findings } = await loadWithShipped(source);
    reportFindings(io, findings, false);
    const all = [...runbooks.values()].map(({ runbook }) => runbook);
    const found = searchTerms.length === 0 ? usualFirst(all) : searchRunbooks(all, searchTerms.join(" ")).hits;
    const rows = found.map(({ id, title, aliases = [], alerts }) => ({ id, title, aliases, alerts }));
    if (json) io.out(JSON.stringify(rows, undefined, 2));
    else if (rows.length === 0) io.err("sealwatch runbook list: no runbook was found");
    else for (const line of table([["ID", "TITLE"], ...rows.map(({ id, title }) => [id, title])])) io.out(line);
    return rows.length === 0 ? EXIT.failed : EXIT.fine;
  };
  const file = config ?? defaultConfigFile(env);
  if (config === undefined && !existsSync(file))
    return await list({ directory: builtinRunbooks, declarations: registryFor([]) });
  return await withSettings(
    { io, env, needsSecrets: false },
    file,
    async (settings) => await list(catalogSource(settings)),
  );
}
