import type { Request, RequestHandler, Response } from "express";
import { FailureError } from "../lib/failure.ts";
import type { Secret } from "../lib/secret.ts";
import { covers, explainDenial, LOG_READER_ROLE, type Actor, type Role } from "../people/access/person.ts";
import { looksLikeSession } from "../people/identity/sessions.ts";
import type { SignIn } from "./sign-in/sign-in.ts";
import { bearerOf, signedInActor } from "./sign-in/visitor.ts";

/** Identifies the caller by the token of `sealwatch login`, or by an ID token of `access.oidc`. */
export async function identify({ sessions, verify, actorOf }: SignIn, request: Request): Promise<Actor> {
  const token = requireToken(request);
  return await actorOf(
    looksLikeSession(token) ? (await sessions.read("terminal", token)).identity : await verify(token),
  );
}

/** The API's data has log lines, callers and paths, so it needs a role, whatever is open to visitors (P18). */
export function requireRole(signIn: SignIn): RequestHandler {
  return async (request, response, next) => {
    const caller = await identify(signIn, request);
    const why = explainDenial(caller, { verb: "see runs and clusters", role: LOG_READER_ROLE });
    response.locals["caller"] = caller;
    if (why === undefined) next();
    else refuse(response, 403, why);
  };
}

/** The person whom `requireRole` has admitted. */
export function callerOf(response: Response): Actor {
  return response.locals["caller"] as Actor;
}

/** For the endpoints that both browsers and scripts call: a sign-in counts, and so does every token of the API. */
export async function hasRole(signIn: SignIn, request: Request, role: Role): Promise<boolean> {
  if (covers((await signedInActor(signIn, request))?.role, role)) return true;
  try {
    return covers((await identify(signIn, request)).role, role);
  } catch (error) {
    if (error instanceof FailureError) return false;
    throw error;
  }
}

export function requireToken(request: Request): Secret {
  const token = bearerOf(request);
  if (token !== undefined) return token;
  throw new FailureError({
    reason: "denied",
    retryable: false,
    message: "the request has no token; run `sealwatch login`",
  });
}

export function refuse(response: Response, status: number, error: string): void {
  if (status === 401) response.set("WWW-Authenticate", 'Bearer realm="sealwatch"');
  response.status(status).json({ error });
}

/** The `code` distinguishes this response from the 404 of a wrong address. */
export function refuseUnknownCluster(response: Response): void {
  response.status(404).json({ error: "there is no such cluster", code: "no-such-cluster" });
}
