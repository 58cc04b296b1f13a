import { randomBytes, randomUUID } from "node:crypto";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { ReplicationRole } from "./replication.ts";

/** The whole state of a simulated cluster. Only this folder's functions change it. */
export type SimulatedClusterState = {
  readonly settings: ClusterSettings;
  readonly nodes: readonly NodeState[];
  members: readonly Member[];
  /** Differs from the id in the settings after a node was initialized again or got another cluster's snapshot. */
  clusterId: string;
  /** The active node's name. */
  leader: string | undefined;
  leaderlessSince: Timestamp;
  activeSince: Timestamp;
  term: number;
  index: number;
  kmsAvailable: boolean;
  /** Only a storage that the nodes share can be down. */
  isStorageDown?: boolean;
  /** The role in both DR and performance replication. Only Vault Enterprise reports it. Default: disabled. */
  replication?: ReplicationRole;
  readonly system: SystemState;
  leases: {
    readonly total: number;
    /** Counts by mount accessor. */
    readonly irrevocable: Readonly<Record<string, number>>;
    /** The leases that a list shows; default: none. */
    readonly ids?: readonly string[];
  };
};

export const STORAGES = ["raft", "file", "inmem", "postgresql", "consul"] as const;

export function hasHa(storage: ClusterSettings["storage"]): boolean {
  return storage !== "file" && storage !== "inmem";
}

/** Fixed for the life of a simulated cluster. */
export type ClusterSettings = {
  /** Makes the UUIDs of clusters, attempts and requests in flight; by default at random. */
  readonly newId: () => string;
  /** Which product to imitate where the two differ. */
  readonly product: "openbao" | "vault";
  readonly clusterName: string;
  readonly clusterId: string;
  /** `file` and `inmem` have only one server. On `postgresql` and `consul`, any one node can lead. */
  readonly storage: (typeof STORAGES)[number];
  /** The raft ids that never get a vote. */
  readonly nonVoters: readonly string[];
  readonly sealType: string;
  readonly shares: number;
  readonly threshold: number;
  readonly unsealKeys: readonly string[];
  /** How long the cluster stays without a leader after losing one. */
  readonly electionMs: number;
  /** How long autopilot counts an unreachable server as healthy (`last_contact_threshold`). */
  readonly deadAfterMs: number;
  /** How long a new member has no vote (`server_stabilization_time`). */
  readonly stabilizationMs: number;
  /** After this long without contact to the leader, a Vault standby reports its HA connection as unhealthy. */
  readonly heartbeatMs: number;
  /** How long a node that stepped down does not stand for election. */
  readonly stepDownMs: number;
};

export type NodeState = {
  readonly name: string;
  readonly raftNodeId: string;
  /** The version that runs, or will run at the next start. */
  version: string;
  address: string;
  clusterAddress: string;
  running: boolean;
  /** When its process started. */
  startedAt: Timestamp;
  frozen: boolean;
  initialized: boolean;
  sealed: boolean;
  /** Sealed through the API. Even with auto-unseal it then stays sealed until it is restarted. */
  sealedByHand: boolean;
  removed: boolean;
  /** Cut off from the other nodes: raft goes on without it, but its API is still reachable. */
  severed: boolean;
  /** How far its clock is behind. */
  clockBehindMs: number;
  diskFull: boolean;
  cpuBusy: boolean;
  readonly givenShares: Set<string>;
  nonce: string;
  appliedIndex: number;
  /**
   * The leader that this node last heard from, and when; a restart forgets the time. Undefined for the leader itself,
   * also after it has lost leadership.
   */
  follows: { readonly leader: string; readonly heardAt: Timestamp | undefined } | undefined;
  /** When the leader last heard from it. */
  lastSeenAt: Timestamp;
  healthySince: Timestamp;
  noCandidateUntil: Timestamp;
};

export type Member = { readonly raftNodeId: string; readonly joinedAt: Timestamp };

