/* What clients depend on, set up on a real cluster. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { policyText } from "../../../src/cli/subcommands/policy.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { settingsOf } from "../../support/program/settings.ts";
import { write } from "../../system/outages/operator.ts";

export const CANARY_VALUE = "the-value-of-the-canary";

/** With the issuer `root`, the role `web`, and a published CRL. */
export async function mountPki(cluster, mount, { ttl, roleTtl, crl = "72h" }) {
  await write(cluster, `sys/mounts/${mount}`, { type: "pki" });
  await write(cluster, `${mount}/config/urls`, { crl_distribution_points: "https://vault.example/v1/pki/crl" });
  await write(cluster, `${mount}/config/crl`, { expiry: crl });
  await write(cluster, `${mount}/roles/web`, { allow_any_name: true, ttl: roleTtl });
  const root = { common_name: "example.org", issuer_name: "root", key_type: "ec", ttl };
  await write(cluster, [mount, "root/generate/internal"].join("/"), root);
}

/** KV version 2 refuses requests for a moment after it was mounted. */
export async function mountKv(cluster, mount, namespace = "") {
  await write(cluster, `${namespace}sys/mounts/${mount}`, { type: "kv-v2" });
  await waitFor(`${mount} to serve`, async () => {
    await write(cluster, `${namespace}${mount}/config`, { max_versions: 5 });
    return true;
  });
}

export async function addToken(cluster, ttl) {
  const { accessor } = (await write(cluster, "auth/token/create", { ttl, policies: ["default"] })).auth;
  const renew = async (increment) => await write(cluster, "auth/token/renew-accessor", { accessor, increment });
  const isGone = async () =>
    (await cluster.call(await cluster.activeNode(), "POST", "auth/token/lookup-accessor", { accessor })).statusCode !==
      200 || undefined;
  return { accessor, renew, end: async () => await renew("1s").then(() => waitFor("the token's end", isGone)) };
}

export const CANARY_POLICY = 'path "secret/canary" { capabilities = ["read"] }';

/** Gives the canary's entry for the configuration. */
export async function addCanary({ cluster, directory }) {
  await write(cluster, "sys/mounts/secret", { type: "kv" });
  await write(cluster, "secret/canary", { value: CANARY_VALUE });
  await write(cluster, "sys/policies/acl/canary", { policy: CANARY_POLICY });
  await write(cluster, "sys/auth/approle", { type: "approle" });
  await write(cluster, "auth/approle/role/canary", { role_id: "canary", token_policies: "canary" });
  const file = join(directory, "canary-secret-id");
  await writeFile(file, (await write(cluster, "auth/approle/role/canary/secret-id")).data.secret_id);
  const auth = { method: "approle", roleId: "canary", secretId: { file } };
  return { name: "shop", auth, read: "secret/canary", interval: "2s" };
}

export async function writeClients({ configFile }, clients) {
  const config = parse(await readFile(configFile, "utf8"));
  config.clusters[0].clients = clients;
  await writeFile(configFile, stringify(config));
}

/** Sets `clients`, and restarts sealwatch with a token that has the policy printed for that configuration. */
export async function reconfigure(fixture, clients) {
  const start = await fixture.stopApp();
  await writeClients(fixture, clients);
  fixture.env.VAULT = await fixture.cluster.createToken(
    policyText(await settingsOf(fixture.configFile, fixture.env), "all"),
  );
  await start();
}
