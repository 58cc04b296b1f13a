import { renderSparkline, renderSvg, formatRange } from "../../lib/chart/render-svg.ts";
import { fitChart, type TimedChart } from "../../lib/chart/fit-chart.ts";
import type { Frame } from "../../lib/chart/layout.ts";
import { html, type Html } from "../../lib/html.ts";

/** As wide as a section on a phone. The title is the figure's caption, where it can wrap. */
const FRAME: Frame = { width: 310, margin: 0, plotHeight: 80, titleHeight: 0, lastValueHeading: "last" };

/** Only the lines and their range, for a tile. */
export function smallChart(chart: TimedChart): Html | undefined {
  const fitted = fitChart(chart);
  if (fitted.lines.length === 0) return undefined;
  // Not "since": the range is that of the points, which may cover only a part of the axis.
  const start = `${new Date(fitted.from).toISOString().slice(11, 16)} UTC`;
  return html`${renderSparkline(fitted)}
    <div class="axis"><span>${start}</span> <span>range ${formatRange(fitted)}</span></div>`;
}

/** The chart as Slack shows it, in the page's colours. */
export function chartFigure(chart: TimedChart): Html | undefined {
  const fitted = fitChart(chart);
  if (fitted.lines.length === 0) return undefined;
  return html`<figure><figcaption><b>${fitted.title}</b></figcaption>${renderSvg(fitted, FRAME)}</figure>`;
}
