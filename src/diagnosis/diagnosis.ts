import { cacheAge, type Clock, type Timestamp } from "../lib/clock.ts";
import { finishesInTime } from "../lib/deadline.ts";
import { toFailure, type Failure, type FailureReason } from "../lib/failure.ts";
import { ALERT_THRESHOLDS, type AlertThresholds } from "../vocabulary/alert-thresholds.ts";
import { quorum } from "../vocabulary/raft.ts";
import type { PolicyRule } from "../vocabulary/vault-policy.ts";
import { compareVersions, parseVersion } from "../vocabulary/version.ts";
import type { CallOptions } from "../vault/call.ts";
import type { Product } from "../vault/cluster.ts";
import { DR_SECONDARY, isDrSecondary } from "../vault/endpoints/health.ts";
import type { EvidenceReader } from "./audit/read-evidence.ts";
import { callBudget } from "./observation/call-budget.ts";
import { updateCertificates, type SeenCertificates } from "./observation/certificate-changes.ts";
import type { Dated, Fact, FactReads, SlowRead, Reading } from "./facts/fact.ts";
import { FACTS, type FactName } from "./facts/index.ts";
import type { Operations } from "./facts/operations.ts";
import type { Progress } from "./facts/progress.ts";
import { withLeaderStatus } from "./observation/heartbeats.ts";
import { evaluateCluster, type Evaluation, type ClusterMemory } from "./evaluation/evaluate.ts";
import { leaderOf } from "./observation/leader-status.ts";
import { knownNodes } from "./observation/node-history.ts";
import { buildObservation, type Observation } from "./observation/observation.ts";
import type { Problem, ClusterState } from "./evaluation/problem.ts";
import { PROBLEMS } from "./problems/index.ts";
import type { Reads } from "./observation/reads.ts";

/** Keeps the state between two polls, by cluster name. It is loaded while the nodes are being probed. */
export type DiagnosisMemory = {
  readonly load: (cluster: string) => ClusterMemory | undefined | Promise<ClusterMemory | undefined>;
  readonly save: (cluster: string, memory: ClusterMemory) => void;
};

/**
 * Finds what is wrong with clusters. A poll is one round of reading a cluster and evaluating it. A process has one
 * diagnosis, so that all callers add to the same memory.
 */
export type Diagnosis = {
  /** Never throws: what cannot be read is reported as unknown. */
  readonly poll: (reads: Reads) => Promise<Evaluation>;
  /** The thresholds that polls apply to a cluster now. A check applies the same ones to its own reading. */
  readonly thresholds: (cluster: string) => AlertThresholds;
  readonly lastProgress: LastProgress;
  /** The storage, the members and their versions as they were last reported. Makes no request. */
  readonly lastLayout: (
    cluster: string,
  ) => Promise<Pick<ClusterState["last"], "layout" | "members" | "raftHistory" | "nodeHistory">>;
  /** The intentional seals and the upgrade that the last poll found. Makes no request. */
  readonly lastOperations: (cluster: string) => Promise<Operations | undefined>;
  /** Vault or OpenBao, according to the last node that responded. Makes no request. */
  readonly lastProduct: (cluster: string) => Promise<Product>;
  /** The raft index of the last leader that was seen, and when that was. Makes no request. */
  readonly lastServed: (cluster: string) => Promise<Dated<number> | undefined>;
};

/** Each node's raft progress at the last poll, by node name. Makes no request. */
export type LastProgress = (cluster: string) => Promise<Progress["nodes"]>;

const NAMES = Object.keys(FACTS) as readonly FactName[];

/** The policy rules that the token needs to detect every problem. */
export const DIAGNOSIS_POLICY: readonly PolicyRule[] = [
  ...new Map(NAMES.flatMap((name) => FACTS[name].policy.map((rule) => [rule.path, rule] as const))).values(),
];

/** The metrics of Vault's own that the facts need, without their prefix. */
export const DIAGNOSIS_NATIVE: readonly string[] = NAMES.flatMap((name) => (FACTS[name] as Fact<unknown>).native ?? []);

/** A missing permission rarely appears soon, and each retry leaves a denied request in Vault's audit log. */
const RETRY_DENIED_MS = 600_000;

/**
 * If a read is denied, a stored value up to this age is used. A terminal command can thus show what only the server's
 * token may read. A server that nothing scrapes polls after 85 s at the latest.
 */
const MAX_VALUE_AGE_MS = 100_000;

const MAX_POLL_MS = 60_000;

