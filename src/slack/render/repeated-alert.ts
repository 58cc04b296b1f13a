import {
  alertNames,
  firingSign,
  openButtons,
  runLine,
  SHOWN_RUNS,
  describeLocation,
  type AlertCard,
} from "./alert-card.ts";
import { context, header, section, type Content } from "./content.ts";
import { line, time } from "./mrkdwn.ts";

/** The reply to a card whose alert is back. People read it in the channel, far below the card, so it stands alone. */
export function firingAgain(card: AlertCard): Content {
  const { group, runbook, notices = [] } = card;
  const firing = group.alerts.filter(({ status }) => status === "firing");
  const shown = firing.length === 0 ? group : { ...group, alerts: firing };
  const fires = firing.length === 0 ? "may be firing again" : "is firing again";
  const text = [
    ...notices.slice(0, 2).map((notice) => `:mega: *${line(notice, 400)}*`),
    `${firingSign(group)} *${line(alertNames(shown))}* ${fires} since ${time(group.startsAt)}`,
    describeLocation(shown),
  ].join("\n");
  return { text, blocks: [section(text), ...(runbook === undefined ? [] : openButtons(card, runbook))] };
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
