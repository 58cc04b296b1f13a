/** A permission that a check or an action needs from Kubernetes, before the configuration says where. */
export type KubernetesNeed =
  /** On any such object in the cluster's namespace. */
  | (Permission & { readonly on: "namespace" })
  /** On the configured StatefulSet alone. */
  | (Permission & { readonly on: "stateful-set" })
  /** On the pods of that StatefulSet, or on their data claims. */
  | (Permission & { readonly on: "pods" | "data-claims" })
  /** On objects that belong to no namespace, so only a ClusterRole can grant it. */
  | (Permission & { readonly on: "cluster" })
  /** On each object under `selfHealing`, whose kind decides the resource. */
  | { readonly on: "self-healers"; readonly verb: "get" | "patch" };

type Permission = { readonly verb: Verb; readonly apiGroup: string; readonly resource: string };

type Verb = "get" | "list" | "watch" | "create" | "patch" | "delete";

/** One verb on one resource. Without `namespace` the resource belongs to none; without `name` any object is meant. */
export type Grant = Permission & { readonly namespace?: string; readonly name?: string };

/** Every request that a check or an action can make about the StatefulSet and its pods. */
export const PERMISSIONS = {
  getStatefulSet: { on: "stateful-set", verb: "get", apiGroup: "apps", resource: "statefulsets" },
  patchStatefulSet: { on: "stateful-set", verb: "patch", apiGroup: "apps", resource: "statefulsets" },
  scale: { on: "stateful-set", verb: "patch", apiGroup: "apps", resource: "statefulsets/scale" },
  getPod: { on: "namespace", verb: "get", apiGroup: "", resource: "pods" },
  listPods: { on: "namespace", verb: "list", apiGroup: "", resource: "pods" },
  getLog: { on: "pods", verb: "get", apiGroup: "", resource: "pods/log" },
  evictPod: { on: "pods", verb: "create", apiGroup: "", resource: "pods/eviction" },
  listEvents: { on: "namespace", verb: "list", apiGroup: "", resource: "events" },
  listClaims: { on: "namespace", verb: "list", apiGroup: "", resource: "persistentvolumeclaims" },
  deleteClaim: { on: "data-claims", verb: "delete", apiGroup: "", resource: "persistentvolumeclaims" },
  listBudgets: { on: "namespace", verb: "list", apiGroup: "policy", resource: "poddisruptionbudgets" },
  getHost: { on: "cluster", verb: "get", apiGroup: "", resource: "nodes" },
} as const satisfies Record<string, KubernetesNeed>;

export const SELF_HEALER_KINDS = ["argocd", "flux-helm-release", "flux-kustomization", "operator"] as const;

export type SelfHealer = {
  readonly kind: (typeof SELF_HEALER_KINDS)[number];
  readonly namespace: string;
  readonly name: string;
};

export const SELF_HEALER_RESOURCES = {
  argocd: { apiGroup: "argoproj.io", resource: "applications" },
  "flux-helm-release": { apiGroup: "helm.toolkit.fluxcd.io", resource: "helmreleases" },
  "flux-kustomization": { apiGroup: "kustomize.toolkit.fluxcd.io", resource: "kustomizations" },
  // Only the subresource, so that sealwatch cannot change what the operator runs.
  operator: { apiGroup: "apps", resource: "deployments/scale" },
} as const satisfies Record<SelfHealer["kind"], Omit<Permission, "verb">>;

export type WorkloadLocation = {
  readonly namespace: string;
  readonly statefulSet: string;
  readonly selfHealing: readonly SelfHealer[];
};

/** The names of a StatefulSet's objects. */
export type OwnObjects = Readonly<Partial<Record<"pods" | "data-claims", readonly string[]>>>;

/** A Role cannot match names by a pattern, so it names the first ten pods. The StatefulSet may then grow. */
const MIN_NAMED_PODS = 10;

type StatefulSetConfig = {
  readonly expectedNodes?: number | undefined;
  readonly nodes: readonly { readonly name: string; readonly pod?: string | undefined }[];
};

/** The objects that the Role names. helm/sealwatch/templates/_grants.tpl finds the same ones. */
export function ownObjectsOf(
  { statefulSet, dataVolume }: { readonly statefulSet: string; readonly dataVolume: string },
  { expectedNodes = 0, nodes }: StatefulSetConfig,
): OwnObjects {
  const pods = [
    ...Array.from({ length: Math.max(MIN_NAMED_PODS, expectedNodes) }, (_, ordinal) => `${statefulSet}-${ordinal}`),
    ...nodes.map(({ name, pod = name }) => pod).filter((pod) => pod.replace(/-\d+$/u, "") === statefulSet),
  ];
  // sealwatch recognises the template of Bank-Vaults without being told.
  const templates = dataVolume === "data" ? [dataVolume, "vault-raft"] : [dataVolume];
  return { pods, "data-claims": templates.flatMap((template) => pods.map((pod) => `${template}-${pod}`)) };
}

/** A need for objects that `own` does not name is granted on the whole namespace. */
export function grantsFor(
  needs: readonly KubernetesNeed[],
  location: WorkloadLocation,
  own: OwnObjects = {},
): readonly Grant[] {
  return needs.flatMap((need): readonly Grant[] => {
    if (need.on === "self-healers")
      return location.selfHealing.map(({ kind, ...object }) => ({
        verb: need.verb,
        ...SELF_HEALER_RESOURCES[kind],
        ...object,
      }));
    const { on, ...permission } = need;
    if (on === "cluster") return [permission];
    const grant = { ...permission, namespace: location.namespace };
    const names = { ...own, "stateful-set": [location.statefulSet], namespace: undefined }[on];
    return names?.map((name) => ({ ...grant, name })) ?? [grant];
  });
}

/** As people would write it into a Role: "`patch` of `statefulsets/scale` vault in namespace vault". */
export function describeGrant({ verb, resource, name, namespace }: Grant): string {
  const where = namespace === undefined ? "in the whole cluster" : `in namespace ${namespace}`;
  return `\`${verb}\` of \`${resource}\`${name === undefined ? "" : ` ${name}`} ${where}`;
}
