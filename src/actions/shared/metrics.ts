import type { Totals } from "../../diagnosis/latency/measurements.ts";
import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { FailureError } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { sysMetrics } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { readSamples, type PageSample } from "../../vault/telemetry/read-samples.ts";

/** A metric's name and required label values. As in PromQL, an empty value matches an absent label. */
type MetricSelector = { readonly name: string; readonly labels: Readonly<Record<string, string>> };

const LABEL = /(?<!\w)(?<name>[a-zA-Z_]\w*)="(?<value>(?:[^"\\]|\\.)*)"/gu;

/** The values of the selected samples, including NaN and infinities. `vault_` in the name stands for any prefix. */
export async function readMetricSamples(
  page: AsyncIterable<Uint8Array>,
  selector: MetricSelector,
  where: string,
): Promise<readonly number[]> {
  const ending = selector.name.replace(/^vault_/u, "_");
  const samples = await readSamples(page, where, (name) => name.endsWith(ending));
  return samples
    .filter(({ name, defaultName }) => name === selector.name || defaultName === selector.name)
    .filter(({ labels }) => Object.entries(selector.labels).every(([key, wanted]) => (labels[key] ?? "") === wanted))
    .map(({ value }) => value);
}

/** Parses a runbook's `quantile="0.99",cluster="prod"`; undefined if the text is malformed. */
export function parseLabels(text: string): Readonly<Record<string, string>> | undefined {
  const labels = new Map<string, string>();
  const rest = text.replaceAll(LABEL, (...found) => {
    const { name = "", value = "" } = found.at(-1) as Readonly<Record<string, string>>;
    labels.set(name, unescape(value));
    return "";
  });
  return /^[\s,]*$/u.test(rest) ? Object.fromEntries(labels) : undefined;
}

function unescape(value: string): string {
  return value.replaceAll(/\\(.)/gu, (_, escaped: string) => (escaped === "n" ? "\n" : escaped));
}

const WANTED = /^(?:vault_|process_resident_memory_bytes)/u;
const REPLICATION = "vault_raft_replication_appendEntries_rpc";

/** Skips quantiles, which cannot be summed. Throws `invalid-answer` if the page has no sample of Vault's. */
export async function readTotals(page: AsyncIterable<Uint8Array>, where: string): Promise<Totals> {
  const totals = new Map<string, number>();
  for (const sample of await readSamples(page, where, (_name, line) => !line.includes('quantile="')))
    for (const key of keysOf(sample)) totals.set(key, (totals.get(key) ?? 0) + sample.value);
  if (![...totals.keys()].some((name) => name.startsWith("vault_"))) throw notVaultMetricsError(where);
  return totals;
}

/** Reads a node's metrics under the names that the diagnosis uses, without `vault_`. */
export async function readCounters(active: VaultNode, call: CallOptions): Promise<readonly NativeSample[]> {
  const { body } = await active.stream(sysMetrics, call);
  const totals = await readTotals(body, active.name);
  return [...totals].map(([name, value]) => ({ name: name.replace(/^vault_/u, ""), labels: {}, value }));
}

/** The key in `Totals` for the leader's round trips to one follower; append `_sum` or `_count`. */
export function replicationTo(raftId: string): string {
  return `${REPLICATION}{${raftId}}`;
}

function keysOf({ defaultName: name, labels, value }: PageSample): readonly string[] {
  if (!WANTED.test(name) || !Number.isFinite(value)) return [];
  // The series of an individual seal keeps reporting an outage after it has ended.
  if (name === "vault_seal_unreachable_time" && "seal_wrapper_name" in labels) return [];
  const peer = name.startsWith(REPLICATION) ? labels["peer_id"] : undefined;
  return peer === undefined ? [name] : [name, replicationTo(peer) + name.slice(REPLICATION.length)];
}

function notVaultMetricsError(where: string): FailureError {
  return new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message: `cannot read the metrics of ${where}: the page has no metric of Vault's; check that no telemetry prefix_filter hides them and that no proxy answers`,
  });
}
