import { expect, it, jest } from "@jest/globals";
import { errorText } from "../../src/vault/response-failure.ts";
import { abortedBy, runDrill } from "../system/runbooks/drills/run-drill.ts";
import { startDrill } from "../system/runbooks/drills/drill-fixture.ts";
import { startPostgresql } from "../support/postgresql.ts";
import { describeOnBoth } from "../support/real.ts";
import { every } from "../system/outages/application.ts";
import { write } from "../system/outages/operator.ts";

jest.setTimeout(180_000);

describeOnBoth(["vault", "openbao", "openssl", "postgresql"], "a malformed connection string", (product) => {
  it("leaves its password in no error, message or stored run", async () => {
    await using database = await startPostgresql();
    await using fixture = await startDrill({ product, nodes: 1 }, { runbooks: ["first-look", "clients-failing"] });
    const { cluster } = fixture;
    const node = await cluster.activeNode();
    const [host, libpq] = [`127.0.0.1:${database.port}`, `host=127.0.0.1 port=${database.port} user=vault`];
    const configure = async (plugin: string, url: string, verify = true) =>
      await cluster.call(node, "POST", `database/config/${plugin}`, {
        plugin_name: `${plugin}-database-plugin`,
        connection_url: url,
        allowed_roles: "*",
        verify_connection: verify,
      });
    await write(cluster, "sys/mounts/database", { type: "database" });
    const responses: unknown[] = [];
    for (const [plugin, url] of [
      ["postgresql", `${libpq} password = Kiwi sslmode=bogus`],
      ["postgresql", `${libpq} password=Kiwi\\ Kiwi sslmode=bogus`],
      ["postgresql", `${libpq} sslmode=bogus password='Kiwi\\' Kiwi'`],
      ["postgresql", `postgres://vault:Kiwi Kiwi@${host}/postgres`],
      ["postgresql", `postgres://vault:Kiwi#Kiwi@${host}/postgres`],
      ["redshift", `postgres://vault:Kiwi/Kiwi@${host}/postgres`],
      ["mysql", `vault:Kiwi/Kiwi@tcp(${host})`],
      ["mssql", `sqlserver://vault:Kiwi Kiwi@${host}`],
      ["hana", `hdb://vault:Kiwi?Kiwi@${host}`],
      ["mongodb", `mongodb://vault:Kiwi%Kiwi@${host}/admin`],
    ] as const)
      responses.push((await configure(plugin, url)).body);

    await database.execute("postgres", "CREATE ROLE vault LOGIN CREATEROLE PASSWORD 'Kiwi'");
    await configure("postgresql", `${libpq} password=Kiwi dbname=postgres sslmode=disable`);
    await write(cluster, "database/roles/app", {
      db_name: "postgresql",
      creation_statements: 'CREATE ROLE "{{name}}"',
    });
    const leases: unknown[] = [];
    while (leases.length < 60) leases.push((await cluster.call(node, "GET", "database/creds/app")).body);
    await configure("postgresql", `${libpq} password = Kiwi sslmode=bogus`, false);
    using _revoker = every(500, async () => {
      const { lease_id } = (leases.pop() ?? {}) as { lease_id?: string };
      await cluster.call(node, "PUT", "sys/leases/revoke", { lease_id, sync: false });
    });
    const { ended } = await runDrill(
      fixture,
      { command: "runbook clients-failing prod mount=database", by: "alice" },
      { fix_unwatched: abortedBy("alice", "the cause is known") },
    );

    const stored = await fixture.app.core.store.runs.read(ended.run.id);
    const outputs = { errors: responses.map(errorText), stored, slack: fixture.slack.payloads(), log: fixture.log() };
    expect(JSON.stringify(responses)).toContain("Kiwi");
    expect(JSON.stringify(stored)).toContain("sslmode is invalid");
    expect(Object.entries(outputs).flatMap(([name, held]) => (/Kiwi/u.test(JSON.stringify(held)) ? name : []))).toEqual(
      [],
    );
  });
});
