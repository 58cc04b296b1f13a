import type { ClusterStatusView } from "../../diagnosis/status-view.ts";
import type { AlertPeriod, IncidentDetails, TimelineEntry } from "../../incidents/incident.ts";
import { statusUpdate } from "../../incidents/status-update.ts";
import { html, type Html, type Page } from "../../lib/html.ts";
import { cleanText } from "../../runbook/formatting.ts";
import { allVotes } from "../../runs/engine/vote-expiry.ts";
import type { LoadedRun } from "../../runs/runner/ports.ts";
import { clusterLink } from "./cluster-list.ts";
import { CONDITION_TONES, conditionChip } from "./condition.ts";
import { labelledHistory } from "./history-bar.ts";
import { incidentCard } from "./incident-card.ts";
import { causeText, incidentChip, incidentDuration, incidentPath, incidentTitle } from "./incident-list.ts";
import { notesSection, type RefusedNote } from "./incident-notes.ts";
import { runSection } from "./run-list.ts";
import { briefDuration, clockTag, dateTag, logText, type Reader, type StoreReadResult } from "./text.ts";

type IncidentContent = {
  readonly incident: IncidentDetails;
  /** The cluster now; only while the incident is open. */
  readonly view: ClusterStatusView | undefined;
  readonly runs: StoreReadResult<readonly LoadedRun[]>;
  readonly refused?: RefusedNote | undefined;
};

const NOTES: Partial<Record<IncidentDetails["state"], string>> = {
  monitoring: "It seems to be over. A new problem or alert would still belong to this incident.",
  unconfirmed: "It has ended, but sealwatch did not see the cluster Healthy afterwards.",
};

export function incidentPage({ incident, view, runs, refused }: IncidentContent, reader: Reader): Page {
  const { state, cluster, alerts } = incident;
  const loaded = runs.ok ? runs.value : undefined;
  const open = loaded?.filter(({ run }) => run.status === "open");
  const body = html`<p class="eyebrow soft">${incidentChip(incident)} Incident of ${dateTag(incident.startedAt)}</p>
    <h1>${incidentTitle(incident, reader)}</h1>${state in NOTES && html`<p class="soft">${NOTES[state]}</p>`}
    ${refused && html`<p class="banner bad" role="alert">The note was not added: ${refused.why}</p>`}
    ${view && incidentCard({ view, incident: undefined, runs: open }, reader, html`Now, ${clockTag(view.at, view.at)}`)}
    ${summary(incident, loaded ?? [], reader)}
    <div class="columns"><div>${reader.mayRead && html`${notesSection(incident, reader, refused)}${shareSection(incident, reader)}`}${timeline(incident, reader)}</div>
      <div>${runSection("Runs", runs, reader)}
      <section><h2>Alerts</h2>${alerts.length === 0 ? html`<p class="soft">None.</p>` : html`<ul class="rows">${alerts.map(alertRow)}</ul>`}</section></div></div>`;
  const isLive = state === "open" || state === "monitoring";
  return {
    title: `${state}: Incident on ${cluster}`,
    body,
    isWide: true,
    ...(refused === undefined ? isLive && { live: { url: incidentPath(incident) } } : { status: 409 }),
  };
}

function summary(incident: IncidentDetails, runs: readonly LoadedRun[], reader: Reader): Html {
  const { cluster, worst, startedAt, endedAt, conditions } = incident;
  const range = { from: startedAt, to: endedAt ?? reader.now };
  const facts = {
    Cluster: clusterLink(cluster),
    "Worst state": conditionChip(worst),
    Ended: endedAt === undefined ? "" : dateTag(endedAt),
    Duration: incidentDuration(incident, reader),
    People: reader.mayRead ? [...new Set(runs.flatMap(peopleOf))].join(", ") : "",
  };
  return html`<section><dl class="facts">${Object.entries(facts).map(([label, value]) => value !== "" && html`<div><dt class="label">${label}</dt><dd>${value}</dd></div>`)}</dl>
    ${labelledHistory(conditions, range, ["start", endedAt === undefined ? "now" : "end"])}
    ${incident.cause !== undefined && html`<h2 class="label cause">Cause, from the logs</h2>${causeText(incident)}`}</section>`;
}

function peopleOf({ run }: LoadedRun): readonly string[] {
  const others = [...run.notes, ...run.gates.flatMap(allVotes)].flatMap(({ by }) => by ?? []);
  return [run.startedBy, run.assignee, ...others].map(({ name }) => name);
}

function shareSection(incident: IncidentDetails, { now }: Reader): Html {
  return html`<section><div class="head"><h2>Status update</h2><span class="soft">for application owners</span></div>
    <pre class="update">${cleanText(statusUpdate(incident, now))}</pre>
    <a class="button" href="${incidentPath(incident)}/postmortem.md">Draft the post-mortem</a></section>`;
}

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

/** The others may hold people, reasons, versions or addresses. */
const SUMMARY_KINDS: ReadonlySet<TimelineEntry["kind"]> = new Set(["condition", "restart", "leader"]);

function timeline({ timeline: entries, startedAt, conditions }: IncidentDetails, { mayRead }: Reader): Html {
  const rows = entries
    .filter(({ kind }) => mayRead || SUMMARY_KINDS.has(kind))
    .map(({ at, kind, text, runId }) => {
      const period = kind === "condition" ? conditions.find(({ from }) => from === at) : undefined;
      const label =
        runId === undefined ? KINDS[kind] : html`<a href="/runs/${encodeURIComponent(runId)}">${KINDS[kind]}</a>`;
      return html`<li class="${kind} ${period && CONDITION_TONES[period.condition]}"><p class="label">${clockTag(at, startedAt)} · ${label}</p>${logText(text)}</li>`;
    });
  return html`<section><h2>Timeline</h2><ol class="timeline">${rows}</ol></section>`;
}

function alertRow({ name, node, from, to }: AlertPeriod): Html {
  return html`<li><div class="row"><b class="grow">${cleanText(name)}</b><span class="chip ${to === undefined ? "bad" : "idle"}">${to === undefined ? "firing" : "ended"}</span></div>
    <div class="soft">${node !== undefined && `${cleanText(node)} · `}${dateTag(from)}${to !== undefined && ` · ${briefDuration(to - from)}`}</div></li>`;
}