const NEEDS_SECOND_POLL: Failure = {
  reason: "not-found",
  retryable: true,
  message: "cannot check it yet: it takes two readings of the counters; try again in a few seconds",
};

const NO_TIME_LEFT: Failure = {
  reason: "timeout",
  retryable: true,
  message: "cannot read it: the check ran out of time; try again in a few seconds",
};

const DR_SECONDARY_FAILURE: Failure = {
  reason: "refused",
  retryable: false,
  message: `${DR_SECONDARY.why}; ${DR_SECONDARY.advice}`,
};

/** On a disaster recovery secondary these reasons do not mean a missing permission, token or endpoint. */
const REFUSALS: ReadonlySet<FailureReason> = new Set(["refused", "denied", "not-found"]);

export function createDiagnosis(
  memory: DiagnosisMemory = createDiagnosisMemory(),
  problems: readonly Problem[] = PROBLEMS,
  configured: (cluster: string) => Partial<AlertThresholds> | undefined = () => undefined,
): Diagnosis {
  const denials = new Map<string, Denial>();
  const slowReads = createSlowReads();
  const readLogs = createLogReader();
  const thresholds: Diagnosis["thresholds"] = (cluster) => ({ ...ALERT_THRESHOLDS, ...configured(cluster) });
  return {
    thresholds,
    lastProgress: async (cluster) => (await memory.load(cluster))?.last.progress?.value.nodes ?? {},
    lastLayout: async (cluster) => (await memory.load(cluster))?.last ?? {},
    lastOperations: async (cluster) => (await memory.load(cluster))?.last.operations?.value,
    lastProduct: async (cluster) => (await memory.load(cluster))?.last.product?.value ?? "unknown",
    lastServed: async (cluster) => (await memory.load(cluster))?.last.servedIndex,
    poll: async (reads) => {
      const { cluster, clock } = reads;
      const at = clock.now();
      if ((cluster.oneAddress ?? cluster.discovery) !== undefined)
        recallNodes(cluster, await memory.load(cluster.name));
      // After a frozen node, too little time would be left to see a load balancer hang.
      void reads.balancerProbes?.();
      const [probes, before] = await Promise.all([reads.everyProbe(), memory.load(cluster.name)]);
      const view = buildObservation(cluster, probes, at);
      const observation = await withLeaderStatus(reads, view);
      const certificates = updateCertificates(observation, before?.last.certificates?.value);
      const [facts, logs] = await Promise.all([
        readFacts(
          {
            ...reads,
            observation,
            thresholds: thresholds(cluster.name),
            slowly: slowReads(cluster.name, clock),
            foundBefore: before?.since,
            hadOutage: hadOutage(problems, before),
          },
          { before, denials },
        ),
        readLogs(reads, observation, certificates),
        rememberIdentity(reads, view),
      ]);
      const state: ClusterState = {
        ...observation,
        thresholds: thresholds(cluster.name),
        ...logs,
        facts,
        last: {
          ...before?.last,
          ...valuesToRemember(facts),
          ...(logs.audit && { certificates: { value: certificates, at } }),
        },
      };
      const result = evaluateCluster(problems, state, before);
      // Of two concurrent polls, keep the one that began later. A memory far in the future comes from a wrong clock.
      const ahead = ((await memory.load(cluster.name))?.at ?? at) - at;
      if (ahead <= 0 || ahead > MAX_POLL_MS) memory.save(cluster.name, result.memory);
      return result.evaluation;
    },
  };
}

/** Without this, a node that went missing before sealwatch started would not be missed. */
function recallNodes({ oneAddress, expectNodes }: Reads["cluster"], before: ClusterMemory | undefined): void {
  oneAddress?.recall(before?.last.layout?.value.survey);
  expectNodes?.(knownNodes(before?.last));
}

function hadOutage(problems: readonly Problem[], before: ClusterMemory | undefined): boolean {
  const names = Object.keys(before?.since ?? {}).map((key) => key.split(" ")[0]);
  return problems.some(({ name, traits }) => traits?.impact === "outage" && names.includes(name));
}

