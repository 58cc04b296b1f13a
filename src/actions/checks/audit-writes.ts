import { z } from "zod";
import { defineCheck } from "../action.ts";
import { formatList, labeledList } from "../sentence.ts";
import { AUDIT_WRITES_MS, AUDIT_WRITES_POLICY, readAuditWrites } from "../shared/audit.ts";
import { nodeRead } from "../shared/calls.ts";

/**
 * Finds the blocked audit device from the leader's counters. Fails on OpenBao, which does not respond while a device
 * blocks.
 */
export const auditWrites = defineCheck({
  name: "vault.audit-writes",
  summary: "Find out which audit devices are writing and which are stuck",
  input: z.strictObject({}),
  output: z.object({
    writing: z
      .array(z.string())
      .describe("Paths of the devices whose counter grew within 4 s, like `file/`. A full disk does not stop it."),
    idle: z
      .array(z.string())
      .describe("Paths of the devices whose counter stood still. Both lists are empty if the metrics cannot be read."),
  }),
  sentence: (result) =>
    result.writing.length + result.idle.length === 0
      ? "The metrics do not show which audit devices write."
      : `Audit devices that write: ${formatList(result.writing)}.${labeledList("Idle", result.idle)}`,
  policy: AUDIT_WRITES_POLICY,
  readWithinMs: AUDIT_WRITES_MS,
  read: async (context) => {
    const { writing, idle } = await readAuditWrites(context, await context.cluster.activeNode(nodeRead(context)));
    return { writing: [...writing], idle: [...idle] };
  },
});
