import type { FiringAlert } from "../../alerting/firing-alerts.ts";
import type { SkippedConfigPart } from "../../lib/finding.ts";
import { html, type Html, type Page } from "../../lib/html.ts";
import { whyBroken, type BrokenRunbook, type RunbookFiles } from "../../runbook/broken-runbook.ts";
import type { LoadedRun } from "../../runs/runner/ports.ts";
import type { OfferedRunbook } from "../sources.ts";
import { clusterPanel, type ClusterPanelData } from "./cluster-panel.ts";
import { runSection } from "./run-list.ts";
import { formatRelativeTime, inline, type StoreReadResult, type Reader } from "./text.ts";

type IndexContent = {
  readonly clusters: readonly ClusterPanelData[];
  /** Undefined if Alertmanager does not notify sealwatch. */
  readonly alerts: StoreReadResult<readonly FiringAlert[]> | undefined;
  readonly open: StoreReadResult<readonly LoadedRun[]>;
  readonly finished: StoreReadResult<readonly LoadedRun[]>;
  readonly runbooks: readonly OfferedRunbook[];
  readonly files?: RunbookFiles | undefined;
  readonly leftOut: readonly SkippedConfigPart[];
  /** One sentence for each subsystem of sealwatch that does not work. */
  readonly errors: readonly string[];
};

/** For a wall display and for the on-call person's first glance, so unhealthy clusters come first. */
export function indexPage(content: IndexContent, reader: Reader): Page {
  const { alerts, open, finished, runbooks, files, leftOut, errors } = content;
  const clusters = content.clusters.toSorted((left, right) => Number(left.view.serves) - Number(right.view.serves));
  const unhealthy = clusters.filter(({ view }) => !view.serves).map(({ view }) => `${view.condition}: ${view.cluster}`);
  const own = reader.mayRead
    ? html`${errors.length > 0 && errorSection(errors)}${leftOut.map(leftOutSection)}`
    : errors.length + leftOut.length > 0 &&
      errorSection(["A part of it does not work, so this page may be incomplete."]);
  const body = html`<h1>Overview</h1>
    ${own}
    <div class="wall">${alertSection(alerts, reader)}${runSection("Open runs", open, reader)}</div>
    <div class="wall">${clusters.map((shown) => html`<section ${!shown.view.serves && html`class="alarm"`}><h2>Cluster ${shown.view.cluster}</h2>${clusterPanel(shown, reader)}</section>`)}</div>
    <div class="wall"><section><h2>Runbooks</h2>${files?.isLoaded() === false && html`<p class="soft">They are not loaded yet.</p>`}
      <ul class="rows">${reader.mayRead && (files?.broken() ?? []).map(brokenRow)}${runbooks.map(runbookRow)}</ul></section>
    ${runSection("Finished runs", finished, reader)}</div>`;
  const title = unhealthy.length === 0 ? "Overview" : unhealthy.join(", ");
  return { title, body, isWide: true, live: { url: "/" } };
}

/** A flood of alerts must not push the clusters out of sight. */
const MAX_ALERTS = 12;

function alertSection(alerts: IndexContent["alerts"], reader: Reader): Html {
  const section = (body: Html): Html => html`<section><h2>Firing alerts</h2>${body}</section>`;
  if (alerts === undefined)
    return section(html`<p class="soft">Not known: Alertmanager does not notify sealwatch.</p>`);
  if (!alerts.ok) return section(html`<p><b>The alerts cannot be read:</b> ${alerts.why}</p>`);
  const { length } = alerts.value;
  if (length === 0) return section(html`<p class="soft">Alertmanager has reported none.</p>`);
  return section(html`<ul class="rows">${alerts.value.slice(0, MAX_ALERTS).map((alert) => alertRow(alert, reader))}</ul>
    ${length > MAX_ALERTS && html`<p><b>And ${length - MAX_ALERTS} more.</b></p>`}`);
}

function alertRow(alert: FiringAlert, { now, mayRead }: Reader): Html {
  const { name, severity = "firing", cluster, node, summary, since, mayHaveEnded, answer } = alert;
  const query = new URLSearchParams(
    mayRead ? answer?.inputs : { ...(cluster && { cluster }), ...(node && { node }) },
  ).toString();
  const title =
    answer === undefined
      ? html`<b>${name}</b>`
      : html`<a href="/runbooks/${encodeURIComponent(answer.runbook)}?${query}">${name}</a>`;
  return html`<li><div class="row"><span class="chip ${severity === "critical" ? "bad" : "warn"}">${severity}</span><span class="grow">${title}</span>
    <span class="soft">${[cluster, node, `began ${formatRelativeTime(since, now)}`].filter((part) => part !== undefined).join(" · ")}</span></div>
    ${mayHaveEnded && html`<div class="soft">It was silenced, so it may have ended without a notification.</div>`}
    ${mayRead && summary !== undefined && html`<div class="soft">${inline(summary)}</div>`}</li>`;
}

function errorSection(errors: readonly string[]): Html {
  return html`<section class="alarm"><h2>sealwatch itself</h2><ul>${errors.map((error) => html`<li>${error}</li>`)}</ul></section>`;
}

function leftOutSection({ part, cluster, findings }: SkippedConfigPart): Html {
  const title = part.replace(/^./u, (letter) => letter.toUpperCase());
  return html`<section class="alarm"><h2>${title}</h2>
    ${findings.map(({ line, message }) => html`<p><b>${cluster === undefined ? "Left out" : "Not watched"}:</b> line ${line}: ${message}</p>`)}</section>`;
}

function brokenRow(broken: BrokenRunbook): Html {
  return html`<li><div class="row"><b>${broken.id ?? (broken.layer === undefined ? "All runbooks" : "A folder of your own runbooks")}</b><span class="chip bad">broken</span>
    <span class="grow soft">${whyBroken(broken)}</span></div></li>`;
}

function runbookRow({ runbook: { id, title, alerts }, replaces }: OfferedRunbook): Html {
  return html`<li><div class="row"><a class="grow" href="/runbooks/${encodeURIComponent(id)}">${title}</a>
    <span class="soft"><code>${id}</code>${alerts.length > 0 && html` for ${alerts.join(", ")}`}${replaces !== undefined && html`, replaces <code>${replaces}</code>`}</span></div></li>`;
}
