import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import { findStaleNodes } from "../../diagnosis/guards/stale-nodes.ts";
import { STALE_NODES_CHECK } from "../../vocabulary/manual-remedy.ts";
import { defineCheck } from "../action.ts";
import { diagnose } from "../shared/diagnosis.ts";

/** An emergency seal ends when a reopening run has read this check and it has named no node. */
export const staleNodes = defineCheck({
  name: STALE_NODES_CHECK,
  summary: "Find the nodes on which revoked tokens may still work",
  input: z.strictObject({}),
  output: z.object({
    nodes: z
      .array(z.string())
      .describe(
        "The nodes that may be unsealed and do not follow the leader. A node that was seen sealed or stopped is left out.",
      ),
  }),
  sentence: ({ nodes }) =>
    nodes.length === 0
      ? "Every node follows the leader, or is sealed or stopped."
      : `Revoked tokens may still work on ${nodes.join(", ")}.`,
  policy: DIAGNOSIS_POLICY,
  read: async (context) => ({ nodes: [...findStaleNodes(await diagnose(context))] }),
});
