import { execFile } from "node:child_process";
import { readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";
import { requireBinary } from "../support/binaries.ts";
import { startKubernetesApi, type KubernetesApi } from "../support/kubernetes-api.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { call } from "./captured-io.ts";
import { startClusterFiles } from "./cluster-files.ts";

const NODES = [{ name: "vault-0", address: "http://127.0.0.1:1" }];
const ACCOUNT = ["--service-account", "watch/sealwatch"];
const login = (role: string, more: object = {}) => ({ method: "kubernetes", role, ...more });

async function print(cluster: object, flags: readonly string[]) {
  await using files = await startClusterFiles({ clusters: [{ name: "prod", nodes: NODES, ...cluster }] });
  return await call(["policy", "kubernetes-auth", "--config", files.config, ...flags]);
}

describe("sealwatch policy kubernetes-auth", () => {
  it.each([
    { name: "no service account", cluster: { auth: login("r") }, flags: [], says: "--service-account NAMESPACE/NAME" },
    { name: "every service account", cluster: { auth: login("r") }, flags: ["--service-account", "*/*"], says: "NAME" },
    { name: "--json", cluster: { auth: login("r") }, flags: [...ACCOUNT, "--json"], says: "--json is not" },
    { name: "a cluster without such a login", flags: ACCOUNT, says: "has no login" },
    {
      name: "a drill's login alone",
      cluster: { restoreDrill: { auth: login("r") } },
      flags: ACCOUNT,
      says: "no login",
    },
    {
      name: "one role for reading and acting",
      cluster: { auth: login("r"), operator: { auth: login("r") } },
      flags: ACCOUNT,
      says: "give it its own",
    },
  ])("prints no script for $name", async ({ cluster, flags, says }) => {
    expect(await print(cluster, flags)).toEqual({ code: 2, out: "", err: expect.stringContaining(says) });
  });

  it("keeps names from the shell, and works in the namespace of the login", async () => {
    const { out } = await print({ namespace: "team a", auth: login("it's $HOME") }, ACCOUNT);

    expect(out).toContain("export VAULT_NAMESPACE='team a'");
    expect(out).toContain(String.raw`vault write 'auth/kubernetes/role/it'\''s $HOME'`);
  });
});

describeWith(["openssl", "vault", "openbao"], "a second run of the AppRole script", () => {
  it.each(["vault", "openbao"] as const)(
    "keeps a role's other policies, but not the operator's, on %s",
    async (product) => {
      await using cluster = await openBaoForTest({ product, nodes: 1 });
      await using directory = await temporaryDirectory();
      const node = await cluster.activeNode();
      const at = (name: string): string => join(directory.path, name);
      const approle = (roleId: string) => ({ method: "approle", roleId, secretId: { file: at(roleId) } });
      await using files = await startClusterFiles({
        clusters: [{ name: "prod", product, nodes: NODES, auth: approle("read"), operator: { auth: approle("act") } }],
      });
      await writeFile(at("setup.sh"), (await call(["policy", "approle-auth", "--config", files.config])).out);
      await symlink(requireBinary(product), at(product === "vault" ? "vault" : "bao"));
      const env = {
        PATH: `${directory.path}:/usr/bin:/bin`,
        HOME: directory.path,
        VAULT_ADDR: node.address,
        VAULT_CACERT: cluster.caFile,
        VAULT_TOKEN: cluster.rootToken,
      };
      const runScript = async () => await promisify(execFile)("/bin/sh", [at("setup.sh")], { env });
      const setPolicies = async (role: string, policies: readonly string[]) =>
        await cluster.call(node, "POST", `auth/approle/role/${role}`, { token_policies: policies });
      const policiesOf = async (role: string): Promise<readonly string[]> => {
        const { body } = await cluster.call(node, "GET", `auth/approle/role/${role}`);
        return (body as { data: { token_policies: string[] } }).data.token_policies.toSorted();
      };

      await runScript();
      expect(await policiesOf("read")).toEqual(["sealwatch"]);

      await setPolicies("read", ["sealwatch-drill", "sealwatch-operator", "sealwatch-snapshots", "team a"]);
      await setPolicies("act", ["sealwatch-operator", "sealwatch-drill", "admin"]);
      await runScript();

      expect(await policiesOf("read")).toEqual(["sealwatch", "sealwatch-drill", "team a"]);
      expect(await policiesOf("act")).toEqual(["admin", "sealwatch-drill", "sealwatch-operator"]);
    },
  );
});

describeWith(["etcd", "kube-apiserver", "openssl", "vault", "openbao"], "the printed script on real servers", () => {
  let api: KubernetesApi;

  async function tokenOf(account: string, audiences: readonly string[] = []): Promise<string> {
    const path = `/api/v1/namespaces/watch/serviceaccounts/${account}/token`;
    return ((await api.admin("POST", path, { spec: { audiences } })) as { status: { token: string } }).status.token;
  }

  /** Runs the script as an administrator would, for Vault servers outside of Kubernetes. */
  async function run(script: string, cluster: OpenBaoCluster, kubernetesHost: string): Promise<void> {
    await using directory = await temporaryDirectory();
    const at = (name: string): string => join(directory.path, name);
    await symlink(requireBinary(cluster.product), at(cluster.product === "vault" ? "vault" : "bao"));
    await writeFile(at("setup.sh"), script);
    await writeFile(at("reviewer"), await tokenOf("vault"));
    const { clusters } = JSON.parse(await readFile(api.adminKubeconfig, "utf8"));
    const env = {
      PATH: directory.path,
      HOME: directory.path,
      VAULT_ADDR: (await cluster.activeNode()).address,
      VAULT_CACERT: cluster.caFile,
      VAULT_TOKEN: cluster.rootToken,
      KUBERNETES_HOST: kubernetesHost,
      KUBERNETES_CA_FILE: clusters[0].cluster["certificate-authority"],
      KUBERNETES_REVIEWER_FILE: at("reviewer"),
    };
    await promisify(execFile)("/bin/sh", [at("setup.sh")], { env });
  }

  beforeAll(async () => {
    api = await startKubernetesApi();
    await api.admin("POST", "/api/v1/namespaces", { metadata: { name: "watch" } });
    for (const name of ["sealwatch", "vault"])
      await api.admin("POST", "/api/v1/namespaces/watch/serviceaccounts", { metadata: { name } });
    await api.admin("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
      metadata: { name: "vault" },
      roleRef: { kind: "ClusterRole", name: "system:auth-delegator" },
      subjects: [{ kind: "ServiceAccount", name: "vault", namespace: "watch" }],
    });
  });
  afterAll(async () => await api[Symbol.asyncDispose]());

  it.each(["vault", "openbao"] as const)("lets sealwatch, and no other account, log in to %s", async (product) => {
    await using cluster = await openBaoForTest({ product, nodes: 1 });
    await using directory = await temporaryDirectory();
    const node = await cluster.activeNode();
    const jwtFile = join(directory.path, "token");
    const configured = {
      product,
      nodes: [{ name: node.name, address: node.address }],
      tls: { caFile: cluster.caFile },
      auth: login("sealwatch", { jwtFile }),
    };
    const logIn = async (role: string, jwt: string) => {
      const { statusCode, body } = await cluster.call(node, "POST", "auth/kubernetes/login", { role, jwt }, "");
      return { statusCode, policies: (body as { auth?: { policies: string[] } }).auth?.policies };
    };
    await writeFile(jwtFile, await tokenOf("sealwatch"));

    // Without `product` the script is written for Vault's program, which the administrator of OpenBao does not have.
    await run((await print({ ...configured, product: "auto" }, ACCOUNT)).out, cluster, api.address);
    expect(await logIn("sealwatch", await tokenOf("sealwatch"))).toMatchObject({ policies: ["default", "sealwatch"] });
    expect(await logIn("sealwatch", await tokenOf("vault"))).toEqual({ statusCode: 403 });

    const role = "auth/kubernetes/role/sealwatch";
    const boundNames = async () => (await cluster.call(node, "GET", role)).body.data.bound_service_account_names;
    await cluster.call(node, "POST", role, { bound_service_account_names: ["second", "sealwatch"] });
    const elsewhere = (await print(configured, ["--service-account", "staging/sealwatch"])).out;
    await expect(run(elsewhere, cluster, api.address)).rejects.toThrow("staging/sealwatch");
    expect((await logIn("sealwatch", await tokenOf("sealwatch"))).statusCode).toBe(200);

    // The second run adds the operator and an audience. The login below proves that it did not change the auth method's
    // host.
    const minting = { ...configured, operator: { auth: login("sealwatch-operator", { jwtFile }) } };
    await run((await print(minting, [...ACCOUNT, "--audience", "vault"])).out, cluster, "https://127.0.0.1:1");
    expect(await logIn("sealwatch", await tokenOf("sealwatch"))).toEqual({ statusCode: 403 });
    expect((await boundNames()).toSorted()).toEqual(["sealwatch", "second"]);

    await writeFile(jwtFile, await tokenOf("sealwatch", ["vault"]));
    await using files = await startClusterFiles({ clusters: [{ name: "prod", ...minting }] });
    const { out } = await call(["doctor", "--config", files.config]);
    expect(out).toMatch(/ok +token +logged in by kubernetes/u);
    expect(out).toMatch(/ok +permissions +has everything/u);
    expect(out).toMatch(/ok +operator +a token was minted and revoked for each/u);
  });
});
