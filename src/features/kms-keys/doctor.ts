import type { KeyReport } from "../../vocabulary/key-report.ts";
import { isUnread } from "./fact.ts";
import { OWN_IDENTITY_NOTE } from "../../vocabulary/key-condition.ts";
import { ok, warning, type Verdict } from "../../cli/verdict.ts";
import type { ClusterExam } from "../../cli/doctor/examine.ts";
import { reportProblems } from "../../cli/doctor/rule.ts";

/** The diagnosis evaluates the keys. This adds whether sealwatch can read and try them from this machine. */
export function evaluateKmsKeys(
  exam: Pick<ClusterExam, "evaluation">,
  reports: readonly KeyReport[],
): readonly Verdict[] {
  const others = reports.filter((report) => report.condition === "enabled" || isUnread(report));
  const found = reportProblems(exam, "kms-keys").map((verdict) => ({
    ...verdict,
    seen: `${verdict.seen} ${OWN_IDENTITY_NOTE}`,
  }));
  return [...found, ...others.map(evaluateAccess)];
}

/** Only a warning, because the server and the nodes may have other logins. */
function evaluateAccess({ condition, says, hasFailure }: KeyReport): Verdict {
  const seen = `${says} ${OWN_IDENTITY_NOTE}`;
  if (hasFailure)
    return warning(seen, "if `sealwatch serve` runs on another machine or with another identity, run doctor there");
  return condition === "enabled" ? ok(seen) : warning(seen, "look at the key with its service's own tools");
}
