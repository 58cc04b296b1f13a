import type {
  Claim,
  Host,
  Manager,
  ObjectEvent,
  Pod,
  SelfHealerState,
  StatefulSet,
} from "../../kubernetes/workload.ts";

/** The servers that the simulated pods stand for, by the name of the pod. */
export type Servers = {
  readonly inspect: (pod: string) => {
    readonly isRunning: boolean;
    readonly isUnsealed: boolean;
    readonly image: string;
  };
  readonly stop: (pod: string) => Promise<void>;
  readonly start: (pod: string, how: { readonly image: string; readonly isEmpty: boolean }) => Promise<void>;
};

/** The state of the simulated Kubernetes, apart from its pods and claims. Tests change it in place. */
export type Conditions = {
  isApiUp: boolean;
  /** Permissions that the Role lacks, such as `create pods/eviction`. */
  denied: readonly string[];
  replicas: number;
  image: string;
  strategy: StatefulSet["strategy"];
  isPaused: boolean;
  hasLivenessProbe: boolean;
  isOrdered: boolean;
  deletesClaimsWhenScaled: boolean;
  managers: readonly Manager[];
  owner: string;
  unsealer: string;
  /** `maxUnavailable` of the PodDisruptionBudget; undefined if there is none. */
  maxUnavailable: number | undefined;
  /** Pods whose host is unreachable: once deleted, they stay terminating. */
  stranded: readonly string[];
  /** Pods whose server does not start. */
  broken: readonly string[];
  pressures: Host["pressures"];
  log: readonly string[];
  events: readonly ObjectEvent[];
};

type SimulatedObject = { readonly uid: string; isTerminating: boolean };

export type KubernetesState = {
  readonly name: string;
  readonly dataVolume: string;
  readonly servers: Servers;
  readonly conditions: Conditions;
  /** By the name of the pod. */
  readonly pods: Map<string, SimulatedObject>;
  readonly claims: Map<string, SimulatedObject>;
  /** How many pods and claims have been made, for their uids. */
  made: number;
  healers: readonly SelfHealerState[];
};

/** As the official charts install it. */
export function defaultConditions(replicas: number, image: string): Conditions {
  return {
    isApiUp: true,
    denied: [],
    replicas,
    image,
    strategy: "OnDelete",
    isPaused: false,
    hasLivenessProbe: false,
    isOrdered: false,
    deletesClaimsWhenScaled: false,
    managers: [],
    owner: "",
    unsealer: "",
    maxUnavailable: Math.floor((replicas - 1) / 2),
    stranded: [],
    broken: [],
    pressures: [],
    log: [],
    events: [],
  };
}

export function podNames({ name, conditions }: Pick<KubernetesState, "name" | "conditions">): readonly string[] {
  return Array.from({ length: conditions.replicas }, (_, ordinal) => `${name}-${ordinal}`);
}

export function makeObject(state: KubernetesState, kind: "pods" | "claims", pod: string): void {
  state[kind].set(pod, { uid: `${kind === "pods" ? "pod" : "claim"}-${++state.made}`, isTerminating: false });
}

/** Does at once what the kubelet and the controller of StatefulSets do. It does not simulate a rolling update. */
export async function reconcile(state: KubernetesState): Promise<void> {
  const { pods, claims, conditions, servers } = state;
  const wanted = podNames(state);
  for (const [name, pod] of pods) {
    pod.isTerminating ||= !wanted.includes(name);
    if (!pod.isTerminating || conditions.stranded.includes(name)) continue;
    pods.delete(name);
    await servers.stop(name);
  }
  for (const [name, claim] of claims) if (claim.isTerminating && !pods.has(name)) claims.delete(name);
  for (const name of wanted.filter((each) => !pods.has(each))) {
    const isEmpty = !claims.has(name);
    if (isEmpty) makeObject(state, "claims", name);
    makeObject(state, "pods", name);
    if (!conditions.broken.includes(name)) await servers.start(name, { image: conditions.image, isEmpty });
  }
}

const OWNER = "stateful-set-1";

export function statefulSetOf({ name, dataVolume, conditions }: KubernetesState): StatefulSet {
  const { replicas, image, strategy, isPaused, hasLivenessProbe, isOrdered, deletesClaimsWhenScaled } = conditions;
  return {
    name,
    uid: OWNER,
    resourceVersion: "1",
    generation: 1,
    selector: {},
    replicas,
    claimTemplates: ["data"],
    dataVolume,
    container: "vault",
    strategy,
    strategySetting: JSON.stringify({ type: strategy }),
    pausedFrom: isPaused && strategy === "OnDelete" ? JSON.stringify({ type: "RollingUpdate" }) : undefined,
    isObserved: true,
    updateRevision: image,
    image,
    hasLivenessProbe,
    isOrdered,
    deletesClaimsWhenScaled,
    managers:
      conditions.owner === "" ? conditions.managers : [...new Set([...conditions.managers, "an operator" as const])],
    owner: conditions.owner,
    unsealer: conditions.unsealer,
  };
}

export function podsOf({ pods, servers, conditions }: KubernetesState): readonly Pod[] {
  const sorted = [...pods].sort(([left], [right]) => left.localeCompare(right, "en", { numeric: true }));
  return sorted.map(([name, held]) => {
    const { isRunning, isUnsealed, image } = servers.inspect(name);
    const isCrashing = !isRunning && !conditions.stranded.includes(name);
    return {
      name,
      ...held,
      resourceVersion: "1",
      labels: {},
      ownerUid: OWNER,
      phase: "Running",
      isReady: isRunning && isUnsealed,
      host: `host-of-${name}`,
      revision: image,
      container: "vault",
      image,
      restarts: isCrashing ? 3 : 0,
      waiting: isCrashing ? "CrashLoopBackOff" : "",
      lastExit: isCrashing ? { code: 1, reason: "Error" } : undefined,
    };
  });
}

export function claimsOf({ claims }: KubernetesState): readonly Claim[] {
  const bound = { resourceVersion: "1", phase: "Bound", capacity: "10Gi" };
  return [...claims].map(([pod, held]) => ({ name: `data-${pod}`, ...held, ...bound }));
}
