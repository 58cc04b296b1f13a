import type { NodeProbe } from "../diagnosis/observation/probe-nodes.ts";
import type { Reads } from "../diagnosis/observation/reads.ts";
import type { Timestamp } from "../lib/clock.ts";
import { toFailure, type Failure } from "../lib/failure.ts";
import type { Sample } from "../lib/metrics/family.ts";
import type { PolicyRule } from "../vocabulary/vault-policy.ts";

export { inSeconds, withSamples, withValue, type Sample } from "../lib/metrics/family.ts";

/** The metric names of grapeshot/vault_exporter. Only `compat.ts` uses them, and only if they are turned on. */
type CompatName =
  | `vault_${"up" | "initialized" | "sealed" | "standby" | "info"}`
  | `vault_replication_${"dr" | "performance"}_${"primary" | "secondary"}`;

/** One metric with its samples. Its name ends in its unit. */
export type Family = {
  readonly name: `sealwatch_${string}` | CompatName;
  readonly help: string;
  readonly type: "gauge" | "counter";
  readonly samples: readonly Sample[];
};

/** A family without samples, for the docs and for tests. `labels` are those besides `vault_cluster`. */
export type FamilyDeclaration = Pick<Family, "name" | "help" | "type"> & { readonly labels: readonly string[] };

/**
 * There is one context for each cluster, collector and scrape. A collector gives each of its own calls a share of the
 * deadline (`callBudget`).
 */
export type CollectContext = Reads & {
  /**
   * The token-free probes of all nodes, read once so that the metrics of a scrape do not contradict each other. A node
   * of another cluster counts as unreachable.
   */
  readonly probes: () => Promise<readonly NodeProbe[]>;
  /**
   * Reports a part that could not be read. `sealwatch_collector_success` becomes 0; the returned families are still
   * shown.
   */
  readonly note: (failure: Failure) => void;
};

/** Work that runs on its own schedule from the start of the program, not during a scrape. */
export type BackgroundWork = {
  /** Called again when the configured clusters change; starts only what is not running yet. */
  readonly start: () => void;
  readonly stop: () => Promise<void>;
};

/**
 * Reads one subject of one cluster. A sealed or unreachable node is data, not an error. A collector throws only if it
 * could do nothing at all; then `sealwatch_collector_success` is 0 for it, and the others are not affected.
 */
export type Collector = {
  readonly name: string;
  readonly help: string;
  readonly families: readonly FamilyDeclaration[];
  /** Keeps a feature's collector out of the default list, because it is costly or needs rights of its own. */
  readonly isOptIn?: true;
  /** The Vault policy that it needs; empty if it needs no token. */
  readonly policy: readonly PolicyRule[];
  /** For a collector that stops reading at the deadline: how long it may then take to return what it has. */
  readonly graceMs?: number;
  /** Names of Vault's own metrics, without the prefix, that it wants from `context.native`. */
  readonly native?: readonly string[];
  /**
   * The names of the families that stay true when a single node is probed (`/probe?target=CLUSTER/NODE`). The collector
   * then runs on a cluster of that one node, and its other families are dropped. Only for collectors that need no
   * token.
   */
  readonly perNode?: readonly string[];
  readonly background?: BackgroundWork;
  readonly collect: (context: CollectContext) => Promise<readonly Family[]>;
};

/** One collector's result for one cluster. Even with a failure there may be some families. */
export type CollectorOutcome = {
  readonly cluster: string;
  readonly collector: string;
  readonly families: readonly Family[];
  readonly durationMs: number;
  readonly failure: Failure | undefined;
  /** Why some data is missing that this deployment cannot show. That is not a failure of the collector. */
  readonly outOfSight?: Failure | undefined;
};

export function gauge(name: Family["name"], help: string, labels: readonly string[] = []): FamilyDeclaration {
  return { name, help, type: "gauge", labels };
}

/** The name must end in `_total`. */
export function counter(name: Family["name"], help: string, labels: readonly string[] = []): FamilyDeclaration {
  return { name, help, type: "counter", labels };
}

/**
 * Awaits one part of a collector's work. A failure is noted and returns undefined, so that the other parts are still
 * shown.
 */
export async function awaitOrNoteFailure<T>(
  { note }: Pick<CollectContext, "note">,
  part: Promise<T>,
): Promise<T | undefined> {
  try {
    return await part;
  } catch (error) {
    note(toFailure(error));
    return undefined;
  }
}

/** The active node and what it says without a token. A response is undefined if that call failed. */
type ActiveProbe = Pick<NodeProbe, "node" | "health" | "seal" | "leader">;

/** Throws like `context.active`. */
export async function activeProbe({ active, probes }: Pick<CollectContext, "active" | "probes">): Promise<ActiveProbe> {
  const [node, found] = await Promise.all([active(), probes()]);
  const probe = found.find((each) => each.node.name === node.name);
  return { node, health: probe?.health, seal: probe?.seal, leader: probe?.leader };
}

/** No scrape takes longer, so a larger step back in time means that the clock was set. */
const MAX_SCRAPE_MS = 120_000;

/** Whether a scrape's responses are older than the known ones: concurrent scrapes may end in any order. */
export function wasRequestedBefore(requestedAt: Timestamp, known: Timestamp): boolean {
  return requestedAt < known && known - requestedAt <= MAX_SCRAPE_MS;
}

/** The probes of the nodes and of a configured load balancer, which gets the same series as a node. */
export async function addressProbes({
  probes,
  balancerProbes,
}: Pick<CollectContext, "probes" | "balancerProbes">): Promise<readonly NodeProbe[]> {
  const [nodes, balancers = []] = await Promise.all([probes(), balancerProbes?.()]);
  return [...nodes, ...balancers];
}
