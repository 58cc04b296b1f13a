import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { ALERT_THRESHOLDS, type AlertThresholds } from "../../vocabulary/alert-thresholds.ts";
import type { ActionContext } from "../action.ts";
import { requiredService } from "../services.ts";

/** Polls the cluster now, without cached responses. */
export async function diagnose({ cluster, services, signal }: ActionContext): Promise<Evaluation> {
  const poll = requiredService(services.diagnose, {
    task: "diagnose the cluster",
    lack: "this sealwatch process does not diagnose",
    advice: "run sealwatch status",
  });
  return await poll(cluster, { signal });
}

/** The thresholds by which `sealwatch status` judges the cluster. */
export function thresholdsFor({ cluster, services }: ActionContext): AlertThresholds {
  return services.thresholds?.(cluster.name) ?? ALERT_THRESHOLDS;
}
