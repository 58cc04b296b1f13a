/* npm run test:table: brings docs/development/test-results.md up to date with the results in .cache/results. */
import { glob, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { packageRoot } from "../../src/lib/package/files.ts";
import { listProofs } from "./subjects.ts";
import { resultRows, RESULTS, resultsPage, TABLE, type Result } from "./table.ts";

const results: Result[] = [];
for await (const name of glob("*.jsonl", { cwd: RESULTS })) {
  const lines = (await readFile(join(RESULTS, name), "utf8")).split("\n").slice(0, -1);
  results.push(...lines.map((line) => JSON.parse(line) as Result));
}
const file = join(packageRoot, TABLE);
const oldPage = await readFile(file, "utf8").catch(() => "");
await writeFile(file, resultsPage(resultRows(await listProofs(), results, oldPage)));
process.stdout.write(`${TABLE} is written, with ${results.length} result(s)\n`);
