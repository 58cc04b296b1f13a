import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { systemClock, systemTimers } from "../../../src/app/system.ts";
import { Cluster } from "../../../src/config/sections/cluster.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createDiscovery } from "../../../src/vault/discovery/create-discovery.ts";
import type { PodChange } from "../../../src/vault/discovery/kubernetes.ts";
import { openKubernetesApi } from "../../../src/vault/discovery/kubernetes-api.ts";
import type { NodeDiscovery } from "../../../src/vault/discovery/node-discovery.ts";
import { recordingLogger } from "../../app/recording-logger.ts";
import { helm } from "../../system/helm/helm.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { ensureNamespace } from "../../support/kubernetes/objects.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

const podsOf = (namespace: string): string => `/api/v1/namespaces/${namespace}/pods`;
const PODS = podsOf("vault");

/** What HashiCorp's and OpenBao's charts write on the pods of their servers, and on others. */
const VAULT = { "app.kubernetes.io/name": "vault", "app.kubernetes.io/instance": "vault", component: "server" };
const OPENBAO = { "app.kubernetes.io/name": "openbao", "app.kubernetes.io/instance": "bao", component: "server" };
const INJECTOR = { "app.kubernetes.io/name": "vault-agent-injector", component: "webhook" };

let api: KubernetesApi;
/** A kubeconfig of the service account that the chart binds to its role. */
let account: string;

/** Installs the chart's own Role, so that these tests prove the permissions that users get. */
async function installRole(): Promise<void> {
  await using directory = await temporaryDirectory();
  const [values, manifest] = [join(directory.path, "values.yaml"), join(directory.path, "rbac.yaml")];
  const clusters = [{ name: "prod", discovery: { type: "kubernetes", namespace: "vault" } }];
  await writeFile(values, stringify({ config: { clusters } }));
  const shown = ["--show-only", "templates/rbac.yaml"];
  const rendered = await helm(["template", "sealwatch", "helm/sealwatch", "-n", "monitoring", "-f", values, ...shown]);
  await writeFile(manifest, rendered.stdout);
  const kubectl = ["--kubeconfig", api.adminKubeconfig, "apply", "-f", manifest];
  await promisify(execFile)(requireBinary("kubectl"), kubectl);
  await api.admin("POST", "/api/v1/namespaces/monitoring/serviceaccounts", { metadata: { name: "sealwatch" } });
}

type PodFacts = {
  readonly namespace?: string;
  readonly labels: object;
  readonly status?: object;
  readonly finalizers?: readonly string[];
};

async function createPod(name: string, { namespace = "vault", labels, status = {}, finalizers = [] }: PodFacts) {
  const containers = [{ name: "server", image: "server" }];
  const pods = podsOf(namespace);
  await api.admin("POST", pods, { metadata: { name, labels, finalizers }, spec: { containers } });
  await api.admin("PATCH", `${pods}/${name}/status`, { status });
}

/** A pod of a StatefulSet, in a namespace of which the administrator may list the pods. */
async function createMember(namespace: string, name: string, labels: object, podIP: string): Promise<void> {
  await ensureNamespace(api, namespace);
  await createPod(name, {
    namespace,
    labels: { ...labels, "statefulset.kubernetes.io/pod-name": name },
    status: { podIP },
  });
}

const within = (namespace: string) => ({ namespace, kubeconfigFile: api.adminKubeconfig });

/** Deletes a pod without a grace period, because no kubelet runs here that would finish the deletion. */
async function deletePod(name: string): Promise<void> {
  await api.admin("DELETE", `${PODS}/${name}`, { gracePeriodSeconds: 0 });
}

/** Creates and starts a discovery from a configuration entry. */
async function discover(
  change: object = {},
  entry: object = {},
  logger = silentLogger,
): Promise<NodeDiscovery & Disposable> {
  const discovery = { type: "kubernetes", namespace: "vault", kubeconfigFile: account, ...change };
  const created = createDiscovery(Cluster.parse({ name: "prod", discovery, ...entry }), {
    clock: systemClock,
    timers: systemTimers,
    chance: () => 1,
    logger,
    env: {},
    cluster: () => {
      throw new Error("pods need no cluster");
    },
  });
  if (created === undefined) throw new Error("no discovery was made");
  await created.start();
  return { ...created, [Symbol.dispose]: created.stop };
}

const namesOf = (discovery: NodeDiscovery): string =>
  discovery
    .nodes()
    .map(({ name, missing }) => (missing === undefined ? name : `(${name})`))
    .join(" ");

