/* Each command for a failing client runs as printed, and has its effect. On OpenBao it runs in a namespace. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { renderFix } from "../../src/vocabulary/client-fixes.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeOnBoth } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { openShell } from "../system/runbooks/drills/operator-shell.ts";

describeOnBoth(["vault", "openbao"], "the commands for a failing client", (product) => {
  const stack = new AsyncDisposableStack();
  const namespace = product === "openbao" ? "team/" : "";
  let cluster, run;

  const send = async (method, path, body?) => await cluster.call(cluster.nodes[0], method, namespace + path, body);
  async function call(method, path, body?) {
    const response = await send(method, path, body);
    if (response.statusCode >= 300) throw new Error(`${path}: ${JSON.stringify(response.body)}`);
    return response.body;
  }
  async function capabilities(policy, paths) {
    const { auth } = await call("POST", "auth/token/create", { policies: [policy] });
    const { data } = await call("POST", "sys/capabilities", { token: auth.client_token, paths });
    return paths.map((path) => data[path]);
  }

  beforeAll(async () => {
    cluster = stack.use(await openBaoForTest({ product, nodes: 1, tls: false }));
    const { path: directory } = stack.use(await temporaryDirectory());
    const shell = await openShell({ cluster, directory, configFile: "" });
    await writeFile(join(directory, "token"), cluster.rootToken, { mode: 0o600 });
    const login = `export VAULT_ADDR=${cluster.nodes[0].address} VAULT_TOKEN=$(cat ${directory}/token)`;
    run = async (kind, ...names) => await shell(`${login}; ${renderFix({ kind, namespace, names }, product).command}`);
    if (namespace !== "") await cluster.call(cluster.nodes[0], "POST", "sys/namespaces/team");
    await call("POST", "sys/mounts/store", { type: "kv", options: { version: "2" } });
    await call("POST", "sys/auth/apps", { type: "approle" });
    await call("POST", "sys/auth/people", { type: "userpass" });
  });
  afterAll(async () => await stack.disposeAsync());

  it("creates a policy, adds a stanza to it, and never replaces one", async () => {
    const codes = [
      await run("add-stanza", "shop", "store/data/lost", "read"),
      await run("create-policy", "shop", "store/data/a", "read"),
      await run("create-policy", "shop", "store/data/lost", "read"),
      await run("add-stanza", "shop", "store/data/b", "create,update"),
    ].map(({ code }) => code === 0);

    expect(codes).toEqual([false, true, false, true]);
    expect(await capabilities("shop", ["store/data/a", "store/data/b", "store/data/lost"])).toEqual([
      ["read"],
      expect.arrayContaining(["create", "update"]),
      ["deny"],
    ]);
  });

  it("gives a policy to one entity, which keeps its own", async () => {
    const { id } = (await call("POST", "identity/entity", { name: "ann", policies: ["first"] })).data;

    for (let round = 0; round < 2; round++) await run("give-policy", "ann-1", id);

    expect((await call("GET", `identity/entity/id/${id}`)).data.policies).toEqual(["first"]);
    expect((await call("GET", "identity/group/name/ann-1")).data).toMatchObject({
      policies: ["ann-1"],
      member_entity_ids: [id],
    });
  });

  it("undeletes the newest version of a secret, and restores its lost keys beside the new ones", async () => {
    const current = async () => (await call("GET", "store/data/db")).data.data;
    for (const data of [
      { lost: "old", value: "old" },
      { value: "new", added: "new" },
    ])
      await call("POST", "store/data/db", { data });
    await call("POST", "store/metadata/db", { cas_required: true });
    await call("DELETE", "store/data/db");

    expect((await run("restore-keys", "store/", "db", "1")).code).not.toBe(0);
    await run("undelete", "store/", "db");
    expect((await run("restore-keys", "store/", "db", "9")).code).not.toBe(0);
    expect(await current()).toEqual({ value: "new", added: "new" });
    await run("restore-keys", "store/", "db", "1");
    expect(await current()).toEqual({ lost: "old", value: "new", added: "new" });
  });

  it("issues a secret ID, and lifts the lockout of its role", async () => {
    await call("POST", "auth/apps/role/shop");
    const { role_id } = (await call("GET", "auth/apps/role/shop/role-id")).data;
    const { printed } = await run("issue-secret-id", "auth/apps/role/shop");
    const logIn = async (secret_id = /secret_id +(\S+)/u.exec(printed)[1]) =>
      (await send("POST", "auth/apps/login", { role_id, secret_id })).statusCode;
    for (let attempt = 0; attempt < 5; attempt++) await logIn("wrong");

    expect(await logIn()).toBe(403);
    await run("unlock-role", "auth/apps/", "shop");
    expect(await logIn()).toBe(200);
  });

  it("lifts the lockout of a user", async () => {
    await call("POST", "auth/people/users/kiosk", { password: "right" });
    const logIn = async (password) => (await send("POST", "auth/people/login/kiosk", { password })).statusCode;
    for (let attempt = 0; attempt < 5; attempt++) await logIn("wrong");

    expect(await logIn("right")).toBe(403);
    await run("unlock-user", "auth/people/", "kiosk");
    expect(await logIn("right")).toBe(200);
  });

  it("issues a token with the given policies and no others", async () => {
    const { printed } = await run("issue-token", "policy=shop", "no-default-policy", "orphan", "period=60s");
    const { data } = await call("POST", "auth/token/lookup", { token: /token +([a-z]+\.\S+)/u.exec(printed)[1] });

    expect(data).toMatchObject({ policies: ["shop"], orphan: true, period: 60 });
  });

  it("has a mount's errors logged in full, and shows its settings", async () => {
    await run("show-errors", "auth/people/");

    expect((await run("read", "sys/auth/people/tune")).printed).toMatch(/audit_non_hmac_response_keys +\[error\]/u);
  });

  it("keeps the keys that a mount already logs in full", async () => {
    const settings = { audit_non_hmac_response_keys: ["metadata"], audit_non_hmac_request_keys: ["options"] };
    await call("POST", "sys/mounts/store/tune", settings);

    for (let round = 0; round < 2; round++) await run("show-errors", "store/");

    expect((await call("GET", "sys/mounts/store/tune")).data).toMatchObject({
      ...settings,
      audit_non_hmac_response_keys: ["error", "metadata"],
    });
    expect((await run("show-errors", "missing/")).code).not.toBe(0);
  });
});
