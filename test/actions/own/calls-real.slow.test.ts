import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { Client } from "pg";
import { z } from "zod";
import type { MintingSetup } from "../../../src/cli/subcommands/policy.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import { call } from "../../cli/captured-io.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { startPostgresql, type RunningPostgresql } from "../../support/postgresql.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { gateOf, openSite, startWebhook, writeSite } from "./site.ts";

const OLD_PASSWORD = "the-first-password";
const HOOK_KEY = "canary-key-of-the-hook";
const name = { type: "string", pattern: "[a-z0-9-]+" };

function callsFor(hook: string) {
  const rotation = { description: "Rotates the root password", danger: "disruptive" };
  const rotate = { method: "POST", path: "database/rotate-root/{database}" };
  const issue = { description: "Hands out a new secret id", danger: "disruptive", inputs: { role: name } };
  const secretId = { method: "POST", path: "auth/approle/role/{role}/secret-id" };
  const target = { url: `${hook}/{role}`, headers: { Authorization: { file: "hook-key", prefix: "Bearer " } } };
  return [
    { name: "rotate-root", ...rotation, request: rotate, inputs: { database: name } },
    {
      name: "rotate-one",
      ...rotation,
      request: rotate,
      inputs: { database: { type: "enum", options: ["orders", "billing"] } },
    },
    {
      name: "new-secret-id",
      ...issue,
      request: secretId,
      deliver: { ...target, body: { secret_id: "{answer.data.secret_id}" } },
      outputs: { accessor: { json: "data.secret_id_accessor" } },
    },
    {
      name: "wrapped-secret-id",
      ...issue,
      request: secretId,
      deliver: { ...target, wrap: "5m", body: { wrapped: "{answer.wrap_info.token}" } },
    },
    {
      name: "rotate-key",
      description: "Rotates a transit key",
      danger: "reversible",
      inputs: { key: name },
      request: { method: "POST", path: "transit/keys/{key}/rotate" },
      proof: { request: { path: "transit/keys/{key}" }, json: "data.latest_version", changes: true },
    },
    {
      name: "destroy-secret-id",
      description: "Destroys a secret id",
      danger: "reversible",
      inputs: { accessor: { type: "string", pattern: "[0-9a-f-]+" } },
      request: {
        method: "POST",
        path: "auth/approle/role/retired/secret-id-accessor/destroy",
        body: { secret_id_accessor: "{accessor}" },
      },
      proof: { request: { method: "LIST", path: "auth/approle/role/retired/secret-id" }, lacks: "{accessor}" },
    },
    {
      name: "wrong-kv-path",
      description: "Lacks data/ in its path",
      danger: "reading",
      request: { path: "kv/orders" },
    },
    {
      name: "secret-ids",
      description: "Lists a role's secret ids",
      danger: "reading",
      inputs: { role: name },
      request: { method: "LIST", path: "auth/approle/role/{role}/secret-id" },
      outputs: { accessors: { type: "list", json: "data.keys" } },
    },
  ];
}

const RUNBOOKS = {
  rotate: [{ id: "rotate", do: "rotate-root", with: { database: "${inputs.name}" } }],
  "rotate-one": [{ id: "rotate", do: "rotate-one", with: { database: "${inputs.name}" } }],
  deliver: [
    { id: "before", check: "secret-ids", with: { role: "${inputs.name}" } },
    { id: "issue", do: "new-secret-id", with: { role: "${inputs.name}" }, gate: { approvals: 2 } },
    { id: "after", check: "secret-ids", with: { role: "${inputs.name}" } },
  ],
  wrapped: [{ id: "issue", do: "wrapped-secret-id", with: { role: "${inputs.name}" } }],
  destroy: [{ id: "destroy", do: "destroy-secret-id", with: { accessor: "${inputs.name}" } }],
  kv: [{ id: "read", check: "wrong-kv-path" }],
  key: [{ id: "rotate", do: "rotate-key", with: { key: "${inputs.name}" } }],
};

const ResponseBody = z.looseObject({ data: z.record(z.string(), z.unknown()).nullish() });

