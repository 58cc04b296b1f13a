-- Texts by key that are not Slack's messages: sessions, schedules, silences, restore drills and the read-backs of snapshots.
CREATE TABLE sealwatch.records (
  key   TEXT PRIMARY KEY COLLATE "C",
  value TEXT NOT NULL
);

-- Replicas of the version before keep these in `messages`, with an empty channel. They are still there while replicas are replaced one by
-- one, and a sign-out on either version must hold on both: as long as one of them lives, the two tables are kept equal.
ALTER TABLE sealwatch.holders ADD COLUMN reads_records BOOLEAN NOT NULL DEFAULT false;
ALTER TABLE sealwatch.holders ALTER COLUMN reads_records SET DEFAULT true;

CREATE FUNCTION sealwatch.has_older_replica() RETURNS BOOLEAN LANGUAGE sql AS $$
  SELECT EXISTS (SELECT FROM sealwatch.holders WHERE NOT reads_records AND beat_at > clock_timestamp() - interval '30 seconds')
$$;

CREATE FUNCTION sealwatch.is_record(p_key TEXT) RETURNS BOOLEAN LANGUAGE sql IMMUTABLE AS $$
  SELECT split_part(p_key, ':', 1) IN ('signed-out', 'terminal-code', 'schedule', 'silenced', 'silence', 'restore-drill')
$$;

CREATE FUNCTION sealwatch.mirror_record() RETURNS TRIGGER LANGUAGE plpgsql AS $$
BEGIN
  IF TG_TABLE_NAME = 'messages' THEN
    INSERT INTO sealwatch.records VALUES (NEW.key, NEW.digest) ON CONFLICT (key) DO UPDATE SET value = excluded.value;
  ELSIF sealwatch.has_older_replica() THEN
    INSERT INTO sealwatch.messages VALUES (NEW.key, '', '', NEW.value) ON CONFLICT (key) DO UPDATE SET digest = excluded.digest;
  END IF;
  RETURN NULL;
END
$$;

-- Creating the trigger locks the table, so no write falls between it and the copy.
CREATE TRIGGER mirror_record AFTER INSERT OR UPDATE ON sealwatch.messages FOR EACH ROW
WHEN (NEW.channel = '' AND sealwatch.is_record(NEW.key) AND pg_trigger_depth() = 0) EXECUTE FUNCTION sealwatch.mirror_record();

INSERT INTO sealwatch.records SELECT key, digest FROM sealwatch.messages WHERE channel = '' AND sealwatch.is_record(key);

CREATE TRIGGER mirror_record AFTER INSERT OR UPDATE ON sealwatch.records FOR EACH ROW
WHEN (sealwatch.is_record(NEW.key) AND pg_trigger_depth() = 0) EXECUTE FUNCTION sealwatch.mirror_record();

-- Finds the copies that are left when the last of those replicas has gone (records.ts).
CREATE INDEX messages_mirrored ON sealwatch.messages (key) WHERE channel = '';

-- Pruning deletes all of a finished run, in one transaction. Nothing else may delete an event.
DROP TRIGGER IF EXISTS events_are_never_changed ON sealwatch.events;

CREATE TRIGGER events_are_never_changed BEFORE UPDATE OR DELETE OR TRUNCATE ON sealwatch.events FOR EACH STATEMENT
WHEN (current_setting('sealwatch.pruning', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION sealwatch.refuse_change();

CREATE INDEX runs_finished ON sealwatch.runs (finished_at);
