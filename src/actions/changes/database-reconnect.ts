import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { connectionReset, type ConnectionName, type DatabaseConnection } from "../../vault/endpoints/database.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { changeCall, orUnknown, refusedCall } from "../shared/calls.ts";
import { CONNECTION_INPUT, CONNECTION_POLICY, readConnection } from "../shared/databases.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";

const NAME = "vault.database-reconnect";

/**
 * Proves that the password which Vault stores works. New credentials would not prove it: Vault may make them over a
 * connection that it opened with an earlier password.
 */
export const databaseReconnect = defineAction({
  name: NAME,
  summary: "Make Vault log in to a database again",
  danger: "reversible",
  effect: "idempotent",
  input: z.strictObject(CONNECTION_INPUT),
  output: z.object({ connection: z.string().describe("The name of the connection that logged in.") }),
  policy: CONNECTION_POLICY,
  grants: [{ path: "database/reset/*", capabilities: ["update"] }],
  explain: ({ mount, connection }) => ({
    call: `POST ${mount}/reset/${connection} on the active node`,
    cost: `Vault closes its own connections for ${connection} and logs in again. Issued credentials are not affected. If its password is already wrong, it cannot issue or revoke any until that is fixed.`,
    proof: `Vault reports success only after the database has accepted the login of ${connection}.`,
  }),
  preconditions: async (context, name) =>
    await readActivePreconditions(context, async (active) => [
      verifiesFact(name, await readConnection(context, active, name)),
      await readPermittedPrecondition(context, active, [{ ...connectionReset(name), capabilities: ["update"] }], NAME),
    ]),
  perform: async (context, name) => {
    const active = await readActive(context);
    try {
      await active.change(connectionReset(name), changeCall(context));
    } catch (error) {
      // There is nothing to probe for after these: without a successful response, no login was seen.
      if (!(error instanceof FailureError) || !["server-error", "timeout"].includes(error.reason)) throw error;
      throw refusedCall(`cannot log in to the database of ${name.connection}: ${error.message}`);
    }
    return { connection: name.connection };
  },
  manualCommand: async (context, { mount, connection }) =>
    await cliCommand(context, "write -f", [`${mount}/reset/${connection}`], { namespace: context.cluster.namespace }),
  needsConfirmation: true,
  probe: async (context, name, { isAnswered = false }) =>
    await orUnknown(context, async () => await evaluateResponse(context, name, isAnswered)),
  verifyWithinMs: 5000,
});

function verifiesFact({ mount, connection }: ConnectionName, found: DatabaseConnection | undefined): Precondition {
  const fact = { name: "verifies", ok: found?.verifies === true, value: found?.verifies ?? null };
  if (found === undefined) return { ...fact, text: `there is no ${mount}/config/${connection}` };
  const text = found.verifies
    ? `Vault logs in whenever it opens ${connection}`
    : `${connection} has verify_connection=false, so Vault would report success without a login`;
  return { ...fact, text };
}

/** The response is the proof, unless `verify_connection` was switched off meanwhile. */
async function evaluateResponse(context: ActionContext, name: ConnectionName, isAnswered: boolean): Promise<Probe> {
  const found = await readConnection(context, await readActive(context), name);
  if (found?.verifies !== true) return { verdict: "not-done", evidence: verifiesFact(name, found).text };
  if (!isAnswered) return { verdict: "not-done", evidence: `no login of ${name.connection} was seen` };
  return { verdict: "done", evidence: `the database accepted a new login of ${name.connection}` };
}
