import { ok, warning } from "../diagnosis.ts";
import type { Rule } from "../rule.ts";
import { tellProblems } from "../told-problems.ts";

/** Whether the nodes run one version, which is mended, of the product that is configured. */
export const version: Rule = {
  name: "version",
  help: "One product and one version on all nodes.",
  judge: (exam) => {
    const { config, product, judgement } = exam;
    const words = judgement.nodes.flatMap(({ word }) => word ?? []);
    const isVault = words.some(({ health }) => health?.hasVaultOnlyKeys === true);
    const fix = `set clusters[].product of ${config.name} to vault`;
    const found = [
      ...tellProblems(exam, "version"),
      ...(config.product === "openbao" && isVault ? [warning("the nodes answer as HashiCorp's Vault does", fix)] : []),
    ];
    const told = words.find((word) => word.version !== "")?.version;
    return found.length > 0 || told === undefined ? found : [ok(`${product} ${told}`)];
  },
};
