import { afterAll, beforeAll, expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { requireBinary } from "../binaries.ts";
import { openBaoForTest } from "../openbao.ts";
import { describeWith } from "../real.ts";
import { healthOf, threeNodes } from "./three-nodes.ts";

describeWith(["vault", "openssl"], "three nodes of HashiCorp Vault with a Shamir seal", () => threeNodes("vault"));

describeWith(["vault"], "three nodes of HashiCorp Vault whose KMS is another cluster", () => {
  const started = new AsyncDisposableStack();
  let cluster: OpenBaoCluster;

  beforeAll(async () => {
    const common = { product: "vault", tls: false } as const;
    const kms = started.use(await openBaoForTest({ ...common, nodes: 1, clusterName: "kms" }));
    const seal = { type: "transit", from: kms } as const;
    cluster = started.use(await openBaoForTest({ ...common, nodes: 3, seal, openMetrics: true }));
  });

  afterAll(async () => {
    await started.disposeAsync();
  });

  it("show each its own metrics without a token when they are told to", async () => {
    const path = "sys/metrics?format=prometheus";
    for (const node of cluster.nodes)
      expect(await cluster.call(node, "GET", path, undefined, "")).toMatchObject({ statusCode: 200 });
  });

  it("cannot be sealed while they are standbys, which a restart would unseal", async () => {
    const active = await cluster.activeNode();
    const standby = cluster.nodes.find((node) => node !== active) ?? active;
    await expect(standby.seal()).rejects.toThrow("Vault seals its active node only; stop it instead");

    await active.seal();

    expect(await healthOf(cluster, active)).toMatchObject({ sealed: true });
    await active.unseal();
    expect(await healthOf(cluster, active)).toMatchObject({ sealed: false });
  });
});

describeWith(["vault", "vault-previous"], "a node of an older HashiCorp Vault", () => {
  it("goes on with its data under the next version", async () => {
    const binary = requireBinary("vault-previous");
    await using cluster = await openBaoForTest({ binary, nodes: 1, tls: false });
    const node = await cluster.activeNode();
    const before = await healthOf(cluster, node);
    await node.kill("SIGTERM");
    node.useBinary(requireBinary("vault"));
    await node.start();
    await node.unseal();

    const after = await healthOf(cluster, node);

    expect(after.cluster_id).toBe(before.cluster_id);
    expect(after.version).not.toBe(before.version);
  });
});
