import { describe, expect, it } from "@jest/globals";
import { DEFAULT_COLLECTORS } from "../../../src/config/sections/exporter.ts";
import type { Evidence } from "../../../src/features/hardening/point.ts";
import { createHardeningCollector } from "../../../src/features/hardening/collector.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { BUCKET, HARDENED, HOUR } from "./evidence.ts";
import { createManualTime } from "../../runs/runner/manual-time.ts";
import { fakeCluster } from "../../exporter/cluster-fixture.ts";
import { samplesOf } from "../../exporter/scrape.ts";

function start(change: Partial<Evidence> = {}) {
  const time = createManualTime();
  const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "active" }] });
  const fixture = { reads: 0, destinations: [BUCKET] };
  const collector = createHardeningCollector({
    ...time,
    clusters: [cluster],
    interval: 6 * HOUR,
    read: async () => {
      fixture.reads++;
      return await Promise.resolve({ ...HARDENED, ...change });
    },
    destinations: async () => fixture.destinations,
    logger: silentLogger,
  });
  collector.background?.start();
  const states = async () => {
    const ones = (await samplesOf(cluster, collector)).matchAll(/point="(.+)",state="(.+)"\} 1$/gmu);
    return Object.fromEntries([...ones].map(([, point = "", state]) => [point, state]));
  };
  return { time, fixture, states, [Symbol.asyncDispose]: async () => await collector.background?.stop() };
}

describe("the collector hardening", () => {
  it("is off by default, and requests no right to see tokens", () => {
    expect(DEFAULT_COLLECTORS).not.toContain("hardening");
    expect(createHardeningCollector().policy.filter(({ path }) => path.startsWith("auth/"))).toEqual([]);
  });

  it("calls every point unknown until it has read the cluster, a minute after the start", async () => {
    await using started = start({ auditDevices: { value: [] }, rootTokens: { why: "denied" } });
    expect(Object.values(await started.states())).toEqual(Array.from({ length: 11 }, () => "unknown"));

    await started.time.advance(60_000);

    expect(await started.states()).toMatchObject({ tls: "good", "audit-devices": "bad", "root-tokens": "unknown" });
  });

  it("reads once in an interval, but evaluates the backups as they are at the scrape", async () => {
    await using started = start();

    await started.time.advance(6 * HOUR);
    expect(started.fixture.reads).toBe(1);
    expect(await started.states()).toMatchObject({ "snapshots-elsewhere": "bad" });

    await started.time.advance(60_000);
    expect(started.fixture.reads).toBe(2);
  });

  it("tries again after five minutes when the active node reported nothing", async () => {
    const none = { why: "no leader" };
    await using started = start({ auditDevices: none, policies: none, rootTokens: none });

    await started.time.advance(6 * 60_000);

    expect(started.fixture.reads).toBe(2);
  });
});
