import { z } from "zod";
import { DANGERS, gateDemand } from "../../src/vocabulary/danger.ts";
import { formatDuration } from "../../src/lib/duration.ts";
import { Block, Point, Use } from "../../src/runbook/assembly/written.ts";
import { MAX_LENGTH, MAX_LOOP_DEPTH as MAX_METHOD_DEPTH } from "../../src/runbook/expression/compile-expression.ts";
import { LIMITS } from "../../src/runbook/expression/environment.ts";
import { MAX_EXPANDED } from "../../src/runbook/expression/expand-names.ts";
import { MAX_TEXT as MAX_TEXT_READ } from "../../src/runbook/expression/syntax-tree.ts";
import { MAX_TEXT as MAX_VALUE } from "../../src/runbook/input-value.ts";
import { rules } from "../../src/runbook/lint.ts";
import { MAX_CHARACTERS, MAX_EXPRESSIONS } from "../../src/runbook/parse.ts";
import { MAX_LOOP_DEPTH } from "../../src/runbook/rules/control-flow.ts";
import { MAX_INCLUDE_DEPTH } from "../../src/runbook/rules/includes.ts";
import { ByHandLine } from "../../src/runbook/remedy-schema.ts";
import { ForEachStep, GoalCheck, Runbook, Step, STEP_KINDS, type StepKind } from "../../src/runbook/schema.ts";
import { AnswerSpec, Input } from "../../src/runbook/input-schema.ts";
import { MAX_STEPS } from "../../src/runbook/steps.ts";
import { CauseSentence, Command, MAX_SENTENCES, Sentence } from "../../src/runbook/text.ts";
import { MAX_ITEMS, MAX_STEPS as MAX_RUN_STEPS } from "../../src/runs/engine/advance.ts";
import { expressionSections } from "./expression-sections.ts";
import { inMarkdown, keyTable, keyTableByType } from "./key-tables.ts";
import { generatedNote, markdownTable } from "./markdown.ts";
import { STEP_TITLES } from "./runbook-schema.ts";

/** Writes `docs/reference/runbook-reference.md`: every key, name, function, limit and rule of the runbook language. */
export function referencePage(): string {
  return `${generatedNote("src/runbook")}

# Runbook reference

Every key, name, function, limit and lint rule of the runbook language. [Write a runbook](../writing-runbooks.md) teaches it, [Steps and texts](runbook-steps.md) has its behaviour, and [actions.md](actions.md) has the inputs and outputs of the checks and actions.

In the tables, a *string* is taken as it is, a *template* is a string with expressions in \`\${…}\`, and an *expression*
stands without \`\${…}\`. A *duration* has units: \`30s\`, \`5m\`, \`1h30m\`, \`90d\`. A key without a default may be left out,
unless it is **required**. \`gate.expires\` is the key \`expires\` inside \`gate\`, and is never required without its parent.

## The file

${keyTable(Runbook.shape)}

A line of \`byHand\` as a map:

${keyTable(ByHandLine.options[1].shape)}

Each entry of \`goal\`:

${keyTable(GoalCheck.shape)}

${valueSection()}

${stepSections()}

${assemblySection()}

${gateSection()}

${textSection()}

${expressionSections()}

## Limits

${markdownTable(
  ["what", "at most"],
  LIMIT_ROWS.map(([what, most]) => [what, most.toLocaleString("en").replaceAll(",", " ")]),
)}

## Lint rules

\`sealwatch runbook lint\` ends each finding with the name of its rule. A runbook with a finding is not loaded. Besides
these rules, it reports invalid YAML, keys that are unknown or missing, invalid values, and secrets in the file.

${markdownTable(
  ["rule", "what it finds"],
  rules.map(({ name, summary }) => [`\`${name}\``, summary]),
)}
`;
}

const VALUE_TYPES: Readonly<Record<Input["type"], readonly [given: string, inExpressions: string]>> = {
  cluster: ["The name of a configured cluster. A runbook has exactly one such input.", "string"],
  node: ["The name of a node of that cluster.", "string"],
  string: ["Any text, or what matches `pattern`.", "string"],
  enum: ["One of `options`.", "string"],
  int: ["A whole number.", "int"],
  duration: ["A time like `90s` or `1h30m`.", "int, the seconds"],
  bool: ["`yes` or `no`, `true` or `false`.", "bool"],
};

function valueSection(): string {
  const isAnswer = (type: string): boolean => AnswerSpec.options.some(({ shape }) => shape.type.value === type);
  const types = Object.entries(VALUE_TYPES).map(([type, row]) => [
    `\`${type}\``,
    ...row,
    isAnswer(type) ? "yes" : "no",
  ]);
  return `## Inputs and answers

Each input, and the \`answer\` of an \`ask\` step, is a map with a \`type\`. Neither may ask for a secret.

${markdownTable(["type", "what people give", "in expressions", "as an answer"], types)}

The other keys depend on the type. Only \`options\` is required, and an answer has no \`description\` and no \`label\`.

${keyTableByType(Input.options)}`;
}

