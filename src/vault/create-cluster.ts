import { isDeepStrictEqual } from "node:util";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { sameServer } from "../lib/address.ts";
import type { Clock, Timers } from "../lib/clock.ts";
import { FailureError, toFailure, type Failure } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import { suggestion } from "../lib/nearest.ts";
import { findActiveNode } from "./active-node.ts";
import type { CallOptions, VaultTransport } from "./call.ts";
import type { IdentityMemory, Product, VaultCluster } from "./cluster.ts";
import { readClusterIdentity } from "./cluster-identity.ts";
import { createClusterTokens, type ClusterTokens, type LoginDependencies } from "./cluster-tokens.ts";
import type { Missing, NodeDiscovery } from "./discovery/node-discovery.ts";
import { createOperator } from "./minting/operator.ts";
import { createMissingTransport } from "./missing-node.ts";
import { createVaultNode, type VaultNode } from "./node.ts";
import { observeTransport, type ObserveCall } from "./observe-transport.ts";
import { respectRateLimits } from "./rate-limits.ts";
import { createVaultTransport } from "./transport.ts";

export type ClusterAddress = Pick<
  ClusterConfig,
  "name" | "product" | "clusterId" | "namespace" | "nodes" | "tls" | "token" | "auth" | "operatorToken" | "operator"
> &
  Partial<Pick<ClusterConfig, "expectedNodes">>;

export type ClusterDependencies = {
  readonly identityMemory: IdentityMemory;
  /** Where `{ env }` tokens are looked up; empty by default. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Without it, a cluster that is configured with `auth` has no token. */
  readonly login?: LoginDependencies;
  /** Finds nodes besides the configured ones. The caller starts and stops it. */
  readonly discovery?: VaultCluster["discovery"] | undefined;
  /** Called once for each reason why a discovered node cannot be used. */
  readonly report?: (failure: Failure) => void;
  readonly transportFor?: (node: NodeAddress) => VaultTransport;
  readonly observe?: ObserveCall;
  /** With it, reads are slowed down after a rate limit has refused one. */
  readonly time?: { readonly clock: Clock; readonly timers: Timers };
};

/** Opens no connection yet. */
export function createVaultCluster(config: ClusterAddress, dependencies: ClusterDependencies): VaultCluster {
  const reach = {
    login: dependencies.login,
    transports: () => live.transports(),
    clusterId: () => config.clusterId ?? dependencies.identityMemory.load(config.name)?.clusterId,
  };
  const tokens = createClusterTokens(config, { env: dependencies.env ?? {}, ...reach });
  const transportFor = dependencies.transportFor ?? transportsOf(config, tokens, dependencies.login?.logger);
  const { discovery, observe, time, report = () => {} } = dependencies;
  const open = (node: NodeAddress): VaultTransport => {
    const { missing } = node;
    if (missing?.hasAddress === false)
      return createMissingTransport({ ...node, missing }, () => discovery?.status().stale === true);
    const transport = transportFor(node);
    const observed = observe === undefined ? transport : observeTransport(transport, observe);
    return time === undefined ? observed : respectRateLimits(observed, time);
  };
  const live = createLiveNodes({ configured: config.nodes, discovery, report, transportFor: open });
  const question = () => ({
    cluster: config.name,
    nodes: live.current(),
    configuredId: config.clusterId,
    memory: dependencies.identityMemory,
  });
  let product: Product = config.product === "auto" ? "unknown" : config.product;
  const cluster: VaultCluster = {
    name: config.name,
    namespace: config.namespace,
    get nodes() {
      return live.current();
    },
    get expectedNodes() {
      return config.expectedNodes ?? live.most();
    },
    ...(discovery === undefined ? {} : { discovery }),
    node: (name) => live.named(name) ?? noSuchNode(config.name, live.current(), name),
    activeNode: async (options) =>
      await findActiveNode(config.name, live.current(), { ...options, knownIdentity: cluster.knownIdentity }),
    identity: async (options) => await readClusterIdentity(question(), options),
    knownIdentity: () =>
      config.clusterId === undefined
        ? dependencies.identityMemory.load(config.name)
        : { clusterId: config.clusterId, clusterName: "", isPinned: true },
    product: async (options) => {
      if (product === "unknown") product = await detectProduct(live.current(), options);
      return product;
    },
    operator: createOperator(config, { ...reach, cluster: () => cluster }),
    ...(tokens.stats === undefined ? {} : { authStats: tokens.stats }),
    close: async () => {
      await tokens.close();
      await live.close();
    },
  };
  return cluster;
}

function transportsOf(
  config: ClusterAddress,
  tokens: ClusterTokens,
  logger: Logger | undefined,
): (node: NodeAddress) => VaultTransport {
  return (node) =>
    createVaultTransport({
      node,
      tls: { ...config.tls, serverName: node.serverName ?? config.tls.serverName },
      tokens,
      logger,
      namespace: config.namespace,
    });
}

