/* Applications that fail because someone changed Vault's configuration or their own, and those changes. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { SignJWT } from "jose";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import type { Fault, Request } from "./clients.ts";
import { write } from "./operator.ts";

const READER = `path "settings/*" { capabilities = ["read"] }
path "billing/*" { capabilities = ["read"] }
path "transit/decrypt/cards" { capabilities = ["update"] }`;
const SHOP = 'path "billing/*" { capabilities = ["read"] }';

/** Mounts JWT auth, AppRole with two roles, two KV stores of version 1, and transit. */
export async function startChangedClients(cluster: OpenBaoCluster) {
  const remove = async (path: string) => await cluster.call(await cluster.activeNode(), "DELETE", path);
  const mountKv = async (mount: string) => {
    await write(cluster, `sys/mounts/${mount}`, { type: "kv" });
    await write(cluster, `${mount}/app`, { key: "value" });
  };
  await mountKv("settings");
  await mountKv("billing");
  const ciphertext = await mountTransit(cluster);
  const unlock = await mountRoles(cluster);
  const issuer = await mountJwt(cluster);
  const [reader, shop] = [await tokenWith(cluster, "reader", READER), await tokenWith(cluster, "shop", SHOP)];
  let settings = "settings/app";
  const send =
    (token: string, path: () => string, body?: () => object): Request =>
    async (node) =>
      (await cluster.call(node, body === undefined ? "GET" : "POST", path(), body?.(), token)).statusCode;
  const roleLogin = (role: string, secret = role) =>
    send(
      "",
      () => "auth/ci/login",
      () => ({ role_id: role, secret_id: secret }),
    );
  const requests = {
    jwtLogin: send(
      "",
      () => "auth/jwt/login",
      () => ({ role: "app", jwt: issuer.jwt() }),
    ),
    buildLogin: roleLogin("build"),
    deployLogin: roleLogin("deploy"),
    readSettings: send(reader, () => settings),
    readBilling: send(reader, () => "billing/app"),
    readAsShop: send(shop, () => "billing/app"),
    decrypt: send(
      reader,
      () => "transit/decrypt/cards",
      () => ({ ciphertext }),
    ),
  };
  const faults = {
    signingKeyRotated: issuer.rotate,
    roleLockedOut: async () => {
      // The leader comes last, because OpenBao's standbys stop counting failures once the leader has stored the
      // lockout.
      for (const node of [...(await standbysOf(cluster)), await cluster.activeNode()])
        // A client's own login between the tries resets the node's count.
        do for (let tries = 0; tries < 6; tries++) await roleLogin("deploy", "stale")(node);
        while ((await roleLogin("deploy")(node)) === 200);
      return unlock;
    },
    policyOverwritten: async () => {
      await write(cluster, "sys/policies/acl/shop", { policy: 'path "other/*" { capabilities = ["read"] }' });
      return async () => await write(cluster, "sys/policies/acl/shop", { policy: SHOP });
    },
    quotaTooLow: async () => {
      await write(cluster, "sys/quotas/rate-limit/billing", { path: "billing/", rate: 10, interval: "60s" });
      return async () => await remove("sys/quotas/rate-limit/billing");
    },
    versioningEnabled: async () => {
      await write(cluster, "sys/mounts/settings/tune", { options: { version: "2" } });
      return async () => await Promise.resolve((settings = "settings/data/app"));
    },
    mountDisabled: async () => {
      await remove("sys/mounts/billing");
      return async () => await mountKv("billing");
    },
    keyVersionRetired: async () => {
      await write(cluster, "transit/keys/cards/config", { min_decryption_version: 2 });
      return async () => await write(cluster, "transit/keys/cards/config", { min_decryption_version: 1 });
    },
  } satisfies Record<string, Fault>;
  return { requests, faults, [Symbol.dispose]: issuer.close };
}

async function tokenWith(cluster: OpenBaoCluster, name: string, policy: string): Promise<string> {
  await write(cluster, `sys/policies/acl/${name}`, { policy });
  const created = await write(cluster, "auth/token/create", { policies: [name], display_name: name, ttl: "24h" });
  return (created as { auth: { client_token: string } }).auth.client_token;
}

/** Returns a ciphertext of the key's first version. */
async function mountTransit(cluster: OpenBaoCluster): Promise<string> {
  await write(cluster, "sys/mounts/transit", { type: "transit" });
  const encrypted = await write(cluster, "transit/encrypt/cards", { plaintext: "Y2FyZA==" });
  await write(cluster, "transit/keys/cards/rotate");
  return (encrypted as { data: { ciphertext: string } }).data.ciphertext;
}

/** Returns what unlocks the role `deploy`. */
async function mountRoles(cluster: OpenBaoCluster): Promise<() => Promise<unknown>> {
  await write(cluster, "sys/auth/ci", { type: "approle" });
  for (const role of ["build", "deploy"]) {
    await write(cluster, `auth/ci/role/${role}`, { role_id: role });
    await write(cluster, `auth/ci/role/${role}/custom-secret-id`, { secret_id: role });
  }
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/auth/ci");
  const { accessor } = (body as { data: { accessor: string } }).data;
  return async () => await write(cluster, `sys/locked-users/${accessor}/unlock/deploy`);
}

/** After a rotation the issuer signs with its second key, and Vault still gets the first from it, as from a cache. */
async function mountJwt(cluster: OpenBaoCluster) {
  const keys = await Promise.all(["first", "second"].map(makeSigningKey));
  let [signing, published] = [0, 0];
  const server = createServer((_request, response) => {
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify({ keys: [keys[published]?.jwk] }));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  await write(cluster, "sys/auth/jwt", { type: "jwt" });
  await write(cluster, "auth/jwt/config", { jwks_url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
  await write(cluster, "auth/jwt/role/app", { role_type: "jwt", user_claim: "sub", bound_subject: "app" });
  const rotate: Fault = async () => {
    signing = 1;
    return await Promise.resolve(async () => await Promise.resolve((published = 1)));
  };
  return { jwt: () => keys[signing]?.jwt, rotate, close: () => server.close().closeAllConnections() };
}

async function makeSigningKey(kid: string) {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const claims = new SignJWT({ sub: "app" }).setIssuedAt().setExpirationTime("1d");
  const jwt = await claims.setProtectedHeader({ alg: "RS256", kid }).sign(privateKey);
  return { jwt, jwk: { ...publicKey.export({ format: "jwk" }), kid, use: "sig", alg: "RS256" } };
}
