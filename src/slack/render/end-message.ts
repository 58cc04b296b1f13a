import { finalNodesText } from "../../runs/engine/final-nodes.ts";
import type { FinishedRun, StepRecord } from "../../runs/engine/run.ts";
import { outcomeOf, screenOf } from "../../runs/screen/screen.ts";
import { ACTIONS, KEYS, writeValue } from "../ids.ts";
import { chartsOfRemarks, remarkBlocks } from "./remarks.ts";
import { buttons, context, section, type DesiredMessage } from "./content.ts";
import { noteButton } from "./incident.ts";
import { line, link } from "./mrkdwn.ts";
import { detailsButton, offerButtons } from "./run-buttons.ts";
import type { RunContext } from "./run-context.ts";
import { formatModePrefix, outcomeSign, pageOf, took } from "./run-status.ts";
import { runLine, runText } from "./runbook-text.ts";

/**
 * How a run ended. The message's link contains the head of the hash chain, which someone who rewrites the store cannot
 * change in Slack.
 */
export function endMessage(
  run: FinishedRun,
  head: string,
  runContext: RunContext,
  remarks: readonly StepRecord[],
): DesiredMessage {
  const title = `${outcomeSign(run)}: ${runLine(run, outcomeOf(run).text, 800)}`;
  const postmortem = { action: ACTIONS.postmortem, text: "Draft the post-mortem", value: writeValue(run.id, "") };
  const nodes = finalNodesText(run);
  return {
    key: KEYS.end(run.id),
    mode: "once",
    urgent: true,
    broadcast: (run.result === "failed" && !run.dryRun) || run.result === "aborted",
    text: `${formatModePrefix(run)}${line(run.runbook.title)} on ${line(run.cluster, 100)}: ${title}`,
    blocks: [
      section(`${outcomeSign(run)}: ${runText(run, outcomeOf(run).text)}`),
      ...(nodes === undefined ? [] : [section(line(nodes, 2000))]),
      ...remarkBlocks(run, remarks),
      buttons(
        ...offerButtons(run, screenOf(run, runContext).offers),
        detailsButton(run),
        ...(run.dryRun || run.drill ? [] : [noteButton(run)]),
        ...(run.dryRun ? [] : [postmortem]),
      ),
      context(
        `after ${took(run)}`,
        link(`${pageOf(run, runContext.externalUrl)}#sha256:${head}`, "Record of this run"),
      ),
    ],
    ...chartsOfRemarks(run, remarks),
  };
}
