import type { ToldCluster } from "../../diagnosis/told-cluster.ts";
import { html, type Html } from "../../lib/html.ts";
import { cleanText, formatWritten } from "../../runbook/formatting.ts";
import { flatten, type Flow, type FlowStep } from "../../runs/engine/flow.ts";
import type { Start } from "./start-form.ts";
import { inline, prose } from "./text.ts";

const MOST_STEPS = 5;
const MOST_WORDS = 90;

/** The remedies that the diagnosis can forbid, as a text asks for them. */
const REMEDIES = [/(?<!auto-)\bunseal\b/iu, /\brestart\b/iu, /\bremove\b/iu, /step.down/iu, /HUP\b/u, /peers[.]json/u];

/** Whatever brings a node back with the data that it has. */
const START = /\b(?:re)?start (?!the runbook)|\bbring .*\bback\b|(?<!auto-)\bunseal\b/iu;

type Line = { readonly text: string; readonly drawn: Html };

/** The runbook's `byHand`, or else an outline of its steps. It is withheld if it asks for what `doNot` forbids. */
export function shortProcedure(
  start: Start,
  flow: Flow,
  { doNot, hasOldData }: Pick<ToldCluster, "doNot" | "hasOldData">,
): Html {
  const { byHand } = start.entry.runbook;
  const all = byHand?.map((line) => written(line, start)) ?? outline(flow);
  let words = 0;
  const shown = byHand
    ? all
    : all.slice(0, MOST_STEPS).filter(({ text }) => (words += text.split(/\s+/u).length) <= MOST_WORDS);
  const forbidden = REMEDIES.filter((remedy) => doNot.some((line) => remedy.test(line.split(": ")[0] ?? "")));
  const asked = shown.map(({ text }) => text.replaceAll(/\bDo not .*?(?:[.] |$)/gu, "")).join("\n");
  if (forbidden.some((remedy) => remedy.test(asked)) || (hasOldData === true && START.test(asked)))
    return html`<section><h2>By hand</h2><p>The usual procedure is not safe now. Follow the advice above.</p></section>`;
  return html`<section><h2>${byHand ? "By hand" : "In short"}</h2><ol>${shown.map(({ drawn }) => html`<li>${drawn}</li>`)}</ol>
    ${all.length > shown.length && html`<p class="soft">And ${all.length - shown.length} more under "All steps".</p>`}</section>`;
}

/** A link's values end up in commands, so only plain names and addresses are filled in. */
function written(line: string, { entry: { runbook }, prepared: { inputs, cluster } }: Start): Line {
  const node = cluster?.nodes.find(({ name }) =>
    Object.entries(runbook.inputs).some(([input, { type }]) => type === "node" && inputs[input] === name),
  );
  const values = new Map(Object.entries({ address: node?.address, ...inputs }));
  const text = line.replaceAll(/<(\w+)>/gu, (placeholder, name: string) => {
    const value = values.get(name) ?? "";
    return /^\w[\w.+/-]*$/u.test(value) || value === node?.address ? value : placeholder;
  });
  return { text, drawn: prose(formatWritten(text)) };
}

/** What people and actions do; for a runbook that only reads, its checks. */
function outline({ steps }: Flow): readonly Line[] {
  const all = flatten(steps);
  const conditional = new Set(flatten(all.filter(({ onlyIf }) => onlyIf !== undefined)));
  const work = all.filter(({ kind }) => kind === "manual" || kind === "do");
  return (work.length > 0 ? work : steps).map((step) => outlined(step, conditional.has(step)));
}

/** A command is never shown without its condition, and conditions are too long for this list. */
function outlined({ title, texts }: FlowStep, isConditional: boolean): Line {
  const parts = texts.filter(({ isCommand }) => isCommand).flatMap((each) => each.parts);
  const commands = isConditional || parts.some(({ when }) => when !== undefined) ? [] : parts.map(({ text }) => text);
  const name = `${isConditional ? "Only in some cases: " : ""}${title}`;
  return {
    text: [name, ...commands].join("\n"),
    drawn: html`${inline(name)}${commands.map((command) => html`<pre class="preview">${cleanText(command)}</pre>`)}`,
  };
}
