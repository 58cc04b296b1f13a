import { describe } from "@jest/globals";
import { describeDeployments } from "../../support/contracts/deployments.contract.ts";
import { FULL_RUN } from "../../support/tiers.ts";
import { simulatedDeployment } from "./simulated.ts";

const IN_CI = { vault: /Consul|not asked/u, openbao: /non-voters|by request/u };

describe.each(["vault", "openbao"] as const)("a simulated %s", (product) => {
  describeDeployments(product, {
    ...(!FULL_RUN && { rows: IN_CI[product] }),
    start: async (shape) => await simulatedDeployment(product, shape),
  });
});
