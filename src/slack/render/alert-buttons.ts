import { isInfo } from "../../alerting/records/read-alerts.ts";
import { REOPEN_RUNBOOK } from "../../runs/engine/sealed-outcome.ts";
import { ACTIONS } from "../ids.ts";
import type { AlertCard, OfferedRunbook } from "./alert-view.ts";
import { buttons, fittingLabel, type Block, type Button } from "./content.ts";
import { joinButton } from "./joining.ts";

const SHOWN_RUNBOOKS = 3;

/**
 * Join comes first. Each start button has its own row, because Slack refuses the same action id twice within one row.
 */
export function openButtons(card: AlertCard, runbook: OfferedRunbook): readonly Block[] {
  const open = [...card.runs, ...(card.related ?? [])].find(
    ({ status, dryRun, drill }) => status === "open" && !dryRun && !drill,
  );
  const starts = startButtons(card, runbook);
  if (open === undefined) return starts.map((button) => buttons(button));
  const plain = starts.map(({ style: _style, ...button }) => button);
  return [buttons(joinButton(open), ...plain.slice(0, 1)), ...plain.slice(1).map((button) => buttons(button))];
}

function startButtons(card: AlertCard, runbook: OfferedRunbook): readonly Button[] {
  const value = `alert:${card.id}`;
  if (card.next?.isRunInCharge === true) return [];
  if (card.reopens === true)
    return [{ action: ACTIONS.openRunbookForm, text: "Reopen…", value: `${value}:${REOPEN_RUNBOOK}` }];
  if (isLedElsewhere(card) && card.recovery !== undefined) return [];
  if (card.recovery !== undefined && card.recovery !== runbook.id)
    return [
      {
        action: ACTIONS.openRunbook,
        text: "Recover step by step",
        value: `${value}:${card.recovery}`,
        style: "primary",
      },
    ];
  const needsInputs = runbook.needsInputs === true;
  const action = needsInputs ? ACTIONS.openRunbookForm : ACTIONS.openRunbook;
  const dots = needsInputs ? "…" : "";
  const text = fittingLabel(`Open runbook: ${runbook.title}${dots}`, `Open runbook${dots}`);
  const others = (card.others ?? []).slice(0, SHOWN_RUNBOOKS).map((other): Button => ({
    action: ACTIONS.openRunbookForm,
    text: fittingLabel(`${other.title}…`, `Open ${other.id}…`),
    value: `${value}:${other.id}`,
  }));
  const style = isInfo(card.group) ? {} : ({ style: "primary" } as const);
  return [{ action, text, value, ...style }, ...others];
}

/** A run outside the card's thread, such as an upgrade, leads the recovery. */
function isLedElsewhere({ next, runs }: AlertCard): boolean {
  return typeof next?.run === "string" && runs.every(({ id }) => id !== next.run);
}
