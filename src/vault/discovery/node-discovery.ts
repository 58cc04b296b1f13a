import { isIPv6 } from "node:net";
import { isDeepStrictEqual } from "node:util";
import { backoffMs } from "../../lib/backoff.ts";
import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import { toFailure, type Failure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";

export type DiscoveredNode = {
  /** The label `vault_node`. A server keeps its name for as long as it is found. */
  readonly name: string;
  /** Its API address: `https://vault-0.vault-internal.vault.svc:8200`. */
  readonly address: string;
  /** The name to expect in its certificate instead of the address's host. */
  readonly serverName?: string;
  /** Only if the source knows it. */
  readonly raftNodeId?: string;
  /** The name of its pod. */
  readonly pod?: string;
  /** Set for a node that should be there and is not found now. */
  readonly missing?: MissingReason;
};

export type MissingReason = {
  /** `discovery finds no pod vault-1 in namespace vault` */
  readonly why: string;
  readonly advice: string;
  /** Its address is a name that still means this node, so it can be queried. Otherwise NO CONNECTION IS MADE. */
  readonly hasAddress: boolean;
  /** Its pod exists, but has terminated or has no address. */
  readonly hasPod?: true;
};

type DiscoveryStatus = {
  /** True until the first success, and after a failure: the nodes are then those of the last success. */
  readonly stale: boolean;
  /** Undefined until the first success. */
  readonly lastSuccessAt: Timestamp | undefined;
};

/** Finds the nodes of one cluster for as long as the program runs. Callers never wait: it always has a result. */
export type NodeDiscovery = {
  readonly kind: "dns" | "raft" | "kubernetes";
  /** In a stable order, and empty until the first success. The array stays the same until the nodes change. */
  readonly nodes: () => readonly DiscoveredNode[];
  readonly status: () => DiscoveryStatus;
  /** A node that is not among `nodes` but may come back under this name, for a run that refers to it meanwhile. */
  readonly recall?: (name: string) => DiscoveredNode | undefined;
  /** Describes a node that was found before, possibly by an earlier process. Raft's own list needs no such help. */
  readonly asMissing?: (name: string) => DiscoveredNode;
  /** Resolves when the first search has ended, which may take as long as a DNS timeout. Never throws. */
  readonly start: () => Promise<void>;
  /** The nodes found so far stay. */
  readonly stop: () => void;
};

export type DiscoveryEnvironment = {
  readonly clock: Clock;
  readonly timers: Timers;
  /** From 0 to 1: jitter, so that many instances do not query at the same moment. */
  readonly chance: () => number;
  readonly logger: Logger;
};

type PollingOptions = {
  readonly kind: NodeDiscovery["kind"];
  /** From the end of one search to the start of the next. */
  readonly refreshMs: () => number;
  /** Must have its own timeout. The signal aborts when the discovery is stopped. */
  readonly poll: (signal: AbortSignal) => Promise<readonly DiscoveredNode[]>;
};

/** For sources that do not announce changes. Runs one search at a time. */
export function createPolledDiscovery(
  { kind, refreshMs, poll }: PollingOptions,
  dependencies: DiscoveryEnvironment,
): NodeDiscovery {
  const held = createNodeCache(dependencies);
  const stopping = new AbortController();
  let cancel = (): void => {};
  const pollAgain = async (): Promise<void> => {
    try {
      const found = await poll(stopping.signal);
      if (!stopping.signal.aborted) held.found(found);
    } catch (error) {
      if (!stopping.signal.aborted) held.failed(toFailure(error));
    }
    if (!stopping.signal.aborted)
      cancel = dependencies.timers.after(withJitter(refreshMs(), dependencies.chance), () => void pollAgain());
  };
  return {
    kind,
    nodes: held.nodes,
    status: held.status,
    start: pollAgain,
    stop: () => {
      stopping.abort();
      cancel();
    },
  };
}

/** Keeps the last nodes found while searches fail, and reports them as stale. */
export type NodeCache = Pick<NodeDiscovery, "nodes" | "status"> & {
  /** `whyNone` is logged when there is no node. */
  readonly found: (nodes: readonly DiscoveredNode[], whyNone?: string) => void;
  readonly failed: (failure: Failure) => void;
};

export function createNodeCache({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }): NodeCache {
  let held: readonly DiscoveredNode[] = [];
  let lastSuccessAt: Timestamp | undefined;
  let lastError: string | undefined;
  let loggedWhyNone: string | undefined;
  return {
    nodes: () => held,
    status: () => ({ stale: lastError !== undefined || lastSuccessAt === undefined, lastSuccessAt }),
    found: (nodes, whyNone) => {
      lastSuccessAt = clock.now();
      if (lastError !== undefined) logger.info("node discovery works again");
      lastError = undefined;
      const why = nodes.every(({ missing }) => missing !== undefined) ? whyNone : undefined;
      if (why !== undefined && why !== loggedWhyNone) logger.warn("no node was found", { why });
      loggedWhyNone = why;
      if (isDeepStrictEqual(nodes, held)) return;
      held = nodes;
      const names = nodes.map(({ name, missing }) => (missing === undefined ? name : `${name} (missing)`));
      logger.info("the discovered nodes have changed", { nodes: names.join(", ") });
    },
    failed: ({ message }) => {
      // The same failure is logged once, and not at every retry.
      if (message !== lastError) logger.warn("cannot discover nodes, keeping the known ones", { why: message });
      lastError = message;
    },
  };
}

const FIRST_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 30_000;

/** Shortens a pause at random by up to half, so that many instances do not query at the same moment. */
export function withJitter(milliseconds: number, chance: () => number): number {
  return milliseconds * (1 - chance() / 2);
}

/** Doubles from 1 s to 30 s, with jitter. `failures` counts from 0. */
export function jitteredBackoffMs(failures: number, chance: () => number): number {
  return withJitter(backoffMs(failures, FIRST_BACKOFF_MS, MAX_BACKOFF_MS), chance);
}

export type ApiPort = { readonly scheme: "http" | "https"; readonly port: number };

export function apiAddress(host: string, { scheme, port }: ApiPort): string {
  return `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

const collator = new Intl.Collator("en", { numeric: true });

/** Sorts numbers by value: `vault-2` comes before `vault-10`. */
export function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return collator.compare(left.name, right.name);
}
