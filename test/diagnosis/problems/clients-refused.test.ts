import { expect, it } from "@jest/globals";
import { evaluateSketch, NOW } from "../cluster-state.ts";
import { createReplay } from "../outcomes/replay.ts";

const USUAL = { usualMs: 1, intervals: 20 };
const SLOW = {
  ...USUAL,
  recent: { ms: 500, at: NOW },
  slowdown: { usualMs: 1, count: 50, since: NOW - 60_000, isConfirmed: true },
};

it.each([
  ["audit", { write: USUAL, read: USUAL, audit: SLOW }, false],
  ["storage", { write: SLOW, read: USUAL, audit: USUAL }, true],
])("takes requests that reach no mount for refused unless auditing is slow: %s", async (cause, waits, isRefused) => {
  const { value } = (await createReplay("vault").poll()).outcomes;
  const streak = { ok: 10, failed: 90, seconds: 60, busySeconds: 60, since: NOW - 60_000, isConfirmed: true };
  const outcomes = { ...value, refusals: { ...value.refusals, streak } };
  const latency = { leader: "vault-0", waits, routes: {}, cause: { cause, score: 1, reason: "" } };
  const names = evaluateSketch({ facts: { outcomes, latency } }).problems.map(({ name }) => name);

  expect(names).toContain("high-latency");
  expect(names.includes("clients-refused")).toBe(isRefused);
});
