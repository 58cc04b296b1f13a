import { rulesOf, shippedRuleFiles } from "../../../../src/alerting/rule-files.ts";
import { PROBLEMS } from "../../../../src/diagnosis/problems/index.ts";
import type { Example } from "../example.ts";

const generated = (await shippedRuleFiles()).filter(({ name }) => name === "problems.rules.yaml").flatMap(rulesOf);

export const examples: readonly Example[] = generated.map(({ alert }) => {
  const { name: problem, says = "" } = PROBLEMS.find((each) => each.alert === alert) ?? {};
  const label = says.includes("{mount}") ? 'mount="database/"' : 'vault_node="vault-0"';
  return {
    alert,
    well: { [`sealwatch_problem_judged{vault_cluster="prod",problem="${problem}"}`]: 1 },
    ill: { [`sealwatch_problem{vault_cluster="prod",${label},problem="${problem}",alertname="${alert}"}`]: 1 },
  };
});
