import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { Agent, request } from "undici";
import { parse } from "yaml";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";
import { CUSTOM_KINDS, defineKinds } from "./custom-kinds.ts";
import { helm } from "./helm.ts";
import { access, CHART, cluster, helmWith, render, type Manifest } from "./render.ts";

/** The chart of the first release, 7653b10. */
const RELEASED = "test/fixtures/released-chart";

const secretKey = (key: string) => ({ name: "web", key });
const TOKEN = { file: "/etc/sealwatch/secrets/webhook/token" };
const SELF_HEALING = ["argocd", "flux-helm-release", "flux-kustomization", "operator"].map((kind) => ({
  kind,
  namespace: "vault",
  name: "vault",
}));
const KUBERNETES = { namespace: "vault", statefulSet: "vault", selfHealing: SELF_HEALING };

/** Every kind of object that the chart can make with one replica, in four namespaces and in none. */
const EVERYTHING = {
  config: {
    externalUrl: "https://sealwatch.example.org",
    alertmanager: { token: TOKEN },
    access,
    clusters: [
      cluster({
        discovery: { type: "kubernetes", namespace: "vault" },
        kubernetes: KUBERNETES,
        backups: [{ name: "job", cronJob: { namespace: "vault", name: "snapshot" } }],
        restoreDrill: { pod: { namespace: "drills" } },
      }),
    ],
  },
  rbac: { extraSteps: ["kubernetes.host", "kubernetes.pause-rollout", "kubernetes.stop-self-healing"] },
  ingress: { enabled: true },
  httpRoute: { enabled: true, parentRefs: [{ name: "internal" }] },
  serviceMonitor: { enabled: true },
  prometheusRule: { enabled: true },
  alertmanagerConfig: { enabled: true },
  dashboards: { enabled: true, namespace: "grafana" },
  networkPolicy: { enabled: true },
};

const MATRIX = [
  { name: "its own values", values: {} },
  {
    name: "every value set",
    values: parse(await readFile("test/system/helm/full-values.yaml", "utf8"), { merge: true }),
  },
  { name: "every kind of object", values: EVERYTHING },
  {
    name: "TLS and a password",
    values: {
      config: { exporter: { webConfigFile: "/etc/sealwatch/secrets/web/web.yaml" }, alertmanager: { token: TOKEN } },
      secrets: [{ secretName: "web" }, { secretName: "webhook", optional: true }],
      alertmanagerConfig: { enabled: true },
      serviceMonitor: {
        enabled: true,
        tlsConfig: {
          ca: { configMap: secretKey("ca") },
          cert: { secret: secretKey("crt") },
          keySecret: secretKey("key"),
        },
        basicAuth: { username: secretKey("username"), password: secretKey("password") },
        metricRelabelings: [{ action: "labeldrop", regex: "pod" }],
      },
    },
  },
  {
    name: "the keys of prometheus-community's charts",
    values: {
      global: { imageRegistry: "mirror.example.org", imagePullSecrets: ["shared"] },
      serviceMonitor: { enabled: true, namespace: "grafana" },
      prometheusRule: { enabled: true, namespace: "grafana" },
      containerSecurityContext: { runAsUser: 2000, capabilities: { add: ["NET_BIND_SERVICE"] } },
      startupProbe: { enabled: false },
      livenessProbe: { tcpSocket: { port: "http" } },
      readinessProbe: { httpGet: { scheme: "http", httpHeaders: [] } },
      extraArgs: ["--compat-metrics"],
    },
  },
  { name: "OpenShift's random user", values: { fixedUser: false } },
  {
    name: "a read-only installation",
    values: { config: { access, clusters: [cluster({ kubernetes: { ...KUBERNETES, readOnly: true } })] } },
  },
  {
    name: "an authority of one's own, and a login",
    values: {
      config: { clusters: [cluster({ tls: { caFile: "/ca/ca.crt" }, auth: { method: "kubernetes", role: "r" } })] },
      serviceAccount: { tokenAudience: "vault" },
      extraVolumes: [{ name: "ca", configMap: { name: "ca" } }],
      extraVolumeMounts: [{ name: "ca", mountPath: "/ca", readOnly: true }],
    },
  },
  {
    name: "three replicas on PostgreSQL",
    values: { replicas: 3, config: { store: { postgres: { host: "db", password: { env: "PASSWORD" } } } } },
  },
] as const;

