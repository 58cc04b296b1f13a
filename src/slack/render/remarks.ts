import { plainPath } from "../../runbook/steps.ts";
import { chartsOf } from "../../runs/charts.ts";
import { shownText } from "../../runs/engine/failure-summary.ts";
import { recordIdOf } from "../../runs/engine/rounds.ts";
import type { StepRecord } from "../../runs/engine/run.ts";
import { viewRun } from "../../runs/engine/view.ts";
import { isRemark, toneOf, type AnyRun } from "../../runs/screen/remarks.ts";
import { KEYS } from "../ids.ts";
import { section, type Block, type Content, type DesiredMessage } from "./content.ts";
import { line } from "./mrkdwn.ts";
import { stepSign } from "./run-status.ts";
import { runText } from "./runbook-text.ts";
import { needsOwnMessage } from "./step-message.ts";

/** Which message shows each of a run's remarks. */
export type RemarkAssignment = {
  /** Keyed by the step whose request shows them. */
  readonly before: ReadonlyMap<string, readonly StepRecord[]>;
  /** Keyed by the step whose gate shows them. A failure after that gate does not repeat them. */
  readonly atGate: ReadonlyMap<string, readonly StepRecord[]>;
  /** Those since the last request: on the card, and in the end on the last message. */
  readonly rest: readonly StepRecord[];
  /** Those with a message of their own. */
  readonly alone: readonly StepRecord[];
};

/** Characters of remarks in one message. A gate takes few, so that Approve stays on a phone's first screen. */
const MAX_REMARK_CHARACTERS = { gate: 200, other: 2500 };
const MOST = { remarks: 20, charts: 3 };

/**
 * A remark is attached to the next request that is open or was posted. A request that closed before it reached Slack
 * gets none, so no remark is lost with it.
 */
export function assignRemarks(run: AnyRun, isPosted: (key: string) => boolean): RemarkAssignment {
  const before = new Map<string, readonly StepRecord[]>();
  const atGate = new Map<string, readonly StepRecord[]>();
  const alone: StepRecord[] = [];
  const waiting: StepRecord[] = [];
  const take = (room: number): readonly StepRecord[] => {
    const taken = waiting.splice(0);
    const length = taken.reduce((sum, { text = "" }) => sum + text.length, 0);
    const { charts = [] } = chartsOfRemarks(run, taken);
    if (taken.length <= MOST.remarks && charts.length <= MOST.charts && length <= room) return taken;
    alone.push(...taken);
    return [];
  };
  const said = new Set(run.notes.map(({ text }) => text));
  for (const step of run.steps.filter(({ attempts }) => attempts > 0)) {
    if (hasGate(run, step)) atGate.set(step.id, take(MAX_REMARK_CHARACTERS.gate));
    else if (hasRequest(run, step, isPosted)) {
      before.set(step.id, take(MAX_REMARK_CHARACTERS.other));
      // The closed request says why it was withdrawn.
      if (step.withdrawn) continue;
    }
    if (said.has(step.text ?? "") || !isShown(run, step)) continue;
    const isAlone = needsOwnMessage(run, step) || isPosted(KEYS.step(run.id, plainPath(step.id), step.attempts));
    if (isAlone) alone.push(...take(-1), step);
    else waiting.push(step);
  }
  return { before, atGate, rest: take(MAX_REMARK_CHARACTERS.other), alone };
}

function isShown(run: AnyRun, step: StepRecord): boolean {
  return isRemark(run, step) || chartsOf(run, step.id).length > 0;
}

function hasGate({ gates }: AnyRun, { id, startedAt = 0 }: StepRecord): boolean {
  return gates.some(({ gate }) => recordIdOf({ gates }, gate) === id && gate.openedAt >= startedAt);
}

function hasRequest(run: AnyRun, { id, attempts }: StepRecord, isPosted: (key: string) => boolean): boolean {
  if (run.status === "open" && "step" in run.phase && run.phase.step === id && viewRun(run).state === "waiting")
    return true;
  return (["manual", "asking", "stuck"] as const).some((kind) =>
    isPosted(KEYS.open(run.id, kind, plainPath(id), String(attempts))),
  );
}

export function remarkBlocks(run: AnyRun, remarks: readonly StepRecord[] = []): readonly Block[] {
  return remarks
    .filter((step) => isRemark(run, step))
    .map((step) => {
      const sign = toneOf(run, step) === "neutral" ? "" : `${stepSign(run, step)} `;
      return section(`${sign}*${line(step.title)}*\n${runText(run, shownText(step), step.id)}`);
    });
}

/** Puts remarks above a message, and their charts below it. */
export function withRemarks<Message extends Content>(
  run: AnyRun,
  remarks: readonly StepRecord[] | undefined,
  message: Message,
): Message {
  return { ...message, blocks: [...remarkBlocks(run, remarks), ...message.blocks], ...chartsOfRemarks(run, remarks) };
}

export function chartsOfRemarks(run: AnyRun, remarks: readonly StepRecord[] = []): Pick<DesiredMessage, "charts"> {
  const charts = remarks.flatMap(({ id }) => chartsOf(run, id));
  return charts.length === 0 ? {} : { charts };
}