describeOnBoth(["openbao", "vault", "postgresql"], "calls of one's own", (product) => {
  const stack = new AsyncDisposableStack();
  let server: OpenBaoCluster;
  let database: RunningPostgresql;
  let hook: Awaited<ReturnType<typeof startWebhook>>;
  let site: Awaited<ReturnType<typeof openSite>>;
  let file: string;
  let folder: string;

  const callVault = async (method: string, path: string, ...rest: [body?: unknown, token?: string]) =>
    await server.call(server.node("vault-0"), method, path, ...rest);
  const admin = async (method: string, path: string, body?: unknown) => {
    const { statusCode, body: result } = await callVault(method, path, body);
    if (statusCode >= 300) throw new Error(`${method} ${path}: ${statusCode} ${JSON.stringify(result)}`);
    return ResponseBody.parse(result ?? {}).data ?? {};
  };

  async function mountEngines(): Promise<void> {
    for (const type of ["database", "transit"]) await admin("POST", `sys/mounts/${type}`, { type });
    await admin("POST", "sys/auth/approle", { type: "approle" });
    await admin("POST", "transit/keys/orders", {});
    await admin("POST", "sys/mounts/kv", { type: "kv", options: { version: "2" } });
    for (const each of ["orders", "billing"]) {
      await database.execute("postgres", `CREATE ROLE ${each} LOGIN CREATEROLE PASSWORD '${OLD_PASSWORD}'`);
      await admin("POST", `database/config/${each}`, {
        plugin_name: "postgresql-database-plugin",
        connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${database.port}/postgres?sslmode=disable`,
        username: each,
        password: OLD_PASSWORD,
      });
      await admin("POST", `auth/approle/role/${each}`, { token_ttl: "5m" });
    }
  }

  /** Gives Vault exactly what `sealwatch policy` prints. */
  async function grantPolicies(): Promise<void> {
    const printed = async (...args: string[]) => {
      const { code, out, err } = await call(["policy", ...args, "--config", file]);
      if (code !== 0) throw new Error(err);
      return out;
    };
    await writeFile(join(folder, "token"), await server.createToken(await printed("all")));
    await admin("PUT", "sys/policies/acl/operator", { policy: await printed("operator") });
    for (const { policies, role } of JSON.parse(await printed("actions", "--json")) as MintingSetup[]) {
      for (const each of policies)
        await admin("PUT", `sys/policies/acl/${each.name}`, { policy: renderPolicy(each.rules) });
      await admin("POST", role.path, role.settings);
    }
    const role = "auth/approle/role/operator";
    await admin("POST", role, { token_policies: "operator", token_ttl: "5m", role_id: "operator" });
    await writeFile(join(folder, "secret-id"), String((await admin("POST", `${role}/secret-id`, {}))["secret_id"]));
  }

  beforeAll(async () => {
    folder = stack.use(await temporaryDirectory()).path;
    hook = stack.use(await startWebhook());
    database = stack.use(await startPostgresql());
    server = stack.use(await openBaoForTest({ product, nodes: 1 }));
    await mountEngines();
    await writeFile(join(folder, "hook-key"), HOOK_KEY);
    const cluster = {
      name: "prod",
      nodes: [{ name: "vault-0", address: server.node("vault-0").address }],
      tls: { caFile: server.caFile },
      token: { file: "token" },
      operator: { auth: { method: "approle", roleId: "operator", secretId: { file: "secret-id" } } },
    };
    file = await writeSite(folder, { clusters: [cluster], calls: callsFor(hook.url) }, RUNBOOKS);
    await grantPolicies();
    site = await openSite(file);
    stack.defer(async () => await site.core.close());
  }, 120_000);
  afterAll(async () => await stack.disposeAsync());

  async function hasOldPassword(user: string): Promise<boolean> {
    const client = new Client({ ...database.administratorOf("postgres"), user, password: OLD_PASSWORD });
    const connected = await client.connect().then(
      () => true,
      () => false,
    );
    await client.end();
    return connected;
  }

  /** Everything that sealwatch stored or printed. */
  async function everythingRecorded(runId: string): Promise<string> {
    const exported = await call(["run", "export", runId, "--format", "json", "--config", file]);
    const stored = await Promise.all(
      ["", "-wal"].map(async (end) => await readFile(join(folder, `runs.db${end}`), "latin1")),
    );
    return [exported.out, exported.err, JSON.stringify(site.log), ...stored].join("\n");
  }

  it("rotates a database's root password after its gate, with a token that is revoked afterwards", async () => {
    const waiting = await site.start("rotate");
    expect(gateOf(waiting).plan.explain).toMatchObject({
      call: "POST database/rotate-root/orders on the active node",
      cost: "Rotates the root password",
    });
    expect(await hasOldPassword("orders")).toBe(true);

    const run = await site.approve(waiting, "bob");
    expect(run).toMatchObject({
      result: "resolved",
      steps: [{ text: "Vault accepted it; nothing verifies its effect" }],
    });
    expect([await hasOldPassword("orders"), await hasOldPassword("billing")]).toEqual([false, true]);
    expect(JSON.stringify(run.notes)).toContain("the token of this call was revoked");
  });

  it("mints a token that works once, and for an enum only on the filled path", async () => {
    /** The outcome of each request with one minted token. */
    const tryWith = async (action: string, ...paths: string[]) => {
      const mintRequest = { action, run: "r", step: "s", ttlMs: 30_000, isSingleUse: true };
      const session = await site.core.clusters.get("prod")?.operator.open(mintRequest, {});
      const outcomes: unknown[] = [];
      for (const path of paths) {
        const sent = session?.cluster.node("vault-0").change({ method: "POST", path });
        outcomes.push(
          await sent?.then(
            () => "done",
            ({ reason }: { reason: string }) => reason,
          ),
        );
      }
      await session?.end();
      return outcomes;
    };
    const [orders, billing] = ["database/rotate-root/orders", "database/rotate-root/billing"];
    expect(await tryWith("call.rotate-one_orders", billing)).toEqual(["denied"]);
    expect(await tryWith("call.rotate-root", "database/config/orders")).toEqual(["denied"]);
    expect(await tryWith("call.rotate-root", `${orders}/deeper`)).toEqual(["denied"]);
    expect(await tryWith("call.rotate-root", orders, billing)).toEqual(["done", "denied"]);
    expect(await hasOldPassword("billing")).toBe(true);

    const run = await site.approve(await site.start("rotate-one", { name: "billing" }), "bob");
    expect([run.status, await hasOldPassword("billing")]).toEqual(["finished", false]);
  });

  it("hands a new secret id to a webhook that repeats it, and keeps neither it nor the header's secret", async () => {
    const waiting = await site.start("deliver");
    expect(gateOf(waiting).plan.explain.call).toBe(
      `POST auth/approle/role/orders/secret-id on the active node, then POST ${hook.url}/orders {"secret_id":"{answer.data.secret_id}"}`,
    );
    const run = await site.approve(waiting, "bob", "carol");
    const { headers, body = "" } = hook.received.at(-1) ?? {};
    const { secret_id: secret } = z.object({ secret_id: z.string() }).parse(JSON.parse(body));
    const { secret_id_accessor: accessor } = await admin("POST", "auth/approle/role/orders/secret-id/lookup", {
      secret_id: secret,
    });
    expect(headers?.authorization === `Bearer ${HOOK_KEY}`).toBe(true);
    expect(Object.values(run.results)).toEqual([
      { found: false, accessors: [] },
      { status: 200, accessor },
      { found: true, accessors: [accessor] },
    ]);
    const recorded = await everythingRecorded(run.id);
    expect([secret, HOOK_KEY, String(accessor)].map((each) => recorded.includes(each))).toEqual([false, false, true]);
  });

  it("says that Vault has acted when the delivery fails, and lets people decide", async () => {
    hook.answer.status = 500;
    const run = await site.approve(await site.start("deliver", { name: "billing" }), "bob", "carol");
    hook.answer.status = 200;
    const said = `Vault carried out new-secret-id, but the delivery failed: POST ${hook.url}/billing was answered with 500.`;
    expect(run).toMatchObject({ phase: { name: "unknown", evidence: expect.stringContaining(said) } });
    const { secret_id: secret } = z
      .object({ secret_id: z.string() })
      .parse(JSON.parse(hook.received.at(-1)?.body ?? ""));
    expect((await everythingRecorded(run.id)).includes(secret)).toBe(false);
    await site.abort(run);
  });

  it("delivers a wrapping token that outlives the minted one", async () => {
    await site.approve(await site.start("wrapped"), "bob");
    const { wrapped } = z.object({ wrapped: z.string() }).parse(JSON.parse(hook.received.at(-1)?.body ?? ""));
    const { body } = await callVault("POST", "sys/wrapping/unwrap", {}, wrapped);
    expect(Object.keys(ResponseBody.parse(body).data ?? {})).toContain("secret_id");
  });

  it("proves an effect by a value that changed", async () => {
    const { steps } = await site.approve(await site.start("key"), "bob");
    expect(steps[0]?.text).toBe(
      'Vault accepted it; proof: GET transit/keys/orders gives "2" as its data.latest_version; before the call it was "1"',
    );
  });

  it("proves that a key is gone from a list, also when it was the last one", async () => {
    const path = "auth/approle/role/retired/secret-id";
    await admin("POST", "auth/approle/role/retired", { token_ttl: "5m" });
    for (const made of [await admin("POST", path, {}), await admin("POST", path, {})]) {
      const name = String(made["secret_id_accessor"]);
      const waiting = await site.start("destroy", { name });
      expect(JSON.stringify(gateOf(waiting).plan)).toContain(`before the call, LIST ${path} lists`);
      const { steps } = await site.approve(waiting, "bob");
      expect(steps[0]?.text).toBe(`Vault accepted it; proof: LIST ${path} does not list "${name}"`);
    }
  });

  it("does not take KV's warning about a wrong path for something that was found", async () => {
    const run = await site.start("kv");
    expect(JSON.stringify(run)).toMatch(/cannot read kv\/orders on vault-0: it answered only ..Invalid path/u);
    await site.abort(run);
  });

  it("has the doctor mint a token for each policy of the calls in use", async () => {
    const { out } = await call(["doctor", "--config", file]);
    expect(out).toContain("a token was minted and revoked for each of 7 actions in use");
  });

  it("asks again when a restart changed the call, and lets people abort when it was removed", async () => {
    const restartWith = async (edit: (text: string) => string) => {
      await site.core.close();
      await writeFile(file, edit(await readFile(file, "utf8")));
      site = await openSite(file);
    };
    const waiting = await site.start("key");
    await restartWith((text) => text.replace("transit/keys/{key}/rotate", "transit/keys/{key}/trim"));
    const again = await site.approve(waiting, "bob");
    expect(gateOf(again).plan.explain.call).toBe("POST transit/keys/orders/trim on the active node");

    await restartWith((text) => text.replace("name: rotate-key", "name: another"));
    await expect(site.approve(again, "bob")).rejects.toThrow('there is no action "rotate-key"; restore the `calls`');
    await site.abort(again);
    expect(await site.settled(again.id)).toMatchObject({ result: "aborted" });
  });
});