function createLogReader(): (
  reads: Reads,
  observation: FactReads["observation"],
  certificates: SeenCertificates,
) => Promise<Pick<ClusterState, "logs" | "audit">> {
  let reader: Promise<EvidenceReader> | undefined;
  return async (reads, { at, leaderStatus, nodes }, certificates) => {
    const leader = leaderOf(leaderStatus);
    // These nodes write no audit records. Among standbys, only OpenBao's serve requests.
    const idle = nodes
      .filter(({ name, status }) => name !== leader && (status?.state !== "standby" || status.health?.hasVaultOnlyKeys))
      .map(({ name }) => name);
    const logs = await reads.logs?.(reads.signal);
    if (logs?.audit === undefined) return { logs };
    reader ??= import("./audit/read-evidence.ts").then(({ createEvidenceReader }) => createEvidenceReader());
    const readEvidence = await reader;
    const product = isOtherProduct("vault", { nodes }) ? "openbao" : "vault";
    const version = nodes.find(({ name }) => name === leader)?.status?.version;
    const context = { at, leader, idle, product, version, certificates, serverLogs: logs.nodes } as const;
    return { logs, audit: await readEvidence(reads, logs.audit, context) };
  };
}

/** A memory that lasts only as long as the process. */
export function createDiagnosisMemory(): DiagnosisMemory {
  const memories = new Map<string, ClusterMemory>();
  return { load: (cluster) => memories.get(cluster), save: (cluster, memory) => void memories.set(cluster, memory) };
}

type Denial = { readonly at: Timestamp; readonly unknown: Failure };
type FactHistory = {
  readonly before: ClusterMemory | undefined;
  readonly denials: Map<string, Denial>;
};

/**
 * A fact that is not read in time is unknown. It must not make the other facts fail, because time runs out exactly when
 * a node hangs.
 */
async function readFacts(reads: FactReads, history: FactHistory): Promise<ClusterState["facts"]> {
  const readings = new Map<FactName, Reading<unknown>>(NAMES.map((name) => [name, { unknown: NO_TIME_LEFT }]));
  const pending = NAMES.map(async (name) => readings.set(name, await readFact(name, reads, history)));
  await finishesInTime(Promise.all(pending), { signal: reads.signal });
  return Object.fromEntries(readings) as ClusterState["facts"];
}

async function readFact(name: FactName, reads: FactReads, { before, denials }: FactHistory): Promise<Reading<unknown>> {
  const { at } = reads.observation;
  const key = `${reads.cluster.name}/${name}`;
  const isOptional = (): boolean => (FACTS[name] as Fact<unknown>).isOptional?.(before?.last[name]?.value) === true;
  const denied = (unknown: Failure): Reading<unknown> =>
    recentValue(name, reads.observation, before) ??
    (isOptional() ? { unknown: { ...unknown, message: "not permitted" }, reason: "not-reported" } : { unknown });
  const denial = denials.get(key);
  if (denial !== undefined && at >= denial.at && at - denial.at < RETRY_DENIED_MS) return denied(denial.unknown);
  const fact = FACTS[name] as Fact<unknown>;
  const skipped = whyNotRead(fact, reads);
  if (skipped !== undefined) return skipped;
  try {
    const reading = await takeReading(fact, reads, before?.last[name]);
    denials.delete(key);
    return reading;
  } catch (error) {
    const unknown = toFailure(error);
    if (needsToken(fact) && REFUSALS.has(unknown.reason) && isOnDrSecondary(reads.observation))
      return { unknown: DR_SECONDARY_FAILURE };
    if (unknown.reason !== "denied") return explainOldVersion(fact, reads.observation, unknown) ?? { unknown };
    denials.set(key, { at, unknown });
    return denied(unknown);
  }
}

async function takeReading(
  fact: Fact<unknown>,
  reads: FactReads,
  last: Dated<unknown> | undefined,
): Promise<Reading<unknown>> {
  // The two run in parallel, so that a hanging read of the metrics does not use up the time of the fact's other reads.
  const [value, reusedFrom = Infinity] = await Promise.all([
    fact.read(reads, last),
    fact.comparesCounters && reads.nativeReusedFrom().catch(() => undefined),
  ]);
  const never = fact.whyNever?.(value);
  if (never !== undefined) return { unknown: notRead(never), reason: "not-reported" };
  if (fact.ages === true && last !== undefined && last.value === value) return last;
  const reading = last !== undefined && last.at >= reusedFrom ? last : { value, at: reads.observation.at };
  return fact.isFirst?.(reading.value) === true ? { unknown: NEEDS_SECOND_POLL, first: reading } : reading;
}

function whyNotRead(
  { only, collector, policy }: Fact<unknown>,
  { observation, collectors }: FactReads,
): Reading<never> | undefined {
  if (only !== undefined && isOtherProduct(only, observation))
    return { unknown: notRead(`${only === "vault" ? "OpenBao" : "Vault"} does not report it`), reason: "not-reported" };
  if (collector === undefined || (collectors?.has(collector) ?? policy.length > 0)) return undefined;
  return { unknown: notRead(`collector ${collector} is off`), reason: "collector-off" };
}

