import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { textsOf } from "../../../../src/runbook-test/evaluate.ts";
import { hasResult } from "../../../../src/runs/engine/view.ts";
import type { LoadedRun } from "../../../../src/runs/runner/ports.ts";
import { startRequestLoop, type RunningLoop } from "../../../support/request-loop.ts";
import type { DrillFixture } from "./drill-fixture.ts";

/** Keeps four writers below 200 requests a second. Without it they reach 1000, which `vault.latency` calls a flood. */
const WRITER_PAUSE_MS = 20;

/** Starts four writers at a time on an engine of their own, and waits for their first response. */
export async function startWriter(cluster: OpenBaoCluster): Promise<RunningLoop> {
  const active = await cluster.activeNode();
  await cluster.call(active, "POST", "sys/mounts/team", { type: "kv" });
  const token = await cluster.createToken(`path "team/*" { capabilities = ["create", "update"] }`);
  const body = JSON.stringify({ answer: "42" });
  const writer = startRequestLoop({
    address: active.address,
    token,
    method: "POST",
    path: "team/#",
    body,
    parallel: 4,
    pauseMs: WRITER_PAUSE_MS,
  });
  await waitFor("the first write", async () => (writer.statuses().includes(204) ? true : undefined));
  return writer;
}

/** Returns the median duration in milliseconds of five writes that the test sends itself. */
export async function writeMs(cluster: OpenBaoCluster): Promise<number> {
  const active = await cluster.activeNode();
  const took: number[] = [];
  for (let each = 0; each < 5; each++) {
    const begun = performance.now();
    await cluster.call(active, "POST", `team/own-${each}`, { answer: "42" });
    took.push(performance.now() - begun);
  }
  return took.sort((left, right) => left - right)[2] ?? Infinity;
}

/** Whether a node responds to a request with a token within a second. */
export async function respondsInTime({ address }: OpenBaoNode, token: string): Promise<boolean> {
  const url = `${address}/v1/auth/token/lookup-self`;
  const pending = fetch(url, { headers: { "x-vault-token": token }, signal: AbortSignal.timeout(1000) });
  return await pending.then(
    ({ ok }) => ok,
    () => false,
  );
}

/** How many requests the leader is serving at this moment. */
export async function inFlight(cluster: OpenBaoCluster): Promise<number> {
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/in-flight-req");
  return Object.keys(body as object).length;
}

/** How many leases a node counts. */
export async function leasesOf(cluster: OpenBaoCluster, node: OpenBaoNode): Promise<number> {
  const { body } = await cluster.call(node, "GET", "sys/metrics?format=prometheus");
  return Number(/^vault_expire_num_leases (?<count>\S+)$/mu.exec(String(body))?.groups?.["count"] ?? 0);
}

/** Everything that the run showed people, from what was stored of it. */
export async function saidBy({ app }: DrillFixture, { run }: LoadedRun): Promise<string> {
  const stored = await app.core.store.runs.read(run.id);
  return stored.flatMap(({ event }) => textsOf(event)).join("\n");
}

/** The steps that were carried out, in order. */
export function stepsOf({ run }: LoadedRun): readonly string[] {
  return run.steps.filter((step) => hasResult(step)).map(({ id }) => id);
}
