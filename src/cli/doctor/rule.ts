import type { FoundProblem } from "../../diagnosis/evaluation/evaluate.ts";
import { SEALED_ON_PURPOSE } from "../../diagnosis/evaluation/intentional-seal.ts";
import { withoutStepBan } from "../../diagnosis/advice/next-action.ts";
import type { DoctorRule } from "../../diagnosis/evaluation/problem-traits.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { prohibitions } from "../../diagnosis/guards/prohibitions.ts";
import { deferToRunInCharge } from "../../diagnosis/advice/run-in-charge.ts";
import { buildStatusView, problemAdvice, problemSentence } from "../../diagnosis/views/status-view.ts";
import { problem, splitAdvice, warning, type Verdict } from "../verdict.ts";
import { failureOf, type ClusterExam } from "./examine.ts";

/** Evaluates one aspect of an examination. It makes no requests. */
export type Rule = {
  /** Appears in the report and in the JSON output: never rename it. */
  readonly name: string;
  readonly evaluate: (exam: ClusterExam) => readonly Verdict[];
};

/**
 * The warning for a check that was skipped because it needs the active node. It says "no node is active" only if the
 * diagnosis confirms that.
 */
export function notTried(what: string, { active, evaluation }: Pick<ClusterExam, "active" | "evaluation">): Verdict {
  const failure = failureOf(active);
  if (evaluation.leaderStatus.by === "nobody")
    return warning(`${what} was not tried: no node is active`, "see the rule `leader`");
  const why =
    failure === undefined || failure.reason === "no-leader"
      ? "the active node was not reached"
      : splitAdvice(failure.message, "")[0];
  return warning(`${what} was not tried: ${why}`, "see the rule `reachable`, and run doctor again");
}

/**
 * Reports a rule's problems in the diagnosis's own words. Problems that only follow from another are included, so that
 * every affected node has a line.
 */
export function reportProblems(
  { evaluation }: Pick<ClusterExam, "evaluation">,
  rule: DoctorRule | "problems",
): readonly Verdict[] {
  const { problems, consequences } = deferToRunInCharge(evaluation);
  const { problems: views, next } = buildStatusView(evaluation);
  const isWanted = ({ traits }: FoundProblem): boolean => (traits?.doctorRule ?? "problems") === rule;
  const make = ({ severity, traits }: FoundProblem) =>
    severity === "critical" || traits?.failsDoctor === true ? problem : warning;
  return [
    ...problems.filter(isWanted).map((found) => {
      const notNow = prohibitions([withoutStepBan(found, next?.following ?? next?.step)]).join(" ");
      const advice = views[problems.indexOf(found)]?.advice ?? problemAdvice(found);
      return { ...make(found)(problemSentence(found), advice, found.node), ...(notNow && { notNow }) };
    }),
    ...consequences
      .filter(isWanted)
      .map((found) => make(found)(problemSentence(found), adviceOn(found, problems), found.node)),
  ];
}

function adviceOn(consequence: FoundProblem, problems: readonly FoundProblem[]): string {
  if (consequence.isExplained === true) return consequence.helps;
  const causes = causesOf(consequence, problems);
  const isOnPurpose = causes === "" && problems.some(({ name }) => name === SEALED_ON_PURPOSE);
  return isOnPurpose ? "expected while it is sealed on purpose" : `fix its cause first: ${causes}`;
}

function causesOf({ name }: FoundProblem, problems: readonly FoundProblem[]): string {
  const causes = PROBLEMS.filter(({ explains = [] }) => explains.includes(name)).map((cause) => cause.name);
  return [...new Set(problems.map((found) => found.name))].filter((each) => causes.includes(each)).join(", ");
}
