/* The CPU of one refresh of the overview while nothing changes, beside release 1.2.0 on the same store. */
import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { toRecords } from "../../../src/incidents/history.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { openSqliteStore } from "../../../src/runs/store/sqlite/open.ts";
import { extractRelease } from "../releases/extract-release.ts";
import { reportRow } from "./report.ts";

const [CLUSTERS, INCIDENTS] = [50, 400];
const RELEASE = "1589e897";
const HOUR = 3_600_000;

const now = Date.now();
const names = Array.from({ length: CLUSTERS }, (_, index) => `cluster-${index}`);

function history() {
  const starts = Array.from({ length: INCIDENTS }, (_, index) => now - (INCIDENTS - index) * 5 * HOUR);
  const signs = starts.map((from) => ({
    from,
    to: from + HOUR,
    node: "vault-2",
    runbook: "sealed-node",
    isAcute: true,
  }));
  const problem = { name: "sealed-node", says: "vault-2 is sealed.", isCritical: false, isConfirmed: true };
  return {
    seenAt: now,
    conditions: signs.flatMap(({ from, to }, index) => [
      { from, to, condition: "Degraded" as const },
      { from: to, to: starts[index + 1], condition: "Healthy" as const },
    ]),
    problems: signs.map((sign) => ({ ...sign, ...problem })),
    alerts: signs.map((sign) => ({ ...sign, name: "VaultNodeSealed", group: "sealed", reportedAt: sign.to })),
  };
}

async function measure(root: string, file: string): Promise<number> {
  const side = join(import.meta.dirname, "overview-side.ts");
  const { stdout } = await promisify(execFile)(process.execPath, [side, root, file, String(now), ...names]);
  return Number(stdout);
}

const directory = await mkdtemp(join(tmpdir(), "sealwatch-bench-"));
try {
  const [file, release] = [join(directory, "store.db"), join(directory, "release")];
  const store = openSqliteStore({ path: file });
  for (const name of names)
    for (const [key, value] of toRecords(name, history(), { events: [], nodes: [], states: [] }))
      await store.records.put(key, value);
  store.close();
  await extractRelease(RELEASE, release);
  reportRow({
    what: `CPU of the overview of ${CLUSTERS} clusters with ${INCIDENTS} incidents each, beside 1.2.0`,
    unit: "ms",
    floor: await measure(release, file),
    ours: await measure(packageRoot, file),
    target: { atMost: 0.1 },
  });
} finally {
  await rm(directory, { recursive: true });
}
