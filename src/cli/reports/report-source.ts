import type { ReportKind, Reports } from "../../diagnosis/reports/reporter.ts";
import type { ClusterNames } from "../../lib/cluster-names.ts";

export type ReportRequest<Kind extends ReportKind> = {
  readonly kind: Kind;
  /** Undefined means all. */
  readonly cluster: string | undefined;
  readonly json: boolean;
  readonly query?: string;
  /** Does not log in with `clusters[].auth`. A server is always logged in. */
  readonly skipsLogin?: boolean;
};

/** The clusters, whether they are read from here or by a server. */
export type ReportSource<Kind extends ReportKind> = {
  readonly names: ClusterNames;
  /** One report for each requested cluster. Only a server's source throws `FailureError`. */
  readonly read: () => Promise<readonly Reports[Kind][]>;
  readonly close: () => Promise<void>;
};
