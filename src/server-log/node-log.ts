import type { ClusterAudit } from "../audit-log/cluster-audit.ts";
import type { Hint } from "./hints.ts";
import type { LogSummary } from "./summary.ts";

export type NodeLog = {
  readonly source: "file" | "pod" | "push";
  /** Why the source cannot be read now, and what to do. */
  readonly error?: string | undefined;
  /** Undefined until something has arrived. */
  readonly summary: LogSummary | undefined;
};

export type ClusterLogs = {
  /** By name. A node without a source is missing. */
  readonly nodes: ReadonlyMap<string, NodeLog>;
  /** The team's own. */
  readonly hints: readonly Hint[];
  /** Absent if no audit log is configured, and none has arrived. */
  readonly audit?: ClusterAudit | undefined;
};
