import { describe, expect, it } from "@jest/globals";
import { systemClock } from "../../src/app/system.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { startRelay } from "../support/relay.ts";
import { startCachedWatch, UNAUDITED, valuesOf } from "./cached-watch.ts";

const STATE = [
  "auth/token/lookup-self",
  "sys/generate-root/attempt",
  "sys/metrics",
  "sys/storage/raft/autopilot/state",
];

/** After two scrapes. */
async function start(options?: Parameters<typeof startCachedWatch>[1], product: "vault" | "openbao" = "vault") {
  const held = new AsyncDisposableStack();
  const vault = held.use(await startSimulatedCluster({ clock: systemClock, product }));
  const watch = held.use(await startCachedWatch(vault, options));
  const requestsDuring = async (work: () => Promise<unknown>): Promise<readonly string[]> => {
    const from = vault.calls.length;
    await work();
    return vault.calls
      .slice(from)
      .flatMap(({ path }) => (UNAUDITED.includes(path) ? [] : path))
      .toSorted();
  };
  await watch.scrape();
  await watch.scrape();
  return { ...watch, vault, asked: requestsDuring, [Symbol.asyncDispose]: async () => await held.disposeAsync() };
}

describe("audited reads", () => {
  it.each(["off", "active"] as const)(
    "are fresh for a scraper with jitter, and free for those in between, with passthrough %s",
    async (mode) => {
      await using fixture = await start({ passthrough: { mode, include: [], exclude: [] } });
      for (const jitterMs of [-1000, 1000, 0]) {
        expect(await fixture.asked(async () => await fixture.scrape(7000))).toEqual([]);
        fixture.pass(7990 + jitterMs);
        expect(await fixture.asked(fixture.view)).toEqual([]);
        expect(await fixture.asked(async () => await fixture.scrape(10))).toEqual(STATE);
      }
      expect((await fixture.scrape(1)).includes("\nvault_core_active{")).toBe(mode === "active");
    },
  );

  it("are made once for scrapes at the same moment", async () => {
    await using fixture = await start();
    expect(await fixture.asked(async () => await Promise.all([15_000, 0, 0].map(fixture.scrape)))).toEqual(STATE);
  });

  it("are made by a page when no scrape comes, and again by the scrape after it", async () => {
    await using fixture = await start();
    fixture.pass(20_000);
    expect(await fixture.asked(fixture.view)).toEqual(STATE);
    expect(await fixture.asked(fixture.view)).toEqual([]);
    expect(await fixture.asked(async () => await fixture.scrape(1))).toEqual(STATE);
  });

  it("are all made for a gate, which leaves them to the others and does not shift the beat", async () => {
    await using fixture = await start();
    fixture.pass(5000);
    fixture.vault.setLeases({ total: 77, irrevocable: {} });
    expect(await fixture.asked(fixture.gate)).toEqual(
      expect.arrayContaining([...STATE, "sys/audit", "sys/storage/raft/configuration"]),
    );
    expect(valuesOf(await fixture.scrape(0), "leases")).toEqual([77]);
    expect(await fixture.asked(async () => await fixture.scrape(10_000))).toEqual(STATE);
  });

  it.each(["seal", "stop"] as const)("are all made at once after a standby's %s", async (fault) => {
    await using fixture = await start();
    await fixture.vault[fault]("vault-2");
    expect(await fixture.asked(async () => await fixture.scrape(1))).toEqual(
      expect.arrayContaining([...STATE, "sys/key-status"]),
    );
  });

  it.each([
    { when: "with an interval of 0", intervalMs: 0, afterMs: 0 },
    { when: "after the clock was set back", intervalMs: 15_000, afterMs: -3_600_000 },
  ])("are all made $when", async ({ intervalMs, afterMs }) => {
    await using fixture = await start({ intervalMs });
    expect(await fixture.asked(async () => await fixture.scrape(afterMs))).toEqual(
      expect.arrayContaining([...STATE, "sys/key-status"]),
    );
  });

  it.each(["vault", "openbao"] as const)("are at most five in 15 s on %s, with the slow ones", async (product) => {
    await using fixture = await start({}, product);
    const paths = await fixture.asked(async () => {
      for (let beat = 0; beat < 40; beat++) await fixture.scrape();
    });
    // Once for the keyring's metrics, and once on each node to compare the standbys with the leader.
    expect(paths.filter((path) => path === "sys/key-status")).toHaveLength(4);
    expect(paths.length / 40).toBeLessThanOrEqual(5);
  });
});

describe("a cached setting", () => {
  it("is not read again for a node that is reached at another address than it advertises", async () => {
    await using vault = await startSimulatedCluster({ clock: systemClock });
    using relay = await startRelay(vault.nodes[0]?.address ?? "");
    await using watch = await startCachedWatch({
      ...vault,
      nodes: vault.nodes.with(0, { name: "vault-0", raftNodeId: "vault-0", address: relay.address }),
    });
    for (let beat = 0; beat < 3; beat++) await watch.scrape();
    expect(vault.calls.filter(({ path }) => path === "sys/ha-status")).toHaveLength(1);
  });

  it("is read at once when its invalidation key changes", async () => {
    await using fixture = await start();
    fixture.vault.setLeases({ total: 9, irrevocable: { database_1: 4 } });
    expect(valuesOf(await fixture.scrape(), "leases_irrevocable")).toEqual([4]);
  });

  it("is read in each interval while its invalidation key cannot be", async () => {
    await using fixture = await start();
    fixture.vault.failEvery("sys/storage/raft/autopilot/state", "500");
    expect(await fixture.asked(fixture.scrape)).toContain("sys/storage/raft/configuration");
  });

  it("is unknown once it is too old, until it can be read again", async () => {
    await using fixture = await start();
    fixture.vault.failEvery("sys/key-status", "500");
    expect(valuesOf(await fixture.scrape(), "keyring_term")).toHaveLength(1);
    expect(valuesOf(await fixture.scrape(600_000), "keyring_term")).toEqual([]);
    fixture.vault.failEvery("sys/key-status");
    expect(valuesOf(await fixture.scrape(1), "keyring_term")).toHaveLength(1);
  });
});
