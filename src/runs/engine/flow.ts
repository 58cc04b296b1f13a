import { formatDuration } from "../../lib/duration.ts";
import { shellWord } from "../../lib/shell-word.ts";
import type { Site } from "../../vocabulary/site.ts";
import { marksOf } from "../../runbook/assembly/marks.ts";
import { constantOf, describeCondition, describeValue } from "../../runbook/expression/describe-expression.ts";
import { previewTemplate } from "../../runbook/expression/preview-template.ts";
import {
  stepKind,
  type CheckStep,
  type DoStep,
  type ManualStep,
  type Step,
  type WaitStep,
} from "../../runbook/schema.ts";
import { CANCEL, type RunbookWithIncludes } from "../../runbook/steps.ts";
import { chainsOf, type Choice } from "../../runbook/text.ts";
import { wantsLock } from "./advance.ts";
import { gateTerms } from "./gate-terms.ts";
import {
  describeGate,
  describeStop,
  meaningsIn,
  numbered,
  vocabularyAt,
  withoutConstants,
  type NumberedStep,
  type FlowPosition,
  type Summaries,
  nestRepeats,
} from "./flow-text.ts";
import { describeValidAnswers } from "./view.ts";
import { flatten, type Flow, type FlowStep, type FlowText } from "./flow-model.ts";

type Inputs = Readonly<Record<string, string>>;

/** Describes a runbook that the linter has accepted. Texts show the `inputs` that are known, and `<name>` for the others. */
export function flowOf(book: RunbookWithIncludes, summaries: Summaries, inputs: Inputs = {}, site?: Site): Flow {
  const { runbook, included } = book;
  const top: Context = { runbook, included, summaries, inputs, site, visible: [], path: "", include: undefined };
  const own = numbered(runbook.steps, "");
  const steps = describeSteps(own, top);
  const after = { ...top, visible: own, path: `${CANCEL}.` };
  const all = flatten(steps);
  return {
    summary: summaryOf(all, wantsLock(book, summaries)),
    steps,
    ends: describeOutcomes(
      all,
      [runbook, ...Object.values(book.included)].some(({ goal }) => goal !== undefined),
    ),
    onAbort: {
      says: describeAbort(book, all),
      steps: describeSteps(numbered(runbook.onCancel?.steps ?? [], "A"), after),
    },
    names: namesOf(book, own),
  };
}

function namesOf({ runbook, included }: RunbookWithIncludes, steps: readonly NumberedStep[]): Flow["names"] {
  const vocabulary = vocabularyAt({ runbook, included, visible: ownSteps(steps) });
  return Object.entries(runbook.names ?? {})
    .filter(([name]) => vocabulary.expand([name])[0] === name)
    .map(([name, expression]) => ({ name, means: describeValue(expression, vocabulary) }));
}

function ownSteps(steps: readonly NumberedStep[]): readonly NumberedStep[] {
  return steps.flatMap((each) =>
    "forEach" in each.step ? [each, ...ownSteps(numbered(each.step.steps, `${each.number}.`))] : [each],
  );
}

const MAX_NUMBERS = 6;

/** "step 4", "steps 4, 7 and 9", or "40 steps" */
function formatStepNumbers(steps: readonly FlowStep[], joint: "and" | "or"): string {
  if (steps.length > MAX_NUMBERS) return `${joint === "or" ? "one of " : ""}${steps.length} steps`;
  const numbers = steps.map(({ number }) => number);
  const last = numbers.pop();
  if (numbers.length === 0) return `step ${last}`;
  return `${joint === "and" ? "steps" : "step"} ${numbers.join(", ")} ${joint} ${last}`;
}

function summaryOf(all: readonly FlowStep[], locks: boolean): readonly string[] {
  const changes = all.filter(({ kind }) => kind === "do");
  const people = all.filter(({ kind }) => kind === "manual" || kind === "ask");
  return [
    changes.length === 0
      ? "sealwatch only reads, and changes nothing."
      : `sealwatch changes something only in ${formatStepNumbers(changes, "and")}, after approval.`,
    ...(locks && changes.length > 0 ? ["From its first change on, the run has the cluster to itself."] : []),
    ...(people.length === 0 ? [] : [`It may need a person's work or answer in ${formatStepNumbers(people, "and")}.`]),
  ];
}

function describeOutcomes(all: readonly FlowStep[], hasGoal: boolean): readonly string[] {
  const [resolved = [], stopped = []] = ["resolved", "stopped"].map((outcome) =>
    all.filter(({ end }) => end?.outcome === outcome),
  );
  const fatal = all.filter(({ onFailure }) => onFailure === "stop");
  const unless = all.every(({ onFailure }) => onFailure === "ask") ? "" : ", unless the step says otherwise";
  const refused = all.some(({ kind }) => kind === "do") ? " A gate that is rejected or expires fails its step." : "";
  return [
    `*Resolved* after the last step${resolved.length === 0 ? "" : `, or in ${formatStepNumbers(resolved, "or")}`}.`,
    ...(hasGoal ? ["*Stopped* instead, unless a new reading shows that the goal is reached."] : []),
    ...(stopped.length === 0 ? [] : [`*Stopped* in ${formatStepNumbers(stopped, "or")}.`]),
    ...(fatal.length === 0 ? [] : [`*Failed* if ${formatStepNumbers(fatal, "or")} fails.`]),
    `If a step fails, the run waits until a person retries, skips or aborts${unless}.${refused}`,
  ];
}

