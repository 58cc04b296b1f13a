import { describe, expect, it } from "@jest/globals";
import { isComplete, identifyFromClaims } from "../../../src/people/identity/claims.ts";

const WANTED = { subjectClaim: "email", groupsClaim: "groups", groups: [] };
const bob = "bob@example.com";
const eve = "eve@example.com";

const personOf = (token: object, userinfo: object, wanted: object = {}) =>
  identifyFromClaims(
    { token: { sub: "u1", ...token }, userinfo: { sub: "u1", ...userinfo } },
    { ...WANTED, ...wanted },
  );

describe("an e-mail address", () => {
  it.each([
    ["the token", { email: bob, email_verified: true }, {}],
    ["Entra ID", { email: bob, xms_edov: true }, { email: bob }],
    ["userinfo", {}, { email: bob, email_verified: true }],
    ["userinfo, in another letter case", { email: "Bob@Example.com" }, { email: bob, email_verified: true }],
  ])("identifies a person when it is verified by %s", (_by, token, userinfo) => {
    expect(personOf(token, userinfo).subject).toBe(bob);
  });

  it.each([
    ["no one has verified it", { email: bob }, { email: bob }],
    ["userinfo has verified another", { email: bob }, { email: eve, email_verified: true }],
    ["userinfo's proof has no address", { email: bob }, { email_verified: true }],
    ["the token's proof has no address", { email_verified: true }, { email: bob }],
    ["xms_edov has no address", { xms_edov: true }, { email: bob }],
    ["the token says no", { email: bob, email_verified: false }, { email: bob, email_verified: true }],
    ["userinfo says no", { email: bob, email_verified: true }, { email: bob, email_verified: false }],
    ["only its domain is verified", { email: bob, email_verified: false, xms_edov: true }, {}],
    ["its proof is a word", { email: bob, email_verified: "false", xms_edov: true }, {}],
  ])("identifies no one when %s", (_why, token, userinfo) => {
    expect(() => personOf(token, userinfo)).toThrow("address was verified");
  });
});

describe("groups", () => {
  const wanted = { subjectClaim: "sub", groups: ["groups"] };

  it("are the token's if it has any, and else those of userinfo, also below a path", () => {
    const { hasClaim } = personOf({ groups: [], realm: {} }, { groups: ["a"], realm: { roles: ["b"] } }, wanted);

    expect([hasClaim({ value: "a" }), hasClaim({ name: "realm.roles", value: "b" })]).toEqual([false, true]);
  });

  it.each([
    [{ groups: [] }, []],
    [{}, [expect.stringContaining("sent no claim groups")]],
    [{ hasgroups: true }, [expect.stringContaining("too many")]],
    [{ _claim_names: { groups: "src1" } }, [expect.stringContaining("too many")]],
  ])("of %j come with their note", (token, notes) => {
    expect(personOf(token, {}, wanted).untold).toEqual(notes);
  });
});

it("wants userinfo for a token with nothing but sub, to find that person's other accounts", () => {
  const wanted = { ...WANTED, subjectClaim: "sub" };

  expect([isComplete({ sub: "u1" }, wanted), isComplete({ sub: "u1", email: bob }, wanted)]).toEqual([false, true]);
  expect(personOf({}, { email: bob }, wanted).aliases).toEqual([`email:${bob}`]);
});

it("keeps the names of many claims short enough for a cookie", () => {
  const many = Object.fromEntries(Array.from({ length: 500 }, (_, index) => [`claim_${index}`, 1]));

  expect(personOf(many, {}, { subjectClaim: "sub" }).received?.length).toBeLessThan(300);
});
