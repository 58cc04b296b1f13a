import type { ClusterExam } from "../../cli/doctor/examine.ts";
import { ok, splitAdvice, warning, type Verdict } from "../../cli/verdict.ts";
import { lastSecretAges } from "./fact.ts";
import type { PrefixSummary } from "./summary.ts";

export function evaluatePrefixes({ evaluation }: Pick<ClusterExam, "evaluation">): readonly Verdict[] {
  return lastSecretAges(evaluation).map(describePrefix);
}

function describePrefix({ prefix, overdue, current, gap }: PrefixSummary): Verdict {
  if (gap === undefined) return ok(`watches the age of ${overdue + current} secret(s) in ${prefix}`);
  const seen = `the secrets in ${prefix} are not checked: ${gap.why}`;
  return gap.kind === "pending" ? ok(seen) : warning(...splitAdvice(seen, "try again in a moment"));
}
