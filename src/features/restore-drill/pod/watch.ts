import type { V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import { wait, type Timers } from "../../../lib/clock.ts";
import { findBreach } from "./isolation.ts";
import type { DrillNamespace } from "./namespace.ts";
import { HEARTBEAT } from "./scripts.ts";
import type { PodFailure, FailureTracker } from "./failure-tracker.ts";

type WatchOptions = {
  readonly namespace: DrillNamespace;
  /** As it was made. The copy's Pod has its name. */
  readonly policy: V1NetworkPolicy;
  readonly timers: Timers;
  /** Stops the watch. */
  readonly signal: AbortSignal;
};

const POLL_MS = 2000;
const HEARTBEAT_MS = 15_000;

export async function findPodFailure({
  namespace,
  policy,
  signal,
}: Omit<WatchOptions, "timers">): Promise<PodFailure | undefined> {
  const [pods, policies] = await Promise.all([namespace.pods(signal), namespace.policies(signal)]);
  const pod = pods.find(({ metadata }) => metadata?.name === policy.metadata?.name);
  const breach = findBreach(policies, policy, (pod ?? policy).metadata?.labels ?? {});
  const text = breach ?? terminationReasonOf(pod);
  return text === undefined ? undefined : { text, isBreach: breach !== undefined };
}

/** Why a Pod does not run and never will; undefined if it may. */
export function terminationReasonOf(pod: V1Pod | undefined): string | undefined {
  if (pod === undefined || pod.metadata?.deletionTimestamp !== undefined)
    return "its Pod was deleted; see whether its host was drained";
  const { phase, reason, message, containerStatuses = [] } = pod.status ?? {};
  if (phase !== "Failed" && phase !== "Succeeded") return undefined;
  const exit = containerStatuses[0]?.state?.terminated;
  const said = [reason, message, exit?.reason, exit?.message].filter(Boolean).join(": ").slice(0, 300);
  return `the Pod ${pod.metadata?.name} has ended ("${said}"); check image, resources, dataSize and lifetime in restoreDrill.pod`;
}

/**
 * Keeps the copy alive with a heartbeat, and deletes its Pod at the first failure: key holders may take half an hour,
 * and a policy may change meanwhile. An API server that is unavailable is not a failure yet.
 */
export function watchCopy(watched: WatchOptions, failures: FailureTracker): void {
  const { namespace, policy, timers, signal } = watched;
  const name = policy.metadata?.name ?? "";
  const repeat = async (everyMs: number, task: () => Promise<unknown>): Promise<void> => {
    while (!signal.aborted) {
      await task().catch(() => {});
      await wait(everyMs, timers, signal);
    }
  };
  void repeat(HEARTBEAT_MS, async () => await namespace.exec(name, HEARTBEAT, signal));
  void repeat(POLL_MS, async () => {
    const failure = await findPodFailure(watched).catch(failures.noteFailure);
    if (failure !== undefined) failures.note(failure);
    if (failures.first() !== undefined) await namespace.deletePod(name, signal);
  });
}
