import { createHash } from "node:crypto";
import type { V1PodTemplateSpec } from "@kubernetes/client-node";
import type { EventRecorder } from "./events.ts";
import { isReady, isTerminating, ordinalOf, pathOf, says } from "./objects.ts";
import type { Pod, Release, Snapshot, StatefulSet } from "./objects.ts";

type Controller = Release & {
  readonly events: EventRecorder;
  /** The host that can run a pod of this name. It stands in for the scheduler. */
  readonly hostOf: (pod: string) => string | undefined;
};

type Revision = { readonly name: string; readonly template: V1PodTemplateSpec };
type Round = Controller & Snapshot & { readonly current: Revision; readonly update: Revision };

const REVISION = "controller-revision-hash";

/** Gives one round of the controller: it makes missing pods, removes surplus ones, and rolls outdated ones. */
export function createStatefulSetController(controller: Controller): (snapshot: Snapshot) => Promise<void> {
  let current: Revision | undefined;
  return async (snapshot) => {
    const { set, pods } = snapshot;
    const update = revisionOf(set);
    const isRolledOut = pods.length === set.spec.replicas && pods.every((pod) => has(update, pod) && isReady(pod));
    if (current === undefined || isRolledOut) current = update;
    const round = { ...controller, ...snapshot, current, update };
    await writeStatus(round);
    if ((await createMissing(round)) === "waits") return;
    await removeSurplus(round);
    if (set.spec.updateStrategy?.type === "RollingUpdate") await rollNext(round);
  };
}

function revisionOf({ metadata, spec: { template } }: StatefulSet): Revision {
  const hash = createHash("sha256").update(JSON.stringify(template)).digest("hex").slice(0, 10);
  return { name: `${metadata.name}-${hash}`, template };
}

const has = (revision: Revision, pod: Pod): boolean => pod.metadata.labels?.[REVISION] === revision.name;
const isHealthy = (pod: Pod | undefined): boolean => pod !== undefined && isReady(pod) && !isTerminating(pod);
const isOrdered = ({ spec }: StatefulSet): boolean => spec.podManagementPolicy === "OrderedReady";
const partitionOf = ({ spec }: StatefulSet): number => spec.updateStrategy?.rollingUpdate?.partition ?? 0;

async function writeStatus(round: Round): Promise<void> {
  const { api, set, pods, current, update } = round;
  const ready = pods.filter(isReady).length;
  const living = pods.filter((pod) => !isTerminating(pod));
  const status = {
    observedGeneration: set.metadata.generation ?? 0,
    replicas: pods.length,
    readyReplicas: ready,
    availableReplicas: ready,
    currentRevision: current.name,
    currentReplicas: living.filter((pod) => has(current, pod)).length,
    updateRevision: update.name,
    updatedReplicas: living.filter((pod) => has(update, pod)).length,
  };
  if (!says(set.status, status))
    await api.admin("PATCH", pathOf(round, "statefulsets", round.name, "status"), { status });
}

async function createMissing(round: Round): Promise<"waits" | "done"> {
  const { set, pods } = round;
  for (let ordinal = 0; ordinal < (set.spec.replicas ?? 1); ordinal++) {
    const pod = pods.find((each) => ordinalOf(each) === ordinal);
    if (pod === undefined) await createPod(round, ordinal);
    if (isOrdered(set) && !isHealthy(pod)) return "waits";
  }
  return "done";
}

async function createPod(round: Round, ordinal: number): Promise<void> {
  const { api, set, hostOf } = round;
  const name = `${round.name}-${ordinal}`;
  const volumes = await createClaims(round, name);
  if (volumes === undefined) return;
  const { name: revision, template } = ordinal < partitionOf(set) ? round.current : round.update;
  const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: round.name, uid: set.metadata.uid };
  const identity = { "statefulset.kubernetes.io/pod-name": name, "apps.kubernetes.io/pod-index": String(ordinal) };
  await api.admin("POST", pathOf(round, "pods"), {
    metadata: {
      annotations: template.metadata?.annotations,
      name,
      labels: { ...template.metadata?.labels, ...identity, [REVISION]: revision },
      ownerReferences: [{ ...owner, controller: true, blockOwnerDeletion: true }],
    },
    spec: {
      ...(template.spec as object),
      hostname: name,
      subdomain: set.spec.serviceName,
      nodeName: hostOf(name),
      volumes,
    },
  });
  recordEvent(round, "SuccessfulCreate", `create Pod ${name} in StatefulSet ${round.name} successful`);
}

/** Gives the pod's volumes; undefined while one of its claims is being deleted. */
async function createClaims(round: Round, pod: string): Promise<readonly object[] | undefined> {
  const { api, set, claims } = round;
  const volumes = [];
  for (const { metadata, spec } of set.spec.volumeClaimTemplates ?? []) {
    const claimName = `${metadata?.name}-${pod}`;
    const claim = claims.find((each) => each.metadata.name === claimName);
    if (claim !== undefined && isTerminating(claim)) return undefined;
    const made = { metadata: { name: claimName, labels: set.spec.selector.matchLabels }, spec };
    if (claim === undefined) await api.admin("POST", pathOf(round, "persistentvolumeclaims"), made);
    volumes.push({ name: metadata?.name, persistentVolumeClaim: { claimName } });
  }
  return volumes;
}

async function removeSurplus(round: Round): Promise<void> {
  const { api, set, pods, claims } = round;
  const replicas = set.spec.replicas ?? 1;
  const surplus = highestFirst(pods).filter((pod) => ordinalOf(pod) >= replicas);
  for (const pod of isOrdered(set) ? surplus.slice(0, 1) : surplus) await deletePod(round, pod);
  if (set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled !== "Delete") return;
  for (const claim of claims.filter((each) => ordinalOf(each) >= replicas && !isTerminating(each)))
    await api.admin("DELETE", pathOf(round, "persistentvolumeclaims", claim.metadata.name));
}

/** As the real controller, it waits only for the pods that it has replaced, and checks no disruption budget. */
async function rollNext(round: Round): Promise<void> {
  const { set, pods, update } = round;
  for (let ordinal = (set.spec.replicas ?? 1) - 1; ordinal >= partitionOf(set); ordinal--) {
    const pod = pods.find((each) => ordinalOf(each) === ordinal);
    if (pod === undefined) return;
    if (!has(update, pod)) await deletePod(round, pod);
    if (!has(update, pod) || !isHealthy(pod)) return;
  }
}

async function deletePod(round: Round, pod: Pod): Promise<void> {
  if (isTerminating(pod)) return;
  const { name, uid } = pod.metadata;
  await round.api.admin("DELETE", pathOf(round, "pods", name), { preconditions: { uid } });
  recordEvent(round, "SuccessfulDelete", `delete Pod ${name} in StatefulSet ${round.name} successful`);
}

function highestFirst(pods: readonly Pod[]): readonly Pod[] {
  return pods.toSorted((left, right) => ordinalOf(right) - ordinalOf(left));
}

function recordEvent({ events, set }: Round, reason: string, message: string): void {
  events.record(
    { kind: "StatefulSet", name: set.metadata.name, uid: set.metadata.uid },
    { type: "Normal", reason, message },
  );
}
