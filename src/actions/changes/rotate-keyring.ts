import { z } from "zod";
import type { FailureError } from "../../lib/failure.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { keyringRotation, sysKeyStatus } from "../../vault/endpoints/keys.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { tolerateSlowAudit } from "../shared/audit.ts";
import { changeCall, nodeRead, orUnknown, refusedCall } from "../shared/calls.ts";
import { cliCommand } from "../shared/manual-command.ts";
import {
  CEREMONY_POLICY,
  readActive,
  readActivePreconditions,
  readCeremonyPrecondition,
  readPermittedPrecondition,
} from "../shared/preconditions.ts";

const CALL = { path: "sys/rotate", capabilities: ["update", "sudo"] } as const satisfies PolicyRule;
const NAME = "vault.rotate-keyring";

const action = defineAction({
  name: NAME,
  summary: "Rotate the key that encrypts storage",
  danger: "disruptive",
  effect: "once",
  input: z.strictObject({
    term: z
      .int()
      .min(1)
      .describe(
        "The term of the key to replace, from `vault.key-status`. The call is refused if another key is in use.",
      ),
  }),
  output: z.object({
    replaced_term: z.int().describe("The term of the key that was replaced; the new key has a higher one."),
  }),
  policy: [{ path: "sys/key-status", capabilities: ["read"] }, ...CEREMONY_POLICY],
  grants: [CALL],
  explain: ({ term }) => ({
    call: `PUT sys/rotate on the active node, while the key of term ${term} is in use`,
    cost: `New writes are encrypted with a new key; the key of term ${term} is kept to decrypt older data. No key share is needed and nothing stops, but it cannot be undone. If the call is interrupted, the standbys may not get the key, and may seal themselves when they take over. Then act before the leader changes: if the term is unchanged, rotate again; if it has increased, start the runbook restart-standbys.`,
    proof: `sys/key-status on the active node reports a term above ${term}.`,
  }),
  preconditions: async (context, { term }) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, term)),
  perform: async (context, { term }) => {
    const active = await readActive(context);
    const { term: now } = await active.read(sysKeyStatus, nodeRead(context));
    if (now !== term) throw rotatedMeanwhile(term, now);
    await active.change(keyringRotation, changeCall(context));
    return { replaced_term: term };
  },
  manualCommand: async (context) => await cliCommand(context, "operator rotate"),
  probe: async (context, { term }) => await orUnknown(context, async () => await probeTerm(context, term)),
  verifyWithinMs: 10_000,
});

/**
 * The step names the term of the key to replace (`vault.key-status` reads it). So an approval is for one particular
 * rotation, and the probe compares two numbers instead of clocks: each rotation raises the term by one. If another
 * operator or Vault itself rotates in the meantime, the term changes and the approval is void.
 */
export const rotateKeyring = tolerateSlowAudit(action);

async function readFacts(context: ActionContext, active: VaultNode, term: number): Promise<readonly Precondition[]> {
  const [keys, ceremony, permitted] = await Promise.all([
    active.read(sysKeyStatus, nodeRead(context)),
    readCeremonyPrecondition(context, active),
    readPermittedPrecondition(context, active, [CALL], NAME),
  ]);
  return [termFact(keys.term, term), ceremony, permitted];
}

function termFact(now: number, term: number): Precondition {
  const ok = now === term;
  const text = ok
    ? `the key in use has term ${now}`
    : `the key in use has term ${now}, and the step names term ${term}: it was rotated meanwhile, or never had that term`;
  return { name: "term", ok, value: now, text };
}

async function probeTerm(context: ActionContext, term: number): Promise<Probe> {
  const active = await readActive(context);
  const { term: now } = await active.read(sysKeyStatus, nodeRead(context));
  const evidence = `the key in use on ${active.name} has term ${now}`;
  return { verdict: now > term ? "done" : "not-done", evidence };
}

function rotatedMeanwhile(term: number, now: number): FailureError {
  return refusedCall(
    `cannot rotate the key of term ${term}: the key in use now has term ${now}; check whether another rotation is needed`,
  );
}