const OUTPUTS = "the check's outputs";

/** What later steps read as `steps.<id>`. */
const RESULTS: Readonly<Record<StepKind, string>> = {
  check: OUTPUTS,
  wait: `${OUTPUTS}, from the last poll`,
  do: "the action's outputs",
  ask: "`answer`",
  manual: `${OUTPUTS}, if it has a \`watch\``,
  say: "nothing",
  causes: "`causes`: the subjects that are likely causes",
  include: "`result` (`done` or `resolved`), and what the other runbook `gives`",
  forEach: "`count`, `done`, `failed` and `skipped`: numbers of items",
};

function stepSections(): string {
  const shapes = Step.options.map(({ shape }): Readonly<Record<string, z.ZodType>> => shape);
  const isCommon = (key: string): boolean => shapes.every((shape) => key in shape);
  const keysOf = (kind: StepKind, common: boolean): string => {
    const keys = Object.entries(shapes.find((shape) => kind in shape) ?? {});
    return keyTable(Object.fromEntries(keys.filter(([key]) => isCommon(key) === common)));
  };
  const summaries = new Map(STEP_TITLES.values());
  const overview = STEP_KINDS.map((kind) => [
    `[\`${kind}\`](#${kind.toLowerCase()})`,
    inMarkdown(summaries.get(kind) ?? ""),
    RESULTS[kind],
  ]);
  return `## Steps

A step has exactly one of these keys, which is its kind.

${markdownTable(["kind", "what it does", "later steps read, below `steps.<id>`"], overview)}

Every step has these keys:

${keysOf("check", true)}

${STEP_KINDS.map((kind) => `### \`${kind}\`\n\n${keysOf(kind, false)}`).join("\n\n")}`;
}

function assemblySection(): string {
  return `## Blocks, parts and points

Besides steps, \`steps\` may hold these three. They do not show in the names of steps.

A block. A \`forEach\` takes the same \`stop\` and [\`onFault\`](runbook-steps.md#faults):

${keyTable({ ...Block.shape, steps: ForEachStep.shape.steps.describe("What is done, in order.") })}

- With \`repeat\`, steps have the same names in every round, and approvals and confirmations are asked for again. Later
  steps read the last round's results. At \`max\`, the step \`<id>_until\` fails. A dry run does one round.
- With \`ends: block\`, \`say\` takes the place of the step that waits; a task whose \`watch\` holds ends as done instead.
  \`<id>_interrupted\` and \`steps.<id>_stop.stopped\` are true only if a step was cut off. In a \`forEach\`, it ends the current item.

The use of a part:

${keyTable(Use.shape)}

A point. That of a part belongs to each runbook that uses the part without \`prefix\`:

${keyTable(Point.shape)}

A part's file has \`steps\`, and may have \`inputs\` and \`names\`. A section's has \`goal\` instead of \`inputs\`. A file that adds steps to a runbook has \`extends\` and
\`add\`. Their mistakes are reported as \`unknown-part\`, \`broken-part\`, \`part-inputs\`, \`unknown-point\`,
\`misplaced-point\`, \`block-condition\`, \`plain-condition\`, \`on-fault\` and \`by-hand\`.`;
}

