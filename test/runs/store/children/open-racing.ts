/*
 * A child process of sqlite/races.core.test.ts: opens and closes each file whose path it reads, and prints `opened` or
 * why it could not. Says `ready` first. `node open-racing.ts`.
 */
import { createInterface } from "node:readline";
import { toFailure } from "../../../../src/lib/failure.ts";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";

process.stdout.write("ready\n");
for await (const path of createInterface({ input: process.stdin })) {
  try {
    openSqliteStore({ path }).close();
    process.stdout.write("opened\n");
  } catch (error) {
    process.stdout.write(`${toFailure(error).message}\n`);
  }
}
