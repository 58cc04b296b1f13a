import { exhaustive } from "../lib/exhaustive.ts";
import { PERMISSIONS } from "../vocabulary/kubernetes-role.ts";
import { shellWord } from "../lib/shell-word.ts";
import { PAUSED_FROM } from "./objects.ts";
import { asMergePatch, kubectl, type ChangeRequest } from "./request.ts";
import { switchSelfHealer } from "./self-healers.ts";
import type { Change, Revision, StatefulSet } from "./workload.ts";

/** The request for a change. Each carries the resourceVersion that was read, so the API server refuses a stale one. */
export function requestFor(change: Change, namespace: string): ChangeRequest {
  switch (change.kind) {
    case "evict":
      return evict(change.pod, namespace);
    case "delete-claim":
      return deleteClaim(change.claim, namespace);
    case "scale":
      return scale(change.statefulSet, change.replicas, namespace);
    case "pause-rollout":
    case "resume-rollout":
      return switchRollout(change.statefulSet, change.kind === "pause-rollout" ? "pause" : "resume", namespace);
    case "stop-healer":
      return switchSelfHealer(change.healer, "stop");
    case "restore-healer":
      return switchSelfHealer(change.healer, "restore");
    default:
      return exhaustive(change);
  }
}

function evict({ name, uid, resourceVersion }: Revision, namespace: string): ChangeRequest {
  const body = {
    apiVersion: "policy/v1",
    kind: "Eviction",
    metadata: { name, namespace },
    deleteOptions: { preconditions: { uid, resourceVersion } },
  };
  return {
    task: `evict the pod ${name}`,
    // Unlike `kubectl delete pod`, this respects the disruption budget, and spares a pod that has been replaced.
    command: () =>
      `echo ${shellWord(JSON.stringify({ ...body, deleteOptions: { preconditions: { uid } } }))} | kubectl create --raw ${shellWord(`/api/v1/namespaces/${namespace}/pods/${name}/eviction`)} -f -`,
    grant: { ...PERMISSIONS.evictPod, namespace, name },
    send: async (client, configuration) =>
      await new client.CoreV1Api(configuration).createNamespacedPodEviction({ name, namespace, body }),
  };
}

function deleteClaim({ name, uid, resourceVersion }: Revision, namespace: string): ChangeRequest {
  const body = { preconditions: { uid, resourceVersion } };
  return {
    task: `delete the volume claim ${name}`,
    // The uid spares the claim that replaces this one.
    command: () =>
      `echo ${shellWord(JSON.stringify({ preconditions: { uid } }))} | kubectl delete --raw ${shellWord(`/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`)} -f -`,
    grant: { ...PERMISSIONS.deleteClaim, namespace, name },
    send: async (client, configuration) =>
      await new client.CoreV1Api(configuration).deleteNamespacedPersistentVolumeClaim({ name, namespace, body }),
  };
}

function scale({ name, resourceVersion }: StatefulSet, replicas: number, namespace: string): ChangeRequest {
  const patch = { name, namespace, body: { metadata: { resourceVersion }, spec: { replicas } } };
  return {
    task: `scale the StatefulSet ${name} to ${replicas}`,
    command: () => `${kubectl("scale statefulset", namespace, name)} --replicas=${replicas}`,
    grant: { ...PERMISSIONS.scale, namespace, name },
    send: async (client, configuration) =>
      await new client.AppsV1Api(configuration).patchNamespacedStatefulSetScale(patch, asMergePatch(client)),
  };
}

/** A StatefulSet cannot be paused. With the strategy `OnDelete`, its controller replaces no pod. */
function switchRollout(statefulSet: StatefulSet, to: "pause" | "resume", namespace: string): ChangeRequest {
  const { name, resourceVersion, strategySetting, pausedFrom = strategySetting } = statefulSet;
  const annotations = { [PAUSED_FROM]: to === "pause" ? strategySetting : null };
  const spec = (): object => ({
    updateStrategy: to === "pause" ? { type: "OnDelete", rollingUpdate: null } : (JSON.parse(pausedFrom) as unknown),
  });
  return {
    task: `${to} the rollout of the StatefulSet ${name}`,
    command: () => kubectl("patch statefulset", namespace, name, { metadata: { annotations }, spec: spec() }),
    grant: { ...PERMISSIONS.patchStatefulSet, namespace, name },
    send: async (client, configuration) => {
      const patch = { name, namespace, body: { metadata: { resourceVersion, annotations }, spec: spec() } };
      return await new client.AppsV1Api(configuration).patchNamespacedStatefulSet(patch, asMergePatch(client));
    },
  };
}
