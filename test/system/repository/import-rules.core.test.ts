import { readdir } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { beforeAll, describe, expect, it } from "@jest/globals";
import { plantTree, root, runTool } from "./planted-tree.ts";

type Part = { readonly imports: readonly string[]; readonly io: boolean };
type Rules = {
  readonly default: { readonly forbidden: readonly { readonly name: string }[] };
  readonly rooms: readonly string[];
  readonly parts: Readonly<Record<string, Part>>;
};

const { default: config } = (await import(join(root, ".dependency-cruiser.js"))) as Pick<Rules, "default">;
const { rooms, parts } = (await import(join(root, "tools/layers.js"))) as Omit<Rules, "default">;

const CRUISER = ".bin/depcruise";

type Cruise = {
  readonly summary: {
    readonly totalCruised: number;
    readonly violations: readonly {
      readonly from: string;
      readonly to: string;
      readonly rule: { readonly name: string };
    }[];
  };
};

/** A file in the tree and the rule that it breaks. */
type Plant = { readonly rule: string; readonly file: string; readonly text: string };

const inner = Object.entries(parts);

/** The path by which a file imports the target of a folder. */
const pathTo = (folder: string, file: string): string => `./${relative(dirname(file), `src/${folder}/target.ts`)}`;
const usesValue = (file: string, folder: string) => ({
  file,
  text: `export { target } from "${pathTo(folder, file)}";`,
});
const usesType = (file: string, folder: string) => ({
  file,
  text: `import type { Target } from "${pathTo(folder, file)}"; export type Mine = Target;`,
});

/** One plant for each rule that `rooms` and `parts` give, then one for each rule that is written out. */
const plants: readonly Plant[] = [
  ...rooms.slice(1).map((next, index) => ({
    rule: `order-of-${rooms[index]}`,
    ...usesType(`src/${rooms[index]}/looks-ahead.ts`, next),
  })),
  ...inner.map(([folder, { imports }]) => {
    const [other = ""] =
      inner.find(([name]) => !["lib", "vocabulary", "redaction", folder, ...imports].includes(name)) ?? [];
    return { rule: `imports-of-${folder}`, ...usesValue(`src/${folder}/imports.ts`, other) };
  }),
  ...inner.map(([folder]) => ({
    rule: `packages-of-${folder}`,
    file: `src/${folder}/uses-pino.ts`,
    text: `export { pino } from "pino";`,
  })),
  ...inner
    .filter(([, part]) => !part.io)
    .map(([folder]) => ({
      rule: `no-io-in-${folder}`,
      file: `src/${folder}/reads-a-file.ts`,
      text: `export { readFile } from "node:fs/promises";`,
    })),
  {
    rule: "no-circular",
    file: "src/vault/back.ts",
    text: `export { there } from "./there.ts"; export const back = 1;`,
  },
  { rule: "every-file-has-a-rule", ...usesValue("src/helpers/dump.ts", "lib") },
  { rule: "every-file-has-a-rule", ...usesValue("src/runs/helpers/dump.ts", "lib") },
  { rule: "core-knows-only-core", ...usesType("src/runs/engine/knows-an-action.ts", "actions") },
  { rule: "core-knows-only-core", ...usesType("src/runbook/knows-the-catalog.ts", "runbook/catalog") },
  { rule: "imports-of-runs/engine", ...usesValue("src/runs/engine/reads-files.ts", "lib/files") },
  { rule: "order-of-exporter", ...usesType("src/exporter/knows-slack.ts", "slack") },
  { rule: "order-of-exporter", ...usesType("src/exporter/knows-runs.ts", "runs/engine") },
  { rule: "order-of-vault", ...usesType("src/vault/simulates.ts", "sandbox") },
  { rule: "order-of-app", ...usesType("src/app/knows-the-demo.ts", "demo/slack") },
  { rule: "web-without-slack", ...usesType("src/web/knows-slack.ts", "slack") },
  { rule: "runs-without-exporter", ...usesType("src/runs/metrics/knows-the-exporter.ts", "exporter") },
  { rule: "core-without-features", ...usesType("src/diagnosis/knows-a-feature.ts", "features/one") },
  { rule: "core-without-features", ...usesValue("src/cli/knows-a-feature.ts", "features/one") },
  { rule: "core-without-features", ...usesType("src/features/feature.ts", "features/one") },
  { rule: "features-stand-alone", ...usesType("src/features/two/knows-another.ts", "features/one") },
  { rule: "features-stand-alone", file: "src/features/two/lists.ts", text: `export { target } from "../index.ts";` },
  { rule: "features-by-their-index", ...usesValue("src/features/index.ts", "features/one") },
  { rule: "drivers-of-features", file: "src/features/one/speaks-slack.ts", text: `export { App } from "@slack/bolt";` },
  { rule: "order-of-web", ...usesType("src/web/knows-the-app.ts", "app") },
  {
    rule: "no-io-in-runs/engine",
    file: "src/runs/engine/knows-a-socket.ts",
    text: `import type { Socket } from "node:net"; export type Mine = Socket;`,
  },
  {
    rule: "packages-of-runbook",
    file: "src/runbook/evaluates.ts",
    text: `export { evaluate } from "@marcbachmann/cel-js";`,
  },
  { rule: "actions-stand-alone", file: "src/actions/checks/one.ts", text: `export { two } from "./two.ts";` },
  { rule: "actions-stand-alone", file: "src/actions/changes/one.ts", text: `export { two } from "../checks/two.ts";` },
  { rule: "collectors-stand-alone", file: "src/exporter/collectors/one.ts", text: `export { two } from "./two.ts";` },
  { rule: "no-test-code", file: "src/app/tests.ts", text: `export { target } from "../../test/target.ts";` },
  { rule: "no-test-code", file: "tools/tests.ts", text: `export { target } from "../test/target.ts";` },
  { rule: "no-tools", file: "src/cli/generates.ts", text: `export { target } from "../../tools/target.ts";` },
  { rule: "packages-of-tools", file: "tools/fetches.ts", text: `export { request } from "undici";` },
  { rule: "sqlite-in-store", file: "src/runs/store/elsewhere.ts", text: `export { DatabaseSync } from "node:sqlite";` },
  { rule: "sqlite-in-store", file: "src/app/opens.ts", text: `export { DatabaseSync } from "node:sqlite";` },
  { rule: "drivers-stay-home", file: "src/app/speaks-slack.ts", text: `export { App } from "@slack/bolt";` },
  { rule: "drivers-stay-home", file: "src/main.ts", text: `export { Registry } from "prom-client";` },
  { rule: "no-dev-packages", file: "src/app/tests-itself.ts", text: `export { assert } from "fast-check";` },
  { rule: "resolvable", file: "src/lib/leads-nowhere.ts", text: `export { nothing } from "./nothing.ts";` },
];

