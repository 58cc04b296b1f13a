import type { Condition } from "../../diagnosis/evaluation/condition.ts";
import type { ConditionPeriod } from "../../incidents/incident.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { html, type Html } from "../../lib/html.ts";
import { CONDITION_TONES, WORST_FIRST } from "./condition.ts";
import { briefDuration } from "./text.ts";

const HOUR = 3_600_000;
export const HISTORY_MS = 24 * HOUR;

/** The number of bars. The style sheet divides the image into the same number. */
const BARS = 48;
const HEIGHTS = { Down: 10, Degraded: 8, Healthy: 6, Unknown: 2 } as const;

type Range = { readonly from: Timestamp; readonly to: Timestamp };

/** The last day with its axis, or fewer hours if nothing older is known. */
export function recentHistory(periods: readonly ConditionPeriod[], now: Timestamp): Html {
  const since = periods.find(({ condition }) => condition !== "Unknown")?.from ?? 0;
  const span = [HOUR, 6 * HOUR].find((each) => now - since <= each) ?? HISTORY_MS;
  const range = { from: now - span, to: now };
  return html`${historyBar(periods, range)}<div class="axis"><span>${span / HOUR}h ago</span> <span>${historySummary(periods, range)}</span> <span>now</span></div>`;
}

/** Each bar shows the worst condition of its time, by colour and by height. */
export function historyBar(periods: readonly ConditionPeriod[], range: Range): Html {
  const edge = (index: number): Timestamp => Math.round(range.from + ((range.to - range.from) * index) / BARS);
  const bars = Array.from(
    { length: BARS },
    (_, index) => durations(periods, { from: edge(index), to: edge(index + 1) })[0]?.[0] ?? "Unknown",
  );
  const rects = bars.map((condition, index) => {
    if (condition === bars[index - 1]) return undefined;
    const end = [...bars, undefined].findIndex((other, at) => at > index && other !== condition);
    const times = [index, end].map((at) => new Date(edge(at)).toISOString().slice(11, 16)).join(" and ");
    const title = condition !== "Healthy" && html`<title>${condition} between ${times} UTC</title>`;
    return html`<rect class="${CONDITION_TONES[condition]}" x="${index}" y="${10 - HEIGHTS[condition]}" width="${end - index}" height="${HEIGHTS[condition]}">${title}</rect>`;
  });
  return html`<svg class="history" viewBox="0 0 ${BARS} 10" preserveAspectRatio="none" role="img" aria-label="${historySummary(periods, range)}">${rects}</svg>`;
}

/** Such as `Down 4m · Unknown 3h`. Healthy time is named only if there is room. */
export function historySummary(periods: readonly ConditionPeriod[], range: Range): string {
  return durations(periods, range)
    .filter(([condition], _index, all) => all.length <= 2 || condition !== "Healthy")
    .map(([condition, ms]) => `${condition} ${briefDuration(ms)}`.replaceAll(" ", "\u00A0"))
    .join(" · ");
}

/** The worst first. Time that no period covers is Unknown. */
function durations(periods: readonly ConditionPeriod[], range: Range): readonly (readonly [Condition, number])[] {
  const sums = { Down: 0, Degraded: 0, Healthy: 0, Unknown: range.to - range.from };
  for (const { condition, from, to = range.to } of periods) {
    const overlap = Math.max(0, Math.min(to, range.to) - Math.max(from, range.from));
    sums[condition] += overlap;
    sums.Unknown -= overlap;
  }
  return WORST_FIRST.filter((condition) => sums[condition] > 0).map((condition) => [condition, sums[condition]]);
}
