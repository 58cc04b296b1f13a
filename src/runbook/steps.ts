import type { DocumentPath } from "../lib/document/positions.ts";
import type { ManualRemedy } from "../vocabulary/manual-remedy.ts";
import { marksOf } from "./assembly/marks.ts";
import { goalSteps, isGoalPath } from "./goal.ts";
import type { ForEachStep, IncludeStep, Runbook, Step } from "./schema.ts";
import type { Text } from "./text.ts";

/** The limit for a runbook with its parts and includes. */
export const MAX_STEPS = 4000;

/** The parent path of the `onCancel` steps. It is not a valid step id, so it cannot clash. */
export const CANCEL = "$cancel";

/** The parent path of the `onEnd` steps, also inside an include: `fix.$end.tell`. */
export const END = "$end";

export function isEndPath(path: string): boolean {
  return path.includes(`${END}.`);
}

/**
 * `rolling[2].restart` is in the third round of the loop `rolling`; `look.seal` is in the runbook that `look` includes.
 */
export function childPath(parent: string, id: string, round?: number): string {
  return `${parent}${round === undefined ? "" : `[${round}]`}.${id}`;
}

/** The enclosing block and the round in it; undefined for a top-level step. */
export function parentOf(path: string): { readonly path: string; readonly round: number | undefined } | undefined {
  const parts = /^(?<parent>.+?)(?:\[(?<round>\d+)\])?[.](?<id>[^.]+)$/u.exec(path)?.groups;
  if (parts?.["parent"] === undefined) return undefined;
  const { parent, round } = parts;
  return { path: parent, round: round === undefined ? undefined : Number(round) };
}

/** A step's path in the runbook, which is its path in a run without the rounds. */
export function definitionPath(path: string): string {
  return path.replaceAll(/\[\d+\]|~\d+/gu, "");
}

/** A run keeps the steps of a `repeat`'s earlier rounds under ids like `way~2`. Events and people know only `way`. */
export function plainPath(id: string): string {
  return id.includes("~") ? id.replaceAll(/~\d+/gu, "") : id;
}

/** Whether a step is in a `repeat`, at any depth. */
export function isRepeated(book: RunbookWithIncludes, path: string): boolean {
  const parent = parentOf(path)?.path;
  return marksOf(stepAtPath(book, path)).repeated === true || (parent !== undefined && isRepeated(book, parent));
}

export type RunbookWithIncludes = { readonly runbook: Runbook; readonly included: Readonly<Record<string, Runbook>> };

/** `path` may have rounds or not. */
export function stepAtPath(book: RunbookWithIncludes, path: string): Step | undefined {
  if (isGoalPath(path)) return goalsOf(book, parentOf(path)?.path).find(({ id }) => id === path);
  if (isEndPath(path)) return allSteps(book).find((each) => each.path === definitionPath(path))?.step;
  const [first = "", ...rest] = definitionPath(path).split(".");
  const [steps, ids] =
    first === CANCEL ? [book.runbook.onCancel?.steps ?? [], rest] : [book.runbook.steps, [first, ...rest]];
  return find(steps, ids, book);
}

/** The goal of the runbook that a block includes, or else of the run's own. Each check has its path as its id. */
export function goalsOf(book: RunbookWithIncludes, block: string | undefined): ReturnType<typeof goalSteps> {
  if (block === undefined) return goalSteps(book.runbook);
  const step = stepAtPath(book, block);
  const inner = step !== undefined && "include" in step ? book.included[step.include] : undefined;
  return inner === undefined ? [] : goalSteps(inner).map((check) => ({ ...check, id: childPath(block, check.id) }));
}

/** Whether a task's done and skip labels are the two answers to a question. */
export function isDecision(step: Step | undefined): boolean {
  return step !== undefined && "manual" in step && step.decision === true;
}

/** The kind of remedy that a task declares. */
export function remedyAt(book: RunbookWithIncludes, path: string): ManualRemedy | undefined {
  const step = stepAtPath(book, path);
  return step !== undefined && "manual" in step ? step.remedy?.kind : undefined;
}

function find(steps: readonly Step[], [id, ...rest]: readonly string[], book: RunbookWithIncludes): Step | undefined {
  const step = steps.find((candidate) => candidate.id === id);
  return step === undefined || rest.length === 0 ? step : find(stepsInside(step, book.included), rest, book);
}

/** The steps of a `forEach` or of an included runbook. Empty for any other step. */
export function stepsInside(step: Step, included: RunbookWithIncludes["included"]): readonly Step[] {
  if ("forEach" in step) return step.steps;
  if ("include" in step && Object.hasOwn(included, step.include)) return included[step.include]?.steps ?? [];
  return [];
}