function explainOldVersion(
  { since = "" }: Fact<unknown>,
  { nodes }: Observation,
  { reason }: Failure,
): Reading<never> | undefined {
  const { status } = nodes.find((node) => node.status?.state === "active") ?? nodes[0] ?? {};
  const [first, runs] = [parseVersion(since), parseVersion(status?.health?.version ?? "")];
  if (reason !== "not-found" || first === undefined || runs === undefined || compareVersions(runs, first) >= 0)
    return undefined;
  return { unknown: notRead("this version does not report it"), reason: "not-reported" };
}

function needsToken({ policy, collector }: Fact<unknown>): boolean {
  return policy.length > 0 || collector !== undefined;
}

function notRead(message: string): Failure {
  return { reason: "not-found", retryable: false, message };
}

function isOnDrSecondary({ nodes }: Observation): boolean {
  return nodes.some(({ membership, status }) => membership === "ours" && isDrSecondary(status?.health));
}

/** The products are told apart by the keys in their `sys/health`. */
function isOtherProduct(product: "vault" | "openbao", { nodes }: Pick<Observation, "nodes">): boolean {
  const health = nodes.find(({ status }) => status?.health !== undefined)?.status?.health;
  return health !== undefined && health.hasVaultOnlyKeys !== (product === "vault");
}

/** The remembered value, if it is recent and complete, and came from the current leader. */
function recentValue(
  name: FactName,
  observation: FactReads["observation"],
  before: ClusterMemory | undefined,
): Dated<unknown> | undefined {
  const [last, fact] = [before?.last[name], FACTS[name] as Fact<unknown>];
  if (last === undefined || Math.abs(observation.at - last.at) > MAX_VALUE_AGE_MS) return undefined;
  const isComplete = fact.isFirst?.(last.value) !== true && fact.covers?.(last.value, observation) !== false;
  return isComplete && before?.leader !== undefined && before.leader === leaderOf(observation.leaderStatus)
    ? last
    : undefined;
}

function valuesToRemember(facts: ClusterState["facts"]): ClusterState["last"] {
  return Object.fromEntries(
    Object.entries(facts).flatMap(([name, fact]: [string, Reading<unknown>]) => {
      const dated = "unknown" in fact ? fact.first : fact;
      return dated === undefined ? [] : [[name, dated]];
    }),
  );
}

/**
 * Remembers the cluster id once a majority of nodes agree on it. Later, a node that responds alone can then be
 * recognised as belonging to another cluster.
 */
async function rememberIdentity(reads: Reads, { nodes }: Observation): Promise<void> {
  const { cluster } = reads;
  const ours = nodes.filter(({ membership }) => membership === "ours").length;
  try {
    if (ours < quorum(nodes.length) || cluster.knownIdentity() !== undefined) return;
    await cluster.identity(callBudget(reads, 0.4));
  } catch {
    // The next poll retries.
  }
}

/** With a blocked audit device, HashiCorp's Vault responds after 20 s. */
export const SLOW_READ_TIMEOUT_MS = 45_000;

/** An older result says nothing about the present. */
const SLOW_READ_MAX_AGE_MS = 120_000;

type SlowReadResult = { readonly at: Timestamp; readonly reading: Reading<unknown> };
type SlowReadState = { isUnderWay: boolean; ended: SlowReadResult | undefined };

/** At most one slow read per name and cluster is in flight. */
export function createSlowReads(): (cluster: string, clock: Clock) => SlowRead {
  const states = new Map<string, SlowReadState>();
  return (cluster, clock) =>
    <T>(name: string, read: (call: Required<CallOptions>) => Promise<T>) => {
      const key = `${cluster}/${name}`;
      const state = states.get(key) ?? { isUnderWay: false, ended: undefined };
      states.set(key, state);
      if (!state.isUnderWay) void runSlowRead(state, read, clock);
      const { ended } = state;
      return ended === undefined || cacheAge(ended.at, clock.now()) > SLOW_READ_MAX_AGE_MS
        ? undefined
        : (ended.reading as Reading<T>);
    };
}

async function runSlowRead<T>(state: SlowReadState, read: (call: Required<CallOptions>) => Promise<T>, clock: Clock) {
  state.isUnderWay = true;
  const reading = await read({ timeoutMs: SLOW_READ_TIMEOUT_MS, signal: new AbortController().signal }).then(
    (value) => ({ value, at: clock.now() }),
    (error: unknown) => ({ unknown: toFailure(error) }),
  );
  state.ended = { at: clock.now(), reading };
  state.isUnderWay = false;
}
