import { describe, expect, it } from "@jest/globals";
import { createEvidenceReader } from "../../../src/diagnosis/audit/read-evidence.ts";
import { recentChanges } from "../../../src/diagnosis/reports/recent-changes.ts";
import { call, createTraffic, denied, hashed, read, tokenOf, write, type Call } from "../audit/audit-traffic.ts";
import { ask, createReader, policiesOf, type VaultData } from "./ask.ts";

const shop = read("shop");
const ID = "11111111-2222-3333-4444-555555555555";
const rule = (path: string, capabilities: string, more = "") =>
  `path "${path}" { capabilities = ${JSON.stringify(capabilities.split(" "))} ${more} }\n`;

async function explain(request: Call, vault: VaultData, auth = {}) {
  const traffic = createTraffic();
  traffic.repeat(30, [read("storefront")]);
  traffic.repeat(2, [{ ...denied(request), auth: tokenOf("shop", auth) }]);
  return await ask(traffic, "", vault);
}

describe("a denial", () => {
  it.each([
    ["secret/shop/*", /lacks `data`/u],
    ["secret/data/shop", /lacks `db`/u],
    ["secret/data/shop/db/*", /only the paths below/u],
    ["secret/data/Shop/*", /`Shop` where the request has `shop`/u],
    ["secret/data/*/db", /wildcard only at the end/u],
    ["secret/data/{{identity.entity.name}}/*", /no entity/u],
  ])("names the nearest rule %s, and the stanza for exactly its path", async (path, says) => {
    const { text, first } = await explain(
      shop,
      policiesOf({ shop: rule("pki/issue/shop", "update") + rule(path, "read") }),
    );

    expect(text).toContain(`\`${path}\``);
    expect(text).toMatch(says);
    expect(first?.stanza).toBe('path "secret/data/shop/db" { capabilities = ["read"] }');
  });

  it("names the rule that outranks a wider one, and keeps its capabilities in the stanza", async () => {
    const { text, first } = await explain(
      shop,
      policiesOf({ shop: rule("secret/*", "read") + rule("secret/data/shop/*", "list") }),
    );

    expect(text).toMatch(/decides is `secret\/data\/shop\/\*`[^]*`secret\/\*`/u);
    expect(first?.stanza).toContain('["list", "read"]');
  });

  it("keeps the list of the folder that has the path's name", async () => {
    const { first } = await explain(shop, policiesOf({ shop: rule("secret/data/shop/db/*", "list") }));

    expect(first?.stanza).toContain('["list", "read"]');
  });

  it.each([
    ["create", "secret/data/shop/db", '["create", "update"]'],
    ["update", "sys/auth/team", '["update", "sudo"]'],
    ["list", "secret/metadata/shop/", '["list"]'],
  ])("of %s %s needs %s", async (operation, path, capabilities) => {
    const { first } = await explain(call("shop", operation, path), policiesOf({ shop: "" }));

    expect(first?.stanza).toBe(`path "${path}" { capabilities = ${capabilities} }`);
  });

  it.each([
    ["a deny", { shop: rule("secret/*", "deny") }, shop],
    ["a limit that a stanza would lift", { shop: rule("secret/*", "list", 'max_wrapping_ttl = "1m"') }, shop],
    ["a path that would be a wildcard", { shop: "" }, read("shop", "secret/data/+/db")],
    ["a path with a star", { shop: "" }, read("shop", "secret/data/*")],
    ["a path that is no plain name", { shop: "" }, read("shop", "secret/data/a b")],
  ])("gets no command for %s", async (_what, policies, request) => {
    const { commands, first } = await explain(request, policiesOf(policies));

    expect(commands).toEqual([]);
    expect(first?.stanza ?? "").not.toMatch(/[*+]/u);
  });

  it("never adds to the policy that every token has, and creates one that is missing", async () => {
    const vault = policiesOf({ default: rule("secret/shop/*", "read") });

    expect((await explain(shop, vault, { policies: ["default"] })).commands?.join()).not.toContain("default");
    expect((await explain(shop, vault)).first?.fixes).toMatchObject([
      { kind: "create-policy", names: ["shop", shop.request.path, "read"] },
    ]);
  });

  it.each([
    ['allowed_parameters = { "ttl" = [] }', /does not list `common_name`/u],
    ['denied_parameters = { "Common_Name" = [] }', /refuses `common_name`/u],
    ['required_parameters = ["ttl"]', /requires `ttl`/u],
    ['allowed_parameters = { "common_name" = ["a.example.org"] }', /values of `common_name`.*unknown/u],
  ])("by %s names the parameter", async (limit, says) => {
    const request = call("shop", "update", "pki/issue/shop", { common_name: hashed("b") });
    const { text, first } = await explain(request, policiesOf({ shop: rule("pki/issue/shop", "update", limit) }));

    expect([text, first?.stanza]).toEqual([expect.stringMatching(says), undefined]);
  });

  it.each([
    [{ metadata: { team: "billing" } }, /here `secret\/data\/billing\/\*`/u],
    [{ metadata: null }, /entity has no `identity.entity.metadata.team`/u],
    ["denied", /unknown whether/u],
  ])("fills a template from the entity %j", async (entity, says) => {
    const policies = policiesOf({ shop: rule("secret/data/{{identity.entity.metadata.team}}/*", "read") });
    const stored = entity === "denied" ? entity : { id: ID, name: "a", ...entity };

    expect(
      (await explain(shop, { ...policies, [`identity/entity/id/${ID}`]: stored }, { entity_id: ID })).text,
    ).toMatch(says);
  });

  it("blames the client's path if the mount's version shows that it is wrong", async () => {
    const mounts = { "sys/mounts": { "secret/": { type: "kv", options: { version: "2" } } } };
    const { text, first } = await explain(read("shop", "secret/shop/db"), {
      ...policiesOf({ shop: rule("secret/data/shop/*", "read") }),
      ...mounts,
    });

    expect([text, first?.stanza]).toEqual([expect.stringContaining("`secret/data/shop/db`"), undefined]);
  });

  it("reads the policies of a token from a parent namespace there", async () => {
    const request = { ...shop, request: { ...shop.request, namespace: { path: "team/" } } };
    const { first } = await explain(request, {
      ...policiesOf({ shop: rule("team/secret/shop/*", "read") }),
      ...policiesOf({}, "team/"),
    });

    expect(first?.fixes).toMatchObject([{ namespace: "", names: ["shop", "team/secret/data/shop/db", "read"] }]);
  });

  it("says which line is missing if sealwatch may not read policies", async () => {
    const { text } = await explain(shop, { "sys/policies/acl/default": "denied", "sys/policies/acl/shop": "denied" });

    expect(text).toContain('path "sys/policies/acl/*" { capabilities = ["read"] }');
  });
});

