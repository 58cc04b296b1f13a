import { ok } from "../diagnosis.ts";
import type { Rule } from "../rule.ts";
import { tellProblems } from "../told-problems.ts";

/** Whether every node that answers is unsealed and has its data. */
export const sealed: Rule = {
  name: "sealed",
  help: "No node is sealed or without data.",
  judge: (exam) => {
    const found = tellProblems(exam, "sealed");
    const isAny = exam.judgement.nodes.some(({ word }) => word?.state === "sealed" || word?.state === "empty");
    return found.length > 0 || isAny ? found : [ok("no node that answers is sealed")];
  },
};
