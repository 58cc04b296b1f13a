import type { Timestamp } from "../../lib/clock.ts";
import { briefingOf } from "../../runs/engine/briefing.ts";
import { shownText } from "../../runs/engine/failure-summary.ts";
import { showValue } from "../../runs/engine/program.ts";
import { shownSteps } from "../../runs/engine/rounds.ts";
import type { GateRecord, StepRecord } from "../../runs/engine/run.ts";
import { allVotes } from "../../runs/engine/vote-expiry.ts";
import { lastingText, type AnyRun } from "../../runs/screen/remarks.ts";
import { section, type Block } from "./content.ts";
import { MAX } from "./limits.ts";
import { bold, code, escape, line, time } from "./mrkdwn.ts";
import { describeRunStatus, stepSign } from "./run-status.ts";
import { runText } from "./runbook-text.ts";

/** Everything behind "Details", as mrkdwn: who started what, then each step, gate, note and attachment in order of time. */
function traceEntries(run: AnyRun): readonly string[] {
  const inputs = Object.entries(run.inputs)
    .filter(([, value]) => value !== "")
    .map(([name, value]) => `${line(run.runbook.inputs[name]?.title ?? name, 60)} ${code(showValue(value), 120)}`);
  const steps = shownSteps(run).filter(({ id, attempts }) => attempts > 0 && !Object.hasOwn(run.blocks, id));
  const entries: readonly Entry[] = [
    { at: run.startedAt, text: `${bold(run.startedBy.name)} started ${code(run.id)}: ${inputs.join(", ")}` },
    ...steps.map((step) => ({ at: step.startedAt ?? 0, text: stepEntry(run, step) })),
    ...run.gates.flatMap(gateEntries),
    // Slack gets the logs' lines from the cluster's status, which may leave them out.
    ...run.notes
      .filter(({ kind }) => kind !== "log")
      .map(({ at, by, text }) => ({
        at,
        text: `${by === undefined ? "" : `${bold(by.name)}: `}${escape(text)}`,
      })),
    ...run.evidence.map(({ at, by, name, sha256 }) => ({
      at,
      text: `${bold(by.name)} attached ${code(name, 200)}, ${code(`sha256:${sha256}`)}`,
    })),
    ...(run.status === "finished"
      ? [{ at: run.finishedAt, text: describeRunStatus({ ...run, annotations: undefined }) }]
      : []),
  ];
  return entries.toSorted((left, right) => left.at - right.at).map(({ at, text }) => `${time(at, "{time}")} ${text}`);
}

type Entry = { readonly at: Timestamp; readonly text: string };

function stepEntry(run: AnyRun, step: StepRecord): string {
  const { failure } = briefingOf(run, step.id);
  const progress = run.status === "open" && "progress" in run.phase && run.phase.step === step.id && run.phase.progress;
  const texts = [
    lastingText(run, step),
    failure && `Failed: ${failure.message}`,
    step.kind === "ask" ? shownText(step) : step.text,
    progress,
  ];
  const head = `${stepSign(run, step)} *${line(step.title)}*${step.attempts > 1 ? ` (attempt ${step.attempts})` : ""}`;
  return [head, ...texts.flatMap((text) => (text ? runText(run, text, step.id) : []))].join("\n");
}

function gateEntries(record: GateRecord): readonly Entry[] {
  const { gate, text, closedAt } = record;
  const facts = gate.plan.preconditions.map((fact) => `\n• ${line(fact.text, 600)}`).join("");
  return [
    {
      at: gate.openedAt,
      text: `Approval asked for ${code(gate.plan.explain.call)}${record.outcome === "open" ? "" : facts}`,
    },
    ...allVotes(record).map(({ at, by, expired }) => ({
      at,
      text: `${bold(by.name)} approved${expired ? " (expired)" : ""}`,
    })),
    ...(closedAt === undefined ? [] : [{ at: closedAt, text: `Gate closed: ${line(text ?? "", 900)}` }]),
  ];
}

/** These and the blocks around them fit into a modal. */
const MAX_SECTIONS = 60;

/** The trace in as few sections as possible. A run of hundreds of steps loses its middle. */
export function traceBlocks(run: AnyRun): readonly Block[] {
  const texts: string[] = [];
  for (const entry of traceEntries(run)) {
    const joined = `${texts.at(-1)}\n${entry}`;
    if (texts.length > 0 && joined.length <= MAX.section) texts[texts.length - 1] = joined;
    else texts.push(entry);
  }
  if (texts.length > MAX_SECTIONS)
    texts.splice(
      MAX_SECTIONS / 2,
      texts.length - MAX_SECTIONS,
      "_Slack has no room for the steps in between; the export has them._",
    );
  return texts.map((text) => section(text));
}
