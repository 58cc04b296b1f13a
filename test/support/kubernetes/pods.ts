import { readlink } from "node:fs/promises";
import { createApiClient, type ApiClient } from "../../../src/demo/openbao/api-client.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { SelfHealer } from "../../../src/vocabulary/kubernetes-role.ts";
import { kubernetesStatusOf } from "../../../src/kubernetes/client.ts";
import type { KubernetesApi } from "../kubernetes-api.ts";
import { installChart, type ChartValues } from "./chart.ts";
import { reconcileClaims } from "./claim-controller.ts";
import { pause, readHealth } from "./container.ts";
import { reconcileBudget } from "./disruption-controller.ts";
import { createEventRecorder } from "./events.ts";
import { registerHost, reportConditions, type HostConditions } from "./hosts.ts";
import { createKubelet, type Kubelet } from "./kubelet.ts";
import { isReady, pathOf, readSnapshot, unless } from "./objects.ts";
import type { Pod, Release, Snapshot, StatefulSet } from "./objects.ts";
import { createUnsealer, installOperator, type PlayedOperator } from "./operators.ts";
import { serveLogs } from "./pod-logs.ts";
import { heal, installSelfHealer } from "./self-healers.ts";
import { createStatefulSetController } from "./stateful-set-controller.ts";

export type PodsOptions = ChartValues & {
  readonly namespace: string;
  /** The nodes must be named after it (`namePrefix`). */
  readonly statefulSet: string;
  /** The program in each image, besides the first. Any other image cannot be pulled. */
  readonly images?: Readonly<Record<string, string>>;
  /** A new pod gets the address of the one before it. Default: another one, if the cluster has a `podNetwork`. */
  readonly keepsIps?: boolean;
  /** It owns the StatefulSet. */
  readonly operator?: PlayedOperator;
  /** Their objects are created, switched on. */
  readonly selfHealers?: readonly SelfHealer[];
  /** Default true: each puts `spec.replicas` back until it is stopped. */
  readonly playsSelfHealers?: boolean;
};

/** A real cluster's nodes as the pods of a StatefulSet. Disposal stops their processes. */
export type Pods = AsyncDisposable & {
  readonly namespace: string;
  readonly statefulSet: string;
  /** The image of the first pods: `hashicorp/vault:1.21.4` or `openbao/openbao:2.7.2`. */
  readonly firstImage: string;
  /** What the controllers see now. */
  readonly read: () => Promise<Snapshot>;
  readonly pod: (name: string) => Promise<Pod | undefined>;
  /** Waits for a pod of this name of which `holds` is true; default: it is ready. */
  readonly waitForPod: (name: string, holds?: (pod: Pod) => boolean) => Promise<Pod>;
  /** Changes the template as `helm upgrade` does, and waits until the controller has seen it. */
  readonly setImage: (image: string) => Promise<void>;
  /** Kills the pod's process and starts none, in new pods neither. A broken volume is held `until a new claim`. */
  readonly hold: (name: string, until?: "until released" | "until a new claim") => Promise<void>;
  readonly release: (name: string) => void;
  /** The name of the Node object on which the pod runs. */
  readonly hostOf: (name: string) => string;
  /** With `Ready: "Unknown"` the pod's kubelet stops responding: it serves no log, and a deleted pod stays terminating. */
  readonly setHostConditions: (name: string, conditions: HostConditions) => Promise<void>;
};

const ROUND_MS = 250;
const REPOSITORIES = { vault: "hashicorp/vault", openbao: "openbao/openbao" };