/** The texts that a step may have beside its main one. They are filled in when it begins. */
export const ASIDE_KEYS = ["help", "meanwhile", "rollback", "ifSkipped"] as const;
export type AsideKey = (typeof ASIDE_KEYS)[number];

export function asidesOf(step: { readonly [key in AsideKey]?: Text | undefined }): readonly (readonly [
  AsideKey,
  Text,
])[] {
  return ASIDE_KEYS.flatMap((key) => (step[key] === undefined ? [] : [[key, step[key]] as const]));
}

type StepWithPath = { readonly path: string; readonly step: Step };

/**
 * Every step with its definition path, including those in loops, includes, `onCancel` and `onEnd`. A block precedes its steps.
 */
export function allSteps({ runbook, included }: RunbookWithIncludes): readonly StepWithPath[] {
  return [
    ...allStepsIn(runbook.steps, "", included),
    ...allStepsIn(runbook.onCancel?.steps ?? [], `${CANCEL}.`, included),
    ...allStepsIn(runbook.onEnd ?? [], `${END}.`, included),
  ];
}

/** Whether any step makes a call that changes something, also in an included runbook or after an abort. */
export function changesSomething(book: RunbookWithIncludes): boolean {
  return allSteps(book).some(({ step }) => "do" in step);
}

function allStepsIn(
  steps: readonly Step[],
  prefix: string,
  included: RunbookWithIncludes["included"],
): readonly StepWithPath[] {
  return steps.flatMap((step) => {
    const path = `${prefix}${step.id}`;
    const onEnd =
      "include" in step && Object.hasOwn(included, step.include) ? included[step.include]?.onEnd : undefined;
    return [
      { path, step },
      ...allStepsIn(stepsInside(step, included), `${path}.`, included),
      ...(onEnd === undefined ? [] : allStepsIn(onEnd, `${path}.${END}.`, included)),
    ];
  });
}

/** A step of one file, with its position and context. */
export type OwnStep = {
  readonly step: Step;
  /** Its definition path. */
  readonly path: string;
  /** Its position in the YAML document. */
  readonly at: DocumentPath;
  /** The loops that it is in, outermost first. */
  readonly loops: readonly ForEachStep[];
  /** The steps whose results it may read, in order. */
  readonly before: readonly Step[];
  readonly onCancel: boolean;
};

/** The file's own steps in order, including those in loops, `onCancel` and `onEnd` but not those of included runbooks. */
export function ownSteps({ steps, onCancel, onEnd = [] }: Runbook): readonly OwnStep[] {
  const around = { path: undefined, loops: [], before: [], onCancel: false };
  return [
    ...ownStepsIn(steps, { ...around, at: ["steps"] }),
    ...ownStepsIn(onCancel?.steps ?? [], {
      path: CANCEL,
      at: ["onCancel", "steps"],
      loops: [],
      before: steps,
      onCancel: true,
    }),
    ...ownStepsIn(onEnd, { ...around, path: END, at: ["onEnd"], before: steps }),
  ];
}

/** The goal may read every top-level step, though a run that ends early lacks some. */
export function ownGoalSteps(runbook: Runbook): readonly OwnStep[] {
  const around = { loops: [], before: runbook.steps, onCancel: false };
  return goalSteps(runbook).map((step, index) => ({ ...around, step, path: step.id, at: ["goal", index] }));
}

/** The top-level step with which, or inside which, a phase begins. */
export function firstStepOfPhase({ steps }: Runbook, phase: string): Step | undefined {
  return steps.find((top) => allStepsIn([top], "", {}).some(({ step }) => step.phase === phase));
}

export function allIncludes(runbook: Runbook): readonly IncludeStep[] {
  return ownSteps(runbook).flatMap(({ step }) => ("include" in step ? [step] : []));
}

type StepContext = Omit<OwnStep, "step" | "path"> & { readonly path: string | undefined };

function ownStepsIn(steps: readonly Step[], around: StepContext): readonly OwnStep[] {
  return steps.flatMap((step, index) => {
    const { path: parent, at, loops, before, onCancel } = around;
    const path = parent === undefined ? step.id : childPath(parent, step.id);
    const own = { step, path, at: [...at, index], loops, before: [...before, ...steps.slice(0, index)], onCancel };
    if (!("forEach" in step)) return [own];
    const inside = { ...own, path, at: [...own.at, "steps"], loops: [...loops, step] };
    return [own, ...ownStepsIn(step.steps, inside)];
  });
}
