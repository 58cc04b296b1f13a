/*
 * Simulates a leader's metrics by replaying the counters that real servers recorded for batches of requests
 * (test/fixtures/outcomes).
 */
import { readFileSync } from "node:fs";
import { DIAGNOSIS_NATIVE } from "../../../src/diagnosis/diagnosis.ts";
import { outcomes } from "../../../src/diagnosis/facts/outcomes.ts";
import { evaluateCluster, type Evaluation, type ClusterMemory } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { readMemory, writeMemory } from "../../../src/diagnosis/stored-memory.ts";
import { createNativeCapture } from "../../../src/exporter/native/samples.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { NOW, buildClusterState } from "../cluster-state.ts";

/** How many requests of each recorded batch are sent in one step, to the three nodes in turn. */
export type Traffic = Readonly<Record<string, number>>;

export const STEP_MS = 15_000;

const OF_CLIENTS = PROBLEMS.filter(({ needs }) => needs.includes("outcomes"));
const IN_FLIGHT = 'vault_core_in_flight_requests{cluster="sandbox"}';

const UNCOUNTED = { at: NOW, all: 0, failed: 0 };
const NO_ERRORS = { leader: "vault-0", now: UNCOUNTED, from: UNCOUNTED, next: UNCOUNTED };

export function fixture(name: string): string {
  return readFileSync(new URL(`../../fixtures/outcomes/${name}`, import.meta.url), "utf8");
}

/** By batch, how much each series grew for one request. */
function batchesOf(product: string): ReadonlyMap<string, ReadonlyMap<string, number>> {
  const totals = new Map<string, number>();
  const batches = fixture(`${product}.txt`)
    .split(/^# /mu)
    .slice(1)
    .map((section) => {
      const [head, ...lines] = section.trim().split("\n");
      const [name, requests] = head.split(" ");
      const grown = lines.map((line) => {
        const [series, value] = [line.slice(0, line.lastIndexOf(" ")), Number(line.split(" ").at(-1))];
        const more = value - (totals.get(series) ?? 0);
        totals.set(series, value);
        return [series, more / Number(requests)] as const;
      });
      return [name, new Map(grown)] as const;
    });
  return new Map(batches);
}

export function createReplay(product: string) {
  const batches = batchesOf(product);
  const totals = new Map<string, number>();
  const asked: string[] = [];
  const answers = new Map<string, unknown>([["sys/mounts", { data: { "pki-int/": {}, "database/": {} } }]]);
  const state = { at: NOW, ledSince: NOW, memory: undefined as ClusterMemory | undefined };
  const read = async ({ path, response }) => {
    asked.push(path);
    if (!answers.has(path)) throw new FailureError({ reason: "denied", retryable: false, message: path });
    return await Promise.resolve(response.parse(answers.get(path)));
  };
  const poll = async (): Promise<Evaluation> => {
    const { at, ledSince, memory } = state;
    const capture = createNativeCapture(DIAGNOSIS_NATIVE);
    const lines = [...totals].map(([series, value]) => `${series} ${Math.round(value)}\n`).join("");
    capture.add({ family: { name: "", type: "untyped" }, lines });
    const leader = { leader: { activeTime: new Date(ledSince).toISOString() } };
    const standby = { health: { hasVaultOnlyKeys: product === "vault" } };
    const sketch = { at, nodes: { "vault-0": leader, "vault-1": standby, "vault-2": standby } };
    const reads = {
      observation: buildClusterState(sketch),
      timeoutMs: 1000,
      active: () => ({ name: "vault-0", read }),
      native: () => capture.samples,
      nativeReusedFrom: () => undefined,
    };
    const value = await outcomes.read(reads, memory?.last.outcomes);
    const evaluated = evaluateCluster(
      OF_CLIENTS,
      buildClusterState({ ...sketch, facts: { outcomes: value, answers: NO_ERRORS } }),
      memory,
    );
    // As after a restart of sealwatch.
    state.memory = readMemory(writeMemory(evaluated.memory, "1"), "1");
    return evaluated.evaluation;
  };
  const count = (traffic: Traffic): void => {
    for (const [name, times] of Object.entries(traffic)) {
      const batch = batches.get(name);
      if (batch === undefined) throw new Error(`no batch ${name} was recorded`);
      for (const [series, more] of batch) totals.set(series, (totals.get(series) ?? 0) + more * times);
    }
  };
  return {
    totals,
    asked,
    answers,
    state,
    poll,
    count,
    /** Returns the evaluation after each step. */
    play: async (steps: number, traffic: Traffic | ((step: number) => Traffic), stepMs = STEP_MS) => {
      const evaluations: Evaluation[] = [];
      for (let step = 0; step < steps; step++) {
        count(typeof traffic === "function" ? traffic(step) : traffic);
        state.at += stepMs;
        evaluations.push(await poll());
      }
      return evaluations;
    },
    setInFlight: (requests: number) => void totals.set(IN_FLIGHT, requests),
    restartVault: () => {
      totals.clear();
      state.ledSince = state.at;
    },
  };
}

/** Every problem that was reported at any step, each with its mount. */
export function reportedProblems(evaluations: readonly Evaluation[]): readonly string[] {
  const all = evaluations.flatMap(({ problems }) => problems.map(({ name, mount = "" }) => `${name} ${mount}`.trim()));
  return [...new Set(all)];
}