let api: KubernetesApi;
let directory: TemporaryDirectory;

async function kubectl(...args: readonly string[]): Promise<string> {
  const where = ["--kubeconfig", api.adminKubeconfig, "--cache-dir", directory.path];
  return (await promisify(execFile)(requireBinary("kubectl"), [...where, ...args], { maxBuffer: 2 ** 26 })).stdout;
}

const inCluster = (): readonly string[] => ["--kubeconfig", api.adminKubeconfig, "--namespace", "watch"];

async function uninstall(): Promise<void> {
  expect(await helm(["uninstall", "sealwatch", ...inCluster()])).toMatchObject({ exitCode: 0 });
}

type Stored = Manifest & { readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string } };

/** Every object of every resource that the API server has, by kind, namespace and name. */
async function everyObject(): Promise<ReadonlyMap<string, Stored>> {
  // The first is no stored object, and queries components that do not run here. The API server renews the second.
  const resources = (await kubectl("api-resources", "--verbs=list", "-o", "name"))
    .split("\n")
    .filter((name) => !["", "componentstatuses", "leases.coordination.k8s.io"].includes(name));
  const { items } = JSON.parse(await kubectl("get", resources.join(), "-A", "-o", "json")) as { items: Stored[] };
  return new Map(items.map((item) => [`${item.kind} ${item.metadata.namespace ?? ""}/${item.metadata.name}`, item]));
}

const STORE = { name: "store", persistentVolumeClaim: { claimName: "sealwatch" } };
const CLAIM = "/api/v1/namespaces/watch/persistentvolumeclaims/sealwatch";

/** Does the work of the controller that lets a deleted claim go once no pod uses it. */
async function releaseClaim(): Promise<void> {
  const { metadata } = (await api.admin("GET", CLAIM)) as Stored;
  if (metadata.deletionTimestamp !== undefined) await api.admin("PATCH", CLAIM, { metadata: { finalizers: null } });
}

