import { cacheAge } from "../../lib/clock.ts";
import type { ClusterClients } from "../../vault/cluster.ts";
import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import type { Dated, FactReads } from "../../diagnosis/facts/fact.ts";
import { createRotationSchedule } from "./schedule.ts";
import { prefixesOf } from "./secret-prefix.ts";
import { createSecretTrees, readEntry, type SecretTree } from "./secret-tree.ts";
import { createTreeSync } from "./stored-trees.ts";
import { summarizeTree, type PrefixSummary } from "./summary.ts";

type Watch = {
  readonly trees: readonly SecretTree[];
  readonly readDue: ReturnType<typeof createRotationSchedule>;
  readonly sync: ReturnType<typeof createTreeSync>;
};

const MAX_ENTRIES = 20_000;
const DEADLINE_SHARE = 0.25;

/** No request starts later than this into a poll, so a slow cluster gets fewer requests. */
const READING_MS = 500;

const MAX_SUMMARY_AGE_MS = 600_000;

/**
 * The trees are kept in memory for as long as their configuration exists. They are not part of the fact's value,
 * because that value is stored at every poll.
 */
const watches = new WeakMap<ClusterClients, Watch>();

/** Most polls make no request. */
export async function readAges(
  clients: ClusterClients,
  reads: FactReads,
  before: Dated<readonly PrefixSummary[]> | undefined,
): Promise<readonly PrefixSummary[]> {
  const { cluster, clock, observation, signal, records, isFresh = false } = reads;
  const { trees, readDue, sync } = watchOf(cluster.name, clients);
  const { at } = observation;
  const clusterId = cluster.knownIdentity()?.clusterId;
  // A poll never waits for the store.
  if (records !== undefined && clusterId !== undefined) void sync({ records, clusterId, at });
  const context = { node: await reads.active(), call: callBudget(reads, DEADLINE_SHARE), at };
  const lastStart = Math.min(clock.now() + READING_MS, at + reads.timeoutMs - context.call.timeoutMs);
  await readDue({
    at,
    isFresh,
    hasTime: () => !signal.aborted && clock.now() < lastStart,
    spare: () => cluster.requestBudget?.spare() ?? Infinity,
    read: async (tree, entry) => await readEntry(tree, entry, context),
  });
  return trees.map((tree) => orStored(tree, summarizeTree(tree, at), before?.value ?? []));
}

function watchOf(cluster: string, clients: ClusterClients): Watch {
  const known = watches.get(clients);
  if (known !== undefined) return known;
  const trees = createSecretTrees(prefixesOf(clients.settings), MAX_ENTRIES);
  const watch = { trees, readDue: createRotationSchedule(trees), sync: createTreeSync(cluster, trees) };
  watches.set(clients, watch);
  return watch;
}

/**
 * During its first walk, a command or a restarted server uses the summary that the server has recently stored, if that
 * summary is more complete.
 */
function orStored({ mount, entries }: SecretTree, own: PrefixSummary, stored: readonly PrefixSummary[]): PrefixSummary {
  if (own.gap?.kind !== "pending" || [mount, ...entries.values()].every(({ clearUntil }) => clearUntil > 0)) return own;
  const same = stored.find(({ prefix, maxAgeMs }) => prefix === own.prefix && maxAgeMs === own.maxAgeMs);
  if (same === undefined || same.overdue < own.overdue) return own;
  const isFurther = same.gap?.kind === "pending" && same.overdue + same.current > own.overdue + own.current;
  if (same.gap !== undefined && !isFurther) return own;
  return cacheAge(same.at, own.at) < MAX_SUMMARY_AGE_MS ? same : own;
}
