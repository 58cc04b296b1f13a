/*
 * Given to Node on standard input, in the package's folder. Loads every part that the program loads only when it is
 * configured, with its packages, and renders a chart. It connects to nothing.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { resolve } from "node:path";

/** What the search below must find at least, so that it cannot pass by finding nothing. */
const EXPECTED = ["@slack/bolt", "pg", "undici", "ws"];
const IMPORTED_PACKAGE = /(?:^(?:import .*|\}) from |\bimport\(|\b__require\S*\()"(?<name>(?!node:)[@a-z][^"]*)"/gmu;
/** `debug` takes it only if it is there. */
const OPTIONAL = "supports-color";

const chunks = (await readdir("dist/chunks")).filter((name) => name.endsWith(".js"));
const packages = new Set<string>();
for (const chunk of chunks) {
  const path = resolve("dist/chunks", chunk);
  await import(path);
  for (const [, name = ""] of (await readFile(path, "utf8")).matchAll(IMPORTED_PACKAGE)) packages.add(name);
}
assert.deepEqual(
  EXPECTED.filter((name) => !packages.has(name)),
  [],
);
packages.delete(OPTIONAL);
for (const name of packages) await import(name);

const chart = { title: "Leases", unit: "", series: [{ name: "prod", points: [[0, 1]] }], marks: [] };
const png = execFileSync(process.execPath, ["dist/slack/render/chart/render-process.js"], {
  input: JSON.stringify(chart),
  env: {},
});
assert.equal(png.toString("latin1", 1, 4), "PNG");

process.stdout.write(
  `  user ${process.getuid?.()}: ${chunks.length} parts and ${packages.size} packages load, a chart is drawn\n`,
);
