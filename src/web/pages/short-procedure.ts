import { appliesTo, tailor, type ClusterSetup } from "../../vocabulary/cluster-setup.ts";
import { html, type Html } from "../../lib/html.ts";
import { REMEDIES, type ForbiddableRemedy } from "../../vocabulary/remedy.ts";
import { isExplicit } from "../../runbook/assembly/marks.ts";
import { cleanText, formatWritten } from "../../runbook/formatting.ts";
import type { Step } from "../../runbook/schema.ts";
import { ownSteps, stepAtPath } from "../../runbook/steps.ts";
import { inferRemedies, inferTemplateRemedies } from "../../runbook/infer-remedies.ts";
import { flatten, type Flow, type FlowStep } from "../../runs/engine/flow-model.ts";
import type { Start } from "./start-form.ts";
import { inline, prose } from "./text.ts";

const MAX_STEPS = 5;
const MAX_WORDS = 90;

type Line = { readonly text: string; readonly rendered: Html; readonly remedies: readonly ForbiddableRemedy[] };

/** The runbook's `byHand`, or else an outline of its steps. It is withheld if it asks for a forbidden remedy. */
export function shortProcedure(
  start: Start,
  flow: Flow,
  forbidden: readonly ForbiddableRemedy[],
  setup: ClusterSetup = {},
): Html {
  const byHand = start.entry.runbook.byHand?.filter((line) => typeof line === "string" || appliesTo(setup, line.only));
  if (byHand?.length === 0) return html`<p>This procedure does not apply to this cluster.</p>`;
  const all =
    byHand?.map((line): Line =>
      typeof line === "string"
        ? { ...written(tailor(line, setup), start), remedies: inferRemedies(line) }
        : { ...written(tailor(line.say, setup), start), remedies: [line.remedy ?? []].flat() },
    ) ?? outline(flow, start);
  let words = 0;
  const shown = byHand
    ? all
    : all.slice(0, MAX_STEPS).filter(({ text }) => (words += text.split(/\s+/u).length) <= MAX_WORDS);
  if (shown.some(({ remedies }) => remedies.some((remedy) => forbidden.includes(remedy))))
    return html`<section><h2>By hand</h2><p>The usual procedure is not safe now. Follow the advice above.</p></section>`;
  return html`<section><h2>${byHand ? "By hand" : "In short"}</h2><ol>${shown.map(({ rendered }) => html`<li>${rendered}</li>`)}</ol>
    ${all.length > shown.length && html`<p class="soft">And ${all.length - shown.length} more under "The whole procedure".</p>`}</section>`;
}

/** Values from the page's URL end up in commands, so only plain names and addresses are filled in. */
function written(line: string, { entry: { runbook }, prepared: { inputs, cluster } }: Start): Omit<Line, "remedies"> {
  const node = cluster?.nodes.find(({ name }) =>
    Object.entries(runbook.inputs).some(([input, { type }]) => type === "node" && inputs[input] === name),
  );
  const values = new Map(Object.entries({ address: node?.address, ...inputs }));
  const text = line.replaceAll(/<(\w+)>/gu, (placeholder, name: string) => {
    const value = values.get(name) ?? "";
    return /^\w[\w.+/-]*$/u.test(value) || value === node?.address ? value : placeholder;
  });
  return { text, rendered: prose(formatWritten(text)) };
}

/** What people and actions do; for a runbook that only reads, its checks. */
function outline({ steps }: Flow, { entry }: Start): readonly Line[] {
  const all = flatten(steps);
  const conditional = new Set(flatten(all.filter(({ onlyIf }) => onlyIf !== undefined)));
  const work = all.filter(({ kind }) => kind === "manual" || kind === "do");
  return (work.length > 0 ? work : steps).map((step) => outlined(step, conditional.has(step), entry));
}

/** A command is never shown without its condition, and conditions are too long for this list. */
function outlined({ path, title, texts, remedy }: FlowStep, isConditional: boolean, entry: Start["entry"]): Line {
  const parts = texts.filter(({ isCommand }) => isCommand).flatMap((each) => each.parts);
  const commands = isConditional || parts.some(({ when }) => when !== undefined) ? [] : parts;
  const name = `${isConditional ? "Only in some cases: " : ""}${title}`;
  const step = stepAtPath(entry, path);
  const templates = [step?.title ?? title, ...commands.map(({ template }) => template)];
  return {
    text: [name, ...commands.map(({ text }) => text)].join("\n"),
    rendered: html`${inline(name)}${commands.map(({ text }) => html`<pre class="preview">${cleanText(text)}</pre>`)}`,
    remedies: [
      ...(remedy === undefined ? manualRemedies(step) : [remedy]),
      ...(step !== undefined && isDeclared(step, entry) ? [] : templates.flatMap(inferTemplateRemedies)),
    ],
  };
}

function isDeclared(step: Step, { runbook, included }: Start["entry"]): boolean {
  const owner = Object.values(included).find((each) => ownSteps(each).some((own) => own.step === step));
  return isExplicit(owner ?? runbook, step);
}

/**
 * The prohibitions that withhold a task. A stop or a wipe with `outage` has none: a rebuild or an emergency stop is
 * meant for a cluster in which much is forbidden, and its run guards each step itself.
 */
function manualRemedies(step: Step | undefined): readonly ForbiddableRemedy[] {
  if (step === undefined || !("manual" in step) || step.remedy === undefined) return [];
  const { kind, outage } = step.remedy;
  return outage === true && (kind === "stop" || kind === "wipe") ? [] : REMEDIES[kind].blockedBy;
}
