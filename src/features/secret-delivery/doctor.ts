import { verdictOn } from "./evaluation/verdict.ts";
import { DELIVERY_PROBLEMS } from "./evaluation/fault.ts";
import { ok, splitAdvice, warning, type Verdict } from "../../cli/verdict.ts";
import type { ClusterExam } from "../../cli/doctor/examine.ts";
import { reportProblems } from "../../cli/doctor/rule.ts";
import { deliveryOf } from "./fact.ts";

/** Adds to the problems what was read, and all that was not. */
export function evaluateSecretDelivery(exam: Pick<ClusterExam, "evaluation">): readonly Verdict[] {
  const delivery = deliveryOf(exam.evaluation);
  if (delivery === undefined) return [];
  const { gaps, coverage } = delivery.unknown === undefined ? delivery : { gaps: [], coverage: [] };
  const all = [...gaps, ...DELIVERY_PROBLEMS.flatMap((name) => verdictOn(delivery, name).gap ?? [])];
  return [
    ...reportProblems(exam, "secret-delivery"),
    ...[...new Set(all.map(({ why }) => why))].map((why) =>
      warning(...splitAdvice(`not checked: ${why}`, "run doctor again later")),
    ),
    ...coverage.map((line) => ok(line)),
  ];
}