/** A simulated cluster's keys, quotas and audit devices. */
type SystemState = {
  /** Their paths, such as `file-a/`. All of them are files. */
  auditDevices: readonly string[];
  /** Their mounts, without `auth/` and without a trailing slash. */
  authMethods: readonly string[];
  /** By their path from the root namespace, such as `team/sub/`. The id of a lease in one begins with that path. */
  readonly namespaces: Map<string, NamespaceState>;
  /** Requests that no audit device could write. */
  auditFailures: number;
  /** The devices' option `mode`, if set. */
  auditMode?: string;
  /** Requests written by each device, by its path. Counted only while a device is blocked. */
  readonly auditWrites: Map<string, number>;
  readonly quotas: Map<string, { readonly rate: number; readonly interval: number; readonly path: string }>;
  keyring: { readonly term: number; readonly installedAt: Timestamp; readonly encryptions: number };
  /** What is wrong with the connection `database/config/orders`; default: nothing. */
  database?: (typeof DATABASE_FAULTS)[number];
  /** If set, a PKI secrets engine is mounted at `pki/`. */
  pki?: (typeof PKI_STATES)[number];
  /** How the database behind `database/` responds to Vault's requests; default: it works. */
  backend?: (typeof BACKEND_STATES)[number];
  /** What the audit log shows of one caller; default: sealwatch gets no audit log. */
  caller?: CallerState;
  rootGeneration: Ceremony | undefined;
  rekey: Ceremony | undefined;
  /** The servers' configuration lets key holders make a root token without logging in. */
  isRootGenerationOpen?: boolean;
  readonly startedAt: Timestamp;
  /** Why the cluster is slow. The metrics show the matching load. */
  slowness: Slowness;
};

export type NamespaceState = { state: "unsealed" | "sealed" | "locked"; authMethods: readonly string[] };

export const DATABASE_FAULTS = ["none", "down", "password in url", "user shared", "unverified"] as const;

export const PKI_STATES = ["good", "issuer too short", "crl expired"] as const;

export const BACKEND_STATES = ["works", "refuses", "hangs"] as const;

export const CALLER_STATES = [
  "succeeds",
  "only-others-fail",
  "floods",
  "gave-up",
  "secret-deleted",
  "policy-changed",
  "changed",
  "secret-id-expired",
  "token-expired",
  "lease-ended",
  "request-differs",
  "unknown",
] as const;
export type CallerState = (typeof CALLER_STATES)[number];

/** A key ceremony in progress. */
type Ceremony = { readonly nonce: string; readonly shares: number; readonly threshold: number; progress?: number };

/**
 * What can make a simulated cluster slow: an audit device, the leader's disk, all disks, the network between the nodes,
 * a lease storm, one client, the KMS, memory, or a backend that the server's own metrics do not show.
 */
export const SLOWNESSES = [
  "none",
  "audit",
  "disk",
  "disks",
  "network",
  "leases",
  "client",
  "seal",
  "memory",
  "backend",
] as const;

export type Slowness = (typeof SLOWNESSES)[number];

export function nodeOf(state: SimulatedClusterState, name: string): NodeState {
  const found = state.nodes.find((node) => node.name === name);
  if (found === undefined) throw new Error(`no simulated node is called ${name}`);
  return found;
}

/** Whether a node takes part in raft. */
export function participatesInRaft(state: SimulatedClusterState, node: NodeState): boolean {
  const member = state.members.some(({ raftNodeId }) => raftNodeId === node.raftNodeId);
  return member && node.running && !node.frozen && node.initialized && !node.sealed && !node.severed;
}

/** The leader as a node sees it: standbys keep naming a dead leader until there is a new one. */
export function leaderSeenBy(state: SimulatedClusterState, node: NodeState): NodeState | undefined {
  const name = state.leader === node.name ? node.name : node.follows?.leader;
  return name === undefined ? undefined : nodeOf(state, name);
}

export function isVoter(state: SimulatedClusterState, member: Member, now: Timestamp): boolean {
  return (
    !state.settings.nonVoters.includes(member.raftNodeId) && now - member.joinedAt >= state.settings.stabilizationMs
  );
}

