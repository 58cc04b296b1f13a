import {
  addCanary,
  addToken,
  CANARY_POLICY,
  mountKv,
  mountPki,
  reconfigure,
} from "../../../diagnosis/clients/real-clients.ts";
import { findBinary, requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth, describeWith } from "../../../support/real.ts";
import { write } from "../../outages/operator.ts";
import { runTestCases } from "./run-test-cases.ts";

function pkiTestCase(alert, how, settings, cure) {
  const mount = alert.toLowerCase();
  return {
    alert,
    how,
    provoke: async (environment) => {
      await reconfigure(environment, { pkiMounts: [mount] });
      await mountPki(environment.cluster, mount, settings);
      return async () => {
        await write(environment.cluster, `${mount}/${cure.path}`, cure.body);
        await environment.cluster.call(await environment.cluster.activeNode(), "GET", `${mount}/crl/rotate`);
      };
    },
  };
}

function tokenTestCase(alert, how, left) {
  return {
    alert,
    how,
    provoke: async (environment) => {
      const { accessor, renew } = await addToken(environment.cluster, "400h");
      await renew(left);
      await reconfigure(environment, { tokens: [{ name: "shop", accessor }] });
      return async () => await renew("400h");
    },
  };
}

const SHORTER_TTL = { path: "roles/web", body: { ttl: "1m" } };

const TEST_CASES = [
  {
    alert: "VaultIssuerExpiresSoon",
    how: "The default issuer has ten of its 40 days left",
    provoke: async ({ cluster }) => {
      await write(cluster, "sys/mounts/old", { type: "pki" });
      const root = { common_name: "example.org", key_type: "ec", ttl: "240h", not_before_duration: "720h" };
      await write(cluster, "old/root/generate/internal", root);
      return async () => await cluster.call(await cluster.activeNode(), "DELETE", "old/root");
    },
  },
  pkiTestCase(
    "VaultPkiExpiryImminent",
    "A role's TTL reaches past its issuer",
    { ttl: "23h", roleTtl: "24h" },
    SHORTER_TTL,
  ),
  pkiTestCase(
    "VaultCrlExpiresSoon",
    "A published CRL of two minutes is not rebuilt",
    { ttl: "400h", roleTtl: "1h", crl: "2m" },
    { path: "config/crl", body: { expiry: "72h", auto_rebuild: true } },
  ),
  tokenTestCase("VaultTokenExpiresSoon", "A named token is renewed for only 30 of its 400 hours", "30h"),
  tokenTestCase("VaultTokenExpiryImminent", "A named token is renewed for only one hour", "1h"),
  {
    alert: "VaultSecretsOverdue",
    how: "A KV secret grows older than its maximum age of 30 seconds",
    for: "1m",
    provoke: async (environment) => {
      const rotate = async () => await write(environment.cluster, "kv/data/shop/db", { data: { password: "new" } });
      await mountKv(environment.cluster, "kv");
      await rotate();
      await reconfigure(environment, { secrets: [{ prefix: "kv/shop", maxAge: "30s" }] });
      return rotate;
    },
  },
  {
    alert: "VaultCanaryFailing",
    how: "The canary's policy loses its path",
    provoke: async (environment) => {
      await reconfigure(environment, { canaries: [await addCanary(environment)] });
      const set = async (policy) => await write(environment.cluster, "sys/policies/acl/canary", { policy });
      await set('path "none" { capabilities = ["read"] }');
      return async () => await set(CANARY_POLICY);
    },
  },
];

const runbooks = ["first-look", "diagnose", "clients-failing"];

describeOnBoth(["vault", "openbao", "openssl", "prometheus", "alertmanager"], "alerts of expiry", (product) => {
  runTestCases(product, TEST_CASES, { cluster: { nodes: 1 }, runbooks });
});

const REMOVED_PLUGIN = {
  alert: "VaultMountUnavailable",
  how: "An upgrade removes the built-in LDAP plugin",
  provoke: async ({ cluster }) => {
    await write(cluster, "sys/auth/ldap", { type: "ldap" });
    const [node] = cluster.nodes;
    await node.kill();
    node.useBinary(requireBinary("openbao"));
    await node.start();
    await node.unseal();
    // The previous version does not become active on the upgraded data.
    return async () => await cluster.call(await cluster.activeNode(), "DELETE", "sys/auth/ldap");
  },
};

describeWith(["openbao", "openbao-previous", "openssl", "prometheus", "alertmanager"], "a plugin of OpenBao", () => {
  runTestCases("openbao", [REMOVED_PLUGIN], {
    cluster: { nodes: 1, binary: findBinary("openbao-previous") },
    runbooks,
  });
});
