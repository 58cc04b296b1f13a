import { z } from "zod";
import { Stops } from "../../src/runbook/assembly/written.ts";
import { plainConditionKeys } from "../../src/runbook/plain-conditions.ts";
import { CancelStep, CheckStep, Duration, Expression, Shows, Step } from "../../src/runbook/schema.ts";
import { CauseSentence, Command, Template, Text } from "../../src/runbook/text.ts";
import { markdownTable } from "./markdown.ts";

type Shape = Readonly<Record<string, z.ZodType>>;
type Row = readonly string[];

/** A table of the keys of a runbook's map. The keys of a map inside it follow their parent: `gate.approvals`. */
export function keyTable(shape: Shape): string {
  return markdownTable(["key", "type", "default", "what it is"], rowsOf(shape, ""));
}

/** One table for maps that differ by their `type`: each row names the types that have its key. */
export function keyTableByType(maps: readonly z.ZodObject[]): string {
  const rows = maps.flatMap(({ shape }) => {
    const { type, ...rest } = shape as Shape;
    return rowsOf(rest, "").map(([key = "", keyType = "", , sentence = ""]) => ({
      owner: type === undefined ? "" : typeOf(type),
      row: [key, keyType, sentence],
    }));
  });
  const merged = [...Map.groupBy(rows, ({ row }) => row.join("\n")).values()].map((same) => [
    same.length === maps.length ? "every type" : same.map(({ owner }) => owner).join(", "),
    ...(same[0]?.row ?? []),
  ]);
  return markdownTable(["for", "key", "type", "what it is"], merged);
}

function rowsOf(shape: Shape, prefix: string, isAlternative = false): readonly Row[] {
  return Object.entries(shape).flatMap(([key, field]) => {
    const maps = mapsIn(bare(field));
    return [
      [
        `\`${prefix}${key}\``,
        typeOf(field),
        isAlternative ? "" : defaultOf(field),
        inMarkdown(field.description ?? ""),
      ],
      ...maps.flatMap((map) => rowsOf(map.shape, `${prefix}${key}.`, maps.length > 1)),
    ];
  });
}

/** Maps that differ by their `type` have a table of their own. */
function mapsIn(schema: z.core.$ZodType): readonly z.ZodObject[] {
  if (schema instanceof z.ZodObject) return [schema];
  const isPlainUnion = schema instanceof z.ZodUnion && !(schema instanceof z.ZodDiscriminatedUnion);
  return isPlainUnion ? schema.options.flatMap(mapsIn) : [];
}

/** Markdown would take `<id>` for HTML, and hide it. */
export function inMarkdown(sentence: string): string {
  return sentence.replaceAll(/(?<!`)steps[.]<id>(?:[.]<?\w+>?)?/gu, (path) => `\`${path}\``);
}

function defaultOf(field: z.ZodType): string {
  if (field instanceof z.ZodOptional) return "";
  if (!(field instanceof z.ZodDefault || field instanceof z.ZodPrefault)) return "**required**";
  const value = field.def.defaultValue;
  return typeof value === "string" ? `\`${value}\`` : "";
}

/** Unwraps optional values, defaults and transformations, to get the schema of what an author writes. */
function bare(schema: z.core.$ZodType): z.core.$ZodType {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault)
    return bare(schema.unwrap());
  return schema instanceof z.ZodPipe ? bare(schema.in) : schema;
}

/** Type names for the tables. The key is a schema's `def`, because the copies that `describe` makes share it. */
const NAMED: ReadonlyMap<unknown, string> = new Map<unknown, string>([
  [Text.def, "[text](#texts)"],
  [Template.def, "template"],
  [Expression.def, "expression"],
  [CheckStep.shape.check.def, "its [name](actions.md)"],
  [Shows.def, "[text](#texts), `{ yes, no }` or `{ both }`"],
  [Step.def, "[steps](#steps)"],
  [CancelStep.def, "`check`, `say` or `do` steps"],
  [CauseSentence.def, "[sentences](#texts)"],
  [Command.def, "[commands](#texts)"],
  [plainConditionKeys.needs.unwrap().def, "a step's id, a list of ids, or `{ ID: ANSWER }`"],
  [Stops.def, "map, or list of maps"],
]);

function typeOf(field: z.core.$ZodType): string {
  const schema = bare(field);
  const named = NAMED.get(schema._zod.def);
  if (named !== undefined) return named;
  if (schema === Duration.in) return durationType(field);
  if (schema instanceof z.ZodArray) return listType(schema);
  if (schema instanceof z.ZodRecord) return `map, each value: ${typeOf(schema.valueType)}`;
  if (schema instanceof z.ZodDiscriminatedUnion) return "[`{ type, … }`](#inputs-and-answers)";
  if (schema instanceof z.ZodUnion) return [...new Set(schema.options.map(typeOf))].join(" or ");
  return scalarType(schema);
}

/** A duration's schema does not expose its minimum, so this reads it from the error for a value that is too short. */
function durationType(field: z.core.$ZodType): string {
  const minimum = /at least \w+/u.exec(refusalOf(field, "1ms") ?? "");
  return minimum === null ? "duration" : `duration, ${minimum[0]}`;
}

function refusalOf(schema: z.core.$ZodType, value: string): string | undefined {
  return z.safeParse(schema, value).error?.issues[0]?.message;
}

function listType(list: z.ZodArray): string {
  const { maxItems } = z.toJSONSchema(list, { io: "input" });
  const items = typeOf(list.element).replace(/^string$/u, "strings");
  return `list of ${maxItems === undefined ? "" : `at most ${maxItems} `}${items}`;
}

function scalarType(schema: z.core.$ZodType): string {
  if (schema instanceof z.ZodObject) return "map";
  if (schema instanceof z.ZodBoolean) return "bool";
  if (schema instanceof z.ZodISODate) return "date";
  if (schema instanceof z.ZodEnum) return schema.options.map((value) => `\`${value}\``).join(" or ");
  if (schema instanceof z.ZodLiteral) return `\`${String(schema.value)}\``;
  // For a string with a pattern, the validation error describes the required form.
  if (!(schema instanceof z.ZodNumber)) return refusalOf(schema, "?") ?? "string";
  const { minValue, maxValue, isInt } = schema;
  const isBounded = maxValue !== null && maxValue < Number.MAX_SAFE_INTEGER;
  return `${isInt ? "int" : "number"}${isBounded ? `, ${minValue} to ${maxValue}` : ""}`;
}
