import { isMap, isScalar, parseDocument, type YAMLMap } from "yaml";
import { generatedNote, markdownTable } from "../docs/markdown.ts";
import { RESTRICTIONS, type Schema } from "./restrictions.ts";

/** A key of values.yaml. Without `help` it only groups other values. */
type Value = {
  readonly name: string;
  /** Such as `image.tag`. */
  readonly path: string;
  readonly byDefault: unknown;
  readonly help: string | undefined;
  readonly inside: readonly Value[];
};

/** Throws if a value has no description. */
export function readValues(valuesYaml: string): readonly Value[] {
  const document = parseDocument(valuesYaml);
  const valuesOf = (map: YAMLMap, prefix: string): readonly Value[] =>
    map.items.flatMap(({ key, value }) => {
      if (!isScalar(key)) return [];
      const name = String(key.value);
      const path = prefix + name;
      const comment = commentAbove(valuesYaml.slice(0, key.range?.[0]));
      const help = /(?:^| )-- (?<text>.+)/u.exec(comment)?.groups?.["text"];
      const inside = help === undefined && isMap(value) ? valuesOf(value, `${path}.`) : [];
      if (help === undefined && inside.length === 0)
        throw new Error(`cannot describe the value ${path} of the chart: write "# -- what it is" above it`);
      return [{ name, path, byDefault: (map.toJS(document) as Schema)[name], help, inside }];
    });
  return isMap(document.contents) ? valuesOf(document.contents, "") : [];
}

