import type { Timestamp } from "../../../lib/clock.ts";
import type { AlertStore, Inbox, MessageStore, Outbox } from "../../runner/ports.ts";
import {
  alertGroupId,
  alertSubject,
  FORGET_AT_ONCE,
  inboxKey,
  keepLater,
  keysFrom,
  readAlertGroup,
  readBacklog,
  readNextDueAt,
  readOutboxItem,
  readSentMessage,
  REMEMBER_MS,
  writeTs,
} from "../rows.ts";
import type { Notifier } from "../store.ts";
import { attempt, transact, type Database } from "./database.ts";

/** Adds a subject to the outbox, within the caller's transaction. */
type NoteSubject = (subject: string, at: Timestamp) => void;

/** REPLACE inserts a new row, which gets the next revision. */
export function prepareNote({ sqlite }: Database): NoteSubject {
  const note = sqlite.prepare("REPLACE INTO outbox (subject, changed_at, due_at) VALUES (?, ?, 0)");
  return (subject, at) => void note.run(subject, at);
}

/** `watch` reports only this process's own changes. */
export function createSqliteOutbox(database: Database, notifier: Notifier): Outbox {
  const { path } = database;
  const note = prepareNote(database);
  const sql = prepareStatements(database);
  return {
    async note(subject, at) {
      attempt("note a change for Slack", path, () => note(subject, at));
      notifier.notify();
    },
    due: async (at, limit) =>
      attempt("read what is due in Slack", path, () => sql.due.all({ at, limit })).map(readOutboxItem),
    nextDueAt: async (after) =>
      readNextDueAt(attempt("read when something is due in Slack", path, () => sql.next.get({ after }))),
    async settle({ subject, revision }, againAt) {
      const settled = attempt("record what Slack shows", path, () =>
        againAt === undefined
          ? sql.remove.run({ subject, revision })
          : sql.putAside.run({ subject, revision, againAt }),
      );
      return settled.changes === 1;
    },
    backlog: async (at) => readBacklog(attempt("read how much is due in Slack", path, () => sql.backlog.get({ at }))),
    watch: notifier.watch,
  };
}

function prepareStatements({ sqlite }: Database) {
  return {
    due: sqlite.prepare(
      `SELECT subject, revision, changed_at FROM outbox WHERE due_at <= :at
       ORDER BY changed_at, revision LIMIT :limit`,
    ),
    next: sqlite.prepare("SELECT min(due_at) AS next FROM outbox WHERE due_at > :after"),
    remove: sqlite.prepare("DELETE FROM outbox WHERE subject = :subject AND revision = :revision"),
    putAside: sqlite.prepare("UPDATE outbox SET due_at = :againAt WHERE subject = :subject AND revision = :revision"),
    backlog: sqlite.prepare("SELECT count(*) AS count, min(changed_at) AS oldest FROM outbox WHERE due_at <= :at"),
  };
}

/** One row for each group. Writes to the outbox in the same transaction. */
export function createSqliteAlerts(database: Database, notifier: Notifier): AlertStore {
  const { path, sqlite } = database;
  const note = prepareNote(database);
  const put = sqlite.prepare(
    `INSERT INTO alert_groups (key, received_at, body, id, firing) VALUES (:key, :receivedAt, :body, :id, :firing)
     ON CONFLICT (key) DO UPDATE SET received_at = excluded.received_at, body = excluded.body, firing = excluded.firing`,
  );
  const get = sqlite.prepare("SELECT body FROM alert_groups WHERE key = ?");
  const find = sqlite.prepare("SELECT body FROM alert_groups WHERE id = ?");
  const list = sqlite.prepare("SELECT body FROM alert_groups ORDER BY received_at DESC, key");
  const listFiring = sqlite.prepare("SELECT body FROM alert_groups WHERE firing = 1 ORDER BY received_at DESC, key");
  return {
    async put(incoming, merge = keepLater) {
      const { key } = incoming;
      const isNews = transact(database, "store an alert group", () => {
        const row = get.get(key);
        const known = row === undefined ? undefined : readAlertGroup(row);
        const group = merge(known, incoming);
        if (group === known) return false;
        const firing = group.status === "firing" ? 1 : 0;
        put.run({ key, receivedAt: group.receivedAt, body: JSON.stringify(group), id: alertGroupId(key), firing });
        note(alertSubject(key), group.receivedAt);
        return true;
      });
      if (isNews) notifier.notify();
    },
    async get(key) {
      const row = attempt("read an alert group", path, () => get.get(key));
      return row === undefined ? undefined : readAlertGroup(row);
    },
    async find(id) {
      const row = attempt("find an alert group", path, () => find.get(id));
      return row === undefined ? undefined : readAlertGroup(row);
    },
    list: async () => attempt("list alert groups", path, () => list.all()).map(readAlertGroup),
    firing: async () => attempt("list the alert groups that fire", path, () => listFiring.all()).map(readAlertGroup),
  };
}

export function createSqliteMessages({ path, sqlite }: Database): MessageStore {
  const put = sqlite.prepare(
    `INSERT INTO messages (key, channel, ts, digest) VALUES (:key, :channel, :ts, :digest)
     ON CONFLICT (key) DO UPDATE SET channel = excluded.channel, ts = excluded.ts, digest = excluded.digest`,
  );
  const get = sqlite.prepare("SELECT key, channel, ts, digest FROM messages WHERE key = ?");
  const list = sqlite.prepare(
    "SELECT key, channel, ts, digest FROM messages WHERE key >= :prefix AND key < :end ORDER BY key",
  );
  return {
    async get(key) {
      const row = attempt("read a sent message", path, () => get.get(key));
      return row === undefined ? undefined : readSentMessage(row);
    },
    async put(message) {
      const { key, channel, digest } = message;
      attempt("store a sent message", path, () => put.run({ key, channel, ts: writeTs(message), digest }));
    },
    list: async (prefix) => attempt("list sent messages", path, () => list.all(keysFrom(prefix))).map(readSentMessage),
  };
}

/** The write lock ensures that only one process is first. */
export function createSqliteInbox(database: Database): Inbox {
  const { sqlite } = database;
  const take = sqlite.prepare(
    `INSERT INTO inbox (id, taken_at) VALUES (:id, :at)
     ON CONFLICT (id) DO UPDATE SET taken_at = excluded.taken_at WHERE taken_at <= :until`,
  );
  const forget = sqlite.prepare(
    `DELETE FROM inbox WHERE id IN
     (SELECT id FROM inbox WHERE taken_at <= :until ORDER BY taken_at LIMIT ${FORGET_AT_ONCE})`,
  );
  return {
    first: async (id, at) =>
      transact(database, "record what Slack delivered", () => {
        const until = at - REMEMBER_MS;
        const { changes } = take.run({ id: inboxKey(id), at, until });
        forget.run({ until });
        return changes === 1;
      }),
  };
}
