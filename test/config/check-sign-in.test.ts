import { expect, it } from "@jest/globals";
import { allFindings, loadConfig } from "../../src/config/load.ts";
import { formatFinding } from "../../src/lib/finding.ts";
import { fakeDisk } from "./fake-disk.ts";

const sessionKey = { env: "KEY" };
const proxy = { userHeader: "X-Person", addresses: ["10.0.0.0/24"] };
const oidc = { issuer: "https://id.example", audience: "sealwatch" };
const GOOD = {
  externalUrl: "https://sealwatch.example",
  clusters: [{ name: "prod", nodes: [{ name: "vault-0", address: "https://vault-0.example:8200" }] }],
  signIn: { sessionKey, proxy },
};

async function errorsOf(parts: object): Promise<string> {
  const readers = fakeDisk({ "c.yaml": JSON.stringify({ ...GOOD, ...parts }) });
  const loading = await loadConfig({ file: "c.yaml", env: { KEY: "k".repeat(32) }, readers });
  return loading.ok ? "" : loading.findings.map(formatFinding).join("\n");
}

it("accepts a proxy that is known by its network", async () => {
  expect(await errorsOf({})).toBe("");
});

it("accepts that the last person with a token is gone", async () => {
  expect(await errorsOf({ signIn: { sessionKey } })).toBe("");
});

it.each([
  ["a proxy that any client could play", { signIn: { sessionKey, proxy: { userHeader: "X" } } }, "untrusted-proxy"],
  ["sessions over plain http", { externalUrl: "http://sealwatch.example" }, "unprotected-sign-in"],
  ["both ways", { signIn: { sessionKey, proxy, oidc: {} }, access: { oidc } }, "give either"],
  ["a provider without an issuer", { signIn: { sessionKey, oidc: {} } }, "no-issuer"],
  ["a key that is not there", { signIn: { sessionKey: { env: "UNSET" }, proxy } }, "UNSET"],
  [
    "two ids for a person",
    { signIn: { sessionKey, proxy: { ...proxy, groupsHeader: "G" } }, access: { oidc } },
    "two-ids",
  ],
])("refuses %s", async (_what, parts, error) => {
  expect(await errorsOf(parts)).toContain(error);
});

it.each([
  ["https://accounts.google.com", ["unknown-scope"]],
  ["https://login.microsoftonline.com/tenant/v2.0", ["unknown-scope"]],
  ["https://example.okta.com", []],
])("checks the scope groups at %s: %j", async (issuer, rules) => {
  const parts = {
    signIn: { sessionKey, oidc: { scopes: ["email", "groups"] } },
    access: { oidc: { ...oidc, issuer } },
  };
  const readers = fakeDisk({ "c.yaml": JSON.stringify({ ...GOOD, ...parts }) });

  const loading = await loadConfig({ file: "c.yaml", env: { KEY: "k".repeat(32) }, readers });

  expect(loading.ok).toBe(true);
  expect(allFindings(loading).flatMap(({ rule }) => (rule.includes("scope") ? rule : []))).toEqual(rules);
});
