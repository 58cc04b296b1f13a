import type { Config } from "../config/schema.ts";
import type { Workload } from "../kubernetes/workload.ts";
import { cachedRead } from "../lib/cache.ts";
import type { OperatorFacts } from "../vocabulary/kubernetes-operators.ts";
import type { KubernetesLogin } from "../kubernetes/client.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import { systemClock } from "./system.ts";

/** The timeout is short, because the advice is also correct without knowing the Kubernetes operator. */
const TIMEOUT_MS = 1500;
const CACHE_MS = 60_000;

/** Reads what manages a cluster's StatefulSet. Never throws: what cannot be read is left out. */
export function createOperatorReader(
  config: () => Config,
  env: KubernetesLogin["env"],
): (cluster: string) => Promise<OperatorFacts> {
  const readers = new Map<string, () => Promise<OperatorFacts>>();
  let workloadOf: ((cluster: string) => Workload | undefined) | undefined;
  const settings = {
    get clusters() {
      return config().clusters;
    },
  };
  const read = async (cluster: string): Promise<OperatorFacts> => {
    workloadOf ??= (await import("./workloads.ts")).createWorkloads(settings, env);
    const set = await workloadOf(cluster)?.statefulSet({ signal: timeoutSignal(TIMEOUT_MS), timeoutMs: TIMEOUT_MS });
    return set === undefined
      ? {}
      : { owner: set.owner, unsealer: set.unsealer, container: set.container, image: set.image };
  };
  return async (cluster) => {
    const reader =
      readers.get(cluster) ??
      cachedRead(async () => await read(cluster).catch(() => ({})), { clock: systemClock, forMs: CACHE_MS });
    readers.set(cluster, reader);
    return await reader();
  };
}
