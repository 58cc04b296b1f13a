import { openClusters } from "../../app/clusters.ts";
import type { ConfigSettings } from "../../app/load-settings.ts";
import { createTerminalDiagnosis } from "../../app/terminal-diagnosis.ts";
import type { Judgement } from "../../diagnosis/judge.ts";
import { tellCluster } from "../../diagnosis/told-cluster.ts";
import { silentLogger } from "../../lib/logger.ts";
import { suggestion } from "../../lib/nearest.ts";
import { EXIT, type Io } from "../io.ts";
import type { Env } from "../settings.ts";
import { renderStatus, toReport } from "../status/report.ts";

/** The subcommand: what is wrong with the clusters of the configuration, or with one of them, and how every node is. */
export async function status(
  io: Io,
  settings: ConfigSettings,
  { cluster, env, json }: { readonly cluster: string | undefined; readonly env: Env; readonly json: boolean },
): Promise<number> {
  const { config, leftOut = [] } = settings;
  const wanted = config.clusters.filter(({ name }) => cluster === undefined || name === cluster);
  if (wanted.length === 0) {
    const isLeftOut = leftOut.some((part) => part.cluster === cluster);
    const names = config.clusters.map(({ name }) => name);
    if (isLeftOut)
      io.err(`sealwatch status: cluster ${cluster} is wrong in the configuration; correct the lines above`);
    else io.err(`sealwatch status: there is no cluster "${cluster}"${suggestion(cluster ?? "", names)}`);
    return EXIT.badInput;
  }
  const judged = (await judgeAll(settings, wanted, env)).map((each) => ({ judgement: each, told: tellCluster(each) }));
  if (json)
    io.out(
      JSON.stringify(
        judged.map(({ judgement, told }) => toReport(judgement, told)),
        undefined,
        2,
      ),
    );
  else for (const line of judged.flatMap(({ told }) => renderStatus(told))) io.out(line);
  // Of a cluster that is left out nothing is known, so all is not well.
  const isWhole = cluster !== undefined || leftOut.every((part) => part.cluster === undefined);
  return isWhole && judged.every(({ told }) => told.serves) ? EXIT.fine : EXIT.failed;
}

async function judgeAll(
  { config }: ConfigSettings,
  wanted: ConfigSettings["config"]["clusters"],
  env: Env,
): Promise<readonly Judgement[]> {
  const { identityMemory, look } = createTerminalDiagnosis({ store: config.store, clusters: wanted }, env);
  // Nobody logs in: a status that is asked for every minute would make a token each time.
  const clusters = openClusters(wanted, { env, identityMemory, logger: silentLogger });
  try {
    await clusters.discover();
    const { signal } = new AbortController();
    return await Promise.all(clusters.all.map(async (each) => await look(each, { signal })));
  } finally {
    await clusters.close();
  }
}
