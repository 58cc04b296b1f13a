import { describe, expect, it } from "@jest/globals";
import { cutOffStandby } from "../../../src/diagnosis/problems/cut-off-standby.ts";
import { currentStep } from "../../../src/diagnosis/recovery/current-step.ts";
import { hasEffect } from "../../../src/diagnosis/recovery/effects.ts";
import { recoveryStateOf } from "../../../src/diagnosis/recovery/state.ts";
import { evaluateSketch, found } from "../cluster-state.ts";

it("is reported when a standby has lost the leader that the others have", () => {
  const alone = { health: { statusCode: 474, haConnectionHealthy: false } };

  expect(found(cutOffStandby, { nodes: { "vault-2": alone } })).toEqual([["vault-2", "vault-0 leads"]]);
  expect(found(cutOffStandby, { nodes: { "vault-0": "closed", "vault-1": alone, "vault-2": alone } })).toEqual([]);
});

it("names the port that the leader advertises if there is no raft", () => {
  const leader = { leaderClusterAddress: "https://vault-0:9301" };
  const alone = { health: { statusCode: 474, haConnectionHealthy: false }, leader };
  const nodes = { "vault-0": { leader }, "vault-1": { leader }, "vault-2": alone };

  expect(evaluateSketch({ nodes, facts: { members: [] } }).problems).toContainEqual(
    expect.objectContaining({ name: cutOffStandby.name, helps: expect.stringContaining("(9301)") }),
  );
});

describe("a standby on a shared storage that names no leader", () => {
  const shared = { seal: { storageType: "postgresql" } };
  const healthy = { nodes: { "vault-0": shared, "vault-1": shared, "vault-2": shared }, facts: { members: [] } };
  const sketch = { ...healthy, nodes: { ...healthy.nodes, "vault-2": { ...shared, leader: { leaderAddress: "" } } } };
  const lasted = (ms: number) => {
    const evaluation = evaluateSketch(sketch);
    return { ...evaluation, at: evaluation.at + ms };
  };

  it("is reported, but not while no node is active", () => {
    expect(found(cutOffStandby, sketch)).toEqual([["vault-2", "vault-0 leads"]]);
    expect(found(cutOffStandby, { ...sketch, nodes: { ...sketch.nodes, "vault-0": "closed" } })).toEqual([]);
  });

  it("is restarted once that has lasted longer than a change of leader", () => {
    expect(currentStep(lasted(0))).toMatchObject({ kind: "wait", nodes: ["vault-2"] });
    expect(currentStep(lasted(30_000))).toMatchObject({ kind: "restart", nodes: ["vault-2"] });
  });

  it("does not count as restarted until it names the leader", () => {
    const restart = { kind: "restart", nodes: ["vault-2"], members: 3 } as const;

    expect(hasEffect(recoveryStateOf(lasted(30_000)), restart)).toBe(false);
    expect(hasEffect(recoveryStateOf(evaluateSketch(healthy)), restart)).toBe(true);
  });
});
