import { valuesOf } from "../../alerting/records/read-alerts.ts";
import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import { isAuditEventAlert } from "../../vocabulary/audit-events.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { AlertGroup } from "../../runs/runner/ports.ts";
import type { Insight } from "../insight.ts";
import type { AlertCard } from "../render/alert-card.ts";
import { CLIENTS_RUNBOOK, hasChanges } from "../render/changes.ts";
import type { MatchAlert } from "./match-alert.ts";

export type AlertActionReader = (group: AlertGroup) => Promise<
  Pick<AlertCard, "cause" | "next" | "recovery" | "changesOf"> & {
    /** `next` without log text. */
    readonly plainNext?: AlertCard["next"];
    readonly againAt?: Timestamp;
  }
>;

/** The next action can change without a notification, so a card that may show one is rendered again this often. */
const REFRESH_MS = 10_000;
const STALE_MS = 60_000;

/** Only the newest cards show an action: in a storm, their edits would use up Slack's rate limit. */
const MAX_CARDS = 20;

/** Finds the next action for an alert's card, if the alert corresponds to a problem of the diagnosis. */
export function createAlertActionReader(
  insight: Pick<Insight, "cluster" | "alertActionSelector" | "withoutLogs">,
  match: MatchAlert,
  clock: Clock,
): AlertActionReader {
  let newest = new Map<string, Timestamp>();
  return async (group) => {
    const alerts = group.alerts.filter(({ status }) => status === "firing" && group.status === "firing");
    const [cluster, other] = valuesOf({ ...group, alerts }, "vault_cluster");
    const select = insight.alertActionSelector?.(
      alerts.map(({ labels }) => labels),
      match(group)?.runbook,
    );
    if (cluster === undefined || other !== undefined || select === undefined) {
      newest.delete(group.key);
      return await offerEvents(insight, { ...group, alerts });
    }
    const byAge = [...newest.set(group.key, group.startsAt)].toSorted(([, left], [, right]) => right - left);
    newest = new Map(byAge.slice(0, MAX_CARDS));
    if (!newest.has(group.key)) return {};
    const view = await insight.cluster(cluster);
    const againAt = clock.now() + REFRESH_MS;
    if (view === undefined || clock.now() - view.at > STALE_MS) return { againAt };
    const { cause, next, recovery } = select(view);
    const plainNext = select(insight.withoutLogs(view)).next;
    return {
      cause,
      next,
      plainNext,
      recovery: match(group, recovery) && recovery,
      changesOf: offerChanges(view, next),
      againAt,
    };
  };
}

function offerChanges(view: ClusterStatusView, next: AlertCard["next"]): string | undefined {
  return next?.runbook?.id === CLIENTS_RUNBOOK && hasChanges(view) ? view.cluster : undefined;
}

/** The alert for a security event names no caller, so its card offers the list of recent changes, which does. */
async function offerEvents(
  insight: Pick<Insight, "cluster">,
  group: AlertGroup,
): Promise<Pick<AlertCard, "changesOf">> {
  const [cluster, other] = valuesOf(group, "vault_cluster");
  if (cluster === undefined || other !== undefined || !valuesOf(group, "alertname").some(isAuditEventAlert)) return {};
  return hasChanges(await insight.cluster(cluster)) ? { changesOf: cluster } : {};
}
