/*
 * The import rules that ARCHITECTURE.md describes. test/system/repository/import-rules.core.test.ts plants a violation of each rule,
 * and compares `rooms` with the folders of src.
 */
import manifest from "./package.json" with { type: "json" };
import { apart, core, drivers, driversOfFeatures, outermost, parts, rooms, shared, utilities } from "./tools/layers.js";

const featureList = "^src/features/(index|feature)[.]ts$";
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
      "A new folder of src needs its line in `parts` of tools/layers.js, and a new top folder one in `rooms` and in ARCHITECTURE.md.",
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
