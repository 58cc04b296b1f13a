import { callBudget } from "../diagnosis/observation/call-budget.ts";
import type { NodeProbe } from "../diagnosis/observation/probe-nodes.ts";
import type { NativeSample, Reads } from "../diagnosis/observation/reads.ts";
import type { Timestamp } from "../lib/clock.ts";
import { toFailure } from "../lib/failure.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { InvalidationKey } from "../vault/endpoint.ts";
import { healthLicense } from "../vault/endpoints/enterprise.ts";
import { fitsAny } from "./native/family-rules.ts";

/** A fingerprint of each node's token-free status, which is stable while nothing happens. */
export function signalsOf({ oneAddress }: VaultCluster, probes: readonly NodeProbe[]): ReadonlyMap<string, string> {
  const entry = oneAddress?.entry();
  const signalOf = ({ node, state, health, seal, leader }: NodeProbe): unknown => {
    const ofCluster = [health?.clusterId, seal?.sealed, leader?.leaderClusterAddress];
    if (entry?.rotates === true && entry.name === node.name) return ofCluster;
    return [ofCluster, node.address, state, health?.version, health?.removedFromCluster, leader?.activeTime];
  };
  return new Map(probes.map((probe) => [probe.node.name, JSON.stringify(signalOf(probe))]));
}

const DEADLINE_SHARE = 0.4;

/**
 * The current value of an invalidation key, taken from what the poll reads anyway. `names` are the metrics that
 * `native` returns. Undefined if the value is unavailable. Throws only `timeout`.
 */
export async function readInvalidationKey(
  invalidationKey: InvalidationKey,
  reads: Reads,
  names: readonly string[],
): Promise<string | undefined> {
  try {
    if (invalidationKey === "members") {
      const { servers } = await (await reads.active()).autopilotState(callBudget(reads, DEADLINE_SHARE));
      return inOrder(servers.map(({ id, address, status }) => [id, address, status]));
    }
    if (invalidationKey === "license")
      return JSON.stringify(await (await reads.active()).read(healthLicense, callBudget(reads, DEADLINE_SHARE)));
    if (!names.includes(invalidationKey.metric)) return undefined;
    const fits = fitsAny([invalidationKey.metric]);
    const samples = (await reads.native()).filter(({ name }) => fits(name));
    if (invalidationKey.by === "growth") return await growingSeries(invalidationKey.metric, samples, reads);
    return inOrder(samples.map(({ value }) => value));
  } catch (error) {
    if (toFailure(error).reason === "timeout") throw error;
    return undefined;
  }
}

type Growth = { readonly at: Timestamp; readonly values: ReadonlyMap<string, number>; readonly growing: string };

/** Keyed by a cluster's response cache, and then by metric. */
const growths = new WeakMap<object, Map<string, Growth>>();

async function growingSeries(metric: string, samples: readonly NativeSample[], reads: Reads): Promise<string> {
  const reusedFrom = await reads.nativeReusedFrom();
  const owner = reads.cluster.responseCache ?? reads.cluster;
  const known = growths.get(owner) ?? new Map<string, Growth>();
  const before = known.get(metric);
  if (before !== undefined && before.at >= (reusedFrom ?? Infinity)) return before.growing;
  const values = new Map(samples.map(({ name, labels, value }) => [name + JSON.stringify(labels), value]));
  const growing = inOrder([...values.keys()].filter((series) => values.get(series) !== before?.values.get(series)));
  growths.set(owner, known.set(metric, { at: reads.clock.now(), values, growing }));
  return growing;
}

function inOrder(parts: readonly unknown[]): string {
  return parts.map(String).toSorted().join(" ");
}
