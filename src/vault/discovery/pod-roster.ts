import { apiAddress, byName, type ApiPort, type DiscoveredNode } from "./node-discovery.ts";

/** Readiness is ignored: the pod of a sealed node is never ready. */
export type Pod = {
  readonly name: string;
  /** Undefined until it has one. */
  readonly ip: string | undefined;
  /** The StatefulSet that owns it, and so brings it back under the same name. */
  readonly statefulSet?: string | undefined;
  /** It has succeeded or failed. Its status still shows the IP, which it has given back. */
  readonly hasEnded?: boolean;
  readonly createdAt?: number | undefined;
};

export type PodAddressing = ApiPort & {
  readonly namespace: string;
  /** The headless service through which pods are reached by name; by default their IPs are used. */
  readonly service?: string | undefined;
  /** `{pod}` stands for the pod's name. */
  readonly serverName?: string | undefined;
};

/** What the rest of the cluster's configuration says about its pods. */
export type Expectation = {
  /** Only its pods are nodes. */
  readonly statefulSet?: string | undefined;
  readonly expectedNodes?: number | undefined;
  /** The names of the configured nodes. */
  readonly listed?: readonly string[];
};

/** Turns pods into nodes, and remembers those of StatefulSets: while such a pod is absent, its node is missing, not gone. */
export type PodRoster = {
  /** Takes all pods that there are now. */
  readonly nodesOf: (pods: readonly Pod[]) => readonly DiscoveredNode[];
  readonly recall: (name: string) => DiscoveredNode | undefined;
  readonly asMissing: (name: string) => DiscoveredNode;
};

/**
 * Missing nodes fill the list up to `expectedNodes`, or else to the most that there ever were. So no count of nodes
 * mistakes two pods of three for the whole cluster, and `expectedNodes` is how people say that it has shrunk.
 */
export function createPodRoster(addressing: PodAddressing, expectation: Expectation): PodRoster {
  const { statefulSet, expectedNodes, listed = [] } = expectation;
  const firstPods = (length: number): readonly string[] =>
    statefulSet === undefined ? [] : Array.from({ length }, (_, ordinal) => `${statefulSet}-${ordinal}`);
  /** Those seen last come first, and those that should exist but were never seen come last. */
  let remembered = firstPods(expectedNodes ?? 0);
  let most = 0;
  const withoutPod = (name: string): DiscoveredNode => missingNode(name, undefined, addressing);
  return {
    nodesOf: (pods) => {
      const found = podsToNodes(pods, addressing);
      const returning = pods.filter((pod) => pod.statefulSet !== undefined);
      const waiting = returning.filter(({ name }) => found.every((node) => node.name !== name));
      const present = new Set([...listed, ...[...found, ...waiting].map(({ name }) => name)]);
      const lower = firstPods(Math.max(0, ...returning.map(({ name }) => ordinalIn(statefulSet, name) ?? 0)));
      most = Math.max(most, new Set([...present, ...lower]).size);
      remembered = [...new Set([...returning.map(({ name }) => name), ...remembered, ...lower])];
      const room = Math.max(0, (expectedNodes ?? most) - present.size);
      const absent = remembered.filter((name) => !present.has(name)).slice(0, room);
      return [
        ...found,
        ...waiting.map((pod) => missingNode(pod.name, pod, addressing)),
        ...absent.map(withoutPod),
      ].sort(byName);
    },
    asMissing: withoutPod,
    // After a restart of sealwatch nothing is remembered, and a run may still be at a node whose pod is absent.
    recall: (name) =>
      remembered.includes(name) || ordinalIn(statefulSet, name) !== undefined ? withoutPod(name) : undefined,
  };
}

function ordinalIn(statefulSet: string | undefined, pod: string): number | undefined {
  const { set, ordinal } = /^(?<set>.+)-(?<ordinal>0|[1-9]\d?)$/u.exec(pod)?.groups ?? {};
  return set !== undefined && set === statefulSet ? Number(ordinal) : undefined;
}

/** The pods that can be queried: not one that has terminated or has no address, but one that is not ready or is terminating. */
export function podsToNodes(pods: readonly Pod[], addressing: PodAddressing): readonly DiscoveredNode[] {
  const running = pods.filter(({ hasEnded }) => hasEnded !== true);
  return running
    .flatMap((pod) => {
      const host = dnsNameOf(pod.name, addressing) ?? (hasLostItsIp(pod, running) ? undefined : pod.ip);
      return host === undefined ? [] : [nodeAt(pod.name, host, addressing)];
    })
    .sort(byName);
}

/** The status of a pod on a lost host is never updated, and its IP can go to a newer pod. */
function hasLostItsIp({ ip, createdAt = 0 }: Pod, pods: readonly Pod[]): boolean {
  return pods.some((other) => other.ip === ip && (other.createdAt ?? 0) > createdAt);
}

function dnsNameOf(pod: string, { service, namespace }: PodAddressing): string | undefined {
  return service === undefined ? undefined : `${pod}.${service}.${namespace}.svc`;
}

function nodeAt(pod: string, host: string, addressing: PodAddressing): DiscoveredNode {
  const serverName = addressing.serverName?.replaceAll("{pod}", pod);
  return { name: pod, pod, address: apiAddress(host, addressing), ...(serverName === undefined ? {} : { serverName }) };
}

/** Its last IP is never used again: another pod may have it by now. */
function missingNode(name: string, pod: Pod | undefined, addressing: PodAddressing): DiscoveredNode {
  const { namespace } = addressing;
  const host = dnsNameOf(name, addressing);
  const reason = pod?.hasEnded === true ? "has ended" : "has no IP address";
  const explanation =
    pod === undefined
      ? {
          why: `discovery finds no pod ${name} in namespace ${namespace}`,
          advice:
            "check its StatefulSet's replicas and events and discovery.labelSelector, or set expectedNodes if the cluster has shrunk",
        }
      : {
          why: `the pod ${name} in namespace ${namespace} ${reason}`,
          advice: `see why with kubectl -n ${namespace} describe pod ${name}`,
          hasPod: true as const,
        };
  return { ...nodeAt(name, host ?? name, addressing), missing: { ...explanation, hasAddress: host !== undefined } };
}
