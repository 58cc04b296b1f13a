import { describe, expect, it } from "@jest/globals";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { writes } from "../../../src/diagnosis/facts/writes.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { evaluateSketch, NOW, buildClusterState, type Sketch } from "../cluster-state.ts";

const TIMEOUT = { reason: "timeout", retryable: true, message: "no answer" } as const;
const WAITING = { leader: "vault-0", begun: 9, ended: 5, begunAtLastEnd: 5, waitingSince: NOW - 60_000 };
const auditing = { leader: "vault-0", answer: "never" } as const;

const namesOf = (sketch: Sketch) => evaluateSketch(sketch).problems.map(({ name }) => name);

describe("a leader whose disk hangs", () => {
  it("has no audit device blamed when a read waits behind its writes", () => {
    expect(namesOf({ facts: { writes: WAITING, auditing } })).toEqual(["leader-writes-nothing"]);
  });

  it("hangs altogether when its health waits too", () => {
    const view = { refusals: [{ ...TIMEOUT, path: "sys/health", obstacle: undefined }] } as const;

    expect(namesOf({ nodes: { "vault-0": { view } }, facts: { auditing } })).toEqual(["hanging-leader"]);
  });

  it("writes nothing when raft commits and its own index stands still, unless no request waits", () => {
    const progress = { leaderIndex: 97, nodes: { "vault-0": { index: 47, standsSince: NOW - 60_000 } } };

    expect(namesOf({ facts: { writes: { ...WAITING, waitingSince: undefined }, progress } })).toEqual([
      "leader-writes-nothing",
    ]);
    expect(
      namesOf({ facts: { writes: { ...WAITING, waitingSince: undefined, underWay: 0 }, progress } }),
    ).not.toContain("leader-writes-nothing");
  });

  it("is not forgotten when its metrics hang, until its index moves", async () => {
    const reads = {
      observation: buildClusterState(),
      active: async () => ({ name: "vault-0" }),
      native: async () => await Promise.reject(new FailureError(TIMEOUT)),
    } as unknown as FactReads;
    const after = async (applied: number) => await writes.read(reads, { value: { ...WAITING, applied }, at: NOW });

    await expect(after(100)).resolves.toMatchObject(WAITING);
    await expect(after(99)).rejects.toThrow("no answer");
  });
});
