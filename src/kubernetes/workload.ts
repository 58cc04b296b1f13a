import type { Timestamp } from "../lib/clock.ts";
import type { Grant, SelfHealer, WorkloadLocation } from "../vocabulary/kubernetes-role.ts";

/** Without `timeoutMs` a request has ten seconds. */
export type Options = { readonly signal: AbortSignal; readonly timeoutMs?: number };

/**
 * The StatefulSet that runs one cluster, and what belongs to it. Every method makes the requests that its comment
 * names and no others, so that a Role can be derived from what a check or an action calls. They throw `FailureError`.
 */
export type Workload = {
  readonly settings: WorkloadSettings;
  /** `get statefulsets` */
  readonly statefulSet: (options: Options) => Promise<StatefulSet>;
  /** `get pods`; undefined if there is none of this name. */
  readonly pod: (name: string, options: Options) => Promise<Pod | undefined>;
  /** `list pods`: those that the StatefulSet owns, by ordinal. */
  readonly pods: (statefulSet: StatefulSet, options: Options) => Promise<readonly Pod[]>;
  /** `list events` about objects of this name, in no order. */
  readonly events: (name: string, options: Options) => Promise<readonly ObjectEvent[]>;
  /** `get pods/log`: the end of a container's log, NOT REDACTED; undefined if that container never ran. */
  readonly log: (query: LogQuery, options: Options) => Promise<Log | undefined>;
  /** `list persistentvolumeclaims`: all of the namespace. */
  readonly claims: (options: Options) => Promise<readonly Claim[]>;
  /** `list poddisruptionbudgets`: those that cover a pod with these labels. */
  readonly budgets: (labels: Labels, options: Options) => Promise<readonly Budget[]>;
  /** `get nodes`; undefined if there is none of this name. */
  readonly host: (name: string, options: Options) => Promise<Host | undefined>;
  /** `get` of the healer's resource. */
  readonly selfHealer: (healer: SelfHealer, options: Options) => Promise<SelfHealerState>;
  /** Checks with the API server whether sealwatch has this permission. Any authenticated client may do so. */
  readonly may: (grant: Grant, options: Options) => Promise<boolean>;
  /** The same change with kubectl, for any resourceVersion. */
  readonly command?: (change: Change) => string;
  /** ONLY for an approved call. After `refused` and `denied` the API server has changed nothing. */
  readonly change: (change: Change, options: Options) => Promise<void>;
};

export type WorkloadSettings = WorkloadLocation & {
  readonly dataVolume: string;
  readonly readOnly: boolean;
  /** Why the StatefulSet may be another cluster's. It is then not changed. */
  readonly doubt?: string | undefined;
  /** The pods of the nodes that are not named like their pod, by node. */
  readonly pods: ReadonlyMap<string, string>;
};

export type Labels = Readonly<Record<string, string>>;

/** An object as it was read. A change names both, so it fails if the object was replaced since, or its spec changed. */
export type Revision = { readonly name: string; readonly uid: string; readonly resourceVersion: string };

export type Change =
  /** `create pods/eviction` */
  | { readonly kind: "evict"; readonly pod: Revision }
  /** `delete persistentvolumeclaims` */
  | { readonly kind: "delete-claim"; readonly claim: Revision }
  /** `patch statefulsets/scale` */
  | { readonly kind: "scale"; readonly statefulSet: StatefulSet; readonly replicas: number }
  /** `patch statefulsets` */
  | { readonly kind: "pause-rollout" | "resume-rollout"; readonly statefulSet: StatefulSet }
  /** `patch` of the healer's resource. */
  | { readonly kind: "stop-healer" | "restore-healer"; readonly healer: SelfHealerState };

