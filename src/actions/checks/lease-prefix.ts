import { z } from "zod";
import { LIST_LEASES_POLICY } from "../../diagnosis/leases/list-leases.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";
import {
  canonicalPrefix,
  describeCount,
  LEASE_LOOKUP_POLICY,
  readLease,
  readLeasesBelow,
  readPrefixScope,
  SCOPE_POLICY,
} from "../shared/leases.ts";
import { fromRootNamespace } from "../shared/namespaces.ts";

/** About as many leases as one list holds. */
const MAX_COUNTED = 50_000;

/**
 * Inspects a prefix before it is limited or revoked: whether it is a role rather than a whole mount, how many leases it
 * has, and how long three of them still live. A prefix that may not be revoked is not listed, because listing a whole
 * mount can overload the server.
 */
export const leasePrefix = defineCheck({
  name: "vault.lease-prefix",
  summary: "Look at the leases below one prefix",
  input: z.strictObject({
    prefix: z
      .string()
      .min(1)
      .describe(
        "The prefix to look at, with or without a trailing slash: `database/creds/readonly`. It may begin with a namespace.",
      ),
  }),
  output: z.object({
    allowed: z
      .boolean()
      .describe(
        "The prefix may be revoked: it lies below one mount and does not cover a whole one. If not, nothing is counted.",
      ),
    why: z.string().describe("Why it is not allowed, or empty."),
    prefix: z.string().describe("The given prefix, with one trailing slash."),
    path: z
      .string()
      .describe(
        "The API path that issues these leases, for use in a quota: from the root namespace, and with `/*` if they lie in deeper prefixes.",
      ),
    mount: z.string().describe("The secrets engine or auth method that it lies below; empty if it is not allowed."),
    logins: z.boolean().describe("The prefix is below an auth method, so its leases are logins."),
    leases: z.int().describe("How many leases lie below it, on all levels."),
    more: z
      .boolean()
      .describe("`leases` is a lower bound: counting stopped at 50 000 or after 20 lists, or a list was too long."),
    count: z
      .string()
      .describe("`leases` as text, such as `at least 50000 leases`; empty if the prefix is not allowed."),
    samples: z.array(z.string()).describe("Up to three shortened lease ids."),
    longest_seconds: z
      .int()
      .describe("The longest remaining TTL of the samples; 0 if there are none or they never expire."),
  }),
  sentence: (result) =>
    result.allowed
      ? `${result.prefix} has ${result.count}.`
      : `${result.prefix} cannot be revoked: ${asSentence(result.why)}`,
  policy: [...SCOPE_POLICY, ...LIST_LEASES_POLICY, ...LEASE_LOOKUP_POLICY],
  read: async (context, { prefix: given }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const scope = await readPrefixScope(context, active, given);
    const prefix = canonicalPrefix(given);
    const location = { prefix, path: fromRootNamespace(context, prefix.slice(0, -1)) };
    if (scope.mount === undefined) return { ...NOTHING, ...location, why: scope.why };
    const below = await readLeasesBelow(context, active, { ...scope.location, atMost: MAX_COUNTED });
    return {
      prefix,
      // A quota on auth/userpass/login does not limit auth/userpass/login/alice.
      path: below.isNested ? `${location.path}/*` : location.path,
      allowed: true,
      why: "",
      mount: scope.mount,
      logins: scope.logsOut,
      leases: below.count,
      more: below.more,
      count: describeCount(below),
      samples: [...below.samples],
      longest_seconds: await readLongest(context, active, scope.location.namespace, below.sampleIds),
    };
  },
});

const NOTHING = {
  allowed: false,
  mount: "",
  logins: false,
  leases: 0,
  more: false,
  count: "",
  samples: [],
  longest_seconds: 0,
};

/** Ignores leases that have expired or been revoked since they were listed. */
async function readLongest(
  context: ActionContext,
  active: VaultNode,
  namespace: string,
  ids: readonly string[],
): Promise<number> {
  const found = await Promise.all(ids.map(async (id) => await readLease(context, active, namespace, id)));
  return Math.max(0, ...found.map((lease) => Math.trunc(lease?.ttlSeconds ?? 0)));
}
