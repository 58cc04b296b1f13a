/* `node audit-load-writer.ts FILE RATE REQUESTS` appends so many requests a second, each with a new caller and path. */
import { appendFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { recordsOf } from "./audit-log-lines.ts";

const BATCH = 100;

const [file = "", rate, requests] = process.argv.slice(2);
const [callers, startedAt] = [Number(requests), Date.now()];
process.stdout.write("started\n");
for (let first = 0; first < callers; first += BATCH) {
  const waitMs = startedAt + (first / Number(rate)) * 1000 - Date.now();
  if (waitMs > 0) await sleep(waitMs);
  const shape = { callers, at: Date.now() };
  await appendFile(file, Array.from({ length: BATCH }, (_, index) => recordsOf(first + index, shape)).join(""));
}
