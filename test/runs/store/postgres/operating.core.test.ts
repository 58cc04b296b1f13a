import { readFile } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { Client } from "pg";
import { backUpStore } from "../../../../src/app/store-backup.ts";
import { Store } from "../../../../src/config/sections/store.ts";
import { silentLogger } from "../../../../src/lib/logger.ts";
import { openDatabase } from "../../../../src/runs/store/postgres/database.ts";
import { createPostgresMessages } from "../../../../src/runs/store/postgres/notifications.ts";
import { openSqliteStore } from "../../../../src/runs/store/sqlite/open.ts";
import { ROLE } from "../../../support/postgresql.ts";
import { describeWith } from "../../../support/real.ts";
import { operatingContract } from "../operating.contract.ts";
import { releasedStoreContract } from "../released.contract.ts";
import { temporaryFiles } from "../sqlite/temporary-file.ts";
import { optionsFor, testServer } from "./test-database.ts";

const temporaryFile = temporaryFiles();

describeWith(["postgresql"], "a PostgreSQL store of an earlier version", () => {
  const { server, open, emptyDatabase } = testServer();
  const sectionOf = (database: string) => {
    const { host, port, user, tls } = optionsFor(server(), database);
    return { postgres: { host, port, user, tls, database, password: { env: "PASSWORD" } } };
  };
  const load = async (dump: string) => {
    const database = await emptyDatabase();
    const client = new Client({ ...server().administratorOf(database), ...ROLE });
    await client.connect();
    await client.query(await readFile(new URL(dump, import.meta.url), "utf8"));
    await client.end();
    return database;
  };

  describe("1.0.0", () => {
    operatingContract({
      released: async () => sectionOf(await load("schema-5.sql")),
      empty: async () => sectionOf(await server().createDatabase()),
    });
  });

  describe("0.1.0, in its backup", () => {
    releasedStoreContract(async () => {
      const [path, config] = [temporaryFile(), Store.parse(sectionOf(await load("schema-2.sql")))];
      await backUpStore(config, path, { env: { PASSWORD: ROLE.password }, logger: silentLogger });
      return openSqliteStore({ path });
    });
  });

  it("shares sign-outs with a replica of 1.0.0 for as long as that lives", async () => {
    const database = await load("schema-5.sql");
    await server().execute(database, "INSERT INTO sealwatch.holders VALUES ('old:1:a', clock_timestamp(), true)");
    const connection = openDatabase(optionsFor(server(), database));
    const [old, store] = [createPostgresMessages(connection), await open({ database })];

    await old.put({ key: "signed-out:s2", channel: "", ts: undefined, digest: "2" });
    await store.records.put("signed-out:s3", "3");

    const all = ["signed-out:s1", "signed-out:s2", "signed-out:s3"];
    expect((await old.list("signed-out:")).map(({ key }) => key)).toEqual(all);
    await store.holders.leave("old:1:a");
    await store.holders.beat("new:1:a", 0);
    await (await open({ database })).close();
    expect([await old.list("signed-out:"), [...(await store.records.list("signed-out:")).keys()]]).toEqual([[], all]);
    await Promise.all([store.close(), connection.close()]);
  });
});
