/*
 * Without a configuration, the cluster is `default`: in JSON, in runs and in the store, where scripts rely on it.
 * A report for people calls it by its `cluster_name`.
 */
import { openClusters } from "../../app/clusters.ts";
import { IMPLICIT_CLUSTER } from "../../config/environment.ts";
import { ownName } from "../../config/own-name.ts";
import type { Config } from "../../config/schema.ts";
import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import { silentLogger } from "../../lib/logger.ts";
import type { Env } from "../settings.ts";

/** A node that hangs delays the report by this much. */
const TIMEOUT_MS = 1500;

type Asked = { readonly cluster: string | undefined; readonly json: boolean };

/** A cluster that is asked for by name has that name, also in JSON. */
export async function withOwnName(config: Config, { cluster, json }: Asked, env: Env): Promise<Config> {
  if (config.isImplicit !== true || cluster === IMPLICIT_CLUSTER || (json && cluster === undefined)) return config;
  const name = await readOwnName(config, env);
  return name === undefined ? config : { ...config, clusters: config.clusters.map((each) => ({ ...each, name })) };
}

/** A sealed node reports no name. */
async function readOwnName({ clusters: configured }: Config, env: Env): Promise<string | undefined> {
  const identityMemory = { load: () => undefined, save: () => {} };
  const clusters = openClusters(configured, { env, identityMemory, logger: silentLogger });
  try {
    const health = await clusters.all[0]?.nodes[0]?.health({ timeoutMs: TIMEOUT_MS }).catch(() => undefined);
    return ownName(health?.clusterName ?? "");
  } finally {
    await clusters.close();
  }
}

/** `sealwatch run` does not know the cluster's own name, and takes the only cluster by itself. */
export function withoutClusterInput(view: ClusterStatusView): ClusterStatusView {
  const { next } = view;
  if (!next?.runbook) return view;
  const { cluster: _cluster, ...inputs } = next.runbook.inputs;
  return { ...view, next: { ...next, runbook: { ...next.runbook, inputs } } };
}
