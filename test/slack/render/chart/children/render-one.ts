/*
 * Draws a chart in another process and then in this one, and reports what that loaded and left behind. It does not exit
 * by itself: a timer that drawing left would keep it alive.
 */
import { registerHooks } from "node:module";

const loaded: string[] = [];
registerHooks({
  load: (url, context, next) => {
    loaded.push(url);
    return next(url, context);
  },
});

const heavy = (): readonly string[] =>
  ["@resvg/resvg-js"].filter((name) => loaded.some((url) => url.includes(`/node_modules/${name}/`)));

const footprint = (): object => ({ heavy: heavy(), globals: Reflect.ownKeys(globalThis).length });

const { renderChart } = await import("../../../../../src/slack/render/chart/render-chart.ts");
const { renderPng } = await import("../../../../../src/slack/render/chart/render-png.ts");
const { latency } = await import("../../../../lib/chart/charts.ts");
const before = footprint();
await renderChart(latency);
const apart = footprint();
await renderPng(latency);
process.stdout.write(JSON.stringify({ before, apart, here: footprint() }));
