import { z } from "zod";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { rootCredentialRotation, type ConnectionName } from "../../vault/endpoints/database.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition } from "../action.ts";
import { changeCall } from "../shared/calls.ts";
import {
  CONNECTION_INPUT,
  readConnection,
  readSharing,
  SHARING_POLICY,
  SHARING_WITHIN_MS,
  type UserSharing,
} from "../shared/databases.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";

const NAME = "vault.database-rotate-root";
const GRANTS: readonly PolicyRule[] = [{ path: "database/rotate-root/*", capabilities: ["update"] }];

/**
 * Nothing that Vault lets a token read changes with the password. Only the database knows, and only a holder of the old
 * password can test it. So a successful response completes the step, and without one people decide. A minted token
 * works for one request; its policy cannot name the connection, because Vault mints only with policies that exist
 * already.
 */
export const databaseRotateRoot = defineAction({
  name: NAME,
  summary: "Rotate the root password of a database connection",
  danger: "destructive",
  effect: "once",
  input: z.strictObject({
    ...CONNECTION_INPUT,
    user: z
      .string()
      .min(1)
      .describe("The connection's user, from `vault.database-connection`. The call is refused if it has another."),
  }),
  output: z.object({ user: z.string().describe("The user whose password was replaced.") }),
  policy: SHARING_POLICY,
  grants: GRANTS,
  minting: { policies: [{ name: NAME, rules: GRANTS }], nameFor: () => NAME, isSingleUse: true },
  explain: ({ mount, connection, user }) => ({
    call: `POST ${mount}/rotate-root/${connection} on the active node`,
    cost: `The database user ${user} gets a password that only Vault knows, and that cannot be read. Everything else that logs in as ${user} is locked out, and every older snapshot holds an invalid password for ${connection}. It cannot be undone.`,
    proof: `Only Vault's answer. If that is lost, try the old password of ${connection} at the database: if it is refused, the call took effect.`,
  }),
  preconditions: async (context, input) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, input)),
  perform: async (context, input) => {
    const active = await readActive(context);
    await active.change(rootCredentialRotation(input), changeCall(context));
    return { user: input.user };
  },
  withoutProof: () => "answer-suffices",
  describeResponse: () => ({ text: "Vault answered that it has set and stored a new password" }),
  manualCommand: async (context, { mount, connection }) =>
    await cliCommand(context, "write -f", [`${mount}/rotate-root/${connection}`], {
      namespace: context.cluster.namespace,
    }),
  needsConfirmation: true,
  probe: async () => await Promise.resolve({ verdict: "unknown", evidence: "Vault does not show when it rotated" }),
  readWithinMs: SHARING_WITHIN_MS,
  verifyWithinMs: 10_000,
});

async function readFacts(
  context: ActionContext,
  active: VaultNode,
  { user, ...name }: ConnectionName & { readonly user: string },
): Promise<readonly Precondition[]> {
  const found = await readConnection(context, active, name);
  if (found === undefined)
    return [{ name: "user", ok: false, value: null, text: `there is no ${name.mount}/config/${name.connection}` }];
  const call: PolicyRule = { path: rootCredentialRotation(name).path, capabilities: ["update"] };
  const [sharing, permitted] = await Promise.all([
    readSharing(context, active, { ...name, ...found }),
    readPermittedPrecondition(context, active, [call], NAME),
  ]);
  return [userFact(found.user, user), templateFact(found.usesStoredPassword), unsharedUserFact(sharing), permitted];
}

function userFact(now: string, named: string): Precondition {
  const ok = now === named;
  const text = ok
    ? `the connection's user is ${now}`
    : `the connection's user is "${now}", and the step names ${named}`;
  return { name: "user", ok, value: now, text };
}

function templateFact(ok: boolean): Precondition {
  const text = ok
    ? "Vault logs in with the password that it stores"
    : "the URL lacks {{username}} or {{password}}: Vault would change the password and keep using the old one";
  return { name: "template", ok, value: ok, text };
}

function unsharedUserFact({ shared, alike, unread }: UserSharing): Precondition {
  const text = [
    shared.length === 0
      ? "no other connection or static role of the mount was seen to use this user on this server"
      : `the user is shared with ${shared.join(", ")}`,
    ...(alike.length === 0 ? [] : [`the same name at another address: ${alike.join(", ")}`]),
    ...(unread.length === 0 ? [] : [`not read: ${unread.join(", ")}`]),
  ].join("; ");
  const value = { shared: [...shared], alike: [...alike], all_read: unread.length === 0 };
  return { name: "alone", ok: shared.length === 0, value, text };
}
