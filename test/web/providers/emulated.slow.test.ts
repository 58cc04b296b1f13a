import { describe, expect, it, jest } from "@jest/globals";
import { CLIENT_SECRET, startSignInFixture } from "../sign-in-fixture.ts";
import { ENTRA_ID, GOOGLE, OKTA, STANDARD, startEmulatedProvider, type Vendor } from "./emulated-provider.ts";
import { recipe } from "./recipes.ts";
import { newVisitor } from "./visit.ts";

jest.setTimeout(120_000);

const BOB_APPROVES = /You are bob Role approver/u;

async function start(heading: string, vendor: Vendor, changes: Parameters<typeof recipe>[1] = {}) {
  await using stack = new AsyncDisposableStack();
  const provider = stack.use(await startEmulatedProvider(vendor));
  const fixture = stack.use(await startSignInFixture(await recipe(heading, { issuer: provider.issuer, ...changes })));
  provider.allow(`${fixture.app.address}/sign-in/callback`);
  const owned = stack.move();
  return {
    /** The page on which a new visitor lands, and what was logged and requested from the provider meanwhile. */
    signIn: async (now: Partial<Vendor> = {}) => {
      Object.assign(provider, { vendor: { ...vendor, ...now }, paths: [] });
      const before = fixture.log().length;
      const page = await newVisitor()(`${fixture.app.address}/sign-in`);
      return { ...page, log: fixture.log().slice(before), paths: provider.paths };
    },
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

describe("the manual's recipe", () => {
  it.each([
    ["Entra ID", ENTRA_ID, false],
    ["Google", GOOGLE, false],
    ["Okta", OKTA, true],
  ])(
    "for %s signs bob in as an approver, and queries userinfo only for what is missing",
    async (name, vendor, queriesUserinfo) => {
      await using site = await start(name, vendor);

      const { text, paths } = await site.signIn();

      expect(text).toMatch(BOB_APPROVES);
      expect(text).toMatch(/Claims received email, .*sub/u);
      expect(paths.includes("/me")).toBe(queriesUserinfo);
    },
  );
});

describe("at Entra ID", () => {
  it("an address needs xms_edov, and too many groups are explained", async () => {
    await using site = await start("Entra ID", ENTRA_ID, { oidc: { subjectClaim: "email", groupsClaim: "groups" } });
    const proven = { ...ENTRA_ID.idToken, xms_edov: true };
    const many = Array.from(
      { length: 500 },
      (_, index) => `5f1c0d52-7a0e-4b8e-9d34-${String(index).padStart(12, "0")}`,
    );
    const elsewhere = { _claim_names: { groups: "src1" }, _claim_sources: { src1: { endpoint: "http://127.0.0.1/" } } };

    const unproven = await site.signIn();
    const disowned = await site.signIn({ idToken: { ...proven, xms_edov: false } });
    const member = await site.signIn({ idToken: { ...proven, groups: [...many, "vault-approver"] } });
    const overage = await site.signIn({ idToken: { ...proven, ...elsewhere } });

    expect(unproven).toMatchObject({ status: 403, text: expect.stringMatching(/xms_edov.*oid/u) });
    expect(unproven.log).toContain("a sign-in failed");
    expect(disowned.status).toBe(403);
    expect(member.text).toContain("You are bob@example.com Role approver");
    expect(overage.text).toMatch(/there are too many.*Role None/u);
    expect(overage.log).toContain("there are too many");
  });

  it("the scope groups is blamed, not the secret, and only the log has the provider's error description", async () => {
    await using site = await start("Entra ID", ENTRA_ID, { scopes: ["email", "groups"] });

    const { status, text, html, log } = await site.signIn();

    expect([status, text]).toEqual([403, expect.stringContaining("signIn.oidc.scopes (email, groups)")]);
    expect(text).not.toMatch(/clientSecret|AADSTS/u);
    expect(html).toContain('href="/sign-in/begin?next=%2Fsign-in">Try again');
    expect(log).toContain('"description":"AADSTS650053: The scope does not exist. Trace ID: 1"');
  });
});

describe("at a provider that has claims only at userinfo", () => {
  it("they count for the token's person alone, and each failure is explained and logged", async () => {
    await using site = await start("Okta", STANDARD);
    const verified = { email: "bob@example.com", email_verified: true };
    const quoting = { error: "invalid_client", error_description: `${CLIENT_SECRET} has expired` };
    const failures: readonly (readonly [Partial<Vendor>, string])[] = [
      [{ endpoints: { "/me": [200, { ...OKTA.userinfo, sub: "u2" }] } }, "describes another person"],
      [{ endpoints: { "/me": [503, {}] } }, "it answers HTTP 503"],
      [{ userinfo: { ...verified, email_verified: false } }, "verified at the provider"],
      [{ userinfo: { groups: ["vault-approver"] } }, "no claim email, only groups, sub"],
      [{ refusal: { error: "access_denied", error_description: "not assigned" } }, "assign you to this application"],
      [{ endpoints: { "/token": [401, quoting] } }, "signIn.oidc.clientSecret"],
      [{ endpoints: { "/.well-known/openid-configuration": [404, {}] } }, "access.oidc.issuer"],
      [{ endpoints: { "/.well-known/openid-configuration": [200, { issuer: "http://127.0.0.1/x" }] } }, "calls itself"],
    ];

    expect((await site.signIn()).text).toMatch(BOB_APPROVES);
    for (const [now, why] of failures) {
      const { text, log } = await site.signIn(now);

      expect(text).toMatch(new RegExp(`Sign-in failed.*${why}`, "u"));
      expect(log).toMatch(new RegExp(`^(?=.*a sign-in failed).*${why}`, "mu"));
      expect(log).not.toContain(CLIENT_SECRET);
    }
    const { text, log } = await site.signIn({ idToken: verified, endpoints: { "/me": [503, {}] } });
    expect(text).toMatch(/You are bob .*userinfo endpoint failed.*Role None/u);
    expect(log).toContain("it answers HTTP 503");
  });
});
