import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { openClusters, type Clusters } from "../../../src/app/clusters.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import type { ClusterIdentity, IdentityMemory, VaultCluster } from "../../../src/vault/cluster.ts";
import { settingsOf } from "../../support/program/settings.ts";
import { startKubernetesDrill, type KubernetesDrillFixture } from "../../system/runbooks/drills/on-kubernetes.ts";
import { pathOf } from "../../support/kubernetes/objects.ts";
import { describeWith } from "../../support/real.ts";

async function waitUntil(what: string, holds: () => boolean): Promise<void> {
  await waitFor(what, async () => await Promise.resolve(holds() || undefined));
}

describeWith(["etcd", "kube-apiserver", "openssl", "vault"], "nodes that are discovered pods", () => {
  const last = "vault-2";
  const identities = new Map<string, ClusterIdentity>();
  const identityMemory: IdentityMemory = {
    load: (name) => identities.get(name),
    save: (name, identity) => void identities.set(name, identity),
  };
  let fixture: KubernetesDrillFixture;
  let clusters: Clusters;

  /** The cluster as a run gets it. */
  const prod = (): VaultCluster => clusters.byName.get("prod") as VaultCluster;
  const open = async (): Promise<void> => {
    const { config } = await settingsOf(fixture.configFile, fixture.env);
    clusters = openClusters(config.clusters, { identityMemory, env: fixture.env, logger: silentLogger });
    await clusters.discover();
    await waitUntil("discovery", () => prod().discovery?.status().stale === false);
  };
  const scale = async (replicas: number) =>
    await fixture.api.admin("PATCH", pathOf(fixture.pods, "statefulsets", "vault", "scale"), { spec: { replicas } });
  const samples = async (metric: string): Promise<string> =>
    [...(await fixture.scrape()).matchAll(new RegExp(`^sealwatch_${metric}\\{.*\\} (.*)$`, "gmu"))]
      .map(([, value]) => value)
      .join(" ");
  const waitForSamples = async (metric: string, values: string) =>
    await waitFor(`${metric}: ${values}`, async () => (await samples(metric)) === values || undefined, {
      everyMs: 250,
    });

  beforeAll(async () => {
    fixture = await startKubernetesDrill({ nodes: 3, product: "vault" });
    await open();
  });
  afterAll(async () => {
    await clusters.close();
    await fixture[Symbol.asyncDispose]();
  });

  it("are verified against the wildcard of the headless service, though reached by IP", async () => {
    expect(prod().node(last).address).toMatch(/^https:\/\/127\.[1-9]/u);
    await waitForSamples("node_up", "1 1 1");
    expect(await samples("node_certificate_name_mismatch")).toBe("0 0 0");
  });

  it("do not respond while their pod is unavailable, and are followed to its new address", async () => {
    const before = prod().node(last).address;

    await scale(2);

    await waitForSamples("discovery_nodes", "2");
    expect(await samples("node_up")).toBe("1 1 0");
    await waitUntil("the pod gone", () => prod().node(last).address !== before);
    await expect(prod().node(last).health()).rejects.toMatchObject({
      reason: "unreachable",
      obstacle: undefined,
      message: expect.stringContaining(`discovery finds no pod ${last} in namespace vault`),
    });
    await scale(3);
    expect(await waitFor("an answer", async () => await prod().node(last).sealStatus())).toMatchObject({
      sealed: true,
    });
    expect(prod().node(last).address).not.toBe(before);
    await waitForSamples("node_up", "1 1 1");
  });

  it("stay known with their cluster's identity when the StatefulSet is scaled to 0, also after a new start", async () => {
    const identity = await prod().identity();

    await scale(0);

    await waitForSamples("discovery_nodes", "0");
    expect([await samples("node_up"), await samples("cluster_expected_nodes")]).toEqual(["0 0 0", "3"]);
    await clusters.close();
    await open();
    expect(identity?.clusterName).toBe("prod");
    expect(await prod().identity()).toEqual(identity);
    await expect(prod().node(last).health()).rejects.toMatchObject({ reason: "unreachable", obstacle: undefined });
    expect(() => prod().node("other-0")).toThrow("no node has this name");
    expect(await fixture.terminal("status")).toContain("on Kubernetes the StatefulSet's replicas");
  });

  it("are not called lost while the API server is unavailable, for they may be back", async () => {
    await fixture.api.kill();

    await waitForSamples("discovery_success", "0");

    await waitUntil("discovery stale", () => prod().discovery?.status().stale === true);
    await expect(prod().node(last).health()).rejects.toMatchObject({ reason: "unreachable", obstacle: "own-side" });
  });
});
