/*
 * The import rules that ARCHITECTURE.md describes. test/system/repository/import-rules.core.test.ts plants a violation of each rule,
 * and compares `rooms` with the folders of src.
 */
import manifest from "./package.json" with { type: "json" };

/** The folders of src, innermost first. A folder knows only those before it, their types included, so there is no circle. */
export const rooms = [
  "lib",
  "vocabulary",
  "redaction",
  "runbook",
  "people",
  "config",
  "kubernetes",
  "vault",
  "cloud",
  "backup",
  "audit-log",
  "server-log",
  "diagnosis",
  "exporter",
  "actions",
  "runs",
  "alerting",
  "incidents",
  "slack",
  "web",
  "sandbox",
  "app",
  "runbook-test",
  "demo",
  "cli",
];

/** Every part may import these. */
const shared = ["lib", "vocabulary", "redaction"];

/** The core decides and never does: no `node:*`, and not even the types of the parts outside it. */
const core = [...shared, "lib/document", "runbook/expression", "runbook", "people/access", "runs/engine"];

/** Small packages without I/O, which every part may use. */
const utilities = ["fastest-levenshtein", "p-map", "tiny-lru"];

const pure = (imports, packages = []) => ({ imports, packages, io: false });
const edge = (imports, packages = []) => ({ imports, packages, io: true });

/**
 * For each part: the parts whose values it may import, its npm packages, and whether it may use `node:*`.
 * A subfolder that has its own line is not covered by the line of its folder.
 */
export const parts = {
  lib: pure([]),
  "lib/document": pure([], ["yaml", "zod"]),
  "lib/files": edge([]),
  "lib/metrics": edge([], ["prom-client"]),
  "lib/package": edge([]),
  "lib/wire": edge(["lib/files"], ["undici"]),
  vocabulary: pure([]),
  redaction: pure([]),
  runbook: pure(["lib/document", "runbook/expression"], ["re2js", "zod"]),
  "runbook/expression": pure([], ["@marcbachmann/cel-js", "zod"]),
  "runbook/catalog": edge(["lib/document", "lib/files", "lib/package", "runbook"]),
  "people/access": pure([], ["zod"]),
  "people/identity": edge(["lib/files", "lib/wire", "people/access"], ["jose", "oauth4webapi", "zod"]),
  "people/lookup": pure(["people/access", "people/identity"]),
  config: edge(["lib/document", "lib/files", "runbook", "runbook/expression", "people/access"], ["croner", "zod"]),
  vault: edge(["lib/files", "lib/wire"], ["node-vault", "zod"]),
  "vault/discovery": edge(["kubernetes/client"], ["@kubernetes/client-node"]),
  "vault/telemetry": edge([]),
  cloud: edge(
    ["lib/wire"],
    [
      "@aws-sdk/client-s3",
      "@aws-sdk/credential-providers",
      "@azure/identity",
      "@azure/storage-blob",
      "google-auth-library",
      "zod",
    ],
  ),
  backup: edge(
    ["lib/files", "kubernetes/client", "lib/wire", "vault/endpoints", "cloud"],
    ["@aws-sdk/client-s3", "@azure/storage-blob", "@google-cloud/storage", "google-auth-library", "zod"],
  ),
  kubernetes: edge(["kubernetes/client"], ["@kubernetes/client-node", "zod"]),
  "kubernetes/client": edge([], ["@kubernetes/client-node"]),
  "audit-log": edge(["vault/endpoints", "audit-log/activity"], ["zod"]),
  "audit-log/activity": edge(["audit-log"], ["zod"]),
  "server-log": pure(["audit-log"], ["zod"]),
  "server-log/sources": edge(["audit-log", "server-log"], ["express", "zod"]),
  diagnosis: pure(["vault/endpoints", "audit-log/activity", "server-log"], ["zod"]),
  exporter: edge(["lib/metrics", "vault/endpoints", "vault/telemetry", "diagnosis"], ["express", "prom-client"]),
  actions: pure(["lib/document", "runbook", "vault/endpoints", "vault/telemetry", "server-log", "diagnosis"], ["zod"]),
  "actions/adapters": edge(["lib/files", "lib/wire", "vault", "vault/endpoints", "backup", "diagnosis"]),
  "actions/programs": edge([]),
  "runs/engine": pure(["runbook", "runbook/expression", "people/access"], ["@noble/hashes"]),
  "runs/runner": pure([...core, "actions"]),
  "runs/store": edge(["lib/files", "lib/package", "people/access", "runs/engine"], ["pg", "zod"]),
  "runs/store/settle-restore": pure(["people/identity", "runs/engine", "runs/runner", "runs/store"]),
  "runs/screen": pure(["runbook", "runs/engine"]),
  "runs/procedure": pure(["runbook", "runbook/expression", "runs/engine"]),
  "runs/charts": pure(["runbook", "runbook/expression", "runs/engine"], ["zod"]),
  "runs/export": edge(["runbook", "runs/engine", "runs/charts"], ["zod"]),
  "runs/metrics": edge(["lib/metrics"], ["prom-client"]),
  alerting: edge(
    ["lib/files", "lib/package", "lib/wire", "people/access", "diagnosis", "alerting/records"],
    ["express", "re2js", "yaml", "zod"],
  ),
  "alerting/records": pure([]),
  incidents: pure(["diagnosis", "alerting", "runbook", "runs/engine", "runs/screen", "alerting/records"], ["zod"]),
  "incidents/postmortem": pure(["diagnosis", "runbook", "runs/engine", "runs/charts", "runs/export", "incidents"]),
  "incidents/recording": pure(["server-log", "diagnosis", "alerting", "incidents"]),
  slack: pure(
    [
      "lib/wire",
      "runbook",
      "runbook/expression",
      "people/access",
      "runs/engine",
      "runs/screen",
      "runs/charts",
      "alerting/records",
      "incidents",
    ],
    ["@slack/bolt", "zod"],
  ),
  "slack/render/chart": edge(["lib/package"], ["@resvg/resvg-js"]),
  "slack/read-insight": pure(["diagnosis", "exporter"]),
  "slack/metrics": edge(["lib/metrics"], ["prom-client"]),
  web: edge(
    [
      "runbook",
      "people/access",
      "people/identity",
      "diagnosis",
      "exporter",
      "runs/engine",
      "runs/screen",
      "runs/procedure",
      "runs/charts",
      "incidents",
      "web/server",
    ],
    ["express", "zod"],
  ),
  "web/server": edge(["lib/files", "lib/package", "lib/wire"], ["bcryptjs", "express"]),
  sandbox: edge([], ["zod"]),
  "demo/openbao": edge(["demo/wait-for"], ["zod"]),
  "demo/slack": edge(["lib/package", "demo/wait-for"], ["ws", "zod"]),
  "demo/wait-for": edge([]),
};

