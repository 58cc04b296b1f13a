import type { FiringAlert } from "../../alerting/firing-alerts.ts";
import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { html, type Html } from "../../lib/html.ts";
import { CONDITION_TONES, worstFirst } from "./condition.ts";
import { clockTag } from "./text.ts";

type ClusterState = Pick<ClusterStatusView, "cluster" | "condition" | "serves" | "at">;

/** One sentence for all clusters, chosen by the worst condition. The time shown is that of the oldest reading. */
export function headline(
  clusters: readonly ClusterState[],
  alerts: readonly Pick<FiringAlert, "severity">[],
  now: Timestamp,
): Html {
  const groups = [...Map.groupBy(clusters.toSorted(worstFirst), ({ condition }) => condition)];
  const [condition, worst] = groups[0] ?? ["Unknown", []];
  const counts = groups.length > 1 && groups.map(([name, { length }]) => `${length}\u00A0${name} · `);
  const firing = alerts.length;
  const isPaging = condition === "Healthy" && alerts.some(({ severity }) => severity === "critical");
  return html`<div class="hero ${CONDITION_TONES[isPaging ? "Degraded" : condition]}"><i></i><div><h1>${sentence(worst)}${isPaging && ", but a critical alert fires"}</h1>
    <p class="soft">${counts}${firing > 0 && html`<a class="whole" href="#alerts">${firing} firing ${firing === 1 ? "alert" : "alerts"}</a> · `}<span class="whole">As of ${clockTag(Math.min(now, ...clusters.map(({ at }) => at)), now)}</span></p></div></div>`;
}

function sentence(worst: readonly ClusterState[]): string {
  const [first] = worst;
  if (first === undefined) return "No cluster is watched";
  const [subject, verb] = worst.length === 1 ? [first.cluster, "is"] : [`${worst.length} clusters`, "are"];
  if (first.condition === "Healthy" && worst.length > 1)
    return `${worst.length === 2 ? "Both clusters" : `All ${subject}`} are Healthy`;
  if (first.condition !== "Unknown") return `${subject} ${verb} ${first.condition}`;
  return worst.every(({ serves }) => serves)
    ? `${subject} ${verb} up, but not fully checked`
    : `The state of ${subject} is Unknown`;
}
