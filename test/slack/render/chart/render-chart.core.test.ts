import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import type { Chart } from "../../../../src/lib/chart.ts";
import { renderChart } from "../../../../src/slack/render/chart/render-chart.ts";
import { renderPng } from "../../../../src/slack/render/chart/render-png.ts";
import { latency, wave } from "../../../lib/chart/charts.ts";

type Footprint = { readonly heavy: readonly string[]; readonly globals: number };

describe("drawing a chart in a process of its own", () => {
  it("gives the same image as drawing here", async () => {
    expect(Buffer.from(await renderChart(latency)).equals(await renderPng(latency))).toBe(true);
  });

  it("gives the same image of what JSON cannot hold", async () => {
    const odd = wave((step) => (step % 5 === 0 ? Number.NaN : step % 7 === 0 ? Infinity : step));
    const chart: Chart = { ...latency, title: "\uD800", series: [{ name: "a", points: odd }] };
    expect(Buffer.from(await renderChart(chart)).equals(await renderPng(chart))).toBe(true);
  });

  it("kills the process and says so when there is no image in time", async () => {
    await expect(renderChart(latency, { timeoutMs: 1 })).rejects.toMatchObject({
      reason: "timeout",
      message: "cannot render a chart: no image in 1 ms; the message is sent without it",
    });
  });

  it("says why the process crashed", async () => {
    const broken = { ...latency, series: null } as unknown as Chart;
    await expect(renderChart(broken)).rejects.toMatchObject({
      reason: "server-error",
      message: expect.stringMatching(/^cannot render a chart: TypeError: .*null.*; the message is sent without it$/u),
    });
  });

  it("loads nothing of what drawing takes here, and drawing leaves no timer and no global behind", async () => {
    const child = fileURLToPath(new URL("children/render-one.ts", import.meta.url));
    const { stdout } = await promisify(execFile)(process.execPath, [child], { timeout: 60_000 });
    const footprints = JSON.parse(stdout) as Record<"before" | "apart" | "here", Footprint>;
    expect(footprints.before.heavy).toEqual([]);
    expect(footprints.apart.heavy).toEqual([]);
    expect(footprints.here.heavy).toEqual(["@resvg/resvg-js"]);
    expect(footprints.here.globals).toBe(footprints.before.globals);
  });
});
