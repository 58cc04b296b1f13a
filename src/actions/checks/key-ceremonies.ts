import { z } from "zod";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";
import { CEREMONY_POLICY, readCeremonyPrecondition } from "../shared/preconditions.ts";

/**
 * Looks for a rekey, a root token generation or a seal migration in progress. Their progress is kept in memory, so
 * nodes should not be restarted meanwhile. A ceremony that the token may not see is mentioned in `summary`, but does
 * not count as under way.
 */
export const keyCeremonies = defineCheck({
  name: "vault.key-ceremonies",
  summary: "Look for key ceremonies under way",
  input: z.strictObject({}),
  output: z.object({
    under_way: z.boolean().describe("Key shares or a root token are being made, or a seal migration is pending."),
    summary: z.string().describe("What was found and what could not be checked, as text."),
    migrating_names: z.array(z.string()).describe("Nodes that report a pending seal migration."),
  }),
  sentence: (result) => `Key ceremonies: ${asSentence(result.summary)}`,
  policy: CEREMONY_POLICY,
  read: async (context) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const [{ ok, text }, states] = await Promise.all([
      readCeremonyPrecondition(context, active),
      Promise.all(context.cluster.nodes.map(async (node) => await readMigrationState(context, node))),
    ]);
    const names = (wanted: NodeMigrationState["is"]): string[] =>
      states.filter(({ is }) => is === wanted).map(({ name }) => name);
    const migrating = names("migrating");
    const unreachable = names("silent");
    const findings = [
      text,
      ...(migrating.length === 0 ? [] : [`a seal migration is pending on ${migrating.join(", ")}`]),
      ...(unreachable.length === 0
        ? []
        : [`whether one is pending on ${unreachable.join(", ")} is not known: no answer`]),
    ];
    return { under_way: !ok || migrating.length > 0, summary: findings.join("; "), migrating_names: migrating };
  },
});

type NodeMigrationState = { readonly name: string; readonly is: "migrating" | "settled" | "silent" };

async function readMigrationState(context: ActionContext, node: VaultNode): Promise<NodeMigrationState> {
  const said = await unlessFailed(context, async () => await node.sealStatus(nodeRead(context)));
  if (said === undefined) return { name: node.name, is: "silent" };
  return { name: node.name, is: said.migration ? "migrating" : "settled" };
}
