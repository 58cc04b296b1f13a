import { verdictOn } from "../../diagnosis/delivery/verdict.ts";
import { DELIVERY_PROBLEMS } from "../../diagnosis/delivery/fault.ts";
import { ok, splitAdvice, warning, type Verdict } from "../verdict.ts";
import type { ClusterExam } from "./examine.ts";
import { reportProblems } from "./rule.ts";

/** Adds to the problems what was read, and all that was not. */
export function evaluateSecretDelivery(exam: Pick<ClusterExam, "evaluation">): readonly Verdict[] {
  const { delivery } = exam.evaluation;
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
