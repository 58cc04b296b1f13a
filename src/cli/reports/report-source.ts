import type { ReportKind, Reports } from "../../diagnosis/reports/reporter.ts";
import type { ClusterNames } from "../../vocabulary/cluster-names.ts";

export type ReportRequest<Kind extends ReportKind> = {
  readonly kind: Kind;
  /** Undefined selects all clusters. */
  readonly cluster: string | undefined;
  readonly json: boolean;
  readonly query?: string;
  /**
   * Skips the login with `clusters[].auth`. It has no effect with `--server`, because the server is already logged in.
   */
  readonly skipsLogin?: boolean;
};

/** Reads reports on the clusters, either directly from this machine or through a sealwatch server. */
export type ReportSource<Kind extends ReportKind> = {
  readonly names: ClusterNames;
  /** One report for each requested cluster. Only a server's source throws `FailureError`. */
  readonly read: () => Promise<readonly Reports[Kind][]>;
  readonly close: () => Promise<void>;
};
