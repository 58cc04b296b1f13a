import type { Danger } from "../../vocabulary/danger.ts";
import type { ForbiddableRemedy } from "../../vocabulary/remedy.ts";
import type { Step, StepKind } from "../../runbook/schema.ts";
import type { GateTerms } from "./gate-terms.ts";

/** A plain-language description of a runbook, before any run. Its strings have the formatting of a runbook's texts. */
export type Flow = {
  /** Where it changes something, and where it needs people. */
  readonly summary: readonly string[];
  readonly steps: readonly FlowStep[];
  /** One sentence for each way in which a run can end. */
  readonly ends: readonly string[];
  readonly onAbort: { readonly says: string; readonly steps: readonly FlowStep[] };
  /** The author's `names` that stand for more than a single value. */
  readonly names: readonly { readonly name: string; readonly means: string }[];
};

export type FlowStep = {
  /** `4`, or `4.2` inside a loop or an include. The steps after an abort are `A1`, `A2`. */
  readonly number: string;
  /** Its path in the runbook, as tests name it. */
  readonly path: string;
  readonly kind: StepKind;
  readonly title: string;
  readonly onlyIf?: string;
  /** What it reads or does, in sentences. */
  readonly does: readonly string[];
  /** The check or action that it names, with its inputs. */
  readonly call?: string;
  /** What its action does to nodes. */
  readonly remedy?: ForbiddableRemedy;
  readonly gate?: GateTerms & { readonly danger: Danger; readonly says: string };
  /** `outcome` is missing if only an included runbook ends. */
  readonly end?: { readonly outcome?: "resolved" | "stopped"; readonly says: string };
  readonly onFailure: Step["onFailure"];
  /** The id of the runbook that it includes. */
  readonly includes?: string;
  /** The step is a `repeat`, and `steps` has the steps of one round. */
  readonly repeats?: true;
  readonly texts: readonly FlowText[];
  /** What the outputs in its conditions mean, as the items of a list. */
  readonly meanings: readonly string[];
  readonly steps: readonly FlowStep[];
};

export type FlowText = {
  readonly label: string;
  readonly isCommand: boolean;
  /** `when` is "if …", "else if …" or "otherwise", and missing for what is always shown. `text` previews `template`. */
  readonly parts: readonly { readonly when?: string; readonly text: string; readonly template: string }[];
};

export function flatten(steps: readonly FlowStep[]): readonly FlowStep[] {
  return steps.flatMap((step) => [step, ...flatten(step.steps)]);
}

/** An overview collapses a long `repeat`, and a long included runbook, which has its own page. */
export function isFolded({ includes, repeats, steps }: FlowStep): boolean {
  return flatten(steps).length > (repeats ? 15 : includes === undefined ? Infinity : 5);
}
