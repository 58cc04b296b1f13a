import express, { type Request, type RequestHandler, type Response } from "express";
import { sendPage } from "../page.ts";
import { refusedPage } from "../pages/error-pages.ts";
import type { SignIn } from "./sign-in.ts";
import { visitorOf, type Visitor } from "./visitor.ts";

/** A submitted form, and the person who sent it. A field that came twice is left out. */
export type SubmittedForm = NonNullable<Visitor["person"]> & { readonly fields: Readonly<Record<string, string>> };

type FormHandler<P> = (submitted: SubmittedForm, request: Request<P>, response: Response) => Promise<void>;

const parseForm = express.urlencoded({ extended: false, limit: "64kb", parameterLimit: 100 });

/**
 * Every form passes here, because a browser sends the cookie, and a proxy its header, with another site's form too.
 * Browsers always say where a form was, and no page can change that.
 */
export function requireOwnPage({ publicUrl }: SignIn): RequestHandler {
  const { origin } = new URL(publicUrl);
  return (request, response, next) => {
    if (request.get("Origin") === origin) next();
    else sendPage(response, refusedPage(`Nothing was done: the form did not come from a page of ${origin}.`));
  };
}

/** For a form that needs a person who is signed in. */
export function handleForm<P>(signIn: SignIn, handle: FormHandler<P>): readonly RequestHandler<P>[] {
  const admit: RequestHandler<P> = async (request, response) => {
    const { person, why = "you are not signed in" } = visitorOf(response);
    if (person === undefined) return sendPage(response, refusedPage(`Nothing was done: ${why}.`));
    const fields = Object.entries((request.body ?? {}) as object).filter(([, value]) => typeof value === "string");
    await handle({ ...person, fields: Object.fromEntries(fields) as SubmittedForm["fields"] }, request, response);
  };
  return [parseForm as RequestHandler<P>, requireOwnPage(signIn) as RequestHandler<P>, admit];
}
