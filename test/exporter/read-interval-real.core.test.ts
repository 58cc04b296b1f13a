import { expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeOnBoth } from "../support/real.ts";
import { startRelay } from "../support/relay.ts";
import { showOldCertificate } from "../system/outages/old-certificate.ts";
import { write } from "../system/outages/operator.ts";
import { audited, startCachedWatch, valuesOf } from "./cached-watch.ts";

type Watch = Awaited<ReturnType<typeof startCachedWatch>>;

async function expectFewRequests(cluster: OpenBaoCluster, watch: Watch): Promise<void> {
  for (let quota = 0; quota < 5; quota++) {
    await write(cluster, `sys/mounts/m${quota}`, { type: "kv" });
    await write(cluster, `sys/quotas/rate-limit/q${quota}`, { rate: 1000, path: `m${quota}/` });
  }
  await watch.scrape();
  const { paths } = await audited(await cluster.activeNode(), async () => {
    for (let beat = 0; beat < 40; beat++) {
      expect(valuesOf(await watch.scrape(7000), "quota_rate_limit_requests")).toHaveLength(5);
      expect(valuesOf(await watch.scrape(8000), "collector_success")).not.toContain(0);
    }
  });
  expect(paths.filter((path) => path === "sys/metrics")).toHaveLength(40);
  expect(paths.length / 40).toBeLessThanOrEqual(5);
}

/** Disabling a device is itself audited, so the device's counter stops rising only at the second scrape. */
async function expectDisabledDevice(cluster: OpenBaoCluster, watch: Watch): Promise<void> {
  await cluster.call(await cluster.activeNode(), "DELETE", "sys/audit/file-b");
  await watch.scrape();
  const page = await watch.scrape();
  expect(valuesOf(page, "audit_devices")).toEqual([1]);
  expect(page).not.toMatch(/^sealwatch_problem\{.*audit/mu);
}

/** The member is stopped before its removal, so only autopilot can report the removal. */
async function expectRemovedMember(cluster: OpenBaoCluster, watch: Watch): Promise<void> {
  const leader = await cluster.activeNode();
  const name = cluster.nodes.find((node) => node.name !== leader.name)?.name ?? "";
  await cluster.node(name).kill();
  expect(valuesOf(await watch.scrape(), "raft_voters")).toEqual([3]);
  await write(cluster, "sys/storage/raft/remove-peer", { server_id: name });
  await waitFor("autopilot", async () => {
    const { body } = await cluster.call(leader, "GET", "sys/storage/raft/autopilot/state");
    return JSON.stringify(body).includes(name) ? undefined : true;
  });
  expect(valuesOf(await watch.scrape(), "raft_voters")).toEqual([2]);
}

describeOnBoth(["vault", "openbao", "openssl"], "cached responses and connections", (product) => {
  it("cost two scrapers at most five audited requests in 15 s, and hide no change", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 3 });
    const leader = await cluster.activeNode();
    using relay = await startRelay(leader.address);
    const standbys = cluster.nodes.filter(({ name }) => name !== leader.name);
    await using watch = await startCachedWatch({
      ...cluster,
      nodes: [{ ...leader, address: relay.address }, ...standbys],
    });

    await expectFewRequests(cluster, watch);
    relay.forget("silently");
    expect(valuesOf(await watch.scrape(), "collector_success")).not.toContain(0);
    // OpenBao's devices are in its configuration file.
    if (product === "vault") await expectDisabledDevice(cluster, watch);
    await expectRemovedMember(cluster, watch);

    await showOldCertificate(cluster, leader, -1);
    const page = await watch.scrape();
    expect(page).toMatch(/^sealwatch_problem\{.*certificate-ended/mu);
    expect(valuesOf(page, "node_up")).toEqual([0, 0, 1]);
  }, 300_000);
});
