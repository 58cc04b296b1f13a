import { formatDuration } from "../../lib/duration.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import { formatForeign, formatLine } from "../../runbook/formatting.ts";
import { isInside } from "../../runs/engine/blocks.ts";
import { LAST_LINES, printedNow, viewPrinted, type PrintedView } from "../../runs/engine/printed.ts";
import type {
  Evidence,
  FinishedRun,
  GateRecord,
  LockHolder,
  Note,
  OpenRun,
  StepRecord,
} from "../../runs/engine/run.ts";
import {
  answerWords,
  choiceCommand,
  stepDepth,
  stepPlace,
  viewGate,
  viewRun,
  type GateView,
} from "../../runs/engine/view.ts";
import { allVotes } from "../../runs/engine/vote-expiry.ts";
import { drawLine, drawText } from "./draw-text.ts";

const MARKS: Readonly<Record<StepRecord["status"], string>> = {
  pending: "·",
  running: "▸",
  done: "✔",
  unexpected: "≠",
  failed: "✘",
  skipped: "–",
  planned: "◇",
};

/** Characters of a hash that are shown for comparison. */
const SHORT_HASH = 12;

/** `key` identifies the lines, so that they are printed only once. */
type RunLine = { readonly key: string; readonly lines: readonly string[] };

/** Draws what a step said, or else how the run ended, as lines. */
type Draw = (text: string, step: string | undefined, indent?: string) => readonly string[];

/** Renders the run so far. Steps whose key is in `printed` are skipped, because a run may have a thousand. */
export function renderRun(
  run: OpenRun | FinishedRun,
  printed: ReadonlySet<string> = new Set(),
  styled = false,
): readonly RunLine[] {
  const draw: Draw = (text, step, indent = "") => drawText(formatRunText(run, text, step), { indent, styled });
  const noteLines = (note: Note) => drawText(formatForeign(noteText(note)), { indent: "    ", styled });
  const steps = run.steps.filter((step) => step.attempts > 0);
  const shown = unprintedSteps(run.steps, printed);
  const notes = run.notes
    .map((note, index) => ({ key: `note:${index}`, note }))
    .filter(({ key }) => !printed.has(key))
    .map(({ key, note }) => ({ line: { key, lines: noteLines(note) }, before: stepAfter(note, steps) }));
  const notesBefore = (step?: StepRecord) =>
    notes.filter(({ before }) => shown.find((each) => each === before) === step).map(({ line }) => line);
  return [
    ...banner(run),
    ...shown.flatMap((step) => [...notesBefore(step), renderStep(step, draw, styled)]),
    ...run.gates.flatMap((record) => renderGate(record, run.id)),
    ...notesBefore(),
    ...run.evidence.map((evidence, index) => ({ key: `evidence:${index}`, lines: [evidenceText(evidence)] })),
    ...standing(run, draw),
  ];
}

/** Below a later step, a note such as "the token of this call was revoked" would seem to be about that step. */
function stepAfter({ at }: Note, steps: readonly StepRecord[]): StepRecord | undefined {
  const during = steps.findLastIndex(({ startedAt }) => startedAt !== undefined && startedAt < at);
  return during === -1 ? undefined : steps[during + 1];
}

export function gateLines(gate: GateView): readonly string[] {
  return [
    `  ⛔ GATE ${gate.id} (${gate.danger}): ${gate.ask}`,
    `    call:  ${gate.call}`,
    ...gate.facts.map((fact) => `    now:   ${fact}`),
    `    cost:  ${gate.cost}`,
    `    proof: ${gate.proof}`,
    `    plan:  ${gate.planHash.slice(0, SHORT_HASH)}`,
    ...gate.differences.map((difference) => `    CHANGED since the earlier approval, which is now void: ${difference}`),
  ];
}

function banner({ dryRun, drill }: OpenRun | FinishedRun): readonly RunLine[] {
  return [
    ...(dryRun ? [{ key: "dry-run", lines: ["  DRY RUN: only reads and plans; changes nothing"] }] : []),
    ...(drill ? [{ key: "drill", lines: ["  DRILL: this run is for practice, but its calls are real"] }] : []),
  ];
}

function renderGate(record: GateRecord, runId: string): readonly RunLine[] {
  const { gate, outcome, text } = record;
  const view = viewGate(gate);
  const from = gate.groups.length === 0 ? "" : ` of ${gate.groups.join(" or ")}`;
  const who = gate.notTheStarter
    ? ", not from the starter or the person in charge; another person runs"
    : `; the starter${gate.groups.length === 0 ? "" : ", if in that group,"} may agree, or any other responder`;
  const asked: RunLine = {
    key: `gate:${gate.id}`,
    lines: [
      ...gateLines(view),
      `    needs ${gate.approvals} approval(s)${from}${who}:`,
      `      sealwatch approve ${runId} ${shellWord(gate.id)} --plan ${gate.planHash.slice(0, SHORT_HASH)}`,
    ],
  };
  const votes = allVotes(record).map((vote) => ({
    key: `vote:${gate.id}:${vote.by.id}:${vote.at}`,
    lines: [`    approved by ${vote.by.name}${vote.expired ? " (expired)" : ""}`],
  }));
  if (outcome === "open") return [asked, ...votes];
  const loud = outcome === "broken" ? "!!! " : "";
  return [
    asked,
    ...votes,
    { key: `gate:${gate.id}:${outcome}`, lines: [`    ${loud}gate ${gate.id}: ${text ?? outcome}`] },
  ];
}

