import { expect, it } from "@jest/globals";
import { explainTooEarly } from "../../../src/diagnosis/outcomes/describe.ts";

it.each([
  ["as many as sealwatch has in flight itself", 4, 0, false],
  ["a few, after many before sealwatch began", 4, 500, true],
  ["many", 40, 0, true],
])("doubts a cluster just after the first poll only for real failures: %s", (_title, failed, before, isDoubted) => {
  const baseline = { streak: { since: 0, failed }, usual: { failed: before } };

  expect(explainTooEarly({ watchedSince: 0, readAt: 2000 }, [baseline]) !== undefined).toBe(isDoubted);
});
