import type { z } from "zod";
import { parseYaml } from "../lib/document/parse-yaml.ts";
import type { DocumentPath } from "../lib/document/positions.ts";
import { firstFindings, sortFindings } from "../lib/document/read-document.ts";
import type { Finding } from "../lib/finding.ts";
import { isRecord } from "../lib/json.ts";
import { assemble, type AssembledRunbook } from "./assembly/assemble.ts";
import { PART_SUFFIX } from "./assembly/marks.ts";
import { findingAt, traceBack } from "./assembly/origins.ts";
import { Entry, WrittenRunbook } from "./assembly/written.ts";
import { compileSteps } from "./compile-step.ts";
import { createOutputsCompiler } from "./outputs.ts";
import { EMPTY_LIBRARY } from "./library.ts";
import { checkSize, chooseStepSchema, MAX_CHARACTERS } from "./parse.ts";
import type { RunbookProblem } from "./field-compiler.ts";
import { deadButton } from "./rules/buttons.ts";
import { actionInCheck, unknownAction, withInputs } from "./rules/calls.ts";
import { loopTooDeep, onCancelRule, unreachableStep } from "./rules/control-flow.ts";
import { lockNone, missingRollback, notificationRule, unknownGroup, weakGate } from "./rules/dangers.ts";
import { expressionType, quotedInCommand, useBeforeExists } from "./rules/expressions.ts";
import { brokenFormatting } from "./rules/formatting.ts";
import {
  brokenInclude,
  includeCircle,
  includeInputs,
  includeTooDeep,
  tooManySteps,
  unknownRunbook,
} from "./rules/includes.ts";
import { duplicateOption, inputDefaultRule, inputRange, invalidPattern, missingInputCluster } from "./rules/inputs.ts";
import { duplicateStepId, loopName, nameHides, reservedName, unusedName } from "./rules/names.ts";
import { chargeRule } from "./rules/charge.ts";
import { remedyNode } from "./rules/remedies.ts";
import type { LintSubject, Rule } from "./rules/rule.ts";
import { secretInput } from "./rules/secret-input.ts";
import { causesTable, sentenceOrder, showsOutcome, unreachableSentence } from "./rules/sentences.ts";
import { CancelStep, Runbook, Step } from "./schema.ts";
import type { Declarations } from "./scope.ts";

/** Sorted by name. test/runbook/lint.test.ts checks that no rule of rules/ is missing. */
export const rules: readonly Rule[] = [
  actionInCheck,
  brokenFormatting,
  brokenInclude,
  causesTable,
  deadButton,
  duplicateOption,
  duplicateStepId,
  expressionType,
  chargeRule,
  includeCircle,
  includeInputs,
  includeTooDeep,
  inputDefaultRule,
  inputRange,
  invalidPattern,
  lockNone,
  loopName,
  loopTooDeep,
  missingInputCluster,
  missingRollback,
  nameHides,
  notificationRule,
  onCancelRule,
  quotedInCommand,
  remedyNode,
  reservedName,
  secretInput,
  sentenceOrder,
  showsOutcome,
  tooManySteps,
  unknownAction,
  unknownGroup,
  unknownRunbook,
  unreachableSentence,
  unreachableStep,
  unusedName,
  useBeforeExists,
  weakGate,
  withInputs,
];

/** Without `library` a runbook can include nothing. Without `groups`, group names are not checked. */
type LintOptions = Partial<Pick<LintSubject, "library" | "groups">> & {
  /** Filters the problems to report; default: all. */
  readonly counts?: (problem: RunbookProblem, rule: string) => boolean;
};

/** Runs every rule and returns the findings in the order of the file. Never throws. */
export function lintRunbook(
  parsed: AssembledRunbook,
  declarations: Declarations,
  surroundings: LintOptions = {},
): readonly Finding[] {
  const { runbook, assembledSteps, origins, mistakes } = parsed;
  // After an assembly mistake, steps are missing, and the rules would only report the consequences.
  if (mistakes.length > 0) return distinct(mistakes);
  const { library = EMPTY_LIBRARY, groups, counts = () => true } = surroundings;
  const { of, typesOf } = createOutputsCompiler(declarations, library.get);
  const compilations = compileSteps(runbook, declarations, typesOf);
  const subject: LintSubject = { runbook, declarations, compilations, gives: of(runbook), library, groups };
  const findings = rules.flatMap((rule) =>
    [...first(MAX_FINDINGS_PER_RULE, rule.check(subject))].flatMap((problem) => {
      const traced = traceBack({ source: parsed, at: [], inner: assembledSteps, origins }, rule.name, problem);
      if (traced === undefined) return [];
      const path = [...traced.at, ...traced.problem.path];
      return counts({ ...problem, path }, rule.name) ? [findingAt(traced, rule.name, traced.problem)] : [];
    }),
  );
  return distinct(findings);
}

/** A mistake in the condition of a block is found at each of its steps. */
function distinct(findings: readonly Finding[]): readonly Finding[] {
  return firstFindings(sortFindings([...new Map(findings.map((each) => [JSON.stringify(each), each])).values()]));
}

/** At most this many findings per rule. */
const MAX_FINDINGS_PER_RULE = 100;

function* first<T>(count: number, items: Iterable<T>): Generator<T> {
  let taken = 0;
  for (const item of items) {
    if (taken++ === count) return;
    yield item;
  }
}

type YamlMap = Readonly<Record<string, unknown>>;

/** The steps and inputs that do not fit the schema: their paths, and their names in expressions. */
type InvalidParts = { readonly paths: DocumentPath[]; readonly names: string[] };

/** A file that does not fit the schema, with the findings that say why. */
type RefusedRunbook = { readonly file: string; readonly text: string; readonly findings: readonly Finding[] };

