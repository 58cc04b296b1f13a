import { callBudget } from "../call-budget.ts";
import { defineFact } from "../fact.ts";
import { viewOf } from "../lead.ts";
import { ceremoniesOf, ceremonyPolicy, readCeremony, type CeremonyName } from "../read-ceremony.ts";

/** OpenCeremony is a key ceremony that was begun and has not ended. */
export type OpenCeremony = { readonly name: CeremonyName; readonly progress: number; readonly required: number };

/** Two calls one after the other, where an old OpenBao has only the older path. */
const SHARE = 0.25;

/** Key ceremonies that are under way, from the active node: the others know of nothing. */
export const ceremonies = defineFact<readonly OpenCeremony[]>({
  policy: ceremonyPolicy(["root-token", "rekey", "recovery-rekey"]),
  read: async (reads) => {
    const active = await reads.active();
    const budget = callBudget(reads, SHARE);
    const { version = "", seal } = viewOf(reads.look.nodes, active.name)?.word ?? {};
    const product = await reads.cluster.product(budget);
    const server = { product, version, hasRecoveryKeys: seal?.recoverySeal === true };
    const all = await Promise.all(
      ceremoniesOf(server).map(async (name) => ({ name, ...(await readCeremony(active, name, server, budget)) })),
    );
    return all.filter(({ started }) => started).map(({ name, progress, required }) => ({ name, progress, required }));
  },
});
