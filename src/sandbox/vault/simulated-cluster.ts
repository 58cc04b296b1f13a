import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Clock } from "../../lib/clock.ts";
import { handleRequest } from "./handle-request.ts";
import { setNamespace } from "./namespaces.ts";
import { createFaults, createNodeServer, type Faults, type NodeServer } from "./node-server.ts";
import { takeRootTokenStep, type RootTokenStep } from "./root-token.ts";
import {
  createState,
  nodeOf,
  type SimulatedClusterState,
  type NamespaceState,
  type NodeState,
  type SimulationOptions,
  type Slowness,
} from "./state.ts";
import { createTokenAccess, type Logins, type TokenAccess } from "./token-access.ts";
import {
  giveShare,
  initializeAnew,
  joinMember,
  restoreSnapshot,
  sealNode,
  settle,
  startSealed,
  unsealWithKms,
} from "./transitions.ts";

/** HTTP servers on loopback that behave like a Vault cluster, and break on request. */
export type SimulatedCluster = AsyncDisposable &
  Controls & {
    readonly nodes: readonly { readonly name: string; readonly address: string; readonly raftNodeId: string }[];
    readonly clusterId: string;
    readonly clusterName: string;
    readonly rootToken: string;
    readonly unsealKeys: readonly string[];
    /** Every request so far, oldest first. */
    readonly calls: readonly SimulatedCall[];
    readonly failNext: Faults["failNext"];
    readonly failEvery: Faults["failEvery"];
    /** Registers a token with exactly these rules, plus Vault's `default` policy. */
    readonly policy: TokenAccess["grant"];
    /** Creates, seals, locks or opens a namespace, such as `team/sub`. */
    readonly setNamespace: (name: string, to: NamespaceState["state"]) => void;
    /** The leases that have not been revoked. */
    readonly leases: () => SimulatedClusterState["leases"];
    readonly logins: Logins;
    readonly makeRootToken: (step: RootTokenStep) => void;
    readonly close: () => Promise<void>;
  };

/** What an operator, a machine or a KMS can do to a simulated cluster. An unknown node name throws. */
type Controls = {
  /** The active node's name; undefined if there is no leader. */
  readonly leader: () => string | undefined;
  readonly seal: (name: string) => void;
  readonly unsealShare: (name: string, share: string) => void;
  /** Gives as many correct shares as needed. Does nothing to an unsealed node. */
  readonly unseal: (name: string) => void;
  /** Stops the process: connections are refused. */
  readonly stop: (name: string) => Promise<void>;
  /** Starts it again: sealed, unless a KMS unseals it. */
  readonly start: (name: string) => Promise<void>;
  /** Like SIGSTOP: connections are accepted, but get no response. */
  readonly freeze: (name: string) => void;
  readonly thaw: (name: string) => void;
  /** Cuts a node off from the others, or reconnects it. Its API stays reachable. */
  readonly sever: (name: string, isSevered: boolean) => void;
  /** Empties a stopped node's data directory: it comes back uninitialized. */
  readonly removeData: (name: string) => void;
  /** For an upgrade: the version of the next start. */
  readonly setVersion: (name: string, version: string) => void;
  /** Initializes an empty node as an unsealed cluster of its own, with a new identity. */
  readonly initialize: (name: string) => void;
  /**
   * Restores a snapshot of this or another cluster. The node is then sealed with that cluster's keys, and is the only
   * member.
   */
  readonly restore: (name: string, from: "own" | "other") => void;
  readonly rejoin: (name: string) => void;
  readonly setLatency: (milliseconds: number) => void;
  readonly setStorage: (available: boolean) => void;
  readonly setKms: (available: boolean) => void;
  /** Makes the metrics show slow requests, or resets them. Requests really hang only in runbook tests. */
  readonly setSlowness: (slowness: Slowness) => void;
  /** Mounts `pki/`, or changes its dates. */
  readonly setPki: (pki: NonNullable<SimulatedClusterState["system"]["pki"]>) => void;
  readonly setLeases: (leases: SimulatedClusterState["leases"]) => void;
};

/** A request that a simulated node received, without its token and body. */
type SimulatedCall = { readonly method: string; readonly path: string; readonly node: string };

/** A running simulation: the state, the servers that respond from it, and what delays them. */
export type Simulation = {
  readonly state: SimulatedClusterState;
  readonly clock: Clock;
  readonly access: TokenAccess;
  readonly faults: Faults;
  readonly calls: SimulatedCall[];
  readonly servers: Map<string, NodeServer>;
  readonly thawed: Map<string, PromiseWithResolvers<void>>;
  latencyMs: number;
};

