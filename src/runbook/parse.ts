import { z } from "zod";
import type { DocumentProblem } from "../lib/document/explain-issue.ts";
import { parseYaml } from "../lib/document/parse-yaml.ts";
import { readDocument } from "../lib/document/read-document.ts";
import type { Finding } from "../lib/finding.ts";
import { nearest } from "../lib/nearest.ts";
import type { ExtensionFile } from "./assembly/expand.ts";
import { ownerOf, PART_SUFFIX } from "./assembly/marks.ts";
import type { Source } from "./assembly/origins.ts";
import type { RunbookFile } from "./assembly/sections.ts";
import {
  Block,
  Entry,
  Extension,
  Loop,
  Part,
  partAsRunbook,
  Point,
  Section,
  Stops,
  Use,
  WrittenRunbook,
} from "./assembly/written.ts";
import {
  AskStep,
  CancelStep,
  CausesStep,
  CheckStep,
  DoStep,
  IncludeStep,
  ManualStep,
  SayStep,
  Shows,
  STEP_KINDS,
  WaitStep,
  type StepKind,
} from "./schema.ts";
import { CauseSentence, Command, Sentence, Sentences, Text } from "./text.ts";

export type ParseResult<T> =
  { readonly ok: true; readonly parsed: T } | { readonly ok: false; readonly findings: readonly Finding[] };

/** Enough for a hundred steps with long texts. The longest shipped runbook has a fifth of this. */
export const MAX_CHARACTERS = 100_000;

/** Reads any file of a runbook folder: a runbook, a part or an extension. Never throws. */
export function parseFile(file: string, text: string): ParseResult<RunbookFile | ExtensionFile> {
  const id = /[^/\\]*(?=[.]yaml$)/u.exec(file)?.[0] ?? "";
  if (id.endsWith(PART_SUFFIX)) {
    const schema = ownerOf(id.slice(0, -PART_SUFFIX.length)) === undefined ? Part : Section;
    return parseAs<z.infer<typeof schema>, RunbookFile>({ file, text }, schema, (part, source) => ({
      ...source,
      written: partAsRunbook(id, part),
    }));
  }
  if (isExtension(file, text))
    return parseAs({ file, text }, Extension, (extension, source) => ({ ...source, extension }));
  return parseAs({ file, text }, WrittenRunbook, (written, source) => ({ ...source, written }));
}

