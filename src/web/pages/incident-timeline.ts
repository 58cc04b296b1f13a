import type { IncidentDetails, TimelineEntry } from "../../incidents/incident.ts";
import { html, type Html } from "../../lib/html.ts";
import { CONDITION_TONES } from "./condition.ts";
import { dayOf, type Mark } from "./lanes.ts";
import { logText } from "./text.ts";

/** `id` is the HTML id of the entry's row. */
export type ShownEntry = TimelineEntry & { readonly id: string };

const KINDS: Readonly<Record<TimelineEntry["kind"], string>> = {
  restart: "Restart",
  leader: "Leader",
  version: "Version",
  log: "Log",
  write: "Audit log",
  condition: "State",
  problem: "Problem",
  alert: "Alert",
  run: "Run",
  decision: "Decision",
  note: "Note",
};

const CHANGES: ReadonlySet<TimelineEntry["kind"]> = new Set(["restart", "leader", "version", "write"]);

export function shownEntries({ timeline }: IncidentDetails): readonly ShownEntry[] {
  return timeline.map((entry, index) => ({ ...entry, id: `entry-${index + 1}` }));
}

/** The same shape stands for an entry in the lanes and in the timeline. */
export function markOf({ kind, by, isWork }: TimelineEntry): Mark["shape"] | undefined {
  if (by !== undefined) return "person";
  return CHANGES.has(kind) || isWork === true ? "change" : undefined;
}

export function timelineSection({ conditions, course }: IncidentDetails, entries: readonly ShownEntry[]): Html {
  const row = (entry: ShownEntry): Html => {
    const { id, at, kind, text, runId } = entry;
    const period =
      kind === "condition" ? [...conditions, ...course.conditions].find(({ from }) => from === at) : undefined;
    const label =
      runId === undefined ? KINDS[kind] : html`<a href="/runs/${encodeURIComponent(runId)}">${KINDS[kind]}</a>`;
    const iso = new Date(at).toISOString();
    return html`<li id="${id}" class="${period === undefined ? markOf(entry) : `condition ${CONDITION_TONES[period.condition]}`}"><time datetime="${iso}">${iso.slice(11, 19)}</time> <span>${label}</span> <p>${logText(text)}</p></li>`;
  };
  const days = [...Map.groupBy(entries, ({ at }) => dayOf(at))];
  return html`<section class="timeline"><h2>Timeline</h2>${days.map(([day, own]) => html`<h3 class="label">${day}, UTC</h3><ol>${withFoldedWrites(own, row)}</ol>`)}</section>`;
}

const MAX_WRITES = 3;

/** Of many consecutive writes, only the last are shown unfolded, because they are the closest to what followed. */
function withFoldedWrites(entries: readonly ShownEntry[], row: (entry: ShownEntry) => Html): readonly Html[] {
  const groups: ShownEntry[][] = [];
  for (const entry of entries) {
    const last = groups.at(-1);
    if (entry.kind === "write" && last?.[0]?.kind === "write") last.push(entry);
    else groups.push([entry]);
  }
  return groups.map((group) => {
    const folded = group.slice(0, -MAX_WRITES);
    if (folded.length < 2) return html`${group.map(row)}`;
    return html`<li class="change"><details id="before-${folded[0]?.id}"><summary>${folded.length} earlier entries of the audit log</summary><ol>${folded.map(row)}</ol></details></li>${group.slice(-MAX_WRITES).map(row)}`;
  });
}
