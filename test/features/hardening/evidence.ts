import { Cluster } from "../../../src/config/sections/cluster.ts";
import type { Destination, Evidence } from "../../../src/features/hardening/point.ts";
import type { NodeReading } from "../../../src/features/hardening/read-nodes.ts";
import { T0 } from "../../runs/runner/manual-time.ts";

export const HOUR = 3_600_000;

export const NODE: NodeReading = {
  name: "vault-0",
  address: "https://vault-0:8200",
  seal: { value: { type: "awskms", recoverySeal: true, migration: false, initialized: true, storageType: "raft" } },
  settings: { value: { listeners: [{ type: "tcp", address: "[::]:8200", hasTls: true }], locksMemory: false } },
  swapBytes: { value: 0 },
};

export const PASSED = { startedAt: T0, durationMs: 9000, passed: true, snapshot: "a", summary: "", lastPassedAt: T0 };

export const BUCKET: Destination = {
  destination: "s3",
  kind: "bucket",
  intervalMs: HOUR,
  found: { newestAt: T0 - HOUR, broken: [] },
  lastDrill: PASSED,
};

export const POD = {
  metadata: { name: "vault-0", labels: { app: "vault" } },
  spec: { containers: [{ name: "vault", ports: [{ name: "api", containerPort: 8200 }] }] },
};

/** A cluster of which every point is good. */
export const HARDENED: Evidence = {
  config: Cluster.parse({ name: "prod", discovery: { type: "kubernetes", namespace: "vault" } }),
  product: "vault",
  expectedNodes: 1,
  nodes: [NODE],
  auditDevices: {
    value: [
      { path: "file/", type: "file" },
      { path: "siem/", type: "socket" },
    ],
  },
  declaredDevices: [],
  placement: {
    value: {
      voters: ["a", "b", "c"].map((name) => ({ name, host: name, zone: name })),
      isOnKubernetes: true,
      failures: [],
    },
  },
  rootTokens: { value: { listed: 3, read: 3, found: [] } },
  policies: { value: { listed: 1, read: 1, found: [{ name: "default", grants: [] }] } },
  namespaces: { value: [] },
  network: {
    value: { pods: [POD], policies: [{ metadata: { name: "closed" }, spec: { policyTypes: ["Ingress"] } }] },
  },
  destinations: [BUCKET],
  now: T0,
};