/** The first folder comes later than the second, and still knows nothing of it. What they share is in the third. */
const apart = [
  ["web", "slack", "runs, alerting or diagnosis"],
  ["runs", "exporter", "lib/metrics"],
];

/** These put the parts together and may import all of them, but no driver. */
const outermost = ["app", "runbook-test", "demo", "cli"];

/**
 * For each folder of src/features, the drivers that it may use. A feature may import all of the core, and the core only
 * the list of features and their type.
 */
const driversOfFeatures = {
  assistant: ["@modelcontextprotocol/server", "express"],
  hardening: ["@kubernetes/client-node"],
  "kms-keys": ["@aws-sdk/client-kms", "@azure/keyvault-keys"],
  "restore-drill": ["@kubernetes/client-node"],
  "secret-delivery": ["@kubernetes/client-node"],
};
const featureList = "^src/features/(index|feature)[.]ts$";

/** Packages that speak to another system, or that only one part understands. */
const drivers = [
  "@aws-sdk/client-kms",
  "@aws-sdk/client-s3",
  "@aws-sdk/credential-providers",
  "@azure/identity",
  "@azure/keyvault-keys",
  "@azure/storage-blob",
  "@google-cloud/storage",
  "@kubernetes/client-node",
  "@marcbachmann/cel-js",
  "@modelcontextprotocol/server",
  "@resvg/resvg-js",
  "@slack/bolt",
  "express",
  "google-auth-library",
  "jose",
  "node-vault",
  "oauth4webapi",
  "pg",
  "prom-client",
  "undici",
];

const names = Object.keys(parts);
const values = { dependencyTypesNot: ["type-only"] };
const npm = ["npm", "npm-dev", "npm-optional", "npm-peer", "npm-bundled", "npm-no-pkg", "npm-unknown"];
const rule = (name, from, to, comment) => ({ name, severity: "error", comment, from, to });
const escaped = (text) => text.replaceAll(".", "[.]");
const listed = (list) => list.join(", ") || "none";
const folders = (list) => `^src/(${list.join("|")})/`;

/** The files of a part (a folder, or one file of that name), without those of the parts below it. */
function filesOf(part) {
  const below = names.filter((name) => name.startsWith(`${part}/`));
  return `^src/${below.map((name) => `(?!${name}(/|[.]ts$))`).join("")}${part}(/|[.]ts$)`;
}

const order = (room, index) =>
  rule(
    `order-of-${room}`,
    { path: `^src/${room}/` },
    { path: folders(rooms.slice(index + 1)) },
    `${room}/ may know only the folders before it in \`rooms\`. Declare the type here; the outer folder will fit it.`,
  );

const independenceRule = ([room, other, home]) =>
  rule(
    `${room}-without-${other}`,
    { path: `^src/${room}/` },
    { path: `^src/${other}/` },
    `${room}/ does not know ${other}/, not even its types. Move what both need down to ${home}.`,
  );

const importsOf = (part) =>
  rule(
    `imports-of-${part}`,
    { path: filesOf(part) },
    { path: "^src/", pathNot: [...[...shared, part, ...parts[part].imports].map(filesOf), featureList], ...values },
    `${part} may import values from: ${listed([...shared, ...parts[part].imports])}. Take the rest as a parameter; src/app passes it.`,
  );

