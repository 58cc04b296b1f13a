import { describe, expect, it } from "@jest/globals";
import type { Person } from "../../src/people/access/person.ts";
import { accountPage } from "../../src/web/pages/account-pages.ts";

const SUBJECT = "bob@example.com";

function pageOf(person: Person): string {
  return accountPage(
    { ...person, role: undefined, groups: [] },
    { id: "S1", identity: { via: "proxy", subject: SUBJECT, claims: [] }, expiresAt: 0 },
  ).body.text;
}

describe("the account page of a person without a role", () => {
  it("shows the setting that lists an unlisted person", () => {
    expect(pageOf({ id: `oidc:${SUBJECT}`, name: SUBJECT })).toContain(`oidc: ${SUBJECT}`);
  });

  it("does not ask to list a person who is already listed", () => {
    expect(pageOf({ id: "bob", name: "bob" })).not.toContain("oidc:");
  });
});
