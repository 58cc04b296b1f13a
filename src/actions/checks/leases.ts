import { z } from "zod";
import { LIST_LEASES_POLICY, type LeaseLocation } from "../../diagnosis/leases/list-leases.ts";
import { NAMESPACES_POLICY } from "../../vault/endpoints/namespaces.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { listLeases, type LeaseList } from "../shared/leases.ts";
import { enterNamespace } from "../shared/namespaces.ts";

const SAMPLE = 10;

/**
 * Lists one level of leases on the active node. EXPENSIVE: storage walks every lease below the prefix, and the whole
 * response goes into the audit log. Name a role rather than a mount, and do not poll. At most 5 MB of the response is
 * read.
 */
export const leases = defineCheck({
  name: "vault.leases",
  summary: "List the leases below a prefix, one level",
  input: z.strictObject({
    prefix: z
      .string()
      .regex(/^[^/].*\/$/u, "a prefix with a slash at its end, like database/creds/readonly/")
      .describe(
        "What to list, with a trailing slash: `database/creds/readonly/`. Name a role, not a mount: Vault walks every lease below it.",
      ),
  }),
  output: z.object({
    leases: z.int().describe("How many leases lie directly below the prefix; with `more` this is a lower bound."),
    prefixes: z.int().describe("How many prefixes lie directly below it. Their leases are not counted."),
    sample: z.array(z.string()).describe("The whole ids of the first 10 leases."),
    prefix_names: z.array(z.string()).describe("The first 10 of these prefixes, as full paths."),
    more: z.boolean().describe("The list was truncated at 5 MB, which is about 50 000 leases."),
  }),
  sentence: (result, { prefix }) =>
    `${result.more ? "At least " : ""}${formatCount(result.leases, "lease")} and ${formatCount(result.prefixes, "prefix", "prefixes")} directly below ${prefix}.`,
  policy: [...LIST_LEASES_POLICY, ...NAMESPACES_POLICY],
  read: async (context, { prefix }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const { names, more } = await listInOwningNamespace(context, active, { namespace: "", prefix });
    const prefixes = names.filter((name) => name.endsWith("/"));
    const ids = names.filter((name) => !name.endsWith("/"));
    return {
      leases: ids.length,
      prefixes: prefixes.length,
      sample: ids.slice(0, SAMPLE).map((id) => prefix + id),
      prefix_names: prefixes.slice(0, SAMPLE).map((name) => prefix + name),
      more,
    };
  },
});

/** A prefix without leases may begin with a namespace. */
async function listInOwningNamespace(
  context: ActionContext,
  active: VaultNode,
  location: LeaseLocation,
): Promise<LeaseList> {
  const list = await listLeases(context, active, location);
  const inner = list.names.length > 0 ? "none" : await enterNamespace(context, active, location);
  return typeof inner === "object" ? await listInOwningNamespace(context, active, inner) : list;
}
