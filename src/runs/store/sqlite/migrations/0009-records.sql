-- Texts by key that are not Slack's messages: sessions, schedules, silences, restore drills and the read-backs of snapshots.
CREATE TABLE records (
  key   TEXT PRIMARY KEY NOT NULL,
  value TEXT NOT NULL
) STRICT;

-- `silence:ID/made` is a record, and `silence:ID/made/message` the message that announces it.
INSERT INTO records (key, value)
SELECT key, digest FROM messages
WHERE channel = ''
  AND substr(key, 1, instr(key, ':') - 1) IN ('signed-out', 'terminal-code', 'schedule', 'silenced', 'silence', 'restore-drill');

DELETE FROM messages WHERE key IN (SELECT key FROM records);

-- Pruning marks a finished run and deletes all of it, in one transaction. Nothing else may delete an event.
DROP TRIGGER IF EXISTS events_are_never_deleted;

CREATE TRIGGER events_are_never_deleted BEFORE DELETE ON events
WHEN NOT EXISTS (SELECT 1 FROM runs WHERE id = OLD.run_id AND open = 0 AND phase = 'pruning')
BEGIN SELECT RAISE(ABORT, 'timelines are append-only'); END;

CREATE INDEX runs_finished ON runs (finished_at);
