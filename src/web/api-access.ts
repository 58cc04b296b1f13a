import type { Request, Response } from "express";
import { FailureError } from "../lib/failure.ts";
import type { Secret } from "../lib/secret.ts";
import type { Actor } from "../people/access/person.ts";
import { looksLikeSession } from "../people/identity/sessions.ts";
import type { SignIn } from "./sign-in/sign-in.ts";
import { bearerOf } from "./sign-in/visitor.ts";

/** Identifies the caller by the token of `sealwatch login`, or by an ID token of `access.oidc`. */
export async function identify({ sessions, verify, actorOf }: SignIn, request: Request): Promise<Actor> {
  const token = requireToken(request);
  return await actorOf(
    looksLikeSession(token) ? (await sessions.read("terminal", token)).identity : await verify(token),
  );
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

/** The `code` distinguishes this response from the 404 of an older server. */
export function refuseUnknownCluster(response: Response): void {
  response.status(404).json({ error: "there is no such cluster", code: "no-such-cluster" });
}
