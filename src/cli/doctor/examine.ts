import type { PollCluster } from "../../actions/services.ts";
import { peekedRecords, peekLastDrills } from "../../app/backup-proofs.ts";
import { listVerified } from "../../app/list-backups.ts";
import type { LastDrill } from "../../backup/last-drill.ts";
import type { VerifiedListing } from "../../backup/verified-listing.ts";
import type { Backup } from "../../config/sections/backup/backup.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import type { StoreConfig } from "../../config/sections/store.ts";
import type { Evaluation } from "../../diagnosis/evaluation/evaluate.ts";
import { hasConfirmedLeader, viewOf } from "../../diagnosis/observation/leader-status.ts";
import { isUnsealed } from "../../diagnosis/observation/node-state.ts";
import { maskForeignNodes } from "../../diagnosis/observation/observation.ts";
import { probeNodes, type NodeProbe } from "../../diagnosis/observation/probe-nodes.ts";
import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import type { Collector } from "../../exporter/collector.ts";
import { nativeSamples } from "../../exporter/native/samples.ts";
import { afterLimit, type Clock, type Timers, type Timestamp } from "../../lib/clock.ts";
import { untilAborted } from "../../lib/deadline.ts";
import { toFailure, type Failure } from "../../lib/failure.ts";
import { newProbeMark } from "../../vocabulary/probe-mark.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { OperatorEnd, Product, VaultCluster } from "../../vault/cluster.ts";
import { isDrSecondary } from "../../vault/endpoints/health.ts";
import { LIST_NAMESPACES, listNamespaces, supportsNamespaces } from "../../vault/endpoints/namespaces.ts";
import type { RaftConfiguration } from "../../vault/endpoints/raft.ts";
import { sysConfigState, type ServerSettings } from "../../vault/endpoints/server.ts";
import { ownCapabilities, tokenLookupSelf, type OwnToken } from "../../vault/endpoints/tokens.ts";
import { missingCapabilities, readHeldCapabilities, type HeldCapabilities } from "../../vault/held-capabilities.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { Env } from "../settings.ts";

export type Outcome<T> = { readonly value: T } | { readonly failure: Failure };

export type NodeExam = {
  readonly probe: NodeProbe;
  /** Vault's own metrics, read without and with our token; undefined if they were not requested. */
  readonly openMetrics: Outcome<readonly NativeSample[]> | undefined;
  readonly tokenMetrics: Outcome<readonly NativeSample[]> | undefined;
};

/** The read token, as the active node reports it. */
export type TokenExam = {
  readonly token: Outcome<OwnToken>;
  readonly capabilities: Outcome<HeldCapabilities>;
  readonly raft: Outcome<RaftConfiguration>;
  /** The value is undefined if the token may not read the server's settings. No collector needs them. */
  readonly settings: Outcome<ServerSettings | undefined>;
  /** The namespaces directly below the cluster's, if the token may list them. */
  readonly namespaces?: readonly string[] | undefined;
};

/** The result of minting a token for an action and revoking it unused. */
export type OperatorTrial = { readonly action: string; readonly end: Outcome<OperatorEnd> };

export type BackupExam = {
  readonly config: Backup;
  readonly listing: Outcome<VerifiedListing>;
  readonly lastDrill?: LastDrill;
};

/** Everything that the rules need. The rules themselves make no requests. */
export type ClusterExam = {
  readonly config: ClusterConfig;
  /** Set if sealwatch runs without a configuration file. */
  readonly isImplicit?: true | undefined;
  readonly at: Timestamp;
  readonly product: Product;
  /** The same diagnosis that `status`, Slack and the alerts use. */
  readonly evaluation: Evaluation;
  readonly nodes: readonly NodeExam[];
  /** The active node. It is a failure if that node is not known to belong to this cluster. */
  readonly active: Outcome<VaultNode>;
  /** The enabled collectors. */
  readonly collectors: readonly Pick<Collector, "name" | "policy">[];
  /** True if `passthrough` is `all`, for `/metrics` or for any module. */
  readonly wantsStandbyMetrics: boolean;
  /** A disaster recovery secondary accepts no tokens, so `token` and `operator` are not tried there. */
  readonly isDrSecondary: boolean;
  /** Undefined if no token is configured or no node is active. */
  readonly token: TokenExam | undefined;
  /** Undefined if this cluster mints no tokens or no node is active. */
  readonly operator: readonly OperatorTrial[] | undefined;
  /** Whether the active node accepts `operatorToken`. Undefined without that token or an active node. */
  readonly operatorToken?: Outcome<unknown> | undefined;
  readonly backups: readonly BackupExam[];
};

async function outcome<T>(pending: Promise<T>): Promise<Outcome<T>> {
  return await pending.then(
    (value) => ({ value }),
    (error: unknown) => ({ failure: toFailure(error) }),
  );
}

