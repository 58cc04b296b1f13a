import { loginDependencies, openClusters } from "../app/clusters.ts";
import { createTerminalDiagnosis } from "../app/diagnose.ts";
import type { Config } from "../config/schema.ts";
import type { Evaluation } from "../diagnosis/evaluate.ts";
import { silentLogger } from "../lib/logger.ts";
import type { Env } from "./settings.ts";

/** Diagnoses each cluster once, for a subcommand that prints a list. */
export async function readClusters(config: Config, env: Env, how: "poll" | "readAnew"): Promise<readonly Evaluation[]> {
  const { identityMemory, [how]: read } = createTerminalDiagnosis(config, env);
  const login = loginDependencies(env, silentLogger);
  // A list must not make the canaries log in.
  const entries = config.clusters.map(({ clients, ...rest }) => ({
    ...rest,
    clients: clients && { ...clients, canaries: [] },
  }));
  const clusters = openClusters(entries, { env, identityMemory, logger: silentLogger, login });
  try {
    await clusters.discover();
    const { signal } = new AbortController();
    return await Promise.all(clusters.all.map(async (each) => await read(each, { signal })));
  } finally {
    await clusters.close();
  }
}