/** The comment lines at the end of a text, as one line. */
function commentAbove(before: string): string {
  const lines = before.split("\n").slice(0, -1);
  const comment = lines.slice(lines.findLastIndex((line) => !/^ *#/u.test(line)) + 1);
  return comment.map((line) => line.replace(/^ *# */u, "")).join(" ");
}

const TABLE = /(?<=<!-- prettier-ignore-start -->\n).*(?=<!-- prettier-ignore-end -->)/su;

/** Rewrites the table of values in the chart's README. */
export function withValuesTable(readme: string, values: readonly Value[]): string {
  const table = markdownTable(["value", "default", "what it is"], rowsOf(values));
  return readme.replace(TABLE, () => `${generatedNote("values.yaml")}\n\n${table}\n`);
}

/** A longer default would push the descriptions out of sight. */
const MAX_DEFAULT_LENGTH = 40;

function rowsOf(values: readonly Value[]): readonly (readonly string[])[] {
  return values.flatMap(({ path, byDefault, help, inside }) => {
    if (help === undefined) return rowsOf(inside);
    const shown = JSON.stringify(byDefault);
    return [[`\`${path}\``, shown.length > MAX_DEFAULT_LENGTH ? "see values.yaml" : `\`${shown}\``, help]];
  });
}

const only = (key: string): Schema => ({
  type: "object",
  additionalProperties: false,
  properties: { [key]: { type: "string", minLength: 1 } },
  required: [key],
});

const SECRET_SOURCE = {
  type: "object",
  description: "Where a secret is read from; the secret itself never appears in values.",
  oneOf: [only("file"), only("env")],
};

/** values.schema.json. `configuration` is the JSON schema of sealwatch's configuration file. */
export function valuesSchema(values: readonly Value[], configuration: ConfigSchema): string {
  const paths = pathsOf(values);
  const stale = Object.keys(RESTRICTIONS).find((path) => !paths.includes(path));
  if (stale !== undefined)
    throw new Error(`cannot restrict ${stale}: values.yaml has no such value; correct tools/chart/restrictions.ts`);
  const restrictions: typeof RESTRICTIONS = { ...RESTRICTIONS, config: configSchema(configuration) };
  const group = (members: readonly Value[]): Schema => ({
    type: "object",
    additionalProperties: false,
    properties: Object.fromEntries(members.map((value) => [value.name, schemaOf(value)])),
  });
  const schemaOf = ({ path, byDefault, help, inside }: Value): Schema => ({
    ...(help === undefined ? group(inside) : { description: help, ...typeOf(byDefault) }),
    ...restrictions[path],
  });
  const schema = {
    $schema: "http://json-schema.org/draft-07/schema#",
    $comment: "Generated from values.yaml by `npm run generate`.",
    title: "Values of the sealwatch chart",
    definitions: { secretSource: SECRET_SOURCE },
    ...group(values),
  };
  return `${JSON.stringify(schema, undefined, 2)}\n`;
}

function pathsOf(values: readonly Value[]): readonly string[] {
  return values.flatMap(({ path, inside }) => [path, ...pathsOf(inside)]);
}

function typeOf(byDefault: unknown): Schema {
  if (Array.isArray(byDefault)) return { type: "array", items: { type: "object" } };
  return { type: typeof byDefault === "number" ? "integer" : typeof byDefault };
}

type ConfigSchema = {
  readonly type?: string;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, ConfigSchema>>;
  readonly additionalProperties?: ConfigSchema | boolean;
  readonly items?: ConfigSchema;
  readonly anyOf?: readonly ConfigSchema[];
  readonly oneOf?: readonly ConfigSchema[];
};

const named = (...keys: string[]): Schema => ({
  required: keys,
  properties: Object.fromEntries(keys.map((key) => [key, { type: "string", minLength: 1 }])),
});

const NODE = { ...named("name", "address"), allOf: [{ properties: { address: { pattern: "^https?://" } } }] };

/** The keys of a cluster that the templates read. */
const CLUSTER = {
  type: "object",
  required: ["name"],
  anyOf: [{ required: ["nodes"] }, { required: ["discovery"] }],
  properties: {
    name: { type: "string", pattern: "^[a-z0-9][a-z0-9._-]*$" },
    nodes: { type: "array", minItems: 1, items: NODE },
    discovery: { type: "object", required: ["type"], properties: { type: { enum: ["dns", "raft", "kubernetes"] } } },
    kubernetes: {
      allOf: [named("namespace", "statefulSet")],
      properties: { readOnly: { type: "boolean" }, selfHealing: { items: named("kind", "namespace", "name") } },
    },
    backups: { type: "array", items: { required: ["name"], properties: { cronJob: named("namespace", "name") } } },
    restoreDrill: { properties: { pod: named("namespace") } },
  },
};

/** Helm checks the sections, the secrets and what the templates read. sealwatch checks the rest, with better messages. */
function configSchema({ properties = {} }: ConfigSchema): Schema {
  const sections = Object.entries(properties).filter(([key]) => key !== "listen" && key !== "runbooks");
  const store = { additionalProperties: false, properties: { postgres: { required: ["host", "password"] } } };
  return {
    additionalProperties: false,
    required: ["clusters"],
    properties: Object.fromEntries(sections.map(([key, part]) => [key, { type: part.type, ...secretsIn(part) }])),
    allOf: [{ properties: { clusters: { minItems: 1, items: CLUSTER }, store } }],
  };
}

/** Keeps only the paths to secrets; undefined if there are none. */
function secretsIn(schema: ConfigSchema | boolean | undefined): Schema | undefined {
  if (typeof schema !== "object") return undefined;
  const variants = schema.anyOf ?? schema.oneOf ?? [];
  if (variants.map(({ required }) => required).join() === "file,env") return { $ref: "#/definitions/secretSource" };
  const keys = [schema, ...variants].flatMap(({ properties = {} }) => Object.entries(properties));
  return definedOf([
    ["properties", definedOf(keys.map(([key, part]) => [key, secretsIn(part)]))],
    ["items", secretsIn(schema.items)],
    // Beside named keys it would apply to all those that were dropped here.
    ["additionalProperties", keys.length === 0 ? secretsIn(schema.additionalProperties) : undefined],
  ]);
}

function definedOf(entries: readonly (readonly [string, Schema | undefined])[]): Schema | undefined {
  const defined = entries.filter(([, schema]) => schema !== undefined);
  return defined.length === 0 ? undefined : Object.fromEntries(defined);
}