export function valueOf<T>(result: Outcome<T> | undefined): T | undefined {
  return result !== undefined && "value" in result ? result.value : undefined;
}

export function failureOf(result: Outcome<unknown> | undefined): Failure | undefined {
  return result !== undefined && "failure" in result ? result.failure : undefined;
}

/** Gauges that the active node collects every `usage_gauge_period`. Finding one proves that collection works. */
export const USAGE_GAUGES = [
  "token_count",
  "token_count_by_policy",
  "expire_leases_by_expiration",
  "identity_entity_count",
];

/** The metrics of Vault that the rules read, without their prefix. */
const METRIC_NAMES: readonly string[] = ["core_unsealed", "core_active", ...USAGE_GAUGES];

export type ExaminationOptions = {
  readonly config: ClusterConfig;
  readonly cluster: VaultCluster;
  readonly diagnose: PollCluster;
  readonly collectors: readonly Collector[];
  /** Names of the actions in use that call Vault. */
  readonly actions: readonly string[];
  readonly wantsStandbyMetrics: boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Called when a node is slow to respond, so that the user knows what doctor is waiting for. */
  readonly onSlow: (node: string) => void;
};

/** Timeout per call. The responses are a few kilobytes, so a slower node is itself a finding. */
const CALL_MS = 3000;

/** Timeout for probing a node; each of the probe's calls gets a little more than half of it. */
const PROBE_MS = 5000;

/**
 * Timeout for the whole examination. It does not abort the diagnosis, which has its own timeout. An aborted diagnosis
 * would report every node as unreachable.
 */
const TOTAL_MS = 27_000;

/** TTL of a trial token, as a step would request it. The token is revoked at once. */
const MINTED_MS = 30_000;

/** After this long, `onSlow` is called. */
const SLOW_MS = 1500;

/**
 * Queries every node, then the active one. Never throws. Changes nothing in Vault, with two exceptions: with `auth` it
 * logs in, and with `operator` it mints and revokes one token for each action in use.
 */
export async function examineCluster(options: ExaminationOptions): Promise<Omit<ClusterExam, "backups">> {
  const { config, cluster, collectors, wantsStandbyMetrics, clock } = options;
  const limits = { timeoutMs: CALL_MS, signal: timeoutSignal(TOTAL_MS) };
  const [observations, first, product] = await Promise.all([
    Promise.all(cluster.nodes.map(async (node) => await observeNode(node, options, limits))),
    outcome(cluster.activeNode(limits)),
    cluster.product(limits),
  ]);
  const probes = maskForeignNodes(cluster, observations);
  // The diagnosis runs after the probes. In parallel, its requests could time out on slow storage or a busy machine.
  const evaluation = await options.diagnose(cluster, { signal: new AbortController().signal });
  const claimed =
    "failure" in first && hasConfirmedLeader(evaluation.leaderStatus)
      ? await outcome(cluster.activeNode(limits))
      : first;
  const active = ifOurs(claimed, probes, evaluation);
  const isSecondary = probes.some(({ health }) => isDrSecondary(health));
  const leader = isSecondary ? undefined : valueOf(active);
  // The requests below carry the token, so they MUST NOT go to nodes of another cluster. The active node comes first,
  // because a standby learns of a new token a moment later.
  const known = hasToken(config) && !isSecondary;
  const token = known ? await examineToken(leader, options, limits) : undefined;
  const nodes = await Promise.all(probes.map(async (probe) => await examineMetrics(probe, known, limits)));
  const operator = leader === undefined ? undefined : await tryOperator(options, limits);
  const operatorToken = await tryOperatorToken(leader, options, limits);
  const found = { product, evaluation, nodes, active, isDrSecondary: isSecondary, token, operator, operatorToken };
  return { config, at: clock.now(), collectors, wantsStandbyMetrics, ...found };
}

/** Whether the cluster has a read token, fixed or from a login. */
export function hasToken({ token, auth }: ClusterConfig): boolean {
  return token !== undefined || auth !== undefined;
}

type Limits = Required<CallOptions>;

/** Each action has its own policy, so each is tried. */
async function tryOperator(
  { cluster, actions }: ExaminationOptions,
  { signal }: Limits,
): Promise<readonly OperatorTrial[] | undefined> {
  const { operator } = cluster;
  if (operator.kind !== "minted") return undefined;
  return await Promise.all(
    actions.map(async (action) => {
      const call = { action, run: "doctor", step: "trial", ttlMs: MINTED_MS };
      const end = await outcome(operator.open(call, { signal }).then(async (session) => await session.end()));
      return { action, end };
    }),
  );
}

/** Asking for its capabilities changes nothing, and fails if the token is not valid. */
async function tryOperatorToken(
  leader: VaultNode | undefined,
  { config, cluster }: ExaminationOptions,
  limits: Limits,
): Promise<ClusterExam["operatorToken"]> {
  if (leader === undefined || config.operatorToken === undefined || cluster.operator.kind !== "static")
    return undefined;
  return await outcome(leader.operateCapabilities([tokenLookupSelf.path], limits));
}

