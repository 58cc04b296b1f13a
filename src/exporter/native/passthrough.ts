import type { Deadline } from "../../diagnosis/observation/call-budget.ts";
import { isUnsealed } from "../../diagnosis/observation/node-state.ts";
import type { NodeProbe } from "../../diagnosis/observation/probe-nodes.ts";
import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { CLIENT_ADDRESS } from "../../vocabulary/client-address.ts";
import { untilAborted } from "../../lib/deadline.ts";
import { FailureError, toFailure, type Failure } from "../../lib/failure.ts";
import { outOfReach } from "../../vocabulary/out-of-reach.ts";
import { setLimit } from "../../lib/running-time.ts";
import { sysMetrics } from "../../vault/endpoints/server.ts";
import type { ClusterReads } from "../cluster-reads.ts";
import { addressProbes, gauge, withSamples, type Family, type FamilyDeclaration, type Sample } from "../collector.ts";
import type { DropReason, PassthroughConfig } from "./family-rules.ts";
import { mergePages } from "./merge-pages.ts";
import { createTally, NodePage, type Tally } from "./node-page.ts";
import type { RulesCache } from "./rules-cache.ts";
import { createNativeCapture, type NativeCapture } from "./samples.ts";
import { statePages } from "./state-pages.ts";

type PassthroughOptions = Deadline & {
  readonly clusters: readonly ClusterReads[];
  readonly config: PassthroughConfig;
  /** The running time since the scrape began. */
  readonly elapsed: () => number;
  readonly rules: RulesCache;
  /** Names, without the prefix, that collectors want from the active nodes' pages. */
  readonly wanted: readonly string[];
  /** Names of our own families that Vault could use too, besides `sealwatch_*`, `process_*` and `nodejs_*`. */
  readonly reserved?: readonly string[];
};

/** Vault's own metrics in one scrape. Each node's page is read once, for our page and for the collectors. */
type Passthrough = {
  /**
   * The merged page in Prometheus' text format 0.0.4, in chunks of whole lines. It can be read once; stopping early
   * aborts every call.
   */
  readonly page: AsyncIterable<Uint8Array>;
  /** One outcome for each node that was queried; complete once the page has ended. */
  readonly outcomes: () => readonly NodeOutcome[];
  /** The wanted samples of a cluster's active node; settles when that node's page has ended. Throws like any call. */
  readonly native: (cluster: string) => Promise<readonly NativeSample[]>;
};

/** Even with a failure, the samples that were read before it may be on the page. */
type NodeOutcome = {
  readonly cluster: string;
  readonly node: string;
  readonly tally: Tally;
  readonly failure: Failure | undefined;
};

/** No node is called until `page` is read. */
export function createPassthrough(options: PassthroughOptions): Passthrough {
  const pages: NodeFetch[] = [];
  const natives = new Map(options.clusters.map(({ cluster }) => [cluster.name, createNative(options.wanted)]));
  return {
    page: readPages(options, pages, natives),
    outcomes: () => pages.map(outcomeOf),
    native: async (cluster) => (await natives.get(cluster)?.done.promise) ?? [],
  };
}

/** The samples that collectors want from one cluster. */
type Native = { readonly capture: NativeCapture; readonly done: PromiseWithResolvers<readonly NativeSample[]> };

function createNative(wanted: readonly string[]): Native {
  const done = Promise.withResolvers<readonly NativeSample[]>();
  // No collector may be awaiting this promise, and its rejection must not go unhandled.
  done.promise.catch(() => undefined);
  return { capture: createNativeCapture(wanted), done };
}

async function* readPages(
  options: PassthroughOptions,
  pages: NodeFetch[],
  natives: ReadonlyMap<string, Native>,
): AsyncGenerator<Uint8Array> {
  const left = new AbortController();
  const signal = AbortSignal.any([options.signal, left.signal]);
  const { config, reserved = [], wanted, rules } = options;
  try {
    const opening = options.clusters.map(async (reads) => {
      const native = natives.get(reads.cluster.name) ?? createNative([]);
      const asked = await fetchNodePages(reads, { ...options, signal }, native.capture);
      const active = asked.find(({ isActive }) => isActive);
      // The collectors need not wait for the other nodes' pages.
      void active?.page?.whenEnded.then(() => settle(native, active));
      if (active?.page === undefined) settle(native, active ?? (await noActiveNode(reads)));
      const served = asked.filter(({ page }) => page !== undefined).map(({ node }) => node);
      return { asked, states: await statePages(reads, served, config.mode) };
    });
    const opened = await Promise.all(opening);
    pages.push(...opened.flatMap(({ asked }) => asked));
    const readable = [...pages.flatMap(({ page }) => page ?? []), ...opened.flatMap(({ states }) => states)];
    yield* mergePages(readable, rules({ config, reserved, wanted }));
  } finally {
    left.abort();
    for (const { page } of pages) void page?.close();
    for (const native of natives.values()) native.done.reject(new FailureError(clientLeft("the active node")));
  }
}

