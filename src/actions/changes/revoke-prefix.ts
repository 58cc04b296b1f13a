import { z } from "zod";
import { LIST_LEASES_POLICY, type LeaseLocation } from "../../diagnosis/leases/list-leases.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { withChildNamespaces, type PolicyRule } from "../../vocabulary/vault-policy.ts";
import { irrevocableLeaseIds, prefixRevocation } from "../../vault/endpoints/leases.ts";
import { inNamespace, namespacePath } from "../../vault/endpoints/namespaces.ts";
import { ownOrigin } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { requireApproved } from "../shared/approved.ts";
import { tolerateSlowAudit } from "../shared/audit.ts";
import { changeCall, nodeRead, orUnknown, refusedCall } from "../shared/calls.ts";
import {
  canonicalPrefix,
  describeCount,
  LEASE_LOOKUP_POLICY,
  readLease,
  readLeasesBelow,
  readPrefixScope,
  SCOPE_POLICY,
  shortened,
  type LeasesBelow,
  type PrefixScope,
} from "../shared/leases.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { fromRootNamespace } from "../shared/namespaces.ts";
import { readClockAhead } from "../shared/nodes.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";

const NAME = "vault.revoke-prefix";

/**
 * Counting for the gate stops here: a higher number changes no decision, and long lists are expensive for the server.
 */
const MANY_LEASES = 5000;
/** The probe needs an exact count to see it fall. One list holds about this many leases. */
const MAX_COUNTED = 50_000;
const SHOWN_IRREVOCABLE = 3;
/**
 * The probe looks up at most this many leases one by one. If more remain and their number does not fall, it cannot
 * report success.
 */
const MAX_LOOKUPS = 200;

const Input = z.strictObject({
  prefix: z
    .string()
    .min(1)
    .describe(
      "An exact prefix below a mount, never a whole mount: `database/creds/readonly`. It may begin with a namespace.",
    ),
});
type Input = z.infer<typeof Input>;

const action = defineAction({
  name: NAME,
  summary: "Revoke every lease below an exact prefix",
  danger: "destructive",
  effect: "once",
  input: Input,
  output: z.object({ prefix: z.string().describe("The prefix whose leases were revoked, with a trailing slash.") }),
  policy: [
    ...SCOPE_POLICY,
    ...LIST_LEASES_POLICY,
    ...withChildNamespaces([{ path: "sys/leases", capabilities: ["read", "sudo"] }]),
    ...LEASE_LOOKUP_POLICY,
    { path: "auth/token/lookup-self", capabilities: ["read"] },
  ],
  grants: withChildNamespaces([{ path: "sys/leases/revoke-prefix/*", capabilities: ["update", "sudo"] }]),
  explain: ({ prefix }) => ({
    call: `PUT sys/leases/revoke-prefix for ${canonicalPrefix(prefix).slice(0, -1)} on the active node, with sync: false`,
    cost: `Every secret leased below ${prefix} stops working, and every client that uses one fails until it gets a new one. Below auth/, those clients are logged out. It cannot be undone. New leases can still be created: stop their source first.`,
    proof: `No lease is left below ${prefix}, except those created after the call.`,
  }),
  preconditions: async (context, { prefix }) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, prefix)),
  perform: async (context, { prefix }) => {
    const active = await readActive(context);
    const scope = await readPrefixScope(context, active, prefix);
    if (scope.mount === undefined)
      throw refusedCall(`cannot revoke below ${prefix}: ${scope.why}; correct the step's \`with\``);
    requireApproved(context, { fact: "scope", field: "mount" }, scope.mount, `the mount of ${prefix}`);
    await active.change(
      inNamespace(scope.location.namespace, prefixRevocation(scope.location.prefix)),
      changeCall(context),
    );
    return { prefix: canonicalPrefix(prefix) };
  },
  manualCommand: async (context, { prefix }) => {
    const { location } = await readPrefixScope(context, await readActive(context), prefix);
    const namespace = namespacePath(context.cluster.namespace) + location.namespace;
    return await cliCommand(context, "lease revoke -prefix", [location.prefix], { namespace });
  },
  probe: async (context, { prefix }, { at }) =>
    await orUnknown(context, async () => await probeLeases(context, prefix, at)),
  // OpenBao revokes a few hundred leases per second, and far fewer with a slow backend.
  probeEveryMs: 10_000,
  verifyWithinMs: 600_000,
});

/**
 * Vault revokes the leases in the background. Their number changes all the time, so approvers approve the prefix and a
 * class (none, some, many); the number is only shown.
 */
export const revokePrefix = tolerateSlowAudit(action);

async function readFacts(context: ActionContext, active: VaultNode, prefix: string): Promise<readonly Precondition[]> {
  const scope = await readPrefixScope(context, active, prefix);
  // Do not count below a refused prefix: listing a whole mount can overload the server.
  if (scope.mount === undefined) return [scopeFact(prefix, scope)];
  const call: PolicyRule = {
    path: revocationPath(scope.location),
    capabilities: ["update", "sudo"],
  };
  const [below, own, permitted] = await Promise.all([
    readLeasesBelow(context, active, { ...scope.location, atMost: MANY_LEASES }),
    active.read(ownOrigin, nodeRead(context)),
    readPermittedPrecondition(context, active, [call], NAME),
  ]);
  const holdsOwn = `${namespacePath(own.namespace_path)}${own.path}/`.startsWith(
    fromRootNamespace(context, canonicalPrefix(prefix)),
  );
  return [scopeFact(prefix, scope), leasesFact(prefix, below), ownFact(prefix, holdsOwn), permitted];
}

