import { describe, expect, it } from "@jest/globals";
import { openPeople } from "../../src/app/open-people.ts";
import { loadConfig } from "../../src/config/load.ts";
import { rereadConfig } from "../../src/config/reload.ts";
import type { Config } from "../../src/config/schema.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { env, fakeDisk } from "./fake-disk.ts";

const FILE = `clusters:
  - { name: prod, nodes: [{ name: a, address: "https://a.example:8200" }] }
access:
  breakGlass: { enabled: true }
  oidc: { issuer: "https://issuer.example", audience: sealwatch }
  people:
    - { name: alice, role: &usual approver, cli: alice, oidc: alice }
    - { name: bob, role: admin, cli: bob, oidc: bob }
    - name: carol
      role: *usual
      cli: carol
      oidc: carol
      groups:
        - night
    - { name: dave, cli: dave, oidc: dave }
  groups:
    - { name: night, role: responder, people: [dave] }
    - { name: readers, role: viewer, claim: { value: readers } }
log: { level: info }
`;

const ROLES = { alice: "approver", bob: "admin", carol: "approver", dave: "responder", unlisted: "viewer" };
const BOB = "    - { name: bob, role: admin, cli: bob, oidc: bob }\n";

const sourceOf = (text: string) => ({ file: "c.yaml", env, readers: fakeDisk({ "c.yaml": text }) });

async function startWith(text: string): Promise<Config> {
  const loading = await loadConfig(sourceOf(text));
  const config = loading.ok ? loading.config : loading.rest?.config;
  if (config === undefined) throw new Error("it does not start");
  return config;
}

const reloadWith = async (text: string) => await rereadConfig(sourceOf(text), await startWith(FILE));

async function rolesIn(config: Config): Promise<Record<string, string | undefined>> {
  const people = openPeople({ config: () => config, env: {}, logger: silentLogger });
  const listed = ["alice", "bob", "carol", "dave"].map(async (name) => [name, (await people.byTerminal(name)).role]);
  const claims = [{ value: "readers" }];
  const { role: unlisted } = await people.byIdentity({ via: "oidc", sub: "eve", subject: "eve", claims });
  return { ...(Object.fromEntries(await Promise.all(listed)) as object), unlisted };
}

const without = (...names: readonly string[]) =>
  Object.fromEntries(Object.entries(ROLES).filter(([name]) => !names.includes(name)));

describe("an edit of access", () => {
  it.each([
    ["the role of the only admin", "role: admin, ", "", "bob"],
    ["the only admin", BOB, "", "bob"],
    ["the last member of a group", "people: [dave]", "people: []", "dave"],
    ["a token, but not its expiry", "role: admin", "tokenExpires: 2030-01-01", "bob"],
  ])("is valid if it removes %s", async (_what, from, to, revoked) => {
    const { findings, config } = await reloadWith(FILE.replace(from, to));

    expect([findings, await rolesIn(config)]).toEqual([[], without(revoked)]);
  });

  it.each([
    ["an unknown role", "role: admin", "role: none", ["bob"]],
    ["an empty role", "role: admin", "role: ", ["bob"]],
    ["an unknown key", "role: admin", "role: admin, disabled: true", ["bob"]],
    ["a second entry", BOB, `${BOB}    - { name: bob, role: viewer }\n`, ["bob"]],
    ["a second entry that is invalid", BOB, `${BOB}    - { name: bob, rol: viewer }\n`, ["bob"]],
    ["a second entry that is not YAML", BOB, `${BOB}    - { name: bob,, }\n`, ["bob"]],
    ["an account in two entries", "cli: dave", "cli: bob", ["bob", "dave"]],
    ["a stray comma", "role: admin", "", ["bob"]],
    ["an unclosed brace", "oidc: bob }", "oidc: bob", ["bob"]],
    ["an unclosed quote", "role: admin", 'role: "viewer', ["bob"]],
    ["a tab", BOB, BOB.replace("    ", "\t"), ["bob"]],
    ["too much indentation", BOB, `  ${BOB}`, ["bob"]],
    ["a key that is there twice", "        - night\n", "        - night\n      role: viewer\n", ["carol"]],
    ["a syntax error in the last entry", "value: readers } }", "value: readers }", ["unlisted"]],
    ["a member who is no longer listed", "    - { name: dave, cli: dave, oidc: dave }\n", "", ["dave"]],
    ["a misspelt member", "[dave]", "[dav]", ["dave"]],
    ["an invalid group", "role: responder", "rol: viewer", ["dave"]],
    [
      "an invalid group that would shut unlisted people out",
      "people: [dave]",
      "slackUserGrop: S1",
      ["dave", "unlisted"],
    ],
    ["an invalid setting", "enabled: true", "enabled: no way", []],
    ["a missing account", "cli: bob, oidc: bob", "cli: bob", []],
  ])("with %s takes only the roles that it concerns, at a start and at a reload", async (_what, from, to, lost) => {
    const text = FILE.replace(from, to);

    const [started, reloaded] = [await startWith(text), await reloadWith(text)];

    expect([await rolesIn(started), await rolesIn(reloaded.config)]).toEqual([without(...lost), without(...lost)]);
    expect(reloaded.findings).not.toEqual([]);
  });

  it.each([
    ["a required section", "clusters:", "listen: 1\nclusters:"],
    ["the syntax before it", "nodes: [", "nodes: [["],
    ["the syntax after it", "level: info }", "level: info"],
  ])("applies at a reload with an error in %s, and nothing else does", async (_where, from, to) => {
    const { config } = await reloadWith(FILE.replace(from, to).replace(BOB, "").replace("name: prod", "name: other"));

    expect([await rolesIn(config), config.clusters[0]?.name]).toEqual([without("bob"), "prod"]);
  });

  it.each([
    ["keeps the issuer if only another of its keys is wrong", "audience: sealwatch, maxAge: soon", "sealwatch"],
    ["drops an invalid issuer that was meant to change", "audience: other, maxAge: soon", undefined],
  ])("%s", async (_title, to, audience) => {
    const { config } = await reloadWith(FILE.replace("audience: sealwatch", to));

    expect(config.access.oidc?.audience).toBe(audience);
  });

  it("turns break-glass off if its setting is invalid", async () => {
    const { config } = await reloadWith(FILE.replace("enabled: true", "enabled: true, role: nobody"));

    expect(config.access.breakGlass.enabled).toBe(false);
  });

  it.each([
    ["is empty", ""],
    ["has a misspelt section", FILE.replace("access:", "acess:")],
    ["has the section twice", `${FILE}access: { people: [] }\n`],
  ])("is reported as not applied if the file %s", async (_what, text) => {
    const { config, accessLeftOut } = await reloadWith(text);

    expect([await rolesIn(config), accessLeftOut]).toEqual([ROLES, undefined]);
  });
});
