import { describe, expect, it } from "@jest/globals";
import { updateWrites, type Writes } from "../../src/diagnosis/facts/writes.ts";

const MINUTE = 60_000;

/** Follows the two counters minute by minute, and gives since when writes wait at the end. */
function waitingSince(begun: readonly number[], ended: readonly number[], leaders: readonly string[]) {
  let last: Writes | undefined;
  for (const [minute, count] of begun.entries()) {
    const now = { leader: leaders[minute] ?? "vault-0", begun: count, ended: ended[minute] ?? 0 };
    last = updateWrites(now, last && { value: last, at: (minute - 1) * MINUTE }, minute * MINUTE);
  }
  return last?.waitingSince;
}

describe("the writes of a leader", () => {
  it.each([
    { name: "end", begun: [5, 9, 12], ended: [5, 9, 11], since: undefined },
    { name: "are none", begun: [5, 5, 5], ended: [7, 7, 7], since: undefined },
    { name: "wait since they were first seen to", begun: [5, 6, 6], ended: [7, 7, 7], since: MINUTE },
    { name: "end again", begun: [5, 6, 7], ended: [7, 7, 8], since: undefined },
    {
      name: "are counted anew by another leader",
      begun: [5, 6, 7],
      ended: [7, 7, 7],
      leaders: ["vault-0", "vault-0", "vault-1"],
      since: undefined,
    },
  ])("$name", ({ begun, ended, leaders = [], since }) => {
    expect(waitingSince(begun, ended, leaders)).toBe(since);
  });

  it("do not wait because one began between two polls that are a moment apart", () => {
    const calm = updateWrites({ leader: "vault-0", begun: 5, ended: 5 }, undefined, 0);
    const writing = { leader: "vault-0", begun: 6, ended: 5 };
    const soon = updateWrites(writing, { value: calm, at: 0 }, 50);

    expect(soon.waitingSince).toBeUndefined();
    expect(updateWrites(writing, { value: soon, at: 50 }, 2000).waitingSince).toBe(2000);
  });
});

describe("writes that all began between two polls, after which no counter moves,", () => {
  it.each([
    { name: "wait while the leader serves requests", underWay: 128, ledSince: "early", since: 2 * MINUTE },
    { name: "have failed when it serves none", underWay: 0, ledSince: "early", since: undefined },
    { name: "have failed when it lost the lead in between", underWay: 1, ledSince: "late", since: undefined },
  ])("$name", ({ underWay, ledSince, since }) => {
    const calm = updateWrites({ leader: "vault-0", begun: 55, ended: 63, ledSince: "early" }, undefined, 0);
    const full = { leader: "vault-0", begun: 184, ended: 64, underWay, ledSince };
    const first = updateWrites(full, { value: calm, at: 0 }, MINUTE);

    expect(updateWrites(full, { value: first, at: MINUTE }, 2 * MINUTE).waitingSince).toBe(since);
    // A moment later they may only be slow.
    expect(updateWrites(full, { value: first, at: MINUTE }, MINUTE + 200).waitingSince).toBeUndefined();
  });
});
