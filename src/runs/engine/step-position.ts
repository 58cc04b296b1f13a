import { CANCEL, parentOf, plainPath } from "../../runbook/steps.ts";

/** How many blocks enclose a step; 0 for the runbook's own steps and those of `onCancel`. */
export function stepDepth(path: string): number {
  const parent = parentOf(path);
  return parent === undefined || parent.path === CANCEL ? 0 : stepDepth(parent.path) + 1;
}

/** Names the enclosing blocks: `rolling, round 3` for `rolling[2].restart`. Undefined for a top-level step. */
export function stepPosition(path: string): string | undefined {
  const parent = parentOf(path);
  if (parent === undefined) return undefined;
  if (parent.path === CANCEL) return "on abort";
  const outer = stepPosition(parent.path);
  const own = plainPath(parent.path).replace(/^.*\./u, "");
  const here = parent.round === undefined ? own : `${own}, round ${parent.round + 1}`;
  return outer === undefined ? here : `${outer}, ${here}`;
}
