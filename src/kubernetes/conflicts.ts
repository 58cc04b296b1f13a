import { kubernetesStatusOf } from "./client.ts";
import type { Change, Options, Workload } from "./workload.ts";

type Reads = Pick<Workload, "statefulSet" | "pod" | "selfHealer">;

/** Limits how often a change is sent, in case a controller never stops writing. */
const TRIES = 3;

/**
 * A controller that writes an object's status also changes its resourceVersion, and the API server then refuses the
 * change with 409. Nothing has happened by then, so it is sent again, as long as the object is the one that was approved.
 */
export function retryingConflicts(send: Workload["change"], reads: Reads): Workload["change"] {
  const attempt = async (change: Change, options: Options, tries: number): Promise<void> => {
    try {
      await send(change, options);
    } catch (error) {
      if (tries === 1 || kubernetesStatusOf((error as Error).cause) !== 409) throw error;
      const renewed = await renew(change, reads, options).catch(() => undefined);
      if (renewed === undefined) throw error;
      await attempt(renewed, options, tries - 1);
    }
  };
  return async (change, options) => await attempt(change, options, TRIES);
}

/** The same change with the current resourceVersion; undefined if more than a status has changed. */
async function renew(change: Change, reads: Reads, options: Options): Promise<Change | undefined> {
  if ("statefulSet" in change) {
    const statefulSet = await reads.statefulSet(options);
    const { uid, generation } = change.statefulSet;
    return statefulSet.uid === uid && statefulSet.generation === generation ? { ...change, statefulSet } : undefined;
  }
  if ("pod" in change) {
    const pod = await reads.pod(change.pod.name, options);
    return pod?.uid === change.pod.uid && !pod.isTerminating ? { ...change, pod } : undefined;
  }
  if ("healer" in change) {
    const healer = await reads.selfHealer(change.healer, options);
    return healer.setting === change.healer.setting ? { ...change, healer } : undefined;
  }
  return undefined;
}