function describeAbort({ runbook: { onCancel } }: RunbookWithIncludes, all: readonly FlowStep[]): string {
  const undone = all.some(({ kind }) => kind === "do" || kind === "manual") ? "Nothing is undone. " : "";
  if (onCancel === undefined) return `${undone}The run ends as aborted.`;
  return `${undone}These steps still run, for ${formatDuration(onCancel.timeout)} at most; then the run ends as aborted.`;
}

type Context = FlowPosition & {
  readonly summaries: Summaries;
  readonly inputs: Inputs;
  readonly site: Site | undefined;
  /** The path of the enclosing block, with its dot. */
  readonly path: string;
  /** The number of the innermost enclosing include. */
  readonly include: string | undefined;
};

function describeSteps(steps: readonly NumberedStep[], around: Context): readonly FlowStep[] {
  const context = { ...around, visible: [...steps, ...around.visible] };
  const possible = steps.filter(({ step }) => constantOf(step.when) !== false);
  const described = possible.map(({ number, step }) => ({
    number,
    path: `${context.path}${step.id}`,
    kind: stepKind(step),
    title: titleOf(step, context),
    ...(step.when !== undefined && constantOf(step.when) === undefined && { onlyIf: condition(step.when, context) }),
    onFailure: step.onFailure,
    texts: [],
    meanings: meaningsIn(step, context, context.summaries),
    steps: [],
    ...withFailure(step, describeKind({ number, step }, context)),
  }));
  return nestRepeats(described, possible, context);
}

/** A title that consists only of a value means nothing before a run, so the step's id is used instead. */
function titleOf({ id, title = "" }: Step, context: Context): string {
  return preview(title, context).replace(/^<[^<>]*>$/u, "") || id.replaceAll("_", " ");
}

type StepDescription = Pick<FlowStep, "does"> &
  Partial<Pick<FlowStep, "call" | "remedy" | "gate" | "end" | "includes" | "meanings" | "texts" | "steps">>;

function withFailure({ onFailure }: Step, description: StepDescription): StepDescription {
  if (onFailure === "ask") return description;
  const then = onFailure === "stop" ? "the run ends as failed" : "the run goes on";
  return { ...description, does: [...description.does, `If the step fails, ${then}.`] };
}

function describeKind({ number, step }: NumberedStep, context: Context): StepDescription {
  if ("check" in step) return describeCheck(step, context);
  if ("wait" in step) return describeWait(step, context);
  if ("do" in step) return describeAction(step, context);
  if ("manual" in step) return describeManual(step, context);
  if ("ask" in step)
    return {
      does: [`A person answers with ${describeValidAnswers(step.answer)}.`],
      texts: text("Asks", step.ask, context),
    };
  if ("causes" in step)
    return {
      does: [`Lists the findings, likely causes first: ${step.causes.map(({ subject }) => subject).join(", ")}.`],
      texts: [
        ...step.causes.flatMap(({ subject, sentences }) => text(subject, sentences, context)),
        ...text("If none is a cause", step.none, context),
      ],
    };
  if ("say" in step)
    return {
      does: [step.loud === true ? "Tells the whole channel." : "Tells people."],
      texts: text("Says", step.say, context),
      ...(step.finish !== undefined && { end: endOf(step.finish, "Then", context) }),
    };
  const inside = { ...context, path: `${context.path}${step.id}.` };
  if ("forEach" in step) {
    const list = describeValue(step.forEach, vocabularyAt(context));
    const steps = describeSteps(numbered(step.steps, `${number}.`), inside);
    return { does: [`For each \`${step.as}\` in ${list}, one after the other:`], steps };
  }
  const runbook = context.included[step.include];
  const description = { does: [`Follows the runbook ${describeCall(step.include, step.with, context)}.`] };
  if (runbook === undefined) return description;
  const other = { ...inside, runbook, inputs: {}, visible: [], include: number };
  const inner = numbered(runbook.steps, `${number}.`);
  const names = namesOf(other, inner).map(({ name, means }) => `- \`${name}\` in its steps means: ${means}.`);
  const meanings = [...meaningsIn(step, context, context.summaries), ...names];
  return { ...description, includes: step.include, meanings, steps: describeSteps(inner, other) };
}

function describeCheck(step: CheckStep, context: Context): StepDescription {
  const { expect, shows, otherwise } = step;
  const reads = `Check: ${callSummary(step.check, context)}.`;
  const call = describeCall(step.check, step.with, context);
  if (expect === undefined || constantOf(expect) === true)
    return { does: [reads], call, texts: showsOf(shows, "Shows", context) };
  const ifNot = `If ${describeCondition(expect, vocabularyAt(context), false)},`;
  const texts = [
    ...showsOf(shows, `If ${condition(expect, context)}, shows`, context),
    ...text(`${ifNot} says`, otherwise?.say, context),
  ];
  const description = { does: [reads, ...describeStop(step, context)], call, texts };
  if (marksOf(step).stops?.endsBlock)
    return { ...description, end: { says: `${ifNot} the run goes on after these steps.` } };
  if (otherwise?.finish !== undefined) return { ...description, end: endOf(otherwise.finish, ifNot, context) };
  return {
    ...description,
    does: [reads, `${ifNot} ${otherwise === undefined ? "the step fails" : "it says so and goes on"}.`],
  };
}

