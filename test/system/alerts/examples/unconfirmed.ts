import type { Example } from "../example.ts";

const PROBLEM = 'vault_cluster="prod",problem="too-few-voters"';

export const examples: readonly Example[] = [
  {
    alert: "VaultProblemUnconfirmed",
    // This alert is well while the problem is known to be there: then the problem's own alert pages.
    well: { [`sealwatch_problem{${PROBLEM},severity="critical"}`]: 1, [`sealwatch_problem_judged{${PROBLEM}}`]: 1 },
    ill: {
      [`sealwatch_problem{${PROBLEM},severity="critical"}`]: undefined,
      [`sealwatch_problem_judged{${PROBLEM}}`]: 0,
    },
    needsPast: true,
  },
];
