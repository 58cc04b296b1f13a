import { expect, it } from "@jest/globals";
import { confidenceInterval, lineOf, median } from "./report.ts";

it.each([
  { ours: 110, interval: [1, 1.2], verdict: "met" },
  { ours: 110, interval: [0.8, 1.5], verdict: "met, within the noise" },
  { ours: 148, interval: [1.1, 1.9], verdict: "MISSED, within the noise" },
  { ours: 148, interval: [1.4, 1.6], verdict: "MISSED" },
] as const)("calls $ours % with the interval $interval: $verdict", ({ ours, interval, verdict }) => {
  expect(lineOf({ what: "CPU", unit: "ms", ours, floor: 100, interval, target: { atMost: 1.3 } }).at(-1)).toBe(verdict);
});

it("gives an interval around the figure that narrows with more rounds", () => {
  const intervalOf = (count: number) =>
    confidenceInterval(
      Array.from({ length: count }, (_, index) => index / count),
      median,
    );
  const [few, many] = [intervalOf(11), intervalOf(201)];

  expect(few[0]).toBeLessThan(many[0]);
  expect(many[0]).toBeLessThan(0.5);
  expect(many[1]).toBeGreaterThan(0.5);
  expect(few[1]).toBeGreaterThan(many[1]);
});