function gateSection(): string {
  const rows = DANGERS.filter((danger) => danger !== "observe").map((danger) => {
    const { approvals, notTheStarter, typedPhrase, expiresMs } = gateDemand(danger);
    return [
      danger,
      String(approvals),
      notTheStarter ? "no" : "yes",
      typedPhrase ? "yes" : "no",
      formatDuration(expiresMs),
    ];
  });
  return `## Gates

Every \`do\` step waits at a gate. The danger of its action sets what the gate demands. The step's [\`gate\`](#do) may
demand more, never less.

${markdownTable(["danger", "approvals", "the starter may approve", "approvers type the cluster's name", "expires after"], rows)}`;
}

function textSection(): string {
  const lists = { "a text": Sentence, "a row of `causes`": CauseSentence, "`commands`": Command };
  const items = Object.entries(lists).map(([list, { options }]) => [list, options.map(itemForm).join(", ")]);
  const maps = Object.values(lists).flatMap(({ options }) => options.filter((option) => option instanceof z.ZodObject));
  const keys = new Map(maps.flatMap(({ shape }) => Object.entries<z.ZodType>(shape)));
  return `## Texts

A text is one template, or a list of sentences. A \`when\` and the \`elseWhen\` and \`else\` right below it form a chain, of
which at most one sentence is said. If a condition cannot be evaluated, its chain says "(unknown)", never the \`else\`.
The chosen sentences are joined by a space; a list item or a block of code stands on lines of its own. Any
sentence may add \`warning\` and \`offer\`, and \`say\` and \`warning\` need no \`when\`. In place of \`when\`, a sentence or a command may have \`only\`, \`needs\` and \`unless\`.

${markdownTable(["an item of", "is one of"], items)}

${markdownTable(
  ["key", "what it is"],
  [...keys].map(([key, { description = "" }]) => [`\`${key}\``, description]),
)}`;
}

function itemForm(item: z.ZodType): string {
  if (!(item instanceof z.ZodObject)) return "a template";
  const keys = Object.entries<z.ZodType>(item.shape).filter(
    ([key, type]) => key === "when" || !(type instanceof z.ZodOptional),
  );
  return `\`{ ${keys.map(([key]) => key).join(", ")} }\``;
}

const LIMIT_ROWS: readonly (readonly [what: string, most: number])[] = [
  ["characters of a file", MAX_CHARACTERS],
  ["steps of a runbook, with those in loops and in included runbooks", MAX_STEPS],
  ["steps of a run, each round of a loop counted", MAX_RUN_STEPS],
  ["items of a `forEach`", MAX_ITEMS],
  ["levels of `forEach` inside each other", MAX_LOOP_DEPTH],
  ["levels of `include` inside each other", MAX_INCLUDE_DEPTH],
  ["characters of an input's or an answer's value", MAX_VALUE],
  ["sentences of a text", MAX_SENTENCES],
  ["expressions in the texts of a file", MAX_EXPRESSIONS],
  ["characters of an expression", MAX_LENGTH],
  ["characters of an expression with its `names` written out", MAX_EXPANDED],
  ["parts of an expression: names, values, operators and calls", LIMITS.maxAstNodes],
  ["levels of nesting in an expression", LIMITS.maxDepth],
  ["levels of `all`, `exists`, `exists_one`, `filter` and `map` inside each other", MAX_METHOD_DEPTH],
  ["items of a list that is written in an expression", LIMITS.maxListElements],
  ["characters in all values that one expression may read", MAX_TEXT_READ],
];