const packagesOf = (part) =>
  rule(
    `packages-of-${part}`,
    { path: filesOf(part) },
    {
      dependencyTypes: npm,
      pathNot: `node_modules/(${[...parts[part].packages.map(escaped), ...utilities, "@types"].join("|")})/`,
    },
    `${part} may use these packages: ${listed(parts[part].packages)}. Each driver has one home; ask it for a port.`,
  );

function driverInFeatures(driver) {
  const users = Object.keys(driversOfFeatures).filter((feature) => driversOfFeatures[feature].includes(driver));
  return rule(
    "drivers-of-features",
    { path: "^src/features/", pathNot: `^src/features/(${users.join("|")})/` },
    { path: `node_modules/${escaped(driver)}/`, ...values },
    "Each driver has one home. Ask the core for a port, or name the driver in `driversOfFeatures`.",
  );
}

const noIo = (part) =>
  rule(
    `no-io-in-${part}`,
    { path: filesOf(part) },
    { dependencyTypes: ["core"], ...(core.includes(part) ? {} : values) },
    `${part} takes time, ids, text and answers as arguments; what waits, reads or sends is at the edge.`,
  );

const alone = (name, folder, comment) =>
  rule(name, { path: `^src/${folder}/[^/]+[.]ts$` }, { path: `^src/${folder}/[^/]+[.]ts$` }, comment);

export default {
  forbidden: [
    // A circle through the list of features has a type or an `import()` in it. The linter refuses any other.
    rule(
      "no-circular",
      {},
      { circular: true, viaOnly: { pathNot: featureList } },
      "Two files that need each other are one file, or three.",
    ),
    rule(
      "core-without-features",
      { path: "^src/", pathNot: "^src/features/((index|list)[.]ts$|[^/]+/)" },
      { path: "^src/features/", pathNot: featureList },
      "The core works without any feature. Declare what it needs in the feature's index.ts, and read it from FEATURES.",
    ),
    rule(
      "features-stand-alone",
      { path: "^src/features/([^/]+)/" },
      { path: "^src/features/", pathNot: ["^src/features/$1/", "^src/features/feature[.]ts$"] },
      "A feature can be deleted without touching another. Move what both need to the core.",
    ),
    rule(
      "features-by-their-index",
      { path: "^src/features/(index|list)[.]ts$" },
      { path: "^src/features/[^/]+/", pathNot: "^src/features/[^/]+/index[.]ts$" },
      "The list names only the declaration of each feature.",
    ),
    ...drivers.map(driverInFeatures),
    rule(
      "every-file-has-a-rule",
      { path: "^src/[^/]+/", pathNot: [...names.map(filesOf), folders([...outermost, "features"])] },
      {},
      "A new folder of src needs its line in `parts`, and a new top folder one in `rooms` and in ARCHITECTURE.md.",
    ),
    ...rooms.slice(0, -1).map(order),
    ...apart.map(independenceRule),
    ...names.map(importsOf),
    ...names.map(packagesOf),
    ...names.filter((part) => !parts[part].io).map(noIo),
    rule(
      "core-knows-only-core",
      { path: core.map(filesOf) },
      { path: "^src/", pathNot: core.map(filesOf) },
      "The core does not know even the types of the parts outside it. Declare the type here; the outside will fit it.",
    ),
    alone(
      "actions-stand-alone",
      "actions/(checks|changes)",
      "Runbooks compose checks and actions; these do not compose each other. Share through actions/shared.",
    ),
    alone("collectors-stand-alone", "exporter/collectors", "A collector can be deleted without touching another."),
    rule("no-test-code", { path: "^(src|tools)/" }, { path: "^test/" }, "The program does not need its tests."),
    rule("no-tools", { path: "^src/" }, { path: "^tools/" }, "The package has no tools/. Move what both need to src."),
    rule(
      "packages-of-tools",
      { path: "^tools/" },
      { dependencyTypes: npm, pathNot: "node_modules/(@grafana/grafana-foundation-sdk|commander|yaml|zod|@types)/" },
      "The generators turn the program's declarations into text. They speak to no other system.",
    ),
    rule(
      "sqlite-in-store",
      { path: "^src/", pathNot: "^src/runs/store/sqlite/" },
      { path: "^(node:)?sqlite$" },
      "Only runs/store/sqlite opens databases; ask it for a store.",
    ),
    rule(
      "drivers-stay-home",
      { path: [folders(outermost), "^src/(main|index)[.]ts$"] },
      { path: `node_modules/(${drivers.map(escaped).join("|")})/`, ...values },
      "Each driver has one home among the edges; app, runbook-test, demo and cli ask it for a port.",
    ),
    rule(
      "no-dev-packages",
      { path: "^src/" },
      {
        dependencyTypes: ["npm-dev"],
        pathNot: `node_modules/(@types|${manifest.bundledIntoDist.map(escaped).join("|")})/`,
        ...values,
      },
      "People install without them. Make it a dependency, or name it in `bundledIntoDist` of package.json.",
    ),
    rule("resolvable", { path: "^(src|tools)/" }, { couldNotResolve: true }, "An import that leads nowhere."),
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    doNotFollow: { path: "node_modules" },
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "node", "default"] },
  },
};
