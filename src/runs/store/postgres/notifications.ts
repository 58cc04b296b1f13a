import type { AlertGroup, AlertStore, Inbox, MessageStore, Outbox } from "../../runner/ports.ts";
import {
  alertSubject,
  FORGET_AT_ONCE,
  inboxKey,
  keepLater,
  keysFrom,
  readAlertGroup,
  readBacklog,
  readBody,
  readNextDueAt,
  readOutboxItem,
  readSentMessage,
  REMEMBER_MS,
  writeTs,
} from "../rows.ts";
import type { Notifier } from "../store.ts";
import type { Database } from "./database.ts";

const NOTE = "SELECT sealwatch.note($1, $2), pg_notify('sealwatch_outbox', $3)";
const DUE = `
  SELECT subject, revision, changed_at FROM sealwatch.outbox WHERE due_at <= $1 ORDER BY changed_at, revision LIMIT $2`;
const NEXT = "SELECT min(due_at) AS next FROM sealwatch.outbox WHERE due_at > $1";
const REMOVE = "DELETE FROM sealwatch.outbox WHERE subject = $1 AND revision = $2 RETURNING subject";
const POSTPONE = "UPDATE sealwatch.outbox SET due_at = $3 WHERE subject = $1 AND revision = $2 RETURNING subject";
const BACKLOG = "SELECT count(*) AS count, min(changed_at) AS oldest FROM sealwatch.outbox WHERE due_at <= $1";

/** `instance` identifies our own notifications. */
export type PostgresOutboxDeps = {
  readonly database: Database;
  readonly instance: string;
  readonly notifier: Notifier;
};

/** The SQL function `append` and `AlertStore.put` write to the outbox too. */
export function createPostgresOutbox({ database, instance, notifier }: PostgresOutboxDeps): Omit<Outbox, "watch"> {
  return {
    async note(subject, at) {
      const statement = { text: NOTE, values: [subject, at, instance] };
      await database.execute({ what: "note a change for Slack", again: "once" }, statement);
      notifier.notify();
    },
    async due(at, limit) {
      const queryOptions = { what: "read what is due in Slack", again: "once" } as const;
      return (await database.execute(queryOptions, { text: DUE, values: [at, limit] })).map(readOutboxItem);
    },
    async nextDueAt(after) {
      const queryOptions = { what: "read when something is due in Slack", again: "once" } as const;
      const [row] = await database.execute(queryOptions, { text: NEXT, values: [after] });
      return readNextDueAt(row);
    },
    async settle({ subject, revision }, againAt) {
      const statement =
        againAt === undefined
          ? { text: REMOVE, values: [subject, revision] }
          : { text: POSTPONE, values: [subject, revision, againAt] };
      // A retry may return false for a row that the first try removed. That is harmless: the caller checks again.
      return (await database.execute({ what: "record what Slack shows", again: "once" }, statement)).length === 1;
    },
    async backlog(at) {
      const queryOptions = { what: "read how much is due in Slack", again: "once" } as const;
      const [row] = await database.execute(queryOptions, { text: BACKLOG, values: [at] });
      return readBacklog(row);
    },
  };
}

/** Writes the group and the outbox only if the row is still as it was read: `$7` is its body, or null for no row. */
const PUT_ALERT_GROUP = `
  WITH stored AS (
    INSERT INTO sealwatch.alert_groups AS held (key, received_at, body, resolved_at) VALUES ($1, $2, $3, $6)
    ON CONFLICT (key) DO UPDATE SET received_at = excluded.received_at, body = excluded.body, resolved_at = excluded.resolved_at
    WHERE held.body = $7
    RETURNING key
  )
  SELECT sealwatch.note($4, $2), pg_notify('sealwatch_outbox', $5) FROM stored`;

/** Also matches every row that an older version wrote, so the caller filters by status. */
const FIRING = `
  SELECT body FROM sealwatch.alert_groups WHERE resolved_at IS DISTINCT FROM received_at ORDER BY received_at DESC, key`;

