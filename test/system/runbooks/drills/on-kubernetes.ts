import { kubernetesGrants } from "../../../../src/cli/kubernetes-policy.ts";
import type { OpenBaoCluster, PodNetwork } from "../../../../src/demo/openbao/openbao.ts";
import type { Grant } from "../../../../src/vocabulary/kubernetes-role.ts";
import { startKubernetesApi, type KubernetesApi } from "../../../support/kubernetes-api.ts";
import { createPodNetwork } from "../../../support/kubernetes/pod-network.ts";
import { startPods, type Pods, type PodsOptions } from "../../../support/kubernetes/pods.ts";
import { createServiceAccount, type ServiceAccount } from "../../../support/kubernetes/service-account.ts";
import type { TestClusterOptions } from "../../../support/openbao.ts";
import { startDrill, type DrillOptions, type DrillFixture } from "./drill-fixture.ts";

export type KubernetesDrillOptions = Pick<DrillOptions, "runbooks" | "config" | "entry"> & {
  /** The namespace is `vault`, and the StatefulSet is named like the nodes. */
  readonly pods?: Omit<PodsOptions, "namespace" | "statefulSet">;
  /** More keys of `clusters[].kubernetes`. Its `selfHealing` lists `pods.selfHealers`, unless it is given here. */
  readonly kubernetes?: object;
  /** Default true. With false the configuration lists the nodes, and their pods keep their addresses. */
  readonly discovery?: boolean;
};

export type KubernetesDrillFixture = DrillFixture & {
  readonly api: KubernetesApi;
  readonly pods: Pods;
  /** sealwatch's service account, which starts with `grants`. */
  readonly account: ServiceAccount;
  readonly grants: readonly Grant[];
};

const NAMESPACE = "vault";

/** A drill whose nodes are pods. In Kubernetes too, the program may do exactly what `sealwatch policy` prints. */
export async function startKubernetesDrill(
  clusterOptions: TestClusterOptions,
  options: KubernetesDrillOptions = {},
): Promise<KubernetesDrillFixture> {
  await using stack = new AsyncDisposableStack();
  const location = { namespace: NAMESPACE, statefulSet: clusterOptions.namePrefix ?? "vault" };
  const api = stack.use(await startKubernetesApi());
  const account = await createServiceAccount(api, "sealwatch", "sealwatch");
  const { kubeconfigFile } = account;
  const podNetwork = await createPodNetwork(location.namespace, location.statefulSet);
  const reach = { podNetwork, kubeconfigFile, serverName: `{pod}.${location.statefulSet}-internal` };
  const prepared = Promise.withResolvers<Pick<KubernetesDrillFixture, "pods" | "grants">>();
  const fixture = await startDrill(
    { ...clusterOptions, podNetwork },
    {
      ...options,
      entry: (drill) => ({
        ...(options.discovery === false ? listed(drill.cluster, reach) : discovered(drill.cluster, reach)),
        kubernetes: {
          ...location,
          kubeconfigFile,
          selfHealing: options.pods?.selfHealers ?? [],
          ...options.kubernetes,
        },
        ...options.entry?.(drill),
      }),
      prepare: async (cluster, settings) => {
        const grants = kubernetesGrants(settings, "prod");
        await account.grant(grants);
        const pods = await startPods(api, cluster, {
          ...location,
          keepsIps: options.discovery === false,
          ...options.pods,
        });
        prepared.resolve({ pods, grants });
        return pods;
      },
    },
  );
  stack.use(fixture);
  const owned = stack.move();
  return {
    ...fixture,
    ...(await prepared.promise),
    api,
    account,
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

type Reach = { readonly podNetwork: PodNetwork; readonly kubeconfigFile: string; readonly serverName: string };

const schemeOf = ({ caFile }: OpenBaoCluster): string => (caFile === "" ? "http" : "https");

function discovered(cluster: OpenBaoCluster, { podNetwork: { port }, ...reach }: Reach): object {
  return {
    nodes: [],
    discovery: { type: "kubernetes", namespace: NAMESPACE, scheme: schemeOf(cluster), port, ...reach },
  };
}

function listed(cluster: OpenBaoCluster, { podNetwork: { ips, port }, serverName }: Reach): object {
  const addressOf = (index: number): string => `${schemeOf(cluster)}://${ips[index]}:${port}`;
  return {
    nodes: cluster.nodes.map(({ name }, index) => ({
      name,
      address: addressOf(index),
      serverName: serverName.replace("{pod}", name),
    })),
  };
}
