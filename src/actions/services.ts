import type { RecordedRun } from "../diagnosis/advice/recorded-run.ts";
import type { DrillRecords } from "../backup/drill-record.ts";
import type { LastGood, LastGoodSearch } from "../backup/last-good.ts";
import type { SnapshotTarget } from "../backup/snapshot-target.ts";
import type { Diagnosis, LastProgress } from "../diagnosis/diagnosis.ts";
import type { Evaluation } from "../diagnosis/evaluation/evaluate.ts";
import type { FeatureServices } from "../features/feature.ts";
import type { Workload } from "../kubernetes/workload.ts";
import type { Timestamp } from "../lib/clock.ts";
import { FailureError } from "../lib/failure.ts";
import type { HeaderValue, HttpSettings } from "../lib/http-settings.ts";
import type { FinalNode } from "../vocabulary/final-node.ts";
import type { Json } from "../lib/json.ts";
import type { CallOptions } from "../vault/call.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { OwnToken } from "../vault/endpoints/tokens.ts";
import type { KeyReport } from "../vocabulary/key-report.ts";

/** Unix time in milliseconds, and the value. */
export type SeriesPoint = readonly [at: Timestamp, value: number];

export type Series = { readonly labels: Readonly<Record<string, string>>; readonly points: readonly SeriesPoint[] };

/** `/api/v1/query` and `/api/v1/query_range` of the configured Prometheus. Throws `FailureError`. */
export type PrometheusApi = {
  readonly query: (query: string, options: { readonly signal: AbortSignal }) => Promise<readonly Series[]>;
  readonly queryRange: (
    query: string,
    range: {
      readonly from: Timestamp;
      readonly to: Timestamp;
      readonly stepMs: number;
      readonly signal: AbortSignal;
    },
  ) => Promise<readonly Series[]>;
};

export type HttpProbeResult = {
  readonly reached: boolean;
  /** The HTTP status code; 0 if the target was not reached. */
  readonly status: number;
  readonly milliseconds: number;
  /** Why the target was not reached; empty if it was. */
  readonly failure: string;
};

/**
 * Requests the targets named in the configuration, without any token. A failed connection is a result; an unknown name
 * throws `not-found`.
 */
export type HttpProbes = {
  readonly names: readonly string[];
  readonly probe: (name: string, options: { readonly signal: AbortSignal }) => Promise<HttpProbeResult>;
};

/**
 * A program from the configuration. Arguments that are exactly `{node}`, `{cluster}` or `{address}` are replaced before
 * it runs.
 */
export type ExecCommand = {
  readonly name: string;
  readonly description: string;
  readonly argv: readonly string[];
  readonly clusters: readonly string[] | undefined;
  readonly directory: string;
  readonly timeoutMs: number;
  /** The command that checks the effect. `notDone` lists the exit codes that mean it is certainly missing. */
  readonly verify:
    { readonly argv: readonly string[]; readonly notDone: readonly number[]; readonly timeoutMs: number } | undefined;
};

/** `exitCode` is -1 if a signal terminated the program. `output` is the redacted tail of its output. */
export type ProcessResult = {
  readonly exitCode: number;
  /** The signal's name; empty after a normal exit. */
  readonly endedBy: string;
  readonly timedOut: boolean;
  readonly output: string;
  /** Earlier output was dropped. */
  readonly cut: boolean;
  /** Standard output alone, NOT REDACTED, for reading fields of JSON; empty if it is too long to keep in full. */
  readonly stdout?: string;
};

/** Finds configured programs and runs them without a shell. Throws `FailureError`. */
export type ExecCommands = {
  readonly names: (cluster: string) => readonly string[];
  readonly find: (cluster: string, name: string) => ExecCommand | undefined;
  readonly isExecutable: (program: string, options: { readonly signal: AbortSignal }) => Promise<boolean>;
  /** May change anything: ONLY for an approved call. */
  readonly run: (
    command: ExecCommand,
    argv: readonly string[],
    options: { readonly signal: AbortSignal },
  ) => Promise<ProcessResult>;
  /** Runs the command's `verify`, which must change nothing. */
  readonly verify: (
    command: ExecCommand,
    argv: readonly string[],
    options: { readonly signal: AbortSignal },
  ) => Promise<ProcessResult>;
};

