import type { BackupWatch } from "../../backup/watch.ts";
import type { FeatureSources } from "../../features/feature.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { ClusterLogs } from "../../server-log/node-log.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { Deadline } from "./call-budget.ts";
import type { NodeProbe } from "./probe-nodes.ts";
import type { RecordedRun } from "../advice/recorded-run.ts";

/** One series of Vault's own metrics. `name` lacks the prefix (`vault_`, `openbao_`) and the host name. */
export type NativeSample = {
  readonly name: string;
  /** Set if the server puts its host name into the names of its gauges. */
  readonly host?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
};

/**
 * The result of an audited read. `failure` is set if the read failed, and `sign` if that failure points to an audit
 * device (see `classifyAuditError`).
 */
export type AuditedRead = {
  readonly failure?: Failure;
  readonly sign?: "refused" | "never" | undefined;
  readonly ms: number;
};

/** A store of texts by key that survives a restart of the process. */
export type Records = {
  readonly get: (key: string) => Promise<string | undefined>;
  readonly put: (key: string, text: string) => Promise<void>;
};

/** The sources of data about a cluster other than its nodes. */
export type Sources = FeatureSources & {
  /** The cluster's backup destinations; absent in a process that does not list them. */
  readonly backups?: (() => readonly BackupWatch[]) | undefined;
  /** The runs that are open or ended after `since`; absent without a store. */
  readonly runs?: ((since: Timestamp) => Promise<readonly RecordedRun[]>) | undefined;
  /** Absent if no node has a log source. Never throws. */
  readonly logs?: ((signal: AbortSignal) => Promise<ClusterLogs | undefined>) | undefined;
  /** The restarted nodes whose counters are still to be read. It gives undefined for a cluster that had no restore. */
  readonly unreadRestarts?: ((at: Timestamp) => Promise<readonly string[] | undefined>) | undefined;
  /** Set only in the server process. */
  readonly records?: Records | undefined;
  /** The audit device with which errors may be hashed. */
  readonly auditDevice?: string | undefined;
  /** The collectors in use; default: none. */
  readonly collectors?: ReadonlySet<string> | undefined;
};

/** The reads that a poll may make on a cluster until its deadline. Each read is made on first use and shared by all callers. */
export type Reads = Deadline &
  Sources & {
    readonly cluster: VaultCluster;
    readonly clock: Clock;
    /** Whether the poll bypasses the response cache, as it does in a run or a command. */
    readonly isFresh?: boolean;
    /** The token-free probes of all nodes, including nodes of other clusters. */
    readonly everyProbe: () => Promise<readonly NodeProbe[]>;
    /** The token-free probes of the load balancers in front of the nodes. */
    readonly balancerProbes?: () => Promise<readonly NodeProbe[]>;
    /**
     * The active node, found once per cluster and scrape. Throws reason `no-leader`, or `wrong-cluster` if the node
     * that claims to be active belongs to another cluster: it must NOT get our token or respond for our cluster.
     */
    readonly active: () => Promise<VaultNode>;
    /**
     * The active node's own metrics, for the names declared in `native`. Standbys are not queried, because a former
     * leader keeps reporting its old values. Throws like any call.
     */
    readonly native: () => Promise<readonly NativeSample[]>;
    /** If `native` reuses the metrics of another poll, the time when that poll began. Throws like `active`. */
    readonly nativeReusedFrom: () => Promise<Timestamp | undefined>;
    /** One small audited read on the active node, with the time that Vault took for it. Throws like `active`. */
    readonly auditedRead: () => Promise<AuditedRead>;
    /**
     * Like `native`, but with its own timeout and not cached, for an active node that is slower than a poll can wait. With
     * `node`, that node's own metrics. SAFETY: it gets the token, so it must have reported this cluster's id.
     */
    readonly slowNative: (call: Required<CallOptions>, node?: string) => Promise<readonly NativeSample[]>;
  };