/** What the rules allow; each of these must pass. */
const permitted: Readonly<Record<string, string>> = {
  "src/runs/engine/reads-the-core.ts": `export { target } from "../../lib/target.ts"; import type { Target } from "../../runbook/target.ts"; export type Mine = Target;`,
  "src/runbook/expression/evaluates.ts": `export { evaluate } from "@marcbachmann/cel-js";`,
  "src/lib/document/parses.ts": `export { parseDocument } from "yaml"; export { z } from "zod";`,
  "src/actions/knows-the-cluster.ts": `import type { Target } from "../vault/target.ts"; export type Mine = Target;`,
  "src/exporter/knows-the-cluster.ts": `import type { Target } from "../vault/target.ts"; export type Mine = Target;`,
  "src/runs/store/sqlite/opens.ts": `export { DatabaseSync } from "node:sqlite";`,
  "src/slack/listens.ts": `export { App } from "@slack/bolt";`,
  "src/lib/wire/dials.ts": `export { connect } from "node:tls"; export { request } from "undici";`,
  "src/app/wires.ts": `export { target as a } from "../slack/target.ts"; export { target as b } from "../runs/store/target.ts"; export { pino } from "pino";`,
  "tools/reads.ts": `export { target } from "../src/app/target.ts"; export { parse } from "yaml";`,
  "src/diagnosis/lists.ts": `export { target } from "../features/index.ts";`,
  "src/features/one/uses-the-core.ts": `export { target as a } from "../../cli/target.ts"; export { target } from "./target.ts";`,
  "src/demo/plays.ts": `export { target } from "../sandbox/target.ts";`,
};

/** Files that the plants lead to. */
const targets = [
  ...[...rooms, ...Object.keys(parts)].map((folder) => `src/${folder}/target.ts`),
  "src/features/one/target.ts",
  "src/actions/checks/two.ts",
  "src/exporter/collectors/two.ts",
  "test/target.ts",
  "tools/target.ts",
];

async function cruise(cwd: string): Promise<Cruise["summary"]> {
  const { stdout, stderr } = await runTool(cwd, CRUISER, ["src", "tools/**/*.ts", "--output-type", "json"]);
  if (stdout === "") throw new Error(`dependency-cruiser said nothing: ${stderr}`);
  return (JSON.parse(stdout) as Cruise).summary;
}

describe("the import rules on planted violations", () => {
  let broken: readonly { readonly file: string; readonly rule: string }[] = [];

  beforeAll(async () => {
    await using tree = await plantTree({
      ...Object.fromEntries(
        targets.map((file) => [file, "export const target = 1; export const two = 2; export type Target = number;"]),
      ),
      "src/vault/there.ts": `export { back } from "./back.ts"; export const there = 1;`,
      ...permitted,
      ...Object.fromEntries(plants.map(({ file, text }) => [file, text])),
    });
    const { violations } = await cruise(tree.path);
    broken = violations.map(({ from, rule }) => ({ file: from, rule: rule.name }));
  });

  it.each(plants)("$rule bites in $file", ({ file, rule }) => {
    expect(broken).toContainEqual({ file, rule });
  });

  it.each(Object.keys(permitted).map((file) => ({ file })))("nothing bites in $file", ({ file }) => {
    expect(broken.filter((violation) => violation.file === file)).toEqual([]);
  });

  it("has a plant for every rule", () => {
    const rules = config.forbidden.map(({ name }) => name);

    expect(rules.filter((name) => !plants.some(({ rule }) => rule === name))).toEqual([]);
  });
});

describe("the import rules on the program", () => {
  it("were really tried: with only TypeScript 7 installed the tool reports success over 0 modules", async () => {
    const { totalCruised, violations } = await cruise(root);

    expect(violations.map(({ from, to, rule }) => `${rule.name}: ${from} -> ${to}`)).toEqual([]);
    expect(totalCruised).toBeGreaterThan(50);
  });

  it("know every folder of src, and no other", async () => {
    const entries = await readdir(join(root, "src"), { withFileTypes: true });
    const present = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);

    expect([...present].sort()).toEqual([...rooms, "features"].sort());
  });
});
