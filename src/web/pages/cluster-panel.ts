import type { ToldCluster, ToldNode, ToldProblem } from "../../diagnosis/told-cluster.ts";
import { html, type Html } from "../../lib/html.ts";
import type { Measures } from "../sources.ts";
import { measuresPanel } from "./measures.ts";
import { clockTag, inline, type Reader } from "./text.ts";

export type ShownCluster = { readonly told: ToldCluster; readonly measures: Measures | undefined };

/** `marked` is the node to highlight. */
export function clusterPanel({ told, measures }: ShownCluster, reader: Reader, marked?: string): Html {
  const shown = reader.mayRead ? told : summaryOf(told);
  const { cluster, problems, doNot, gaps, unknown, nodes, at, upgrade, notChecked = "" } = shown;
  const alerts = shown.firingNames ?? [];
  return html`<p>${stateChip(told)}</p>
    ${upgrade !== undefined && html`<p><b>${upgrade}</b></p>`}
    ${problems.map((problem) => problemText(problem, cluster))}
    ${doNot.map((line) => html`<p>${inline(line)}</p>`)}
    ${alerts.length > 0 && html`<p><b>Firing:</b> ${alerts.join(", ")}</p>`}
    <ul class="rows">${nodes.map((node) => nodeRow(node, node.name === marked))}</ul>
    ${gaps !== undefined && html`<details class="soft"><summary>${inline(gaps)}</summary>${[...unknown, notChecked].map((line) => html`<p>${inline(line)}</p>`)}</details>`}
    <p class="soft">As of ${clockTag(at, at)}.</p>
    ${measures !== undefined && measuresPanel(measures, reader)}`;
}

const TONES = { Healthy: "ok", Degraded: "warn", Down: "bad", Unknown: "idle" } as const;

export function stateChip({ condition, state }: ToldCluster): Html {
  return html`<span class="chip ${TONES[condition]}">${condition}</span>${state.slice(condition.length)}`;
}

/** Without addresses, versions and error messages. Most warnings are left out: they may name a version with a known hole. */
export function summaryOf(told: ToldCluster): ToldCluster {
  return {
    ...told,
    problems: told.problems
      .filter(({ severity, runbook }) => severity === "critical" || runbook === "sealed-node")
      .map((problem) => ({ ...problem, ...problem.general, detail: undefined })),
    upgrade: told.upgrade && "Upgrade in progress.",
    firingNames: [],
    notChecked: "",
    gaps: told.unknown.length === 0 ? undefined : "Some problems could not be checked.",
    unknown: ["Sign in to see which."],
    nodes: told.nodes.map((node) => ({ ...node, address: "", version: "", detail: "" })),
  };
}

export function runbookLink({ node, runbook }: ToldProblem, cluster: string): Html | false {
  const query = new URLSearchParams({ cluster, ...(node === undefined ? {} : { node }) }).toString();
  return runbook !== undefined && html` <a href="/runbooks/${encodeURIComponent(runbook)}?${query}">Runbook</a>`;
}

function problemText(problem: ToldProblem, cluster: string): Html {
  const { says, detail, age, helps } = problem;
  const link = runbookLink(problem, cluster);
  return html`<p><b>${inline(says)}</b> <span class="soft">${detail !== undefined && html`${inline(detail)}, `}${age}</span><br />${inline(helps)}${link}</p>`;
}

function nodeRow({ name, address, state, word, detail, version }: ToldNode, marked: boolean): Html {
  const tone = state === "active" || state === "standby" ? "ok" : "bad";
  return html`<li ${marked && html`class="now"`}>
    <div class="row"><b>${name}</b><span class="chip ${tone}">${word}</span>
      <span class="grow soft">${inline(detail)}</span>
      <span class="soft">${address}${version !== "" && ` · ${version}`}</span></div>
  </li>`;
}
