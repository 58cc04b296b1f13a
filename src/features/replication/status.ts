import { isOtherEdition } from "../../diagnosis/facts/enterprise.ts";
import { defineFact } from "../../diagnosis/facts/fact.ts";
import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { replicationStatus, type Replication } from "../../vault/endpoints/enterprise.ts";

const DEADLINE_SHARE = 0.4;

export type ReplicationStatus = readonly (Replication & { readonly name: string })[];

export const status = defineFact<ReplicationStatus>({
  policy: [],
  collector: "replication",
  read: async (reads) => {
    if (isOtherEdition(reads)) return [];
    const { dr, performance } = await (await reads.active()).read(replicationStatus, callBudget(reads, DEADLINE_SHARE));
    return [...(dr ? [{ name: "dr", ...dr }] : []), ...(performance ? [{ name: "performance", ...performance }] : [])];
  },
});
