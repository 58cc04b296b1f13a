import type { FiringAlert } from "../alerting/firing-alerts.ts";
import type { BackupFacts } from "../diagnosis/views/backup-view.ts";
import type { ClusterStatusView } from "../diagnosis/views/status-view.ts";
import type { Vital } from "../exporter/vitals.ts";
import type { Audience, Incidents } from "../incidents/incident.ts";
import type { Clock } from "../lib/clock.ts";
import type { RunbookFiles } from "../runbook/broken-runbook.ts";
import type { Outline } from "../runbook/assembly/outline.ts";
import type { RunbookWithIncludes } from "../runbook/steps.ts";
import type { Summaries } from "../runs/engine/flow-text.ts";
import type { RunService } from "../runs/runner/ports.ts";
import type { VaultCluster } from "../vault/cluster.ts";

/** The read-only data sources of the web UI and of assistants. */
export type Sources = {
  readonly runs: Pick<RunService, "get" | "list" | "summaries">;
  readonly catalog: () => ReadonlyMap<string, OfferedRunbook>;
  /** The checks and actions that runbooks may name. */
  readonly summaries: Summaries;
  /** Which runbooks are broken; default: none. */
  readonly files?: RunbookFiles | undefined;
  readonly clusters: () => readonly VaultCluster[];
  /** Reads and diagnoses a cluster. */
  readonly poll: (cluster: VaultCluster) => Promise<ClusterStatusView>;
  /** Missing where no exporter runs. It receives the status that was just polled. Never rejects. */
  readonly measure?: (cluster: VaultCluster, view: ClusterStatusView) => Promise<Measures>;
  /** The last measurements, without a new poll. */
  readonly vitals?: (cluster: string) => readonly Vital[];
  /** Missing if Alertmanager does not notify sealwatch. */
  readonly alerts?: (() => Promise<readonly FiringAlert[]>) | undefined;
  readonly incidents?: Incidents | undefined;
  readonly clock: Clock;
};

export type OfferedRunbook = RunbookWithIncludes & {
  readonly outline: Outline;
  readonly digest?: string;
  readonly replaces?: string;
};

export type Measures = { readonly vitals: readonly Vital[]; readonly backups: readonly BackupFacts[] };

export type ExportFormat = "markdown" | "json" | "postmortem";

/** Undefined if there is no such run. A post-mortem also takes an incident's id, and an audience. */
export type ExportRun = (runId: string, format: ExportFormat, audience?: Audience) => Promise<string | undefined>;
