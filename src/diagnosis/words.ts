import type { Timestamp } from "../lib/clock.ts";
import { formatDuration } from "../lib/duration.ts";
import type { FoundProblem, UnknownProblem } from "./judge.ts";
import { REMEDY_WORDS } from "./problem.ts";

/** The sentence of a problem, with what this look adds to it. */
export function problemSentence({ says, detail }: Pick<FoundProblem, "says" | "detail">): string {
  return detail === undefined ? says : `${says} (${detail})`;
}

/** How long a problem has been there at a time, such as "for 1m 22s". */
export function problemAge({ since, isSettled }: Pick<FoundProblem, "since" | "isSettled">, at: Timestamp): string {
  const age = at - since < 1000 ? "first seen now" : `for ${formatDuration(at - since)}`;
  return isSettled ? age : `${age}, so it may still change`;
}

/** What helps, with the name of the runbook, where there is one. */
export function problemAdvice({ helps, runbook }: Pick<FoundProblem, "helps" | "runbook">): string {
  return runbook === undefined ? helps : `${helps} (runbook ${runbook})`;
}

/** What must not be done while these problems are there, with the reasons; empty when nothing is forbidden. */
export function forbiddenWords(problems: readonly Pick<FoundProblem, "forbids">[]): string {
  const each = problems.flatMap(({ forbids }) =>
    forbids.map(({ remedy, why }) => `${REMEDY_WORDS[remedy]}, because ${why}`),
  );
  return [...new Set(each)].join("; ");
}

/** Names the problems that may be there or not, in a line for each reason, without those of which this product never tells. */
export function unknownLines(unknown: readonly UnknownProblem[]): readonly string[] {
  const tellable = unknown.filter(({ isNeverTold }) => isNeverTold !== true);
  const byCause = Map.groupBy(tellable, ({ why }) => causeOf(why));
  return [...byCause].map(([why, of]) => `not known: ${of.map(({ name }) => name).join(", ")}, because ${why}`);
}

/** An error of ours is `cannot <do> <what> on <where>: <why>; <what to do>`, and several questions fail for one reason. */
function causeOf(message: string): string {
  const at = message.indexOf(": ");
  return message.startsWith("cannot ") && at !== -1 ? message.slice(at + 2) : message;
}
