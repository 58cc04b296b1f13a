/*
 * Sharing reads between scrapes must not delay any critical problem. The baseline is release 934bb50c, which read
 * everything at every scrape.
 */
import { describe, expect, it } from "@jest/globals";
import { FACTS } from "../../src/diagnosis/facts/index.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import { createReads } from "../../src/exporter/cluster-reads.ts";
import { license } from "../../src/exporter/collectors/license.ts";
import { startSimulatedCluster, type SimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { createResponseCache } from "../../src/vault/response-cache.ts";
import { readRules, SUBJECTS } from "../system/alerts/read-alerts.ts";
import { fakeCluster } from "./cluster-fixture.ts";
import { INTERVAL_MS, startCachedWatch } from "./cached-watch.ts";
import { recorded } from "./system-responses.ts";

async function start(product: "vault" | "openbao") {
  const held = new AsyncDisposableStack();
  let now = Date.now();
  const vault = held.use(await startSimulatedCluster({ clock: { now: () => now }, product, sealType: "awskms" }));
  const [cached, unshared] = [
    held.use(await startCachedWatch(vault)),
    held.use(await startCachedWatch(vault, { intervalMs: 0 })),
  ];
  const pass = (milliseconds: number): void => {
    now += milliseconds;
    for (const watch of [cached, unshared]) watch.pass(milliseconds);
  };
  return { vault, paced: cached, unshared, pass, [Symbol.asyncDispose]: async () => await held.disposeAsync() };
}

const criticalOf = (page: string): readonly string[] =>
  [...page.matchAll(/^sealwatch_problem\{.*problem="([^"]+)".*severity="critical"/gmu)].map(([, name = ""]) => name);

async function removeStandby(vault: SimulatedCluster): Promise<void> {
  const response = await fetch(`${vault.nodes[0]?.address}/v1/sys/storage/raft/remove-peer`, {
    method: "PUT",
    headers: { "x-vault-token": vault.rootToken },
    body: JSON.stringify({ server_id: "vault-2" }),
  });
  expect(response.ok).toBe(true);
}

type Fault = (vault: SimulatedCluster) => Promise<void> | void;

describe("a critical problem", () => {
  it.each<[string, "vault" | "openbao", Fault]>([
    ["sealed-node", "vault", (vault) => vault.seal("vault-2")],
    ["quorum-at-risk", "vault", async (vault) => await vault.stop("vault-2")],
    ["no-audit-device-writes", "vault", (vault) => vault.failEvery("auth/token/lookup-self", "500")],
    ["key-service-away", "vault", (vault) => vault.setKms(false)],
    ["key-service-away", "openbao", (vault) => vault.setKms(false)],
    ["too-few-voters", "vault", removeStandby],
    ["stale-node", "openbao", removeStandby],
  ])(
    "%s on %s shows at the same scrape as unshared, and to a second scraper one later",
    async (name, product, fault) => {
      await using fixture = await start(product);
      const { vault, paced: cached, unshared, pass } = fixture;
      const scrapeAll = async () => {
        const [first, fresh] = await Promise.all([cached.scrape(0), unshared.scrape(0)]);
        return { first: criticalOf(first), fresh: criticalOf(fresh) };
      };
      await scrapeAll();
      pass(INTERVAL_MS);
      let seen = await scrapeAll();
      expect(seen.fresh).toEqual([]);

      // The fault comes just after a read, which is the worst case for the delay.
      await fault(vault);
      for (let beat = 0; beat < 5; beat++) {
        pass(13_000);
        expect(criticalOf(await cached.scrape(0))).toEqual(expect.arrayContaining([...seen.fresh]));
        pass(INTERVAL_MS - 13_000);
        seen = await scrapeAll();
        expect(seen.first).toEqual(expect.arrayContaining([...seen.fresh]));
      }
      expect(seen.fresh).toContain(name);
    },
  );

  it.each(["vault", "openbao"] as const)("rests on no slow read of %s but raft's members", async (product) => {
    await using fixture = await start(product);
    const pathsOf = async (): Promise<ReadonlySet<string>> => {
      const from = fixture.vault.calls.length;
      await fixture.paced.scrape();
      return new Set(fixture.vault.calls.slice(from).map(({ path }) => path));
    };
    const [all, , steady] = [await pathsOf(), await pathsOf(), await pathsOf()];
    const needed = PROBLEMS.filter(({ severity }) => severity === "critical")
      .flatMap(({ needs }) => needs)
      .flatMap((fact) => FACTS[fact].policy.filter(({ isOptional }) => isOptional !== true).map(({ path }) => path));

    expect([...all.difference(steady).intersection(new Set(needed))]).toEqual(["sys/storage/raft/configuration"]);
  });
});

it("a new licence is read at the next scrape", async () => {
  const health = recorded("vault-enterprise-health");
  const responseCache = createResponseCache(() => INTERVAL_MS);
  const readsAt = async (now: number, expiry: string): Promise<number> => {
    const cluster = fakeCluster({
      nodes: [{ name: "vault-0", state: "active", health: { hasVaultOnlyKeys: true, enterprise: true } }],
      answers: { "sys/health": { ...health, license: { expiry_time: expiry } } },
    });
    const limits = { clock: { now: () => now }, signal: new AbortController().signal, timeoutMs: 9000 };
    const reads = createReads({ ...cluster, responseCache }, { ...limits, native: [], reader: "scrape" });
    await license.collect({ ...reads, note: () => {} });
    return cluster.calls.filter(({ path }) => path === "sys/license/status").length;
  };

  expect(await readsAt(0, "2030-01-01T00:00:00Z")).toBe(1);
  expect(await readsAt(15_000, "2030-01-01T00:00:00Z")).toBe(0);
  expect(await readsAt(30_000, "2027-01-01T00:00:00Z")).toBe(1);
});

/** The paging alerts of 934bb50c, by their `for` in seconds. */
const RELEASED = {
  30: "VaultCertificateEnded VaultLeaderHangs VaultLeaderWritesNothing VaultNodeServesOldSecrets",
  60:
    "VaultClusterChanged VaultClusterSealed VaultClusterUnreachable VaultForeignNode VaultKmsKeyDisabled " +
    "VaultKmsKeyPendingDeletion VaultNoActiveNode VaultNodeSealed VaultSeveralClusters VaultStandbyLacksKey " +
    "VaultTakeoverHangs VaultTwoLeaders",
  90: "VaultTakeoversFail",
  120: "VaultAuditBlocked VaultKmsUnavailable VaultQuorumAtRisk",
  300: "SealwatchDown SealwatchRunUnknown VaultCertificateEndsInHours VaultDiskFull VaultLicenseTerminates",
  900: "VaultTooFewVoters",
};

it("no paging alert waits longer than in 934bb50c", async () => {
  const rules = (await Promise.all(SUBJECTS.map(readRules))).flat();
  const secondsOf = (name: string): number => {
    const rule = rules.find(({ alert, labels }) => alert === name && labels["severity"] === "critical");
    const [whole, minutes = 0, seconds = 0] = /^(?:(\d+)m)?(?:(\d+)s)?$/u.exec(rule?.for ?? "none") ?? [];
    return whole === undefined ? Infinity : 60 * Number(minutes) + Number(seconds);
  };
  const later = Object.entries(RELEASED).flatMap(([seconds, names]) =>
    names.split(" ").filter((name) => secondsOf(name) > Number(seconds)),
  );
  expect(later).toEqual([]);
});
