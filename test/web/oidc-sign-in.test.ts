import { afterAll, beforeAll, describe, expect, it, jest } from "@jest/globals";
import { AUDIENCE, makeKey, startIssuer, type Issuer, type TokenParts } from "../people/identity/issuer.ts";
import { LISTED, pageAt, post, startSignInFixture, type SignInFixture } from "./sign-in-fixture.ts";

/* What a real provider would never send. `acceptance/without-slack` signs in at a real one. */
jest.setTimeout(60_000);

let issuer: Issuer;
let fixture: SignInFixture;
beforeAll(async () => {
  issuer = await startIssuer();
  const endpoints = {
    authorization_endpoint: `${issuer.address}/authorize`,
    token_endpoint: `${issuer.address}/token`,
  };
  Object.assign(issuer.published.discovery, endpoints, { id_token_signing_alg_values_supported: ["ES256"] });
  fixture = await startSignInFixture({
    access: { people: LISTED, oidc: { issuer: issuer.address, audience: AUDIENCE } },
    signIn: { sessionKey: { env: "SESSION_KEY" }, oidc: {} },
  });
});
afterAll(async () => {
  await fixture[Symbol.asyncDispose]();
  await issuer[Symbol.asyncDispose]();
});

const now = () => Math.floor(Date.now() / 1000);
const cookiesOf = (response: Response) =>
  response.headers
    .getSetCookie()
    .map((line) => line.split(";")[0])
    .join("; ");

async function idToken({ claims, ...parts }: TokenParts = {}): Promise<string> {
  return await issuer.sign({ ...parts, claims: { sub: "bob", iat: now(), exp: now() + 60, ...claims } });
}

type Attempt = TokenParts & { readonly next?: string; readonly state?: string; readonly cookie?: string };

async function signIn({ next = "/runs", state, cookie, claims, ...parts }: Attempt = {}): Promise<Response> {
  const { address } = fixture.app;
  const begun = await fetch(`${address}/sign-in/begin?next=${encodeURIComponent(next)}`, { redirect: "manual" });
  const params = new URL(begun.headers.get("Location") ?? "").searchParams;
  const token = await idToken({ ...parts, claims: { nonce: params.get("nonce"), ...claims } });
  const body = JSON.stringify({ access_token: "unused", token_type: "Bearer", id_token: token });
  issuer.answer("/token", (_request, response) => response.setHeader("Content-Type", "application/json").end(body));
  const init = { redirect: "manual", headers: { Cookie: cookie ?? cookiesOf(begun) } } as const;
  return await fetch(`${address}/sign-in/callback?code=c&state=${state ?? params.get("state")}`, init);
}

describe("signing in at a provider", () => {
  it("leads back to the page, with a cookie that scripts cannot read and that the sign-out invalidates", async () => {
    const response = await signIn({ next: "/runbooks/sealed-node?node=vault-1" });
    const headers = { Cookie: cookiesOf(response) };

    expect(response.headers.get("Location")).toBe(`${fixture.app.address}/runbooks/sealed-node?node=vault-1`);
    expect(response.headers.getSetCookie().at(-1)).toMatch(/HttpOnly; SameSite=Lax/u);
    expect(await pageAt(fixture, "/sign-in", headers)).toContain("You are bob");
    await post(fixture, "/sign-in/end", {}, headers);
    expect(await pageAt(fixture, "/runs", headers)).toContain("it was signed out");
  });

  it.each(["https://evil.example", "//evil.example", "@evil.example", "/\\evil.example"])(
    "does not lead to %s",
    async (next) => {
      expect((await signIn({ next })).headers.get("Location")).toBe(`${fixture.app.address}/`);
    },
  );

  it.each([
    ["that another browser began", async () => ({ cookie: "" })],
    ["with another state", async () => ({ state: "other" })],
    ["with another nonce", async () => ({ claims: { nonce: "other" } })],
    ["with an expired token", async () => ({ claims: { exp: now() - 3600 } })],
    ["with a token for another client", async () => ({ claims: { aud: "grafana" } })],
    ["with another issuer's token", async () => ({ claims: { iss: "https://evil.example" } })],
    ["with a foreign signature", async () => ({ key: await makeKey("first") })],
  ])("is refused %s", async (_how, attempt) => {
    const response = await signIn(await attempt());

    expect(response.status).toBeGreaterThanOrEqual(400);
    expect(cookiesOf(response)).not.toContain("session");
  });

  it("comes first when a terminal's link is opened", async () => {
    const response = await fetch(`${fixture.app.address}/sign-in/terminal/abc`, { redirect: "manual" });

    expect(response.headers.get("Location")).toMatch(/\/sign-in\/begin\?next=%2Fsign-in%2Fterminal%2Fabc$/u);
  });

  it("makes a proxy's header count for nothing", async () => {
    expect(await pageAt(fixture, "/", fixture.as("bob"))).toContain("you are not signed in");
  });
});

describe("the API", () => {
  it.each([
    ["a fresh ID token", {}, 200],
    ["an expired one", { exp: 1 }, 401],
    ["one for another client", { aud: "grafana" }, 401],
    ["one of a person without a role", { sub: "mallory" }, 403],
  ])("responds to %s with its status", async (_what, claims, status) => {
    const headers = { Authorization: `Bearer ${await idToken({ claims })}` };

    expect((await fetch(`${fixture.app.address}/api/runs`, { headers })).status).toBe(status);
  });
});
