import { claimOf } from "../../../diagnosis/picture.ts";
import { ok } from "../diagnosis.ts";
import type { Rule } from "../rule.ts";
import { tellProblems } from "../told-problems.ts";

/** Whether the nodes say that they are the cluster that is configured. */
export const identity: Rule = {
  name: "identity",
  help: "The nodes name the configured cluster id, and all the same one.",
  judge: (exam) => {
    const found = tellProblems(exam, "identity");
    const [said] = exam.judgement.nodes.flatMap(({ word }) => (word === undefined ? [] : (claimOf(word) ?? [])));
    if (found.length > 0 || said === undefined) return found;
    return [ok(exam.config.clusterId === undefined ? `cluster id ${said}` : `cluster id ${said}, as configured`)];
  },
};
