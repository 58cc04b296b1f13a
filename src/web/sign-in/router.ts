import express, { type RequestHandler, type Response, type Router } from "express";
import type { Clock } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import { PENDING_MS, type PendingSignIn } from "../../people/identity/sessions.ts";
import { sendPage, signInUrl } from "../page.ts";
import {
  accountPage,
  assistantTokenPage,
  signInFailedPage,
  terminalCodePage,
  terminalPage,
} from "../pages/account-pages.ts";
import { refusedPage } from "../pages/error-pages.ts";
import { findRoute } from "../server/routes.ts";
import { createSignInLog } from "./failure-log.ts";
import { handleForm, requireOwnPage } from "./forms.ts";
import type { Provider, SignIn } from "./sign-in.ts";
import { createTokenForm } from "./token-form.ts";
import { cookieOf, visitorOf } from "./visitor.ts";

type SignInDependencies = { readonly signIn: SignIn; readonly clock: Clock; readonly logger: Logger };

/** The SHA-256 of a terminal's verifier, in base64url. */
const CHALLENGE = /^[\w-]{43}$/u;

/** Everything below `/sign-in`. */
export function createSignInRouter(dependencies: SignInDependencies): Router {
  const { signIn, logger } = dependencies;
  const { provider, sessions, publicUrl } = signIn;
  const router = express.Router();
  router.get(
    "/",
    forPerson((response, { actor, session }) => sendPage(response, accountPage(actor, session))),
  );
  router.get(
    "/terminal/:challenge",
    forPerson((response, { actor }) => sendPage(response, terminalPage(actor))),
  );
  router.post(
    "/terminal/:challenge",
    ...handleForm<{ challenge: string }>(signIn, async ({ actor, session }, { params: { challenge } }, response) => {
      if (!CHALLENGE.test(challenge))
        return sendPage(response, refusedPage("The link is incomplete. Copy all of it from the terminal."));
      logger.info("a person made a code for a terminal", { person: actor.id });
      sendPage(response, terminalCodePage(await sessions.offerCode(session, challenge)));
    }),
  );
  router.post(
    "/assistant",
    ...handleForm(signIn, async ({ actor, session }, _request, response) => {
      logger.info("a person made a token for an assistant", { person: actor.id });
      sendPage(response, assistantTokenPage(`${publicUrl}/mcp`, await sessions.write("assistant", session), session));
    }),
  );
  if (signIn.proxy !== undefined) return router;
  if (provider === undefined) router.use("/begin", tokenForm(dependencies));
  else {
    const flow = { ...dependencies, provider, logFailure: createSignInLog(logger, dependencies.clock) };
    router.get("/begin", begin(flow)).get("/callback", finish(flow));
  }
  router.post("/end", requireOwnPage(signIn), async (request, response) => {
    // A session that has ended already, as in a second tab, is signed out too. A failing store is no sign-out.
    const token = cookieOf(publicUrl, "session").read(request);
    const session = token && (await sessions.read("browser", token).catch(ignoreDenied));
    if (session !== undefined) await sessions.end(session);
    cookieOf(publicUrl, "session").clear(response);
    response.redirect(303, `${publicUrl}/`);
  });
  return router;
}

function ignoreDenied(error: unknown): undefined {
  if (error instanceof FailureError && error.reason === "denied") return undefined;
  throw error;
}

type Person = NonNullable<ReturnType<typeof visitorOf>["person"]>;

/** Sends an anonymous visitor to the provider first. */
function forPerson(handle: (response: Response, person: Person) => void): RequestHandler {
  return (_request, response) => {
    const { person, why = "the proxy named no person" } = visitorOf(response);
    const url = signInUrl(response);
    if (person !== undefined) handle(response, person);
    else if (url !== undefined) response.redirect(303, url);
    else sendPage(response, refusedPage(`You are not signed in: ${why}.`));
  };
}

type Flow = SignInDependencies & { readonly provider: Provider; readonly logFailure: (error: unknown) => void };

function begin(flow: Flow): RequestHandler {
  const { sessions, publicUrl } = flow.signIn;
  return async ({ query }, response) => {
    const next = returnPage(query["next"]);
    try {
      const { url, pending } = await flow.provider.begin(next);
      cookieOf(publicUrl, "pending").write(response, await sessions.writePending(pending), PENDING_MS);
      response.redirect(303, url);
    } catch (error) {
      explain(flow, response, error, next);
    }
  };
}

function tokenForm({ signIn, clock, logger }: SignInDependencies): Router {
  const { sessions, publicUrl } = signIn;
  return createTokenForm(signIn, logger, async (identity, { query: { next } }, response) => {
    const session = sessions.begin(identity);
    const token = await sessions.write("browser", session);
    logger.info("a person signed in", { person: identity.subject });
    cookieOf(publicUrl, "session").write(response, token, session.expiresAt - clock.now());
    response.redirect(303, publicUrl + returnPage(next));
  });
}

/** The page to which a person returns: any of ours, or else the overview. The limit keeps the cookie below 4 kB. */
function returnPage(next: unknown): string {
  if (typeof next !== "string" || !/^\/[!-[\]-~]{0,1500}$/u.test(next)) return "/";
  const route = findRoute(next.replace(/[?#].*/u, ""));
  return route?.group === "pages" && route.access !== "sign-in" ? next : "/";
}

function finish(flow: Flow): RequestHandler {
  const { signIn, provider, clock, logger } = flow;
  const { sessions, publicUrl } = signIn;
  return async (request, response) => {
    let pending: PendingSignIn | undefined;
    try {
      const cookie = cookieOf(publicUrl, "pending").read(request);
      if (cookie === undefined) throw new FailureError({ reason: "denied", retryable: false, message: NOT_BEGUN });
      pending = await sessions.readPending(cookie);
      const { idToken, refreshToken, readUserinfo } = await provider.finish(
        new URL(request.url, publicUrl).searchParams,
        pending,
      );
      const session = sessions.begin(await signIn.verify(idToken, readUserinfo));
      const { id, role } = await signIn.actorOf(session.identity);
      const { received, untold = [] } = session.identity;
      logger.info("a person signed in", { person: id, role, claims: received, note: untold[0] });
      cookieOf(publicUrl, "pending").clear(response);
      const token = await sessions.write("browser", session);
      if (refreshToken !== undefined) await provider.keepRefreshToken(session.id, refreshToken);
      cookieOf(publicUrl, "session").write(response, token, session.expiresAt - clock.now());
      response.redirect(303, publicUrl + pending.next);
    } catch (error) {
      explain(flow, response, error, pending?.next ?? "/");
    }
  };
}

const NOT_BEGUN = "cannot sign you in: this sign-in was not started in this browser, or is more than ten minutes old";

function explain({ logFailure }: Flow, response: Response, error: unknown, next: string): void {
  if (!(error instanceof FailureError)) throw error;
  logFailure(error);
  sendPage(response, { ...signInFailedPage(error.message, next), status: error.reason === "denied" ? 403 : 502 });
}
