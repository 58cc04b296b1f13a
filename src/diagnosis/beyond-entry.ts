import { LIST_NODES } from "../lib/out-of-reach.ts";
import type { Judgement, UnknownProblem } from "./judge.ts";

export function isBeyondEntry({ why }: UnknownProblem): boolean {
  return why.endsWith(LIST_NODES);
}

/** One line with all that the only configured address cannot show, or none. */
export function beyondEntry({ topology: { entry }, unknown }: Judgement): readonly string[] {
  const unseen = [
    ...(entry?.hidesNodes === true ? ["the state of each node"] : []),
    ...(unknown.some(isBeyondEntry) ? ["the leader's own metrics"] : []),
  ];
  return unseen.length === 0
    ? []
    : [`not known: ${unseen.join(" and ")}, because only one address is configured; ${LIST_NODES}`];
}
