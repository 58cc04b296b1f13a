import { readFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { updateProcesses, processes as fact, type Processes } from "../../../src/diagnosis/facts/processes.ts";
import { descriptorsLow } from "../../../src/diagnosis/problems/descriptors-low.ts";
import { leaderRestarts } from "../../../src/diagnosis/problems/leader-restarts.ts";
import { nativeSamples } from "../../../src/exporter/native/samples.ts";
import { found, NOW } from "../cluster-state.ts";

/** Who leads at which second, and at which second its process started. */
type ProcessObservation = readonly [at: number, leader: string, started: number, version?: string];

function restartsAfter(observations: readonly ProcessObservation[], skewMs = 0) {
  let processes: Processes | undefined;
  for (const [at, leader, started, version = "2.2.2"] of observations) {
    const values = { start_time_seconds: (NOW + skewMs) / 1000 + started, resident_memory_bytes: 4e8 + at * 1e5 };
    const samples = Object.entries(values).map(([name, value]) => ({ name, value, labels: {} }));
    processes = updateProcesses({ leader, samples, version, at: NOW + at * 1000, skewMs }, processes);
  }
  return found(leaderRestarts, { at: NOW + (observations.at(-1)?.[0] ?? 0) * 1000, facts: { processes } });
}

const OLD = -86_400;
const DYING: readonly ProcessObservation[] = [
  [0, "a", OLD],
  [40, "b", OLD],
  [80, "a", 10],
  [120, "b", 50],
  [160, "a", 90],
];

it.each([0, 600_000])(
  "three leaders that exited are reported with their memory, with a clock %d ms ahead",
  (skewMs) => {
    expect(restartsAfter(DYING.slice(0, -1), skewMs)).toEqual([]);
    expect(restartsAfter(DYING, skewMs)).toEqual([["", "3 restarts of a, b; last seen with 400, 404, 408 MB"]]);
  },
);

it("is over ten minutes after the last restart", () => {
  expect(restartsAfter([...DYING, [600, "a", 90]])).toHaveLength(1);
  expect(restartsAfter([...DYING, [700, "a", 90]])).toEqual([]);
});

it.each<[string, (observation: ProcessObservation, index: number) => ProcessObservation]>([
  ["step-downs", ([at, leader]) => [at, leader, OLD]],
  ["a start time that moves with the clock", ([at, leader], index) => [at, leader, index % 3]],
  ["upgrades", ([at, leader, started], index) => [at, leader, started, `2.2.${index}`]],
  ["restarts of standbys", ([at, leader], index) => [at * 8, leader, index < 2 ? OLD : at * 8 - 100]],
])("%s are no restarts of the leader", (_what, change) => {
  expect(restartsAfter(DYING.map(change))).toEqual([]);
});

it("file descriptors are low above 80 % of the limit, by a real page", async () => {
  const page = await readFile(new URL("../../fixtures/native/openbao-active.txt", import.meta.url), "utf8");
  const withOpen = async (open: number) => {
    const body = [Buffer.from(page.replace("\nprocess_open_fds 25", `\nprocess_open_fds ${open}`))];
    const samples = await nativeSamples({ stream: () => ({ body }) }, fact.native, { timeoutMs: 1000 });
    const processes = updateProcesses({ leader: "vault-0", samples, version: "", at: NOW, skewMs: 0 });
    return found(descriptorsLow, { facts: { processes } });
  };

  expect(await withOpen(16_000)).toEqual([]);
  expect(await withOpen(16_001)).toEqual([["vault-0", "16001 of 20000 are open"]]);
});
