/*
 * Checks that time grows no faster than the work. Each row compares the time for a large input with the time for a
 * small one. Ten times the steps may take ten times as long, and data that a task does not need must not slow it down.
 * Run with `npm run bench -- growth`.
 */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { userInfo } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { AuditRecord } from "../../../src/audit-log/audit-record.ts";
import { createRecordMatcher } from "../../../src/audit-log/record-filter.ts";
import { openSqliteStore } from "../../../src/runs/store/sqlite/open.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { said, summary } from "../../runs/store/run-fixtures.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { median, reportRow } from "./report.ts";

/** Prepares a task of this size. */
type Prepare = (size: number) => Promise<() => unknown>;

const ROOT = join(import.meta.dirname, "../../..");
const ROUNDS = 3;
/** The ratio that is tolerated as noise where the time should not grow at all. */
const FLAT = 2;

await using directory = await temporaryDirectory();
const cluster = await startSimulatedCluster({ clock: { now: () => Date.now() }, clusterName: "prod" });
const range = (length: number): readonly number[] => Array.from({ length }, (_, index) => index);

async function compare(what: string, [small, large, atMost]: readonly [number, number, number], prepare: Prepare) {
  const floor = await timed(await prepare(small));
  const ours = await timed(await prepare(large));
  reportRow({ what: `${what}: ${large} against ${small}`, unit: "ms", ours, floor, target: { atMost } });
}

async function timed(task: () => unknown): Promise<number> {
  const times: number[] = [];
  while (times.length < ROUNDS) {
    const begun = performance.now();
    await task();
    times.push(performance.now() - begun);
  }
  return median(times);
}

/** Gives a call of the program, in a folder with these runbooks: `r0`, `r1` and so on. */
async function command(name: string, runbooks: readonly string[], args: readonly string[]) {
  const cwd = join(directory.path, name);
  await mkdir(join(cwd, "runbooks"), { recursive: true });
  for (const [index, text] of runbooks.entries()) await writeFile(join(cwd, `runbooks/r${index}.yaml`), text);
  const nodes = cluster.nodes.map((node) => ({ name: node.name, address: node.address }));
  const config = { runbooks: { directory: "runbooks" }, clusters: [{ name: "prod", nodes, token: { env: "TOKEN" } }] };
  const access = { people: [{ name: "alice", role: "responder", cli: userInfo().username }] };
  await writeFile(join(cwd, "sealwatch.yaml"), JSON.stringify({ ...config, access, store: { path: "runs.db" } }));
  const env = { TOKEN: cluster.rootToken, NODE_COMPILE_CACHE: join(directory.path, "cache") };
  return async () => await promisify(execFile)(process.execPath, [join(ROOT, "src/main.ts"), ...args], { cwd, env });
}

async function filledStore(runs: number, name: string): Promise<string> {
  const path = join(directory.path, `${name}-${runs}.db`);
  const store = openSqliteStore({ path });
  for (const run of range(runs)) {
    await store.runs.append(`R${run}`, 0, [said("x".repeat(8000))], summary());
    await store.messages.put({ key: `run:R${run}/card`, channel: "C1", ts: "1.1", digest: "d" });
  }
  store.close();
  return path;
}

await compare("steps of a run", [90, 900, 10], async (count) => {
  const steps = range(18).map((step) => ({
    id: `s${step}`,
    title: "Look",
    check: "vault.health",
    with: { node: "vault-0" },
  }));
  const loop = { id: "rounds", title: "Repeat", forEach: JSON.stringify(range(count / 18)), as: "round", steps };
  const texts = { title: "Look often", meaning: "None.", impact: "None.", verify: "Nothing.", escalate: "Never." };
  const runbook = { id: "r0", ...texts, inputs: { cluster: { type: "cluster" } }, steps: [loop] };
  return await command(`run-${count}`, [JSON.stringify(runbook)], ["run", "r0", "cluster=prod"]);
});

await compare("runbooks in the folder, for status", [1, 120, FLAT], async (count) => {
  const text = await readFile(join(ROOT, "runbooks/stale-backup.yaml"), "utf8");
  const copies = range(count).map((index) => text.replace(/^id: .*$/mu, `id: r${index}`).replace(/^alerts: .*$/mu, ""));
  return await command(`status-${count}`, copies, ["status"]);
});

await compare("values sought in 50 000 lines of an audit log", [1, 1000, FLAT], async (count) => {
  const hash = (value: number): string => `hmac-sha256:${createHash("sha256").update(String(value)).digest("hex")}`;
  const match = createRecordMatcher({ values: { plain: new Set(), hashes: new Set(range(count).map(hash)) } });
  const lines = range(50_000).map((line) => JSON.stringify(range(5).map((field) => hash(-1 - line * 5 - field))));
  const record = {
    at: 0,
    path: "secret/a",
    actor: { accessor: "" },
    clientTokens: [""] as readonly string[],
  } as AuditRecord;
  return () => lines.filter((line) => match(record, line) !== undefined);
});

await compare("runs in a store that is opened", [300, 10_000, FLAT], async (runs) => {
  const path = await filledStore(runs, "open");
  return () => openSqliteStore({ path }).close();
});

await compare("runs in a store, for 1 000 lists of one run's messages", [300, 10_000, FLAT], async (runs) => {
  const { messages } = openSqliteStore({ path: await filledStore(runs, "list") });
  return async () => await Promise.all(range(1000).map(async () => await messages.list("run:R7/")));
});

await cluster.close();
