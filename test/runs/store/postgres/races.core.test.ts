import { ROLE } from "../../../support/postgresql.ts";
import { describeWith } from "../../../support/real.ts";
import { racesContract } from "../races.contract.ts";
import { elapsedSql, testServer } from "./test-database.ts";

describeWith(["postgresql"], "a database that several processes have open", () => {
  const { server, open, emptyDatabase } = testServer({ durable: true });

  racesContract({
    make: async () => ({ postgres: { port: server().port, database: await emptyDatabase(), ...ROLE } }),
    elapse: async (location, ms) => {
      if ("postgres" in location) await server().execute(location.postgres.database, elapsedSql(ms));
    },
    open: async (location) => await open("postgres" in location ? { database: location.postgres.database } : {}),
  });
});
