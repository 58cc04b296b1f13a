import type { NodeView } from "../../../diagnosis/picture.ts";
import { ok, problem } from "../diagnosis.ts";
import type { Diagnosis } from "../diagnosis.ts";
import type { ClusterExam } from "../examination.ts";
import type { Rule } from "../rule.ts";
import { tellProblems } from "../told-problems.ts";

/** Whether every node answers. */
export const reachable: Rule = {
  name: "reachable",
  help: "Every configured node answers.",
  judge: (exam) => {
    const { config, judgement } = exam;
    if (judgement.nodes.length === 0) {
      const where = config.discovery === undefined ? "nodes" : `discovery (${config.discovery.type})`;
      return [problem("no node is known", `see clusters[].${where} of ${config.name}, and what its search said above`)];
    }
    const told = tellProblems(exam, "reachable");
    return judgement.nodes.flatMap((view) => {
      const of = told.filter(({ node }) => node === view.name);
      return of.length > 0 ? of : [judgeNode(exam, view)];
    });
  },
};

function judgeNode({ nodes }: ClusterExam, view: NodeView): Diagnosis {
  if (view.contact !== "answers") {
    const { why, advice } = halves(view.why.message);
    return problem(why, advice, view.name);
  }
  const { state, version } = view.word;
  const ms = nodes.find(({ probe }) => probe.node.name === view.name)?.probe.healthMs;
  const answers = ms === undefined ? "answers" : `answers in ${ms} ms`;
  return ok(`${state}, ${version === "" ? "version hidden" : version}, ${answers}`, view.name);
}

/** An error of ours is `cannot …: why; what to do`. */
function halves(message: string): { readonly why: string; readonly advice: string } {
  const at = message.lastIndexOf("; ");
  return at === -1
    ? { why: message, advice: "see what answers at this address" }
    : { why: message.slice(0, at), advice: message.slice(at + 2) };
}
