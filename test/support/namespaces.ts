import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";

type ApiResponse = {
  readonly data: Readonly<Record<string, unknown>>;
  readonly auth: { readonly client_token: string };
};

/** Writes with the root token, and throws if that is refused. */
export async function post(cluster: OpenBaoCluster, path: string, sent: object = {}): Promise<ApiResponse> {
  const { statusCode, body } = await cluster.call(await cluster.activeNode(), "POST", path, sent);
  if (statusCode >= 300) throw new Error(`${path} was answered ${statusCode}: ${JSON.stringify(body)}`);
  return body as ApiResponse;
}

/** `team/sys/namespaces/sub` for `team/sub`. */
export function namespaceApi(name: string): string {
  return name.replace(/[^/]+$/u, "sys/namespaces/$&");
}

/** Creates and unseals a namespace with one key share of its own. Gives what unseals it again. */
export async function createSealable(cluster: OpenBaoCluster, name: string): Promise<() => Promise<unknown>> {
  const { data } = await post(cluster, namespaceApi(name), { seal: 'seal "shamir" {\nshares = 1\nthreshold = 1\n}' });
  const [key] = data["key_shares"] as readonly string[];
  const unseal = async (): Promise<unknown> => await post(cluster, `${namespaceApi(name)}/unseal`, { key });
  await unseal();
  return unseal;
}

/** `namespace` is empty or ends with a slash. */
export async function createTokenIn(cluster: OpenBaoCluster, namespace: string, policy: string): Promise<string> {
  const name = crypto.randomUUID();
  await post(cluster, `${namespace}sys/policies/acl/${name}`, { policy });
  return (await post(cluster, `${namespace}auth/token/create`, { policies: [name] })).auth.client_token;
}
