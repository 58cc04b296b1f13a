/*
 * Outages modelled on public reports, chosen without knowledge of the diagnosis. The expected answers were written
 * before the first replay, and are model-labelled.
 */
import { generateKeyPairSync, randomUUID, type KeyObject } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { rootCertificates } from "node:tls";
import { SignJWT, type JWTPayload } from "jose";
import { allow, DATABASE_ROLE, PASSWORD } from "./client-environment.ts";
import type { Outage } from "./client-replay.ts";

const DENIED = /permission denied|invalid token/u;
/**
 * A hashed error that contains a time or an address cannot be looked up, so only its unhashed parts can be expected.
 */
const UNRECOVERABLE = /invalid request|\b400\b|hashed/u;

const createKeys = () => generateKeyPairSync("ec", { namedCurve: "P-256" });
const sign = (claims: JWTPayload, key: KeyObject) =>
  new SignJWT(claims).setProtectedHeader({ alg: "ES256" }).setIssuedAt().setExpirationTime("1h").sign(key);

/** https://github.com/hashicorp/terraform-provider-vault/issues/1743 */
const removedFromGroup: Outage = async ({ admin, operator, createApplication, createClient }, name) => {
  const { instances, secret, credentials } = await createApplication(name, { token_policies: [] });
  const { entity_id } = await createClient().login(credentials);
  const group = { name: "readers", policies: [name], member_entity_ids: [entity_id] };
  const path = `identity/group/id/${(await admin.write("identity/group", group)).data["id"]}`;
  return {
    expected: { error: DENIED, write: path },
    instances,
    request: (client) => client.read(secret),
    inject: () => operator.write(path, { ...group, member_entity_ids: [] }),
    repair: () => admin.write(path, group),
  };
};

/** https://github.com/hashicorp/vault/issues/13193 */
const issuerNearExpiry: Outage = async ({ admin, createApplication }, name, seconds) => {
  const { instances } = await createApplication(name);
  const role = { allow_any_name: true, ttl: 3600, key_type: "ec" };
  await admin.write("pki/root/generate/internal", {
    common_name: "old",
    issuer_name: "old",
    key_type: "ec",
    ttl: 3600 + seconds,
  });
  await admin.write(`pki/roles/${name}`, { ...role, issuer_ref: "old" });
  return {
    expected: { error: new RegExp(`cannot satisfy|${UNRECOVERABLE.source}`, "u") },
    instances,
    request: (client) => client.write(`pki/issue/${name}`, { common_name: "www.example.org" }),
    repair: () => admin.write(`pki/roles/${name}`, role),
  };
};

/** https://github.com/hashicorp/vault/issues/21857: a static role rotates the password of Vault's own user. */
const staticRoleOfOwnUser: Outage = async ({ admin, operator, database, createApplication, connectDatabase }, name) => {
  const { instances } = await createApplication(name);
  await connectDatabase("warehouse");
  // Disables pooling, because a pooled connection keeps working after the password has changed. The diagnosis does not
  // blame a write after which the client still succeeded.
  await admin.write("database/config/warehouse", { max_idle_connections: -1 });
  await admin.write(`database/roles/${name}`, { ...DATABASE_ROLE, db_name: "warehouse" });
  const path = "database/static-roles/owner";
  return {
    expected: { error: /password authentication failed/u, write: path },
    instances,
    request: (client) => client.read(`database/creds/${name}`),
    inject: () => operator.write(path, { db_name: "warehouse", username: "vault_warehouse", rotation_period: "24h" }),
    repair: () => database.execute("postgres", `ALTER ROLE vault_warehouse PASSWORD '${PASSWORD}'`),
  };
};

/** https://github.com/spring-projects/spring-vault/issues/222 */
const tokenNotRenewed: Outage = async ({ admin, createApplication }, name, seconds) => {
  const { instances, secret, login } = await createApplication(name, { token_ttl: seconds });
  return {
    expected: { error: DENIED, change: /token.*expired/iu },
    instances,
    request: (client) => client.read(secret),
    repair: () => admin.write(`auth/approle/role/${name}`, { token_ttl: "24h" }).then(login),
  };
};

/** https://github.com/canonical/vault-k8s-operator/issues/582 */
const movedOutOfCidr: Outage = async ({ admin, createApplication }, name) => {
  const { instances, credentials } = await createApplication(name, { secret_id_bound_cidrs: "127.0.1.0/24" });
  return {
    expected: {
      error: new RegExp(`CIDR|${UNRECOVERABLE.source}`, "u"),
      change: /127\.0\.2\.|(?:new|other|different) address|differ.*address/iu,
    },
    instances,
    request: (client) => client.login(credentials),
    inject: async () => {
      for (const client of instances) client.address = client.address.replace("127.0.1.", "127.0.2.");
    },
    repair: () => admin.write(`auth/approle/role/${name}`, { secret_id_bound_cidrs: "127.0.0.0/16" }),
  };
};

