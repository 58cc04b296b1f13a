import { createHash } from "node:crypto";
import type { CookieOptions, Request, RequestHandler, Response } from "express";
import { FailureError } from "../../lib/failure.ts";
import { Secret } from "../../lib/secret.ts";
import { covers, type Actor } from "../../people/access/person.ts";
import type { Session } from "../../people/identity/sessions.ts";
import { isTrusted } from "../server/server.ts";
import type { SignIn } from "./sign-in.ts";

/** The person who requests a page. */
export type Visitor = {
  /** Undefined if sign-in is not configured. */
  readonly signIn: SignIn | undefined;
  readonly person: { readonly actor: Actor; readonly session: Session } | undefined;
  /** Why the cookie or the header that came with the request was not accepted. */
  readonly why: string | undefined;
  /** If false, the visitor gets only the summary pages, without runs, incidents and names. */
  readonly mayRead: boolean;
};

export function visitorOf(response: Response): Visitor {
  const { visitor } = response.locals as { readonly visitor?: Visitor };
  return visitor ?? { signIn: undefined, person: undefined, why: undefined, mayRead: isTrusted(response) };
}

/** A visitor whose sign-in is not valid is anonymous, and is told why. */
export function identifyVisitor(signIn: SignIn): RequestHandler {
  return async (request, response, next) => {
    response.locals["visitor"] = await visitorWith(signIn, sessionOf(signIn, request));
    next();
  };
}

/** The person whose cookie, or whose proxy's header, came with the request. */
export async function signedInActor(signIn: SignIn, request: Request): Promise<Actor | undefined> {
  return (await visitorWith(signIn, sessionOf(signIn, request))).person?.actor;
}

async function visitorWith(signIn: SignIn, reading: Promise<Session | undefined>): Promise<Visitor> {
  let person: Visitor["person"];
  let why: string | undefined;
  try {
    const session = await reading;
    person = session && { session, actor: await signIn.actorOf(session.identity) };
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    why = error.message;
  }
  return { signIn, person, why, mayRead: signIn.anonymous === "everything" || covers(person?.actor.role, "viewer") };
}

async function sessionOf({ proxy, sessions, publicUrl }: SignIn, request: Request): Promise<Session | undefined> {
  if (proxy !== undefined) {
    const identity = await proxy(request);
    return identity && sessions.begin(identity);
  }
  const token = cookieOf(publicUrl, "session").read(request);
  return token && (await sessions.read("browser", token));
}

type Cookie = {
  readonly read: (request: Request) => Secret | undefined;
  readonly write: (response: Response, token: Secret, maxAgeMs: number) => void;
  readonly clear: (response: Response) => void;
};

/** The prefix `__Host-` keeps other hosts of the domain from planting it. The hash keeps two sealwatches apart. */
export function cookieOf(publicUrl: string, kind: "session" | "pending"): Cookie {
  const secure = publicUrl.startsWith("https:");
  const hash = createHash("sha256").update(publicUrl).digest("hex").slice(0, 8);
  const name = `${secure ? "__Host-" : ""}sealwatch-${kind}-${hash}`;
  // Lax, so that the link in an alert opens signed in.
  const options: CookieOptions = { httpOnly: true, secure, sameSite: "lax", path: "/" };
  return {
    read: (request) => {
      const pair = request.headers.cookie?.split(/;\s*/u).find((each) => each.startsWith(`${name}=`));
      return pair === undefined ? undefined : new Secret(pair.slice(name.length + 1));
    },
    write: (response, token, maxAge) => void response.cookie(name, token.reveal(), { ...options, maxAge }),
    clear: (response) => void response.clearCookie(name, options),
  };
}

/** Undefined if the request has no such header. */
export function bearerOf(request: Request): Secret | undefined {
  const token = /^Bearer +(?<token>\S+)$/iu.exec(request.get("Authorization") ?? "")?.groups?.["token"];
  return token === undefined ? undefined : new Secret(token);
}
