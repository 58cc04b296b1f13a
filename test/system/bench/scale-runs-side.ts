/*
 * One side of test/system/bench/scale.ts: `node scale-runs-side.ts COUNT` starts so many runs in the whole program, until each waits for a person,
 * and prints how long that took and the most memory that it needed.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startReadyApp } from "../../../src/app/app.ts";
import { systemClock } from "../../../src/app/system.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { settingsOf } from "../../support/program/settings.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { peakRssMb } from "./peak-memory.ts";
import { timed } from "./processes.ts";
import type { Measured } from "./report.ts";

const RUNBOOK = {
  id: "waiting",
  title: "Look, and wait for a person",
  meaning: "None.",
  impact: "None.",
  verify: "Nothing.",
  escalate: "Never.",
  inputs: { cluster: { type: "cluster" }, ticket: { type: "string" } },
  steps: [
    { id: "look", title: "Which node leads?", check: "vault.leader" },
    { id: "work", title: "Work", manual: "Close ticket ${inputs.ticket}." },
  ],
};

const count = Number(process.argv[2]);
await using directory = await temporaryDirectory();
await using cluster = await startSimulatedCluster({ clock: systemClock, clusterName: "prod" });
await mkdir(join(directory.path, "runbooks"));
await writeFile(join(directory.path, "runbooks/waiting.yaml"), JSON.stringify(RUNBOOK));
const clusters = [{ name: "prod", nodes: cluster.nodes.map(({ name, address }) => ({ name, address })) }];
const config = { listen: "127.0.0.1:0", store: { path: "runs.db" }, runbooks: { directory: "runbooks" }, clusters };
const file = join(directory.path, "sealwatch.json");
await writeFile(file, JSON.stringify(config));
const app = await startReadyApp({ settings: await settingsOf(file, {}), env: {}, logger: silentLogger });
const { runs } = app.core;

async function startToManual(ticket: number): Promise<void> {
  const by = { id: "alice", name: "alice", role: "responder", groups: [] } as const;
  const inputs = { cluster: "prod", ticket: String(ticket) };
  const started = await runs.start({ runbook: "waiting", inputs, by, origin: { surface: "cli" } });
  if (!started.ok) throw new Error(started.why);
  const isWaiting = async (): Promise<true | undefined> => {
    const run = (await runs.get(started.runId))?.run;
    return (run?.status === "open" && run.phase.name === "manual") || undefined;
  };
  await waitFor("the step for a person", isWaiting, { everyMs: 1 });
}

// The first run loads and compiles, and is not counted.
await startToManual(0);
const ms = await timed(async () => {
  for (let ticket = 1; ticket <= count; ticket++) await startToManual(ticket);
});
process.stdout.write(JSON.stringify({ rounds: [ms], rssMb: peakRssMb() } satisfies Measured));
await app.stop();
