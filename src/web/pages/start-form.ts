import { html, type Html } from "../../lib/html.ts";
import { covers, explainDenial, type Actor } from "../../people/access/person.ts";
import { defaultText } from "../../runbook/input-value.ts";
import { DRILL_WARNING } from "../../runs/engine/drill-warning.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { startCommands, type PreparedStart } from "../prepare-start.ts";
import type { OfferedRunbook } from "../sources.ts";
import { valueField } from "./fields.ts";

export type Start = {
  readonly entry: OfferedRunbook;
  readonly prepared: PreparedStart;
  readonly clusters: readonly VaultCluster[];
  /** Undefined if the visitor is not signed in. */
  readonly actor: Actor | undefined;
  readonly signInUrl: string | undefined;
  /** Nobody can start a run, so the page offers no way to start one. */
  readonly isExporterOnly?: boolean | undefined;
  readonly slackCommand?: string | undefined;
  readonly slackUrl: string | undefined;
  /** The run that already does this work, and whether the person was about to start a drill. */
  readonly open?: OpenRun | undefined;
  readonly drill?: boolean;
  /** Why the form was refused, if this page is the response to one. */
  readonly refusal: string | undefined;
};

/** Begins the name of an input's field, so that no input can be mistaken for one of the form's own fields. */
export const INPUT_FIELD = "input.";

export function startSection(start: Start): Html {
  if (start.isExporterOnly === true) return html``;
  const {
    entry: { runbook },
    prepared,
    actor,
    signInUrl,
    slackUrl,
    refusal,
  } = start;
  const { slack, terminal } = startCommands(runbook, prepared.inputs, start.slackCommand);
  const problems = refusal === undefined ? prepared.problems : [];
  const hasForm = actor !== undefined && covers(actor.role, "viewer");
  const commands = html`<p>In Slack${slackUrl !== undefined && html` (<a href="${slackUrl}" rel="noreferrer">Open in Slack</a>)`}:</p><pre>${slack}</pre><p>In a terminal:</p><pre>${terminal}</pre>
    ${prepared.missing.length > 0 && html`<p class="soft">Fill in ${prepared.missing.map((name) => `<${name}>`).join(" and ")} first.</p>`}`;
  return html`<section id="start" ${problems.length > 0 && html`class="alarm"`}><h2 ${hasForm && html`class="unseen"`}>Start it</h2>
    ${problems.map((problem) => html`<p><b>The link is wrong:</b> ${problem}.</p>`)}
    ${signInUrl !== undefined && html`<p><a class="button go" href="${signInUrl}">Sign in to start here</a></p>`}
    ${hasForm ? startForm(start, actor, commands) : html`${commands}<details class="choice"><summary>Inputs</summary><dl>${Object.keys(runbook.inputs).map((name) => inputRow(start, name))}</dl></details>`}
  </section>`;
}

/** Only missing inputs are asked for above Start. What a link has set is named there, so that nothing starts unseen. */
function startForm(
  { entry: { runbook, digest }, prepared, clusters, open, drill }: Start,
  actor: Actor,
  commands: Html,
): Html {
  const nodes = (prepared.cluster === undefined ? clusters : [prepared.cluster]).flatMap((cluster) =>
    cluster.nodes.map(({ name }) => name),
  );
  const known = { clusters: clusters.map(({ name }) => name), nodes: [...new Set(nodes)] };
  const fields = Object.entries(runbook.inputs).map(([name, input]) => {
    const only = input.type === "cluster" && clusters.length === 1 ? known.clusters[0] : undefined;
    const value = Object.hasOwn(prepared.inputs, name) ? prepared.inputs[name] : only;
    const rendered = valueField(input, {
      ...known,
      id: `input-${name}`,
      name: INPUT_FIELD + name,
      label: input.title ?? name,
      help: input.description,
      value,
    });
    const isTarget = input.type === "cluster" || input.type === "node";
    return {
      name: input.title ?? name,
      value,
      rendered,
      isNamed: value !== undefined && (isTarget || value !== defaultText(input)),
    };
  });
  const named = fields
    .filter(({ isNamed }) => isNamed)
    .map(({ name, value }, index) => html`${index > 0 && " · "}${name} <b>${value}</b>`);
  const why = explainDenial(actor, { verb: "start runs", role: "responder" });
  return html`<form method="post" action="/runbooks/${encodeURIComponent(runbook.id)}">
    <input type="hidden" name="digest" value="${digest}" /><p>${named}</p>${fields.map(({ value, rendered }) => value === undefined && rendered)}
    ${why === undefined && startButton(open, drill)}<button name="how" value="dry">Dry run</button>
    <p class="soft">${why === undefined ? "Every change waits for an approval. A dry run only reads and plans." : `${why}.`}</p>
    <details class="choice"><summary>More options</summary>${fields.map(({ value, rendered }) => value !== undefined && rendered)}
      ${why === undefined && html`<p>${DRILL_WARNING}</p><button name="how" value="drill">Drill</button>`}${commands}</details></form>`;
}

function startButton(open: OpenRun | undefined, drill = false): Html {
  if (open === undefined) return html`<button class="go" name="how" value="run">Start here</button>`;
  return html`<input type="hidden" name="besides" value="${open.id}" /><button name="how" value="${drill ? "drill" : "run"}">Start another${drill && " drill"}</button>`;
}

function inputRow({ entry: { runbook }, prepared: { inputs } }: Start, name: string): Html {
  const value = Object.hasOwn(inputs, name) ? inputs[name] : undefined;
  const description = runbook.inputs[name]?.description;
  return html`<dt>${name}</dt><dd>${value === undefined || value === "" ? html`<span class="soft">not given</span>` : html`<b>${value}</b>`}
    ${description !== undefined && html`<span class="soft">${description}</span>`}</dd>`;
}
