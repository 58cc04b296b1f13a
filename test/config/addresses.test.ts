import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { loadConfig } from "../../src/config/load.ts";
import { formatFinding } from "../../src/lib/finding.ts";
import { parseListen } from "../../src/web/server/listen.ts";
import { env, fakeDisk } from "./fake-disk.ts";

const nodes = [{ name: "vault-0", address: "https://vault-0.example:8200" }];

const KEYS = {
  node: (address: string) => ({ clusters: [{ name: "prod", nodes: [{ name: "vault-0", address }] }] }),
  s3: (endpoint: string) => ({
    clusters: [{ name: "prod", nodes, backups: [{ name: "b", s3: { bucket: "b", endpoint } }] }],
  }),
  externalUrl: (externalUrl: string) => ({ externalUrl }),
  prometheus: (url: string) => ({ prometheus: { url } }),
  probe: (url: string) => ({ probes: [{ name: "login", url }] }),
  issuer: (issuer: string) => ({ access: { oidc: { issuer, audience: "a" } } }),
  slack: (apiUrl: string) => ({
    slack: { appToken: { env: "SLACK_APP_TOKEN" }, botToken: { env: "SLACK_BOT_TOKEN" }, channel: "C1", apiUrl },
  }),
};

async function load(parts: object) {
  const text = stringify({ clusters: [{ name: "prod", nodes }], ...parts });
  return await loadConfig({ file: "c.yaml", env, readers: fakeDisk({ "c.yaml": text }) });
}

async function findings(parts: object): Promise<readonly string[]> {
  const loading = await load(parts);
  return loading.ok ? [] : loading.findings.map(formatFinding);
}

describe("a node's address", () => {
  it.each(["", "/", "/vault", "/vault/", "/v1/vault", "/gui"])("may have the path %j of a proxy", async (path) => {
    expect(await findings(KEYS.node(`https://a.example${path}`))).toEqual([]);
  });

  it.each(["/v1", "/v1/", "/vault/v1", "/v1/sys/health", "/ui", "/ui/", "/ui/vault/dashboard"])(
    "is refused with %s, at its position",
    async (path) => {
      expect(await findings(KEYS.node(`https://a.example${path}`))).toEqual([
        expect.stringMatching(/^c\.yaml:5:18: "address" .*into the API/u),
      ]);
    },
  );
});

describe.each(Object.entries(KEYS))("the address of %s", (name, parts) => {
  it.each([
    "monitor:canary@a.example:8200",
    "ftp://monitor:canary@a.example",
    "https://monitor:x/canary@a.example",
    "a.example?token=canary",
  ])("is refused as %s, and the secret is not repeated", async (address) => {
    const found = await findings(parts(address));
    expect(found).toHaveLength(1);
    expect(found[0]).not.toContain("canary");
  });

  it("is refused with a password, which is not repeated", async () => {
    const loading = await load(parts("https://monitor:canary@a.example:8200/x"));
    expect(JSON.stringify(loading)).not.toContain("canary");
    expect(loading.ok).toBe(false);
  });

  it("has a query or fragment only where it is requested unchanged", async () => {
    const expected = name === "probe" ? [] : [expect.stringContaining("it has a query or fragment")];
    expect(await findings(parts("https://a.example/?x=1"))).toEqual(expected);
    expect(await findings(parts("https://a.example/#top"))).toEqual(expected);
  });
});

describe("other addresses that cannot be right", () => {
  it.each([
    { parts: KEYS.externalUrl("sealwatch.example:9410"), says: "must be an address like https://" },
    { parts: KEYS.prometheus("https://a.example/api/v1"), says: "end it before /api" },
    { parts: KEYS.issuer("https://a.example/.well-known/openid-configuration"), says: "end it before /.well-known" },
    { parts: { listen: "http://0.0.0.0:9410" }, says: '"listen" is refused: it is not host:port' },
    { parts: { listen: "localhost:94100" }, says: '"listen" is refused: it is not host:port' },
  ])("$parts", async ({ parts, says }) => {
    expect(await findings(parts)).toEqual([expect.stringContaining(says)]);
  });
});

describe("listen", () => {
  it.each([
    ["*:9410", ""],
    [":9410", ""],
    ["[::]:9410", "::"],
    ["[fe80::1%2]:9410", "fe80::1%2"],
    ["my_host.example:9410", "my_host.example"],
  ])("%s passes the check, and the server binds %j", async (listen, host) => {
    expect(await findings({ listen })).toEqual([]);
    expect(parseListen(listen)).toEqual({ host, port: 9410 });
  });

  it.each(["*.example:9410", "0.0.0.0/0:9410", "${HOST}:9410", "10.0.0.256:9410", "[:::]:9410"])(
    "%s is refused by the check",
    async (listen) => {
      expect(await findings({ listen })).toEqual([expect.stringContaining("it is not host:port")]);
    },
  );
});
