import type { Timestamp } from "../../lib/clock.ts";
import { defineFact, type Dated } from "../fact.ts";
import type { Look, NodeView } from "../picture.ts";

/** Shares is how far the unsealing of each sealed node has come, by name. */
export type Shares = Readonly<
  Record<
    string,
    {
      readonly given: number;
      readonly needed: number;
      /** When the count last fell back to 0 while only one share was missing, and the node stayed sealed. */
      readonly fellBackAt: Timestamp | undefined;
    }
  >
>;

/** Whether the key shares that people enter unseal the nodes. Works without a token. */
export const shares = defineFact<Shares>({
  policy: [],
  read: async ({ look }, before) => await Promise.resolve(followShares(look, before)),
});

/** After a longer time without a look the node may have been restarted, which lets the count fall back too. */
const LONGEST_GAP_MS = 5 * 60_000;

/** Compares the counts with those of the look before. */
export function followShares({ nodes, at }: Look, before: Dated<Shares> | undefined): Shares {
  const earlier = before !== undefined && at - before.at <= LONGEST_GAP_MS ? before.value : {};
  return Object.fromEntries(
    nodes.flatMap((node) => {
      const count = countOf(node, earlier[node.name], at);
      return count === undefined ? [] : [[node.name, count] as const];
    }),
  );
}

type Count = Shares[string];

function countOf({ contact, word }: NodeView, last: Count | undefined, at: Timestamp): Count | undefined {
  // A node that runs and misses one look has forgotten nothing.
  if (contact === "silent") return last;
  if (word?.state !== "sealed") return undefined;
  if (word.seal === undefined) return last;
  const { type, progress: given, threshold: needed } = word.seal;
  const fellBack = last !== undefined && given === 0 && last.given > 0 && last.given === last.needed - 1;
  return type === "shamir" ? { given, needed, fellBackAt: fellBack ? at : last?.fellBackAt } : undefined;
}
