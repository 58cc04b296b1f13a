import { describe, expect, it } from "@jest/globals";
import { systemClock } from "../../src/app/system.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import type { SimulationOptions } from "../../src/sandbox/vault/state.ts";
import { createRaftDiscovery } from "../../src/vault/discovery/raft.ts";
import { createManualFixture } from "../vault/discovery/fixture.ts";
import { startCachedWatch, UNAUDITED } from "./cached-watch.ts";

const BEATS = 40;

async function start(simulation: Partial<SimulationOptions>, addresses: number) {
  const held = new AsyncDisposableStack();
  const vault = held.use(await startSimulatedCluster({ clock: systemClock, ...simulation }));
  const watch = held.use(await startCachedWatch({ ...vault, nodes: vault.nodes.slice(0, addresses) }));
  const audited = async (work: () => Promise<unknown>): Promise<readonly string[]> => {
    const from = vault.calls.length;
    await work();
    return vault.calls.slice(from).flatMap(({ path }) => (UNAUDITED.includes(path) ? [] : path));
  };
  return { ...watch, vault, audited, [Symbol.asyncDispose]: async () => await held.disposeAsync() };
}

async function startAtOneAddress(simulation: Partial<SimulationOptions>) {
  const fixture = await start(simulation, 1);
  const watchFor = async (beats: number): Promise<void> => {
    for (let beat = 0; beat < beats; beat++) {
      if (beat % 2 === 0) await fixture.cluster.oneAddress?.refresh();
      await fixture.scrape();
    }
  };
  await watchFor(8);
  return { ...fixture, watchFor };
}

describe("with one address", () => {
  it.each([
    { product: "openbao", storage: "raft" },
    { product: "openbao", storage: "postgresql" },
  ] as const)("$product on $storage gets at most five audited requests in 15 s", async (simulation) => {
    await using fixture = await startAtOneAddress(simulation);
    const paths = await fixture.audited(async () => await fixture.watchFor(BEATS));
    expect(fixture.cluster.nodes).toHaveLength(3);
    expect(paths.length / BEATS).toBeLessThanOrEqual(5);
  });

  it("the nodes are listed at every iteration while one is unavailable, or nothing polls", async () => {
    await using fixture = await startAtOneAddress({ product: "vault" });
    const lists = async (): Promise<boolean> =>
      (await fixture.audited(async () => await fixture.cluster.oneAddress?.refresh())).includes("sys/ha-status");
    expect(await lists()).toBe(false);
    fixture.pass(20_000);
    expect(await lists()).toBe(true);
    await fixture.watchFor(6);
    expect(await lists()).toBe(false);
    fixture.vault.seal("vault-2");
    await fixture.scrape();
    expect([await lists(), await lists(), await lists()]).toEqual([true, true, true]);
  });
});

describe("raft discovery", () => {
  it("takes the members from the scrapes within 5 s, and queries by itself without them", async () => {
    await using fixture = await start({ product: "vault" }, 3);
    const { fixture: around, time } = createManualFixture();
    const question = { scheme: "http", port: 8200, refresh: 30_000, configured: [] } as const;
    const discovery = createRaftDiscovery({ ...question, cluster: () => fixture.cluster }, around);
    await fixture.scrape();
    await fixture.scrape();
    expect(await fixture.audited(discovery.start)).toEqual([]);
    expect(discovery.nodes()).toHaveLength(3);

    await fixture.cluster.node("vault-0").change({
      method: "PUT",
      path: "sys/storage/raft/remove-peer",
      body: { server_id: "vault-2" },
    });
    await fixture.scrape();
    expect(await fixture.audited(async () => await time.advance(5000))).toEqual([]);
    expect(discovery.nodes()).toHaveLength(2);

    fixture.pass(20_000);
    expect(await fixture.audited(discovery.start)).toEqual(["sys/storage/raft/configuration"]);
    discovery.stop();
  });
});
