import { html, type Html } from "../../lib/html.ts";
import { whyBroken, type BrokenRunbook, type RunbookFiles } from "../../runbook/broken-runbook.ts";
import type { OfferedRunbook } from "../sources.ts";
import type { Reader } from "./text.ts";

export type RunbookSearch = {
  readonly runbooks: readonly OfferedRunbook[];
  readonly files: RunbookFiles | undefined;
  readonly words: string;
  /** Set on a cluster's page. */
  readonly cluster: string | undefined;
};

/** Runbooks that do not match are only hidden, so that the page's script can search them as one types. */
export function runbookSearch({ runbooks, files, words, cluster }: RunbookSearch, { mayRead }: Reader): Html {
  const wanted = words.toLowerCase().split(/\s+/u);
  const found = runbooks.filter(({ runbook: { id, title, alerts }, replaces }) =>
    wanted.every((word) => [id, title, ...alerts, replaces].join(" ").toLowerCase().includes(word)),
  );
  return html`<section id="runbooks"><h2>Runbooks</h2>${files?.isLoaded() === false && html`<p class="soft">They are not loaded yet.</p>`}
    <form class="search" action="#runbooks" role="search"><label><span class="unseen">Search the runbooks</span><input id="runbook-search" type="search" name="q" value="${words}" placeholder="sealed, leader, an alert…" /></label><button>Search</button></form>
    <ul class="rows">${mayRead && files?.broken().map(brokenRow)}</ul>
    <details id="runbook-list" ${words !== "" && "open"}><summary id="runbook-list-summary" class="soft"><span id="runbook-count">${found.length}</span> of ${runbooks.length} runbooks</summary>
      <ul class="rows">${runbooks.map((entry) => html`<li ${!found.includes(entry) && "hidden"}>${runbookRow(entry, cluster)}</li>`)}</ul></details></section>`;
}

function brokenRow(broken: BrokenRunbook): Html {
  return html`<li><div class="row"><b>${broken.id ?? (broken.layer === undefined ? "All runbooks" : "A folder of your own runbooks")}</b><span class="chip bad">broken</span>
    <span class="grow soft">${whyBroken(broken)}</span></div></li>`;
}

function runbookRow({ runbook: { id, title, alerts }, replaces }: OfferedRunbook, cluster: string | undefined): Html {
  return html`<a href="/runbooks/${encodeURIComponent(id)}${cluster !== undefined && `?cluster=${encodeURIComponent(cluster)}`}">${title}</a>
    <div class="soft"><code>${id}</code>${alerts.length > 0 && html` for ${alerts.join(", ")}`}${replaces !== undefined && html`, replaces <code>${replaces}</code>`}</div>`;
}
