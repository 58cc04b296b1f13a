import { waitFor } from "../../../src/demo/wait-for.ts";
import { SELF_HEALER_RESOURCES, type SelfHealer } from "../../../src/vocabulary/kubernetes-role.ts";
import { ensureNamespace, pathOf, unless, type Release, type Snapshot } from "./objects.ts";

type Spec = {
  readonly syncPolicy?: { readonly automated?: { readonly enabled?: boolean; readonly [more: string]: unknown } };
  readonly suspend?: boolean;
  readonly replicas?: number;
  readonly [more: string]: unknown;
};

type Kind = {
  readonly kind: string;
  readonly version: string;
  readonly spec: Spec;
  readonly isActive: (spec: Spec) => boolean;
  /** What it writes into the metadata of the StatefulSet that it manages. */
  readonly marks: (healer: SelfHealer, release: Release) => object;
};

const fluxKind = (kind: string, version: string, group: string): Kind => ({
  kind,
  version,
  spec: { interval: "10m" },
  isActive: ({ suspend }) => suspend !== true,
  marks: ({ name, namespace }) => ({ labels: { [`${group}/name`]: name, [`${group}/namespace`]: namespace } }),
});

const OPERATOR_LABELS = { "app.kubernetes.io/name": "vault-operator" };

const KINDS: Readonly<Record<SelfHealer["kind"], Kind>> = {
  argocd: {
    kind: "Application",
    version: "v1alpha1",
    spec: { project: "default", syncPolicy: { automated: { prune: true, selfHeal: true } } },
    isActive: ({ syncPolicy }) => syncPolicy?.automated !== undefined && syncPolicy.automated.enabled !== false,
    marks: (healer, { namespace, name }) => ({
      annotations: { "argocd.argoproj.io/tracking-id": `${healer.name}:apps/StatefulSet:${namespace}/${name}` },
    }),
  },
  "flux-helm-release": fluxKind("HelmRelease", "v2", "helm.toolkit.fluxcd.io"),
  "flux-kustomization": fluxKind("Kustomization", "v1", "kustomize.toolkit.fluxcd.io"),
  operator: {
    kind: "Deployment",
    version: "v1",
    spec: {
      replicas: 1,
      selector: { matchLabels: OPERATOR_LABELS },
      template: {
        metadata: { labels: OPERATOR_LABELS },
        spec: { containers: [{ name: "operator", image: "bank-vaults/vault-operator" }] },
      },
    },
    isActive: ({ replicas }) => replicas !== 0,
    marks: (_, { name }) => ({
      ownerReferences: [
        { apiVersion: "vault.banzaicloud.com/v1alpha1", kind: "Vault", name, uid: `uid-of-${name}`, controller: true },
      ],
    }),
  },
};

function locationOf({ kind, namespace }: SelfHealer) {
  const { apiGroup, resource } = SELF_HEALER_RESOURCES[kind];
  const plural = resource.replace("/scale", "");
  const apiVersion = `${apiGroup}/${KINDS[kind].version}`;
  return { apiGroup, plural, apiVersion, collection: `/apis/${apiVersion}/namespaces/${namespace}/${plural}` };
}

/** The path of the object in the API. */
export const selfHealerPath = (healer: SelfHealer): string => `${locationOf(healer).collection}/${healer.name}`;

/** Creates the object, switched on, with a definition of its resource that accepts any fields. */
export async function installSelfHealer(release: Release, healer: SelfHealer): Promise<void> {
  const { api } = release;
  const { kind, version, spec, marks } = KINDS[healer.kind];
  const { apiGroup, plural, apiVersion, collection } = locationOf(healer);
  await ensureNamespace(api, healer.namespace);
  if (healer.kind !== "operator") await defineResource(api, { group: apiGroup, version, kind, plural });
  await api.admin("POST", collection, { apiVersion, kind, metadata: { name: healer.name }, spec });
  await api.admin("PATCH", pathOf(release, "statefulsets", release.name), { metadata: marks(healer, release) });
}

type Healing = Release & { readonly healers: readonly SelfHealer[]; readonly replicas: number };

/** Puts the StatefulSet's replicas back, unless every healer is stopped. */
export async function heal(healing: Healing, { set }: Snapshot): Promise<void> {
  const { api, healers, replicas } = healing;
  if (set.spec.replicas === replicas) return;
  for (const healer of healers) {
    const { spec } = (await api.admin("GET", selfHealerPath(healer))) as { readonly spec: Spec };
    if (KINDS[healer.kind].isActive(spec))
      await api.admin("PATCH", pathOf(healing, "statefulsets", healing.name), { spec: { replicas } });
  }
}

export async function defineResource(
  api: Release["api"],
  { group, version, kind, plural }: Readonly<Record<"group" | "version" | "kind" | "plural", string>>,
): Promise<void> {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: version, served: true, storage: true, schema }];
  const definition = {
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: "Namespaced", names: { kind, plural }, versions },
  };
  await unless(409, api.admin("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition));
  await waitFor(`the resource ${plural}`, async () => await api.admin("GET", `/apis/${group}/${version}/${plural}`));
}
