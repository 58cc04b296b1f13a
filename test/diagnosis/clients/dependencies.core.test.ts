import { describe, expect, it } from "@jest/globals";
import { clientFamilies } from "../../../src/exporter/client-families.ts";
import { readCrlDates } from "../../../src/lib/crl-dates.ts";
import { certificateWithDates, crlWithDates } from "../../../src/sandbox/vault/der.ts";
import { certificate, evaluateSketch, NOW } from "../cluster-state.ts";
import { DAY, failure, HOUR, pki, watch } from "./fake-vault.ts";

const ttl = (days) => ({ ttl: days * 86_400 });
const names = (problems) => problems.map((text) => text.split(" ")[0]);

describe("a PKI mount", () => {
  it("warns a month before a role's TTL reaches past the issuer, long before the issuer expires", async () => {
    const roles = { web: ttl(90), api: ttl(90), short: ttl(1) };

    expect(await watch(pki("pki/", { ends: 121 * DAY, roles })).after()).toEqual([]);
    expect(await watch(pki("pki/", { ends: 119 * DAY, roles })).after()).toEqual([
      "issuer-expires pki/: role api of pki/ stops issuing on 2026-12-21 03:02 UTC, in 29d: its TTL of 90d (as for 1 more) reaches past the issuer's expiry on 2027-03-21 03:02 UTC",
    ]);
  });

  it.each([
    ["the mount's default TTL applies", { ends: 36 * DAY, roles: { web: {} } }, ["issuer-expires"]],
    ["max_ttl caps it", { ends: 36 * DAY, roles: { web: { max_ttl: 3600 } } }, []],
    ["the role has a fixed end", { ends: 36 * DAY, roles: { web: { not_after: "2026-12-01T00:00:00Z" } } }, []],
    [
      "the issuer truncates",
      { ends: 60 * DAY, roles: { web: ttl(90) }, issuer: { leaf_not_after_behavior: "truncate" } },
      [],
    ],
    ["a short-lived issuer has half its life left", { began: -DAY, ends: DAY }, []],
    ["the issuer expires in hours", { ends: 5 * HOUR }, ["pki-expiry-imminent"]],
    ["it expired long ago, so nobody is woken", { ends: -2 * DAY }, ["issuer-expires"]],
    ["a parent expires first", { chain: [certificateWithDates("parent", 0, NOW + 9 * DAY)] }, ["issuer-expires"]],
    [
      "that parent was reissued",
      { chain: [9, 900].map((days) => certificateWithDates("parent", 0, NOW + days * DAY)) },
      [],
    ],
    ["a CRL has expired that no certificate points to", { crl: [-9 * DAY, -6 * DAY] }, []],
    ["a published CRL is near its end", { crl: [-60 * HOUR, 12 * HOUR], published: true }, ["crl-expires"]],
    [
      "Vault will rebuild that CRL",
      { crl: [-60 * HOUR, 12 * HOUR], published: true, crlSettings: { auto_rebuild: true } },
      [],
    ],
    [
      "Vault should have rebuilt it",
      { crl: [-71 * HOUR, HOUR], published: true, crlSettings: { auto_rebuild: true } },
      ["pki-expiry-imminent"],
    ],
  ])("is evaluated correctly when %s", async (_case, mount, expected) => {
    expect(names(await watch(pki("pki/", mount)).after())).toEqual(expected);
  });

  it("lists an issuer that was rotated out without warning, unless a role still names it", async () => {
    const old = pki("pki/", { ends: 5 * DAY });
    const rotated = (roles) => ({
      ...pki("pki/", { roles }),
      "pki/issuers": { key_info: { one: { is_default: true }, two: { issuer_name: "old" }, parent: { key_id: "" } } },
      "pki/issuer/two": old["pki/issuer/one"],
      "pki/issuer/two/crl/der": Buffer.alloc(0),
    });
    const unused = watch(rotated({ web: ttl(1) }));

    expect(await unused.after()).toEqual([]);
    expect(unused.evaluation().clients.expiries).toContainEqual(expect.objectContaining({ name: "old" }));
    expect(names(await watch(rotated({ web: { ...ttl(1), issuer_ref: "old" } })).after())).toEqual(["issuer-expires"]);
  });

  it("is evaluated by its issuer alone with an older policy, which leaves nothing unknown", async () => {
    const vault = watch({ ...pki("pki/", { ends: 9 * DAY }), "pki/roles": failure("denied") });

    expect(names(await vault.after())).toEqual(["issuer-expires"]);
    expect(vault.evaluation().unknown.filter(({ name }) => name.includes("expir"))).toEqual(
      evaluateSketch({ facts: { dependencies: { all: [] } } }).unknown.filter(({ name }) => name.includes("expir")),
    );
  });

  it("is unknown while it cannot be read, and is read again", async () => {
    const vault = watch({ ...pki("pki/"), "pki/issuers": failure("timeout", "no answer") });
    const why = () => vault.evaluation().unknown.find(({ name }) => name === "issuer-expires")?.why;

    await vault.after();
    expect(why()).toBe("no answer");
    vault.answers = pki("pki/");
    await vault.after(45_000);
    expect(why()).toBeUndefined();
  });

  it("is read again before it warns, so a CRL that was rebuilt meanwhile raises nothing", async () => {
    const vault = watch(pki("pki/", { crl: [-53.9 * HOUR, 18.1 * HOUR], published: true }));
    await vault.after();
    vault.answers = pki("pki/", { published: true });

    for (let poll = 0; poll < 40; poll++) expect(await vault.after(15_000)).toEqual([]);
  });

  it("is found within two minutes of being mounted and set up", async () => {
    const vault = watch({});
    await vault.after(HOUR / 6);
    vault.answers = { "new/issuers": failure("not-found") };
    await vault.after(45_000);
    vault.answers = pki("new/", { ends: 23 * HOUR, roles: { web: ttl(1) } });

    expect(names(await vault.after(60_000))).toEqual(["pki-expiry-imminent"]);
  });

  it("is read at once when its clients begin to fail", async () => {
    const vault = watch(pki("pki/"));
    await vault.after(HOUR / 6);
    vault.answers = pki("pki/", { ends: HOUR });
    vault.foundBefore = { "mount-failing pki/": vault.at };

    expect(names(await vault.after(30_000))).toEqual(["pki-expiry-imminent"]);
  });
});