/** Hands the samples to the collectors, unless the active node's page could not be read to its end. */
function settle({ capture, done }: Native, active: NodeFetch): void {
  const { failure } = outcomeOf(active);
  if (failure === undefined) done.resolve(capture.samples);
  else done.reject(new FailureError(failure));
}

/** Has either a page or a failure. A standby of Vault has neither, because it has no page of its own. */
type NodeFetch = {
  readonly cluster: string;
  readonly node: string;
  readonly isActive: boolean;
  readonly page?: NodePage;
  readonly failure?: Failure;
};

function outcomeOf({ cluster, node, page, failure }: NodeFetch): NodeOutcome {
  const broken = page?.ended === false ? clientLeft(node) : page?.failure;
  return { cluster, node, tally: page?.tally ?? createTally(), failure: failure ?? broken };
}

function clientLeft(node: string): Failure {
  const message = `cannot read sys/metrics on ${node} to the end: the client that asked for the metrics disconnected`;
  return { reason: "aborted", retryable: true, message };
}

async function noActiveNode({ cluster: { name: cluster, oneAddress }, active }: ClusterReads): Promise<NodeFetch> {
  const leader = oneAddress?.entry() && (await active().catch(() => undefined));
  if (leader !== undefined) {
    const failure = toFailure(outOfReach(leader.name, sysMetrics.path));
    return { cluster, node: leader.name, isActive: true, failure };
  }
  const message = `cannot read the metrics of the active node of ${cluster}: no node says it is active; first fix the problem that sealwatch status reports`;
  return { cluster, node: "", isActive: true, failure: { reason: "no-leader", retryable: true, message } };
}

/**
 * Queries the nodes of one cluster for their metrics, in parallel. The probes, which carry no token, MUST come first:
 * otherwise a node of another cluster would receive our token, and a frozen node would be waited for twice. Never
 * throws.
 */
async function fetchNodePages(
  reads: ClusterReads,
  options: PassthroughOptions,
  capture: NativeCapture,
): Promise<readonly NodeFetch[]> {
  const { cluster } = reads;
  const [probes, leader] = await Promise.all([addressProbes(reads), reads.active().catch(() => undefined)]);
  const entry = cluster.oneAddress?.entry();
  // The token goes to configured addresses only.
  const all = probes.filter(({ node }) =>
    entry === undefined ? node.name !== CLIENT_ADDRESS : node.name === entry.name,
  );
  const isActive = ({ node, state }: NodeProbe): boolean => {
    if (leader === undefined) return state === "active";
    return entry === undefined ? node.name === leader.name : entry.rotates || state === "active";
  };
  const asked = options.config.mode === "all" ? all : all.filter(isActive);
  const isAlone = asked.length === 1 && options.clusters.length === 1;
  return await Promise.all(
    asked.map(async (probe): Promise<NodeFetch> => {
      const who = { cluster: cluster.name, node: probe.node.name, isActive: isActive(probe) };
      try {
        if (probe.state === "unreachable" && probe.failure !== undefined) throw new FailureError(probe.failure);
        const page = new NodePage({
          ...who,
          body: await openBody(probe, { ...options, isAlone }),
          active: who.isActive,
          unsealed: isUnsealed(probe.state),
          capture: who.isActive ? capture : undefined,
        });
        return { ...who, page };
      } catch (error) {
        const failure = toFailure(error);
        return failure.reason === "standby" ? who : { ...who, failure };
      }
    }),
  );
}

/** The share of a scrape's time for which one node may keep the other nodes' pages waiting. */
const WAIT_SHARE = 0.25;

/**
 * After this share of a scrape's time no node is waited for, so that several slow nodes leave time to send the other
 * nodes' pages.
 */
