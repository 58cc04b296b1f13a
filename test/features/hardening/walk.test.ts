import { describe, expect, it } from "@jest/globals";
import { walk } from "../../../src/features/hardening/walk.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { createManualTime, T0 } from "../../runs/runner/manual-time.ts";
import { textWith } from "../../support/text-matchers.ts";

/** Walks over keys, of which `denied` and `not-found` fail with that reason. */
async function walkOver(keys: readonly string[], limits: object = {}) {
  const time = createManualTime();
  const askedAt: number[] = [];
  const visit = async (key: string): Promise<readonly string[]> => {
    askedAt.push(time.clock.now() - T0);
    if (key.length > 1) throw new FailureError({ reason: key as FailureReason, message: key, retryable: false });
    return await Promise.resolve([key]);
  };
  const { signal } = new AbortController();
  const walking = walk(keys, visit, { ...time, signal, requestsPerSecond: 4, maxRequests: 3, ...limits });
  await time.advance(0);
  await time.advance(86_400_000);
  return { ...(await walking), askedAt };
}

describe("a walk over tokens or policies", () => {
  it("respects its rate limit, and is complete although an item was deleted meanwhile", async () => {
    expect(await walkOver(["a", "not-found", "c"])).toEqual({
      listed: 3,
      read: 2,
      found: ["a", "c"],
      askedAt: [0, 250, 500],
    });
  });

  it.each([
    ["its limit", ["a", "b", "c", "d"], {}, 3, "exporter.hardening.maxRequests allows 3"],
    ["the first failure", ["a", "denied", "c"], {}, 2, "denied"],
    ["half an hour", ["a", "b", "c"], { requestsPerSecond: 1 / 2000 }, 2, "the scan stops after 30m"],
    ["an abort", ["a"], { signal: AbortSignal.abort() }, 0, "the walk was stopped"],
    ["a node that finds nothing", ["not-found"], {}, 1, textWith("found none")],
  ])("says that it was cut short by %s", async (_what, keys, limits, requests, cutShort) => {
    expect(await walkOver(keys, limits)).toMatchObject({ cutShort, askedAt: { length: requests } });
  });
});
