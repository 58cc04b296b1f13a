import { loginDependencies, openClusters } from "../../app/clusters.ts";
import { createTerminalDiagnosis } from "../../app/diagnose.ts";
import { systemClock } from "../../app/system.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { createReporter, type ReportKind } from "../../diagnosis/reports/reporter.ts";
import { withoutFeatureKeys } from "../../features/index.ts";
import { cacheFirstSuccess } from "../../lib/cache.ts";
import { clusterNames } from "../../vocabulary/cluster-names.ts";
import { silentLogger } from "../../lib/logger.ts";
import type { RunTerminal } from "../run/run-terminal.ts";
import { withoutClusterInput, withOwnName } from "./own-name.ts";
import type { ReportRequest, ReportSource } from "./report-source.ts";

/** Reads the clusters from this machine, with the configuration's tokens. */
export async function openLocalReports<Kind extends ReportKind>(
  { settings, env }: RunTerminal,
  request: ReportRequest<Kind>,
): Promise<ReportSource<Kind>> {
  const { kind, cluster, query = "", skipsLogin = false } = request;
  const config = await withOwnName(settings.config, request, env);
  const wanted = config.clusters.filter(({ name }) => cluster === undefined || name === cluster);
  const { identityMemory, poll, readAnew } = createTerminalDiagnosis({ ...config, clusters: wanted }, env);
  const login = !skipsLogin && { login: loginDependencies(env, silentLogger) };
  const entries = kind === "status" ? wanted : wanted.map(withoutClientChecks);
  const clusters = openClusters(entries, { env, identityMemory, logger: silentLogger, ...login });
  const discover = cacheFirstSuccess(clusters.discover);
  const { signal } = new AbortController();
  const reporter = createReporter({
    poll: async (each) => await poll(each, { signal }),
    readAnew: async (each) => await readAnew(each, { signal }),
    configOf: (name) => wanted.find((each) => each.name === name),
    fitNextAction: (view) => (config === settings.config ? view : withoutClusterInput(view)),
    clock: systemClock,
  });
  return {
    names: clusterNames(config.clusters, settings.leftOut),
    read: async () => {
      await discover();
      return await Promise.all(clusters.all.map(async (each) => await reporter[kind](each, query)));
    },
    close: clusters.close,
  };
}

/**
 * Turns off the canary logins and the reads of secrets' metadata in a poll. Only `status` should cause those requests.
 */
function withoutClientChecks({ clients, ...rest }: ClusterConfig): ClusterConfig {
  return { ...rest, clients: clients && { ...withoutFeatureKeys("clients", clients), canaries: [] } };
}
