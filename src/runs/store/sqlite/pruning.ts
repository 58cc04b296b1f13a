import { selectDue, type Pruning } from "../pruning.ts";
import { keysFrom, ListedRunRow, runSubject } from "../rows.ts";
import { attempt, transact, type Database } from "./database.ts";

export function createSqlitePruning(database: Database): Pruning {
  const { path, sqlite } = database;
  return {
    async due(before, limit) {
      const read = (): unknown[] => sqlite.prepare(selectDue("runs")).all({ $1: before, $2: limit });
      return attempt("list old runs", path, read).map((row) => ListedRunRow.parse(row));
    },
    remove: async (runId) =>
      transact(database, `prune run ${runId}`, () => {
        const marked = sqlite.prepare("UPDATE runs SET phase = 'pruning' WHERE id = ? AND open = 0").run(runId);
        if (marked.changes === 0) return;
        const subject = runSubject(runId);
        sqlite.prepare("DELETE FROM events WHERE run_id = ?").run(runId);
        sqlite.prepare("DELETE FROM runs WHERE id = ?").run(runId);
        sqlite.prepare("DELETE FROM outbox WHERE subject = ?").run(subject);
        sqlite.prepare("DELETE FROM messages WHERE key >= :prefix AND key < :end").run(keysFrom(`${subject}/`));
      }),
    removeRecord: async (key) =>
      void attempt("prune a record", path, () => sqlite.prepare("DELETE FROM records WHERE key = ?").run(key)),
  };
}
