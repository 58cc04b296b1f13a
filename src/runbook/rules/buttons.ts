import { suggestion } from "../../lib/nearest.ts";
import { optionsOf } from "../input-value.ts";
import type { RunbookProblem } from "../places.ts";
import type { OwnStep } from "../steps.ts";
import type { Rule } from "./rule.ts";

export const deadButton: Rule = {
  name: "dead-button",
  summary: "A label is for a button that the step does not have, or `offer` names no runbook.",
  *check({ runbook, compilations, library }) {
    for (const own of compilations) {
      const { offer } = own.step;
      if (offer !== undefined && offer !== runbook.id && !library.ids.includes(offer))
        yield {
          path: [...own.at, "offer"],
          message: `there is no runbook "${offer}"${suggestion(offer, library.ids)}`,
        };
      yield* deadLabels(own);
    }
  },
};

function* deadLabels({ step, at }: OwnStep): Generator<RunbookProblem> {
  if ("manual" in step && step.watch !== undefined && step.labels?.done !== undefined)
    yield { path: [...at, "labels", "done"], on: "key", message: 'a step with "watch" ends by itself and has no Done' };
  if (!("ask" in step)) return;
  const options = optionsOf(step.answer);
  for (const key of Object.keys(step.labels ?? {}).filter((each) => !options.includes(each)))
    yield { path: [...at, "labels", key], on: "key", message: `"${key}" is not an option${suggestion(key, options)}` };
}