/** A block whose beginning is on the screen ends below the steps inside it. */
function unprintedSteps(steps: readonly StepRecord[], printed: ReadonlySet<string>): readonly StepRecord[] {
  const hasEnded = (block: StepRecord): boolean => printed.has(stepKey({ ...block, status: "running" }));
  const ordered: StepRecord[] = [];
  for (const step of steps.filter((each) => each.attempts > 0 && !printed.has(stepKey(each)))) {
    const around = ordered.findIndex((block) => isInside(step.id, block.id) && hasEnded(block));
    ordered.splice(around === -1 ? ordered.length : around, 0, step);
  }
  return ordered;
}

function stepKey({ id, attempts, status }: StepRecord): string {
  return `step:${id}:${attempts}:${status}`;
}

function renderStep(step: StepRecord, draw: Draw, styled: boolean): RunLine {
  const took =
    step.startedAt !== undefined && step.endedAt !== undefined
      ? ` (${formatDuration(step.endedAt - step.startedAt)})`
      : "";
  const indent = "  ".repeat(stepDepth(step.id));
  const place = stepPlace(step.id);
  const printed = step.printed === undefined || step.status === "running" ? undefined : viewPrinted(step.printed);
  const text = [...printedLines(printed, `      ${indent}`), ...draw(step.text ?? "", step.id, `      ${indent}`)];
  const title = drawLine(formatLine(step.title), styled);
  return {
    key: stepKey(step),
    lines: [
      [`  ${indent}${MARKS[step.status]} ${title}${place === undefined ? "" : ` [${place}]`}${took}`, ...text].join(
        "\n",
      ),
    ],
  };
}

/** The bar keeps a program's lines from passing for sealwatch's own. */
function printedLines(printed: PrintedView | undefined, indent: string): readonly string[] {
  if (printed === undefined) return [];
  return [`${indent}${printed.caption}`, ...printed.text.split("\n").map((line) => `${indent}│ ${line}`.trimEnd())];
}

function noteText({ by, text }: Note): string {
  return by === undefined || text.startsWith(by.name) || text.startsWith("BREAK-GLASS") ? text : `${by.name}: ${text}`;
}

function evidenceText({ by, name, bytes, sha256 }: Evidence): string {
  return `    ${by.name} attached ${name}: ${bytes} bytes, sha256:${sha256}`;
}

function standing(run: OpenRun | FinishedRun, draw: Draw): readonly RunLine[] {
  if (run.status === "finished")
    return [{ key: "finished", lines: [draw(`${run.result.toUpperCase()}: ${run.text}`, undefined).join("\n")] }];
  const { phase, cancelling } = run;
  const { stateText } = viewRun(run);
  if (cancelling !== undefined) return [{ key: `cancelling:${stateText}`, lines: [`  ! ${stateText}`] }];
  switch (phase.name) {
    case "manual":
      return manualLines(run, phase, draw);
    case "asking":
      return [
        {
          key: `asking:${phase.step}:${attemptsOf(run, phase.step)}${revisionOf(phase)}`,
          lines: [
            ...draw(phase.text, phase.step, "    "),
            `    answer with ${answerWords(phase.answer)}: sealwatch answer ${run.id} VALUE`,
          ],
        },
      ];
    case "locking":
      return phase.heldBy === undefined ? [] : [lockLine(phase.heldBy, wayOn(run))];
    case "held":
    case "stuck":
    case "unknown": {
      // The key includes the attempt, so that a retry that fails with the same message is printed again.
      const key = `${phase.name}:${phase.step}:${attemptsOf(run, phase.step)}.${run.gates.length}:${stateText}`;
      const printed = printedNow(run);
      const wrote = printedLines(printed && viewPrinted(printed, LAST_LINES), "    ");
      return [{ key, lines: [`  ${draw(`! ${stateText}`, phase.step).join("\n")}`, ...wrote, ...wayOn(run)] }];
    }
    case "waiting":
    case "attempted":
    case "probing":
      return progressLines(phase, draw);
    default:
      return [];
  }
}

function revisionOf({ guard }: { readonly guard?: { readonly revision: number } }): string {
  return guard === undefined ? "" : `:${guard.revision}`;
}

function manualLines(
  run: OpenRun,
  phase: Extract<OpenRun["phase"], { name: "manual" }>,
  draw: Draw,
): readonly RunLine[] {
  const work = [...draw(phase.text, phase.step, "    "), ...phase.commands.map((command) => `    $ ${command}`)];
  const mayConfirm = viewRun(run).choices.includes("confirm-manual");
  const lines = mayConfirm ? [...work, `    when it is done: sealwatch confirm ${run.id}`] : work;
  return [{ key: `manual:${phase.step}${revisionOf(phase)}`, lines }, ...progressLines(phase, draw)];
}

function progressLines(
  { step, progress }: { step: string; progress?: string | undefined },
  draw: Draw,
): readonly RunLine[] {
  return progress === undefined
    ? []
    : [{ key: `progress:${step}:${progress}`, lines: draw(`… ${progress}`, step, "    ") }];
}

/** Prints every choice as a full command, because the reader may be at another terminal than the prompt. */
function wayOn(run: OpenRun): readonly string[] {
  const view = viewRun(run);
  return view.choices.map((choice) => `      ${choiceCommand(choice, view)}`);
}

function lockLine({ runId, since }: LockHolder, ways: readonly string[]): RunLine {
  return {
    key: `lock:${runId}:${since}`,
    lines: [
      `  ! waiting for the cluster: run ${runId} has held its lock since ${new Date(since).toISOString()}`,
      ...ways,
    ],
  };
}

function attemptsOf(run: OpenRun, step: string): number {
  return run.steps.find(({ id }) => id === step)?.attempts ?? 0;
}
