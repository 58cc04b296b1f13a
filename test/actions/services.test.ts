import { describe, expect, it } from "@jest/globals";
import type { ActionContext, Check } from "../../src/actions/action.ts";
import { backupAge } from "../../src/actions/checks/backup-age.ts";
import { httpProbe } from "../../src/actions/checks/http-probe.ts";
import { prometheusQuery } from "../../src/actions/checks/prometheus-query.ts";
import { prometheusQueryRange } from "../../src/actions/checks/prometheus-query-range.ts";
import type { ActionServices, SeriesPoint } from "../../src/actions/services.ts";
import { exampleOf } from "../support/contracts/action-examples.ts";
import { contextOf, settle } from "../support/contracts/action.contract.ts";
import { textWith } from "../support/text-matchers.ts";
import { createFakeCluster } from "./fake-cluster.ts";

const NOW = 1_767_225_600_000;

function contextWith(services: ActionServices): ActionContext {
  return { ...contextOf(createFakeCluster(["unreachable"])), clock: { now: () => NOW }, services };
}

describe("a check of a service that is not configured", () => {
  it.each<{ check: Check; message: unknown }>([
    { check: prometheusQuery, message: "cannot ask Prometheus: none is configured; set prometheus.url" },
    { check: prometheusQueryRange, message: "cannot ask Prometheus: none is configured; set prometheus.url" },
    { check: httpProbe, message: textWith("website", "no target", "probes") },
    {
      check: backupAge,
      message: textWith("prod", "not watching", "clusters[].backups"),
    },
  ])("says what to configure: $check.name", async ({ check, message }) => {
    const failure = await settle(check.read(contextWith({}), exampleOf(check)));
    expect(failure).toMatchObject({ reason: "refused", retryable: false, message });
  });
});

describe("the age of the newest backup", () => {
  const newest = (at: number | undefined) => ({
    backups: {
      newest: async () =>
        await Promise.resolve({
          found: at === undefined ? undefined : { destination: "nas", at },
          leftOut: ["s3: denied", "nas: ignored"],
        }),
    },
  });

  it.each([
    { name: "is in whole seconds", at: NOW - 90_999, gives: { known: true, age_seconds: 90, destination: "nas" } },
    {
      name: "is 0 for one from the future",
      at: NOW + 60_000,
      gives: { known: true, age_seconds: 0, destination: "nas" },
    },
    { name: "is not known without a backup", at: undefined, gives: { known: false, age_seconds: 0, destination: "" } },
  ])("$name", async ({ at, gives }) => {
    expect(await backupAge.read(contextWith(newest(at)), {})).toEqual({
      ...gives,
      recent: false,
      job_on_time: false,
      reported: false,
      left_out: "s3: denied; nas: ignored",
    });
  });
});

describe("an HTTP probe", () => {
  it.each([
    { status: 204, ok: true },
    { status: 307, ok: false },
    { status: 503, ok: false },
  ])("calls $status ok: $ok", async ({ status, ok }) => {
    const result = async () => await Promise.resolve({ reached: true, status, milliseconds: 12.6, failure: "" });
    const context = contextWith({ httpProbes: { names: [], probe: result } });
    expect(await httpProbe.read(context, { target: "website" })).toEqual({
      reached: true,
      ok,
      status,
      milliseconds: 13,
      failure: "",
    });
  });
});

describe("a range of Prometheus", () => {
  const requested: { from: number; to: number; stepMs: number }[] = [];
  const respondingWith = (series: readonly { labels: Record<string, string>; points: readonly SeriesPoint[] }[]) =>
    contextWith({
      prometheus: {
        query: async () => await Promise.reject(new Error("nobody asks for a single value")),
        queryRange: async (_, { from, to, stepMs }) => {
          requested.push({ from, to, stepMs });
          return await Promise.resolve(series);
        },
      },
    });

  it.each([
    { window: "1s", steps: 1 },
    { window: "20s", steps: 20 },
    { window: "39s", steps: 39 },
    { window: "1h", steps: 39 },
    { window: "31d", steps: 39 },
  ])("of $window is queried in $steps steps, the last of which is now", async ({ window, steps }) => {
    requested.length = 0;
    await prometheusQueryRange.read(respondingWith([]), { query: "x", window });
    const [{ from, to, stepMs } = { from: 0, to: 0, stepMs: 1 }] = requested;
    expect(to).toBe(NOW);
    expect((to - from) / stepMs).toBe(steps);
    expect(stepMs).toBeGreaterThanOrEqual(1000);
  });

  it("lists ten series at most, covers all in its numbers, and leaves out what has no number", async () => {
    const series = Array.from({ length: 12 }, (_, index) => ({
      labels: { node: `vault-${index}` },
      points: [[NOW, index === 11 ? Number.NaN : index]] as const,
    }));
    const result = await prometheusQueryRange.read(respondingWith(series), { query: "x", window: "1h" });
    expect(result).toMatchObject({ found: true, count: 11, first: 0, last: 0, min: 0, max: 10, avg: 5 });
    expect(result["series"]).toHaveLength(10);
  });

  it("puts points to their times, passes over those outside, and survives huge numbers", async () => {
    const points: readonly SeriesPoint[] = [
      [NOW - 60_000, 9],
      [NOW - 2000, 1e308],
      [NOW, 1.5e308],
      [NOW + 5000, 9],
    ];
    const result = await prometheusQueryRange.read(respondingWith([{ labels: {}, points }]), {
      query: "x",
      window: "3s",
    });
    expect(result["chart"]).toBe("·▁·█");
    expect(Number.isFinite(result["avg"])).toBe(true);
  });

  it("cuts labels that are longer than anybody reads", async () => {
    const labels = { path: "x".repeat(5000) };
    const result = await prometheusQueryRange.read(respondingWith([{ labels, points: [[NOW, 1]] }]), {
      query: "x",
      window: "1h",
    });
    expect(JSON.stringify(result).length).toBeLessThan(1000);
  });

  it.each(["0s", "500ms", "32d", "an hour"])("refuses a window of %s", async (window) => {
    const failure = await settle(prometheusQueryRange.read(respondingWith([]), { query: "x", window }));
    expect(failure).toMatchObject({ reason: "refused", message: expect.stringContaining("window") });
  });
});
