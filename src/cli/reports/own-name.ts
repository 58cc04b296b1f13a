/*
 * Without a configuration, the cluster is named `default` in JSON, in runs and in the store, and scripts rely on that
 * name. Reports for people use Vault's `cluster_name` instead.
 */
import { openClusters } from "../../app/clusters.ts";
import { IMPLICIT_CLUSTER } from "../../config/environment.ts";
import { ownName } from "../../config/own-name.ts";
import type { Config } from "../../config/schema.ts";
import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import { silentLogger } from "../../lib/logger.ts";
import type { Env } from "../settings.ts";

/** The timeout for reading `cluster_name`. A node that hangs delays the report by this much. */
const TIMEOUT_MS = 1500;

type Asked = { readonly cluster: string | undefined; readonly json: boolean };

/**
 * Renames the `default` cluster to its `cluster_name`. JSON keeps `default`, unless the user asked for the cluster by
 * another name.
 */
export async function withOwnName(config: Config, { cluster, json }: Asked, env: Env): Promise<Config> {
  if (config.isImplicit !== true || cluster === IMPLICIT_CLUSTER || (json && cluster === undefined)) return config;
  const name = await readOwnName(config, env);
  return name === undefined ? config : { ...config, clusters: config.clusters.map((each) => ({ ...each, name })) };
}

/** Reads Vault's `cluster_name`. Returns undefined for a sealed node, which reports no name. */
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

/**
 * Removes `cluster=` from the suggested `sealwatch run` command. Without a configuration, that command does not accept
 * Vault's `cluster_name`, and it selects the only cluster by itself.
 */
export function withoutClusterInput(view: ClusterStatusView): ClusterStatusView {
  const { next } = view;
  if (!next?.runbook) return view;
  const { cluster: _cluster, ...inputs } = next.runbook.inputs;
  return { ...view, next: { ...next, runbook: { ...next.runbook, inputs } } };
}
