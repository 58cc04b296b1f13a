import type { V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import { kubernetesFailure, openKubernetes, type KubernetesLogin } from "../../../kubernetes/client.ts";
import { statefulSetOf } from "../../../vault/discovery/kubernetes-api.ts";

/** The pods that are nodes, and every NetworkPolicy of their namespace. */
export type PodNetwork = { readonly pods: readonly V1Pod[]; readonly policies: readonly V1NetworkPolicy[] };

type PodSelection = KubernetesLogin & {
  readonly namespace: string;
  readonly labelSelector: string;
  readonly statefulSet?: string | undefined;
};

/** Throws `FailureError`. */
export async function readPodNetwork(selection: PodSelection, signal: AbortSignal): Promise<PodNetwork> {
  const { client, until } = await openKubernetes(selection, "discovery.kubeconfigFile");
  const { namespace, labelSelector, statefulSet } = selection;
  const failed = (resource: string) => (error: unknown) => {
    const task = `list the ${resource} of namespace ${namespace}`;
    throw kubernetesFailure({ task, needs: `\`list\` of \`${resource}\`` }, error);
  };
  const [pods, policies] = await Promise.all([
    new client.CoreV1Api(until(signal)).listNamespacedPod({ namespace, labelSelector }).catch(failed("pods")),
    new client.NetworkingV1Api(until(signal))
      .listNamespacedNetworkPolicy({ namespace })
      .catch(failed("networkpolicies")),
  ]);
  const ours = pods.items.filter((pod) => statefulSet === undefined || statefulSetOf(pod) === statefulSet);
  return { pods: ours, policies: policies.items };
}
