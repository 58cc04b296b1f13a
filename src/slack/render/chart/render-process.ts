/*
 * The child process of `renderChart`: reads a chart as JSON and writes a PNG. The renderer's native memory is freed only
 * by the garbage collector, which does not know its size: about fifty charts held 250 MB. Here it goes with the
 * process.
 */
import { json } from "node:stream/consumers";
import type { Chart } from "../../../lib/chart.ts";
import { renderPng } from "./render-png.ts";

const png = await renderPng((await json(process.stdin)) as Chart);
process.stdout.write(png);
