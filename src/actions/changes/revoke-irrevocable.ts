import { z } from "zod";
import { FailureError, serverMessageOf, statusCodeOf } from "../../lib/failure.ts";
import { shellWord } from "../../lib/shell-word.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { leaseRevocation, type IrrevocableLease } from "../../vault/endpoints/leases.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition } from "../action.ts";
import { requireApproved } from "../shared/approved.ts";
import { changeCall, orUnknown, refusedCall } from "../shared/calls.ts";
import {
  describeErrors,
  IRREVOCABLE_POLICY,
  listIrrevocable,
  readCountedMounts,
  requireMount,
  type CountedMount,
} from "../shared/irrevocable.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";

const NAME = "vault.revoke-irrevocable";

const REVOKE: PolicyRule = { path: "sys/leases/revoke", capabilities: ["update"] };

const PERFORM_MS = 300_000;
/** No further revocation starts after this time, so that the last response arrives within the call's limit. */
const START_WITHIN_MS = 180_000;

/**
 * Revokes by id, because a revocation by prefix would take the healthy leases of the same role too. It never forces:
 * a lease goes only when its backend has removed the credential.
 */
export const revokeIrrevocable = defineAction({
  name: NAME,
  summary: "Try again to revoke a mount's irrevocable leases",
  danger: "disruptive",
  effect: "idempotent",
  input: z.strictObject({ mount: z.string().min(1).describe("The mount's path or accessor: `database/`.") }),
  output: z.object({ revoked: z.int().describe("How many leases were revoked. If one was not, the action fails.") }),
  policy: IRREVOCABLE_POLICY,
  grants: [REVOKE],
  explain: ({ mount }) => ({
    call: `PUT sys/leases/revoke on the active node, with sync: true, once for each lease of ${mount} that is irrevocable at that moment`,
    cost: `The backend of ${mount} permanently removes these credentials. Their leases have expired, but a client that still uses one fails from then on. Healthy leases are not touched.`,
    proof: `Vault counts no irrevocable lease of ${mount}.`,
  }),
  preconditions: async (context, { mount }) =>
    await readActivePreconditions(context, async (active) => [
      leasesFact(await readMount(context, active, mount)),
      await readPermittedPrecondition(context, active, [REVOKE], NAME),
    ]),
  perform: async (context, { mount: wanted }) => {
    const active = await readActive(context);
    const mount = await readMount(context, active, wanted);
    requireApproved(context, { fact: "irrevocable" }, mount.accessor, `the mount ${mount.name}`);
    const leases = await listIrrevocable(context, active, mount);
    const { revoked, refusals } = await revokeEach(context, active, leases);
    if (refusals.length === 0 && revoked >= mount.irrevocable) return { revoked };
    const why =
      refusals.length > 0
        ? `the backend still refuses ${describeErrors(refusals).join(", ")}; fix that, then retry`
        : "the others did not fit into one call; retry";
    throw refusedCall(`cannot revoke all irrevocable leases of ${mount.name}: ${revoked} revoked, and ${why}`);
  },
  manualCommand: async (context, { mount }) => {
    const node = await readActive(context);
    const leases = await listIrrevocable(context, node, await readMount(context, node, mount));
    const revocation = await cliCommand(context, "lease revoke -sync", [], {
      node,
      namespace: context.cluster.namespace,
    });
    // More would not fit into a message. The next ones are shown when these are gone.
    const ids = leases
      .map(({ id }) => shellWord(id))
      .toSorted()
      .slice(0, 20);
    return `for id in ${ids.join(" ")}; do ${revocation} -- "$id"; done`;
  },
  probe: async (context, { mount }) =>
    await orUnknown(context, async () => {
      const active = await readActive(context);
      const counted = await readMount(context, active, mount);
      return {
        verdict: counted.irrevocable === 0 ? "done" : "not-done",
        evidence: `${active.name}: ${describeMount(counted)}`,
      };
    }),
  performWithinMs: PERFORM_MS,
  verifyWithinMs: 10_000,
});

async function readMount(context: ActionContext, active: VaultNode, wanted: string): Promise<CountedMount> {
  return requireMount(await readCountedMounts(context, active), wanted);
}

/** More leases become irrevocable while a backend is broken, so the number is only shown. */
function leasesFact(mount: CountedMount): Precondition {
  return { name: "irrevocable", ok: mount.irrevocable > 0, value: mount.accessor, text: describeMount(mount) };
}

function describeMount({ name, irrevocable }: CountedMount): string {
  return `${name} has ${irrevocable === 0 ? "no" : irrevocable} irrevocable lease${irrevocable > 1 ? "s" : ""}`;
}

/** One at a time, to spare a backend that has just come back. A refusal does not stop the others; Vault's failure does. */
async function revokeEach(context: ActionContext, active: VaultNode, leases: readonly IrrevocableLease[]) {
  const until = context.clock.now() + START_WITHIN_MS;
  const refusals: string[] = [];
  let revoked = 0;
  for (const { id } of leases) {
    if (context.clock.now() > until) break;
    const refusal = await revoke(context, active, id);
    if (refusal === undefined) revoked++;
    else refusals.push(refusal);
    context.progress?.(`${revoked} of ${leases.length} revoked, ${refusals.length} refused`);
  }
  return { revoked, refusals };
}

/** Gives the backend's refusal, or undefined if the lease is gone. */
async function revoke(context: ActionContext, active: VaultNode, id: string): Promise<string | undefined> {
  try {
    await active.change(leaseRevocation(id), changeCall(context));
    return undefined;
  } catch (error) {
    if (!(error instanceof FailureError) || statusCodeOf(error) !== 400) throw error;
    return serverMessageOf(error) ?? error.message;
  }
}
