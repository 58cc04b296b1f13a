import { valuesOf } from "../../alerting/records/read-alerts.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { AlertGroup } from "../../runs/runner/ports.ts";
import type { Insight } from "../insight.ts";
import type { AlertCard } from "../render/alert-card.ts";
import type { MatchAlert } from "./match-alert.ts";

export type AlertActionReader = (
  group: AlertGroup,
) => Promise<Pick<AlertCard, "next" | "recovery"> & { readonly againAt?: Timestamp }>;

/** The action changes without a notification, so a card that may show one is rendered again. */
const REFRESH_MS = 10_000;
const STALE_MS = 60_000;

/** Only the newest cards show an action: in a storm, their edits would use up Slack's rate limit. */
const MAX_CARDS = 20;

/** Finds the next action for the card of an alert that a problem of the diagnosis stands for. */
export function createAlertActionReader(
  insight: Pick<Insight, "cluster" | "alertActionSelector">,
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
      return {};
    }
    const byAge = [...newest.set(group.key, group.startsAt)].toSorted(([, left], [, right]) => right - left);
    newest = new Map(byAge.slice(0, MAX_CARDS));
    if (!newest.has(group.key)) return {};
    const view = await insight.cluster(cluster);
    const againAt = clock.now() + REFRESH_MS;
    if (view === undefined || clock.now() - view.at > STALE_MS) return { againAt };
    const { next, recovery } = select(view);
    return { next, recovery: match(group, recovery) && recovery, againAt };
  };
}
