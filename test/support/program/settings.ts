import { loadRunbooks, type ConfigSettings, type Settings } from "../../../src/app/load-settings.ts";
import { loadConfig } from "../../../src/config/load.ts";
import { formatFinding } from "../../../src/lib/finding.ts";

/** Loads a configuration and its runbooks, and throws if the configuration is invalid. */
export async function settingsOf(file: string, env: Readonly<Record<string, string>>): Promise<Settings> {
  const loading = await loadConfig({ file, env });
  if (!loading.ok) throw new Error(loading.findings.map(formatFinding).join("\n"));
  const { config } = loading;
  return { file, config, ...(await loadRunbooks({ config })) };
}

/** Like `sealwatch serve`, which starts without the invalid parts. */
export async function usableSettingsOf(file: string, env: Readonly<Record<string, string>>): Promise<ConfigSettings> {
  const loading = await loadConfig({ file, env });
  return !loading.ok && loading.rest !== undefined ? { file, ...loading.rest } : await settingsOf(file, env);
}
