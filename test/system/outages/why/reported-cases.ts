/* Outages of clients from public reports. None but the last raises an alert. */
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { SignJWT } from "jose";
import { allow, PASSWORD } from "../client-environment.ts";
import { named, tokenIn, type CaseSetUp } from "./client-case.ts";

/** https://github.com/hashicorp/vault/issues/1079 */
export const tokenReachesMaxTtl: CaseSetUp = async ({ admin, operator, createClient }, name) => {
  const [client, secret] = [createClient(), `secret/data/${name}/db`];
  await admin.write(`sys/policies/acl/${name}`, allow(secret));
  await admin.write(secret, { data: { password: PASSWORD } });
  const limits = { ttl: "20s", explicit_max_ttl: "25s" };
  client.token = (
    await operator.write("auth/token/create", { policies: [name], display_name: name, ...limits })
  ).auth.client_token;
  return {
    everyMs: 7000,
    request: () => client.write("auth/token/renew-self").then(() => client.read(secret)),
    inject: async () => {},
    shows: [named(name), /maximum lifetime/u, /`operator` issued/u, /max_ttl/u, /-period=/u],
    byHand: async (printed) => (client.token = tokenIn(printed)),
  };
};

/** https://github.com/hashicorp/vault/issues/12665 */
export const policyLacksData: CaseSetUp = async ({ admin, operator, createApplication }, name) => {
  const { instances, secret } = await createApplication(name, {}, 1);
  await admin.write(`sys/policies/acl/${name}`, allow("secret/data/elsewhere"));
  return {
    isNew: true,
    request: () => instances[0].read(secret),
    inject: () =>
      operator.write(`sys/policies/acl/${name}`, { policy: `path "secret/${name}/*" { capabilities = ["read"] }` }),
    shows: [named(name), /lacks `data`/u, /`operator`/u, /policy write/u],
  };
};

/** https://github.com/hashicorp/vault/issues/3000, https://github.com/external-secrets/external-secrets/issues/2008 */
export const newCaNotTrusted: CaseSetUp = async ({ createApplication, firstCa, replaceCertificate }, name) => {
  const { instances, secret } = await createApplication(name, {}, 1);
  const [client] = instances;
  const both = client.ca;
  client.ca = firstCa;
  return {
    request: () => client.read(secret),
    inject: replaceCertificate,
    shows: [named(name), /TLS handshakes/u, /CA is now `other sandbox CA`/u, /trust the CA/u],
    byHand: async () => (client.ca = both),
  };
};

/** https://github.com/hashicorp/vault/issues/12170, https://github.com/hashicorp/vault/issues/182 */
export const putDropsKeys: CaseSetUp = async ({ admin, operator, createApplication }, name) => {
  const { instances, secret } = await createApplication(name, {}, 1);
  await admin.write(secret, { data: { host: "db", username: name, password: PASSWORD } });
  return {
    request: async () => {
      if ((await instances[0].read(secret)).data["data"]["password"] === undefined) throw new Error("no password");
    },
    inject: () => operator.write(secret, { data: { pool_size: "20" } }),
    shows: [named(name), /`password`/u, /`operator` wrote version 3/u, /\/db version=2/u],
  };
};

/** https://github.com/hashicorp/vault-plugin-auth-jwt/issues/305: half of the jobs run on a branch that is not protected. */
export const boundClaimAdded: CaseSetUp = async ({ admin, operator, createClient }, name) => {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  await admin.write("sys/auth/ci", { type: "jwt" });
  await admin.write("auth/ci/config", { jwt_validation_pubkeys: [publicKey.export({ type: "spki", format: "pem" })] });
  const role = { role_type: "jwt", user_claim: "sub", bound_audiences: "vault", bound_claims: { project: "shop" } };
  await admin.write(`auth/ci/role/${name}`, role);
  const client = createClient();
  const login = async (ref_protected: string) => {
    const claims = { sub: name, aud: "vault", project: "shop", ref_protected, jti: randomUUID() };
    const jwt = await new SignJWT(claims)
      .setProtectedHeader({ alg: "ES256" })
      .setIssuedAt()
      .setExpirationTime("1h")
      .sign(privateKey);
    await client.login({ role: name, jwt }, "auth/ci/login");
  };
  return {
    request: () => login("true").then(() => login("false")),
    inject: () =>
      operator.write(`auth/ci/role/${name}`, { ...role, bound_claims: { project: "shop", ref_protected: "true" } }),
    shows: [named(name), /often cannot log in/u, /`operator` added `bound_claims.ref_protected`/u, /undo it/u],
    byHand: () => operator.write(`auth/ci/role/${name}`, role),
  };
};
