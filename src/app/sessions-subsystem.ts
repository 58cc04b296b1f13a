import { toFailure } from "../lib/failure.ts";
import { SESSION_KEYS } from "../people/identity/session-records.ts";
import type { OpenSignIn } from "./open-sign-in.ts";
import type { ServerContext } from "./start-server.ts";
import type { Subsystem } from "./subsystems.ts";

/** Ends the sessions of revoked people even if no one uses them, so that undoing the revocation revives none. */
export function sessionsSubsystem(context: ServerContext): Subsystem {
  const check = async (): Promise<void> => {
    const signIn = await openIfUsed(context);
    await signIn?.checkAtProvider(await signIn.sessions.sweep());
  };
  return { name: "sessions", needs: "store", start: () => {}, check };
}

/** For a reload, which must not wait for the subsystem's next check. */
export async function endRevokedSessions(context: ServerContext): Promise<void> {
  try {
    await (await openIfUsed(context))?.sessions.sweep();
  } catch (error) {
    context.logger.warn("cannot store which sessions are revoked; it is tried again", {
      why: toFailure(error).message,
    });
  }
}

/** Loads the libraries of the sign-in only if there are sessions. Nothing here needs the public address. */
async function openIfUsed(context: ServerContext): Promise<OpenSignIn | undefined> {
  const { config, store } = context;
  if (config.signIn === undefined || (await store.store.records.list(SESSION_KEYS.record(""))).size === 0)
    return undefined;
  return (await import("./open-sign-in.ts")).openSignIn(context, config.signIn, "");
}
