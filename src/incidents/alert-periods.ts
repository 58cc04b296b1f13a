import { fromLabels } from "../alerting/cluster-alerts.ts";
import { INFO_SEVERITIES } from "../alerting/records/read-alerts.ts";
import { isAcuteAlert } from "../diagnosis/evaluation/acute.ts";
import type { AlertGroup } from "../runs/runner/ports.ts";
import { endOf, type RecordedAlert } from "./history.ts";

/**
 * The stored alerts by cluster. The store keeps only the last occurrences of each group, so the history copies them.
 */
export function alertPeriods(groups: readonly AlertGroup[]): ReadonlyMap<string | undefined, readonly RecordedAlert[]> {
  const periods = groups.flatMap((group) =>
    [...(group.earlier ?? []), group].flatMap((occurrence) =>
      occurrence.alerts.flatMap(({ labels, status, startsAt, endsAt }) => {
        const { receivedAt } = occurrence;
        const alert = fromLabels(labels);
        const { cluster, name, node, runbook, severity = "" } = alert;
        if (INFO_SEVERITIES.includes(severity.toLowerCase())) return [];
        const from = Math.min(startsAt, receivedAt);
        const isFiring = status === "firing" && occurrence === group && group.status === "firing";
        const to = isFiring ? undefined : Math.max(from, Math.min(endsAt ?? receivedAt, receivedAt));
        const period = { from, to, name, node, runbook, group: group.key, reportedAt: to ?? receivedAt };
        return [{ cluster, period: { ...period, isAcute: isAcuteAlert(alert) } }];
      }),
    ),
  );
  return new Map(
    [...Map.groupBy(periods, ({ cluster }) => cluster)].map(([cluster, own]) => [
      cluster,
      own.map(({ period }) => period),
    ]),
  );
}

/**
 * Merges an alert that was reported twice, such as by sealwatch and by Alertmanager, into one period. Only the alert
 * store knows what still fires, so a recorded alert that is no longer in the store ends at its last report.
 */
export function mergeAlertPeriods(
  recorded: readonly RecordedAlert[],
  stored: readonly RecordedAlert[] = [],
): readonly RecordedAlert[] {
  const all = [...recorded.map((each) => ({ ...each, to: each.to ?? each.reportedAt })), ...stored];
  const merged: RecordedAlert[] = [];
  const newest = new Map<string, number>();
  for (const alert of all.toSorted((left, right) => left.from - right.from)) {
    const key = `${alert.name} ${alert.node ?? ""}`;
    const index = newest.get(key) ?? merged.length;
    const last = merged[index];
    if (last === undefined || endOf(last) < alert.from) newest.set(key, merged.push(alert) - 1);
    else if (endOf(alert) >= endOf(last)) merged[index] = { ...alert, from: last.from };
  }
  return merged;
}
