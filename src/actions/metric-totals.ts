import type { NativeSample } from "../diagnosis/reads.ts";
import { FailureError } from "../lib/failure.ts";
import type { VaultNode } from "../vault/cluster.ts";
import { sysMetrics } from "../vault/endpoints/sys-metrics.ts";
import type { CallOptions } from "../vault/transport.ts";
import { pageLines } from "./page-lines.ts";

/** Totals are the samples of a page of metrics by their names, those of one name (other labels) added up. */
export type Totals = ReadonlyMap<string, number>;

/** Quantiles are left out: they say nothing of a window, and are no sum. */
const LINE = /^(?<name>[a-zA-Z_:][\w:]*)(?:\{(?<labels>.*)\})?[ \t]+(?<value>[-+\d.eE]+)(?:[ \t]+\d+)?[ \t]*$/u;
const WANTED = /^(?:vault_|process_resident_memory_bytes)/u;
/** Many times what a server has names for; more are not kept. */
const MAX_NAMES = 20_000;
const REPLICATION = "vault_raft_replication_appendEntries_rpc";

/**
 * Reads a page in Prometheus' text format, holding one number a name. Throws reason `invalid-answer` for a page on which Vault has no
 * sample: somebody else answers, or the telemetry has another prefix.
 */
export async function readTotals(page: AsyncIterable<Uint8Array>, where: string): Promise<Totals> {
  const totals = new Map<string, number>();
  for await (const lines of pageLines(page, () => notVaults(where))) for (const line of lines) add(totals, line);
  if (totals.size === 0) throw notVaults(where);
  return totals;
}

/** Reads a node's metrics as the diagnosis names them. */
export async function readCounters(active: VaultNode, call: CallOptions): Promise<readonly NativeSample[]> {
  const { body } = await active.stream(sysMetrics, call);
  const totals = await readTotals(body, active.name);
  return [...totals].map(([name, value]) => ({ name: name.replace(/^vault_/u, ""), labels: {}, value }));
}

/** The name under which the totals have the leader's round trips to one follower, before `_sum` and `_count`. */
export function replicationTo(raftId: string): string {
  return `${REPLICATION}{${raftId}}`;
}

function add(totals: Map<string, number>, line: string): void {
  if (!WANTED.test(line)) return;
  const { name, labels = "", value = "" } = LINE.exec(line.replace(/\r$/u, ""))?.groups ?? {};
  if (name === undefined || labels.includes('quantile="')) return;
  const number = Number(value);
  if (!Number.isFinite(number)) return;
  for (const key of keysOf(name, labels))
    if (totals.has(key) || totals.size < MAX_NAMES) totals.set(key, (totals.get(key) ?? 0) + number);
}

function keysOf(name: string, labels: string): readonly string[] {
  // The series of a single seal goes on telling an outage that is over.
  if (name === "vault_seal_unreachable_time" && labels.includes("seal_wrapper_name=")) return [];
  const peer = name.startsWith(REPLICATION) ? /peer_id="(?<id>[^"]*)"/u.exec(labels)?.groups?.["id"] : undefined;
  return peer === undefined ? [name] : [name, replicationTo(peer) + name.slice(REPLICATION.length)];
}

function notVaults(where: string): FailureError {
  return new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message: `cannot read the metrics of ${where}: no line of the page is Vault's; check that telemetry.metrics_prefix is "vault" and that no proxy answers`,
  });
}
