import { z } from "zod";
import type { Action, Check } from "../../src/actions/action.ts";
import { gateDemand } from "../../src/vocabulary/danger.ts";
import { formatDuration } from "../../src/lib/duration.ts";
import { isForChildNamespaces, renderPolicyRule, type PolicyRule } from "../../src/vocabulary/vault-policy.ts";
import { describeType, zodValueType } from "../../src/runbook/expression/types.ts";
import { generatedNote, inCode, markdownTable } from "./markdown.ts";

/** Writes `docs/reference/actions.md`: what runbooks may read and change. */
export function actionsPage(checks: readonly Check[], actions: readonly Action[]): string {
  return `${generatedNote("src/actions")}

# Checks and actions

A check only reads, so it runs without approval, and again at an approval and after a crash. An action changes
something: it needs approval at a gate, is recorded before it is called, and counts as done only when its effect is
seen.

A step gives the inputs under \`with\`. It reads the outputs as \`result.NAME\`, and later steps as \`steps.ID.NAME\`.
\`nodes[].name\` is the field \`name\` of each item of the list \`nodes\`. A sentence about a \`bool\` says when it is true.

A check that succeeds gives every output, so mind which value stands for "unknown". An action gives none if its answer
was lost, even when its effect is then seen: ask \`has(steps.ID.NAME)\` first.

\`exec.run\` runs a program under \`exec\`. The configuration's [\`calls\`](../calls.md) are the fuller way: your own programs, HTTP
requests and requests to Vault, with inputs and outputs.

## Checks

${markdownTable(
  ["check", "what it does"],
  checks.map(({ name, summary }) => [link(name), summary]),
)}

${checks.map(checkSection).join("\n\n")}

## Actions

${markdownTable(
  ["action", "danger", "what it does"],
  actions.map(({ name, danger, summary }) => [link(name), danger, summary]),
)}

${actions.map(actionSection).join("\n\n")}
`;
}

function link(name: string): string {
  return `[\`${name}\`](#${name.replaceAll(".", "")})`;
}

function checkSection(check: Check): string {
  return `### \`${check.name}\`

${check.summary}.

${fieldTables(check)}

- ${policyText(check.policy)}${roleText(check)}`;
}

function actionSection(action: Action): string {
  const demand = gateDemand(action.danger);
  const people = `${demand.approvals} ${demand.approvals === 1 ? "approval" : "approvals"}${demand.notTheStarter ? ", never the starter's" : ""}`;
  const phrase = demand.typedPhrase ? ", each types the cluster's name" : "";
  return `### \`${action.name}\`

${action.summary}.

${fieldTables(action)}

- danger: **${action.danger}**: ${people}${phrase}; the gate expires after ${formatDuration(demand.expiresMs)}
- effect: ${action.effect === "once" ? "never repeated by sealwatch; after a crash it is probed" : "may be repeated while its approval stands"}
- call: at most ${formatDuration(action.performWithinMs)}, and its effect is polled for up to ${formatDuration(action.verifyWithinMs)}
- reading, before and after: ${policyText(action.policy)}
- the call itself, which is all that a minted token may do: ${policyText(action.grants)}${roleText(action)}`;
}

function roleText({ kubernetes }: Check | Action): string {
  if (kubernetes === undefined) return "";
  const needs = kubernetes.map((need) =>
    need.on === "self-healers"
      ? `\`${need.verb}\` of each object under \`selfHealing\``
      : `\`${need.verb} ${need.resource}\``,
  );
  return `\n- in [Kubernetes](kubernetes.md#permissions): ${needs.join(", ")}`;
}

function policyText(policy: readonly PolicyRule[]): string {
  if (policy.length === 0) return "needs no token: works while everything is sealed";
  const own = policy.filter((rule) => !isForChildNamespaces(rule));
  const more = [
    ...(own.some(({ readsConnections }) => readsConnections)
      ? [" (its database reads need [`readDatabaseConnections`](../connect-vault.md#the-read-token))"]
      : []),
    ...(own.length < policy.length ? [", and [more for namespaces](clusters.md#namespaces)"] : []),
  ].join("");
  return `policy${more}\n\n  \`\`\`hcl\n${own.map((rule) => `  ${renderPolicyRule(rule)}`).join("\n")}\n  \`\`\``;
}