/** https://github.com/hashicorp/vault/issues/4281, with `kv enable-versioning` as the trigger. */
const versioningEnabled: Outage = async ({ admin, operator, createApplication }, name) => {
  const { instances } = await createApplication(name);
  await admin.write(`sys/policies/acl/${name}`, allow("kv/*"));
  await admin.write("sys/mounts/kv", { type: "kv" });
  let path = "kv/settings";
  await admin.write(path, { password: PASSWORD });
  return {
    expected: { error: /404|invalid path|upgrading/iu, write: "sys/mounts/kv/tune" },
    instances,
    request: (client) => client.read(path),
    inject: () => operator.write("sys/mounts/kv/tune", { options: { version: "2" } }),
    repair: async () => (path = "kv/data/settings"),
  };
};

/** https://github.com/hashicorp/vault-plugin-auth-jwt/issues/181, with a static key. Each login has a new JWT. */
const signingKeyRotated: Outage = async ({ admin, createClient }, name) => {
  let keys = createKeys();
  const configure = () =>
    admin.write("auth/jwt/config", {
      jwt_validation_pubkeys: [keys.publicKey.export({ type: "spki", format: "pem" })],
    });
  await admin.write("sys/auth/jwt", { type: "jwt" });
  await configure();
  await admin.write(`auth/jwt/role/${name}`, { role_type: "jwt", user_claim: "sub", bound_audiences: "vault" });
  return {
    expected: { error: /signature/u },
    instances: [createClient(), createClient()],
    request: async (client) =>
      await client.login(
        { role: name, jwt: await sign({ sub: name, aud: "vault", jti: randomUUID() }, keys.privateKey) },
        "auth/jwt/login",
      ),
    inject: async () => (keys = createKeys()),
    repair: configure,
  };
};

/**
 * https://github.com/hashicorp/terraform-provider-vault/issues/315: recreating an auth method revokes all of its
 * tokens.
 */
const authMethodRecreated: Outage = async ({ admin, operator, createApplication }, name) => {
  const { instances, secret } = await createApplication(name);
  const path = "sys/auth/machines";
  const login = async () => {
    await admin.write(`auth/machines/role/${name}`, {
      role_id: "id",
      bind_secret_id: false,
      secret_id_bound_cidrs: "127.0.0.0/8",
      token_policies: [name],
    });
    for (const client of instances)
      client.token = (await admin.send("POST", "auth/machines/login", { role_id: "id" }, "")).auth.client_token;
  };
  await admin.write(path, { type: "approle" }).then(login);
  return {
    expected: { error: DENIED, write: path },
    instances,
    request: (client) => client.read(secret),
    inject: () => operator.send("DELETE", path).then(() => operator.write(path, { type: "approle" })),
    repair: login,
  };
};

/** https://github.com/hashicorp/terraform-provider-vault/issues/2472: a new version of the client omits `cas`. */
const checkAndSetOmitted: Outage = async ({ admin, createApplication }, name) => {
  const { instances, secret } = await createApplication(name, {}, 1);
  await admin.write(`secret/metadata/${name}/db`, { cas_required: true });
  let [cas, sendsCas] = [1, true];
  return {
    expected: { error: /check-and-set/u, change: /\b(?:options|cas)\b/u },
    instances,
    request: (client) =>
      client.write(secret, { data: { at: new Date() }, ...(sendsCas && { options: { cas } }) }).then(() => cas++),
    inject: async () => (sendsCas = false),
    repair: async () => (sendsCas = true),
  };
};

/** https://github.com/hashicorp/vault/issues/12855. A stand-in responds to TokenReview. */
const reviewerTokenRevoked: Outage = async ({ admin, resources, createClient }, name) => {
  const user = { username: `system:serviceaccount:shop:${name}`, uid: "uid-1" };
  let refuses = false;
  const server = createServer((_request, response) => {
    response.writeHead(refuses ? 401 : 201, { "content-type": "application/json" });
    response.end(
      JSON.stringify(
        refuses ? { kind: "Status", reason: "Unauthorized", code: 401 } : { status: { authenticated: true, user } },
      ),
    );
  }).listen(0, "127.0.0.1");
  resources.defer(() => server.close().closeAllConnections());
  await once(server, "listening");
  await admin.write("sys/auth/kubernetes", { type: "kubernetes" });
  await admin.write("auth/kubernetes/config", {
    kubernetes_host: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    kubernetes_ca_cert: rootCertificates[0],
    disable_local_ca_jwt: true,
  });
  await admin.write(`auth/kubernetes/role/${name}`, {
    bound_service_account_names: name,
    bound_service_account_namespaces: "shop",
  });
  const jwt = await sign(
    { sub: user.username, "kubernetes.io": { namespace: "shop", serviceaccount: { name, uid: user.uid } } },
    createKeys().privateKey,
  );
  return {
    expected: { error: DENIED },
    instances: [createClient(), createClient()],
    request: (client) => client.login({ role: name, jwt }, "auth/kubernetes/login"),
    inject: async () => (refuses = true),
    repair: async () => (refuses = false),
  };
};

/** The outages, keyed by the name of the affected caller. */
export const FIRST_ROUND = {
  billing: removedFromGroup,
  ingress: issuerNearExpiry,
  reports: staticRoleOfOwnUser,
  shipping: tokenNotRenewed,
  inventory: movedOutOfCidr,
  intranet: versioningEnabled,
  pipeline: signingKeyRotated,
  payroll: authMethodRecreated,
  rotator: checkAndSetOmitted,
  gateway: reviewerTokenRevoked,
};
