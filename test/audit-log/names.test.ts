import { hash } from "node:crypto";
import { describe, expect, it } from "@jest/globals";
import { callerOf, toLocation, toName } from "../../src/audit-log/activity/names.ts";
import { redactLines } from "../../src/actions/shared/kubernetes/untrusted-text.ts";
import { redactServerMessage } from "../../src/redaction/redact-server-text.ts";
import { toQuote } from "../../src/server-log/message.ts";
import { call, createTraffic, hashed } from "../diagnosis/audit/audit-traffic.ts";
import { createDice } from "../support/dice.ts";
import { findLeak, SECRET_FORMS, shareOf } from "../support/planted-secrets.ts";

const SEEDS = Array.from({ length: 400 }, (_, seed) => seed);

describe("a secret in a path", () => {
  it.each(Object.entries(SECRET_FORMS))("is hidden as %s, and the rest stays", (_name, form) => {
    const wrong = SEEDS.map(form).filter((secret) => {
      const name = toName(`secret/data/${secret}/config`);
      return findLeak(name, secret) ?? (!/^secret\/data\/.+\/config$/u.test(name) || toName(name) !== name);
    });

    expect(wrong).toEqual([]);
  });

  it.each(Object.entries(SECRET_FORMS))("is hidden as %s in an error", (_name, form) => {
    const quote = (secret: string) => redactServerMessage(`no handler for route "secret/${secret}". route not found`);

    expect(SEEDS.map(form).filter((secret) => findLeak(quote(secret), secret))).toEqual([]);
  });

  it("is hidden where it begins in the namespace or mount", () => {
    const wrong = SEEDS.map(shareOf).flatMap((share) =>
      [...share.matchAll(/(?<=.)\/(?=.)/gu)].flatMap(({ index }) => {
        const [head, tail] = [share.slice(0, index + 1), share.slice(index + 1)];
        return [
          toLocation({ namespace: head, path: tail, mount: "" }),
          toLocation({ namespace: "team/", path: share, mount: `team/${head}` }),
        ].filter(
          ({ namespace, path, mount }) => findLeak(namespace + path, share) ?? !(namespace + path).startsWith(mount),
        );
      }),
    );

    expect(wrong).toEqual([]);
  });

  it.each(["postgres://vault:Zq/Zq@db/orders", "secret/password=Zq/Zq", `${"a/".repeat(505)}${"Zq7".repeat(15)}`])(
    "is hidden in case %#",
    (path) => expect(toName(path)).not.toContain("Zq"),
  );
});

describe("an ordinary path", () => {
  const WORDS =
    "payments billing prod staging eu west db api mysql pgsql k8s s3 aws gcp oauth2 tls jwt ci smtp rabbitmq kafka v2 x509 service account database credentials replica legacy gateway nginx".split(
      " ",
    );
  const dice = createDice(7);
  const words = (count: number) => Array.from({ length: dice.between(1, count) }, () => dice.pick(WORDS));
  const suffix = (length: number) =>
    Array.from({ length }, () => dice.pick("bcdfghjklmnpqrstvwxz2456789".split(""))).join("");
  const capital = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);
  const SEGMENTS: Readonly<Record<string, () => string>> = {
    UUIDs: () => hash("md5", suffix(9)).replace(/(.{8})(.{4})(.{4})(.{4})/u, "$1-$2-$3-$4-"),
    "Kubernetes names": () => `${words(3).join("-")}-${suffix(10)}-${suffix(5)}`,
    "words with hyphens": () => words(4).join("-"),
    "words in capitals": () => words(4).join("_").toUpperCase(),
    CamelCase: () =>
      words(5)
        .filter((word) => /[aeiou]/u.test(word))
        .map(capital)
        .join("") || "Shop",
  };

  it.each(Object.entries(SEGMENTS))("of %s stays readable", (_name, segment) => {
    const paths = SEEDS.map(() => `secret/data/${Array.from({ length: dice.between(1, 3) }, segment).join("/")}`);

    expect(paths.filter((path) => path.length <= 160 && toName(path) !== path)).toEqual([]);
  });

  it.each([
    "secret/data/TeamAlpha/PaymentsServiceProductionDatabaseReplica2",
    "secret/data/Platform/AWSAccounts/EUWest1/RDSMasterPassword",
    "secret/data/Prod/Shop/DatabaseCredentials/Rw",
    "pki/cert/3a-7f-12-c4-9e-01-bb-5d-60-7a-e2-19-4c-d8-f3-0b-77-a1-2e-9f",
    "sys/locked-users/auth_userpass_1a2b3c4d/unlock/ann",
    "kubernetes/gke-prod-default-pool-8f3k2j1x-9zq7/system:serviceaccount:shop:api",
  ])("stays readable: %s", (path) => expect(toName(path)).toBe(path));

  it("keeps the role before a lease's id", () => {
    expect(toName("sys/leases/revoke/database/creds/mysql/8kQ2xW7bN4mT1cR9yL0dPzHv")).toBe(
      "sys/leases/revoke/database/creds/mysql/?redacted?",
    );
  });
});

it.each([
  'failed to handle request: no handler for route "auth/corp/ldap/login/Zq Zq/Zq". route entry not found',
  "login attempts exceeded, user is locked out: request_path=auth/userpass/login/Zq!1 route=entry",
  String.raw`{"error":"Put \"https://vault:8200/v1/auth/ldap/login/Zq\": no route"}`,
])("hides the name of a login in a server's log, case %#", (line) => {
  for (const shown of [toQuote(line, 280), ...redactLines([line])]) {
    expect(shown).not.toContain("Zq");
    expect(shown).toMatch(/login\/<redacted>.*route/u);
  }
});

describe("a person with a subject from an identity provider", () => {
  const entity_id = "00000000-1111-2222-3333-444444444444";

  it.each([
    "oidc-108234567890123456789",
    "oidc-auth0|5f7c8ec7c33c6c004bbafe82",
    "oidc-00u1a2b3c4D5e6F7g8h9",
    "azure-AAAAAAAAAAAAAAAAAAAAAIkzqFVrSaSaFHy782bbtaQ",
  ])("goes by the e-mail address: %s", (display_name) => {
    expect(callerOf({ display_name, entity_id, metadata: { role: "staff", email: "ann@example.org" } })).toBe(
      "ann@example.org",
    );
  });

  it("goes by the entity without one", () => {
    expect(callerOf({ display_name: "oidc-108234567890123456789", entity_id, metadata: { role: "staff" } })).toBe(
      entity_id,
    );
  });

  it("gets the name back for a token that was stored without it", async () => {
    const auth = {
      accessor: hashed("ann"),
      display_name: "oidc-108234567890123456789",
      metadata: { email: "ann@example.org" },
    };
    const traffic = createTraffic();
    const remove = (policy: string) => traffic.add({ ...call("ann", "delete", `sys/policies/acl/${policy}`), auth });
    remove("shop");
    await traffic.restart(0);
    traffic.stored.set(
      "audit-log:prod",
      traffic.stored.get("audit-log:prod")?.replaceAll("ann@example.org", "?redacted?") ?? "",
    );
    await traffic.restart(0);
    remove("billing");

    expect(traffic.audit().activity.changes.map(({ caller }) => caller)).toEqual(["ann@example.org", "?redacted?"]);
  });

  it("keeps a readable name", () => {
    expect(callerOf({ display_name: "oidc-ann", entity_id, metadata: { email: "ann@example.org" } })).toBe("oidc-ann");
  });
});
