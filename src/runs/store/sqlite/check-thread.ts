import { DatabaseSync } from "node:sqlite";
import { parentPort, workerData } from "node:worker_threads";

/* The thread of check-file.ts: reads every page of a file and posts SQLite's verdict, `ok` if nothing is wrong. */
const sqlite = new DatabaseSync(workerData as string, { readOnly: true });
try {
  const row = sqlite.prepare("PRAGMA quick_check(1)").get();
  parentPort?.postMessage(row?.["quick_check"]);
} finally {
  sqlite.close();
}
