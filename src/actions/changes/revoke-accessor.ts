import { z } from "zod";
import { ownOrigin, tokenByAccessor, type FoundToken } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition } from "../action.ts";
import { tolerateSlowAudit } from "../shared/audit.ts";
import { ifFound, nodeRead, orUnknown, refusedCall } from "../shared/calls.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";
import { watchRevocation, REVOKE, revokeToken, TOKEN_REVOCATION } from "../shared/tokens.ts";

const NAME = "vault.revoke-accessor";

/** Characters of an accessor that are shown: enough to recognise it, too few to use it. */
const SHOWN_CHARACTERS = 6;

const Input = z.strictObject({
  accessor: z
    .string()
    .regex(/^(?!(?:hv[sbr]|[sbr])[.])[\w.-]{1,100}$/u, "the accessor of a token (never the token itself)")
    .describe("The accessor of the token to revoke with its children and their leases, never the token itself."),
  root: z.boolean().default(false).describe("Allows revoking a root token."),
});
type Input = z.infer<typeof Input>;

const action = defineAction({
  name: NAME,
  summary: "Revoke a token by its accessor",
  danger: "disruptive",
  effect: "once",
  input: Input,
  output: z.object({
    display_name: z.string().describe("The name that the revoked token had from its auth method: `userpass-alice`."),
    path: z.string().describe("Where that token was created: `auth/userpass/login/alice`."),
  }),
  ...TOKEN_REVOCATION,
  explain: ({ accessor }) => ({
    call: `PUT auth/token/renew-accessor for two seconds, then PUT auth/token/revoke-accessor on the active node, for ${shortenAccessor(accessor)}`,
    cost: `Whoever holds the token of ${shortenAccessor(accessor)} is logged out, with all its child tokens (thousands take minutes), and all their leases are revoked.`,
    proof: `A new lookup of ${shortenAccessor(accessor)} finds no token.`,
  }),
  preconditions: async (context, input) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, input)),
  perform: async (context, { accessor, root }) => {
    const active = await readActive(context);
    const found = await active.read(tokenByAccessor(accessor), nodeRead(context));
    if (isRoot(found) && !root)
      throw refusedCall(`cannot revoke ${shortenAccessor(accessor)}: it is a root token; say so with \`root: true\``);
    await revokeToken(context, active, accessor);
    return { display_name: found.displayName, path: found.path };
  },
  manualCommand: async (context, { accessor }) =>
    await cliCommand(context, "token revoke -accessor", [accessor], { namespace: context.cluster.namespace }),
  probe: async (context, { accessor }, { at }) =>
    await orUnknown(context, async () => {
      const active = await readActive(context);
      const found = await ifFound(active.read(tokenByAccessor(accessor), nodeRead(context)));
      if (found === undefined)
        return { verdict: "done", evidence: `${active.name} finds no token for ${shortenAccessor(accessor)}` };
      const evidence = `${active.name} still finds the token for ${shortenAccessor(accessor)}`;
      return await watchRevocation(context, active, { tokens: [found], evidence, at });
    }),
  verifyWithinMs: 20_000,
});

/**
 * Revokes a token with its child tokens and all their leases. Vault also reports success for an unknown accessor, so
 * only another lookup proves the effect.
 */
export const revokeAccessor = tolerateSlowAudit(action);

async function readFacts(
  context: ActionContext,
  active: VaultNode,
  { accessor, root }: Input,
): Promise<readonly Precondition[]> {
  const [found, own, permitted] = await Promise.all([
    ifFound(active.read(tokenByAccessor(accessor), nodeRead(context))),
    active.read(ownOrigin, nodeRead(context)),
    readPermittedPrecondition(context, active, [REVOKE], NAME),
  ]);
  return [tokenFact(accessor, found), rootFact(found, root), ownTokenFact(own.accessor === accessor), permitted];
}

function tokenFact(accessor: string, found: FoundToken | undefined): Precondition {
  const fact = { name: "token", ok: found !== undefined };
  if (found === undefined)
    return {
      ...fact,
      value: null,
      text: `no token has the accessor ${shortenAccessor(accessor)}: it has expired, was revoked, or belongs to another namespace`,
    };
  const { displayName, path, type, orphan } = found;
  const policies = [...found.policies].sort();
  return {
    ...fact,
    value: { display_name: displayName, path, type, orphan, policies },
    text: `${shortenAccessor(accessor)} is "${displayName}", created at ${path}, with the policies ${policies.join(", ") || "none"}`,
  };
}

function rootFact(found: FoundToken | undefined, allowed: boolean): Precondition {
  const root = found !== undefined && isRoot(found);
  const text = root
    ? allowed
      ? "it is a ROOT token, and the step allows that"
      : "it is a ROOT token, and the step does not allow that (`root: true`)"
    : "it is not a root token";
  return { name: "root", ok: !root || allowed, value: root, text };
}

function ownTokenFact(own: boolean): Precondition {
  const text = own
    ? "it is the token with which sealwatch reads this cluster"
    : "it is not sealwatch's own token for reading";
  return { name: "not-own", ok: !own, value: own, text };
}

function isRoot({ policies }: FoundToken): boolean {
  return policies.includes("root");
}

function shortenAccessor(accessor: string): string {
  return accessor.length <= SHOWN_CHARACTERS ? accessor : `${accessor.slice(0, SHOWN_CHARACTERS)}…`;
}
