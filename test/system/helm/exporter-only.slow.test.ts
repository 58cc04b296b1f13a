/* The README's ten lines, from `helm install` to Prometheus. No kubelet runs, so files stand in for the pod's token. */
import { execFile } from "node:child_process";
import { readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "@jest/globals";
import { parse, parseDocument, stringify } from "yaml";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { call } from "../../cli/captured-io.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { createPodNetwork } from "../../support/kubernetes/pod-network.ts";
import { startPods } from "../../support/kubernetes/pods.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { defineKinds } from "./custom-kinds.ts";
import { startPod } from "./pod.ts";
import { EXPORTER_VALUES } from "./readme-values.ts";
import { CHART, helmWith } from "./render.ts";

async function tokenOf(api: KubernetesApi, namespace: string, account: string): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`;
  return ((await api.admin("POST", path, { spec: {} })) as { status: { token: string } }).status.token;
}

/** Runs the printed script as Vault's administrator. */
async function createLogin(api: KubernetesApi, cluster: OpenBaoCluster, script: string): Promise<void> {
  await using directory = await temporaryDirectory();
  const at = (name: string): string => join(directory.path, name);
  await api.admin("POST", "/api/v1/namespaces/vault/serviceaccounts", { metadata: { name: "reviewer" } });
  await api.admin("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
    metadata: { name: "reviewer" },
    roleRef: { kind: "ClusterRole", name: "system:auth-delegator" },
    subjects: [{ kind: "ServiceAccount", name: "reviewer", namespace: "vault" }],
  });
  await writeFile(at("reviewer"), await tokenOf(api, "vault", "reviewer"));
  await writeFile(at("setup.sh"), script);
  await symlink(requireBinary(cluster.product), at(cluster.product === "vault" ? "vault" : "bao"));
  const { clusters } = JSON.parse(await readFile(api.adminKubeconfig, "utf8"));
  const env = {
    PATH: directory.path,
    HOME: directory.path,
    VAULT_ADDR: (await cluster.activeNode()).address,
    VAULT_CACERT: cluster.caFile,
    VAULT_TOKEN: cluster.rootToken,
    KUBERNETES_HOST: api.address,
    KUBERNETES_CA_FILE: clusters[0].cluster["certificate-authority"],
    KUBERNETES_REVIEWER_FILE: at("reviewer"),
  };
  await promisify(execFile)("/bin/sh", [at("setup.sh")], { env });
}

const NEEDS = ["vault", "openbao", "etcd", "kube-apiserver", "openssl", "helm", "prometheus"] as const;

describeOnBoth(NEEDS, "the README's ten lines of values", (product) => {
  it("find the pods, log in, and give Prometheus the metrics and the rules", async () => {
    await using directory = await temporaryDirectory();
    await using api = await startKubernetesApi();
    const podNetwork = await createPodNetwork("vault", "vault");
    await using cluster = await openBaoForTest({ product, nodes: 3, namePrefix: "vault", podNetwork });
    await using _pods = await startPods(api, cluster, { namespace: "vault", statefulSet: "vault" });
    await defineKinds(api, ["ServiceMonitor", "PrometheusRule"]);
    await api.admin("POST", "/api/v1/namespaces", { metadata: { name: "sealwatch" } });
    const stringData = { "ca.crt": await readFile(cluster.caFile, "utf8") };
    await api.admin("POST", "/api/v1/namespaces/sealwatch/secrets", { metadata: { name: "vault-ca" }, stringData });

    const values = { ...(parse(EXPORTER_VALUES) as object), extraArgs: ["--compat-metrics"] };
    const where = ["--kubeconfig", api.adminKubeconfig, "--namespace", "sealwatch"];
    const notes = await helmWith(values, ["install", "sealwatch", CHART, ...where]);
    const jwtFile = join(directory.path, "token");
    await writeFile(jwtFile, await tokenOf(api, "sealwatch", "sealwatch"));
    const kubeconfigFile = await api.kubeconfigOf("sealwatch", "sealwatch");
    await using pod = await startPod(api, "sealwatch", "sealwatch", (text) => {
      const config = parseDocument(text);
      config.setIn(["clusters", 0, "discovery", "kubeconfigFile"], kubeconfigFile);
      config.setIn(["clusters", 0, "discovery", "port"], podNetwork.port);
      config.setIn(["clusters", 0, "auth", "jwtFile"], jwtFile);
      return config.toString();
    });
    expect(await pod.probe()).toEqual([200, 200, 200]);

    const rules = join(directory.path, "rules.yaml");
    const stored = await api.admin(
      "GET",
      "/apis/monitoring.coreos.com/v1/namespaces/sealwatch/prometheusrules/sealwatch",
    );
    await writeFile(rules, stringify((stored as { spec: object }).spec));
    const scrape = [{ job: "sealwatch", targets: [pod.hostOf("http")] }];
    await using prometheus = await startPrometheus({ directory: directory.path, rules: [rules], scrape });
    const see = async (query: string) => await waitFor(query, async () => (await prometheus.query(query))[0]);
    await see("count(sealwatch_node_sealed == 0) == 3");
    await see("vault_initialized");

    const command = /(?<=-- sealwatch )policy kubernetes-auth .*/u.exec(notes)?.[0].split(" ") ?? [];
    await createLogin(api, cluster, (await call([...command, "--config", pod.configFile])).out);
    await see("sealwatch_keyring_term");
    await see("sealwatch_leases");
    const { out } = await call(["doctor", "--config", pod.configFile]);
    expect(out).toMatch(/ok +permissions/u);

    const active = await cluster.activeNode();
    const login = { role: "sealwatch", jwt: await readFile(jwtFile, "utf8") };
    const { body } = await cluster.call(active, "POST", "auth/kubernetes/login", login, "");
    const token = (body as { auth: { client_token: string } }).auth.client_token;
    expect((await cluster.call(active, "PUT", "sys/step-down", undefined, token)).statusCode).toBe(403);

    await cluster.call(active, "PUT", "sys/seal");
    await see(`ALERTS{alertname="VaultNodeSealed", vault_node="${active.name}"}`);
  }, 300_000);
});
