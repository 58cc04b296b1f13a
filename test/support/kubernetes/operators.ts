import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { SelfHealer } from "../../../src/vocabulary/kubernetes-role.ts";
import { pathOf, type Release, type Snapshot } from "./objects.ts";
import { defineResource, installSelfHealer, selfHealerPath } from "./self-healers.ts";

const OWNERS = {
  "Bank-Vaults": { group: "vault.banzaicloud.com", kind: "Vault", plural: "vaults" },
  "openbao-operator": { group: "openbao.org", kind: "OpenBaoCluster", plural: "openbaoclusters" },
  unknown: { group: "example.org", kind: "Safe", plural: "safes" },
};
export type PlayedOperator = keyof typeof OWNERS;

export const OPERATOR: SelfHealer = { kind: "operator", namespace: "operators", name: "controller" };

type Controller = (snapshot: Snapshot) => Promise<void>;
type Spec = { readonly image: string; readonly replicas: number; readonly paused?: boolean };

/** Creates the owner and the operator's Deployment. Unless stopped, the controller restores replicas, image and strategy. */
export async function installOperator(release: Release, operator: PlayedOperator, first: Spec): Promise<Controller> {
  const { api, namespace, name } = release;
  const { group, kind, plural } = OWNERS[operator];
  const type = { apiVersion: `${group}/v1alpha1`, kind };
  const owners = `/apis/${type.apiVersion}/namespaces/${namespace}/${plural}`;
  const path = pathOf(release, "statefulsets", name);
  await installSelfHealer(release, OPERATOR);
  if (operator === "Bank-Vaults")
    await api.admin("PATCH", selfHealerPath(OPERATOR), {
      metadata: { labels: { "app.kubernetes.io/name": "vault-operator" } },
    });
  await defineResource(api, { group, kind, plural, version: "v1alpha1" });
  const owner = (await api.admin("POST", owners, { ...type, metadata: { name }, spec: first })) as Snapshot["set"];
  await api.admin("PATCH", path, {
    metadata: { ownerReferences: [{ ...type, name, uid: owner.metadata.uid, controller: true }] },
  });
  const specOf = async (object: string) => ((await api.admin("GET", object)) as { readonly spec: Spec }).spec;
  return async ({ set: { spec, metadata } }) => {
    if ((await specOf(selfHealerPath(OPERATOR))).replicas === 0) return;
    const { image, replicas, paused = false } = await specOf(`${owners}/${name}`);
    if (paused && operator === "openbao-operator") return;
    const [server, ...sidecars] = spec.template.spec?.containers ?? [];
    if (spec.replicas === replicas && server?.image === image && spec.updateStrategy?.type === "RollingUpdate") return;
    const template = { spec: { containers: [{ ...(server as object), image }, ...sidecars] } };
    await api.admin("PATCH", path, {
      metadata: { resourceVersion: metadata.resourceVersion },
      spec: { replicas, template, updateStrategy: { type: "RollingUpdate" } },
    });
  };
}

/** Enters the key shares at every server that runs and is sealed. A slow one does not hold up the other controllers. */
export function createUnsealer(cluster: OpenBaoCluster): Controller {
  const busy = new Set<string>();
  const unseal = async (node: OpenBaoCluster["nodes"][number]): Promise<void> => {
    const { body } = await cluster.call(node, "GET", "sys/seal-status", undefined, "");
    const { sealed, initialized } = body as { readonly sealed: boolean; readonly initialized: boolean };
    if (sealed && initialized) await node.unseal();
  };
  return async () => {
    for (const node of cluster.nodes.filter(({ name, pid }) => pid !== undefined && !busy.has(name))) {
      busy.add(node.name);
      void unseal(node)
        .catch(() => undefined)
        .finally(() => busy.delete(node.name));
    }
  };
}

/**
 * Has the effect of openbao-operator's admission policy: only the controllers, which are `admin` here, may change these
 * resources, and `system:masters` those that are annotated. `isRefused` tries a change.
 */
export async function lockResources(
  { admin }: Release["api"],
  resources: readonly string[],
  isRefused: () => Promise<boolean>,
): Promise<void> {
  const base = "/apis/admissionregistration.k8s.io/v1";
  const metadata = { name: "locked" };
  const annotated = `[object, oldObject].exists(o, o != null && has(o.metadata.annotations) && "openbao.org/maintenance" in o.metadata.annotations)`;
  const expression = `request.userInfo.username == "admin" || ("system:masters" in request.userInfo.groups && ${annotated})`;
  const resourceRules = [{ apiGroups: ["", "apps"], apiVersions: ["v1"], operations: ["UPDATE", "DELETE"], resources }];
  await admin("POST", `${base}/validatingadmissionpolicies`, {
    metadata,
    spec: { matchConstraints: { resourceRules }, validations: [{ expression, message: "change the owner instead" }] },
  });
  await admin("POST", `${base}/validatingadmissionpolicybindings`, {
    metadata,
    spec: { policyName: metadata.name, validationActions: ["Deny"] },
  });
  await waitFor("the admission policy in force", async () => (await isRefused()) || undefined);
}
