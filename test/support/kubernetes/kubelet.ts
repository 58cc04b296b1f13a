import type { ApiClient } from "../../../src/demo/openbao/api-client.ts";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { startContainer, type Attempt, type Container } from "./container.ts";
import type { EventRecorder, Happening } from "./events.ts";
import { isReady, isTerminating, pathOf, type Pod, type Release } from "./objects.ts";
import { ipOf, moveToNextIp } from "./pod-network.ts";
import { reportOf } from "./pod-status.ts";

type KubeletParts = Release & {
  readonly node: OpenBaoNode;
  readonly images: Readonly<Record<string, string>>;
  readonly keepsIps: boolean;
  readonly client: ApiClient;
  readonly events: EventRecorder;
};

/** The kubelet of the host that runs one node's pods. Their container goes on while the API server is unavailable. */
export type Kubelet = AsyncDisposable & {
  readonly node: OpenBaoNode;
  readonly faults: Faults;
  /** One round, with the pod of the node's name if there is one. */
  readonly reconcile: (pod: Pod | undefined) => Promise<void>;
  /** The processes of the current pod, oldest first. */
  readonly attempts: () => readonly Attempt[];
};

type Faults = {
  /** It starts no process. */
  held: "no" | "until released" | "until a new claim";
  /** It neither reports nor finishes a deletion. */
  isSilent: boolean;
};

type Admitted = {
  readonly uid: string;
  readonly ip: string;
  readonly container: Container;
  isStopped: boolean;
  /** The grace period that was last heeded. */
  grace?: number;
  reported?: string;
};

/** What a process gets whose pod was deleted by force. */
const SHORTEST_GRACE_SECONDS = 2;

export function createKubelet(parts: KubeletParts): Kubelet {
  const faults: Faults = { held: "no", isSilent: false };
  let admitted: Admitted | undefined;
  const reconcile = async (pod: Pod | undefined): Promise<void> => {
    if (faults.isSilent) {
      if (pod !== undefined && isReady(pod)) await markNotReady(parts, pod);
      delete admitted?.reported;
      return;
    }
    if (admitted !== undefined && admitted.uid !== pod?.metadata.uid) {
      stopWithin(SHORTEST_GRACE_SECONDS, admitted);
      if (!admitted.isStopped) return;
      admitted = undefined;
    }
    if (pod === undefined) return;
    if (isTerminating(pod)) return await terminate(parts, pod, admitted);
    admitted ??= await admit(parts, pod, faults);
    await report(parts, pod, admitted);
  };
  return {
    node: parts.node,
    faults,
    reconcile,
    attempts: () => admitted?.container.state.attempts ?? [],
    [Symbol.asyncDispose]: async () => {
      admitted?.container.stop(0);
      await admitted?.container.stopped;
    },
  };
}

async function admit(parts: KubeletParts, pod: Pod, faults: Faults): Promise<Admitted> {
  const { node, images, keepsIps, client } = parts;
  const [spec = { name: "" }] = pod.spec.containers;
  if (node.pid === undefined && !keepsIps) await moveToNextIp(node);
  const ip = await ipOf(node);
  const container = startContainer({
    node,
    spec,
    client,
    binary: images[spec.image ?? ""],
    isHeld: () => faults.held !== "no",
    report: (happening) => recordEvent(parts, pod, happening),
  });
  const admitted = { uid: pod.metadata.uid, ip, container, isStopped: false };
  void container.stopped.then(() => (admitted.isStopped = true));
  return admitted;
}

async function terminate(parts: KubeletParts, pod: Pod, admitted: Admitted | undefined): Promise<void> {
  const { name, uid, deletionGracePeriodSeconds = 0 } = pod.metadata;
  if (admitted === undefined || admitted.isStopped) {
    await parts.api.admin("DELETE", pathOf(parts, "pods", name), { gracePeriodSeconds: 0, preconditions: { uid } });
    return;
  }
  if (admitted.grace === undefined)
    recordEvent(parts, pod, {
      type: "Normal",
      reason: "Killing",
      message: `Stopping container ${pod.spec.containers[0]?.name}`,
    });
  stopWithin(deletionGracePeriodSeconds, admitted);
  await report(parts, pod, admitted);
}

function stopWithin(seconds: number, admitted: Admitted): void {
  if (admitted.grace !== seconds) admitted.container.stop(seconds);
  admitted.grace = seconds;
}

async function report(parts: KubeletParts, pod: Pod, admitted: Admitted): Promise<void> {
  const { name, resourceVersion } = pod.metadata;
  const { labels, status } = reportOf(pod, admitted.ip, admitted.container.state);
  const text = JSON.stringify({ labels, status });
  if (text === admitted.reported) return;
  await parts.api.admin("PATCH", pathOf(parts, "pods", name, "status"), {
    metadata: { resourceVersion, labels },
    status,
  });
  admitted.reported = text;
}

/** What the node controller does for a host that has stopped reporting. The container's state stays as last reported. */
async function markNotReady(parts: KubeletParts, { metadata, status }: Pod): Promise<void> {
  const conditions = status?.conditions?.map(({ type, status: was }) => ({
    type,
    status: type === "Ready" ? "False" : was,
  }));
  await parts.api.admin("PATCH", pathOf(parts, "pods", metadata.name, "status"), { status: { conditions } });
}

function recordEvent({ events }: KubeletParts, { metadata }: Pod, happening: Happening): void {
  events.record({ kind: "Pod", name: metadata.name, uid: metadata.uid }, happening);
}