const WAIT_UNTIL_SHARE = 0.8;

/** A page that is longer than this is cut off at half of the scrape's time, if other nodes' pages need the rest. */
const LONG_BYTES = 2 * 1024 * 1024;

type OpenBodyOptions = PassthroughOptions & { readonly isAlone: boolean };

/**
 * Opens a node's page. Only the time in which we wait for the node counts towards its limit, and not the time in which
 * the node waits for us.
 */
async function openBody({ node }: NodeProbe, options: OpenBodyOptions): Promise<AsyncIterable<Uint8Array>> {
  const { timeoutMs, elapsed, isAlone } = options;
  const longUntil = timeoutMs * (isAlone ? WAIT_UNTIL_SHARE : 0.5);
  const lost = new AbortController();
  const signal = AbortSignal.any([options.signal, lost.signal]);
  let left = timeoutMs * WAIT_SHARE;

  const wait = async <T>(part: Promise<T>): Promise<T> => {
    const startedAt = elapsed();
    const milliseconds = Math.max(0, Math.min(left, timeoutMs * WAIT_UNTIL_SHARE - startedAt));
    const cancelLimit = setLimit(milliseconds, () => lost.abort(new DOMException("out of patience", "TimeoutError")));
    try {
      return await untilAborted(part, signal, `cannot read sys/metrics on ${node.name}`);
    } finally {
      cancelLimit();
      left -= elapsed() - startedAt;
    }
  };

  const { body } = await wait(node.stream(sysMetrics, { signal, timeoutMs }));
  return (async function* chunks() {
    const pieces = body[Symbol.asyncIterator]();
    let bytes = 0;
    try {
      for (let next = await wait(pieces.next()); next.done !== true; next = await wait(pieces.next())) {
        bytes += next.value.length;
        if (bytes > LONG_BYTES && elapsed() > longUntil) throw tooLong(node.name);
        yield next.value;
      }
    } finally {
      // Not awaited: `return()` only settles after the pending read, which may never end.
      void pieces.return?.().catch(() => undefined);
    }
  })();
}

function tooLong(node: string): FailureError {
  const why = "it was still sending after 2 MiB, with too little of the scrape's time left";
  const message = `cannot read sys/metrics on ${node} to the end: ${why}; look for a label that keeps getting new values`;
  return new FailureError({ reason: "too-large", retryable: false, message });
}

const success = gauge(
  "sealwatch_passthrough_success",
  "1 if the node's own metrics are on this page as far as it has any (a standby of Vault has none, and is 1 with no samples), 0 if they could not be read to the end.",
  ["vault_node"],
);
const shownSamples = gauge("sealwatch_passthrough_samples", "Samples of the node's own metrics on this page.", [
  "vault_node",
]);
const droppedSamples = gauge(
  "sealwatch_passthrough_dropped_samples",
  "Samples of the node's own metrics that are not on this page, by reason.",
  ["vault_node", "reason"],
);

/** These report how reading Vault's own metrics went. They are absent if passthrough is off. */
export const PASSTHROUGH_FAMILIES: readonly FamilyDeclaration[] = [success, shownSamples, droppedSamples];

export function passthroughFamilies(outcomes: readonly NodeOutcome[]): readonly Family[] {
  const perNode = (read: (outcome: NodeOutcome) => number): readonly Sample[] =>
    outcomes.map((outcome) => ({ labels: labelsOf(outcome), value: read(outcome) }));
  return [
    withSamples(
      success,
      perNode(({ failure }) => Number(failure === undefined)),
    ),
    withSamples(
      shownSamples,
      perNode(({ tally }) => tally.samples),
    ),
    withSamples(droppedSamples, outcomes.flatMap(droppedBy)),
  ];
}

/** Lists only the reasons that dropped something. The others would give each node as many as ten zeros. */
function droppedBy(outcome: NodeOutcome): readonly Sample[] {
  const reasons = Object.entries(outcome.tally.dropped) as [DropReason, number][];
  return reasons.flatMap(([reason, value]) =>
    value === 0 ? [] : [{ labels: { ...labelsOf(outcome), reason }, value }],
  );
}

function labelsOf({ cluster, node }: NodeOutcome): Record<string, string> {
  return { vault_cluster: cluster, vault_node: node };
}
