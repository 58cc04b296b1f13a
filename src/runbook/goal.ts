import type { CheckStep, Runbook } from "./schema.ts";

/** It is not a valid step id, so it cannot clash. */
const GOAL = "$goal";

/**
 * The goal's checks as steps `$goal1`, `$goal2` …, so that they are compiled and linted like any other check.
 * `unverified` becomes the step's own text.
 */
export function goalSteps({ goal = [] }: Runbook): readonly (CheckStep & { readonly timeout?: number | undefined })[] {
  return goal.map(({ unverified, ...check }, index) => ({
    ...check,
    ...(unverified !== undefined && { otherwise: { say: unverified } }),
    id: `${GOAL}${index + 1}`,
    onFailure: "stop",
  }));
}

/** Also that of an included runbook, such as `fix.$goal1`. */
export function isGoalPath(path: string): boolean {
  return path.includes(GOAL);
}
