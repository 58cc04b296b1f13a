/* Whatever a released schema accepted, today's must accept: configuration, runbooks, their tests and Helm values. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { releasedFiles, RELEASES } from "./released-files.ts";

type Schema = Record<string, unknown>;

const SCHEMAS = [
  "docs/config.schema.json",
  "docs/runbook.schema.json",
  "docs/runbook-test.schema.json",
  "helm/sealwatch/values.schema.json",
];

const listOf = (value: unknown) => (value ?? []) as string[];
const valuesOf = (schema: Schema) =>
  "const" in schema ? [schema["const"]] : (schema["enum"] as unknown[] | undefined);

/** Returns the alternatives that a schema allows, with references resolved. */
function formsOf(schema: Schema, root: Schema): Schema[] {
  const { $ref, anyOf, oneOf, ...own } = schema;
  if (typeof $ref === "string") {
    const target = $ref
      .split("/")
      .slice(1)
      .reduce((held, key) => held[key] as Schema, root);
    return formsOf(target, root);
  }
  const choices = (anyOf ?? oneOf) as Schema[] | undefined;
  if (choices === undefined) return [schema];
  return choices.flatMap((choice) => formsOf(choice, root)).map((form) => (own["type"] ? { ...own, ...form } : form));
}

/** Lists the ways in which one alternative accepts less than before, ignoring its nested schemas. */
function narrowedForm(before: Schema, now: Schema): string[] {
  const [old, values] = [valuesOf(before), valuesOf(now)];
  const types = old !== undefined && values !== undefined ? [] : listOf([now["type"] ?? []].flat());
  const tighter = (keys: string[], isTighter: (was: number, is: number) => boolean) =>
    keys.filter((key) => key in now && (!(key in before) || isTighter(Number(before[key]), Number(now[key]))));
  return [
    ...listOf([before["type"] ?? "any"].flat())
      .filter((type) => types.length > 0 && !types.includes(type))
      .map((type) => `is no ${type}`),
    ...(values === undefined
      ? []
      : (old ?? ["other values"])
          .filter((value) => !values.includes(value))
          .map((value) => `refuses ${String(value)}`)),
    ...listOf(now["required"])
      .filter((key) => !listOf(before["required"]).includes(key))
      .map((key) => `requires ${key}`),
    ...tighter(["minimum", "exclusiveMinimum", "minLength", "minItems"], (was, is) => is > was),
    ...tighter(["maximum", "exclusiveMaximum", "maxLength", "maxItems"], (was, is) => is < was),
  ];
}

/** Where today's schema accepts less than the released one. Patterns and conditions are not compared. */
function narrowed(released: Schema, current: Schema): string[] {
  const compared = new Map<Schema, Map<Schema, string[]>>();
  const inside = (step: string, before: unknown, now: unknown): string[] => {
    if (before === undefined || before === false || now === undefined || now === true) return [];
    if (now === false) return [`${step} is gone`];
    return compare(before === true ? {} : (before as Schema), now as Schema).map((found) => `${step} ${found}`);
  };
  const compareForms = (before: Schema, now: Schema): string[] => {
    const own = narrowedForm(before, now);
    if (own.length > 0) return own;
    const keys = (now["properties"] ?? {}) as Schema;
    return [
      ...Object.entries(before["properties"] ?? {}).flatMap(([key, value]) =>
        inside(key, value, keys[key] ?? now["additionalProperties"]),
      ),
      ...inside("*", before["additionalProperties"], now["additionalProperties"]),
      ...inside("[]", before["items"], now["items"]),
    ];
  };
  const compare = (before: Schema, now: Schema): string[] => {
    const known = compared.get(before) ?? new Map<Schema, string[]>();
    compared.set(before, known);
    if (!known.has(now)) {
      // The schema is recursive, because a loop holds steps. This placeholder ends the recursion if the pair comes up
      // again.
      known.set(now, []);
      const nearest = (form: Schema) =>
        formsOf(now, current)
          .map((each) => compareForms(form, each))
          .toSorted((a, b) => a.length - b.length)[0] ?? [];
      known.set(now, formsOf(before, released).flatMap(nearest));
    }
    return known.get(now) ?? [];
  };
  return compare(released, current);
}

describe.each(RELEASES)("what version %s accepted", (version) => {
  const files = releasedFiles(version);

  it.each(SCHEMAS)("is accepted by %s", (path) => {
    const current = JSON.parse(readFileSync(join(packageRoot, path), "utf8"));

    expect(narrowed(JSON.parse(files[path] ?? ""), current)).toEqual([]);
  });
});

describe("the comparison", () => {
  const within = (key: Schema | undefined, more = {}) => ({
    type: "array",
    items: { type: "object", properties: key && { key }, additionalProperties: false, ...more },
  });
  const before = within({
    anyOf: [
      { enum: ["a", "b"], type: "string" },
      { type: "integer", minimum: 1 },
    ],
  });

  it.each([
    [within(undefined), "[] key is gone"],
    [within({}, { required: ["key"] }), "[] requires key"],
    [within({ type: "string" }), "[] key is no integer"],
    [within({ anyOf: [{ const: "a" }, { type: "integer" }] }), "[] key refuses b"],
    [within({ anyOf: [{ type: "integer", minimum: 2 }, { type: "string" }] }), "[] key minimum"],
  ])("finds a narrower schema: %#", (now, found) => {
    expect(narrowed(before, now)).toEqual([found]);
  });
});