/** An HTTP request of a configured call, with its values filled in. THE BODY OF A DELIVERY HOLDS A SECRET. */
export type HttpRequest = HttpSettings & {
  readonly call: string;
  readonly part: "call" | "proof" | "deliver";
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly url: string;
  readonly headers: Readonly<Record<string, HeaderValue>>;
  readonly body?: Json;
  readonly timeoutMs: number;
};

/** A response with any status code. If the response repeats the value of a secret header, that value is redacted. */
export type HttpCallResponse = { readonly status: number; readonly text: string };

/** Follows no redirect. Throws `FailureError`. A change fails with the reason `refused` only if nothing was sent. */
export type HttpCalls = {
  readonly read: (request: HttpRequest, options: { readonly signal: AbortSignal }) => Promise<HttpCallResponse>;
  /** May change anything: ONLY for an approved call. */
  readonly change: HttpCalls["read"];
  /** Says which secret or CA file of the request cannot be read, without sending it. */
  readonly findUnreadableFile?: (request: HttpRequest) => Promise<string | undefined>;
};

export type NewestBackup = {
  /** `isReported` means that the destination reports a backup, but sealwatch has not seen a file. */
  readonly found:
    | { readonly destination: string; readonly at: Timestamp; readonly isReported?: true; readonly intervalMs?: number }
    | undefined;
  /** The backup job of at least one destination is not overdue. Absent if none is known to be on time. */
  readonly isJobOnTime?: true;
  /** Describes each ignored file or failure, with its destination. */
  readonly leftOut: readonly string[];
};

export type BackupAge = {
  /** With `destination`, only that destination is searched, and its cached listing is not used. */
  readonly newest: (
    cluster: string,
    options: { readonly signal: AbortSignal; readonly destination?: string | undefined },
  ) => Promise<NewestBackup>;
};

/** Queries the KMS for each of a cluster's `kmsKeys` now. An unreadable key is a result; throws only `aborted`. */
export type KmsKeyReader = {
  readonly request: (cluster: string, options: { readonly signal: AbortSignal }) => Promise<readonly KeyReport[]>;
};

/** Searches all of a cluster's backup destinations. Throws `FailureError`. */
export type FindLastGood = (cluster: string, search: LastGoodSearch) => Promise<LastGood>;

type PortResult = {
  readonly reached: boolean;
  readonly milliseconds: number;
  /** Why the port was not reached; empty if it was. */
  readonly failure: string;
};

/** Opens a TCP connection to `host:port` and closes it without sending anything. Throws only `aborted`. */
export type ConnectPort = (
  address: string,
  options: { readonly signal: AbortSignal; readonly timeoutMs: number },
) => Promise<PortResult>;

/** Waits on a runbook test's clock instead of the machine's. Resolves early on abort. */
type Pause = (milliseconds: number, options: { readonly signal: AbortSignal }) => Promise<void>;

/** An earlier run. Dry runs are not included. */
export type PastRun = {
  readonly id: string;
  readonly startedBy: string;
  readonly startedAt: Timestamp;
  readonly endedAt: Timestamp | undefined;
  /** `resolved`, `stopped`, `failed` or `aborted`; empty while it is open. */
  readonly outcome: string;
  readonly drill: boolean;
  /** Every call that was sent, or may have been. */
  readonly calls: readonly { readonly action: string; readonly at: Timestamp }[];
};

/** The runs of one runbook on a cluster, newest first. Each is loaded only when the caller iterates to it. */
export type RunHistory = {
  readonly of: (
    which: { readonly cluster: string; readonly runbook: string },
    options: { readonly signal: AbortSignal },
  ) => AsyncIterable<PastRun>;
};

/** The accessor is only for the call, and MUST NEVER BE SHOWN. */
export type ListedToken = {
  readonly id: number;
  readonly accessor: string;
  readonly displayName: string;
  readonly requests: number;
};