async function waitForNames(discovery: NodeDiscovery, names: string): Promise<void> {
  await waitFor(`the nodes ${names}`, async () =>
    namesOf(discovery) === names ? await Promise.resolve(true) : undefined,
  );
}

async function waitForStale(discovery: NodeDiscovery, stale: boolean): Promise<void> {
  await waitFor(`stale: ${stale}`, async () =>
    discovery.status().stale === stale ? await Promise.resolve(true) : undefined,
  );
}

describeWith(["etcd", "kube-apiserver", "openssl", "helm", "kubectl"], "discovery in a real Kubernetes API", () => {
  beforeAll(async () => {
    api = await startKubernetesApi();
    for (const name of ["vault", "monitoring"]) await api.admin("POST", "/api/v1/namespaces", { metadata: { name } });
    await installRole();
    account = await api.kubeconfigOf("monitoring", "sealwatch");
    await createPod("vault-0", { labels: VAULT, status: { podIP: "10.1.0.10", podIPs: [{ ip: "10.1.0.10" }] } });
    await createPod("bao-0", { labels: OPENBAO, status: { podIP: "10.1.0.20", podIPs: [{ ip: "10.1.0.20" }] } });
    await createPod("injector", { labels: INJECTOR, status: { podIP: "10.1.0.30", podIPs: [{ ip: "10.1.0.30" }] } });
  });
  afterAll(async () => await api[Symbol.asyncDispose]());

  it("needs no more than the chart's role, which permits reading pods and their logs there and nothing else", async () => {
    const status = async (path: string): Promise<number> => await api.statusOf(account, path);

    expect(await status(PODS)).toBe(200);
    expect(await status(`${PODS}?watch=true&timeoutSeconds=1`)).toBe(200);
    expect(await status(`${PODS}/vault-0`)).toBe(200);
    // No kubelet runs the pod, so its log is empty.
    expect(await status(`${PODS}/vault-0/log`)).toBe(204);
    expect(await status(`${PODS}/vault-0/exec`)).toBe(403);
    expect(await status("/api/v1/namespaces/vault/secrets")).toBe(403);
    expect(await status("/api/v1/namespaces/vault/configmaps")).toBe(403);
    expect(await status("/api/v1/namespaces/monitoring/pods")).toBe(403);
    expect(await status("/api/v1/pods")).toBe(403);
    expect(await status("/api/v1/nodes")).toBe(403);
  });

  it("finds the servers of both charts by their labels, and nobody else", async () => {
    using discovery = await discover();

    expect(discovery.nodes()).toEqual([
      { name: "bao-0", pod: "bao-0", address: "https://10.1.0.20:8200" },
      { name: "vault-0", pod: "vault-0", address: "https://10.1.0.10:8200" },
    ]);
    expect(discovery.status().stale).toBe(false);
  });

  it("sees pods come, get an address and go; a pod that is not ready or about to end is still a node", async () => {
    using discovery = await discover();

    await createPod("vault-1", { labels: VAULT });
    await api.admin("PATCH", `${PODS}/vault-1/status`, {
      status: { phase: "Running", podIP: "10.1.0.11", conditions: [{ type: "Ready", status: "False" }] },
    });
    await waitForNames(discovery, "bao-0 vault-0 vault-1");
    await createPod("vault-2", {
      labels: VAULT,
      status: { podIP: "10.1.0.12", podIPs: [{ ip: "10.1.0.12" }] },
      finalizers: ["sealwatch.example/kept"],
    });
    await waitForNames(discovery, "bao-0 vault-0 vault-1 vault-2");
    await deletePod("vault-2");
    await deletePod("vault-1");
    await waitForNames(discovery, "bao-0 vault-0 vault-2");
    await api.admin("PATCH", `${PODS}/vault-2`, { metadata: { finalizers: null } });
    await waitForNames(discovery, "bao-0 vault-0");
  });

  it("reaches pods by their names in the headless service, even those without an address", async () => {
    using discovery = await discover({ service: "vault-internal", labelSelector: "app.kubernetes.io/name=vault" });
    await createPod("vault-1", { labels: VAULT });

    await waitForNames(discovery, "vault-0 vault-1");

    expect(discovery.nodes()[1]?.address).toBe("https://vault-1.vault-internal.vault.svc:8200");
    await deletePod("vault-1");
  });

  it("keeps two releases in one namespace apart by their StatefulSets, and takes neither where none is configured", async () => {
    await createMember("shared", "vault-0", VAULT, "10.2.0.1");
    await createMember(
      "shared",
      "vault-transit-0",
      { ...VAULT, "app.kubernetes.io/instance": "vault-transit" },
      "10.2.0.2",
    );
    const { logger, entries } = recordingLogger();
    const of = (statefulSet: string) => ({ kubernetes: { namespace: "shared", statefulSet } });

    using main = await discover(within("shared"), of("vault"), logger);
    using transit = await discover(within("shared"), of("vault-transit"), logger);
    using unscoped = await discover(within("shared"), {}, logger);
    using elsewhere = await discover();

    expect([main, transit, unscoped, elsewhere].map(namesOf)).toEqual([
      "vault-0",
      "vault-transit-0",
      "",
      "bao-0 vault-0",
    ]);
    expect(entries.filter(([level]) => level === "warn").map(([, , facts]) => facts?.["why"])).toEqual([
      expect.stringContaining("match pods of the StatefulSets vault, vault-transit"),
    ]);
  });

  it("finds the servers of Bank-Vaults by the operator's labels, without its configurer", async () => {
    await createMember("operated", "vault-0", { "app.kubernetes.io/name": "vault", vault_cr: "vault" }, "10.3.0.1");
    const labels = { "app.kubernetes.io/name": "vault-configurator", vault_cr: "vault" };
    await createPod("vault-configurer", { namespace: "operated", labels, status: { podIP: "10.3.0.2" } });

    using discovery = await discover({
      ...within("operated"),
      labelSelector: "app.kubernetes.io/name=vault,vault_cr=vault",
    });

    expect(namesOf(discovery)).toBe("vault-0");
  });

  it("does not take the IP that a failed pod still shows for that pod's", async () => {
    await createMember("evicted", "vault-0", VAULT, "10.4.0.1");
    using discovery = await discover(within("evicted"));

    await api.admin("PATCH", `${podsOf("evicted")}/vault-0/status`, { status: { phase: "Failed", reason: "Evicted" } });
    await createMember("evicted", "vault-1", VAULT, "10.4.0.1");

    await waitForNames(discovery, "(vault-0) vault-1");
    expect(discovery.nodes().map(({ address, missing }) => missing?.why ?? address)).toEqual([
      "the pod vault-0 in namespace evicted has ended",
      "https://10.4.0.1:8200",
    ]);
  });

  it("keeps the last known pods and marks them stale while the API is unavailable, and recovers by itself", async () => {
    using discovery = await discover();
    const before = discovery.nodes();

    await api.kill();
    await waitForStale(discovery, true);
    expect(discovery.nodes()).toBe(before);
    await api.start();
    await createPod("vault-1", { labels: VAULT, status: { podIP: "10.1.0.11", podIPs: [{ ip: "10.1.0.11" }] } });

    await waitForNames(discovery, "bao-0 vault-0 vault-1");
    await waitForStale(discovery, false);
    await deletePod("vault-1");
    await waitForNames(discovery, "bao-0 vault-0");
  });

  it("gets a bookmark when only other pods changed, and expires when its version is too old", async () => {
    const opened = await openKubernetesApi({
      namespace: "vault",
      labelSelector: "component=server",
      kubeconfigFile: account,
      env: {},
      // The server sends the bookmark two seconds before the end.
      watchSeconds: 5,
    });
    const { signal } = new AbortController();
    const reported: PodChange[] = [];
    const created = Promise.withResolvers<void>();
    const listener = {
      connected: () => created.resolve(createPod("other", { namespace: "monitoring", labels: VAULT })),
      changed: (change: PodChange) => void reported.push(change),
    };
    const { version } = await opened.list(signal);

    expect(await opened.watch(version, listener, signal)).toBe("ended");
    await created.promise;
    expect(new Set(reported.map(({ kind }) => kind))).toEqual(new Set(["bookmark"]));
    expect(Number(reported[0]?.version)).toBeGreaterThan(Number(version));
    expect(await opened.watch("1", { ...listener, connected: () => {} }, signal)).toBe("expired");
  });

  it("says who is not permitted, and starts all the same", async () => {
    await api.admin("POST", "/api/v1/namespaces/vault/serviceaccounts", { metadata: { name: "nobody" } });
    const kubeconfigFile = await api.kubeconfigOf("vault", "nobody");
    using discovery = await discover({ kubeconfigFile });

    expect(discovery.nodes()).toEqual([]);
    expect(discovery.status()).toEqual({ stale: true, lastSuccessAt: undefined });
  });
});
