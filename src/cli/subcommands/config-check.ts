import { loadRunbooks } from "../../app/load-settings.ts";
import { loadConfig } from "../../config/load.ts";
import { loadWebConfig } from "../../config/web-config.ts";
import type { Finding } from "../../lib/finding.ts";
import { EXIT, type Io } from "../io.ts";
import { reportFindings } from "../report.ts";
import type { Env } from "../settings.ts";

/**
 * Judges a configuration file, the web configuration and the runbooks that it names, with the code that the server runs; exit code 2 when
 * anything is wrong, also where the server would start without it.
 */
export async function configCheck(
  io: Io,
  file: string,
  { env, json }: { readonly env: Env; readonly json: boolean },
): Promise<number> {
  const loading = await loadConfig({ file, env });
  if (!loading.ok) return refused(io, loading.findings, json);
  const { config, warnings } = loading;
  const { webConfigFile } = config.exporter;
  const web = webConfigFile === undefined ? undefined : await loadWebConfig(webConfigFile);
  const { findings } = await loadRunbooks({ config });
  const wrong = [...(web?.ok === false ? web.findings : []), ...findings];
  if (wrong.length > 0) return refused(io, wrong, json);
  reportFindings(io, warnings, json);
  if (!json) io.out(`${file}: good (${config.clusters.length} cluster(s), ${warnings.length} warning(s))`);
  return EXIT.fine;
}

function refused(io: Io, findings: readonly Finding[], json: boolean): number {
  reportFindings(io, findings, json);
  return EXIT.badInput;
}