/** The cluster starts initialized, unsealed and with a leader, on free loopback ports. */
export async function startSimulatedCluster(options: SimulationOptions): Promise<SimulatedCluster> {
  const { clock } = options;
  const rootToken = `s.${randomBytes(18).toString("hex")}`;
  const state = createState(options, clock.now());
  const simulation: Simulation = {
    state,
    clock,
    access: createTokenAccess(rootToken),
    faults: createFaults(),
    calls: [],
    servers: new Map(),
    thawed: new Map(),
    latencyMs: 0,
  };
  for (const node of state.nodes) await openNode(simulation, node);
  settle(state, clock.now());
  const close = async (): Promise<void> => {
    for (const { resolve } of simulation.thawed.values()) resolve();
    await Promise.all([...simulation.servers.values()].map(async (server) => await server.close()));
  };
  return {
    nodes: state.nodes.map(({ name, address, raftNodeId }) => ({ name, address, raftNodeId })),
    clusterId: state.settings.clusterId,
    clusterName: state.settings.clusterName,
    rootToken,
    unsealKeys: state.settings.unsealKeys,
    calls: simulation.calls,
    ...createControls(simulation),
    policy: simulation.access.grant,
    setNamespace: (name, to) => setNamespace(state, name, to),
    leases: () => state.leases,
    logins: simulation.access.logins,
    makeRootToken: (step) => takeRootTokenStep(state, simulation.access, step),
    failNext: simulation.faults.failNext,
    failEvery: simulation.faults.failEvery,
    close,
    [Symbol.asyncDispose]: close,
  };
}

async function openNode(simulation: Simulation, node: NodeState): Promise<void> {
  const { state, access, faults, calls, clock } = simulation;
  const server = createNodeServer({
    faults,
    note: ({ method, path }) => calls.push({ method, path, node: node.name }),
    held: async () => {
      if (simulation.latencyMs > 0) await delay(simulation.latencyMs, undefined, { ref: false });
      await simulation.thawed.get(node.name)?.promise;
    },
    handle: (request) => {
      const now = clock.now();
      settle(state, now);
      access.logins.expire(now);
      const response = handleRequest(request.method, request.path, { ...request, state, node, access, now });
      settle(state, now);
      return response;
    },
  });
  simulation.servers.set(node.name, server);
  await server.listen();
  node.address = `http://127.0.0.1:${server.port()}`;
  node.clusterAddress = `127.0.0.1:${server.port() + 1}`;
}

/** Each control settles the cluster before its change (to record contacts so far) and after it (to elect a leader). */
export function createControls(simulation: Simulation): Controls {
  return { ...nodeControls(simulation), ...clusterControls(simulation) };
}

type ClusterControl = "leader" | "setLatency" | "setStorage" | "setKms" | "setLeases" | "setSlowness" | "setPki";

function nodeControls(simulation: Simulation): Omit<Controls, ClusterControl> {
  const { state } = simulation;
  const change = (name: string, act: (node: NodeState) => void): void => changeNode(simulation, name, act);
  return {
    seal: (name) => change(name, sealNode),
    unsealShare: (name, share) => change(name, (node) => void giveShare(state, node, share)),
    unseal: (name) =>
      change(name, (node) => {
        for (const share of state.settings.unsealKeys.slice(0, state.settings.threshold)) giveShare(state, node, share);
      }),
    stop: async (name) => {
      change(name, (node) => {
        node.running = false;
      });
      await simulation.servers.get(name)?.close();
      thaw(simulation, name);
    },
    start: async (name) => {
      await simulation.servers.get(name)?.listen();
      change(name, (node) => {
        node.running = true;
        node.startedAt = simulation.clock.now();
        startSealed(state, node);
      });
    },
    freeze: (name) => {
      simulation.thawed.set(name, Promise.withResolvers());
      change(name, (node) => {
        node.frozen = true;
      });
    },
    thaw: (name) => thaw(simulation, name),
    sever: (name, isSevered) => change(name, (node) => void (node.severed = isSevered)),
    removeData: (name) => change(name, emptyNode),
    setVersion: (name, version) =>
      change(name, (node) => {
        node.version = version;
      }),
    initialize: (name) => change(name, (node) => initializeAnew(state, node, simulation.clock.now())),
    restore: (name, from) => change(name, (node) => restoreSnapshot(state, node, from)),
    rejoin: (name) => change(name, (node) => joinMember(state, node, simulation.clock.now())),
  };
}

function clusterControls(simulation: Simulation): Pick<Controls, ClusterControl> {
  const { state } = simulation;
  return {
    leader: () => {
      settle(state, simulation.clock.now());
      return state.leader;
    },
    setLatency: (milliseconds) => {
      simulation.latencyMs = milliseconds;
    },
    setStorage: (available) => {
      state.isStorageDown = !available;
      settle(state, simulation.clock.now());
    },
    setKms: (available) => {
      state.kmsAvailable = available;
      for (const { name } of state.nodes) changeNode(simulation, name, (node) => unsealWithKms(state, node));
    },
    setSlowness: (slowness) => {
      state.system.slowness = slowness;
    },
    setPki: (pki) => {
      state.system.pki = pki;
    },
    setLeases: (leases) => {
      state.leases = leases;
    },
  };
}

function changeNode({ state, clock }: Simulation, name: string, act: (node: NodeState) => void): void {
  settle(state, clock.now());
  act(nodeOf(state, name));
  settle(state, clock.now());
}

function thaw(simulation: Simulation, name: string): void {
  changeNode(simulation, name, (node) => {
    node.frozen = false;
  });
  simulation.thawed.get(name)?.resolve();
  simulation.thawed.delete(name);
}

function emptyNode(node: NodeState): void {
  if (node.running) throw new Error(`${node.name} runs: stop it before its data is removed`);
  node.initialized = false;
  node.sealed = true;
  node.removed = false;
  node.follows = undefined;
  node.appliedIndex = 0;
}
