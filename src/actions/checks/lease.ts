import { z } from "zod";
import { leaseById, type Lease } from "../../vault/endpoints/leases.ts";
import { defineCheck } from "../action.ts";
import { ifFound, nodeRead } from "../shared/calls.ts";

export const lease = defineCheck({
  name: "vault.lease",
  summary: "Look one lease up by its id",
  input: z.strictObject({
    lease_id: z
      .string()
      .min(1)
      .describe("The whole id, which begins with the lease's prefix: `database/creds/readonly/…`."),
  }),
  output: z.object({
    exists: z.boolean().describe("Vault knows the lease. If not, the other values are 0, empty or false."),
    ttl_seconds: z.int().describe("The time that it has left; 0 if it never expires or has expired."),
    renewable: z.boolean().describe("Its holder may extend it."),
    expires: z.string().describe("When it expires, in RFC 3339; empty if it never expires."),
    issued: z.string().describe("When it was made, in RFC 3339."),
  }),
  sentence: (result) =>
    result.exists
      ? `The lease exists, ${result.expires === "" ? "and never expires" : `with expiry at ${result.expires}`}.`
      : "The lease does not exist.",
  policy: [{ path: "sys/leases/lookup", capabilities: ["update"] }],
  read: async (context, { lease_id: id }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const found = await ifFound(active.read(leaseById(id), nodeRead(context)));
    return found === undefined ? UNKNOWN : describe(found);
  },
});

const UNKNOWN = { exists: false, ttl_seconds: 0, renewable: false, expires: "", issued: "" };

function describe({ ttlSeconds, renewable, expires, issued }: Lease) {
  return { exists: true, ttl_seconds: Math.trunc(ttlSeconds), renewable, expires, issued };
}
