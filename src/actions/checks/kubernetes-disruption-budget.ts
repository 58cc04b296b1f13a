import { z } from "zod";
import { PERMISSIONS } from "../../vocabulary/kubernetes-role.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { evaluateEviction } from "../shared/kubernetes/budgets.ts";
import { KUBERNETES_LIMITS, podNameOf, workloadOf } from "../shared/kubernetes/workload.ts";

export const kubernetesDisruptionBudget = defineCheck({
  name: "kubernetes.disruption-budget",
  summary: "Ask whether a node's pod may be evicted",
  input: z.strictObject({ node: z.string().describe("The name of the node.") }),
  output: z.object({
    allows: z.boolean().describe("The pod exists, and no PodDisruptionBudget forbids its eviction now."),
    names: z.array(z.string()).describe("The budgets that cover the pod."),
    why: z.string().describe("The reason, as part of a sentence."),
  }),
  sentence: (result, { node }) =>
    `The pod of ${node} ${result.allows ? "can" : "cannot"} be evicted: ${asSentence(result.why)}`,
  policy: [],
  kubernetes: [PERMISSIONS.getPod, PERMISSIONS.listBudgets],
  ...KUBERNETES_LIMITS,
  read: async (context, { node }) => {
    const workload = workloadOf(context);
    const name = podNameOf(context, node);
    const pod = await workload.pod(name, context);
    if (pod === undefined) return { allows: false, names: [], why: `there is no pod ${name}` };
    const budgets = await workload.budgets(pod.labels, context);
    return { ...evaluateEviction(pod, budgets), names: budgets.map((budget) => budget.name) };
  },
});