describe("a named token", () => {
  const LOOKUP = "auth/token/lookup-accessor";
  const tokens = [{ name: "shop", accessor: "9NvZXxwg74qa7qxjQP1nwQ9C" }];
  const life = (leftMs, more = {}) => ({
    [LOOKUP]: { ttl: 1, creation_ttl: 30 * 86_400, expire_time: new Date(NOW + leftMs).toISOString(), ...more },
  });

  it.each([
    ["has half of its life left", life(15 * DAY), []],
    ["is in its last third", life(9 * DAY), ["token-expires"]],
    ["is there too, but something renews it", life(9 * DAY, { last_renewal_time: 1 }), []],
    ["expires today", life(5 * HOUR), ["token-expiry-imminent"]],
    ["never expires", life(0, { expire_time: null }), []],
    ["was never seen", { [LOOKUP]: failure("not-found") }, ["token-expires"]],
  ])("is evaluated correctly when it %s", async (_case, responses, expected) => {
    expect(names(await watch(responses, { tokens }).after())).toEqual(expected);
  });

  it("is looked up when clients are refused, and pages if it is gone; its accessor is not stored", async () => {
    const vault = watch(life(20 * DAY), { tokens });
    await vault.after(60_000);
    vault.answers = { [LOOKUP]: failure("not-found") };
    vault.foundBefore = { "clients-refused ": vault.at };

    expect(await vault.after(30_000)).toEqual(["token-expiry-imminent shop: token shop has expired or was revoked"]);
    expect(JSON.stringify(vault.value)).not.toContain(tokens[0].accessor);
  });
});

