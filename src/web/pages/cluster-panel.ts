import { adviceAction, type NextAction } from "../../diagnosis/next-action.ts";
import {
  leadProblem,
  type ClusterStatusView,
  type NodeStatusView,
  type ProblemView,
} from "../../diagnosis/status-view.ts";
import { html, type Html } from "../../lib/html.ts";
import type { Measures } from "../sources.ts";
import { changesLink } from "./changes-page.ts";
import { logQuotes } from "./log-quotes.ts";
import { measuresPanel } from "./measures.ts";
import { clockTag, inline, type Reader } from "./text.ts";

export type ClusterPanelData = { readonly view: ClusterStatusView; readonly measures: Measures | undefined };

/** `marked` is the node to highlight. */
export function clusterPanel({ view, measures }: ClusterPanelData, reader: Reader, marked?: string): Html {
  const shown = reader.mayRead ? view : summaryOf(view);
  const { cluster, problems, next, doNot, gaps, unknown, nodes, at, upgrade, notChecked = "" } = shown;
  const lead = leadProblem(shown);
  const alerts = shown.firingNames ?? [];
  return html`<p>${stateChip(view)}</p>
    ${upgrade !== undefined && html`<p><b>${upgrade}</b></p>`}
    ${lead && problemText(lead, cluster)}
    ${logQuotes(next?.logQuotes, shown.logQuotes)}${next && html`${actionText(next)}${actionButton(next)}`}${changesLink(shown)}
    ${problems.map((problem) => problem !== lead && problemText(problem, cluster))}
    ${doNot.some((line) => line !== next?.warning) && html`<details class="soft"><summary>What not to do, and why</summary>${doNot.map((line) => html`<p>${inline(line)}</p>`)}</details>`}
    ${alerts.length > 0 && html`<p><b>Firing:</b> ${alerts.join(", ")}</p>`}
    <ul class="rows">${nodes.map((node) => nodeRow(node, node.name === marked))}</ul>
    ${gaps !== undefined && html`<details class="soft"><summary>${inline(gaps)}</summary>${[...unknown, notChecked].map((line) => html`<p>${inline(line)}</p>`)}</details>`}
    <p class="soft">As of ${clockTag(at, at)}.</p>
    ${measures !== undefined && measuresPanel(measures, reader)}`;
}

const TONES = { Healthy: "ok", Degraded: "warn", Down: "bad", Unknown: "idle" } as const;

export function stateChip({ condition, state }: ClusterStatusView): Html {
  return html`<span class="chip ${TONES[condition]}">${condition}</span>${state.slice(condition.length)}`;
}

/**
 * Without addresses, versions and error messages. Most warnings are left out: they may name a version with a known
 * vulnerability.
 */
export function summaryOf(view: ClusterStatusView): ClusterStatusView {
  const problems = view.problems
    .filter(({ severity, runbook }) => severity === "critical" || runbook === "sealed-node")
    .map((problem) => ({ ...problem, ...problem.general, detail: undefined }));
  return {
    ...view,
    problems,
    next: publicAction({ ...view, problems }),
    upgrade: view.upgrade && "Upgrade in progress.",
    firingNames: [],
    notChecked: "",
    gaps: view.unknown.length === 0 ? undefined : "Some problems could not be checked.",
    unknown: ["Sign in to see which."],
    nodes: view.nodes.map((node) => ({ ...node, address: "", version: "", detail: "" })),
  };
}

/** Without commands, people and the progress of a run, and only for a problem that is shown. */
function publicAction(view: ClusterStatusView): NextAction | undefined {
  const { next, problems } = view;
  const first = leadProblem(view);
  if (next === undefined || first === undefined) return undefined;
  const { step, run, runbook } = next;
  const title = run === null ? next.title : "Follow the open run.";
  const advice = problems.find(({ name }) => name === next.problem)?.helps ?? (title ? "" : "Sign in to see it.");
  return { ...adviceAction(view, first), step, title, advice, run, runbook };
}

export function actionText({ title, advice, where, command, warning }: NextAction): Html {
  return html`<p><b>Next: ${title}</b> ${inline(advice)}</p>${command !== "" && html`<p>${where}</p><pre>${command}</pre>`}
    ${warning !== "" && html`<p>${inline(warning)}</p>`}`;
}

export function actionButton({ run, runbook }: NextAction): Html | false {
  if (run !== null)
    return html`<p><a class="button go" href="/runs/${encodeURIComponent(run)}">Go to the open run</a></p>`;
  const query = new URLSearchParams(runbook?.inputs).toString();
  return (
    runbook !== null &&
    html`<p><a class="button go" href="/runbooks/${encodeURIComponent(runbook.id)}?${query}">Open the runbook</a></p>`
  );
}

function runbookLink({ name, node, mount, runbook }: ProblemView, cluster: string): Html | false {
  const failure = mount !== undefined && runbook === "clients-failing" && { mount, alert: name };
  const query = new URLSearchParams({ cluster, ...(node === undefined ? {} : { node }), ...failure }).toString();
  return runbook !== undefined && html` <a href="/runbooks/${encodeURIComponent(runbook)}?${query}">Runbook</a>`;
}

function problemText(problem: ProblemView, cluster: string): Html {
  const { says, detail, age, helps } = problem;
  const advice = problem.isCovered !== true && html`<br />${inline(helps)}${runbookLink(problem, cluster)}`;
  return html`<p><b>${inline(says)}</b> <span class="soft">${detail !== undefined && html`${inline(detail)}, `}${age}</span>${advice}</p>`;
}

function nodeRow({ name, address, state, word, detail, version }: NodeStatusView, marked: boolean): Html {
  const tone = state === "active" || state === "standby" ? "ok" : "bad";
  return html`<li ${marked && html`class="now"`}>
    <div class="row"><b>${name}</b><span class="chip ${tone}">${word}</span>
      <span class="grow soft">${inline(detail)}</span>
      <span class="soft">${address}${version !== "" && ` · ${version}`}</span></div>
  </li>`;
}
