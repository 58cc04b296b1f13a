import express, { type Router } from "express";
import { FailureError } from "../../lib/failure.ts";
import { html, type Page } from "../../lib/html.ts";
import type { Logger } from "../../lib/logger.ts";
import { Secret } from "../../lib/secret.ts";
import type { Identity } from "../../people/access/identity.ts";
import { sendPage } from "../page.ts";
import { requireOwnPage } from "./forms.ts";
import type { SignIn } from "./sign-in.ts";

/** Begins the session, and leads to the page that the visitor came from. */
type Admit = (identity: Identity, request: express.Request, response: express.Response) => Promise<void>;

/** `/sign-in/begin` where there is no provider: people type their personal token. */
export function createTokenForm(signIn: SignIn, logger: Logger, admit: Admit): Router {
  const router = express.Router();
  router.get("/", (_request, response) => sendPage(response, formPage()));
  router.post(
    "/",
    requireOwnPage(signIn),
    express.urlencoded({ extended: false, limit: "4kb" }),
    async (request, response) => {
      const { token } = (request.body ?? {}) as { readonly token?: unknown };
      try {
        await admit(await signIn.verify(new Secret(typeof token === "string" ? token.trim() : "")), request, response);
      } catch (error) {
        if (!(error instanceof FailureError)) throw error;
        logger.warn("a sign-in with a personal token failed", { why: error.message });
        sendPage(response, { ...formPage(error.message), status: error.reason === "denied" ? 403 : 503 });
      }
    },
  );
  return router;
}

function formPage(why?: string): Page {
  const body = html`<h1>Sign in</h1>
    ${why !== undefined && html`<section class="alarm"><p role="alert">You are not signed in: ${why}.</p></section>`}
    <section><form method="post">
      <label><b>Your personal token</b> <span class="soft">For sealwatch. Do not enter a Vault token.</span>
        <input type="password" name="token" required autocomplete="current-password" /></label>
      <button class="go">Sign in</button></form></section>`;
  return { title: "Sign in", body };
}
