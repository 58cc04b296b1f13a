import { expect, it } from "@jest/globals";
import { peekPostgres } from "../../../../src/runs/store/postgres/clusters.ts";
import { createDrillRecords, readDrillRecords } from "../../../../src/runs/store/drill-records.ts";
import { peekPostgresRecords } from "../../../../src/runs/store/postgres/records.ts";
import { PASSED_DRILL } from "../../../backup/fake-watch.ts";
import { describeWith } from "../../../support/real.ts";
import { optionsFor, testServer } from "./test-database.ts";

describeWith(["postgresql"], "peeking into a PostgreSQL store", () => {
  const { server, open, emptyDatabase } = testServer();

  it("returns what the server knows of clusters", async () => {
    const database = await emptyDatabase();
    const store = await open({ database });
    const identity = { clusterId: "id-1", clusterName: "vault-cluster-1" };
    store.identities.save("prod", identity);
    await store.diagnoses.save("prod", "{}");
    await store.close();
    expect(await peekPostgres(optionsFor(server(), database))).toEqual({
      identities: new Map([["prod", identity]]),
      memories: [{ cluster: "prod", memory: "{}" }],
    });
  });

  it("returns the last restore drill", async () => {
    const database = await emptyDatabase();
    const store = await open({ database });
    await createDrillRecords(store.records).put("prod", "nfs", PASSED_DRILL);
    await store.close();
    const last = await peekPostgresRecords(optionsFor(server(), database), (get) =>
      readDrillRecords(get)("prod", "nfs"),
    );
    expect(last).toEqual(PASSED_DRILL);
  });

  it("makes no store where there is none", async () => {
    const database = await emptyDatabase();
    await expect(peekPostgres(optionsFor(server(), database))).rejects.toThrow("cannot read ");
    const schemas = await server().execute(database, "SELECT to_regnamespace('sealwatch') IS NULL AS none");
    expect(schemas).toEqual([{ none: true }]);
  });
});
