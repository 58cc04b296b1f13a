/*
 * Evaluates failed requests that have no known credential. They count only if they come in the name of a steady client
 * whose successes have stopped.
 */
import type { Flow } from "../../audit-log/activity/flows.ts";
import { between, lastOf, total } from "../../audit-log/activity/series.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { isByPassword, MIN_OUTAGE_MS, type FailingFlow } from "./episode.ts";
import { findStoppage, type Stoppage } from "./stoppage.ts";

/** People stop logging in more abruptly than programs do, so more of their logins must be missing to show an outage. */
const LEAST_MISSED_BY_PEOPLE = 25;

/**
 * Flows that have succeeded before, and now fail with other credentials. A flow counts on its own, or as one of at
 * least three flows on the same path.
 */
export function findStoppedFlows(flows: readonly Flow[], failedSince: Timestamp): readonly FailingFlow[] {
  const known = flows.filter(({ series }) => lastOf(series, "ok") > 0);
  const suspects = known.filter(
    ({ series, verified }) =>
      verified !== undefined && lastOf(series, "failed") > Math.max(failedSince, lastOf(series, "ok")),
  );
  const alone = suspects
    .filter((flow) => isSilenced(flow) && (!isByPassword(flow) || isProgram(flow)))
    .flatMap((flow) => failuresAfter(flow, findStoppage([flow])));
  const together = [...Map.groupBy(suspects, pathOf)].flatMap(([path, group]) => {
    if (group.length < 3) return [];
    const all = known.filter((flow) => pathOf(flow) === path);
    const stoppage = findStoppage(all, group.some(isByPassword) ? LEAST_MISSED_BY_PEOPLE : undefined);
    const members = group.flatMap((flow) => failuresAfter(flow, stoppage));
    return members.length >= 3 ? members : [];
  });
  return [...alone, ...together];
}

/** Whether requests in the flow's name have kept failing for some time since its last success. */
export function isSilenced({ series }: Flow): boolean {
  return lastOf(series, "failed") - lastOf(series, "ok") >= MIN_OUTAGE_MS;
}

function isProgram({ series }: Flow): boolean {
  const { ok, failed } = total(series);
  return (ok?.count ?? 0) >= 10 && (failed?.count ?? 0) >= 10;
}

function pathOf({ operation, namespace, path }: Flow): string {
  return `${operation} ${namespace}${path}`;
}

function failuresAfter(flow: Flow, stoppage: Stoppage | undefined): readonly FailingFlow[] {
  if (stoppage === undefined) return [];
  const { failed, first } = total(between(flow.series, stoppage.usual.to + 1, Infinity));
  if (failed === undefined || first === undefined) return [];
  const { ok } = total(flow.series);
  const usual = ok?.to === stoppage.usual.to && ok.count >= stoppage.usual.count ? stoppage.usual : ok;
  const sample = stoppage.hasNoise ? { ...first, difference: undefined } : first;
  return [{ flow, failed, first: sample, ok: 0, past: { ok }, usual, isOver: false }];
}
