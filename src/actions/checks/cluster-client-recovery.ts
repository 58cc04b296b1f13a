import { z } from "zod";
import { SHARED_ID } from "../../diagnosis/audit/failure-cause.ts";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import { defineCheck } from "../action.ts";
import { diagnose } from "../shared/diagnosis.ts";

export const clusterClientRecovery = defineCheck({
  name: "cluster.client-recovery",
  summary: "Say whether failed callers succeed again",
  input: z.strictObject({
    ids: z.array(z.string()).min(1).describe("The `log_topics` of `cluster.client-problems`."),
    is_problem: z
      .boolean()
      .default(true)
      .describe("Its `is_problem`. If false, `sealwatch why` must show the failure as over."),
  }),
  output: z.object({
    state: z
      .enum(["recovered", "failing", "unknown"])
      .describe("`unknown` if a caller has stopped trying, or the log does not arrive."),
    says: z.string().describe("That in a sentence."),
    others: z.int().describe("How many other failures the log shows."),
  }),
  sentence: ({ says }) => says,
  policy: DIAGNOSIS_POLICY,
  read: async (context, { ids, is_problem: isProblem }) => {
    const { audit } = await diagnose(context);
    if (audit?.isCurrent !== true)
      return {
        state: "unknown" as const,
        says: "The audit log is missing or incomplete. Run `sealwatch doctor`.",
        others: 0,
      };
    const others = audit.failures.filter((failure) => !failure.ids.some((id) => ids.includes(id))).length;
    if (others < audit.failures.length)
      return { state: "failing" as const, says: "The caller has not recovered yet.", others };
    const callers = ids.filter((id) => !id.startsWith(SHARED_ID));
    // A problem can end while an unidentified caller keeps failing, so `audit.recovered` counts only for a problem.
    // Without a problem, those failures may be the very ones that the run is about.
    const recovered = new Set([...(isProblem ? audit.recovered : []), ...audit.why.recovered(callers)]);
    const missing = callers.filter((id) => !recovered.has(id)).length;
    if (missing === 0) return { state: "recovered" as const, says: "The caller succeeds again.", others };
    // A problem stays open while the caller keeps failing. So if the problem has closed, the caller may have given up.
    const waitsFor = isProblem
      ? "The caller has not succeeded yet, and may have given up. Restart it."
      : "The caller has not recovered yet. After the fix, have it try again.";
    const says =
      missing === callers.length
        ? waitsFor
        : `${missing} of ${callers.length} callers or paths have had no success yet. Have them try again.`;
    return { state: "unknown" as const, says, others };
  },
});
