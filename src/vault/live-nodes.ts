import { isDeepStrictEqual } from "node:util";
import { sameServer } from "../lib/address.ts";
import { toFailure, type Failure } from "../lib/failure.ts";
import type { VaultTransport } from "./call.ts";
import type { MissingReason } from "./discovery/node-discovery.ts";
import { createVaultNode, type VaultNode } from "./node.ts";

/** What earlier polls have seen: how many nodes the cluster has, and their names, the most recent first. */
export type KnownNodes = { readonly count: number; readonly names: readonly string[] };

/** A configured or discovered node. */
export type NodeAddress = {
  readonly name: string;
  readonly address: string;
  readonly metricsAddress?: string | undefined;
  readonly raftNodeId?: string | undefined;
  readonly serverName?: string | undefined;
  readonly pod?: string | undefined;
  readonly missing?: MissingReason;
};

export type LiveNodesOptions = {
  readonly configured: readonly NodeAddress[];
  readonly discovery:
    | {
        readonly nodes: () => readonly NodeAddress[];
        readonly recall?: (name: string) => NodeAddress | undefined;
        readonly asMissing?: (name: string) => NodeAddress;
      }
    | undefined;
  readonly adapt?: (node: VaultNode) => VaultNode;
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
  readonly expect: (known: KnownNodes | undefined) => void;
  readonly close: () => Promise<void>;
};

type OpenNode = { readonly at: NodeAddress; readonly node: VaultNode; readonly transport: VaultTransport };

/**
 * Configured nodes stay; discovered ones come and go. A discovered node with the name or address of a configured one is
 * that node. A node that goes may finish its running calls; new calls to it fail with `unreachable`.
 */
export function createLiveNodes({
  configured,
  discovery,
  transportFor,
  report,
  adapt = (node) => node,
}: LiveNodesOptions): LiveNodes {
  const open = (at: NodeAddress): OpenNode => {
    const transport = transportFor(at);
    return { at, transport, node: adapt(createVaultNode(transport, at.raftNodeId ?? at.name, at.pod)) };
  };
  const always = configured.map(open);
  const recalled = createRecalledNodes(discovery, open);
  const tryToOpen = withReportedFailures(open, report);
  let seen: readonly NodeAddress[] = [];
  let found: readonly OpenNode[] = [];
  let nodes = always.map(({ node }) => node);
  let most = nodes.length;
  let known: KnownNodes | undefined;

  const update = (all: readonly NodeAddress[]): void => {
    const discovered = withoutKnown(configured, all);
    const wanted = [...discovered, ...missingNodes([...configured, ...discovered], known, discovery)];
    const next = wanted.flatMap((at) => found.find((each) => isDeepStrictEqual(each.at, at)) ?? tryToOpen(at));
    for (const gone of found) if (!next.includes(gone)) void gone.transport.close("idle");
    found = next;
    recalled.forget();
    nodes = [...always, ...found].map(({ node }) => node);
    most = Math.max(most, always.length + wanted.length);
    // A node that could not be opened is retried on the next access.
    if (found.length === wanted.length) seen = all;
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
    expect: (next) => {
      if (discovery?.asMissing === undefined || isDeepStrictEqual(next, known)) return;
      known = next;
      update(discovery.nodes());
    },
    close: async () => {
      await Promise.all([...always, ...found, ...recalled.all()].map(async ({ transport }) => await transport.close()));
    },
  };
}

function withReportedFailures(open: (at: NodeAddress) => OpenNode, report: LiveNodesOptions["report"]) {
  const reported = new Set<string>();
  return (at: NodeAddress): OpenNode[] => {
    try {
      return [open(at)];
    } catch (error) {
      const failure = toFailure(error);
      if (!reported.has(failure.message)) report(failure);
      reported.add(failure.message);
      return [];
    }
  };
}

/** The known nodes that it takes to reach the known count. So a replaced machine's old name is not missed. */
function missingNodes(
  present: readonly NodeAddress[],
  known: KnownNodes | undefined,
  discovery: LiveNodesOptions["discovery"],
): readonly NodeAddress[] {
  const { count = 0, names = [] } = known ?? {};
  return names
    .filter((name) => present.every((node) => node.name !== name))
    .slice(0, Math.max(0, count - present.length))
    .flatMap((name) => discovery?.asMissing?.(name) ?? []);
}

/** Nodes that a caller requested while discovery did not list them. They are forgotten when the list changes. */
function createRecalledNodes(discovery: LiveNodesOptions["discovery"], open: (at: NodeAddress) => OpenNode) {
  const opened = new Map<string, OpenNode>();
  return {
    all: (): readonly OpenNode[] => [...opened.values()],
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
