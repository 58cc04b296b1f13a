import type {
  V1ObjectMeta,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1StatefulSet,
} from "@kubernetes/client-node";
import { kubernetesStatusOf } from "../../../src/kubernetes/client.ts";
import type { KubernetesApi } from "../kubernetes-api.ts";

/** An object as the API server gives it. Its times are text, whatever the client's types say. */
type Stored<T extends { spec?: unknown }> = T & {
  readonly metadata: V1ObjectMeta & { readonly name: string; readonly uid: string; readonly resourceVersion: string };
  readonly spec: NonNullable<T["spec"]>;
};

export type Pod = Stored<V1Pod>;
export type Claim = Stored<V1PersistentVolumeClaim>;
export type StatefulSet = Stored<V1StatefulSet>;
export type Budget = Stored<V1PodDisruptionBudget>;

/** One release of a chart, as the controllers reach it. */
export type Release = {
  readonly api: KubernetesApi;
  readonly namespace: string;
  /** Of the StatefulSet, and of its disruption budget. */
  readonly name: string;
};

/** What the controllers read at the start of a round. */
export type Snapshot = {
  readonly budget: Budget | undefined;
  readonly set: StatefulSet;
  readonly pods: readonly Pod[];
  readonly claims: readonly Claim[];
};

const GROUPS = {
  pods: "api/v1",
  events: "api/v1",
  services: "api/v1",
  serviceaccounts: "api/v1",
  persistentvolumeclaims: "api/v1",
  statefulsets: "apis/apps/v1",
  poddisruptionbudgets: "apis/policy/v1",
  roles: "apis/rbac.authorization.k8s.io/v1",
  rolebindings: "apis/rbac.authorization.k8s.io/v1",
} as const;

export function pathOf(
  { namespace }: { readonly namespace: string },
  resource: keyof typeof GROUPS,
  ...below: string[]
): string {
  return ["", GROUPS[resource], "namespaces", namespace, resource, ...below].join("/");
}

export async function readSnapshot(release: Release): Promise<Snapshot> {
  const { api, name } = release;
  const list = async <T>(resource: keyof typeof GROUPS): Promise<T[]> => {
    const path = `${pathOf(release, resource)}?labelSelector=app.kubernetes.io/instance=${name}`;
    return ((await api.admin("GET", path)) as { items: T[] }).items;
  };
  // The budget first: an eviction that comes between the reads then makes the update of its status conflict.
  const [budget] = await list<Budget>("poddisruptionbudgets");
  const set = (await api.admin("GET", pathOf(release, "statefulsets", name))) as StatefulSet;
  const pods = (await list<Pod>("pods")).filter((pod) => pod.metadata.ownerReferences?.[0]?.uid === set.metadata.uid);
  return { budget, set, pods, claims: await list<Claim>("persistentvolumeclaims") };
}

/** Gives undefined instead of a response with this status. */
export async function unless(status: number, call: Promise<unknown>): Promise<unknown> {
  try {
    return await call;
  } catch (error) {
    if (kubernetesStatusOf(error) === status) return undefined;
    throw error;
  }
}

export async function ensureNamespace(api: KubernetesApi, name: string): Promise<void> {
  await unless(409, api.admin("POST", "/api/v1/namespaces", { metadata: { name } }));
}

export const isTerminating = ({ metadata }: Pod | Claim): boolean => metadata.deletionTimestamp !== undefined;

export const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") === true;

export const ordinalOf = ({ metadata }: Pod | Claim): number => Number(metadata.name.split("-").at(-1));

/** Whether a status has all of these values already. The API server leaves a zero out. */
export function says(status: object | undefined, wanted: Readonly<Record<string, string | number>>): boolean {
  const reported = new Map<string, unknown>(Object.entries(status ?? {}));
  return Object.entries(wanted).every(([key, value]) => (reported.get(key) ?? 0) === value);
}
