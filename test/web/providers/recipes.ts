import { readFile } from "node:fs/promises";
import { parse } from "yaml";

type Recipe = { signIn: { oidc?: object }; access: { oidc?: object } };

type Changes = { readonly issuer?: string; readonly scopes?: readonly string[]; readonly oidc?: object };

export const CLIENT_ID = "sealwatch";

/** The configuration below a heading of the manual, with the secrets of `startSignInFixture` and this issuer. */
export async function recipe(heading: string, { issuer, scopes, oidc }: Changes = {}) {
  const page = await readFile("docs/sign-in.md", "utf8");
  const [, text = ""] = new RegExp(`^#+ ${heading}\n[^]*?\`\`\`yaml\n([^]*?)\`\`\``, "mu").exec(page) ?? [];
  const { signIn, access } = parse(text) as Recipe;
  const keyed = { ...signIn, sessionKey: { env: "SESSION_KEY" } };
  if (issuer === undefined) return { signIn: keyed, access };
  return {
    signIn: { ...keyed, oidc: { ...signIn.oidc, clientSecret: { env: "CLIENT" }, ...(scopes && { scopes }) } },
    access: { ...access, oidc: { ...access.oidc, issuer, audience: CLIENT_ID, ...oidc } },
  };
}
