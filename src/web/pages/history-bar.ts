import type { Condition } from "../../diagnosis/evaluation/condition.ts";
import { endOf } from "../../incidents/history.ts";
import type { ConditionPeriod, MaintenancePeriod, Period } from "../../incidents/incident.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { html, type Html } from "../../lib/html.ts";
import { CONDITION_TONES } from "./condition.ts";
import { briefDuration } from "./text.ts";

const HOUR = 3_600_000;
export const HISTORY_MS = 24 * HOUR;

/** The number of bars. The style sheet divides the image into the same number. */
const BARS = 48;
const HEIGHTS = { Down: 10, Degraded: 8, Maintenance: 4, Healthy: 6, Unknown: 2 } as const;
const TONES = { ...CONDITION_TONES, Maintenance: "planned" } as const;

type State = Condition | "Maintenance";

/** The worst first. */
const STATES: readonly State[] = ["Down", "Degraded", "Maintenance", "Unknown", "Healthy"];

export type HistoryPeriod = Period & { readonly condition: State };

/** Renames the time in which the cluster was Degraded, or handed over, for planned work. */
export function withMaintenance(
  conditions: readonly ConditionPeriod[],
  maintenance: readonly MaintenancePeriod[],
): readonly HistoryPeriod[] {
  return conditions.flatMap(({ condition, isHandOver, from, to }): readonly HistoryPeriod[] => {
    if (isHandOver === true) return [{ condition: "Maintenance", from, to }];
    if (condition !== "Degraded") return [{ condition, from, to }];
    const end = to ?? Infinity;
    const edges = maintenance
      .filter((period) => period.from < end && from <= endOf(period))
      .flatMap((period) => [Math.max(from, period.from), Math.min(end, endOf(period))]);
    return [from, ...edges]
      .map((start, index): HistoryPeriod => {
        return { condition: index % 2 === 0 ? condition : "Maintenance", from: start, to: edges[index] ?? end };
      })
      .filter((period) => period.from !== period.to);
  });
}

type Range = { readonly from: Timestamp; readonly to: Timestamp };

/** The last day with its axis, or fewer hours if nothing older is known. */
export function recentHistory(periods: readonly HistoryPeriod[], now: Timestamp): Html {
  const since = periods.find(({ condition }) => condition !== "Unknown")?.from ?? 0;
  const span = [HOUR, 6 * HOUR].find((each) => now - since <= each) ?? HISTORY_MS;
  const range = { from: now - span, to: now };
  return html`${historyBar(periods, range)}<div class="axis"><span>${span / HOUR}h ago</span> <span>${historySummary(periods, range)}</span> <span>now</span></div>`;
}

/** Each bar shows the worst condition of its time, by colour and by height. */
export function historyBar(periods: readonly HistoryPeriod[], range: Range): Html {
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
    return html`<rect class="${TONES[condition]}" x="${index}" y="${10 - HEIGHTS[condition]}" width="${end - index}" height="${HEIGHTS[condition]}">${title}</rect>`;
  });
  return html`<svg class="history" viewBox="0 0 ${BARS} 10" preserveAspectRatio="none" role="img" aria-label="${historySummary(periods, range)}">${rects}</svg>`;
}

/** Such as `Down 4m · Unknown 3h`. Healthy time is named only if there is room. */
export function historySummary(periods: readonly HistoryPeriod[], range: Range): string {
  return durations(periods, range)
    .filter(([condition], _index, all) => all.length <= 2 || condition !== "Healthy")
    .map(([condition, ms]) => `${condition} ${briefDuration(ms)}`.replaceAll(" ", "\u00A0"))
    .join(" · ");
}

/** The worst first. Time that no period covers is Unknown. */
function durations(periods: readonly HistoryPeriod[], range: Range): readonly (readonly [State, number])[] {
  const sums = { Down: 0, Degraded: 0, Maintenance: 0, Healthy: 0, Unknown: range.to - range.from };
  for (const { condition, from, to = range.to } of periods) {
    const overlap = Math.max(0, Math.min(to, range.to) - Math.max(from, range.from));
    sums[condition] += overlap;
    sums.Unknown -= overlap;
  }
  return STATES.filter((condition) => sums[condition] > 0).map((condition) => [condition, sums[condition]]);
}
