/*
 * Stops a replica in the middle of a call, and measures until another has taken its run over and found out what became
 * of the call. A frozen one stands for a lost host: its connections do not close. The replicas are the runner alone, on
 * a real PostgreSQL; the Vault counts the calls.
 */
import { systemTimers } from "../../../src/app/system.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { Secret } from "../../../src/lib/secret.ts";
import { openPostgresStore } from "../../../src/runs/store/postgres/open.ts";
import { createChaosService } from "../acceptance/chaos/chaos-fixture.ts";
import { startCountingVault } from "../acceptance/chaos/counting-vault.ts";
import { startRunner, type RunnerProcess } from "../acceptance/chaos/runner-process.ts";
import { ROLE, startPostgresql } from "../../support/postgresql.ts";
import { reportLimit } from "./report.ts";

const approver = (name: string) => ({ id: name, name, role: "approver" as const, groups: [] });

await takeOver("a replica is killed", "SIGKILL");
await takeOver("a replica freezes", "SIGSTOP");

async function takeOver(what: string, signal: "SIGKILL" | "SIGSTOP"): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const { host, port, createDatabase } = stack.use(await startPostgresql());
  const vault = stack.use(await startCountingVault());
  const database = await createDatabase();
  const login = { user: ROLE.user, readPassword: async () => new Secret(ROLE.password) };
  const store = await openPostgresStore({
    host,
    port,
    database,
    ...login,
    tls: { mode: "disable" },
    timers: systemTimers,
  });
  stack.defer(store.close);
  const people = createChaosService({
    store,
    vault: vault.url,
    holder: "people:1:x",
    clusters: 1,
    logger: silentLogger,
  });

  const replicas = new Map<string | undefined, RunnerProcess>();
  for (const runner of [1, 2].map(() => startRunner([String(port), database, vault.url, "1"]))) {
    stack.defer(() => runner.signal("SIGKILL"));
    replicas.set(await runner.begun, runner);
  }
  let killedAt = Number.NaN;
  vault.decide = () => "caller-dies-after";
  vault.kill = (holder) => {
    replicas.get(holder)?.signal(signal);
    killedAt = performance.now();
  };

  const started = await people.start({
    runbook: "chaos",
    inputs: { cluster: "c0" },
    by: approver("alice"),
    origin: { surface: "cli" },
  });
  if (!started.ok) throw new Error(started.why);
  const { runId } = started;
  const gate = await waitFor("the gate", async () => {
    const run = (await people.get(runId))?.run;
    return run?.status === "open" && run.phase.name === "gate" ? run.phase.gate : undefined;
  });
  for (const name of ["bob", "carol"])
    await people.request({ type: "approve", runId, gateId: gate.id, by: approver(name), phrase: gate.plan.cluster });
  const hasFinished = async () => (await people.get(runId))?.run.status === "finished" || undefined;
  await waitFor("the end of the run", hasFinished, { timeoutMs: 120_000, everyMs: 100 });

  reportLimit(`${what} in a call: another has finished its run after`, (performance.now() - killedAt) / 1000, 45, "s");
  reportLimit(`${what} in a call: repeated calls`, (vault.arrived.get("c0") ?? Number.NaN) - 1, 0, "");
}