/** One row for each group. Writes to the outbox in the same transaction. */
export function createPostgresAlerts({ database, instance, notifier }: PostgresOutboxDeps): AlertStore {
  const readRow = async (key: string): Promise<unknown> => {
    const text = "SELECT body FROM sealwatch.alert_groups WHERE key = $1";
    const [row] = await database.execute({ what: "read an alert group", again: "once" }, { text, values: [key] });
    return row;
  };
  const replace = async (row: unknown, group: AlertGroup): Promise<boolean> => {
    const { key, receivedAt, status } = group;
    const resolvedAt = status === "resolved" ? receivedAt : null;
    const read = row === undefined ? null : readBody(row);
    const values = [key, receivedAt, JSON.stringify(group), alertSubject(key), instance, resolvedAt, read];
    const queryOptions = { what: "store an alert group", again: "once" } as const;
    return (await database.execute(queryOptions, { text: PUT_ALERT_GROUP, values })).length > 0;
  };
  return {
    async put(incoming, merge = keepLater) {
      // Each further round means that another write has succeeded.
      for (;;) {
        const row = await readRow(incoming.key);
        const known = row === undefined ? undefined : readAlertGroup(row);
        const group = merge(known, incoming);
        if (group === known) return;
        if (await replace(row, group)) break;
      }
      notifier.notify();
    },
    async get(key) {
      const row = await readRow(key);
      return row === undefined ? undefined : readAlertGroup(row);
    },
    async find(id) {
      const text = "SELECT body FROM sealwatch.alert_groups WHERE sealwatch.alert_id(key) = $1";
      const [row] = await database.execute({ what: "find an alert group", again: "once" }, { text, values: [id] });
      return row === undefined ? undefined : readAlertGroup(row);
    },
    async firing() {
      const rows = await database.execute({ what: "list the alert groups that fire", again: "once" }, { text: FIRING });
      return rows.map(readAlertGroup).filter(({ status }) => status === "firing");
    },
    async list() {
      const text = "SELECT body FROM sealwatch.alert_groups ORDER BY received_at DESC, key";
      return (await database.execute({ what: "list alert groups", again: "once" }, { text })).map(readAlertGroup);
    },
  };
}

const PUT_MESSAGE = `
  INSERT INTO sealwatch.messages (key, channel, ts, digest) VALUES ($1, $2, $3, $4)
  ON CONFLICT (key) DO UPDATE SET channel = excluded.channel, ts = excluded.ts, digest = excluded.digest`;

const LIST_MESSAGES = `
  SELECT key, channel, ts, digest FROM sealwatch.messages WHERE key >= $1 AND key < $2 ORDER BY key`;

export function createPostgresMessages(database: Database): MessageStore {
  return {
    async get(key) {
      const text = "SELECT key, channel, ts, digest FROM sealwatch.messages WHERE key = $1";
      const [row] = await database.execute({ what: "read a sent message", again: "once" }, { text, values: [key] });
      return row === undefined ? undefined : readSentMessage(row);
    },
    async put(message) {
      const values = [message.key, message.channel, writeTs(message), message.digest];
      await database.execute({ what: "store a sent message", again: "once" }, { text: PUT_MESSAGE, values });
    },
    async list(prefix) {
      const { end } = keysFrom(prefix);
      const rows = await database.execute(
        { what: "list sent messages", again: "once" },
        { text: LIST_MESSAGES, values: [prefix, end] },
      );
      return rows.map(readSentMessage);
    },
  };
}

/** Also deletes old rows, except the one being inserted and those that another replica is deleting. */
const FIRST = `
  WITH forgotten AS (
    DELETE FROM sealwatch.inbox WHERE id IN (
      SELECT id FROM sealwatch.inbox WHERE taken_at <= $3 AND id <> $1
      ORDER BY taken_at LIMIT ${FORGET_AT_ONCE} FOR UPDATE SKIP LOCKED
    )
  )
  INSERT INTO sealwatch.inbox AS held (id, taken_at) VALUES ($1, $2)
  ON CONFLICT (id) DO UPDATE SET taken_at = excluded.taken_at WHERE held.taken_at <= $3
  RETURNING id`;

/** The primary key ensures that only one replica is first. */
export function createPostgresInbox(database: Database): Inbox {
  return {
    async first(id, at) {
      // No retry once sent: the second try would find our own row and report a duplicate.
      const queryOptions = { what: "record what Slack delivered", again: "unsent" } as const;
      const values = [inboxKey(id), at, at - REMEMBER_MS];
      return (await database.execute(queryOptions, { text: FIRST, values })).length === 1;
    },
  };
}
