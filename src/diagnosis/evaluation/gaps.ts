import { LIST_NODES } from "../../vocabulary/out-of-reach.ts";
import type { Evaluation, UnknownProblem } from "./evaluation.ts";

/** The subjects that are unknown for the same reason. */
export type Gap = { readonly subjects: readonly string[]; readonly cause: string };

const NO_LEADER: Gap = {
  subjects: ["all that only the leader reports"],
  cause: "no node says it is active; first fix the problem above",
};

/** Leaves out problems that this product never reports. */
export function groupByCause(unknown: readonly UnknownProblem[]): readonly Gap[] {
  const reportable = unknown.filter(({ reason }) => reason !== "not-reported");
  const groups = Map.groupBy(reportable, ({ reason, why }) => (reason === "no-active-node" ? undefined : causeOf(why)));
  return [...groups].map(([cause, group]) =>
    cause === undefined ? NO_LEADER : { subjects: group.map(({ name }) => name), cause },
  );
}

/**
 * Extracts the reason, which several failed reads often share. Our errors have the form
 * `cannot <do> <what> on <where>: <why>; <what to do>`.
 */
function causeOf(message: string): string {
  return message.replace(/^cannot .*?: /su, "");
}

/** A single gap that lists what cannot be read when only one address is configured. Empty if nothing is hidden. */
export function singleAddressGaps({ topology: { entry }, unknown }: Evaluation): readonly Gap[] {
  const hidden = [
    ...(entry?.hidesNodes === true ? ["the state of each node"] : []),
    ...(unknown.some(({ reason }) => reason === "needs-node-address") ? ["the leader's own metrics"] : []),
  ];
  const cause = `only one address is configured; ${LIST_NODES}`;
  return hidden.length === 0 ? [] : [{ subjects: [hidden.join(" and ")], cause }];
}

export function formatGap({ subjects, cause }: Gap): string {
  return `not known: ${subjects.join(", ")}, because ${cause}`;
}