/** Tokens that an audit log search found. */
export type RevocationList = {
  readonly file?: string;
  readonly cluster: string;
  readonly digest: string;
  readonly madeAt: Timestamp;
  readonly items: readonly ListedToken[];
  /** Accessors for which no live token was found. */
  readonly unresolved: number;
};

/**
 * Finds a list made by `sealwatch audit-log search`; undefined if there is none of this name. Throws `FailureError`.
 */
export type Investigations = {
  readonly find: (
    cluster: string,
    name: string,
    options: { readonly signal: AbortSignal },
  ) => Promise<RevocationList | undefined>;
};

/** Runs the diagnosis of a cluster. Never throws: what cannot be read is unknown. */
export type PollCluster = (cluster: VaultCluster, options: { readonly signal: AbortSignal }) => Promise<Evaluation>;

/** The configured source of the read token. Fields that do not apply are empty. */
export type TokenOrigin = {
  readonly kind: "none" | "token" | "approle" | "kubernetes" | "jwt" | "cert";
  /** The file or the variable of the token, or of the login's secret. */
  readonly file: string;
  readonly variable: string;
  readonly mount: string;
  readonly role: string;
};

export type ReadAccess = {
  readonly origin: TokenOrigin;
  readonly finding:
    | { readonly is: "unconfigured" }
    | { readonly is: "unreadable" | "refused"; readonly why: string }
    | {
        readonly is: "valid";
        /** `accessor`, `policies` and `life` are empty if the token may not look itself up. */
        readonly accessor: string;
        readonly policies: readonly string[];
        readonly life: OwnToken | undefined;
        /** The paths of the exporter's policy that the token may not use. */
        readonly lacks: readonly string[];
      };
};

/** Tries the token for reading on the active node. A refusal is a result; any other failure throws `FailureError`. */
export type ExamineReadAccess = (cluster: VaultCluster, options: CallOptions) => Promise<ReadAccess>;

/** The services that checks and actions may use besides the cluster. */
export type ActionServices = FeatureServices & {
  readonly diagnose?: PollCluster;
  /** Polls once, for the state in which a run leaves the nodes. */
  readonly readNodes?: (...poll: Parameters<PollCluster>) => Promise<readonly FinalNode[]>;
  /** What the nodes' logs said at the last `diagnose`, for a run's record. Absent if runs may record no log text. */
  readonly logQuotes?: (
    cluster: string,
    results: Readonly<Record<string, Readonly<Record<string, Json>>>>,
  ) => readonly string[];
  /** If true, checks return no log lines. */
  readonly hidesLogs?: boolean;
  readonly thresholds?: Diagnosis["thresholds"];
  readonly lastProgress?: LastProgress;
  readonly lastLayout?: Diagnosis["lastLayout"];
  readonly lastProduct?: Diagnosis["lastProduct"];
  readonly lastServed?: Diagnosis["lastServed"];
  readonly findLastGood?: FindLastGood | undefined;
  readonly exec?: ExecCommands;
  readonly http?: HttpCalls;
  readonly prometheus?: PrometheusApi;
  readonly httpProbes?: HttpProbes;
  readonly keyServices?: KmsKeyReader | undefined;
  /** Undefined for a cluster without `kubernetes`. Sends nothing. */
  readonly workload?: ((cluster: string) => Workload | undefined) | undefined;
  readonly investigations?: Investigations;
  readonly snapshots?: SnapshotTarget | undefined;
  readonly backups?: BackupAge | undefined;
  readonly connectPort?: ConnectPort;
  readonly lastDrill?: DrillRecords["get"];
  readonly readAccess?: ExamineReadAccess;
  readonly pause?: Pause;
  readonly runs?: RunHistory;
  readonly openRuns?: (cluster: string, options: { readonly signal: AbortSignal }) => Promise<readonly RecordedRun[]>;
};

type MissingService = { readonly task: string; readonly lack: string; readonly advice: string };

/** Returns the service, or throws `refused` with `cannot <task>: <lack>; <advice>`. */
export function requiredService<T>(service: T | undefined, { task, lack, advice }: MissingService): T {
  if (service !== undefined) return service;
  throw new FailureError({ reason: "refused", retryable: false, message: `cannot ${task}: ${lack}; ${advice}` });
}
