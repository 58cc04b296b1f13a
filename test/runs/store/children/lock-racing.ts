/*
 * A child process of races.contract.ts: for each time that it reads, tries to take a timed lock for an hour, and prints
 * the epoch that it got, or `refused`. Says `ready` first. `node lock-racing.ts <location>`.
 */
import { createInterface } from "node:readline";
import { openStoreFromArgs } from "./store-location.ts";

const store = await openStoreFromArgs();
process.stdout.write("ready\n");
for await (const line of createInterface({ input: process.stdin })) {
  const hold = await store.timedLock.acquire("prod", { at: Number(line), ttlMs: 3_600_000 });
  process.stdout.write(`${hold?.epoch ?? "refused"}\n`);
}
await store.close();
