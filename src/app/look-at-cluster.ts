import type { LookAtCluster } from "../actions/services.ts";
import { DIAGNOSIS_NATIVE, type Diagnosis } from "../diagnosis/diagnosis.ts";
import { createReads } from "../exporter/collect.ts";
import type { Clock } from "../lib/clock.ts";

/** No single call may take longer than 2 s: a node that hangs is the one that people ask about. */
const LOOK_MS = 3600;

/** Creates what looks at a cluster outside of a scrape: for runbooks, terminals, Slack and the web. */
export function createLookAtCluster(diagnosis: Diagnosis, clock: Clock, timeoutMs = LOOK_MS): LookAtCluster {
  return async (cluster, { signal }) =>
    await diagnosis.look(createReads(cluster, { clock, signal, timeoutMs, native: DIAGNOSIS_NATIVE }));
}
