import { z } from "zod";
import { defineCheck } from "../action.ts";
import { describePeers, readReplicationLinks } from "../shared/replication.ts";

/** Covers both kinds of replication, and also works while the cluster is down. */
export const replicationPeers = defineCheck({
  name: "vault.replication-peers",
  summary: "Find the clusters that replicate with this one",
  input: z.strictObject({}),
  output: z.object({
    known: z.boolean().describe("An active node answered."),
    is_secondary: z.boolean().describe("It follows a DR or performance primary."),
    secondaries: z.string().describe("Its own secondaries, connected or not, as text; empty if it has none."),
    peers: z.string().describe("All clusters that it replicates with, as text; empty if there are none."),
  }),
  sentence: ({ known, peers }) => {
    if (!known) return "Replication is unknown: no active node answered.";
    return peers === "" ? "It replicates with no other cluster." : `It replicates with ${peers}.`;
  },
  policy: [],
  read: async (context) => {
    const found = await readReplicationLinks(context);
    const links = found ?? [];
    return {
      known: found !== undefined,
      is_secondary: links.some(({ mode }) => mode === "secondary"),
      secondaries: links
        .filter(({ mode }) => mode === "primary")
        .map(describePeers)
        .join(" and "),
      peers: links.map(describePeers).join(" and "),
    };
  },
});
