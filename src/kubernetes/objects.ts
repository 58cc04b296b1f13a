import type {
  CoreV1Event,
  V1Container,
  V1ContainerStatus,
  V1Node,
  V1ObjectMeta,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1PodSpec,
  V1PodStatus,
  V1StatefulSet,
} from "@kubernetes/client-node";
import { dataVolumeOf, ownerOf, unsealerOf } from "./recognise.ts";
import type { Budget, Claim, Host, Manager, ObjectEvent, Pod, Revision, StatefulSet } from "./workload.ts";

/** Holds the update strategy while sealwatch has paused the rollout. */
export const PAUSED_FROM = "sealwatch/paused-from";

function revisionOf({ name = "", uid = "", resourceVersion = "" }: V1ObjectMeta = {}): Revision {
  return { name, uid, resourceVersion };
}

/** `wanted` is the configured name of the server's container. */
function serverOf(spec: V1PodSpec | undefined, wanted: string | undefined): V1Container | undefined {
  const containers = spec?.containers ?? [];
  if (wanted !== undefined) return containers.find(({ name }) => name === wanted);
  return containers.find(({ name }) => name === "vault" || name === "openbao") ?? containers[0];
}

type Names = { readonly container?: string | undefined; readonly dataVolume: string };

export function toStatefulSet({ metadata, spec, status }: V1StatefulSet, names: Names): StatefulSet {
  return {
    ...revisionOf(metadata),
    ...rolloutOf({ metadata, spec, status }),
    selector: spec?.selector.matchLabels ?? {},
    replicas: spec?.replicas ?? 1,
    ...templatesOf(spec, names),
    isOrdered: spec?.podManagementPolicy !== "Parallel",
    deletesClaimsWhenScaled: spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete",
    managers: managersOf(metadata),
    owner: ownerOf(metadata),
  };
}

function templatesOf(spec: V1StatefulSet["spec"], { container, dataVolume }: Names) {
  const server = serverOf(spec?.template.spec, container);
  const claimTemplates = (spec?.volumeClaimTemplates ?? []).map((template) => revisionOf(template.metadata).name);
  return {
    claimTemplates,
    dataVolume: dataVolumeOf(dataVolume, claimTemplates, server),
    container: server?.name ?? "",
    image: server?.image ?? "",
    hasLivenessProbe: server?.livenessProbe !== undefined,
    unsealer: unsealerOf(spec?.template.spec, server),
  };
}

type Parts<T> = { readonly [Key in keyof T]: T[Key] | undefined };

function rolloutOf({ metadata, spec, status }: Parts<Required<Pick<V1StatefulSet, "metadata" | "spec" | "status">>>) {
  const setting = spec?.updateStrategy ?? {};
  const isOnDelete = setting.type === "OnDelete";
  return {
    strategy: isOnDelete ? ("OnDelete" as const) : ("RollingUpdate" as const),
    strategySetting: JSON.stringify(setting),
    // Helm and Argo CD put the strategy back, and leave the annotation.
    pausedFrom: isOnDelete ? metadata?.annotations?.[PAUSED_FROM] : undefined,
    generation: metadata?.generation ?? 0,
    isObserved: status?.observedGeneration === metadata?.generation,
    updateRevision: status?.updateRevision ?? "",
  };
}

/** Argo CD before 3.0 marks its objects only with a label that Helm sets too, and is then not recognised. */
function managersOf({ labels, annotations, ownerReferences = [] }: V1ObjectMeta = {}): readonly Manager[] {
  const keys = Object.keys({ ...labels, ...annotations });
  const signs: readonly (readonly [Manager, boolean])[] = [
    ["Argo CD", keys.some((key) => key.startsWith("argocd.argoproj.io/"))],
    ["Flux", keys.some((key) => key.includes(".toolkit.fluxcd.io/"))],
    ["an operator", ownerReferences.some(({ controller }) => controller === true)],
  ];
  return signs.flatMap(([manager, isThere]) => (isThere ? [manager] : []));
}

export function toPod(pod: V1Pod, container: string | undefined): Pod {
  const { metadata = {}, spec, status = {} } = pod;
  const { labels = {}, ownerReferences = [] } = metadata;
  return {
    ...revisionOf(metadata),
    ...containerOf(pod, container),
    labels,
    ownerUid: ownerReferences.find(({ controller }) => controller === true)?.uid ?? "",
    phase: status.phase ?? "Unknown",
    isReady: (status.conditions ?? []).some((condition) => condition.type === "Ready" && condition.status === "True"),
    isTerminating: metadata.deletionTimestamp !== undefined,
    host: spec?.nodeName ?? "",
    revision: labels["controller-revision-hash"] ?? "",
  };
}

function containerOf({ spec, status = {} }: V1Pod, wanted: string | undefined) {
  const { name = wanted ?? "", image = "" } = serverOf(spec, wanted) ?? {};
  const container = status.containerStatuses?.find((each) => each.name === name);
  return { container: name, image, restarts: container?.restartCount ?? 0, ...failureDetailsOf(status, container) };
}

function failureDetailsOf(pod: V1PodStatus, { state = {}, lastState = {} }: Partial<V1ContainerStatus> = {}) {
  const scheduling = pod.conditions?.find((each) => each.type === "PodScheduled" && each.status === "False");
  const terminated = state.terminated ?? lastState.terminated;
  return {
    waiting: (state.waiting ?? scheduling ?? pod).reason ?? "",
    lastExit: terminated && {
      code: terminated.exitCode,
      reason: terminated.reason ?? "",
      message: terminated.message,
      at: terminated.finishedAt && new Date(terminated.finishedAt).getTime(),
    },
  };
}

/** Writers of events fill in different times: the kubelet `lastTimestamp`, the scheduler `eventTime` and `series`. */
export function toEvent(event: CoreV1Event): ObjectEvent {
  const { series, lastTimestamp, eventTime, metadata } = event;
  const at = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? 0;
  return {
    at: new Date(at).getTime(),
    kind: event.involvedObject.kind ?? "",
    isWarning: event.type === "Warning",
    reason: event.reason ?? "",
    message: event.message ?? "",
    count: series?.count ?? event.count ?? 1,
  };
}

export function toClaim({ metadata, status }: V1PersistentVolumeClaim): Claim {
  return {
    ...revisionOf(metadata),
    phase: status?.phase ?? "Unknown",
    isTerminating: metadata?.deletionTimestamp !== undefined,
    capacity: status?.capacity?.["storage"] ?? "",
  };
}

export function toBudget({ metadata = {}, spec, status }: V1PodDisruptionBudget): Budget {
  const { observedGeneration, disruptionsAllowed = 0, currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
  return {
    name: metadata.name ?? "",
    isObserved: observedGeneration === metadata.generation,
    allowed: disruptionsAllowed,
    healthy: currentHealthy,
    desired: desiredHealthy,
    alwaysEvictsUnready: spec?.unhealthyPodEvictionPolicy === "AlwaysAllow",
  };
}

const PRESSURES = new Set(["DiskPressure", "MemoryPressure", "PIDPressure", "NetworkUnavailable"]);

export function toHost({ spec, status }: V1Node): Host {
  const conditions = status?.conditions ?? [];
  const ready = conditions.find(({ type }) => type === "Ready")?.status;
  return {
    isReady: ready === "True" || ready === "False" ? ready === "True" : undefined,
    isCordoned: spec?.unschedulable === true,
    pressures: conditions.filter((each) => PRESSURES.has(each.type) && each.status === "True").map(({ type }) => type),
  };
}
