import type { CoreV1Api, V1Node, V1Pod } from "@kubernetes/client-node";
import { toFailure } from "../../../lib/failure.ts";
import {
  kubernetesFailure,
  kubernetesStatusOf,
  openKubernetes,
  type KubernetesLogin,
} from "../../../kubernetes/client.ts";

type PodLocation = { readonly host: string; readonly zone: string | undefined };

/** A pod that is missing or not scheduled has no entry. */
export type PodPlacement = { readonly byPod: ReadonlyMap<string, PodLocation>; readonly failures: readonly string[] };

/** Discovery has a selector and may list pods. Without it they are read by name. */
type PodSource = KubernetesLogin & { readonly namespace: string; readonly labelSelector?: string };

/** Reads the Kubernetes node and the zone of each pod. Never throws. */
export async function readPodPlacement(
  source: PodSource,
  names: readonly string[],
  signal: AbortSignal,
): Promise<PodPlacement> {
  const byPod = new Map<string, PodLocation>();
  try {
    const { client, until } = await openKubernetes(source, "kubeconfigFile");
    const api = new client.CoreV1Api(until(signal));
    for (const pod of await readPods(api, source, names)) {
      const [name = "", host = ""] = [pod?.metadata?.name, pod?.spec?.nodeName];
      if (host !== "" && names.includes(name)) byPod.set(name, { host, zone: zoneOf(pod) });
    }
    for (const [name, { host, zone }] of byPod)
      byPod.set(name, { host, zone: zone ?? zoneOf(await api.readNode({ name: host }).catch(failed("get", "nodes"))) });
    return { byPod, failures: [] };
  } catch (error) {
    return { byPod, failures: [toFailure(error).message] };
  }
}

async function readPods(
  api: CoreV1Api,
  { namespace, labelSelector }: PodSource,
  names: readonly string[],
): Promise<readonly (V1Pod | undefined)[]> {
  if (labelSelector !== undefined)
    return (await api.listNamespacedPod({ namespace, labelSelector }).catch(failed("list", "pods")))?.items ?? [];
  return await Promise.all(
    names.map(async (name) => await api.readNamespacedPod({ namespace, name }).catch(failed("get", "pods"))),
  );
}

/** With `PodTopologyLabelsAdmission`, a pod has its node's label, which takes no cluster-wide right to read. */
function zoneOf(object: V1Pod | V1Node | undefined): string | undefined {
  return object?.metadata?.labels?.["topology.kubernetes.io/zone"];
}

/** An object that is gone is no failure. */
function failed(verb: string, resource: string): (error: unknown) => undefined {
  return (error) => {
    if (kubernetesStatusOf(error) !== 404)
      throw kubernetesFailure({ task: `read the ${resource}`, needs: `\`${verb}\` of \`${resource}\`` }, error);
  };
}
