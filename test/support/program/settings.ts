import { loadRunbooks, type Settings } from "../../../src/app/load-settings.ts";
import { loadConfig } from "../../../src/config/load.ts";
import { formatFinding } from "../../../src/lib/finding.ts";

/** Loads a configuration and its runbooks, and throws if the configuration is invalid. */
export async function settingsOf(file: string, env: Readonly<Record<string, string>>): Promise<Settings> {
  const loading = await loadConfig({ file, env });
  if (!loading.ok) throw new Error(loading.findings.map(formatFinding).join("\n"));
  const { config } = loading;
  return { file, config, ...(await loadRunbooks({ config })) };
}