async function observeNode(
  node: VaultNode,
  { cluster, clock, timers, onSlow }: ExaminationOptions,
  limits: Limits,
): Promise<NodeProbe> {
  const cancelNotice = afterLimit(timers, SLOW_MS, () => onSlow(node.name));
  const alone = { ...cluster, nodes: [node] };
  const [probe] = await probeNodes({ cluster: alone, clock, timeoutMs: PROBE_MS, signal: limits.signal });
  cancelNotice();
  if (probe === undefined) throw new Error(`there is no probe of ${node.name}`);
  return probe;
}

/**
 * Returns the active node, or its probe's failure if the node may belong to another cluster. Nodes are compared by
 * name, because behind a load balancer each lookup of the active node returns a new object.
 */
function ifOurs(active: Outcome<VaultNode>, probes: readonly NodeProbe[], { nodes }: Evaluation): Outcome<VaultNode> {
  if ("failure" in active) return active;
  const { name } = active.value;
  const failure = probes.find(({ node }) => node.name === name)?.failure;
  const isOurs = failure?.reason !== "wrong-cluster" && viewOf(nodes, name)?.membership === "ours";
  return failure === undefined || isOurs ? active : { failure };
}

async function examineMetrics(probe: NodeProbe, usesToken: boolean, limits: Limits): Promise<NodeExam> {
  const { node, state, failure } = probe;
  const read = async (from: VaultNode) => await outcome(nativeSamples(from, METRIC_NAMES, limits));
  const takesToken = usesToken && isUnsealed(state);
  const [tokenMetrics, openMetrics] = await Promise.all([
    takesToken ? read(node) : undefined,
    failure === undefined ? read(withoutToken(node, takesToken)) : undefined,
  ]);
  return { probe, tokenMetrics, openMetrics };
}

/** Most servers refuse the request without a token, so it is announced as a probe if there is a token for that. */
function withoutToken(node: VaultNode, announces: boolean): VaultNode {
  return {
    ...node,
    stream: async (endpoint, options) => {
      const mark = newProbeMark();
      if (announces) await outcome(node.read({ ...tokenLookupSelf, query: mark }, options));
      return await node.stream({ ...endpoint, query: { ...endpoint.query, ...mark }, token: "none" }, options);
    },
  };
}

async function examineToken(
  node: VaultNode | undefined,
  { collectors, config: { namespace } }: ExaminationOptions,
  limits: Limits,
): Promise<TokenExam | undefined> {
  if (node === undefined) return undefined;
  const [token, capabilities, raft, settings] = await Promise.all([
    outcome(node.read(tokenLookupSelf, limits)),
    outcome(
      readHeldCapabilities(
        node,
        collectors.flatMap(({ policy }) => policy),
        { ...limits, namespace },
      ),
    ),
    outcome(node.raftConfiguration(limits)),
    outcome(readSettings(node, limits)),
  ]);
  const namespaces = valueOf(await outcome(readNamespaces(node, valueOf(capabilities), limits)));
  return { token, capabilities, raft, settings, namespaces };
}

async function readNamespaces(
  node: VaultNode,
  held: HeldCapabilities | undefined,
  limits: Limits,
): Promise<readonly string[]> {
  const mayList = held !== undefined && missingCapabilities(held, LIST_NAMESPACES).length === 0;
  return mayList && (await supportsNamespaces(node, limits)) ? await listNamespaces(node, "", limits) : [];
}

/** Most tokens may not read the server's settings. Checking first keeps a denied request out of the audit log. */
async function readSettings(node: VaultNode, limits: Limits): Promise<ServerSettings | undefined> {
  const { path } = sysConfigState;
  const { [path]: held = [] } = await node.read(ownCapabilities([path], "root"), limits);
  return held.includes("read") || held.includes("root") ? await node.read(sysConfigState, limits) : undefined;
}

/** Timeout for listing and verifying; the same as for the nodes, which are examined at the same time. */
const BACKUPS_MS = 20_000;

/** Lists every destination once and verifies its newest backup, from this machine. Never throws. */
export async function examineBackups(
  { config: entry, cluster }: Pick<ExaminationOptions, "config" | "cluster">,
  store: StoreConfig,
  env: Env,
): Promise<readonly BackupExam[]> {
  const signal = timeoutSignal(BACKUPS_MS);
  const environment = { env, records: peekedRecords(store, env) };
  const drills = outcome(untilAborted(peekLastDrills(entry, store, env), signal, "cannot read the restore drills"));
  return await Promise.all(
    entry.backups.map(async (config) => ({
      config,
      listing: await outcome(listVerified(cluster, config, environment, signal)),
      lastDrill: valueOf(await drills)?.get(config.name),
    })),
  );
}
