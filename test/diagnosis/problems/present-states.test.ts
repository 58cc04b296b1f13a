import { expect, it } from "@jest/globals";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { createReads } from "../../../src/exporter/cluster-reads.ts";
import { createCollectors } from "../../../src/exporter/registry.ts";
import { collect } from "../../../src/exporter/scrape.ts";
import type { KeyReport } from "../../../src/vocabulary/key-report.ts";
import { DAY_MS } from "../../../src/vocabulary/alert-thresholds.ts";
import { fakeCluster } from "../../exporter/cluster-fixture.ts";
import { evaluateSketch, NOW, buildClusterState } from "../cluster-state.ts";

const LIMITS = { clock: { now: () => NOW }, signal: new AbortController().signal, timeoutMs: 5000 };
const inDays = (days: number): number => NOW + days * DAY_MS;
const key = (differs: Partial<KeyReport>) =>
  ({ name: "unseal", condition: "enabled", says: "", ...differs }) as KeyReport;
const keys = (differs: Partial<KeyReport>) => ({ kmsKeys: { keys: [key(differs)] } });
const machine = (differs: object) => ({ machines: { machines: [{ node: "vault-0", disks: [], ...differs }] } });
const disk = (used: number, unit = 1) =>
  machine({ disks: [{ path: "/", used: used * unit, free: (100 - used) * unit }] });
const memory = (availableBytes: number) => machine({ memory: { totalBytes: 100, availableBytes } });
const secondary = (differs: object) => ({
  replication: [
    { name: "dr", mode: "secondary", state: "stream-wals", connectionState: "ready", primaries: [], ...differs },
  ],
});
const primary = (connectedSecondaries: number) => ({
  replication: [{ name: "dr", mode: "primary", primaries: [], knownSecondaries: 2, connectedSecondaries }],
});
const namesIn = (facts: object): readonly string[] => evaluateSketch({ facts }).problems.map(({ name }) => name);

it.each<[string, object, object]>([
  ["kms-key-disabled", keys({ condition: "disabled" }), keys({})],
  ["kms-key-disabled", keys({ condition: "missing" }), keys({ condition: "denied" })],
  ["kms-key-pending-deletion", keys({ condition: "pending-deletion" }), keys({})],
  ["kms-key-expires", keys({ expiresAt: inDays(29) }), keys({ expiresAt: inDays(30) })],
  ["disk-low", disk(86), disk(85)],
  ["disk-full", disk(96), disk(95)],
  ["disk-full", disk(96, 2 ** 31), disk(96, 2 ** 32)],
  ["memory-low", memory(9), memory(10)],
  ["license-expires", { license: { expiresAt: inDays(29) } }, { license: { expiresAt: inDays(30) } }],
  ["license-terminates", { license: { terminatesAt: inDays(2) } }, { license: { terminatesAt: inDays(3) } }],
  ["license-terminates", { license: { isTerminated: true } }, { license: {} }],
  ["replication-broken", secondary({ connectionState: "transient_failure" }), secondary({})],
  ["replication-broken", secondary({ state: "idle" }), secondary({ state: "merkle-sync" })],
  [
    "replication-broken",
    secondary({ connectionState: undefined, primaries: [{ isConnected: false }] }),
    secondary({ connectionState: undefined, primaries: [{ isConnected: false }, { isConnected: true }] }),
  ],
  ["replication-broken", primary(1), primary(2)],
  ["replication-lagging", secondary({ state: "merkle-sync" }), secondary({})],
  ["seal-backend-fails", { failingSeals: ["hsm"] }, { failingSeals: [] }],
  ["keyring-old", { keyringSince: inDays(-366) }, { keyringSince: inDays(-365) }],
  ["many-leases", { leaseCount: 50_001 }, { leaseCount: 50_000 }],
  ["irrevocable-leases", { irrevocable: [1] }, { irrevocable: [] }],
  ["lease-quota-near", { leaseQuotas: [{ held: 91, limit: 100 }] }, { leaseQuotas: [{ held: 90, limit: 100 }] }],
])("finds %s beyond its limit only", (name, beyond, within) => {
  expect(namesIn(beyond)).toEqual([name]);
  expect(namesIn(within)).not.toContain(name);
});

it("takes a configured threshold", () => {
  const state = { ...buildClusterState({ facts: { leaseCount: 60_000 } }), thresholds: { leases: 100_000 } };
  expect(evaluateCluster(PROBLEMS, state, undefined).evaluation.problems).toEqual([]);
});

it("takes an unreadable key for unknown, and never for repaired", async () => {
  const diagnosis = createDiagnosis(
    undefined,
    PROBLEMS.filter(({ name }) => name === "kms-key-disabled"),
  );
  const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "sealed" }] });
  const state = async (condition: KeyReport["condition"]) =>
    await diagnosis.poll({
      ...createReads(cluster, { ...LIMITS, native: [] }),
      keys: async () => [key({ condition })],
    });

  await state("disabled");
  expect(await state("unreachable")).toMatchObject({ problems: [{ forbids: [{ remedy: "restart" }] }] });
  expect(await state("enabled")).toMatchObject({ problems: [], unknown: [] });
  expect(await state("unreachable")).toMatchObject({ problems: [], unknown: [{ name: "kms-key-disabled" }] });
});

it("makes no request for these beyond the collectors' own", async () => {
  const shared = ["host", "keyring", "leases", "license", "replication"];
  const requests = async (enabled: readonly string[]): Promise<readonly string[]> => {
    const cluster = fakeCluster({
      nodes: [{ name: "vault-0", state: "active", health: { hasVaultOnlyKeys: true, enterprise: true } }],
    });
    await collect({ ...LIMITS, clusters: [cluster], collectors: createCollectors({ backups: [], enabled }) });
    return cluster.calls
      .map(({ path }) => path)
      .filter((path) => /host-info|key-status|leases|license|replication/u.test(path))
      .toSorted();
  };

  expect((await requests(shared)).length).toBeGreaterThanOrEqual(4);
  expect(await requests([...shared, "problems"])).toEqual(await requests(shared));
  expect(await requests(["problems"])).toEqual([]);
});
