import { createDiagnosis, DIAGNOSIS_NATIVE, DIAGNOSIS_POLICY, type Diagnosis } from "../../diagnosis/diagnosis.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { gauge, withSamples, type Collector } from "../collector.ts";
import { namespaceFamily, namespaceSealed } from "../namespace-family.ts";

const problem = gauge(
  "sealwatch_problem",
  "1 for each problem that the cluster has now; one that is only the consequence of another is left out. vault_node is empty when it is the whole cluster's. docs/problems.md says what each is.",
  ["problem", "vault_node", "severity"],
);
const judged = gauge(
  "sealwatch_problem_judged",
  "1 if enough is known to say whether the cluster has this problem, 0 if not: without it a missing sealwatch_problem says nothing.",
  ["problem"],
);

export function createProblemsCollector(diagnosis: Diagnosis = createDiagnosis()): Collector {
  return {
    name: "problems",
    help: "What is wrong with the cluster, in the same words as everywhere in sealwatch.",
    families: [problem, judged, namespaceSealed],
    policy: DIAGNOSIS_POLICY,
    native: DIAGNOSIS_NATIVE,
    async collect(context) {
      const { problems, unknown, namespaces } = await diagnosis.look(context);
      return [
        withSamples(
          problem,
          problems.map(({ name, node, severity }) => ({
            labels: { problem: name, vault_node: node ?? "", severity },
            value: 1,
          })),
        ),
        withSamples(
          judged,
          PROBLEMS.map(({ name }) => ({
            labels: { problem: name },
            value: Number(unknown.every((each) => each.name !== name)),
          })),
        ),
        namespaceFamily(namespaces),
      ];
    },
  };
}
