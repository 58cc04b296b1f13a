import { describe, expect, it } from "@jest/globals";
import { prometheusQueryRange } from "../../../src/actions/checks/prometheus-query-range.ts";
import type { Series } from "../../../src/actions/services.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const NOW = Date.UTC(2026, 10, 22, 3);

/** The check's result when Prometheus gives these series, and how many bytes that is in a run's timeline. */
async function runCheck(count: number, value: (step: number, index: number) => number, label = "vault-") {
  const queryOne = async (): Promise<readonly Series[]> => await Promise.resolve([]);
  const queryRangeOf = async (_query: string, { from, stepMs }: { readonly from: number; readonly stepMs: number }) =>
    await Promise.resolve(
      Array.from({ length: count }, (_, index) => ({
        labels: { vault_node: `${label}${index}` },
        points: Array.from({ length: 40 }, (__, step) => [from + step * stepMs, value(step, index)] as const),
      })),
    );
  const context = {
    ...contextOf(createFakeCluster(["active"])),
    clock: { now: () => NOW },
    services: { prometheus: { query: queryOne, queryRange: queryRangeOf } },
  };
  const result = await prometheusQueryRange.read(context, { query: "up", window: "1h", unit: "s" });
  const series = result["series"] as readonly { readonly points: readonly number[] }[];
  return {
    answer: result,
    drawn: series.filter(({ points }) => points.length > 0).length,
    bytes: Buffer.byteLength(JSON.stringify(result)),
  };
}

const noise = (step: number, index: number): number => Math.sin(step * (index + 1)) * 123.456789;

describe("how a value went, for a chart", () => {
  it("reports the window in milliseconds, the unit, and a number a step", async () => {
    const { answer: result } = await runCheck(1, (step) => step);
    expect(result).toMatchObject({ to: NOW, from: NOW - 39 * 92_308, step: 92_308, unit: "s" });
    expect(result["series"]).toMatchObject([{ points: Array.from({ length: 40 }, (_, step) => step), gaps: [] }]);
  });

  it.each([
    { name: "one series", count: 1, drawn: 1, value: noise },
    { name: "three series", count: 3, drawn: 3, value: noise },
    { name: "five raft indexes", count: 5, drawn: 5, value: (step: number) => 123_456_789 + step * 7 },
  ])("renders all of $name in at most 4 kB", async ({ count, drawn: rendered, value }) => {
    const outcome = await runCheck(count, value);
    expect(outcome.drawn).toBe(rendered);
    expect(outcome.bytes).toBeLessThanOrEqual(4096);
  });

  it("renders fewer of ten series rather than more than 4 kB, and reports all", async () => {
    const outcome = await runCheck(10, noise);
    expect(outcome.answer["series"]).toHaveLength(10);
    expect(outcome.drawn).toBeGreaterThanOrEqual(1);
    expect(outcome.bytes).toBeLessThanOrEqual(4096);
  });

  it("adds nothing to the result for ten series with long labels", async () => {
    expect(await runCheck(10, noise, "x".repeat(180))).toMatchObject({ drawn: 0 });
  });
});
