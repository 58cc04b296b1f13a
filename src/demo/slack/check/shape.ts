import { isJsonObject, type JsonObject } from "../json-object.ts";
import type { StandInFile } from "../workspace.ts";

export type CheckContext = {
  readonly report: (pointer: string, problem: string) => void;
  /** The files that blocks may show. If undefined, any file id is accepted. */
  readonly files: readonly StandInFile[] | undefined;
};

/** Reports what Slack would refuse in a value; `at` is the value's JSON pointer. */
export type Check = (value: unknown, at: string, context: CheckContext) => void;

/** A string that is neither blank nor longer than `max`. */
export function text(max: number): Check {
  return (value, at, { report }) => {
    if (typeof value !== "string") return report(at, "is not text");
    if (value.trim().length === 0) report(at, "must be more than 0 characters");
    if (value.length > max) report(at, `must be less than ${max + 1} characters (has ${value.length})`);
  };
}

export function textOrNone(max: number): Check {
  return (value, at, context) => {
    if (value !== "") text(max)(value, at, context);
  };
}

export function pattern(regex: RegExp, what: string): Check {
  return (value, at, { report }) => {
    if (typeof value !== "string" || !regex.test(value)) report(at, `must be ${what}`);
  };
}

export function oneOf(...allowed: readonly (string | number | boolean)[]): Check {
  return (value, at, { report }) => {
    if (!allowed.includes(value as string)) report(at, `must be ${allowed.join(" or ")}`);
  };
}

export const bool: Check = oneOf(true, false);

export function int(min: number, max: number): Check {
  return (value, at, { report }) => {
    if (!Number.isInteger(value) || Number(value) < min || Number(value) > max) report(at, `must be ${min} to ${max}`);
  };
}

export function list(min: number, max: number, item: Check): Check {
  return (value, at, context) => {
    if (!Array.isArray(value)) return context.report(at, "is not a list");
    if (value.length < min || value.length > max) context.report(at, `must have ${min} to ${max} items`);
    for (const [index, one] of value.entries()) item(one, `${at}/${index}`, context);
  };
}

type Field = Check | { readonly required: Check };

export function required(check: Check): Field {
  return { required: check };
}

/** Like Slack, refuses fields that are not listed. `also` checks rules that span several fields. */
export function object(fields: Readonly<Record<string, Field>>, also: Check = () => {}): Check {
  return (value, at, context) => {
    if (!isJsonObject(value)) return context.report(at, "is not an object");
    for (const key of Object.keys(value))
      if (!Object.hasOwn(fields, key)) context.report(at, `invalid additional property: ${key}`);
    for (const [key, field] of Object.entries(fields)) checkField(value, key, field, { at, context });
    also(value, at, context);
  };
}

type Where = { readonly at: string; readonly context: CheckContext };

function checkField(part: JsonObject, key: string, field: Field, { at, context }: Where): void {
  const value = part[key];
  if (typeof field === "function") {
    if (value !== undefined) field(value, `${at}/${key}`, context);
  } else if (value === undefined) context.report(`${at}/${key}`, "is missing");
  else field.required(value, `${at}/${key}`, context);
}

/** Chooses the check by the value's `type`, and refuses other types. */
export function kinds(what: string, table: Readonly<Record<string, Check>>): Check {
  return (value, at, context) => {
    if (!isJsonObject(value)) return context.report(at, "is not an object");
    const type = String(value["type"]);
    const check = Object.hasOwn(table, type) ? table[type] : undefined;
    if (check === undefined) return context.report(`${at}/type`, `unsupported ${what} type ${type}`);
    check(value, at, context);
  };
}
