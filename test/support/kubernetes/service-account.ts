import { waitFor } from "../../../src/demo/wait-for.ts";
import type { Grant } from "../../../src/vocabulary/kubernetes-role.ts";
import type { KubernetesApi } from "../kubernetes-api.ts";
import { ensureNamespace, pathOf, unless } from "./objects.ts";

export type ServiceAccount = {
  readonly kubeconfigFile: string;
  /** Replaces all that the account may do, and waits until the API server heeds it. */
  readonly grant: (grants: readonly Grant[]) => Promise<void>;
};

const RBAC = "/apis/rbac.authorization.k8s.io/v1";

/** The account may do nothing yet. */
export async function createServiceAccount(
  api: KubernetesApi,
  namespace: string,
  name: string,
): Promise<ServiceAccount> {
  await ensureNamespace(api, namespace);
  await api.admin("POST", pathOf({ namespace }, "serviceaccounts"), { metadata: { name } });
  const account = { api, namespace, name };
  let before: readonly Grant[] = [];
  return {
    kubeconfigFile: await api.kubeconfigOf(namespace, name),
    grant: async (grants) => {
      const touched = [...before, ...grants];
      for (const where of new Set(touched.map((each) => each.namespace)))
        await writeRole(
          account,
          where,
          grants.filter((each) => each.namespace === where),
        );
      for (const grant of touched)
        await waitUntilHeeded(
          account,
          grant,
          grants.some((each) => covers(each, grant)),
        );
      before = grants;
    },
  };
}

type Account = { readonly api: KubernetesApi; readonly namespace: string; readonly name: string };

/** A ClusterRole where there is no namespace. */
async function writeRole(
  { api, ...account }: Account,
  where: string | undefined,
  grants: readonly Grant[],
): Promise<void> {
  const metadata = { name: `${account.namespace}-${account.name}` };
  const roles = where === undefined ? `${RBAC}/clusterroles` : pathOf({ namespace: where }, "roles");
  const bindings = where === undefined ? `${RBAC}/clusterrolebindings` : pathOf({ namespace: where }, "rolebindings");
  const roleRef = {
    apiGroup: "rbac.authorization.k8s.io",
    kind: where === undefined ? "ClusterRole" : "Role",
    ...metadata,
  };
  const rules = grants.map(({ verb, apiGroup, resource, name }) => ({
    verbs: [verb],
    apiGroups: [apiGroup],
    resources: [resource],
    resourceNames: name === undefined ? [] : [name],
  }));
  if (where !== undefined) await ensureNamespace(api, where);
  await unless(409, api.admin("POST", roles, { metadata }));
  await api.admin("PATCH", `${roles}/${metadata.name}`, { rules });
  await unless(
    409,
    api.admin("POST", bindings, { metadata, roleRef, subjects: [{ kind: "ServiceAccount", ...account }] }),
  );
}

function covers(wide: Grant, narrow: Grant): boolean {
  const same = (["verb", "apiGroup", "resource"] as const).every((key) => wide[key] === narrow[key]);
  return same && (["namespace", "name"] as const).every((key) => wide[key] === undefined || wide[key] === narrow[key]);
}

async function waitUntilHeeded(account: Account, grant: Grant, allowed: boolean): Promise<void> {
  const { verb, apiGroup: group, namespace, name } = grant;
  const [resource, subresource] = grant.resource.split("/");
  const spec = {
    user: `system:serviceaccount:${account.namespace}:${account.name}`,
    resourceAttributes: { verb, group, resource, subresource, namespace, name },
  };
  await waitFor(`${verb} of ${grant.resource} ${allowed ? "allowed" : "forbidden"}`, async () => {
    const review = await account.api.admin("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", { spec });
    return (review as { status: { allowed: boolean } }).status.allowed === allowed ? true : undefined;
  });
}