export type StatefulSet = Revision & {
  /** Rises when its spec changes, and not with its status. */
  readonly generation: number;
  readonly selector: Labels;
  readonly replicas: number;
  /** The names of its volume claim templates. A pod's claim is called `TEMPLATE-POD`. */
  readonly claimTemplates: readonly string[];
  /** The template with the data: the configured one, unless another was recognised. It may not exist. */
  readonly dataVolume: string;
  /** The name of the server's container. */
  readonly container: string;
  readonly strategy: "OnDelete" | "RollingUpdate";
  /** The whole `updateStrategy`, as JSON. */
  readonly strategySetting: string;
  /** The same from before sealwatch paused the rollout; undefined if it has not. */
  readonly pausedFrom: string | undefined;
  /** Its controller has seen the current spec; until then `updateRevision` is of an older one. */
  readonly isObserved: boolean;
  /** The revision that a new pod gets; empty if the controller has not said. */
  readonly updateRevision: string;
  /** The image that the server's container of a new pod gets. */
  readonly image: string;
  readonly hasLivenessProbe: boolean;
  /** A pod is made only when those before it are ready, and a sealed node never is. */
  readonly isOrdered: boolean;
  /** Scaling down deletes the volume claims. */
  readonly deletesClaimsWhenScaled: boolean;
  /** Its managers, according to its labels, annotations and owners. */
  readonly managers: readonly Manager[];
  /** Its controller, as kubectl names it; empty if it has none. */
  readonly owner: string;
  /** The container that enters key shares; empty if none seems to. */
  readonly unsealer: string;
};

export type Manager = "Argo CD" | "Flux" | "an operator";

export type Pod = Revision & {
  readonly labels: Labels;
  /** The uid of its controller; empty if it has none. */
  readonly ownerUid: string;
  readonly phase: string;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  /** The Kubernetes node that it is on; empty until it is scheduled. */
  readonly host: string;
  readonly revision: string;
  /** The rest is about the server's container. */
  readonly container: string;
  readonly image: string;
  readonly restarts: number;
  /** Why it does not run, such as `CrashLoopBackOff` or `Unschedulable`; empty if Kubernetes gives no reason. */
  readonly waiting: string;
  readonly lastExit: ContainerExit | undefined;
};

export type ContainerExit = {
  readonly code: number;
  readonly reason: string;
  /** The container runtime's; NOT REDACTED. */
  readonly message?: string | undefined;
  /** Rounded down to a second. */
  readonly at?: Timestamp | undefined;
};

export type ObjectEvent = {
  readonly at: Timestamp;
  /** `Pod`, `StatefulSet`, `PersistentVolumeClaim`. */
  readonly kind: string;
  readonly isWarning: boolean;
  readonly reason: string;
  /** NOT REDACTED. */
  readonly message: string;
  readonly count: number;
};

export type LogQuery = {
  readonly pod: string;
  readonly container: string;
  readonly sinceSeconds?: number;
  /** Instead of `sinceSeconds`: a whole second by the kubelet's clock, in milliseconds. */
  readonly sinceTime?: number;
  /** The container that ran before the last restart. */
  readonly previous: boolean;
  /** The kubelet puts its time before each line. */
  readonly timestamps?: true;
  /** Default: 5,000. */
  readonly tailLines?: number;
};

/** `isCut`: the log of that time is longer than what was read. */
export type Log = { readonly lines: readonly string[]; readonly isCut: boolean };

export type Claim = Revision & {
  readonly phase: string;
  readonly isTerminating: boolean;
  /** As Kubernetes writes it, like `10Gi`; empty until it is bound. */
  readonly capacity: string;
};

export type Budget = {
  readonly name: string;
  /** Its controller has seen the current spec; until then the API server refuses to evict a healthy pod. */
  readonly isObserved: boolean;
  readonly allowed: number;
  readonly healthy: number;
  readonly desired: number;
  /** `unhealthyPodEvictionPolicy: AlwaysAllow` */
  readonly alwaysEvictsUnready: boolean;
};

/** A Kubernetes node. It is called host here, because a node is a Vault server. */
export type Host = {
  /** Undefined if its kubelet does not report. */
  readonly isReady: boolean | undefined;
  readonly isCordoned: boolean;
  /** Its active problem conditions, such as `DiskPressure`. */
  readonly pressures: readonly string[];
};

export type SelfHealerState = SelfHealer & {
  readonly resourceVersion: string;
  readonly isActive: boolean;
  /** The setting to restore, as JSON; undefined if it is active, or was not stopped by sealwatch. */
  readonly stoppedFrom: string | undefined;
  /** The setting that stopping it removes, as JSON. */
  readonly setting: string;
};
