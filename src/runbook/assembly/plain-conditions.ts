import type { SetupTrait } from "../../vocabulary/cluster-setup.ts";
import { isRecord } from "../../lib/json.ts";
import { suggestion } from "../../lib/nearest.ts";
import { readInputText } from "../input-value.ts";
import type { PlainConditions, Requirement } from "../plain-conditions.ts";
import type { Step } from "../schema.ts";
import { givesResult } from "../scope.ts";
import { below, refuse, type Context } from "./context.ts";
import { marksOf } from "./marks.ts";
import { joinConditions, type Condition } from "./origins.ts";

const RULE = "plain-condition";

type Conditional = PlainConditions & { readonly when?: string | undefined };

/** The expressions for an entry's `only`, `needs`, `unless` and `when`. The guards come first. */
export function conditionsOf({ only, needs, unless, when }: Conditional, context: Context): readonly Condition[] {
  const texts = {
    needs: needs === undefined ? [] : requirements(needs, below(context, "needs")),
    unless: unless === undefined ? [] : requirements(unless, below(context, "unless")).map(negated),
    only: only === undefined ? [] : traitCondition(only, below(context, "only")),
    when: when === undefined ? [] : [when],
  };
  return Object.entries(texts).flatMap(([key, all]) =>
    all.map((text) => ({ source: context.source, at: [...context.at, key], text })),
  );
}

function negated(condition: string): string {
  return condition.includes(" ") ? `!(${condition})` : `!${condition}`;
}

function requirements(given: Requirement, context: Context): readonly string[] {
  const wanted = isRecord(given) ? Object.entries(given) : [given].flat().map((id) => [id, undefined] as const);
  if (wanted.length === 0) return refuse(context, RULE, [], "name a question and its answer, like { how: disable }");
  const readable = context.earlier.filter(givesResult);
  return wanted.flatMap(([id, answer]) => {
    const step = readable.findLast((each) => each.id === id);
    if (step !== undefined) return answer === undefined ? `has(steps.${id})` : answerCondition(step, answer, context);
    const known = readable.map((each) => each.id);
    return refuse(context, RULE, [], `no earlier step "${id}" leaves a result here${suggestion(id, known)}`);
  });
}

function answerCondition(step: Step, answer: string | boolean, context: Context): readonly string[] {
  const { id } = step;
  if (!("ask" in step)) return refuse(context, RULE, [id], `the step "${id}" is no question; give only its id`);
  const reading = readInputText(step.answer, String(answer));
  if (!reading.ok) return refuse(context, RULE, [id], `the answer to "${id}" ${reading.why}`);
  const { value } = reading;
  const test = typeof value === "boolean" ? `${value ? "" : "!"}ANSWER` : `ANSWER == ${JSON.stringify(value)}`;
  return [`has(steps.${id}) && ${test.replace("ANSWER", `steps.${id}.answer`)}`];
}

type Reading = { readonly checks: readonly string[]; readonly output: string };

const PLATFORM: Reading = { checks: ["kubernetes.access"], output: "configured" };
const SEAL: Reading = { checks: ["vault.seal-status", "cluster.next-step"], output: "auto_unseal" };

const READINGS: Readonly<Partial<Record<SetupTrait, Reading & { readonly sign: "" | "!" }>>> = {
  kubernetes: { ...PLATFORM, sign: "" },
  hosts: { ...PLATFORM, sign: "!" },
  "auto-unseal": { ...SEAL, sign: "" },
  shamir: { ...SEAL, sign: "!" },
};

/** A run knows its product from the start. The platform and the seal are outputs of the latest check that reads them. */
function traitCondition(trait: SetupTrait, context: Context): readonly string[] {
  const reading = READINGS[trait];
  if (reading === undefined) return [`product == "${trait}"`];
  const { checks, output, sign } = reading;
  const readers = context.earlier.filter(
    (each) => "check" in each && checks.includes(each.check) && marksOf(each).stops === undefined,
  );
  // Prefer the author's own step, because a condition that the author does not see may skip a part's step.
  const step = readers.findLast((each) => marksOf(each).part === undefined) ?? readers.at(-1);
  if (step !== undefined) return [`${sign}steps.${step.id}.${output}`];
  return refuse(context, RULE, [], `"only: ${trait}" needs an earlier step with "check: ${checks[0]}"; add one`);
}

/** Turns the plain conditions of a goal or a step of `onCancel` into its `when`. */
export function lowerConditions<T extends Conditional>(entry: T, context: Context): T {
  const when = joinConditions(conditionsOf(entry, context));
  const { only: _only, needs: _needs, unless: _unless, ...rest } = entry;
  return { ...rest, ...(when !== undefined && { when }) } as T;
}

/**
 * Turns the plain conditions of every sentence and command in a step into `when`. The steps of a loop are left alone.
 */
export function lowerTexts<T>(value: T, context: Context): T {
  if (Array.isArray(value))
    return value.map((item: unknown, index) => lowerItem(item, { ...context, at: [...context.at, index] })) as T;
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).map(([key, inner]) => [
    key,
    key === "steps" || typeof inner !== "object" ? inner : lowerTexts(inner, below(context, key)),
  ]);
  return Object.fromEntries(entries) as T;
}

function lowerItem(item: unknown, context: Context): unknown {
  if (!isRecord(item) || !("only" in item || "needs" in item || "unless" in item)) return lowerTexts(item, context);
  // The two are not combined, because findings could not point to a position in the file for the combined condition.
  if ("when" in item) refuse(context, RULE, ["when"], 'beside "when", write the whole condition under "when"');
  return lowerConditions(item as Conditional, context);
}
