import { expect, it } from "@jest/globals";
import { createSlowReads } from "../../src/diagnosis/diagnosis.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { createManualTime, settled } from "../runs/runner/manual-time.ts";

it("makes no look wait: it asks one thing at a time, and tells the looks after it what came of it", async () => {
  const { clock, advance } = createManualTime();
  const slowly = createSlowReads()("prod", clock);
  const asked = [Promise.withResolvers<number>(), Promise.withResolvers<number>()];
  let begun = 0;
  const look = () => slowly("metrics", async () => await (asked[begun++]?.promise ?? Promise.resolve(0)));

  expect([look(), look()]).toEqual([undefined, undefined]);
  expect(begun).toBe(1);
  asked[0]?.resolve(7);
  await settled();
  expect(look()).toMatchObject({ value: 7 });
  await advance(130_000);
  expect(look()).toBeUndefined();
  asked[1]?.reject(new FailureError({ reason: "timeout", retryable: true, message: "cannot wait" }));
  await settled();
  expect(look()).toMatchObject({ unknown: { reason: "timeout" } });
});
