import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { tallyAfterRemoval, tally } from "../../src/diagnosis/observation/topology.ts";
import { quorum } from "../../src/vocabulary/raft.ts";

describe("quorum", () => {
  it.each([
    { voters: 1, needed: 1 },
    { voters: 2, needed: 2 },
    { voters: 3, needed: 2 },
    { voters: 4, needed: 3 },
    { voters: 5, needed: 3 },
    { voters: 7, needed: 4 },
  ])("of $voters voters is $needed", ({ voters, needed }) => {
    expect(quorum(voters)).toBe(needed);
  });

  it("is the smallest count of which two always share a voter", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 99 }), (voters) => {
        expect(2 * quorum(voters)).toBeGreaterThan(voters);
        expect(2 * (quorum(voters) - 1)).toBeLessThanOrEqual(voters);
      }),
    );
  });
});

/** The healthy voters come first. The non-voter is healthy. */
function raft({ voters, healthy }: { voters: number; healthy: number }) {
  const seats = Array.from({ length: voters }, (_, index) => ({
    name: `vault-${index}`,
    voter: true,
    health: index < healthy ? ("healthy" as const) : ("lost" as const),
  }));
  return { ha: "raft", members: [...seats, { name: "reader", voter: false, health: "healthy" }] } as const;
}

describe("failure tolerance", () => {
  it.each([
    { name: "all of three healthy", voters: 3, healthy: 3, left: 1 },
    { name: "one of three lost", voters: 3, healthy: 2, left: 0 },
    { name: "two of three lost", voters: 3, healthy: 1, left: -1 },
    { name: "all of four healthy: no better than three", voters: 4, healthy: 4, left: 1 },
    { name: "all of five healthy", voters: 5, healthy: 5, left: 2 },
  ])("is $left with $name", ({ voters, healthy, left }) => {
    expect(tally(raft({ voters, healthy })).tolerance).toBe(left);
  });
});

describe("a removal", () => {
  it.each([
    { name: "a dead voter", member: "vault-4", after: { voters: 4, healthy: 4 } },
    { name: "a healthy voter", member: "vault-0", after: { voters: 4, healthy: 3 } },
    { name: "one that does not vote", member: "reader", after: { voters: 5, healthy: 4 } },
  ])("counts what is left after $name", ({ member, after }) => {
    expect(tallyAfterRemoval(raft({ voters: 5, healthy: 4 }), member)).toMatchObject(after);
  });

  it("never lowers the margin by taking out a dead voter", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 2, max: 9 }), fc.nat(8), (voters, dead) => {
        const before = { voters, healthy: Math.max(0, voters - 1 - dead) };
        expect(tallyAfterRemoval(raft(before), `vault-${voters - 1}`).tolerance).toBeGreaterThanOrEqual(
          tally(raft(before)).tolerance,
        );
      }),
    );
  });
});
