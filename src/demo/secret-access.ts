import { randomUUID } from "node:crypto";
import { FailureError } from "../lib/failure.ts";
import type { OpenBaoCluster } from "./openbao/openbao.ts";
import { waitFor } from "./wait-for.ts";

/** Its path in the KV store `secret/`. */
export const SECRET = "checkout/db";

/** The application `checkout` reads the secret. dave deletes and undeletes its newest version. */
export type SecretAccess = Readonly<Record<"read" | "delete" | "undelete", () => Promise<void>>>;

/** Creates the secret on a real cluster, and logs in the application and dave. */
export async function setUpSecretAccess(cluster: OpenBaoCluster): Promise<SecretAccess> {
  const call = async (method: string, path: string, body?: object, token?: string): Promise<unknown> => {
    const response = await cluster.call(await cluster.activeNode(), method, path, body, token);
    if (response.statusCode < 300) return response.body;
    const message = `cannot ${method} ${path}: the server answered ${response.statusCode}; try again when it is Healthy`;
    throw new FailureError({ reason: "refused", retryable: true, message });
  };
  const logIn = async (path: string, body: object): Promise<string> =>
    ((await call("PUT", path, body, "")) as { auth: { client_token: string } }).auth.client_token;
  const [path, password, roleId] = [`secret/data/${SECRET}`, randomUUID(), randomUUID()];
  for (const [where, body] of Object.entries({
    "sys/mounts/secret": { type: "kv-v2" },
    "sys/auth/approle": { type: "approle" },
    "sys/auth/userpass": { type: "userpass" },
    "sys/policies/acl/checkout": { policy: `path "${path}" { capabilities = ["read"] }` },
    "sys/policies/acl/dave": { policy: 'path "secret/*" { capabilities = ["update", "delete"] }' },
    "auth/approle/role/checkout": { token_policies: "checkout", role_id: roleId },
    "auth/approle/role/checkout/custom-secret-id": { secret_id: password },
    "auth/userpass/users/dave": { token_policies: "dave", password },
  }))
    await call("PUT", where, body);
  // A new KV store refuses writes for a moment.
  await waitFor("the KV store", async () => await call("PUT", path, { data: { password: randomUUID() } }));
  const checkout = await logIn("auth/approle/login", { role_id: roleId, secret_id: password });
  const dave = await logIn("auth/userpass/login/dave", { password });
  let turn = 0;
  return {
    // The nodes take turns, as behind a load balancer, so no read waits for an election.
    read: async () => {
      const node = cluster.nodes[turn++ % cluster.nodes.length];
      if (node !== undefined) await cluster.call(node, "GET", path, undefined, checkout);
    },
    delete: async () => {
      await call("DELETE", path, undefined, dave);
    },
    undelete: async () => {
      await call("PUT", `secret/undelete/${SECRET}`, { versions: [1] }, dave);
    },
  };
}
