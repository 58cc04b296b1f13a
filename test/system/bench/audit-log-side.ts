/*
 * One side of test/system/bench/audit-log.ts: `node audit-log-side.ts SIDE FILE` searches an audit log (`search`), also
 * hashes it as `--json` and `--list` do (`search-and-hash`), or reads all of it as the server does (`follow`).
 * It prints the most memory and the processor time that it needed.
 */
import { ClusterActivity } from "../../../src/audit-log/activity/cluster-activity.ts";
import { AuditSink } from "../../../src/audit-log/audit-sink.ts";
import { openLog } from "../../../src/audit-log/open-log.ts";
import { searchLogs } from "../../../src/audit-log/search-log.ts";
import { openAuditFile } from "../../../src/server-log/sources/audit-files.ts";
import { peakRssMb } from "./peak-memory.ts";

const [side, file = ""] = process.argv.slice(2);

async function follow(): Promise<number> {
  let lines = 0;
  const activity = new ClusterActivity({ cluster: "bench", clock: Date });
  const sink = new AuditSink(Date, (entry, at) => {
    lines++;
    activity.add(entry, "vault-0", at);
  });
  const log = openAuditFile(file, sink).file;
  await log.update();
  while (log.unread > 0) await log.readChunk();
  await log.close();
  if (activity.current().since === undefined) throw new Error(`no record of ${file} was summarised`);
  return lines;
}

async function search(): Promise<number> {
  const { signal } = new AbortController();
  const logs = [async () => await openLog(file, { stdin: process.stdin, signal, skipsDigest: side === "search" })];
  const { lines } = await searchLogs({ logs, filter: { path: "secret/" }, paths: true, onProgress: () => {} });
  return lines;
}

const lines = await (side === "follow" ? follow() : search());
const { userCPUTime, systemCPUTime } = process.resourceUsage();
const cpuMs = Math.round((userCPUTime + systemCPUTime) / 1000);
process.stdout.write(`lines ${lines} rss ${Math.round(peakRssMb())} cpu ${cpuMs}\n`);
