import { ok, warning } from "../diagnosis.ts";
import type { Rule } from "../rule.ts";
import { tellProblems } from "../told-problems.ts";

/** A node tells the time in whole seconds. */
const MAX_SKEW_S = 2;

/** Whether the nodes' clocks agree with each other, and ours with them. */
export const clock: Rule = {
  name: "clock",
  help: "The nodes' clocks agree, and are ours to within 2 s.",
  judge: (exam) => {
    const found = tellProblems(exam, "clock");
    const skews = exam.judgement.nodes.flatMap(({ clockSkewSeconds }) => clockSkewSeconds ?? []);
    if (found.length > 0 || skews.length === 0) return found;
    const least = skews.toSorted((left, right) => Math.abs(left) - Math.abs(right))[0] ?? 0;
    if (Math.abs(least) <= MAX_SKEW_S) return [ok("the clocks agree with ours")];
    const seen = `this machine's clock is ${Math.abs(least)} s ${least > 0 ? "behind" : "ahead of"} the nodes'`;
    return [warning(seen, "synchronise it with NTP (chronyc tracking); JWTs and certificates are judged by it")];
  },
};