function fieldTables({ name, input, output }: Check | Action): string {
  const inputs = Object.entries<z.ZodType>(input.shape).map(([key, field]) => inputRow(key, field));
  const repeated = REPEATED[name] ?? {};
  const outputs = Object.entries<z.ZodType>(output.shape).flatMap(([key, field]) => {
    const placeholder = repeated[key];
    return placeholder === undefined ? outputRows(key, field) : [repeatedRow(`${key}.${placeholder}`, field)];
  });
  return [
    inputs.length === 0 ? "It takes no input." : markdownTable(["input", "type", "default", "what it is"], inputs),
    outputs.length === 0 ? "It gives no output." : markdownTable(["output", "type", "what it is"], outputs),
    ...keyLists(output, repeated),
  ].join("\n\n");
}

type Row = readonly string[];

function inputRow(name: string, field: z.ZodType): Row {
  const absent = field.safeParse(undefined);
  const fallback = absent.data === undefined ? "optional" : `\`${JSON.stringify(absent.data)}\``;
  return [
    `\`${name}\``,
    typeOf(field) + limitsOf(field),
    absent.success ? fallback : "**required**",
    field.description ?? "",
  ];
}

function outputRows(name: string, field: z.ZodType): readonly Row[] {
  const [inner, prefix] = field instanceof z.ZodArray ? [field.element, `${name}[]`] : [field, name];
  const nested = inner instanceof z.ZodObject ? Object.entries<z.ZodType>(inner.shape) : [];
  return [
    [`\`${name}\``, typeOf(field), field.description ?? ""],
    ...nested.flatMap(([key, each]) => outputRows(`${prefix}.${key}`, each)),
  ];
}

/** The type as expressions see it, with the values that it may have. */
function typeOf(field: z.ZodType): string {
  const choices = z.toJSONSchema(field, { io: "input" }).enum ?? [];
  const type = describeType(zodValueType(field));
  return choices.length === 0 ? type : `${type}: ${inCode(choices.map(String))}`;
}

function limitsOf(field: z.ZodType): string {
  const { minimum, exclusiveMinimum, maximum, maxLength } = z.toJSONSchema(field, { io: "input" });
  if (maxLength !== undefined) return `, at most ${maxLength} characters`;
  if (typeof exclusiveMinimum === "number") return `, above ${exclusiveMinimum}`;
  if (minimum === undefined || minimum === Number.MIN_SAFE_INTEGER) return "";
  return (maximum ?? Infinity) < Number.MAX_SAFE_INTEGER ? `, ${minimum} to ${maximum}` : `, at least ${minimum}`;
}

/** Outputs with one key per problem or remedy. Each gets one row, in which a placeholder stands for the key. */
const REPEATED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "cluster.problems": { is: "PROBLEM", nodes: "PROBLEM", forbids: "REMEDY" },
};

function repeatedRow(name: string, field: z.ZodType): Row {
  const [first = z.never()] = Object.values(shapeOf(field));
  return [`\`${name}\``, typeOf(first), field.description ?? ""];
}

function keyLists(output: z.ZodObject, repeated: Readonly<Record<string, string>>): readonly string[] {
  const lists = Object.entries(repeated).map(([key, placeholder]) => {
    const keys = inCode(Object.keys(shapeOf(output.shape[key])).sort());
    const what = placeholder === "PROBLEM" ? "a name from [problems.md](problems.md) with `_` for `-`" : "one of";
    return `\`${placeholder}\` is ${what}: ${keys}.`;
  });
  return [...new Set(lists)];
}

function shapeOf(field: unknown): Readonly<Record<string, z.ZodType>> {
  return field instanceof z.ZodObject ? field.shape : {};
}
