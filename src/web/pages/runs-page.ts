import { html, type Html, type Page } from "../../lib/html.ts";
import type { ListedRun } from "../../runs/runner/ports.ts";
import { runChip } from "./run-list.ts";
import { timeTag, type Reader } from "./text.ts";

/** Limit for the search, which reads every summary. */
export const SEARCHED_RUNS = 2000;

const PER_PAGE = 50;

type RunsContent = {
  /** Newest first. */
  readonly listed: readonly ListedRun[];
  /** `from` is how many of the found runs are skipped. */
  readonly search: { readonly words: string; readonly from: number };
  readonly titleOf: (runbook: string) => string;
  readonly stateOf: (run: ListedRun) => Promise<string>;
};

/** A run is found if each word appears somewhere in its row. */
export async function runsPage(
  { listed, search: { words, from }, titleOf, stateOf }: RunsContent,
  { mayRead }: Reader,
): Promise<Page> {
  const wanted = words.toLowerCase().split(/\s+/u);
  const found = listed.filter(({ id, summary: { runbook, cluster, state, startedAt, startedBy, drill } }) => {
    const facts = [
      id,
      runbook,
      titleOf(runbook),
      cluster,
      state,
      new Date(startedAt).toISOString(),
      drill ? "drill" : "",
    ];
    const text = [...facts, mayRead ? startedBy : ""].join(" ").toLowerCase();
    return wanted.every((word) => text.includes(word));
  });
  const rows = await Promise.all(
    found
      .slice(from, from + PER_PAGE)
      .map(async (run) => row(run, await stateOf(run), titleOf(run.summary.runbook), mayRead)),
  );
  const older = new URLSearchParams({ q: words, from: String(from + PER_PAGE) }).toString();
  const body = html`<h1>Runs</h1>
    <form action="/runs" role="search"><label>Search by runbook, cluster, outcome, person or date<input type="search" name="q" value="${words}" placeholder="prod failed 2026-11" /></label><button>Search</button></form>
    <section><h2>${found.length === 1 ? "1 run" : `${found.length} runs`}</h2>
      <ul class="rows">${rows}</ul>
      ${found.length > from + PER_PAGE && html`<p><a href="/runs?${older}">Older runs</a></p>`}
      ${listed.length >= SEARCHED_RUNS && html`<p class="soft">Only the newest ${SEARCHED_RUNS} runs were searched. <code>sealwatch runs --limit</code> lists more.</p>`}</section>`;
  return { title: "Runs", body };
}

function row(
  { id, summary: { drill, cluster, startedAt, startedBy } }: ListedRun,
  state: string,
  title: string,
  mayRead: boolean,
): Html {
  return html`<li><div class="row">${runChip(state)}${drill && html`<span class="chip idle">drill</span>`}<a class="grow" href="/runs/${encodeURIComponent(id)}">${title}</a>
    <span class="soft">${cluster} · ${id} · ${timeTag(startedAt)}${mayRead && ` by ${startedBy}`}</span></div></li>`;
}
