import type { ActionServices } from "../../actions/services.ts";
import { FEATURES } from "../../features/index.ts";
import type { Clock } from "../../lib/clock.ts";
import { refusal } from "../../lib/failure.ts";
import type { Effect } from "../engine/effects.ts";
import type { FinishedRun, OpenRun } from "../engine/run.ts";
import type { ClusterLocks } from "./ports.ts";
import type { Timeline } from "./timeline.ts";

type CallCheckDeps = {
  readonly timeline: Pick<Timeline, "load">;
  readonly locks: Pick<ClusterLocks, "list">;
  readonly holder: string;
  readonly clock: Clock;
};

/**
 * SAFETY: the last check, IMMEDIATELY before a change is sent. Throws reason `refused` if, since the attempt was
 * recorded, the run was aborted, lost its lock or was taken over, or the attempt's deadline has passed. Effects other
 * than `perform` and `notify` may never change anything.
 */
export async function checkBeforeCall(effect: Effect, runId: string, deps: CallCheckDeps): Promise<void> {
  const why = await whyNot(effect, runId, deps);
  if (why === undefined) return;
  throw refusal(`cannot change anything for run ${runId}: ${why}`);
}

async function whyNot(effect: Effect, runId: string, deps: CallCheckDeps): Promise<string | undefined> {
  if (effect.type === "perform") return await whyNotCall(effect, runId, deps);
  if (effect.type !== "notify") return "it is no call that people agreed to";
  const run = (await deps.timeline.load(runId))?.run;
  const isDue = run?.status === "open" && run.driver === deps.holder && run.outbox?.[0]?.id === effect.id;
  return isDue ? undefined : "this instance no longer has to send the notification";
}

type Call = Extract<Effect, { readonly type: "perform" }>;

/** The run and the clock are checked last, so that a process that was suspended in here notices what changed. */
async function whyNotCall(call: Call, runId: string, deps: CallCheckDeps): Promise<string | undefined> {
  const held = (await deps.locks.list()).find(({ cluster }) => cluster === call.plan.cluster);
  const run = (await deps.timeline.load(runId))?.run;
  // The run's own `locked` is not enough: the lock may have been removed in the store.
  if (run?.status === "open" && run.locked && held?.runId !== runId)
    return "the cluster's lock is not this run's any more";
  return whyNotByRun(call, run, deps);
}

function whyNotByRun(
  { attempt }: Call,
  run: OpenRun | FinishedRun | undefined,
  { holder, clock }: CallCheckDeps,
): string | undefined {
  if (run?.status !== "open" || run.cancelling !== undefined) return "the run was ended before the call left";
  if (run.driver !== holder || run.epoch !== attempt.epoch) return "another instance carries the run by now";
  if (run.phase.name !== "attempted" || run.phase.attempt.id !== attempt.id)
    return "the run does not stand at this call any more";
  return clock.now() < attempt.deadline ? undefined : "the time for the call is over";
}

/**
 * Guards the services that need an approval: a configured program, an HTTP request, a change in Kubernetes, and
 * what the features name. `authorize` is called right before one starts, and throws to prevent it. Probes are not guarded.
 */
export function guardServices(services: ActionServices, authorize: () => Promise<void>): ActionServices {
  const { exec, http, workload } = services;
  const guarded =
    <Given extends unknown[], Result>(change: (...given: Given) => Promise<Result>) =>
    async (...given: Given): Promise<Result> => {
      await authorize();
      return await change(...given);
    };
  return {
    ...services,
    ...(exec && { exec: { ...exec, run: guarded(exec.run) } }),
    ...(http && { http: { ...http, change: guarded(http.change) } }),
    ...(Object.assign({}, ...FEATURES.map((feature) => feature.guardServices?.(services, guarded))) as ActionServices),
    ...(workload && {
      workload: (cluster) => {
        const found = workload(cluster);
        return found && { ...found, change: guarded(found.change) };
      },
    }),
  };
}
