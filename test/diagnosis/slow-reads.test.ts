import { expect, it } from "@jest/globals";
import { createSlowReads } from "../../src/diagnosis/diagnosis.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { createManualTime, settled } from "../runs/runner/manual-time.ts";

it("never blocks a poll: it runs one read at a time, and gives later polls its result", async () => {
  const { clock, advance } = createManualTime();
  const slowly = createSlowReads()("prod", clock);
  const pending = [Promise.withResolvers<number>(), Promise.withResolvers<number>()];
  let begun = 0;
  const poll = () => slowly("metrics", async () => await (pending[begun++]?.promise ?? Promise.resolve(0)));

  expect([poll(), poll()]).toEqual([undefined, undefined]);
  expect(begun).toBe(1);
  pending[0]?.resolve(7);
  await settled();
  expect(poll()).toMatchObject({ value: 7 });
  await advance(130_000);
  expect(poll()).toBeUndefined();
  pending[1]?.reject(new FailureError({ reason: "timeout", retryable: true, message: "cannot wait" }));
  await settled();
  expect(poll()).toMatchObject({ unknown: { reason: "timeout" } });
});
