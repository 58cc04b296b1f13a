import type { Failure } from "../../lib/failure.ts";
import type { Annotated, Annotations } from "../../runbook/annotations.ts";
import type { RenderedRemedy } from "../../runbook/remedy.ts";
import { ASIDE_KEYS, type AsideKey } from "../../runbook/steps.ts";
import { needsKeyHolders } from "../../vocabulary/site.ts";

/** The texts beside a step's main one, with their values filled in. */
export type Asides = { readonly [key in AsideKey]?: string };

/** The texts shown to people at a step. They outlast the step, because they may warn of what comes after. */
export type Briefing = Asides &
  Annotated & {
    readonly text?: string;
    readonly commands?: readonly string[];
    readonly failure?: Failure;
    readonly guard?: { readonly remedy: RenderedRemedy; readonly state: string };
  };

export type WithBriefings = { readonly briefings?: { readonly [step: string]: Briefing } };

export function briefingOf({ briefings = {} }: WithBriefings, step: string): Briefing {
  return (Object.hasOwn(briefings, step) ? briefings[step] : undefined) ?? {};
}

const PARTS: ReadonlySet<string> = new Set([...ASIDE_KEYS, "text", "commands", "failure", "guard"]);

/** Keeps those parts of a briefing that the event has. */
export function withBriefing<Run extends WithBriefings>(run: Run, event: Briefing & { readonly step: string }): Run {
  const parts = Object.entries(event).filter(([key]) => PARTS.has(key));
  if (parts.length === 0) return run;
  // A new text replaces the annotations of the old one, also with none.
  if (event.text !== undefined) parts.push(["annotations", event.annotations]);
  const briefing = { ...briefingOf(run, event.step), ...Object.fromEntries(parts) };
  return { ...run, briefings: { ...run.briefings, [event.step]: briefing } };
}

/** The annotations of a task's instruction, also after the task has ended. Runs before 1.2.0 stored none. */
export function taskAnnotations(run: WithBriefings & { readonly annotated?: true }, path: string): Annotations {
  const { annotations, commands = [] } = briefingOf(run, path);
  return annotations ?? (!run.annotated && needsKeyHolders(commands) ? { keyHolders: true } : {});
}