describeWith(["etcd", "kube-apiserver", "openssl", "helm", "kubectl"], "the chart and a real API server", () => {
  beforeAll(async () => {
    [api, directory] = await Promise.all([startKubernetesApi(), temporaryDirectory()]);
    const labels = {
      "pod-security.kubernetes.io/enforce": "restricted",
      "pod-security.kubernetes.io/warn": "restricted",
    };
    for (const name of ["watch", "vault", "drills", "grafana"])
      await api.admin("POST", "/api/v1/namespaces", { metadata: { name, labels } });
    await defineKinds(api, CUSTOM_KINDS);
  });
  afterAll(async () => {
    await api[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  });

  it.each(MATRIX)("passes the strict lint, and a dry run among restricted pods: $name", async ({ values }) => {
    const [{ text, all }] = await Promise.all([render(values), helmWith(values, ["lint", "--strict", CHART])]);
    const file = join(directory.path, "release.yaml");
    await writeFile(file, text);

    const strictly = ["--dry-run=server", "--validate=strict", "--warnings-as-errors"];
    const accepted = await kubectl("create", "-f", file, ...strictly, "-o", "name");

    expect(accepted.trim().split("\n")).toHaveLength(all.length);
  });

  describe("a release", () => {
    let before: ReadonlyMap<string, Stored>;
    // The chart makes no Event; the API server writes its own at any time.
    const added = async () =>
      new Map([...(await everyObject())].filter(([name]) => !before.has(name) && !name.startsWith("Event ")));

    beforeAll(async () => {
      before = await everyObject();
    });

    it("is upgraded from the first chart without an object being replaced, and leaves only its claim", async () => {
      const old = {
        config: { clusters: [cluster({ discovery: { type: "kubernetes", namespace: "vault" } })] },
        serviceMonitor: { enabled: true },
        prometheusRule: { enabled: true },
        networkPolicy: { enabled: true },
      };
      await helmWith(old, ["install", "sealwatch", RELEASED, ...inCluster()]);
      const installed = await added();

      // The first upgrade has none of the newer values, and the second only some keys of each.
      await helmWith({}, ["upgrade", "sealwatch", CHART, "--reuse-values", ...inCluster()]);
      await helmWith(EVERYTHING, ["upgrade", "sealwatch", CHART, "--reuse-values", ...inCluster()]);

      const upgraded = await added();
      const claim = "PersistentVolumeClaim watch/sealwatch";
      expect([...installed.keys()]).toEqual(expect.arrayContaining([claim, "Deployment watch/sealwatch"]));
      for (const [name, { metadata }] of installed) expect(upgraded.get(name)?.metadata.uid).toBe(metadata.uid);
      expect(upgraded.get(claim)?.["spec"]).toEqual(installed.get(claim)?.["spec"]);
      expect(upgraded.get("Deployment watch/sealwatch")?.["spec"]).toMatchObject({
        template: { spec: { volumes: expect.arrayContaining([STORE]), securityContext: { fsGroup: 1000 } } },
      });

      await uninstall();
      await releaseClaim();
      const left = await added();
      expect([...left.keys()]).toEqual([claim]);
      expect(left.get(claim)?.metadata.uid).toBe(installed.get(claim)?.metadata.uid);
    });

    it("leaves nothing at all with persistence.keep: false", async () => {
      await helmWith({ ...EVERYTHING, persistence: { keep: false } }, ["install", "sealwatch", CHART, ...inCluster()]);
      const kinds = [...(await added()).values()].map(({ kind }) => kind);
      expect(kinds).toEqual(
        expect.arrayContaining(["PersistentVolumeClaim", "ClusterRole", "ValidatingAdmissionPolicy"]),
      );

      await uninstall();
      await releaseClaim();

      expect([...(await added()).keys()]).toEqual([]);
    });
  });

  describe("the admission policy", () => {
    const SET = "/apis/apps/v1/namespaces/vault/statefulsets";
    const ARGO = "/apis/argoproj.io/v1alpha1/namespaces/vault/applications";
    const RELEASE = "/apis/helm.toolkit.fluxcd.io/v2/namespaces/vault/helmreleases";
    const KUSTOMIZATION = "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/vault/kustomizations";
    const withImage = (image: string) => ({ template: { spec: { containers: [{ name: "vault", image }] } } });
    const noted = { annotations: { "sealwatch/stopped-from": "{}" } };
    let patch: (resource: string, body: object) => Promise<string>;
    let dispatcher: Agent;
    let authorization: string;

    beforeAll(async () => {
      await helmWith({ ...EVERYTHING, persistence: { enabled: false } }, [
        "install",
        "sealwatch",
        CHART,
        ...inCluster(),
      ]);
      const labels = { app: "vault" };
      const template = { metadata: { labels }, ...withImage("vault:1").template };
      const metadata = { name: "vault", annotations: { team: "platform" } };
      await api.admin("POST", SET, { metadata, spec: { selector: { matchLabels: labels }, template } });
      const create = async (path: string, kind: string, spec: object) =>
        await api.admin("POST", path, {
          apiVersion: path.split("/", 4).slice(2).join("/"),
          kind,
          metadata: { name: "vault" },
          spec,
        });
      await create(ARGO, "Application", { source: { path: "vault" }, syncPolicy: { automated: { selfHeal: true } } });
      await create(RELEASE, "HelmRelease", { values: { image: "vault:1" } });
      await create(KUSTOMIZATION, "Kustomization", { path: "vault" });

      const { users, clusters } = JSON.parse(await readFile(await api.kubeconfigOf("watch", "sealwatch"), "utf8"));
      dispatcher = new Agent({ connect: { ca: await readFile(clusters[0].cluster["certificate-authority"]) } });
      authorization = `Bearer ${users[0].user.token}`;
      const headers = { authorization, "content-type": "application/merge-patch+json" };
      patch = async (resource, body) => {
        const options = { dispatcher, method: "PATCH", headers, body: JSON.stringify(body) };
        const response = await request(`${api.address}${resource}/vault?dryRun=All`, options);
        const { message } = (await response.body.json()) as { message?: string };
        return response.statusCode === 200 ? "allowed" : `${response.statusCode} ${message}`;
      };
      // The API server loads policies and Roles a moment after it stored them.
      await waitFor("the policy at work", async () =>
        (await patch(SET, { spec: withImage("other") })).includes("ValidatingAdmissionPolicy") ? true : undefined,
      );
    });
    afterAll(async () => await dispatcher.destroy());

    it.each([
      {
        name: "pause a rollout",
        at: SET,
        body: { metadata: noted, spec: { updateStrategy: { type: "OnDelete", rollingUpdate: null } } },
      },
      { name: "scale", at: SET, body: { spec: { replicas: 0 } } },
      { name: "stop Argo CD", at: ARGO, body: { metadata: noted, spec: { syncPolicy: { automated: null } } } },
      { name: "suspend a HelmRelease", at: RELEASE, body: { metadata: noted, spec: { suspend: true } } },
      { name: "suspend a Kustomization", at: KUSTOMIZATION, body: { metadata: noted, spec: { suspend: true } } },
    ])("lets sealwatch $name", async ({ at, body }) => {
      expect(await patch(at, body)).toBe("allowed");
    });

    it.each([
      { field: "spec.template", at: SET, body: { spec: { replicas: 0, ...withImage("other") } } },
      {
        field: "spec.persistentVolumeClaimRetentionPolicy",
        at: SET,
        body: { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } } },
      },
      { field: "metadata.labels", at: SET, body: { metadata: { labels: { app: "other" } } } },
      { field: "metadata.finalizers", at: SET, body: { metadata: { finalizers: ["example.org/stay"] } } },
      { field: "metadata.annotations.team", at: SET, body: { metadata: { annotations: { team: null } } } },
      { field: "spec.source", at: ARGO, body: { spec: { source: { path: "other" } } } },
      {
        field: "spec.syncPolicy.syncOptions",
        at: ARGO,
        body: { spec: { syncPolicy: { syncOptions: ["Replace=true"] } } },
      },
      { field: "operation", at: ARGO, body: { operation: { sync: { revision: "other" } } } },
      { field: "spec.values", at: RELEASE, body: { spec: { values: null } } },
      { field: "spec.path", at: KUSTOMIZATION, body: { spec: { suspend: true, path: "other" } } },
    ])("refuses sealwatch a change of $field, and names it", async ({ field, at, body }) => {
      expect(await patch(at, body)).toMatch(new RegExp(`^403 .* service account may not change ${field}$`, "u"));
    });

    it("is not needed to keep the Role to the pods and data claims of Vault's StatefulSet", async () => {
      const send = async (method: string, path: string, body?: object) => {
        const options = { dispatcher, method, headers: { authorization, "content-type": "application/json" } };
        const url = `${api.address}/api/v1/namespaces/vault/${path}`;
        const response = await request(url, { ...options, ...(body && { body: JSON.stringify(body) }) });
        await response.body.dump();
        return response.statusCode;
      };
      const tryOn = async (name: string) => {
        const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
        for (const volume of ["data", "audit"])
          await api.admin("POST", "/api/v1/namespaces/vault/persistentvolumeclaims", {
            metadata: { name: `${volume}-${name}` },
            spec,
          });
        return {
          data: await send("DELETE", `persistentvolumeclaims/data-${name}`),
          audit: await send("DELETE", `persistentvolumeclaims/audit-${name}`),
          evict: await send("POST", `pods/${name}/eviction`, {
            apiVersion: "policy/v1",
            kind: "Eviction",
            metadata: { name },
          }),
          log: await send("GET", `pods/${name}/log`),
        };
      };

      // No pod exists, so a permitted request for one ends in 404.
      expect(await tryOn("vault-4")).toEqual({ data: 200, audit: 403, evict: 404, log: 404 });
      for (const other of ["postgres-0", "vault-staging-0", "vault-agent-injector-5d8f"])
        expect(await tryOn(other)).toEqual({ data: 403, audit: 403, evict: 403, log: 403 });
      expect(await send("DELETE", "persistentvolumeclaims")).toBe(403);
    });

    it("does not apply to anyone else", async () => {
      const changed = await api.admin("PATCH", `${SET}/vault?dryRun=All`, { spec: withImage("vault:2") });

      expect(changed).toMatchObject({ spec: withImage("vault:2") });
    });
  });
});