describe("the reads of polls", () => {
  function pollerOf(vault: VaultData) {
    const [traffic, paths, readEvidence] = [createTraffic(), [], createEvidenceReader()];
    const node = { read: createReader(vault, paths) };
    const reads = {
      cluster: { name: "prod" },
      clock: { now: traffic.now },
      timeoutMs: 10_000,
      signal: new AbortController().signal,
      active: () => node,
    };
    const poll = async (calls: readonly Call[]) => {
      traffic.repeat(15, calls);
      return await readEvidence(reads, traffic.audit(), { at: traffic.now(), leader: "vault-0" });
    };
    return { traffic, paths, poll };
  }

  it("are none for denials that raise no alert, and few while one does", async () => {
    const { traffic, paths, poll } = pollerOf(policiesOf({ shop: "" }));
    for (let round = 0; round < 4; round++) await poll([shop, denied(read("catalog"))]);
    expect(paths).toEqual([]);
    for (let round = 0; round < 20; round++) await poll([denied(shop)]);
    expect(paths).toHaveLength(4);
    traffic.add(write("sys/policies/acl/shop", { policy: hashed("new") }));
    for (let round = 0; round < 4; round++) await poll([denied(shop)]);
    expect(paths.slice(4)).toEqual(["sys/policies/acl/shop", "sys/policies/acl"]);
  });

  it("give a group its name, in the cause and in the list of changes", async () => {
    const path = `identity/group/id/${ID}`;
    const { traffic, poll } = pollerOf({
      ...policiesOf({ shop: rule("secret/*", "read") }),
      [path]: { id: ID, name: "readers", policies: ["shop"] },
    });
    for (let round = 0; round < 4; round++) await poll([shop]);
    traffic.add(write(path, { member_entity_ids: [] }));
    const without = { ...denied(shop), auth: tokenOf("shop", { policies: ["default"] }) };
    await poll([without]);
    const evidence = await poll([without]);

    for (const text of [evidence.failures[0]?.quotes[1]?.caption, recentChanges(evidence).changes.at(-1)?.says])
      expect([text?.includes("the group `readers`"), text?.includes(ID)]).toEqual([true, false]);
    expect(evidence.failures[0]?.fixes).toEqual([]);
  });
});
