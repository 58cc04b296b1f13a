import { explainClusterMismatch, type WithKubernetes } from "../config/check-stateful-sets.ts";
import { openWorkload } from "../kubernetes/open-workload.ts";
import type { Workload } from "../kubernetes/workload.ts";
import type { KubernetesLogin } from "../kubernetes/client.ts";

/** `config.clusters` is read for each request, because a reload may change them. */
export function createWorkloads(
  config: { readonly clusters: readonly WithKubernetes[] },
  env: KubernetesLogin["env"],
): (cluster: string) => Workload | undefined {
  const opened = new WeakMap<WithKubernetes, Workload>();
  return (name) => {
    const cluster = config.clusters.find((each) => each.name === name);
    if (cluster?.kubernetes === undefined) return undefined;
    const { kubeconfigFile, ...settings } = cluster.kubernetes;
    const pods = new Map(cluster.nodes?.flatMap((node) => (node.pod === undefined ? [] : [[node.name, node.pod]])));
    const doubt = explainClusterMismatch(cluster, config.clusters);
    return opened.getOrInsertComputed(cluster, () =>
      openWorkload({ ...settings, pods, doubt }, { kubeconfigFile, env }),
    );
  };
}
