import { describe } from "@jest/globals";
import { systemClock } from "../../src/app/system.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { LOGINS, namespacesContract } from "../support/contracts/namespaces.contract.ts";

describe("simulated namespaces", () => {
  namespacesContract(async () => {
    const server = await startSimulatedCluster({ clock: systemClock, nodes: 1 });
    for (const name of ["team/sub", "other"]) server.setNamespace(name, "unsealed");
    server.setNamespace("shut", "sealed");
    server.setNamespace("barred", "locked");
    const ids = Object.entries(LOGINS).flatMap(([path, length]) => Array.from({ length }, (_, at) => `${path}/h${at}`));
    server.setLeases({ ids, total: ids.length, irrevocable: {} });
    return {
      ...server,
      createToken: async (rules, namespace) => {
        const token = `s.${crypto.randomUUID()}`;
        server.policy(token, rules, namespace);
        return token;
      },
    };
  });
});
