import { html, type Html } from "../../lib/html.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import { showValue } from "../../runs/engine/program.ts";
import type { FinishedRun, OpenRun } from "../../runs/engine/run.ts";
import { shownState } from "../../runs/engine/sealed-outcome.ts";
import { viewRun } from "../../runs/engine/view.ts";
import type { LoadedRun } from "../../runs/runner/ports.ts";
import { stateSentence } from "../../runs/screen/screen.ts";
import { formatRelativeTime, inline, type StoreReadResult, type Reader } from "./text.ts";

export function runSection(title: string, read: StoreReadResult<readonly LoadedRun[]>, reader: Reader): Html {
  if (!read.ok)
    return html`<section class="alarm"><h2>${title}</h2><p><b>The runs cannot be read:</b> ${read.why}</p></section>`;
  return html`<section><h2>${title}</h2>${read.value.length === 0 ? html`<p class="soft">None.</p>` : runList(read.value, reader)}</section>`;
}

export function runList(runs: readonly LoadedRun[], reader: Reader): Html {
  return html`<ul class="rows">${runs.map((loaded) => runRow(loaded, reader))}</ul>`;
}

function runRow({ run }: LoadedRun, { now }: Reader): Html {
  const view = viewRun(run);
  const standing = html`<div class="soft">${inline(formatRunText(run, stateSentence(run), view.currentStep))}${view.nextActor !== undefined && html` · next: <b>${view.nextActor}</b>`}</div>`;
  return html`<li>
    <div class="row">${runChip(shownState(run))}${run.dryRun && html`<span class="chip idle">dry run</span>`}${run.drill && html`<span class="chip idle">drill</span>`}<a class="grow" href="/runs/${encodeURIComponent(run.id)}">${view.title}</a>
      <span class="soft">${runTarget(run)} · ${run.id} · started ${formatRelativeTime(run.startedAt, now)} by ${run.startedBy.name}</span></div>
    ${standing}
  </li>`;
}

const TONES: Readonly<Record<string, string>> = {
  running: "warn",
  waiting: "bad",
  resolved: "ok",
  sealed: "warn",
  stopped: "idle",
  failed: "bad",
  aborted: "idle",
  planned: "idle",
} satisfies Record<ReturnType<typeof shownState>, string>;

/** Red means that a person has to act. */
export function runChip(state: string): Html {
  return html`<span class="chip ${TONES[state]}">${state}</span>`;
}

/** The run's cluster and its inputs that are names or text. A bare number or `false` would say nothing. */
export function runTarget(run: OpenRun | FinishedRun): string {
  const others = Object.values(run.inputs).filter(
    (value) => typeof value === "string" && value !== "" && value !== run.cluster,
  );
  return [run.cluster, ...others.map(showValue)].join(" · ");
}
