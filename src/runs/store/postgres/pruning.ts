import { selectDue, type Pruning } from "../pruning.ts";
import { keysFrom, ListedRunRow, runSubject } from "../rows.ts";
import type { Database } from "./database.ts";

const REMOVE = `
  WITH run AS (DELETE FROM sealwatch.runs WHERE id = $1 AND NOT open RETURNING id),
    events AS (DELETE FROM sealwatch.events WHERE run_id = $1 AND EXISTS (SELECT FROM run)),
    outbox AS (DELETE FROM sealwatch.outbox WHERE subject = $2 AND EXISTS (SELECT FROM run))
  DELETE FROM sealwatch.messages WHERE key >= $3 AND key < $4 AND EXISTS (SELECT FROM run)`;

export function createPostgresPruning(database: Database): Pruning {
  return {
    async due(before, limit) {
      const statement = { text: selectDue("sealwatch.runs"), values: [before, limit] };
      const rows = await database.execute({ what: "list old runs", again: "once" }, statement);
      return rows.map((row) => ListedRunRow.parse(row));
    },
    remove: async (runId) =>
      await database.withConnection(`prune run ${runId}`, async (client) => {
        const { prefix, end } = keysFrom(`${runSubject(runId)}/`);
        await client.query("BEGIN; SET LOCAL sealwatch.pruning = 'on'");
        await client.query(REMOVE, [runId, runSubject(runId), prefix, end]);
        await client.query("COMMIT");
      }),
    async removeRecord(key) {
      const statement = { text: "DELETE FROM sealwatch.records WHERE key = $1", values: [key] };
      await database.execute({ what: "prune a record", again: "once" }, statement);
    },
  };
}
