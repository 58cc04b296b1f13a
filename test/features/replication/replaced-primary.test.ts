import { expect, it } from "@jest/globals";
import { failover, type Failover } from "../../../src/features/replication/failover.ts";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { currentStep } from "../../../src/diagnosis/recovery/current-step.ts";
import { buildClusterState, evaluateSketch, NOW, type Sketch } from "../../diagnosis/cluster-state.ts";

const DOWN: Sketch = {
  nodes: { "vault-0": "closed", "vault-1": "closed", "vault-2": "closed" },
  leaderStatus: { by: "nobody" },
};
const RUNNING: Sketch = { nodes: { "vault-0": { state: "active", health: { replicationDrMode: "primary" } } } };
const DEMOTED: Sketch = { nodes: { "vault-0": { state: "active", health: { replicationDrMode: "secondary" } } } };
const PROMOTION = {
  cluster: "dr",
  run: "run-1",
  at: NOW - 1000,
  isConfirmed: true,
  primaryAddress: "https://advertised.example:8200",
  replicationId: "",
};
const KNOWN: Failover = { isPrimary: true, addresses: [PROMOTION.primaryAddress], replicationId: "ours", clearedAt: 0 };

type Poll = Sketch & { readonly recorded?: readonly object[]; readonly connected?: number };

async function after(...polls: readonly Poll[]): Promise<Failover> {
  let value = KNOWN;
  for (const [index, { recorded = [PROMOTION], connected = 0, ...sketch }] of polls.entries()) {
    const reads = {
      observation: buildClusterState({ ...sketch, at: NOW + index }),
      clock: { now: () => NOW },
      promotions: async () => recorded,
      active: async () => ({ read: async () => ({ dr: { knownSecondaries: 1, connectedSecondaries: connected } }) }),
    };
    value = await failover.read(reads as unknown as FactReads, { value, at: NOW });
  }
  return value;
}

const recording = (changes: object): Poll => ({ ...DOWN, recorded: [{ ...PROMOTION, ...changes }] });

it.each<[string, readonly Poll[], boolean]>([
  ["is down", [DOWN], true],
  ["runs again as a primary", [DOWN, RUNNING], true],
  [
    "does not know its role yet",
    [DOWN, { nodes: { "vault-0": { state: "active", health: { enterprise: true, replicationDrMode: "unknown" } } } }],
    true,
  ],
  ["is known only by the id", [recording({ primaryAddress: "", replicationId: "ours" })], true],
  ["has lost the run that promoted", [DOWN, { ...DOWN, recorded: [] }], true],
  ["was demoted, and is down again", [DOWN, DEMOTED, DOWN], false],
  ["has all its secondaries again", [DOWN, { ...RUNNING, connected: 1 }, DOWN], false],
  ["has another address", [recording({ primaryAddress: "https://other.example:8200" })], false],
  ["only advertises the same address", [recording({ replicationId: "theirs" })], false],
])("knows whether a primary that %s was replaced", async (_name, polls, isReplaced) => {
  expect((await after(...polls)).promotion !== undefined).toBe(isReplaced);
});

it("withholds every way to bring the replaced primary back", async () => {
  const evaluation = evaluateSketch({ ...DOWN, facts: { failover: await after(DOWN) } });

  expect(currentStep(evaluation)).toMatchObject({ kind: "fix", problem: "replaced-primary" });
  expect(evaluation.problems.find(({ name }) => name === "majority-lost")?.isWithheld).toBe(true);
  for (const kind of ["unseal", "peers.json"] as const)
    expect(objectToInstruction(evaluation, { kind, nodes: ["vault-0"], outage: false, begun: false })).toBeDefined();
});
