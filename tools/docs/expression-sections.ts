import { BUILT_IN_FUNCTIONS, BUILT_IN_NAMES } from "../../src/runbook/expression/built-ins.ts";
import { METHODS } from "../../src/runbook/expression/syntax-tree.ts";
import { markdownTable } from "./markdown.ts";

/** A test evaluates each example, and compares it with what it `gives`. */
type Example = readonly [example: string, gives: string, summary: string];

const CEL_FUNCTIONS: readonly Example[] = [
  [
    "has(steps.skipped)",
    "false",
    "Whether a step left something, or a field is there. Lint cannot check the field of a loop variable here: a misspelt one gives `false`.",
  ],
  ['size(["a", "b"])', "2", "The number of items of a list or a map, or of characters of a string."],
  ["string(3)", '"3"', "A number or a bool as a string, to join it to another with `+`."],
  ["int(2.9)", "2", "A double without its fraction, or a string as a whole number."],
  ["double(1) / 4.0", "0.25", "An int or a string as a double. Arithmetic does not mix int and double."],
  ['bool("true")', "true", "A string as a bool."],
];

const CEL_METHODS: Readonly<Record<(typeof METHODS)[number], Example>> = {
  all: ["[1, 2].all(n, n > 1)", "false", "Whether the condition is true of every item; true for an empty list."],
  contains: ['"vault-0".contains("t-")', "true", "Whether a string has this part. For a list, write `item in list`."],
  endsWith: ['"a.snap".endsWith(".snap")', "true", "Whether a string ends with this suffix."],
  exists: ["[1, 2].exists(n, n > 1)", "true", "Whether the condition is true of at least one item."],
  exists_one: ["[1, 2].exists_one(n, n > 0)", "false", "Whether the condition is true of exactly one item."],
  filter: ["[1, 2, 3].filter(n, n > 1)", "[2,3]", "The items of which the condition is true."],
  hasValue: ["steps.?skipped.hasValue()", "false", "Whether a value that was read with `.?` is there."],
  join: ['["a", "b"].join(", ")', '"a, b"', "A list of strings as one string."],
  lowerAscii: ['"Prod".lowerAscii()', '"prod"', "A string in lower case."],
  map: ["[1, 2].map(n, n * 2)", "[2,4]", "A list with the expression's value for each item."],
  or: [
    "steps.?skipped.?voters.or(steps.?look.?voters).value()",
    "3",
    "The first that is there of two values read with `.?`.",
  ],
  orValue: ["steps.?skipped.?voters.orValue(0)", "0", "A value that was read with `.?`, or this one if it is absent."],
  size: ['"vault".size()', "5", "The same as the function `size`."],
  split: ['"a,b".split(",")', '["a","b"]', "The parts of a string between this separator."],
  startsWith: ['"auth/oidc".startsWith("auth/")', "true", "Whether a string starts with this prefix."],
  trim: ['" a ".trim()', '"a"', "A string without the white space around it."],
  upperAscii: ['"Prod".upperAscii()', '"PROD"', "A string in upper case."],
  value: ["steps.?look.?voters.value()", "3", "A value that was read with `.?`. The expression fails if it is absent."],
};

/** The part of `docs/reference/runbook-reference.md` that says what expressions may read and call. */
export function expressionSections(): string {
  const attended =
    "A bool: false if a schedule or an assistant started the run, so that nobody may be there to answer.";
  const flags = { attended, dry_run: "A bool: true in a dry run, which plans one round of each `repeat`." };
  const names = Object.entries({ ...BUILT_IN_NAMES, ...flags }).map(([name, summary]) => [`\`${name}\``, summary]);
  const functions = Object.values(BUILT_IN_FUNCTIONS).map(({ usage, summary }) => [
    `\`${usage.replaceAll("), ", ")`, `")}\``,
    summary,
  ]);
  return `## Expressions

Expressions are [CEL](https://cel.dev). Their names and types are checked when the file is loaded. The operators are
\`==\`, \`!=\`, \`<\`, \`<=\`, \`>\`, \`>=\`, \`&&\`, \`||\`, \`!\`, \`in\`, \`+\`, \`-\`, \`*\`, \`/\`, \`%\` and \`? :\`.

### Names

${markdownTable(["name", "what it is"], [...SCOPE_NAMES, ...names])}

Expressions also read the runbook's own \`names\`, and inside a loop its item.

### Functions

${markdownTable(["function", "what it gives"], functions)}

Of CEL's own functions, these are allowed. In the examples, the step \`look\` found 3 \`voters\`, and the step \`skipped\`
did not run.

${exampleTable(CEL_FUNCTIONS)}

### Methods

Only these methods are allowed. \`matches\` is not, because a regular expression can take too long.

${exampleTable(METHODS.map((name) => CEL_METHODS[name]))}`;
}

const SCOPE_NAMES = [
  ["`inputs.<name>`", "The value of an input."],
  ["`steps.<id>`", "What an earlier step left. A skipped step leaves nothing, so ask `has(steps.<id>)` first."],
  ["`result`", "The outputs of the step's own call, in `expect`, `until`, `shows`, `progress` and `otherwise`."],
];

function exampleTable(examples: readonly Example[]): string {
  const rows = examples.map(([example, gives, summary]) => [`\`${example}\``, `\`${gives}\``, summary]);
  return markdownTable(["example", "gives", "what it is"], rows);
}
