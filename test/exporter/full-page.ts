import { withSources } from "../../src/app/open-diagnosis.ts";
import { createDiagnosis } from "../../src/diagnosis/diagnosis.ts";
import type { RecordedRun } from "../../src/diagnosis/advice/recorded-run.ts";
import type { Collector } from "../../src/exporter/collector.ts";
import { createCollectors } from "../../src/exporter/registry.ts";
import { createHardeningCollector } from "../../src/features/hardening/collector.ts";
import { createKmsKeyCollector } from "../../src/features/kms-keys/collector.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { listedWatch, provenWatch, reportingWatch } from "../backup/fake-watch.ts";
import { HARDENED } from "../features/hardening/evidence.ts";
import { DOOMED, fakeKeyWatch, DENIED, FORBIDDEN } from "../features/kms-keys/fake-watch.ts";
import { createManualTime } from "../runs/runner/manual-time.ts";
import { autopilotServer, autopilotState, fakeCluster, NOW, raftServer, type FakeCluster } from "./cluster-fixture.ts";
import { clusterWith } from "./lease-walk/watched-cluster.ts";
import { NATIVE_METRICS, recorded } from "./system-responses.ts";

/** Clusters in enough different states that every metric family has a sample. */
export type FullFixture = {
  readonly clusters: readonly FakeCluster[];
  readonly collectors: readonly Collector[];
  readonly stop: () => Promise<void>;
};

/** Has what only Vault Enterprise has, and a KMS. */
const ENTERPRISE = {
  name: "vault-0",
  state: "active" as const,
  health: {
    hasVaultOnlyKeys: true,
    enterprise: true,
    version: "2.0.4+ent",
    performanceStandby: false,
    removedFromCluster: false,
    haConnectionHealthy: true,
  },
  seal: { type: "awskms", recoverySeal: true },
};

/** Leases that a walk counts, and some that lie deeper than it goes. */
const LEASES = { "database/creds/app/": 5, "auth/userpass/login/alice/": 3 };
const TOO_DEEP = { "database/one/two/three/four/five/": 1 };

/** Creates the fixture, with two walks of leases done on two clusters, of which one could be counted completely. */
export async function createFullFixture(): Promise<FullFixture> {
  const time = createManualTime();
  const walked = [
    { ...clusterWith(LEASES), name: "walked" },
    { ...clusterWith(TOO_DEEP), name: "deep" },
  ];
  const clusters = [
    fakeCluster({
      name: "prod",
      nodes: [
        { name: "vault-0", state: "active" },
        { name: "vault-1", state: "standby" },
        { name: "vault-2", state: "sealed" },
        { name: "vault-3", state: "uninitialized" },
        { name: "vault-4", state: "unreachable" },
      ],
      irrevocable: { auth_userpass_1a2b: 2 },
    }),
    {
      ...fakeCluster({
        name: "found",
        nodes: [{ name: "vault-0", state: "active" }],
        discovery: {
          kind: "dns" as const,
          nodes: () => [],
          status: () => ({ stale: false, lastSuccessAt: NOW }),
        },
      }),
      authStats: () => ({ logins: 1, loginFailures: 0, renewals: 2, renewalFailures: 0 }),
    },
    fakeCluster({ name: "enterprise", nodes: [ENTERPRISE], metrics: NATIVE_METRICS }),
    fakeCluster({
      name: "secondary",
      nodes: [ENTERPRISE],
      answers: { "sys/replication/status": recorded("vault-enterprise-replication-secondary") },
    }),
    fakeCluster({
      name: "growing",
      nodes: [{ name: "vault-0", state: "active" }],
      configuration: {
        index: 7,
        servers: [raftServer("vault-0", { leader: true }), raftServer("new", { voter: false })],
      },
      autopilot: autopilotState([
        autopilotServer("vault-0", { status: "leader" }),
        autopilotServer("new", { status: "non-voter" }),
      ]),
    }),
    fakeCluster({
      name: "tenants",
      nodes: [{ name: "vault-0", state: "active" }],
      answers: { "sys/namespaces?list=true": { data: { keys: ["team/"] } } },
    }),
    ...walked,
  ];
  const settings = { interval: 60_000, requestsPerSecond: 100, maxRequests: 1000, maxDepth: 4, maxLatency: 3 };
  const leaseWalk = { ...time, clusters: walked, settings, lock: createMemoryStore().timedLock };
  const kmsKeys = [fakeKeyWatch(DOOMED), fakeKeyWatch(FORBIDDEN, "next"), fakeKeyWatch(DENIED, "other", "enterprise")];
  const hardening = {
    ...time,
    clusters,
    interval: 60_000,
    read: async () => await Promise.resolve(HARDENED),
    destinations: async () => HARDENED.destinations,
    logger: silentLogger,
  };
  const collectors = createCollectors({
    backups: [listedWatch(NOW), provenWatch(NOW), reportingWatch({ lastSuccess: NOW }, NOW)],
    leaseWalk,
    opened: [createKmsKeyCollector(async () => kmsKeys), createHardeningCollector(hardening)],
    diagnosis: withSources(createDiagnosis(), () => ({ runs: async () => [UPGRADE] })),
  });
  const working = collectors.filter(({ name }) => name === "lease-walk" || name === "hardening");
  for (const { background } of working) background?.start();
  await time.advance(200_000);
  return {
    clusters,
    collectors,
    stop: async () => {
      await Promise.all(working.map(async ({ background }) => await background?.stop()));
    },
  };
}

const UPGRADE: RecordedRun = {
  id: "run-1",
  startedBy: "alice",
  startedAt: NOW,
  outcome: "",
  procedures: [{ procedure: "upgrade", at: NOW }],
  calls: [],
};