function isExtension(file: string, text: string): boolean {
  const yaml = /\b(?:extends|add)["']?\s*:/u.test(text) ? parseYaml(file, text, MAX_CHARACTERS) : undefined;
  if (yaml?.ok !== true || typeof yaml.value !== "object" || yaml.value === null) return false;
  return "extends" in yaml.value || ("add" in yaml.value && !("steps" in yaml.value));
}

export function parseAs<Value, T>(
  { file, text }: Omit<Source, "positions">,
  schema: z.ZodType<Value>,
  make: (value: Value, source: Source) => T,
): ParseResult<T> {
  const reading = readDocument({
    file,
    text,
    schema,
    choose: chooseSchema,
    maxCharacters: MAX_CHARACTERS,
    precheck: checkSize,
  });
  return reading.ok ? { ok: true, parsed: make(reading.value, { file, text, positions: reading.positions }) } : reading;
}

/** Includes the steps inside loops. */
const MAX_STEPS = 500;
/** Far more than the linter allows. Nesting is costly, because each level is validated with all that it contains. */
const MAX_LEVELS = 10;
/** Compiling expressions is most of what a runbook costs. */
export const MAX_EXPRESSIONS = 1000;

/**
 * Refuses a runbook that is so large that validating it would take long. The limits are far above what people write.
 */
export function checkSize(value: unknown): readonly DocumentProblem[] {
  const count = countIn(value);
  const found: DocumentProblem[] = [];
  if (count.steps > MAX_STEPS)
    found.push(tooMuch(["steps"], `there are ${count.steps} steps; the limit is ${MAX_STEPS}`));
  if (count.levels > MAX_LEVELS)
    found.push(tooMuch(["steps"], `steps are nested ${count.levels} deep; the limit is ${MAX_LEVELS}`));
  if (count.expressions > MAX_EXPRESSIONS)
    found.push(tooMuch([], `there are ${count.expressions} expressions in texts; the limit is ${MAX_EXPRESSIONS}`));
  if (count.isTricky) found.push(tooMuch([], 'a key "__proto__" has no meaning in a runbook'));
  return found;
}

type Count = {
  readonly steps: number;
  readonly levels: number;
  readonly expressions: number;
  /** Has a key `__proto__`. The schema would drop it silently, so it is reported here. */
  readonly isTricky: boolean;
};

const NOTHING: Count = { steps: 0, levels: 0, expressions: 0, isTricky: false };

function countIn(value: unknown): Count {
  if (typeof value === "string") return { ...NOTHING, expressions: value.split("${").length - 1 };
  if (typeof value !== "object" || value === null) return NOTHING;
  let { steps, levels, expressions, isTricky } = NOTHING;
  for (const [key, inner] of Object.entries(value)) {
    const counted = countIn(inner);
    const isList = key === "steps" && Array.isArray(inner);
    steps += counted.steps + (isList ? inner.length : 0);
    levels = Math.max(levels, counted.levels + Number(isList));
    expressions += counted.expressions + Number(isSentenceCondition(key, value));
    isTricky ||= counted.isTricky || key === "__proto__";
  }
  return { steps, levels, expressions, isTricky };
}

function isSentenceCondition(key: string, owner: object): boolean {
  return key === "elseWhen" || (key === "when" && !("id" in owner));
}

function tooMuch(path: readonly PropertyKey[], message: string): DocumentProblem {
  return { path, on: "key", rule: "too-much", message };
}

const SCHEMAS: Readonly<Record<StepKind, z.ZodObject>> = {
  check: CheckStep,
  wait: WaitStep,
  do: DoStep,
  ask: AskStep,
  manual: ManualStep,
  say: SayStep,
  causes: CausesStep,
  include: IncludeStep,
  forEach: Loop,
};

const CANCEL_KINDS = ["check", "say", "do"] as const;

function chooseSchema(union: z.ZodUnion, value: unknown): z.ZodType | string | undefined {
  if (union.options === Stops.options) return Stops.options[Array.isArray(value) ? 1 : 0];
  const isText = union.options === Text.options || union.options === Shows.options;
  if (isText && Array.isArray(value)) return Sentences;
  if (typeof value !== "object" || value === null) return chooseStepSchema(union, value);
  if (union.options === Shows.options) {
    const [, , yesAndNo, both] = Shows.options;
    return Object.hasOwn(value, "both") ? both : yesAndNo;
  }
  const isChoice = [Sentence, CauseSentence, Command].some(({ options }) => options === union.options);
  return isChoice ? chooseSentence(union, value) : chooseStepSchema(union, value);
}

/** Picks the form that shares the most keys. YAML reads a sentence with ": " in it as a map that shares none. */
function chooseSentence(union: z.ZodUnion, value: object): z.ZodObject | string {
  const forms = union.options.filter((option) => option instanceof z.ZodObject);
  const shared = forms.map(({ shape }) => Object.keys(shape).filter((key) => Object.hasOwn(value, key)).length);
  const most = Math.max(...shared);
  const wanted = 'text, or a map with "when", "elseWhen" or "else" (put text with a colon in quotes)';
  const closest = forms.filter((_form, index) => most > 0 && shared[index] === most);
  return closest.find((form) => form.safeParse(value).success) ?? closest[0] ?? wanted;
}

/**
 * Picks a step's schema by the key that names its kind, so that errors refer to that kind. Otherwise returns a
 * description of what is expected.
 */
export function chooseStepSchema(union: z.ZodUnion, value: unknown): z.ZodObject | string | undefined {
  if (union.options === CancelStep.options) return chooseKind(value, CANCEL_KINDS, 'a step of "onCancel"');
  return union.options === Entry.options ? (chooseGroup(value) ?? chooseKind(value, STEP_KINDS, "a step")) : undefined;
}

function chooseGroup(value: unknown): z.ZodObject | undefined {
  if (typeof value !== "object" || value === null || STEP_KINDS.some((kind) => kind in value)) return undefined;
  if ("use" in value) return Use;
  if ("point" in value) return Point;
  return "steps" in value && nearKind(value, ["forEach"]) === "" ? Block : undefined;
}

function chooseKind(value: unknown, allowed: readonly StepKind[], what: string): z.ZodObject | string {
  const wanted = `${what}: a map with an id and one of ${allowed.join(", ")}`;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return wanted;
  const kinds = STEP_KINDS.filter((kind) => Object.hasOwn(value, kind));
  const [kind, second] = kinds;
  if (kind === undefined) return `${wanted}${nearKind(value, allowed)}`;
  if (second !== undefined) return `one kind of step (it has both "${kind}" and "${second}")`;
  return allowed.includes(kind) ? SCHEMAS[kind] : `${wanted} (it has "${kind}")`;
}

function nearKind(value: object, kinds: readonly StepKind[]): string {
  const slip = Object.keys(value).find((key) => key !== "id" && nearest(key, kinds) !== undefined);
  return slip === undefined ? "" : ` (did you mean "${nearest(slip, kinds)}" by "${slip}"?)`;
}
