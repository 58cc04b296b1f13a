import { afterAll, beforeAll, expect, it } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { isRunning } from "../is-running.ts";
import { openBaoForTest } from "../openbao.ts";
import { describeWith } from "../real.ts";
import { disableTransitKey, enableTransitKey } from "../transit-key.ts";
import { healthOf, threeNodes } from "./three-nodes.ts";

describeWith(["openbao", "openssl"], "a cluster of three with a Shamir seal", () => threeNodes("openbao"));

describeWith(["openbao"], "a single node with a static seal, without TLS", () => {
  it("unseals itself after a restart, but not after it was sealed by a call", async () => {
    await using cluster = await openBaoForTest({ nodes: 1, seal: { type: "static" }, tls: false, namePrefix: "solo" });
    const node = cluster.node("solo-0");
    expect(node.address).toMatch(/^http:/u);
    await node.kill();
    await node.start();
    await waitFor("solo-0 unsealed", async () => ((await healthOf(cluster, node)).sealed ? undefined : true));
    const pid = node.pid;
    await node.seal();
    await node.unseal();
    expect(await healthOf(cluster, node)).toMatchObject({ sealed: false });
    expect(node.pid).not.toBe(pid);
  });

  it("is left uninitialised when asked to", async () => {
    await using cluster = await openBaoForTest({ nodes: 1, initialize: false, tls: false });
    const [node] = cluster.nodes as [OpenBaoNode];
    expect(await cluster.call(node, "GET", "sys/health")).toMatchObject({
      statusCode: 501,
      body: { initialized: false },
    });
    expect(cluster.rootToken).toBe("");
  });

  it("stops every process when it is disposed of", async () => {
    const cluster = await openBaoForTest({ nodes: 3, initialize: false, tls: false });
    const pids = cluster.nodes.map(({ pid }) => pid);
    expect(pids.map(isRunning)).toEqual([true, true, true]);
    await cluster[Symbol.asyncDispose]();
    expect(pids.map(isRunning)).toEqual([false, false, false]);
  });
});

describeWith(["openbao", "openssl"], "a cluster whose KMS is another cluster", () => {
  let kms: OpenBaoCluster;
  let cluster: OpenBaoCluster;

  beforeAll(async () => {
    kms = await openBaoForTest({ nodes: 1, seal: { type: "static" }, namePrefix: "kms", clusterName: "kms" });
    cluster = await openBaoForTest({ nodes: 1, seal: { type: "transit", from: kms }, clusterName: "prod" });
  });

  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    await kms[Symbol.asyncDispose]();
  });

  it("stays sealed after a restart while the key is disabled, and unseals itself once it is enabled", async () => {
    const node = cluster.node("vault-0");
    await disableTransitKey(kms, "prod");
    await node.kill();
    await node.start();
    await waitFor("a failed unseal in the log", async () =>
      (await node.log()).includes("failed to unseal core") ? true : undefined,
    );
    expect(await healthOf(cluster, node)).toMatchObject({ initialized: true, sealed: true });
    await enableTransitKey(kms, "prod");
    await node.unseal();
    expect(await healthOf(cluster, node)).toMatchObject({ sealed: false });
  });

  it("cannot start a node while the KMS is gone, and starts it unsealed when it is back", async () => {
    const node = cluster.node("vault-0");
    await node.kill();
    await kms.stop();
    await expect(node.start()).rejects.toThrow(/cannot start vault-0: the process ended \(code 1\).*seal "transit"/su);
    expect(node.pid).toBeUndefined();
    await kms.node("kms-0").start();
    await kms.node("kms-0").unseal();
    await node.start();
    await node.unseal();
    expect(await healthOf(cluster, node)).toMatchObject({ sealed: false });
  });
});