function noSuchNode(cluster: string, nodes: readonly VaultNode[], name: string): never {
  const known = nodes.map((node) => node.name);
  throw new FailureError({
    reason: "not-found",
    retryable: false,
    message: `cannot find node ${name} in ${cluster}: no node has this name${suggestion(name, known)}`,
  });
}

/** Goes by the keys of the first `sys/health` that answers. */
export async function detectProduct(nodes: readonly VaultNode[], options: CallOptions = {}): Promise<Product> {
  try {
    const health = await Promise.any(nodes.map(async (node) => await node.health(options)));
    return health.hasVaultOnlyKeys ? "vault" : "openbao";
  } catch {
    return "unknown";
  }
}

/** A configured or discovered node. */
export type NodeAddress = {
  readonly name: string;
  readonly address: string;
  readonly raftNodeId?: string | undefined;
  readonly serverName?: string | undefined;
  readonly pod?: string | undefined;
  readonly missing?: Missing;
};

type LiveNodesOptions = {
  readonly configured: readonly NodeAddress[];
  readonly discovery: Pick<NodeDiscovery, "nodes" | "recall"> | undefined;
  readonly transportFor: (node: NodeAddress) => VaultTransport;
  /** Called once for each reason why a discovered node cannot be used. */
  readonly report: (failure: Failure) => void;
};

type LiveNodes = {
  /** The configured nodes, then the discovered ones. The array stays the same until they change. */
  readonly current: () => readonly VaultNode[];
  /** One of them, or one that discovery recalls. */
  readonly named: (name: string) => VaultNode | undefined;
  readonly transports: () => readonly VaultTransport[];
  /** The highest number of nodes seen at one time. */
  readonly most: () => number;
  readonly close: () => Promise<void>;
};

type Open = { readonly at: NodeAddress; readonly node: VaultNode; readonly transport: VaultTransport };

/**
 * Configured nodes stay; discovered ones come and go. A discovered node with the name or address of a configured one is
 * that node. A node that goes may finish its running calls; new calls to it fail with `unreachable`.
 */
function createLiveNodes({ configured, discovery, transportFor, report }: LiveNodesOptions): LiveNodes {
  const open = (at: NodeAddress): Open => {
    const transport = transportFor(at);
    return { at, transport, node: createVaultNode(transport, at.raftNodeId ?? at.name, at.pod) };
  };
  const always = configured.map(open);
  const recalled = createRecalledNodes(discovery, open);
  const reported = new Set<string>();
  let seen: readonly NodeAddress[] = [];
  let found: readonly Open[] = [];
  let nodes = always.map(({ node }) => node);
  let most = nodes.length;

  const update = (all: readonly NodeAddress[]): void => {
    const wanted = withoutKnown(configured, all);
    const next = wanted.flatMap((at) => found.find((each) => isDeepStrictEqual(each.at, at)) ?? tryToOpen(at));
    for (const gone of found) if (!next.includes(gone)) void gone.transport.close("idle");
    found = next;
    recalled.forget();
    nodes = [...always, ...found].map(({ node }) => node);
    most = Math.max(most, always.length + wanted.length);
    // A node that could not be opened is retried on the next access.
    if (found.length === wanted.length) seen = all;
  };
  const tryToOpen = (at: NodeAddress): Open[] => {
    try {
      return [open(at)];
    } catch (error) {
      const failure = toFailure(error);
      if (!reported.has(failure.message)) report(failure);
      reported.add(failure.message);
      return [];
    }
  };
  const current = (): readonly VaultNode[] => {
    const all = discovery?.nodes() ?? seen;
    if (all !== seen) update(all);
    return nodes;
  };
  return {
    current,
    named: (name) => current().find((node) => node.name === name) ?? recalled.named(name),
    transports: () => {
      current();
      return [...always, ...found, ...recalled.all()].map(({ transport }) => transport);
    },
    most: () => {
      current();
      return most;
    },
    close: async () => {
      await Promise.all([...always, ...found, ...recalled.all()].map(async ({ transport }) => await transport.close()));
    },
  };
}

/** Nodes that a caller asked for while discovery did not list them. They are forgotten when the list changes. */
function createRecalledNodes(discovery: LiveNodesOptions["discovery"], open: (at: NodeAddress) => Open) {
  const opened = new Map<string, Open>();
  return {
    all: (): readonly Open[] => [...opened.values()],
    named: (name: string): VaultNode | undefined => {
      const at = opened.has(name) ? undefined : discovery?.recall?.(name);
      if (at !== undefined) opened.set(name, open(at));
      return opened.get(name)?.node;
    },
    forget: (): void => {
      for (const { transport } of opened.values()) void transport.close("idle");
      opened.clear();
    },
  };
}

/** Of two nodes with the same name or address, the first counts. */
function withoutKnown(configured: readonly NodeAddress[], all: readonly NodeAddress[]): readonly NodeAddress[] {
  const known = [...configured];
  for (const at of all) if (!known.some((other) => isSame(at, other))) known.push(at);
  return known.slice(configured.length);
}

function isSame(left: NodeAddress, right: NodeAddress): boolean {
  return left.name === right.name || sameServer(left.address, right.address);
}
