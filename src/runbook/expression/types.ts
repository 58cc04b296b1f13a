import { z } from "zod";

/**
 * Any value may be absent, which `has(x)` tests; `null` counts as absent. `any` is a type that is only known at
 * evaluation.
 */
export type ValueType =
  | "string"
  | "bool"
  | "int"
  | "double"
  | "any"
  | { readonly list: ValueType }
  | { readonly map: ValueType }
  | { readonly object: Readonly<Record<string, ValueType>> };

/** The variables that an expression may read, such as `inputs`, `steps` and `result`, with their types. */
export type Scope = Readonly<Record<string, ValueType>>;

/** Undefined if the type has no such field. Maps and `any` have every field. */
export function fieldType(type: ValueType, field: string): ValueType | undefined {
  if (type === "any") return "any";
  if (typeof type === "string" || "list" in type) return undefined;
  if ("map" in type) return type.map;
  return Object.hasOwn(type.object, field) ? type.object[field] : undefined;
}

export function fieldNames(type: ValueType): readonly string[] {
  return typeof type === "object" && "object" in type ? Object.keys(type.object) : [];
}

/** Names a type for people: `string`, `list of int`, `object`. */
export function describeType(type: ValueType): string {
  if (typeof type === "string") return type;
  if ("list" in type) return `list of ${describeType(type.list)}`;
  return "map" in type ? `map of ${describeType(type.map)}` : "object";
}

/** Not allowed for variables or fields: CEL's keywords, and names that JavaScript objects have built in. */
export const RESERVED_NAMES: ReadonlySet<string> = new Set(
  "as break const constructor continue else false for function if import in let loop namespace null package prototype return true var void while".split(
    " ",
  ),
);

/** CEL's types and packages: not allowed for variables, but allowed for fields. */
export const TYPE_NAMES: ReadonlySet<string> = new Set(
  "ast bool bytes cel double dyn google int list map null_type optional string type uint".split(" "),
);

/** The type that expressions see for a zod schema. Optional, nullable and default wrappers are ignored. */
export function zodValueType(schema: z.core.$ZodType): ValueType {
  const bare = unwrap(schema);
  if (bare instanceof z.ZodString || bare instanceof z.ZodStringFormat) return "string";
  if (bare instanceof z.ZodBoolean) return "bool";
  if (bare instanceof z.ZodNumber) return bare.isInt ? "int" : "double";
  if (bare instanceof z.ZodEnum || bare instanceof z.ZodLiteral) return typeOfChoices([...choices(bare)]);
  if (bare instanceof z.ZodArray) return { list: elementType(bare.element) };
  if (bare instanceof z.ZodRecord) return { map: elementType(bare.valueType) };
  if (bare instanceof z.ZodObject) return zodObjectType(bare);
  if (bare instanceof z.ZodUnion) return typeOfUnion(bare.options);
  return "any";
}

type ObjectType = { readonly object: Readonly<Record<string, ValueType>> };

/** A cache: schemas never change, and every step needs the type of its check. */
const objectTypes = new WeakMap<z.ZodObject, ObjectType>();

export function zodObjectType(schema: z.ZodObject): ObjectType {
  return objectTypes.getOrInsertComputed(schema, () => {
    const entries = Object.entries(schema.shape).map(([key, field]) => [key, zodValueType(field)] as const);
    return { object: Object.fromEntries(entries) };
  });
}

function unwrap(schema: z.core.$ZodType): z.core.$ZodType {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable || schema instanceof z.ZodReadonly)
    return unwrap(schema.unwrap());
  if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault || schema instanceof z.ZodCatch)
    return unwrap(schema.unwrap());
  if (schema instanceof z.ZodPipe) return unwrap(schema.out);
  return schema;
}

/** `has()` cannot test an element of a list or map, so an element that may be null has the type `any`. */
function elementType(schema: z.core.$ZodType): ValueType {
  return schema instanceof z.ZodNullable || schema instanceof z.ZodOptional ? "any" : zodValueType(schema);
}

function choices(schema: z.ZodEnum | z.ZodLiteral): Iterable<unknown> {
  return schema instanceof z.ZodEnum ? schema.options : schema.values;
}

function typeOfChoices(values: readonly unknown[]): ValueType {
  if (values.every((value) => typeof value === "string")) return "string";
  if (values.every((value) => typeof value === "boolean")) return "bool";
  if (values.every((value) => Number.isInteger(value))) return "int";
  return values.every((value) => typeof value === "number") ? "double" : "any";
}

function typeOfUnion(options: readonly z.core.$ZodType[]): ValueType {
  const [first, ...rest] = options.map(zodValueType);
  return first !== undefined && typeof first === "string" && rest.every((type) => type === first) ? first : "any";
}
