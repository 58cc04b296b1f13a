import type { ActionContext } from "../../actions/action.ts";
import { requiredService } from "../../actions/services.ts";
import type { DrillRecord } from "../../backup/drill-record.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { DrillResult } from "./result.ts";

/** Restores backups into scratch servers. Throws `FailureError`. */
export type RestoreDrills = {
  /** Where the copy would be unsealed: "on the machine of sealwatch". */
  readonly locationOf: (cluster: string) => string;
  /** The reasons why a drill cannot restore from this destination; empty if it can. */
  readonly lacks: (
    cluster: string,
    destination: string,
    options: { readonly signal: AbortSignal },
  ) => Promise<readonly string[]>;
  readonly last: (
    cluster: string,
    destination: string,
    options: { readonly signal: AbortSignal },
  ) => Promise<DrillRecord | undefined>;
  /** Unseals a copy of the cluster: ONLY for an approved call. Records its result. */
  readonly run: (
    source: VaultCluster,
    destination: string,
    options: { readonly signal: AbortSignal; readonly progress: (text: string) => void },
  ) => Promise<Pick<DrillResult, "passed" | "stages" | "comparisons">>;
};

export function restoreDrillsOf({ cluster, services }: ActionContext): RestoreDrills {
  return requiredService(services.restoreDrills, {
    task: `rehearse a restore of ${cluster.name}`,
    lack: "no backup destination is configured",
    advice: "list one in clusters[].backups",
  });
}
