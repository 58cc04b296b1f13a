import { wait } from "../../lib/clock.ts";
import { toFailure, type Failure } from "../../lib/failure.ts";
import { DEFAULT_POD_SELECTOR } from "../../vocabulary/pod-selector.ts";
import {
  jitteredBackoffMs,
  createNodeCache,
  type DiscoveryEnvironment,
  type NodeCache,
  type NodeDiscovery,
} from "./node-discovery.ts";
import { createPodRoster, type Expectation, type Pod, type PodAddressing, type PodRoster } from "./pod-roster.ts";

type KubernetesQuery = Expectation & {
  readonly addressing: PodAddressing;
  readonly labelSelector: string;
  /** Called again after each failure. */
  readonly openApi: () => Promise<PodApi>;
};

/** All that sealwatch needs from Kubernetes: `list` and `watch` on `pods`. Both throw `FailureError`. */
export type PodApi = {
  readonly list: (signal: AbortSignal) => Promise<{ readonly pods: readonly Pod[]; readonly version: string }>;
  /**
   * Watches from a resource version on, until the server ends the watch, the connection breaks or the signal aborts.
   */
  readonly watch: (version: string, listener: WatchListener, signal: AbortSignal) => Promise<WatchEnd>;
};

/** A pod's current state, its deletion, or a bookmark, which only says how far the watch has got. */
export type PodChange =
  | { readonly kind: "there" | "gone"; readonly pod: Pod; readonly version: string }
  | { readonly kind: "bookmark"; readonly version: string };

export type WatchListener = { readonly connected: () => void; readonly changed: (change: PodChange) => void };

/** After `ended` the watch can continue where it stopped; after `expired` (410 Gone) the pods must be listed again. */
export type WatchEnd = "ended" | "expired";

/** Lists the pods once, then watches for changes. While the API is unreachable, the last known pods stay. */
export function createKubernetesDiscovery(query: KubernetesQuery, dependencies: DiscoveryEnvironment): NodeDiscovery {
  const held = createNodeCache(dependencies);
  const roster = createPodRoster(query.addressing, query);
  const stopping = new AbortController();
  const first = Promise.withResolvers<void>();
  return {
    kind: "kubernetes",
    nodes: held.nodes,
    status: held.status,
    recall: roster.recall,
    asMissing: roster.asMissing,
    start: async () => {
      void watchForever({
        ...query,
        dependencies,
        held,
        roster,
        signal: stopping.signal,
        onPolled: first.resolve,
      });
      await first.promise;
    },
    stop: () => stopping.abort(),
  };
}

/** The default selector matches every release of the charts in the namespace, and each release is a cluster. */
function ambiguityOf(pods: readonly Pod[], { labelSelector, addressing }: KubernetesQuery): Failure | undefined {
  const owners = [...new Set(pods.flatMap(({ statefulSet }) => statefulSet ?? []))].sort();
  if (labelSelector !== DEFAULT_POD_SELECTOR || owners.length < 2) return undefined;
  const message =
    `cannot tell which pods in namespace ${addressing.namespace} are this cluster's: ` +
    `the default labels match pods of the StatefulSets ${owners.join(", ")}; set kubernetes.statefulSet, ` +
    "or set discovery.labelSelector, for example to component=server,app.kubernetes.io/instance=RELEASE";
  return { reason: "refused", retryable: false, message };
}

type WatchContext = KubernetesQuery & {
  readonly dependencies: DiscoveryEnvironment;
  readonly held: NodeCache;
  readonly roster: PodRoster;
  readonly signal: AbortSignal;
  readonly onPolled: () => void;
};

async function watchForever(context: WatchContext): Promise<void> {
  const { openApi, dependencies, held, signal, onPolled } = context;
  let failures = 0;
  const connected = (): void => {
    failures = 0;
  };
  while (!signal.aborted) {
    try {
      await listAndWatch(await openApi(), connected, context);
    } catch (error) {
      if (!signal.aborted) held.failed(toFailure(error));
    }
    onPolled();
    await wait(jitteredBackoffMs(failures++, dependencies.chance), dependencies.timers, signal);
  }
}

/** Lists, then starts each watch where the last one stopped. Returns when the server no longer has that version. */
async function listAndWatch(api: PodApi, connected: () => void, context: WatchContext) {
  const { statefulSet, dependencies, held, roster, signal, onPolled } = context;
  const listed = await api.list(signal);
  const pods = new Map(listed.pods.map((pod) => [pod.name, pod]));
  let { version } = listed;
  const publish = (): void => {
    if (signal.aborted) return;
    const ours = [...pods.values()].filter((pod) => statefulSet === undefined || pod.statefulSet === statefulSet);
    const ambiguity = ambiguityOf(ours, context);
    if (ambiguity === undefined) held.found(roster.nodesOf(ours), whyNone(ours.length, context));
    else held.failed(ambiguity);
  };
  publish();
  onPolled();
  const listener = {
    connected: () => {
      connected();
      publish();
    },
    changed: (change: PodChange) => {
      version = change.version;
      apply(change, pods);
      publish();
    },
  };
  while (!signal.aborted && (await api.watch(version, listener, signal)) === "ended") {
    // Avoids a busy loop if the server ends every watch at once.
    await wait(jitteredBackoffMs(0, dependencies.chance), dependencies.timers, signal);
  }
}

function whyNone(pods: number, { addressing: { namespace }, labelSelector, statefulSet }: KubernetesQuery): string {
  const owner = statefulSet === undefined ? "" : `of the StatefulSet ${statefulSet} `;
  const selected = `${owner}in namespace ${namespace} with the labels ${labelSelector}`;
  const scaled = statefulSet === undefined ? "" : "its replicas, ";
  return pods === 0
    ? `there is no pod ${selected}; check ${scaled}discovery.namespace and discovery.labelSelector`
    : `no pod ${selected} has an IP address (there are ${pods}); check why they do not start`;
}

function apply(change: PodChange, pods: Map<string, Pod>): void {
  if (change.kind === "there") pods.set(change.pod.name, change.pod);
  if (change.kind === "gone") pods.delete(change.pod.name);
}
