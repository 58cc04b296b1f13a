/*
 * node test/system/dashboards/compare-queries.ts vault|openbao FILE...: the share of these dashboards' and rule files' queries
 * that give the same result through sealwatch as with a direct scrape.
 */
import { readFile } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { parse } from "yaml";
import { openBaoForTest } from "../../support/openbao.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { areAlike, startSideBySide } from "./side-by-side.ts";

function queriesIn(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    key === "expr" && typeof inner === "string" && inner !== "" ? [inner] : queriesIn(inner),
  );
}

/** As with "All" chosen for each variable. */
function withoutVariables(query: string): string {
  return query
    .replaceAll(/\$\{?mountpoint\}?/gu, "kv")
    .replaceAll("$job", "vault")
    .replaceAll(/=~?"\$[^"]*"/gu, '=~".*"')
    .replaceAll(/\[\$\w+\]/gu, "[1m]")
    .replaceAll(/\s+/gu, " ");
}

const [product, ...files] = process.argv.slice(2);
const texts = await Promise.all(files.map(async (file) => await readFile(file, "utf8")));
const queries = [...new Set(texts.flatMap((text) => queriesIn(parse(text))).map(withoutVariables))];

await using directory = await temporaryDirectory();
await using cluster = await openBaoForTest({
  product: product === "vault" ? "vault" : "openbao",
  nodes: 3,
  openMetrics: true,
  usageGaugePeriod: "30s",
});
const leader = await cluster.activeNode();
await cluster.call(leader, "POST", "sys/mounts/kv", { type: "kv" });
await using both = await startSideBySide(cluster, {
  directory: directory.path,
  listeners: cluster.nodes.map(({ address }) => address),
});
for (let turn = 0; turn < 400; turn++) {
  await cluster.call(leader, "POST", `kv/${turn % 10}`, { turn });
  await cluster.call(leader, "GET", `kv/${turn % 10}`);
  await cluster.call(leader, "POST", "auth/token/create", { ttl: "1h", policies: ["default"] });
  await setTimeout(300);
}

const results = await Promise.all(queries.map(async (query) => ({ query, answers: await both.ask(query) })));
const withData = results.filter(({ answers: [direct] }) => direct.length > 0);
const different = withData.filter(({ answers }) => !areAlike(answers));
for (const { query, answers } of different) process.stdout.write(`${query}\n  ${JSON.stringify(answers)}\n`);
process.stdout.write(
  `${withData.length - different.length} of ${withData.length} alike; ${results.length - withData.length} have no direct answer\n`,
);
