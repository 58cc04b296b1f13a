import { expect, it } from "@jest/globals";
import { z } from "zod";
import { describeWith } from "../../../support/real.ts";
import { summary } from "../run-fixtures.ts";
import { began, sharedTextsContract } from "../shared-texts.contract.ts";
import { testServer } from "./test-database.ts";

const Text = z.object({ digest: z.string(), text: z.string() });
const Size = z.object({ size: z.coerce.number() });

describeWith(["postgresql"], "what runs in a database have in common", () => {
  const { server, open, emptyDatabase } = testServer();

  sharedTextsContract(async () => {
    const database = await emptyDatabase();
    const execute = async (sql: string) => await server().execute(database, sql);
    return {
      store: await open({ database }),
      texts: async () =>
        (await execute("SELECT digest, text FROM sealwatch.texts ORDER BY digest")).map((row) => Text.parse(row)),
      size: async () => Size.parse((await execute("SELECT sum(length(text)) AS size FROM sealwatch.events"))[0]).size,
      rewrite: async (digest, text) => {
        const edit = text === undefined ? "DELETE FROM sealwatch.texts" : `UPDATE sealwatch.texts SET text = '${text}'`;
        await execute(`SET session_replication_role = replica; ${edit} WHERE digest = '${digest}'`);
      },
    };
  });

  it("is stored with each run as long as a replica lives that reads only whole events", async () => {
    const database = await emptyDatabase();
    const { runs, holders, close } = await open({ database });
    const execute = async (sql: string) => await server().execute(database, sql);
    const shared = async () =>
      (await execute("SELECT run_id FROM sealwatch.events WHERE text LIKE E'%\\n%' ORDER BY 1")).map(
        (row) => row["run_id"],
      );
    await holders.beat("new:1:a", 0);
    // As version 0.1.0 says that it lives.
    await execute("INSERT INTO sealwatch.holders (holder, beat_at) VALUES ('old:1:a', clock_timestamp())");
    await runs.append("R1", 0, [began("R1")], summary());
    expect(await shared()).toEqual([]);
    await execute("UPDATE sealwatch.holders SET beat_at = beat_at - interval '31 seconds' WHERE holder = 'old:1:a'");
    await runs.append("R2", 0, [began("R2")], summary());
    expect(await shared()).toEqual(["R2"]);
    for (const id of ["R1", "R2"]) {
      expect((await runs.read(id)).map(({ event }) => event)).toEqual([began(id)]);
      expect(await runs.verify(id)).toBeUndefined();
    }
    await close();
  });
});