describe("a mount", () => {
  const unloaded = { "sys/auth": { "ldap/": { type: "ldap", accessor: "a", running_plugin_version: "" } } };

  it("is called unavailable only if a request confirms what the table says", async () => {
    const nobody = failure("not-found", '"no handler for route" (404)', 404);

    expect(await watch(unloaded).after()).toEqual([]);
    expect(await watch({ ...unloaded, "auth/ldap/sealwatch-probe": nobody }).after()).toEqual([
      "mount-unavailable auth/ldap/: its plugin is not loaded",
    ]);
  });

  it("is no longer called unavailable a minute after its plugin is reloaded", async () => {
    const vault = watch({
      ...unloaded,
      "auth/ldap/sealwatch-probe": failure("not-found", "no handler for route", 404),
    });
    expect(await vault.after(20 * 60_000)).toHaveLength(1);
    vault.answers["auth/ldap/sealwatch-probe"] = failure("not-found", "unsupported path", 404);

    expect(await vault.after(75_000)).toEqual([]);
  });

  it("that is half disabled, or already gone, is not taken for a missing plugin", async () => {
    const respondingWith = (message: string) =>
      watch({
        ...unloaded,
        "auth/ldap/sealwatch-probe": failure("not-found", `no handler for route. ${message}`, 404),
      });
    const tainted = respondingWith("route entry or namespace is tainted.");

    expect(await respondingWith("route entry not found.").after()).toEqual([]);
    expect(await tainted.after()).toEqual(["mount-unavailable auth/ldap/: it is being disabled or moved"]);
    expect(tainted.evaluation().problems[0].helps).not.toContain("plugin");
  });
});

describe("the cost", () => {
  it.each([3, 120])("stays at 0.1 requests per 15 s with %i PKI mounts, and so do the series", async (count) => {
    const one = Object.entries(pki("M/", { ends: 20 * DAY, roles: { web: ttl(1), api: ttl(2) } }));
    const mounts = Array.from({ length: count }, (_, index) =>
      one.map(([path, response]) => [path.replace("M/", `pki-${index}/`), response]),
    );
    const vault = watch(Object.fromEntries(mounts.flat()));
    await vault.after(60_000);
    expect(vault.evaluation().clients.unread).toBeUndefined();
    vault.requests.length = 0;

    const problems = await vault.after(12 * HOUR, 60_000);

    expect(vault.requests.length / (12 * 240)).toBeLessThan(0.105);
    expect(vault.requests.length).toBeGreaterThan(100);
    expect(problems).toHaveLength(Math.min(count, 20));
    expect(clientFamilies(vault.evaluation())[0].samples).toHaveLength(Math.min(4 * count, 200));
  });
});

describe("the list", () => {
  it("has certificates, keys and the licence among the others, by date", async () => {
    const vault = watch(pki("pki/", { ends: 50 * DAY }));
    await vault.after();
    const { clients } = evaluateSketch({
      nodes: { "vault-1": { view: { certificate: certificate({ notAfter: NOW + 40 * DAY }) } } },
      facts: {
        dependencies: vault.value,
        license: { expiresAt: NOW + 60 * DAY },
        kmsKeys: { keys: [{ name: "unseal", condition: "enabled", expiresAt: NOW + 45 * DAY }] },
      },
    });

    expect(clients.expiries.map(({ kind }) => kind)).toEqual(["crl", "certificate", "kms-key", "issuer", "license"]);
  });
});

describe("the dates of a CRL", () => {
  it("are read before and after 2050, from pieces, and never from something else", async () => {
    const dates = { thisUpdate: NOW, nextUpdate: Date.UTC(2060, 0, 1) };
    const der = crlWithDates("x".repeat(300), dates.thisUpdate, dates.nextUpdate);

    expect(await readCrlDates([...der].map((byte) => Buffer.of(byte)))).toEqual(dates);
    for (const other of [Buffer.alloc(0), Buffer.from("<html>"), der.subarray(0, 350), Buffer.alloc(99, 0x30)])
      expect(await readCrlDates([other])).toBeUndefined();
  });
});