/** Installs the chart's objects, adopts the running nodes as its pods, and plays Kubernetes' controllers from then on. */
export async function startPods(api: KubernetesApi, cluster: OpenBaoCluster, options: PodsOptions): Promise<Pods> {
  await using stack = new AsyncDisposableStack();
  const { namespace, statefulSet: name, selfHealers = [], keepsIps = false } = options;
  const release = { api, namespace, name };
  const client = await createApiClient(cluster.caFile);
  const first = await imageOf(cluster, client, name);
  const images = { [first.image]: first.binary, ...options.images };
  const events = createEventRecorder(release);
  const kubelets = cluster.nodes.map((node) =>
    stack.use(createKubelet({ ...release, node, images, keepsIps, client, events })),
  );
  const { port } = stack.use(await serveLogs(kubelets));
  const hosts = new Map(cluster.nodes.map((node) => [node.name, hostName(release, node.name)]));
  for (const host of hosts.values()) await registerHost(api, host, port);
  const replicas = cluster.nodes.length;
  await installChart(release, { product: cluster.product, image: first.image, replicas }, options);
  for (const healer of selfHealers) await installSelfHealer(release, healer);

  const healers = options.playsSelfHealers === false ? [] : selfHealers;
  const removeData = async (pod: string): Promise<void> => {
    const kubelet = kubelets.find(({ node }) => node.name === pod);
    await kubelet?.node.removeData();
    if (kubelet?.faults.held === "until a new claim") kubelet.faults.held = "no";
  };
  stack.use(
    runControllers(release, [
      async (snapshot) => await reconcileBudget(release, snapshot),
      async (snapshot) => await heal({ ...release, healers, replicas }, snapshot),
      ...(options.operator ? [await installOperator(release, options.operator, { image: first.image, replicas })] : []),
      ...(options.unsealer ? [createUnsealer(cluster)] : []),
      createStatefulSetController({ ...release, events, hostOf: (pod) => hosts.get(pod) }),
      async (snapshot) => await reconcileClaims({ ...release, removeData }, snapshot),
      ...kubelets.map(
        ({ node, reconcile }) =>
          async ({ pods }: Snapshot) =>
            await reconcile(pods.find((pod) => pod.metadata.name === node.name)),
      ),
      events.flush,
    ]),
  );
  await waitFor(`the pods of ${name}`, async () => isSettled(await readSnapshot(release), replicas), {
    everyMs: ROUND_MS,
  });
  const owned = stack.move();
  return {
    ...handlesOf(release, kubelets),
    firstImage: first.image,
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

const hostName = ({ namespace }: Release, pod: string): string => `host-${namespace}-${pod}`;

async function imageOf({ nodes: [node], product }: OpenBaoCluster, client: ApiClient, statefulSet: string) {
  if (node?.name !== `${statefulSet}-0`)
    throw new Error(`the nodes are not named after ${statefulSet}; set namePrefix`);
  const { version } = await readHealth(client, node);
  return { image: `${REPOSITORIES[product]}:${version}`, binary: await readlink(`/proc/${node.pid}/exe`) };
}

/** Every server has been probed, and every status reports it. */
function isSettled({ set, pods, budget }: Snapshot, replicas: number): true | undefined {
  const probed = pods.filter(({ metadata }) =>
    Object.keys(metadata.labels ?? {}).some((key) => key.endsWith("-sealed")),
  );
  const ready = pods.filter(isReady).length;
  const counts = [set.status?.readyReplicas ?? 0, budget?.status?.currentHealthy ?? ready];
  return probed.length === replicas && counts.every((count) => count === ready) ? true : undefined;
}

/**
 * A controller that fails tries again in the next round, as after a conflict or while the API server is unavailable. A
 * request that the API server calls invalid is a fault of the controller, which the disposal throws.
 */
function runControllers(
  release: Release,
  controllers: readonly ((snapshot: Snapshot) => Promise<void>)[],
): AsyncDisposable {
  const stopping = new AbortController();
  let fault: Error | undefined;
  const note = (error: unknown): undefined => {
    if ([400, 422].includes(kubernetesStatusOf(error) ?? 0)) fault ??= error as Error;
  };
  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      const snapshot = await readSnapshot(release).catch(note);
      if (snapshot !== undefined) for (const controller of controllers) await controller(snapshot).catch(note);
      await pause(ROUND_MS, stopping.signal);
    }
  };
  const running = run();
  return {
    [Symbol.asyncDispose]: async () => {
      stopping.abort();
      await running;
      if (fault !== undefined) throw fault;
    },
  };
}

function handlesOf(
  release: Release,
  kubelets: readonly Kubelet[],
): Omit<Pods, "firstImage" | typeof Symbol.asyncDispose> {
  const { api, namespace } = release;
  const kubeletOf = (name: string): Kubelet => {
    const found = kubelets.find(({ node }) => node.name === name);
    if (found === undefined) throw new Error(`no node runs as the pod ${name}`);
    return found;
  };
  const pod = async (name: string) =>
    (await unless(404, api.admin("GET", pathOf(release, "pods", name)))) as Pod | undefined;
  return {
    namespace,
    statefulSet: release.name,
    read: async () => await readSnapshot(release),
    pod,
    waitForPod: async (name, holds = isReady) => {
      const poll = async () =>
        await pod(name).then((found) => (found !== undefined && holds(found) ? found : undefined));
      return await waitFor(`the pod ${name} as expected`, poll, { everyMs: 100 });
    },
    setImage: async (image) => await setImage(release, image),
    hold: async (name, until = "until released") => {
      kubeletOf(name).faults.held = until;
      await kubeletOf(name).node.kill();
    },
    release: (name) => void (kubeletOf(name).faults.held = "no"),
    hostOf: (name) => hostName(release, name),
    setHostConditions: async (name, conditions) => {
      kubeletOf(name).faults.isSilent = conditions.Ready === "Unknown";
      await reportConditions(api, hostName(release, name), conditions);
    },
  };
}

async function setImage(release: Release, image: string): Promise<void> {
  const path = pathOf(release, "statefulsets", release.name);
  const read = async () => (await release.api.admin("GET", path)) as StatefulSet;
  const containers = (await read()).spec.template.spec?.containers.map((each) => Object.assign(each, { image }));
  await release.api.admin("PATCH", path, { spec: { template: { spec: { containers } } } });
  await waitFor(`the new template of ${release.name} observed`, async () => {
    const { metadata, status } = await read();
    return status?.observedGeneration === metadata.generation ? true : undefined;
  });
}
