import type { AlertFact, AlertOccurrence } from "../../runs/runner/ports.ts";
import { openButtons } from "./alert-buttons.ts";
import {
  alertNames,
  firingSign,
  relatedBlocks,
  runLine,
  SHOWN_RUNS,
  describeLocation,
  type AlertCard,
} from "./alert-card.ts";
import { context, header, section, type Content } from "./content.ts";
import { line, time } from "./mrkdwn.ts";

/** The reply to a card whose alert is back. */
export function firingAgain(card: AlertCard): Content {
  const { group } = card;
  const firing = group.alerts.filter(({ status }) => status === "firing");
  return firing.length === 0
    ? reply(card, group, "may be firing again")
    : reply(card, { ...group, alerts: firing }, "is firing again");
}

/** The reply to a card whose group has got these alerts too. */
export function alsoFiring(card: AlertCard, alerts: readonly AlertFact[]): Content {
  const startsAt = Math.min(...alerts.map((alert) => alert.startsAt));
  return reply(card, { ...card.group, alerts, startsAt }, "is also firing");
}

/** People read it in the channel, far below the card, so it stands alone. */
function reply(card: AlertCard, shown: AlertOccurrence, fires: string): Content {
  const { runbook, notices = [], runs, related = [] } = card;
  const text = [
    ...notices.slice(0, 2).map((notice) => `:mega: *${line(notice, 400)}*`),
    `${firingSign(card.group)} *${line(alertNames(shown))}* ${fires} since ${time(shown.startsAt)}`,
    describeLocation(shown),
  ].join("\n");
  const open = relatedBlocks({ ...card, related: [...runs.filter((run) => run.status === "open"), ...related] });
  return { text, blocks: [section(text), ...open, ...(runbook === undefined ? [] : openButtons(card, runbook))] };
}

const NEVER_RESOLVED = "Alertmanager never reported it as resolved, as happens under a silence or an inhibition. ";

/** The card of an occurrence that a newer one has replaced. It says "Resolved" only if Alertmanager has reported that. */
export function earlierCard({ group, runs, externalUrl }: Pick<AlertCard, "group" | "runs" | "externalUrl">): Content {
  const isResolved = group.status === "resolved";
  const state = isResolved
    ? `:white_check_mark: *Resolved* ${time(group.receivedAt)}, began ${time(group.startsAt)}`
    : `:grey_question: *No longer reported*: began ${time(group.startsAt)}, last reported ${time(group.receivedAt)}`;
  const blocks = [
    header(alertNames(group)),
    section(`${state}\n${describeLocation(group)}`),
    ...runs.slice(0, SHOWN_RUNS).map((run) => runLine(run, externalUrl)),
    context(`${isResolved ? "" : NEVER_RESOLVED}A newer card shows what fired later.`),
  ];
  return {
    text: `${isResolved ? "Resolved" : "No longer reported"}: ${line(alertNames(group))} ${describeLocation(group)}`,
    blocks,
  };
}
