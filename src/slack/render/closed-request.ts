import { briefingOf } from "../../runs/engine/briefing.ts";
import { shownText } from "../../runs/engine/failure-summary.ts";
import { CONFIRMED } from "../../runs/engine/guard.ts";
import type { StepRecord } from "../../runs/engine/run.ts";
import { noteKind } from "../../runs/engine/note-kind.ts";
import { viewRun } from "../../runs/engine/view.ts";
import { lastingText, type AnyRun } from "../../runs/screen/remarks.ts";
import type { OpenKind } from "../ids.ts";
import { context, textContent, section, type Content } from "./content.ts";
import { bold, line } from "./mrkdwn.ts";
import { stepSign } from "./run-status.ts";
import { runText } from "./runbook-text.ts";

const LONGEST = 800;

/**
 * A request that is no longer open: its title and outcome, without commands and buttons. A task that was carried out
 * keeps its text, which may warn of what comes after it.
 */
export function closedMessage(run: AnyRun, kind: OpenKind, step: string): Content {
  const { guard, currentStep } = viewRun(run);
  if (currentStep === step && guard?.state === "withdrawn")
    return textContent(":no_entry: *Withdrawn:* this instruction is not safe now. See the latest message.");
  const record = run.steps.find(({ id }) => id === step);
  const confirmed = run.notes.findLast(
    (note) => noteKind(run, note) === "confirmed" && record !== undefined && isDuring(note.at, record),
  );
  if (kind === "asking" && record?.kind === "manual" && confirmed?.by !== undefined)
    return textContent(`${CONFIRMED}: ${bold(confirmed.by.name)}`);
  return endedMessage(run, kind, record);
}

function isDuring(at: number, { startedAt = 0, endedAt = Infinity }: StepRecord): boolean {
  return at >= startedAt && at <= endedAt;
}

function endedMessage(run: AnyRun, kind: OpenKind, record: StepRecord | undefined): Content {
  const step = record?.id ?? "";
  const text = `${kind === "stuck" && record?.status === "done" ? "Done" : describeOutcome(run, record)} · ${line(record?.title ?? "an earlier step")}`;
  const body = record === undefined ? "" : remainingText(run, kind, record);
  return { text, blocks: [section(text), ...(body === "" ? [] : [context(runText(run, body, step))])] };
}

function remainingText(run: AnyRun, kind: OpenKind, record: StepRecord): string {
  const { failure } = briefingOf(run, record.id);
  if (kind === "stuck" && failure !== undefined) return `Earlier: ${failure.summary ?? failure.message}`;
  return kind === "manual" && record.annotations?.summary === undefined ? lastingText(run, record) : "";
}

function describeOutcome(run: AnyRun, record: StepRecord | undefined): string {
  if (record?.startedAt === undefined) return "Withdrawn: the answer was changed";
  const { kind, status, by, endedAt } = record;
  // A task that ended with an answer has that as its summary.
  if (kind === "manual" && status === "done" && record.annotations?.summary === undefined)
    return by === undefined ? "Ended" : `Done by ${line(by.name, 80)}`;
  if (endedAt !== undefined)
    return `${status === "done" ? "" : `${stepSign(run, record)} `}${line(shownText(record) || "No longer needed", LONGEST)}`;
  return run.status === "finished" ? "Closed, the run ended" : "Closed";
}
