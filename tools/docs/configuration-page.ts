import { generatedNote, markdownTable } from "./markdown.ts";

/** The parts of a JSON Schema that the page reads. */
type Schema = {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly (string | number | boolean)[];
  readonly const?: string | number | boolean;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
};

/** Writes `docs/reference/configuration.md` from the JSON Schema of the configuration: every key, its type, its default. */
export function configurationPage(schema: Readonly<Record<string, unknown>>): string {
  return `${generatedNote("src/config/schema.ts")}

# Configuration

The configuration is one YAML file. \`sealwatch serve\` takes it from \`--config FILE\`, else from \`SEALWATCH_CONFIG\`, else
\`sealwatch.yaml\`. It never holds a secret: write \`{ file: … }\` (read again when the file changes) or \`{ env: … }\`.
For completion in an editor use [config.schema.json](../config.schema.json), installed as \`sealwatch/config.schema.json\`.

\`sealwatch config check FILE\` checks the file and the runbooks, web configuration and SQLite file that it names, with
the server's own code. It reports each mistake with file, line, column and the nearest known key. It opens no
connection; \`sealwatch doctor\` asks the servers.

The configuration, the web configuration and a runbook's test may have 262 144 characters each, a runbook 100 000. They
must be UTF-8, or UTF-16 with a byte-order mark. sealwatch refuses a file in another encoding, and says to save it as
UTF-8. It refuses a no-break space where YAML needs a space, and gives its line and column.

**Relative paths start at the folder of the configuration file.** [Store](store.md#location) has
the rules for the store. An address must not hold a user or a password, and only a probe's address may have a query.

The server starts with the valid parts. It leaves out a cluster, backup, probe, program or optional section that is
wrong, and says so in the log, in \`sealwatch doctor\`, in the web UI and in \`sealwatch_misconfigured\`.

- A wrong person or group in \`access\` is left out and gives no role. So is any entry with the same name or account.
  A wrong setting, such as \`access.breakGlass\` or \`access.oidc\`, is turned off.
- With a wrong \`alertmanager\` the webhook answers 503, so that Alertmanager keeps the alerts and tries again.
  A wrong \`alertmanager.api\` only disables silences.
- A missing certificate or token file leaves nothing out, because each call looks for it again.
- The server does not start if \`listen\`, \`store\` or \`exporter.webConfigFile\` is wrong, or if no cluster is valid. Nor
  does it start with a key at the top or in \`exporter\` that resembles no known key, which may be meant as a protection.
- A reload of a wrong configuration applies only \`access\`, without its wrong parts.

${sectionsOf(rowsOf(schema, ""))}
`;
}

/** Single keys come first, and each key with others below it gets a heading. */
function sectionsOf(rows: readonly (readonly string[])[]): string {
  // The descriptions link from docs/, where the schema is.
  const linked = rows.map((row) => row.map((cell) => cell.replaceAll(/\]\((?=[\w/-]+\.md)/gu, "](../")));
  const groups = [...Map.groupBy(linked, ([key = ""]) => /\w+/u.exec(key)?.[0])];
  const table = (some: typeof rows): string => markdownTable(["key", "type", "default", "what it is"], some);
  return [
    table(groups.flatMap(([, group]) => (group.length === 1 ? group : []))),
    ...groups.filter(([, group]) => group.length > 1).map(([key, group]) => `## ${key}\n\n${table(group)}`),
  ].join("\n\n");
}

function rowsOf(schema: Schema, prefix: string): readonly (readonly string[])[] {
  return Object.entries(schema.properties ?? {}).flatMap(([key, value]) => {
    const name = `${prefix}${key}`;
    const inner = value.items ?? value;
    const nested =
      inner.properties === undefined ? [] : rowsOf(inner, value.items === undefined ? `${name}.` : `${name}[].`);
    const required = schema.required?.includes(key) === true && value.default === undefined;
    return [
      [`\`${name}\``, typeOf(value), required ? "**required**" : defaultOf(value), value.description ?? ""],
      ...nested,
      ...rowsOfKinds(value.oneOf ?? [], `${name}.`),
    ];
  });
}

/** The keys of maps that differ by one key, such as `method`. A row says which kinds have it, unless all do. */
function rowsOfKinds(kinds: readonly Schema[], prefix: string): readonly (readonly string[])[] {
  const [tag] = Object.entries(kinds[0]?.properties ?? {}).find(([, value]) => value.const !== undefined) ?? [];
  if (tag === undefined) return [];
  const rows = kinds.flatMap(({ properties: { [tag]: kind = {}, ...properties } = {}, required = [] }) =>
    rowsOf({ properties, required }, prefix).map((row) => ({ kind: typeOf(kind), row })),
  );
  const merged = [...Map.groupBy(rows, ({ row }) => row.join("\n")).values()].map((same) => {
    const [key = "", type = "", fallback = "", sentence = ""] = same[0]?.row ?? [];
    const owners = same.length === kinds.length ? "" : `For ${same.map(({ kind }) => kind).join(" and ")}. `;
    return [key, type, fallback, `${owners}${sentence}`];
  });
  const tags = typeOf({ anyOf: kinds.map(({ properties }) => properties?.[tag] ?? {}) });
  return [[`\`${prefix}${tag}\``, tags, "**required**", "Decides which of the keys below apply."], ...merged];
}

function typeOf(schema: Schema): string {
  if (schema.enum !== undefined) return schema.enum.map((value) => `\`${String(value)}\``).join(" or ");
  if (schema.const !== undefined) return `\`${String(schema.const)}\``;
  if (schema.anyOf !== undefined) return [...new Set(schema.anyOf.map(typeOf))].join(" or ");
  if (schema.oneOf !== undefined) return "map";
  if (schema.items !== undefined) return `list of ${typeOf(schema.items)}`;
  if (schema.properties !== undefined) {
    const keys = Object.keys(schema.properties);
    return keys.length === 1 ? `\`{ ${keys[0]}: … }\`` : "map";
  }
  return typeof schema.type === "string" ? schema.type : "any";
}

function defaultOf(schema: Schema): string {
  return schema.default === undefined ? "" : `\`${JSON.stringify(schema.default)}\``;
}
