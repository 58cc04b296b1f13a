import type { Chart } from "../../../lib/chart.ts";
import { renderSvg } from "../../../lib/chart/render-svg.ts";
import { fitChart } from "../../../lib/chart/fit-chart.ts";
import type { Frame } from "../../../lib/chart/layout.ts";
import { dependencyFile } from "../../../lib/package/files.ts";

/** Chosen for a phone that shows the image 340 points wide. The PNG has 2.5 times as many pixels. */
export const FRAME: Frame = { width: 480, margin: 14, plotHeight: 160, titleHeight: 34, lastValueHeading: "now" };

/** Only noisy charts compress this badly. They are drawn again at half the size, which loses nothing readable. */
const MAX_BYTES = 300_000;

/** Renders in this process, which keeps the memory for it. The server uses `renderChart` instead. */
export async function renderPng(chart: Chart): Promise<Uint8Array> {
  const svg = renderSvg(fitChart(chart), FRAME).text;
  const sharp = await toPng(svg, 2.5);
  return sharp.byteLength <= MAX_BYTES ? sharp : await toPng(svg, 1.25);
}

async function toPng(svg: string, zoom: number): Promise<Uint8Array> {
  const { renderAsync } = await import("@resvg/resvg-js");
  const image = await renderAsync(svg, {
    // No system fonts, so that the image is the same on every machine.
    font: {
      loadSystemFonts: false,
      fontFiles: fonts(),
      defaultFontFamily: "DejaVu Sans",
    },
    fitTo: { mode: "zoom", value: zoom },
    logLevel: "off",
  });
  return image.asPng();
}

function fonts(): string[] {
  return ["DejaVuSans.ttf", "DejaVuSans-Bold.ttf"].map((file) => dependencyFile(`dejavu-fonts-ttf/ttf/${file}`));
}
