/* What `sealwatch why --policies` prints is compared with a real request of such a token. */
import { beforeAll, expect, it } from "@jest/globals";
import { call } from "../../cli/captured-io.ts";
import { describeOnReleases, rule } from "./real-server.ts";

const BODY = { data: { key: "value" }, common_name: "web.example.org" };
const NOTHING = rule("other", "read");

describeOnReleases("why --policies", (server) => {
  const ask = async (operation: string, path: string, token = server().cluster.rootToken) => {
    const env = { VAULT_ADDR: server().cluster.nodes[0].address, VAULT_TOKEN: token };
    const { code, out, err } = await call(["why", "--json", "--policies", "c1", "--operation", operation, path], env);
    expect(err).toBe("");
    return { code, ...JSON.parse(out) };
  };

  beforeAll(async () => {
    const { admin, mountKv2 } = server();
    await mountKv2("secret");
    for (const [path, type] of Object.entries({ ca: "pki", "pki-notes": "kv", transit: "transit" }))
      await admin("POST", `sys/mounts/${path}`, { type });
    for (const [path, type] of Object.entries({ "team/people": "userpass", apps: "approle" }))
      await admin("POST", `sys/auth/${path}`, { type });
    for (const path of ["ca/roles/web", "secret/data/app/old", "pki-notes/root", "auth/apps/role/shop"])
      await admin("PUT", path, BODY);
  });

  it.each([
    ["delete", "ca/root", rule("ca/root", "delete"), false],
    ["delete", "ca/root", rule("ca/root", "delete sudo"), true],
    ["read", "pki-notes/root", rule("pki-notes/*", "read"), true],
    ["create", "ca/issue/web", rule("ca/issue/web", "create"), false],
    ["create", "ca/issue/web", rule("ca/issue/web", "update"), true],
    ["update", "secret/data/app/new", rule("secret/data/app/*", "update"), false],
    ["update", "secret/data/app/old", rule("secret/data/app/*", "update"), true],
    ["create", "secret/data/app/old", rule("secret/data/app/*", "create"), false],
    ["update", "pki-notes/new", rule("pki-notes/*", "update"), false],
    ["create", "pki-notes/root", rule("pki-notes/*", "create"), false],
    ["update", "auth/apps/role/new", rule("auth/apps/*", "update"), false],
    ["update", "auth/apps/role/shop", rule("auth/apps/*", "update"), true],
  ])("decides %s %s under %s as the server does", async (operation, path, policy, isAllowed) => {
    const token = await server().tokenWith("c1", policy);
    const { code, verdict } = await ask(operation, path);

    expect((await server().send(token, operation, path, BODY)) !== 403).toBe(isAllowed);
    expect([code, verdict]).toEqual(isAllowed ? [0, "allowed"] : [1, "lacks"]);
  });

  it.each([
    ["list", "secret/metadata/private/", rule("secret/metadata/*", "list") + rule("secret/metadata/private/*", "deny")],
    ["read", "secret/data/private/A", rule("secret/data/*", "read") + rule("secret/data/private/a", "deny")],
    ["read", "auth/apps/role/Shop", rule("auth/apps/*", "read") + rule("auth/apps/role/shop", "deny")],
    ["read", "auth/apps/role/Shop/role-id", rule("auth/apps/role/Shop/*", "read")],
    ["read", "auth/team/people/users/Bob", rule("auth/team/people/users/bob", "read")],
    ["read", "sys/policies/acl/Default", rule("sys/policies/acl/default", "read")],
    ["update", "identity/entity/merge", rule("identity/*", "update")],
    ["read", "sys/mounts/auth/apps/tune", rule("sys/mounts/*", "read")],
  ])("follows this release for %s %s", async (operation, path, policy) => {
    const token = await server().tokenWith("c1", policy);
    const { verdict } = await ask(operation, path);

    expect(verdict).not.toBe("unknown");
    expect(verdict === "allowed").toBe((await server().send(token, operation, path)) !== 403);
  });

  it.each([
    ["read", "ca/ca/pem"],
    ["read", "ca/issuer/default/pem"],
    ["read", "sys/health"],
    ["update", "auth/apps/login"],
    ["update", "auth/team/people/login/bob"],
  ])("widens no policy for %s %s, which needs no token", async (operation, path) => {
    await server().tokenWith("c1", NOTHING);

    expect(await server().send("", operation, path)).not.toBe(403);
    expect(await ask(operation, path)).toMatchObject({ code: 0, verdict: "allowed", stanza: null, commands: [] });
  });

  it.each([
    ["update", "transit/encrypt/new", rule("transit/*", "update")],
    ["read", "sys/metrics", NOTHING],
    ["update", "auth/missing/login", NOTHING],
  ])("says that %s %s is unknown, and prints no command", async (operation, path, policy) => {
    await server().tokenWith("c1", policy);

    expect(await ask(operation, path)).toMatchObject({ code: 1, verdict: "unknown", stanza: null, commands: [] });
  });

  it("gives no wrong verdict to a person who may read only policies", async () => {
    const person = await server().tokenWith("reader", rule("sys/policies/acl/*", "read"));
    await server().tokenWith("c1", rule("ca/root", "delete") + rule("secret/data/app/*", "read update"));
    const verdictOn = async (operation: string, path: string) => (await ask(operation, path, person)).verdict;

    expect(await verdictOn("delete", "ca/root")).toBe("lacks");
    expect(await verdictOn("read", "ca/ca/pem")).toBe("allowed");
    expect(await verdictOn("read", "secret/data/app/old")).toBe("allowed");
    expect(await verdictOn("read", "secret/app/old")).toBe("unknown");
    expect(await verdictOn("update", "secret/data/app/old")).toBe("unknown");
  });
});