/** These rules only look at the name of a call or at a question, so they hold even if the step has a misspelt key. */
const NAME_ONLY_RULES: ReadonlySet<string> = new Set(["unknown-action", "action-in-check", "secret-input"]);

/** These rules need the header, all steps or the included runbooks, which a refused file does not provide. */
const WHOLE_FILE_RULES: ReadonlySet<string> = new Set([
  "missing-input-cluster",
  "missing-rollback",
  "unknown-runbook",
  "unused-name",
]);

const HEADER = { id: "refused", title: "-", meaning: "-", impact: "-", verify: "-", escalate: "-" };

/**
 * Lints the valid steps and inputs of a file that does not fit the schema, so that the author sees both kinds of
 * findings at once. Findings that may merely follow from a schema error are left out.
 */
export function lintValidParts(
  refused: RefusedRunbook,
  declarations: Declarations,
  around: LintOptions,
): readonly Finding[] {
  const { file, text, findings } = refused;
  const yaml = parseYaml(file, text, MAX_CHARACTERS);
  if (!yaml.ok || !isRecord(yaml.value) || checkSize(yaml.value).length > 0) return findings;
  const invalidParts: InvalidParts = { paths: [], names: [] };
  const written = WrittenRunbook.safeParse(salvageRunbook(yaml.value, invalidParts)).data;
  if (written === undefined || file.endsWith(`${PART_SUFFIX}.yaml`)) return findings;
  const assembled = assemble({ file, text, written, positions: yaml.positions });
  if (assembled.mistakes.length > 0) return findings;
  const counts = (problem: RunbookProblem, rule: string): boolean =>
    NAME_ONLY_RULES.has(rule) || !(WHOLE_FILE_RULES.has(rule) || mayFollow(problem, invalidParts));
  const more = lintRunbook(assembled, declarations, { ...around, counts });
  return more.length === 0 ? findings : firstFindings(sortFindings([...findings, ...more]));
}

function mayFollow({ path, message }: RunbookProblem, { paths, names }: InvalidParts): boolean {
  const isInside = paths.some((damaged) => damaged.every((part, index) => part === path[index]));
  // Only the names that a message quotes can be at fault. Its other words, and the known names that it lists, are
  // ignored.
  const quotedNames = new Set(
    message
      .match(/"[^"]*"/gu)
      ?.join(" ")
      .split(/\W+/u),
  );
  return isInside || names.some((name) => quotedNames.has(name));
}

function salvageRunbook({ inputs, names, gives, steps, onCancel }: YamlMap, invalidParts: InvalidParts): unknown {
  const cancelSteps = isRecord(onCancel) ? salvageSteps(onCancel["steps"], ["onCancel", "steps"], invalidParts) : [];
  return {
    ...HEADER,
    inputs: salvageInputs(inputs, invalidParts),
    names: salvageNames(names, invalidParts),
    gives: salvageNames(gives, invalidParts),
    steps: salvageSteps(steps, ["steps"], invalidParts),
    ...(cancelSteps.length > 0 && { onCancel: { steps: cancelSteps } }),
  };
}

function salvageInputs(inputs: unknown, invalidParts: InvalidParts): YamlMap {
  if (!isRecord(inputs)) invalidParts.names.push("inputs");
  const sound = Object.entries(isRecord(inputs) ? inputs : {}).filter(([name, input]) => {
    const isSound = Runbook.shape.inputs.safeParse({ [name]: input }).success;
    if (!isSound) invalidParts.names.push(name);
    return isSound;
  });
  return Object.fromEntries(sound);
}

function salvageNames(names: unknown, invalidParts: InvalidParts): YamlMap {
  const all = Object.entries(isRecord(names) ? names : {});
  const sound = all.filter(([name, expression]) => Runbook.shape.names.safeParse({ [name]: expression }).success);
  invalidParts.names.push(...all.filter((entry) => !sound.includes(entry)).map(([name]) => name));
  return Object.fromEntries(sound);
}

function salvageSteps(steps: unknown, at: DocumentPath, invalidParts: InvalidParts): readonly unknown[] {
  return Array.isArray(steps)
    ? steps.map((step: unknown, index) => salvageStep(step, [...at, index], invalidParts))
    : [];
}

/**
 * An invalid step loses its unknown keys or is replaced by a no-op. It keeps its index, so findings keep their lines.
 */
function salvageStep(given: unknown, at: DocumentPath, invalidParts: InvalidParts): unknown {
  const written = isRecord(given) ? given : {};
  const step =
    "steps" in written
      ? { ...written, steps: salvageSteps(written["steps"], [...at, "steps"], invalidParts) }
      : written;
  const schema = chooseStepSchema(at[0] === "onCancel" ? CancelStep : Entry, step);
  if (typeof schema === "object" && schema.safeParse(step).success) return step;
  invalidParts.paths.push(at);
  if (typeof written["id"] === "string") invalidParts.names.push(written["id"]);
  return (typeof schema === "object" ? withKnownKeys(step, schema) : undefined) ?? placeholderStep(step, invalidParts);
}

function withKnownKeys(step: YamlMap, schema: z.ZodObject): YamlMap | undefined {
  const known = Object.fromEntries(Object.entries(step).filter(([key]) => Object.hasOwn(schema.shape, key)));
  return schema.safeParse(known).success ? known : undefined;
}

/** It keeps the step's id if that is valid, because messages list the ids that are known. */
function placeholderStep({ id }: YamlMap, { paths }: InvalidParts): YamlMap {
  return Step.safeParse({ id, say: "-" }).success ? { id, say: "-" } : { id: `refused_${paths.length}`, say: "-" };
}
