import { readFile } from "node:fs/promises";
import { Client } from "pg";
import { ROLE } from "../../../support/postgresql.ts";
import { describeWith } from "../../../support/real.ts";
import { releasedStoreContract } from "../released.contract.ts";
import { testServer } from "./test-database.ts";

describeWith(["postgresql"], "a database of version 0.1.0", () => {
  const { server, open, emptyDatabase } = testServer();

  releasedStoreContract(async () => {
    const database = await emptyDatabase();
    const client = new Client({ ...server().administratorOf(database), ...ROLE });
    await client.connect();
    await client.query(await readFile(new URL("schema-2.sql", import.meta.url), "utf8"));
    await client.end();
    return await open({ database });
  });
});
