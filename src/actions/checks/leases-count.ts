import { z } from "zod";
import { sysAuthMethods, sysMounts } from "../../vault/endpoints/mounts.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import { readLeaseTotal } from "../shared/leases.ts";

const MAX_MOUNTS = 20;

/**
 * Counts leases as cheaply as Vault allows: the total from the active node's metric (the only alternative is to walk
 * all leases), and the irrevocable ones by mount, which Vault keeps in memory.
 */
export const leasesCount = defineCheck({
  name: "vault.leases-count",
  summary: "Count all leases, and the irrevocable ones by mount",
  input: z.strictObject({}),
  output: z.object({
    total_known: z
      .boolean()
      .describe(
        "The active node's metrics report `total`; false if its telemetry is off, or the token is not of the root namespace.",
      ),
    total: z
      .int()
      .describe(
        "All leases, including tokens; 0 if unknown. Vault keeps it as a float32, so it is rounded above 16 million.",
      ),
    irrevocable: z
      .int()
      .describe("How many leases Vault gave up revoking: credentials that still work in some backend."),
    irrevocable_by_mount: z
      .array(
        z.object({
          mount: z.string().describe("Its path, or its accessor if the mount has been removed."),
          leases: z.int().describe("How many irrevocable leases it has."),
        }),
      )
      .describe("The 20 mounts with the most irrevocable leases, the largest first."),
    more: z.boolean().describe("More than these 20 mounts have irrevocable leases."),
  }),
  sentence: (result) =>
    `${result.total_known ? formatCount(result.total, "lease") : "Lease count unknown"}, ${result.irrevocable} irrevocable.`,
  policy: [
    { path: "sys/auth", capabilities: ["read"] },
    { path: "sys/leases/count", capabilities: ["read"] },
    { path: "sys/metrics", capabilities: ["read"] },
    { path: "sys/mounts", capabilities: ["read"] },
  ],
  read: async (context) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const [total, irrevocable, names] = await Promise.all([
      readLeaseTotal(context, active),
      active.irrevocableLeases(nodeRead(context)),
      readMountNames(context, active),
    ]);
    const byMount = Object.entries(irrevocable.byMountAccessor)
      .filter(([, leases]) => leases > 0)
      .sort(([, left], [, right]) => right - left);
    return {
      total_known: total !== undefined,
      total: total ?? 0,
      irrevocable: irrevocable.total,
      irrevocable_by_mount: byMount
        .slice(0, MAX_MOUNTS)
        .map(([accessor, leases]) => ({ mount: names.get(accessor) ?? accessor, leases })),
      more: byMount.length > MAX_MOUNTS,
    };
  },
});

async function readMountNames(context: ActionContext, active: VaultNode): Promise<ReadonlyMap<string, string>> {
  const tables = await Promise.all([
    active.read(sysMounts, nodeRead(context)),
    active.read(sysAuthMethods, nodeRead(context)),
  ]);
  return new Map(tables.flat().map(({ accessor, path }) => [accessor, path]));
}
