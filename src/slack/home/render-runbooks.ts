import { usualRunbooks } from "../../runbook/request/search.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Catalog } from "../bot.ts";
import { section, type Block } from "../render/content.ts";
import { bold } from "../render/mrkdwn.ts";
import { headerLine } from "../render/runbook-text.ts";
import { startRow } from "../render/start-button.ts";
import { ACTIONS } from "../ids.ts";

/** With more runbooks than this, only the usual ones get a button, below a search field. */
const MAX_BUTTONS = 5;

export function runbookBlocks(catalog: Catalog): readonly Block[] {
  const runbooks = [...catalog().values()].map(({ runbook }) => runbook);
  if (runbooks.length === 0) return [];
  if (runbooks.length <= MAX_BUTTONS)
    return [{ type: "divider" }, section("*Start a runbook*"), ...runbooks.map(runbookButton)];
  return [
    { type: "divider" },
    {
      ...section(`*Start a runbook*\n${runbooks.length} available; type part of a runbook's or an alert's name.`),
      accessory: {
        type: "external_select",
        action_id: ACTIONS.pickRunbook,
        min_query_length: 0,
        placeholder: { type: "plain_text", text: "Search runbooks" },
      },
    } as Block,
    ...usualRunbooks(runbooks).map(({ id, title }) => startRow(bold(title), { id })),
  ];
}

/** An `action_id` must be unique within a block, so each button has its own block. */
function runbookButton({ id, title, meaning }: Runbook): Block {
  return startRow(`${bold(title)}\n${headerLine(meaning, 200)}`, { id });
}
