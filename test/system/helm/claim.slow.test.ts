import { afterAll, afterEach, beforeAll, expect, it } from "@jest/globals";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { describeWith } from "../../support/real.ts";
import { helm } from "./helm.ts";
import { access, CHART, helmWith } from "./render.ts";

type Stored = {
  readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: object;
};

const CLAIMS = "/api/v1/namespaces/watch/persistentvolumeclaims";
const CLAIM = `${CLAIMS}/sealwatch`;
const STORE = { name: "store", persistentVolumeClaim: { claimName: "sealwatch" } };
const POSTGRES = { host: "db", password: { env: "PASSWORD" } };

let api: KubernetesApi;

const inCluster = (): readonly string[] => ["--kubeconfig", api.adminKubeconfig, "--namespace", "watch"];

/** Replaces all values, and gives the notes. */
async function upgrade(values: object): Promise<string> {
  return await helmWith(values, ["upgrade", "sealwatch", CHART, "--reset-values", ...inCluster()]);
}

/** No controller runs here that would let a deleted claim go. */
async function deleteClaim(): Promise<void> {
  const { items } = (await api.admin("GET", CLAIMS)) as { items: readonly Stored[] };
  if (items.length > 0) await api.admin("PATCH", CLAIM, { metadata: { finalizers: null } });
  await api.admin("DELETE", CLAIMS);
}

describeWith(["etcd", "kube-apiserver", "openssl", "helm"], "a release in a real API server", () => {
  beforeAll(async () => {
    api = await startKubernetesApi();
    await api.admin("POST", "/api/v1/namespaces", { metadata: { name: "watch" } });
  });
  afterEach(async () => {
    await helm(["uninstall", "sealwatch", ...inCluster()]);
    await deleteClaim();
  });
  afterAll(async () => await api[Symbol.asyncDispose]());

  it.each([
    { name: "the exporter runs alone", values: {} },
    { name: "the runs move to PostgreSQL", values: { config: { access, store: { postgres: POSTGRES } } } },
    { name: "persistence is turned off", values: { config: { access } }, persistence: { enabled: false } },
    { name: "it becomes the existing claim", values: {}, persistence: { existingClaim: "sealwatch" } },
  ])("keeps its claim through an upgrade after which $name, even with keep: false", async (row) => {
    const first = { config: { access }, persistence: { keep: false, size: "5Gi", storageClass: "fast" } };
    await helmWith(first, ["install", "sealwatch", CHART, ...inCluster()]);
    const { metadata, spec } = (await api.admin("GET", CLAIM)) as Stored;

    await upgrade({ ...row.values, persistence: { keep: false, ...row.persistence } });

    const kept = (await api.admin("GET", CLAIM)) as Stored;
    expect(kept).toMatchObject({ metadata: { uid: metadata.uid }, spec });
    expect(kept.metadata.deletionTimestamp).toBeUndefined();
  });

  it("gets a claim with its first person, uses it again after a time as an exporter, and lets it be deleted", async () => {
    const deployment = async () => await api.admin("GET", "/apis/apps/v1/namespaces/watch/deployments/sealwatch");
    const withStore = {
      spec: { strategy: { type: "Recreate" }, template: { spec: { volumes: expect.arrayContaining([STORE]) } } },
    };
    await helmWith({}, ["install", "sealwatch", CHART, ...inCluster()]);
    await expect(api.admin("GET", CLAIM)).rejects.toThrow("404");

    await upgrade({ config: { access } });
    const { uid } = ((await api.admin("GET", CLAIM)) as Stored).metadata;
    expect(await upgrade({})).toContain("no longer uses the claim sealwatch");
    expect(await deployment()).not.toMatchObject(withStore);
    await upgrade({ config: { access } });
    expect(await deployment()).toMatchObject(withStore);
    expect(await api.admin("GET", CLAIM)).toMatchObject({ metadata: { uid } });

    await upgrade({});
    await deleteClaim();
    await upgrade({});
    await expect(api.admin("GET", CLAIM)).rejects.toThrow("404");
  });
});
