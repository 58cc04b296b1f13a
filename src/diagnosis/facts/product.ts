import type { Product } from "../../vault/cluster.ts";
import { defineFact } from "../fact.ts";

/** Whose server runs, as a node last said: the commands that start a cluster are needed when no node can say it. */
export const product = defineFact<Product>({
  policy: [],
  read: async ({ look }, before) => {
    const health = look.nodes.find(({ kin, word }) => kin !== "stranger" && word?.health !== undefined)?.word?.health;
    if (health === undefined) return before?.value ?? "unknown";
    return health.hasVaultOnlyKeys ? "vault" : "openbao";
  },
});