function revocationPath({ namespace, prefix }: LeaseLocation): string {
  return `${namespace}sys/leases/revoke-prefix/${prefix.slice(0, -1)}`;
}

function scopeFact(prefix: string, scope: PrefixScope): Precondition {
  const value = { prefix: canonicalPrefix(prefix), mount: scope.mount ?? null };
  if (scope.mount === undefined)
    return { name: "scope", ok: false, value, text: `${prefix} may not be revoked: ${scope.why}` };
  const text = scope.logsOut
    ? `${prefix} lies below the auth method ${scope.mount}: these leases are logins, and REVOKING THEM LOGS OUT PEOPLE AND APPLICATIONS`
    : `${prefix} lies below the secrets engine ${scope.mount}`;
  const where = scope.location.namespace === "" ? "" : `; the call goes to the namespace ${scope.location.namespace}`;
  return { name: "scope", ok: true, value, text: text + where, ...(scope.logsOut && { warning: true }) };
}

function leasesFact(prefix: string, below: LeasesBelow): Precondition {
  const value = below.count === 0 && !below.more ? "none" : below.count >= MANY_LEASES || below.more ? "many" : "some";
  const samples = below.samples.length === 0 ? "" : `, for instance ${below.samples.join(", ")}`;
  const text =
    value === "none" ? `there is no lease below ${prefix}` : `${describeCount(below)} below ${prefix}${samples}`;
  return { name: "leases", ok: value !== "none", value, text };
}

function ownFact(prefix: string, own: boolean): Precondition {
  const text = own
    ? `sealwatch's own token for reading was created below ${prefix}: it would be revoked with the rest`
    : `sealwatch's own token for reading was not created below ${prefix}`;
  return { name: "not-own", ok: !own, value: own, text };
}

/**
 * Vault does not show its revocation queue, so this counts twice: a falling number means that the revocation is
 * running. Leases created after the call (by good clients, or through a quota) were not meant to be revoked, and do not
 * count.
 */
async function probeLeases(context: ActionContext, prefix: string, since: Timestamp): Promise<Probe> {
  const active = await readActive(context);
  const { location, why } = await readPrefixScope(context, active, prefix);
  // A list in the wrong namespace is empty too.
  if (why !== undefined) return { verdict: "unknown", evidence: `cannot count the leases below ${prefix}: ${why}` };
  const at = { ...location, atMost: MAX_COUNTED, samples: MAX_LOOKUPS };
  const first = await readLeasesBelow(context, active, at);
  if (isNone(first)) return { verdict: "done", evidence: `${active.name} lists no lease below ${prefix}` };
  const irrevocable = await readIrrevocable(context, active, location);
  const second = await readLeasesBelow(context, active, at);
  if (isNone(second)) return { verdict: "done", evidence: `${active.name} lists no lease below ${prefix}` };
  const left = `${describeCount(second)} left below ${prefix} on ${active.name}${irrevocable}`;
  if (second.more) return { verdict: "unknown", evidence: `${left}; too many to tell whether their number is falling` };
  if (second.count < first.count) return { verdict: "under-way", evidence: `${left}, and falling` };
  const { older, newer } = await readLeasesSince(context, active, { ...location, ids: second.sampleIds, since });
  const young = older === 0 && irrevocable === "";
  if (young && newer === second.count)
    return { verdict: "done", evidence: `${left}, ${newer === 1 ? "" : "all "}created after the call` };
  if (young)
    return {
      verdict: "unknown",
      evidence: `${left}; ${newer} were created after the call, the others were not looked up`,
    };
  return {
    verdict: "not-done",
    evidence: `${left}, and not falling; new ones may be created just as fast: stop their source`,
  };
}

function isNone({ count, more }: LeasesBelow): boolean {
  return count === 0 && !more;
}

/** Leases that Vault gave up on stay in the list forever, and their secrets keep working in the backend. */
async function readIrrevocable(
  context: ActionContext,
  active: VaultNode,
  { namespace, prefix }: LeaseLocation,
): Promise<string> {
  const all = await active.read(inNamespace(namespace, irrevocableLeaseIds), nodeRead(context));
  const ids = all.filter((id) => id.startsWith(prefix));
  if (ids.length === 0) return "";
  const named = ids.slice(0, SHOWN_IRREVOCABLE).map(shortened).join(", ");
  return `, ${ids.length} of them irrevocable (${named}): fix the backend's credentials first`;
}

/**
 * Margin for comparing clocks (half a second, plus the round trip). A lease created this soon after `since` counts as
 * older.
 */
const CLOCK_MARGIN_MS = 2000;

const Time = z.coerce.date().transform((time) => time.getTime());

/** Leases that are gone count as neither. */
type LeasesSince = { readonly older: number; readonly newer: number };

/**
 * Looks the leases up one by one and counts those certainly created after `since` (our clock). A lease without an issue
 * time counts as older.
 */
async function readLeasesSince(
  context: ActionContext,
  active: VaultNode,
  { namespace, ids, since }: LeaseLocation & { readonly ids: readonly string[]; readonly since: Timestamp },
): Promise<LeasesSince> {
  const after = since + (await readClockAhead(context, active)) + CLOCK_MARGIN_MS;
  let older = 0;
  let newer = 0;
  for (const id of ids) {
    const lease = await readLease(context, active, namespace, id);
    if (lease === undefined) continue;
    if ((Time.safeParse(lease.issued).data ?? 0) > after) newer++;
    else older++;
  }
  return { older, newer };
}
