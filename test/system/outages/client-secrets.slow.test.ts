import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startDrill } from "../runbooks/drills/drill-fixture.ts";
import { describeOnBoth } from "../../support/real.ts";
import { every } from "./application.ts";
import { allow, auditLogOf, createEnvironment, DATABASE_ROLE, PASSWORD, withAuditLogs } from "./client-environment.ts";
import { readCard, readPage, watchStatus } from "./client-screens.ts";

const RAW = { name: "raw", type: "file", options: { file_path: "audit-raw.log", log_raw: "true" } } as const;
const BASELINE_SECONDS = 65;

describeOnBoth(["vault", "openbao", "postgresql"], "an audit device with log_raw", (product) => {
  it("leaks no value through sealwatch", async () => {
    await using resources = new AsyncDisposableStack();
    const options = { runbooks: ["clients-failing"], ...withAuditLogs(RAW.name) };
    const fixture = resources.use(await startDrill({ product, nodes: 1, tls: false, audit: [RAW] }, options));
    const { admin, operator, createApplication, createClient } = await createEnvironment(fixture.cluster, resources);
    const secrets = new Set([PASSWORD, admin.token, operator.token, fixture.cluster.rootToken]);
    // Plain words, which no pattern for tokens or keys would catch.
    const plant = (field: string) => {
      secrets.add(`planted${field}`);
      return `planted${field}`;
    };
    for (const header of ["x-api-key", "user-agent"])
      await admin.write(`sys/config/auditing/request-headers/${header}`, { hmac: false });
    const { secret, credentials } = await createApplication("shop", {}, 0);
    const [shop, child] = [createClient(), createClient()];
    for (const client of [shop, child, operator])
      client.headers = { "x-api-key": plant("header"), "user-agent": plant("agent") };
    const login = { ...credentials, secret_id: plant("secretid") };
    await operator.write("auth/approle/role/shop/custom-secret-id", {
      secret_id: login.secret_id,
      metadata: JSON.stringify({ note: plant("idmeta") }),
    });
    const { accessor, entity_id } = await shop.login(login);
    child.token = (
      await operator.write("auth/token/create", { policies: ["shop"], meta: { note: plant("tokenmeta") } })
    ).auth.client_token;
    await operator.write(`identity/entity/id/${entity_id}`, { metadata: { note: plant("entity") } });
    await operator.write(secret, { data: { password: plant("data"), nested: [{ role: plant("nested") }] } });
    await operator.write("secret/metadata/shop/db", { custom_metadata: { note: plant("custom") } });
    await operator.write("sys/mounts/kv", { type: "kv", description: plant("description") });
    await operator.write("kv/shop", {
      role: plant("role"),
      name: plant("name"),
      username: plant("user"),
      error: plant("error"),
    });
    await operator.write("sys/policies/acl/shop", { policy: `# ${plant("policy")}\n${allow("*").policy}` });
    await operator.write("pki/roles/shop", {
      allowed_domains: "example.org",
      allow_subdomains: true,
      key_type: "ec",
      ttl: "1h",
    });
    await operator.write("database/roles/shop", DATABASE_ROLE);
    const { data } = await shop.read("database/creds/shop");
    for (const value of [shop.token, child.token, accessor, login.role_id, data["password"]]) secrets.add(value ?? "");
    const breakRoleAndSecret = async () => {
      await operator.write("database/roles/shop", { ...DATABASE_ROLE, creation_statements: [plant("statement")] });
      await operator.send("DELETE", secret);
      await operator.write("auth/approle/role/shop", { token_ttl: plant("duration") });
    };
    resources.use(every(5000, fixture.scrape));
    resources.use(
      every(1000, async (second) => {
        const choose = (good: string, field: string) => (second < BASELINE_SECONDS ? good : plant(field));
        await Promise.all([
          second === BASELINE_SECONDS && breakRoleAndSecret(),
          child.read(`${secret}?key=${plant("query")}`),
          shop.read("kv/shop"),
          shop.read("database/creds/shop"),
          shop.write("pki/issue/shop", { common_name: choose("www.example.org", "commonname") }),
          shop.write("transit/encrypt/shop", { plaintext: "", key_version: choose("1", "version") }),
          shop.send("POST", "auth/approle/login", { ...login, secret_id: choose(login.secret_id, "wrongid") }, ""),
          shop.send("GET", "auth/token/lookup-self", undefined, choose(shop.token, "token")),
        ]);
      }),
    );

    const evaluate = await watchStatus(fixture, resources);
    const evaluation = await waitFor(
      "the failures",
      async () => {
        const found = await evaluate();
        expect(found.audit?.failures.map(({ mount }) => mount)).toEqual(
          expect.arrayContaining(["secret/", "database/", "pki/", "transit/", "auth/approle/"]),
        );
        return found;
      },
      { timeoutMs: 150_000, everyMs: 3000 },
    );
    const shown = {
      evidence: JSON.stringify(evaluation.audit),
      card: await readCard(fixture),
      changesCard: await readCard(fixture, "changes prod"),
      page: await readPage(fixture),
      changesPage: await readPage(fixture, "/changes?cluster=prod"),
      status: await fixture.terminal("status", "--json"),
      changes: await fixture.terminal("changes", "prod"),
    };
    const others = { doctor: await fixture.terminal("doctor"), metrics: await fixture.scrape() };
    await fixture.stopApp();
    const files = (await readdir(fixture.directory)).filter((name) => name.startsWith("sealwatch.db"));
    const store = (await Promise.all(files.map((name) => readFile(join(fixture.directory, name), "latin1")))).join();

    const raw = await readFile(auditLogOf(await fixture.cluster.activeNode(), RAW.name), "utf8");
    const leaks = Object.entries({ ...shown, ...others, store, log: fixture.log() }).flatMap(([where, text]) =>
      [...secrets]
        .filter((value) => text.includes(value))
        .map((value) => `${where}: ${text.slice(0, text.indexOf(value)).slice(-80)}${value}`),
    );
    expect({
      leaks,
      neverLogged: [...secrets].filter((value) => !raw.includes(value)),
      withoutAuditText: Object.entries({ ...shown, store }).flatMap(([where, text]) =>
        text.includes("shop") ? [] : [where],
      ),
    }).toEqual({ leaks: [], neverLogged: [], withoutAuditText: [] });
  }, 300_000);
});