/** A newly initialized cluster has one key, two audit devices, no quota and no ceremony. */
function createSystemState(now: Timestamp): SystemState {
  return {
    auditDevices: ["file-a/", "file-b/"],
    authMethods: ["approle", "token", "userpass"],
    namespaces: new Map(),
    auditFailures: 0,
    auditWrites: new Map(),
    quotas: new Map(),
    keyring: { term: 1, installedAt: now, encryptions: 3 },
    rootGeneration: undefined,
    rekey: undefined,
    startedAt: now,
    slowness: "none",
  };
}

/** See `ClusterSettings` for what the times mean. */
export type SimulationOptions = {
  /** Decides when unreachable servers count as dead and when elections end, and dates the responses. */
  readonly clock: Clock;
  readonly nodes?: number;
  /** Default `vault-0`, `vault-1` …; without names, `nodes` says how many (default 3). */
  readonly names?: readonly string[];
  /** Default `openbao`. */
  readonly product?: "openbao" | "vault";
  readonly version?: string;
  readonly clusterName?: string;
  readonly nonVoters?: readonly string[] | undefined;
  /** Default `raft`. */
  readonly storage?: ClusterSettings["storage"];
  readonly newId?: ClusterSettings["newId"];
  /** `shamir` (default), or any auto-unseal: `awskms`, `transit` … */
  readonly sealType?: string;
  readonly shares?: number;
  readonly threshold?: number;
  readonly electionMs?: number;
  readonly deadAfterMs?: number;
  readonly stabilizationMs?: number;
  readonly heartbeatMs?: number;
  readonly stepDownMs?: number;
};

const DEFAULT_VERSIONS = { openbao: "2.7.2", vault: "1.21.2" } as const;

/** The cluster starts initialized and unsealed. */
export function createState(options: SimulationOptions, now: Timestamp): SimulatedClusterState {
  const count = options.names?.length ?? options.nodes ?? (hasHa(options.storage ?? "raft") ? 3 : 1);
  const names = options.names ?? Array.from({ length: count }, (_, index) => `vault-${index}`);
  const settings = createSettings(options);
  return {
    settings,
    clusterId: settings.clusterId,
    nodes: names.map((name) => createNode({ name, version: versionOf(options) }, now)),
    members: names.map((name) => ({ raftNodeId: name, joinedAt: now - settings.stabilizationMs })),
    leader: undefined,
    leaderlessSince: now - settings.electionMs,
    activeSince: now,
    term: 2,
    index: 40,
    kmsAvailable: true,
    system: createSystemState(now),
    leases: { total: 120, irrevocable: {} },
  };
}

function createSettings(options: SimulationOptions): ClusterSettings {
  const product = options.product ?? "openbao";
  const { shares = 3, newId = randomUUID } = options;
  return {
    product,
    clusterName: options.clusterName ?? "vault-cluster-simulated",
    newId,
    clusterId: newId(),
    storage: options.storage ?? "raft",
    nonVoters: options.nonVoters ?? [],
    sealType: options.sealType ?? "shamir",
    shares,
    threshold: options.threshold ?? Math.min(2, shares),
    unsealKeys: Array.from({ length: shares }, () => randomBytes(33).toString("base64")),
    electionMs: options.electionMs ?? 0,
    deadAfterMs: options.deadAfterMs ?? 10_000,
    stabilizationMs: options.stabilizationMs ?? 0,
    heartbeatMs: options.heartbeatMs ?? 10_000,
    stepDownMs: options.stepDownMs ?? 10_000,
  };
}

function versionOf({ product = "openbao", version = DEFAULT_VERSIONS[product] }: SimulationOptions): string {
  return version;
}

function createNode({ name, version }: Pick<NodeState, "name" | "version">, now: Timestamp): NodeState {
  return {
    name,
    raftNodeId: name,
    version,
    address: "",
    clusterAddress: "",
    running: true,
    startedAt: 1.7e12,
    frozen: false,
    initialized: true,
    sealed: false,
    sealedByHand: false,
    removed: false,
    severed: false,
    clockBehindMs: 0,
    diskFull: false,
    cpuBusy: false,
    givenShares: new Set(),
    nonce: "",
    appliedIndex: 40,
    follows: undefined,
    lastSeenAt: now,
    healthySince: now,
    noCandidateUntil: 0,
  };
}