function showsOf(shows: CheckStep["shows"], ifSo: string, context: Context): readonly FlowText[] {
  if (typeof shows !== "object" || Array.isArray(shows)) return text("Shows", shows, context);
  if ("both" in shows) return text("Shows", shows.both, context);
  return [...text(ifSo, shows.yes, context), ...text("If not, shows", shows.no, context)];
}

function endOf(outcome: "resolved" | "stopped", lead: string, { include }: Context): NonNullable<FlowStep["end"]> {
  if (outcome === "resolved" && include !== undefined)
    return { says: `${lead} the rest of step ${include} is left out, and the run goes on.` };
  return { outcome, says: `${lead} the run ends here as ${outcome}.` };
}

function describeWait(step: WaitStep, context: Context): StepDescription {
  return {
    does: [
      `Check every ${formatDuration(step.every)}: ${callSummary(step.wait, context)}.`,
      `Waits until ${condition(step.until, context)}. Fails after ${formatDuration(step.timeout)}.`,
    ],
    call: describeCall(step.wait, step.with, context),
    texts: text("Shows", step.progress, context),
  };
}

function describeAction(step: DoStep, context: Context): StepDescription {
  const description = {
    does: [`Action: ${callSummary(step.do, context)}.`],
    call: describeCall(step.do, step.with, context),
    texts: text("Shows", step.shows, context),
  };
  const { danger, remedy, isNotification } = context.summaries.actions.get(step.do) ?? {};
  if (isNotification)
    return { ...description, does: [`Notification, without approval: ${callSummary(step.do, context)}.`] };
  if (danger === undefined) return description;
  const terms = gateTerms(danger, step.gate);
  return { ...description, ...(remedy && { remedy }), gate: { danger, ...terms, says: describeGate(terms) } };
}

function describeManual({ manual, commands, watch, instead = {} }: ManualStep, context: Context): StepDescription {
  const quoted = Object.fromEntries(Object.entries(context.inputs).map(([name, value]) => [name, shellWord(value)]));
  const texts = [
    ...text("The work", manual, context),
    ...(commands.length === 0
      ? []
      : [{ label: "Commands", isCommand: true, parts: partsOf(commands, { ...context, inputs: quoted }) }]),
    ...text("Shows", watch?.progress, context),
  ];
  const answers = Object.values(instead).map((label) => `The person may instead answer "${label}".`);
  if (watch === undefined) return { does: ["A person does this, and confirms it.", ...answers], texts };
  const does = [
    `A person does this. The run goes on by itself when ${condition(watch.until, context)}.`,
    `Check every ${formatDuration(watch.every)}: ${callSummary(watch.check, context)}.`,
    ...answers,
  ];
  return { does, call: describeCall(watch.check, watch.with, context), texts };
}

function callSummary(name: string, { summaries: { checks, actions } }: Context): string {
  return (checks.get(name) ?? actions.get(name))?.summary.trim().replace(/[.]$/u, "") ?? `\`${name}\``;
}

/** "`vault.health` with node: <node>" */
function describeCall(name: string, given: CheckStep["with"], context: Context): string {
  const values = Object.entries(given).map(([input, value]) => `${input}: ${preview(String(value), context).trim()}`);
  return `\`${name}\`${values.length === 0 ? "" : ` with ${values.join(", ")}`}`;
}

function text(label: string, given: string | readonly Choice[] | undefined, context: Context): readonly FlowText[] {
  return given === undefined ? [] : [{ label, isCommand: false, parts: partsOf(given, context) }];
}

function partsOf(given: string | readonly Choice[], context: Context): FlowText["parts"] {
  return chainsOf(given)
    .flatMap(withoutConstants)
    .map(({ keyword, condition: expression, template: first, addedWarning, isCause }) => {
      const template = addedWarning === undefined ? first : `${first} ${addedWarning}`;
      const shown = preview(template, context).trim();
      if (keyword === undefined) return { text: shown, template };
      const when =
        expression === undefined
          ? "otherwise"
          : `${keyword === "when" ? "if" : "else if"} ${condition(expression, context)}`;
      return { when: isCause ? `${when} (a likely cause)` : when, text: shown, template };
    });
}

function condition(expression: string, context: Context): string {
  return describeCondition(expression, vocabularyAt(context));
}

function preview(template: string, context: Context): string {
  const { inputs } = context;
  return previewTemplate(template, {
    vocabulary: vocabularyAt(context),
    known: ([root, name = ""]) => (root === "inputs" && Object.hasOwn(inputs, name) ? inputs[name] : undefined),
    commands: { product: "either", site: context.site },
  });
}
