import { lru } from "tiny-lru";
import { valuesOf } from "../../alerting/records/read-alerts.ts";
import type { Clock } from "../../lib/clock.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import { doesWork } from "../../runs/engine/same-work.ts";
import { REOPEN_RUNBOOK } from "../../runs/engine/sealed-outcome.ts";
import type { AlertGroup, AlertStore, Outbox, RunService } from "../../runs/runner/ports.ts";
import type { AlertCard } from "../render/alert-card.ts";
import type { MatchAlert } from "./match-alert.ts";

const MAX_RUNS = 1000;

type Sources = { readonly runs: Pick<RunService, "get" | "list">; readonly match: MatchAlert };

/** The open runs that deal with a firing group, although they were not started from it. */
export async function readRelatedRuns(
  { runs, match }: Sources,
  group: AlertGroup,
  { next, recovery, reopens }: Pick<AlertCard, "next" | "recovery" | "reopens">,
): Promise<readonly OpenRun[]> {
  const clusters = group.status === "firing" ? clustersOf(group, match) : [];
  const open = await Promise.all(
    clusters.map(async (cluster) => await runs.list({ open: true, cluster, limit: MAX_RUNS })),
  );
  const names = valuesOf(group, "alertname");
  const matched = match(group);
  const offered = [
    matched?.runbook,
    ...(matched?.others ?? []),
    recovery,
    ...(reopens ? ["emergency-seal", REOPEN_RUNBOOK] : []),
  ];
  const dealsWithIt = (run: OpenRun): boolean => {
    const listing = run.runbook.alerts.some((name) => names.includes(name)) ? run.runbook.id : undefined;
    const work = { cluster: run.cluster, inputs: match(group, run.runbook.id)?.inputs ?? {}, drill: true };
    return (
      run.id === next?.run || [...offered, listing].some((runbook) => runbook && doesWork(run, { ...work, runbook }))
    );
  };
  return open
    .flat()
    .flatMap(({ run }) =>
      run.status === "open" && run.origin.alertGroup !== group.key && dealsWithIt(run) ? run : [],
    );
}

export function clustersOf(group: AlertGroup, match: MatchAlert): readonly string[] {
  const named = valuesOf(group, "vault_cluster");
  return named.length > 0 ? named : [match(group)?.inputs["cluster"] ?? []].flat();
}

type RefreshSources = Sources & { readonly alerts: AlertStore; readonly outbox: Outbox; readonly clock: Clock };

/**
 * Puts the firing alerts of a run's cluster into the outbox when the run has started, changed hands or ended. Call it
 * before the run's own item is settled, so that a crash loses no update.
 */
export function createAlertRefresher({
  runs,
  match,
  alerts,
  outbox,
  clock,
}: RefreshSources): (runId: string) => Promise<void> {
  const seen = lru<string>(MAX_RUNS);
  return async (runId) => {
    const run = (await runs.get(runId))?.run;
    if (run === undefined || run.dryRun) return;
    const state = `${run.status} ${run.assignee.id}`;
    if (seen.get(runId) === state) return;
    for (const group of await alerts.firing())
      if (group.key !== run.origin.alertGroup && clustersOf(group, match).includes(run.cluster))
        await outbox.note(`alert:${group.key}`, clock.now());
    seen.set(runId, state);
  };
}
