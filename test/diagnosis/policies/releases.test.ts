/* The rules of releases that the tests have no binary of, as their source has them. */
import { describe, expect, it } from "@jest/globals";
import { evaluateRequest } from "../../../src/diagnosis/policies/evaluate-request.ts";
import { parsePolicy } from "../../../src/diagnosis/policies/parse-policy.ts";
import { rulesOf } from "../../../src/diagnosis/policies/rules.ts";

const KV = { path: "kv/", type: "kv" };

function verdictOf(stanzas: Record<string, string>, asked: string, more: object, identity: unknown = "none") {
  const [operation, path = ""] = asked.split(" ");
  const blocks = Object.entries(stanzas).map(([pattern, held]) => [pattern, { capabilities: held.split(" ") }]);
  const policy = { ...parsePolicy(JSON.stringify({ path: Object.fromEntries(blocks) })), name: "p", namespace: "" };
  const request = { product: "vault", namespace: "", path, operation, parameters: [], hasEntity: false, ...more };
  return evaluateRequest(rulesOf([policy], identity, 0, path), request).verdict;
}

describe.each([
  ["list kv/private/", { "kv/*": "list", "kv/private/*": "deny" }, "2.0.2 allowed", "2.0.3 deny"],
  ["list kv/private/", { "kv/*": "list", "kv/private/*": "deny" }, "1.21.7+ent allowed", "1.21.8+ent deny"],
  ["list kv/a/", { "kv/+": "read", "kv/*": "list" }, "2.0.2 lacks", "2.0.3 allowed"],
  ["list kv/a/", { "kv/+": "list" }, "1.15.1 no-rule", "1.15.2 allowed"],
  ["read kv/private/A", { "kv/*": "read", "kv/private/a": "deny" }, "2.2.1 allowed", "2.2.2 deny"],
  ["read kv/a/", { "kv/*": "read", "kv/a": "deny" }, "2.2.1 allowed", "2.2.2 deny"],
  ["read kv/a/", { "kv/*": "read", "kv/+": "deny" }, "2.2.1 allowed", "2.2.2 deny"],
  ["read kv/a", { "kv/a/": "read" }, "2.2.1 no-rule", "2.2.2 allowed"],
  ["update identity/entity/merge", { "identity/*": "update" }, "2.0.2 allowed", "2.0.3 lacks"],
  ["read sys/mounts/auth/a/tune", { "sys/*": "read" }, "2.1.2 allowed", "2.2.0 lacks"],
  ["read sys/policies/acl/Shop", { "sys/policies/acl/Shop": "read" }, "2.1.1 allowed", "2.1.2 no-rule"],
])("%s under %j", (asked, stanzas, ...releases) => {
  it.each(releases.map((each) => each.split(" ")))("is, on Vault %s, %s", (version, verdict) => {
    expect(verdictOf(stanzas, asked, { version, mount: KV })).toBe(verdict);
  });

  it("is unknown without the version", () => {
    expect(verdictOf(stanzas, asked, { mount: KV })).toBe("unknown");
  });
});

describe("a verdict", () => {
  const hidden = { "kv/*": "list", "kv/private/*": "deny" };

  it("follows OpenBao's own releases", () => {
    const on = (version: string) => verdictOf(hidden, "list kv/private/", { product: "openbao", version, mount: KV });

    expect(["2.5.5", "2.6.0"].map(on)).toEqual(["allowed", "deny"]);
  });

  it("is certain without product and version if all releases agree", () => {
    expect(verdictOf(hidden, "list kv/public/", { product: "unknown", mount: KV })).toBe("allowed");
    expect(verdictOf(hidden, "read kv/public", { product: "unknown", mount: KV })).toBe("lacks");
  });

  it("is unknown on a newer patch of an older line, which may have a backport", () => {
    const stanzas = { "kv/*": "read", "kv/a": "deny" };

    expect(verdictOf(stanzas, "read kv/A", { version: "1.21.13+ent", mount: KV })).toBe("allowed");
    expect(verdictOf(stanzas, "read kv/A", { version: "1.21.14+ent", mount: KV })).toBe("unknown");
  });

  it("lets a more specific rule win over a deny in another case", () => {
    expect(verdictOf({ "kv/A/b": "read", "kv/a/*": "deny" }, "read kv/A/b", { version: "2.2.2" })).toBe("allowed");
  });

  it.each([
    ["pki", "delete", "lacks"],
    ["kv", "delete", "allowed"],
    [undefined, "delete", "unknown"],
    ["own-plugin", "delete", "unknown"],
    ["own-plugin", "delete sudo", "allowed"],
    ["own-plugin", "read", "lacks"],
  ])("on deleting `root` in a mount of the type %s with %s is %s", (type, held, verdict) => {
    const mount = type && { path: "pki/", type };

    expect(verdictOf({ "pki/*": held }, "delete pki/root", { version: "1.21.4", mount })).toBe(verdict);
  });

  it("is unknown if a template's value may span several segments", () => {
    const stanzas = { "kv/{{identity.entity.name}}/db": "read" };

    expect(verdictOf(stanzas, "read kv/team/shop/db", { version: "1.21.4" }, "unknown")).toBe("unknown");
    expect(verdictOf(stanzas, "read kv/team/shop/cache", { version: "1.21.4" }, "unknown")).toBe("no-rule");
  });
});
