/* Outages of one role or path on a shared mount, from public reports. */
import { startOpenLdap } from "../../support/openldap.ts";
import { every } from "./application.ts";
import { DATABASE_ROLE, PASSWORD, type Client } from "./client-environment.ts";
import type { Outage } from "./client-replay.ts";

/** https://github.com/hashicorp/vault/issues/8020 */
export const secretIdExpires: Outage = async ({ admin, createApplication, unlock }, name, seconds) => {
  const { instances, credentials, issueSecretId } = await createApplication(name, { secret_id_ttl: seconds });
  return {
    expected: { error: /invalid (?:role or )?secret.id/iu, change: /secret.id.*expired/iu },
    instances,
    request: (client) => client.login(credentials),
    repair: async () => {
      await admin.write(`auth/approle/role/${name}`, { secret_id_ttl: "24h" });
      await issueSecretId();
      await unlock("approle", credentials.role_id);
    },
  };
};

/** https://github.com/spring-projects/spring-vault/issues/815: the client logs in again, and keeps its old lease. */
export const leaseEndsWithToken: Outage = async ({ admin, createApplication }, name, seconds) => {
  await admin.write(`database/roles/${name}`, DATABASE_ROLE);
  const ttl = { token_ttl: seconds + 5, token_max_ttl: seconds + 5 };
  const { instances, login } = await createApplication(name, ttl);
  const leases = new Map<Client, string>();
  const fetchCredentials = async () => {
    for (const client of instances) leases.set(client, (await client.read(`database/creds/${name}`)).lease_id);
  };
  await fetchCredentials();
  let loggingIn: Promise<void> | undefined;
  let expiresAt = Date.now() + seconds * 1000;
  return {
    expected: { error: /lease not found|lease expired/u, change: /token.*expired|expired.*token/iu },
    instances,
    request: async (client) => {
      if (Date.now() > expiresAt) {
        expiresAt = Date.now() + seconds * 1000;
        loggingIn = login();
      }
      await loggingIn;
      await client.write("sys/leases/renew", { lease_id: leases.get(client) });
    },
    repair: async () => {
      await admin.write(`auth/approle/role/${name}`, { token_ttl: "48h", token_max_ttl: "48h" });
      await login();
      await fetchCredentials();
    },
  };
};

/** https://github.com/hashicorp/terraform-provider-vault/issues/653 */
export const staleBindPassword: Outage = async (environment, name) => {
  const { admin, operator, terraform, resources, createClient, unlock } = environment;
  const users = new Map(Array.from({ length: 6 }, (_, index) => [createClient(), `${name}${index}`]));
  const config = await startOpenLdap(resources, [...users.values()], PASSWORD);
  const mount = `ldap-${name[0]}`;
  await admin.write(`sys/auth/${mount}`, { type: "ldap" });
  await admin.write(`auth/${mount}/config`, config);
  resources.use(every(20_000, (turn) => terraform.write(`auth/${mount}/groups/staging`, { policies: `p${turn}` })));
  return {
    expected: { error: /invalid credentials|failed to bind/u, change: /bindpass/u, write: `auth/${mount}/config` },
    instances: [...users.keys()],
    request: (client) => client.login({ password: PASSWORD }, `auth/${mount}/login/${users.get(client)}`),
    inject: () => operator.write(`auth/${mount}/config`, { ...config, bindpass: "the-old-password" }),
    repair: async () => {
      await admin.write(`auth/${mount}/config`, config);
      for (const user of users.values()) await unlock(mount, user);
    },
  };
};

/** https://github.com/hashicorp/vault/issues/10641 */
export const newestVersionDeleted: Outage = async ({ admin, operator, createApplication }, name) => {
  const { instances, secret } = await createApplication(name);
  await admin.write(secret, { data: { password: "the-next-password" } });
  return {
    expected: { error: /404/u, change: /delete/u, write: secret },
    instances,
    request: (client) => client.read(secret),
    inject: () => operator.send("DELETE", secret),
    repair: () => admin.write(`secret/undelete/${name}/db`, { versions: [2] }),
  };
};
