import type { V1Pod, Watch } from "@kubernetes/client-node";
import type { FailureError } from "../../lib/failure.ts";
import {
  kubernetesFailure,
  kubernetesStatusOf,
  openKubernetes,
  type KubernetesLogin,
} from "../../kubernetes/client.ts";
import type { PodApi, PodChange, WatchEnd, WatchListener } from "./kubernetes.ts";
import type { Pod } from "./pod-roster.ts";

type PodSelection = InNamespace &
  KubernetesLogin & {
    readonly labelSelector: string;
    /** How long a watch lasts before a new one begins; default 25. */
    readonly watchSeconds?: number;
  };

/**
 * The client drops a watch that was idle for 30 s, to notice a frozen server. Ending it a little earlier lets the
 * server send a bookmark first, from which the next watch can continue even if no pod has changed for days.
 */
const WATCH_SECONDS = 25;

/** Reads the kubeconfig, but sends nothing yet. Throws `refused`. */
export async function openKubernetesApi(selection: PodSelection): Promise<PodApi> {
  const { client, config, until } = await openKubernetes(selection, "discovery.kubeconfigFile");
  const { namespace, labelSelector } = selection;
  const list = async (signal: AbortSignal) =>
    await new client.CoreV1Api(until(signal)).listNamespacedPod({ namespace, labelSelector });
  return {
    list: async (signal) => {
      const { items, metadata } = await list(signal).catch((error: unknown) => {
        throw apiFailure("list", selection, error);
      });
      return { pods: items.flatMap(podsOf), version: metadata?.resourceVersion ?? "" };
    },
    watch: async (version, listener, signal) =>
      await watchPods(new client.Watch(config), { selection, version, listener, signal }),
  };
}

type WatchCall = {
  readonly selection: PodSelection;
  readonly version: string;
  readonly listener: WatchListener;
  readonly signal: AbortSignal;
};

async function watchPods(watch: Watch, { selection, version, listener, signal }: WatchCall): Promise<WatchEnd> {
  const { namespace, labelSelector, watchSeconds = WATCH_SECONDS } = selection;
  const end = Promise.withResolvers<WatchEnd>();
  let state: "connecting" | "connected" | "over" = "connecting";
  const fail = (error: unknown): void => {
    if (isExpired(error)) end.resolve("expired");
    else end.reject(apiFailure("watch", selection, error));
  };
  const done = (error: unknown): void => {
    // A watch that breaks after connecting has simply ended: the next one gets what was missed, or reports why it
    // cannot.
    if (error === null || state === "connected") end.resolve("ended");
    else fail(error);
    state = "over";
  };
  const hear = (kind: string, object: unknown): void => {
    if (kind === "ERROR") fail(object);
    else for (const change of changesOf(kind, object as V1Pod)) listener.changed(change);
  };
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
  const query = { labelSelector, resourceVersion: version, allowWatchBookmarks: true, timeoutSeconds: watchSeconds };
  const request = await watch.watch(path, query, hear, done);
  const stop = (): void => request.abort();
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  if (state === "connecting") {
    state = "connected";
    listener.connected();
  }
  return await end.promise.finally(() => {
    signal.removeEventListener("abort", stop);
    stop();
  });
}

/** The response comes from outside, so malformed parts are left out. */
function podsOf(pod: V1Pod): readonly Pod[] {
  const { name, creationTimestamp } = pod.metadata ?? {};
  const { podIP: ip, phase } = pod.status ?? {};
  if (typeof name !== "string") return [];
  return [
    {
      name,
      ip: typeof ip === "string" && ip !== "" ? ip : undefined,
      statefulSet: statefulSetOf(pod),
      // A date in a list, and text in a watch.
      createdAt: creationTimestamp === undefined ? undefined : new Date(creationTimestamp).getTime(),
      ...(phase === "Succeeded" || phase === "Failed" ? { hasEnded: true } : {}),
    },
  ];
}

/**
 * By the label that the controller gives each pod, and not by its owner: a StatefulSet is deleted and made again
 * without its pods to change a field that is immutable, and they have no owner meanwhile.
 */
export function statefulSetOf({ metadata }: V1Pod): string | undefined {
  const pod: unknown = metadata?.labels?.["statefulset.kubernetes.io/pod-name"];
  return typeof pod === "string" ? pod.replace(/-\d+$/u, "") : undefined;
}

function changesOf(kind: string, object: V1Pod): readonly PodChange[] {
  const version = object.metadata?.resourceVersion;
  if (typeof version !== "string") return [];
  if (kind === "BOOKMARK") return [{ kind: "bookmark", version }];
  return podsOf(object).map((pod) => ({ kind: kind === "DELETED" ? "gone" : "there", pod, version }));
}

type InNamespace = { readonly namespace: string };

/** A 410 means that the server's history does not go back far enough, so the pods must be listed again. */
export function isExpired(error: unknown): boolean {
  return kubernetesStatusOf(error) === 410;
}

export function apiFailure(verb: "list" | "watch", { namespace }: InNamespace, error: unknown): FailureError {
  const task = `${verb} the pods of namespace ${namespace}`;
  return kubernetesFailure({ task, needs: "`list` and `watch` of `pods`" }, error);
}
