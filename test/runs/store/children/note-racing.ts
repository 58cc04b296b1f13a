/*
 * A child process of races.contract.ts: for each number that it reads, appends so many events to a run, each of which
 * has its position in `at`, and prints the position of the last. Says `ready` first. `node note-racing.ts <location>
 * <run>`.
 */
import { createInterface } from "node:readline";
import { said, summary } from "../run-fixtures.ts";
import { openStoreFromArgs } from "./store-location.ts";

const [runId = ""] = process.argv.slice(3);
const store = await openStoreFromArgs();
let version = 0;
process.stdout.write("ready\n");
for await (const line of createInterface({ input: process.stdin })) {
  for (let left = Number(line); left > 0; left -= 1) {
    await store.runs.append(runId, version, [said("one", version + 1)], summary());
    version += 1;
  }
  process.stdout.write(`${version}\n`);
}
await store.close();
