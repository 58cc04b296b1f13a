import { isUp } from "../../vocabulary/node-up.ts";
import type { ClusterStatusView, NodeStatusView } from "../../diagnosis/views/status-view.ts";
import { html, type Html } from "../../lib/html.ts";
import { currentNodes } from "../../runs/screen/current-nodes.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";
import type { ScreenContext } from "../../runs/screen/screen.ts";
import { currentReading } from "../../runs/screen/situation.ts";
import { clockTag } from "./text.ts";

/** The nodes with their state and lag, and those that the run is working on. Undefined without a current reading. */
export function nodesPanel(run: AnyRun, { facts, now }: ScreenContext): Html | undefined {
  const view = currentReading(run, facts, now);
  if (view === undefined || view.nodes.length === 0) return undefined;
  const { nodes, cluster, at } = view;
  const names = nodes.map(({ name }) => name);
  const current = run.status === "open" ? currentNodes(run, names) : [];
  const showsVersions = new Set(nodes.map(({ version }) => version).filter((version) => version !== "")).size > 1;
  const rows = nodes.map((node) => {
    const isCurrent = current.includes(node.name);
    const notes = [describeLag(node), showsVersions ? node.version : ""].filter((note) => note !== "");
    return html`<li class="${toneOf(node, view)}" ${isCurrent && html`aria-current="true"`}>
      <div><b>${node.name}</b> ${isCurrent && html`<span class="marker">this step</span>`}</div>
      <span class="state icon">${node.word}</span>${notes.length > 0 && html` <span class="soft">${notes.join(" · ")}</span>`}</li>`;
  });
  return html`<section id="nodes"><div class="head"><h2>Nodes of <a href="/clusters/${encodeURIComponent(cluster)}">${cluster}</a></h2><span class="end soft">${clockTag(at, now)}</span></div>
    <ul class="node-list">${rows}</ul></section>`;
}

function toneOf(node: NodeStatusView, { problems }: ClusterStatusView): string {
  if (!isUp(node)) return "bad";
  return problems.some((problem) => problem.node === node.name && problem.isMaintenance !== true) ? "warn" : "ok";
}

function describeLag({ lag }: NodeStatusView): string {
  if (lag === undefined) return "";
  if (lag === "unknown") return "lag unknown";
  return lag === 0 ? "no lag" : `${lag.toLocaleString("en-US")} ${lag === 1 ? "entry" : "entries"} behind`;
}
