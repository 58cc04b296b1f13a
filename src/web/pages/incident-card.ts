import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import type { Incident } from "../../incidents/incident.ts";
import { html, type Html } from "../../lib/html.ts";
import { quotesAbove } from "../../vocabulary/select-quotes.ts";
import { covers } from "../../people/access/person.ts";
import { isOnRun } from "../../runs/engine/decide-join.ts";
import type { LoadedRun } from "../../runs/runner/ports.ts";
import { nextOf } from "../../runs/screen/screen.ts";
import { clusterLink, findingOf } from "./cluster-list.ts";
import { actionButton, actionText, problemDetail, visibleView } from "./cluster-panel.ts";
import { CONDITION_TONES, conditionChip } from "./condition.ts";
import { causeText, incidentPath } from "./incident-list.ts";
import { logQuotes } from "./log-quotes.ts";
import { joinForm } from "./run-forms.ts";
import { briefDuration, inline, logText, type Reader } from "./text.ts";

export type IncidentCard = {
  readonly view: ClusterStatusView;
  /** The cluster's open incident. The card does not depend on it: the store may be late or unavailable. */
  readonly incident: Incident | undefined;
  /** The open runs that work on it; undefined if they cannot be read, or the visitor may not see them. */
  readonly runs: readonly LoadedRun[] | undefined;
};

/** What is wrong now, why, who is on it, and the next step. Only the live view gives advice (P13, P15). */
export function incidentCard({ view: full, incident, runs }: IncidentCard, reader: Reader, aside?: Html): Html {
  const view = withoutAdvisories(visibleView(full, reader));
  const { cluster, condition, next } = view;
  const hasJoin = runs?.some(({ run }) => run.id === next?.run) === true;
  const link =
    incident &&
    html`<a href="${incidentPath(incident)}">Incident, open ${briefDuration(reader.now - incident.startedAt)} ›</a>`;
  return html`<section class="incident ${condition === "Healthy" ? "idle" : CONDITION_TONES[condition]}">
    <div class="head">${conditionChip(condition)}${clusterLink(cluster)}<span class="end">${aside ?? link}</span></div>
    <div class="split"><div>${finding(view, incident)}${evidence(view, incident)}
      ${runs?.length === 0 && typeof next?.run !== "string" && html`<p class="responder soft">No run is open for it.</p>`}
      ${runs?.map((run) => responder(run, reader))}</div>
      ${next && html`<div class="next">${actionText(next)}${!hasJoin && actionButton(next)}</div>`}</div></section>`;
}

/** On a Healthy cluster, advice such as "plan an upgrade" is not the incident's next step. */
function withoutAdvisories(view: ClusterStatusView): ClusterStatusView {
  return view.condition === "Healthy" ? { ...view, problems: [], next: undefined } : view;
}

function finding(view: ClusterStatusView, incident: Incident | undefined): Html {
  const { cluster, condition, firingNames = [] } = view;
  const problem = findingOf(view);
  if (problem !== undefined) return html`<h2>${inline(problem.says)}</h2><p class="soft">${problemDetail(problem)}</p>`;
  return html`<h2>${condition === "Healthy" ? `${cluster} is Healthy, but its incident is still open.` : `${cluster} is ${condition}.`}</h2>
    ${firingNames.length > 0 && html`<p>Firing: ${firingNames.join(", ")}</p>`}
    ${incident && html`<p class="soft">The incident: ${logText(incident.title)}</p>`}`;
}

function evidence({ cluster, next, logQuotes: all }: ClusterStatusView, incident: Incident | undefined): Html {
  const live = quotesAbove(next);
  return html`${live.length === 0 && incident && causeText(incident)}${logQuotes(live, all, cluster)}`;
}

function responder({ run }: LoadedRun, { now, actor }: Reader): Html | undefined {
  if (run.status !== "open") return undefined;
  const { action, who } = nextOf(run);
  const mayJoin =
    actor !== undefined && covers(actor.role, "responder") && run.startedBy.id !== actor.id && !isOnRun(run, actor);
  const path = `/runs/${encodeURIComponent(run.id)}`;
  const waits = who !== undefined && who !== run.assignee.name && `, waiting for ${who}`;
  return html`<div class="responder"><p><b>${run.assignee.name} is on it</b><br />
      <span class="soft">${run.drill ? "Drill" : "Run"}: <a href="${path}">${run.runbook.title}</a>, <span class="whole">for ${briefDuration(now - run.startedAt)}</span><br />Step: ${inline(action)}${waits}</span></p>
    ${mayJoin ? joinForm(run.id) : html`<a class="button go" href="${path}">Open run</a>`}</div>`;
}
