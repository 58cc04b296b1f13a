-- Schema 5 as version 1.0.0 (934bb50c) filled it, by pg_dump; the same content as ../sqlite/schema-8.sql. Never edited.
SET check_function_bodies = false;


CREATE SCHEMA sealwatch;

CREATE FUNCTION sealwatch.alert_id(p_key text) RETURNS text
    LANGUAGE sql IMMUTABLE
    AS $$
  SELECT left(encode(sha256(convert_to(p_key, 'UTF8')), 'hex'), 12)
$$;

CREATE FUNCTION sealwatch.now_ms() RETURNS bigint
    LANGUAGE sql
    AS $$
  SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint
$$;

CREATE FUNCTION sealwatch.append(p_run text, p_expected integer, p_append uuid, p_instance text, p_texts text[], p_closes boolean, p_runbook text, p_cluster text, p_state text, p_phase text, p_started_at bigint, p_started_by text, p_finished_at bigint, p_drill boolean, p_driver text, p_at bigint DEFAULT sealwatch.now_ms(), p_parts text[] DEFAULT '{}'::text[], OUT appended boolean, OUT version integer) RETURNS record
    LANGUAGE plpgsql
    AS $$
DECLARE
  held     sealwatch.runs%ROWTYPE;
  v_hash   TEXT;
  v_number INTEGER;
  v_text   TEXT;
  v_part   TEXT;
  v_digest TEXT;
BEGIN
  IF p_expected = 0 AND cardinality(p_texts) > 0 THEN
    INSERT INTO sealwatch.runs (id, open, version, head, runbook, cluster, state, phase, started_at, started_by, drill, driver, changed_at)
    VALUES (p_run, true, 0, repeat('0', 64), p_runbook, p_cluster, p_state, p_phase, p_started_at, p_started_by, p_drill, p_driver, clock_timestamp())
    ON CONFLICT (id) DO NOTHING;
  END IF;

  -- Whoever else appends to this run waits here, and reads what we committed.
  SELECT * INTO held FROM sealwatch.runs AS r WHERE r.id = p_run FOR UPDATE;
  version := coalesce(held.version, 0);
  IF version <> p_expected THEN
    appended := EXISTS (
      SELECT FROM sealwatch.events AS e WHERE e.run_id = p_run AND e.sequence = p_expected + 1 AND e.append_id = p_append
    );
    RETURN;
  END IF;
  appended := true;
  IF cardinality(p_texts) = 0 THEN
    RETURN;
  END IF;

  IF cardinality(p_parts) > 0 AND EXISTS (
    SELECT FROM sealwatch.holders AS h WHERE NOT h.reads_texts AND h.beat_at > clock_timestamp() - interval '30 seconds'
  ) THEN
    p_parts := '{}';
  END IF;

  v_hash := held.head;
  FOR v_number IN 1 .. cardinality(p_texts) LOOP
    version := p_expected + v_number;
    v_text := p_texts[v_number];
    v_hash := encode(sha256(convert_to(v_hash || E'\n' || v_text || E'\n' || p_run || E'\n' || version, 'UTF8')), 'hex');
    FOREACH v_part IN ARRAY p_parts LOOP
      CONTINUE WHEN position(v_part IN v_text) = 0;
      v_digest := encode(sha256(convert_to(v_part, 'UTF8')), 'hex');
      INSERT INTO sealwatch.texts (digest, text) VALUES (v_digest, v_part) ON CONFLICT DO NOTHING;
      v_text := replace(v_text, v_part, E'\n' || v_digest);
    END LOOP;
    INSERT INTO sealwatch.events (run_id, sequence, text, hash, append_id) VALUES (p_run, version, v_text, v_hash, p_append);
  END LOOP;

  -- A run that is finished stays finished, whatever is appended to it.
  UPDATE sealwatch.runs AS r SET
    open = r.open AND NOT p_closes, version = append.version, head = v_hash, runbook = p_runbook, cluster = p_cluster, state = p_state,
    phase = p_phase, started_at = p_started_at, started_by = p_started_by, finished_at = p_finished_at, drill = p_drill, driver = p_driver,
    changed_at = clock_timestamp()
  WHERE r.id = p_run;
  IF p_closes THEN
    DELETE FROM sealwatch.cluster_locks AS l WHERE l.run_id = p_run;
  END IF;
  PERFORM sealwatch.note('run:' || p_run, p_at);
  PERFORM pg_notify('sealwatch_runs', p_instance || ' ' || p_run);
END
$$;

CREATE FUNCTION sealwatch.note(p_subject text, p_at bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  INSERT INTO sealwatch.outbox (subject, revision, changed_at, due_at)
  VALUES (p_subject, nextval('sealwatch.outbox_revisions'), p_at, 0)
  ON CONFLICT (subject) DO UPDATE
  SET revision = nextval('sealwatch.outbox_revisions'), changed_at = excluded.changed_at, due_at = 0;
END
$$;

CREATE FUNCTION sealwatch.refuse_change() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  RAISE EXCEPTION 'timelines are append-only';
END
$$;

CREATE FUNCTION sealwatch.whole(p_text text) RETURNS text
    LANGUAGE plpgsql STABLE STRICT
    AS $$
DECLARE
  shared RECORD;
BEGIN
  IF position(E'\n' IN p_text) = 0 THEN
    RETURN p_text;
  END IF;
  FOR shared IN
    SELECT t.digest, t.text FROM sealwatch.texts AS t
    WHERE t.digest IN (SELECT match[1] FROM regexp_matches(p_text, '\n([0-9a-f]{64})', 'g') AS match)
  LOOP
    p_text := replace(p_text, E'\n' || shared.digest, shared.text);
  END LOOP;
  RETURN p_text;
END
$$;

CREATE TABLE sealwatch.alert_groups (
    key text NOT NULL COLLATE pg_catalog."C",
    received_at bigint NOT NULL,
    body text NOT NULL,
    resolved_at bigint
);

CREATE TABLE sealwatch.cluster_locks (
    cluster text NOT NULL COLLATE pg_catalog."C",
    run_id text NOT NULL,
    since bigint NOT NULL
);

CREATE TABLE sealwatch.diagnoses (
    cluster text NOT NULL COLLATE pg_catalog."C",
    memory text NOT NULL
);

CREATE TABLE sealwatch.events (
    run_id text NOT NULL,
    sequence integer NOT NULL,
    text text NOT NULL,
    hash text NOT NULL,
    append_id uuid NOT NULL,
    CONSTRAINT events_sequence_check CHECK ((sequence >= 1))
);

CREATE TABLE sealwatch.holders (
    holder text NOT NULL,
    beat_at timestamp with time zone NOT NULL,
    reads_texts boolean DEFAULT false NOT NULL
);

CREATE TABLE sealwatch.identities (
    cluster text NOT NULL,
    cluster_id text NOT NULL,
    cluster_name text NOT NULL
);

CREATE TABLE sealwatch.inbox (
    id text NOT NULL COLLATE pg_catalog."C",
    taken_at bigint NOT NULL
);

CREATE TABLE sealwatch.messages (
    key text NOT NULL COLLATE pg_catalog."C",
    channel text NOT NULL,
    ts text NOT NULL,
    digest text NOT NULL
);

CREATE TABLE sealwatch.migrations (
    number integer NOT NULL,
    name text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);

CREATE TABLE sealwatch.outbox (
    subject text NOT NULL COLLATE pg_catalog."C",
    revision bigint NOT NULL,
    changed_at bigint NOT NULL,
    due_at bigint NOT NULL
);

CREATE SEQUENCE sealwatch.outbox_revisions
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

CREATE TABLE sealwatch.runs (
    number bigint NOT NULL,
    id text NOT NULL,
    open boolean NOT NULL,
    version integer NOT NULL,
    head text NOT NULL,
    runbook text NOT NULL,
    cluster text NOT NULL,
    state text NOT NULL,
    phase text NOT NULL,
    started_at bigint NOT NULL,
    started_by text NOT NULL,
    finished_at bigint,
    drill boolean NOT NULL,
    driver text NOT NULL,
    changed_at timestamp with time zone NOT NULL
);

ALTER TABLE sealwatch.runs ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME sealwatch.runs_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE sealwatch.texts (
    digest text NOT NULL COLLATE pg_catalog."C",
    text text NOT NULL
);

CREATE TABLE sealwatch.walk_locks (
    name text NOT NULL,
    epoch bigint NOT NULL,
    expires_at bigint NOT NULL
);

INSERT INTO sealwatch.alert_groups VALUES ('firing', 1700000000000, '{"key":"firing","status":"firing","receivedAt":1700000000000,"startsAt":1700000000000,"alerts":[]}', NULL);
INSERT INTO sealwatch.alert_groups VALUES ('resolved', 1700000000000, '{"key":"resolved","status":"resolved","receivedAt":1700000000000,"startsAt":1700000000000,"alerts":[]}', 1700000000000);

INSERT INTO sealwatch.cluster_locks VALUES ('prod', 'R1', 1700000000000);

INSERT INTO sealwatch.diagnoses VALUES ('prod', '{}');

INSERT INTO sealwatch.events VALUES ('R0', 1, '{"at":1700000000000,"by":{"id":"alice","name":"alice"},"cluster":"prod","drill":false,"driver":"host:1:a","dryRun":false,"included":{},"inputs":{"cluster":"prod","node":"vault-2"},"origin":{"alertGroup":"g1","surface":"slack"},"runId":"R0","runbook":
88d880d349e8703d05a48b8d0f4cd8649de2640c07e851a1e0d06780e7a56c6a,"runbookDigest":"digest","runbookText":"text","type":"RunStarted"}', 'a23e33c8fc25e69e60b7ef113d1497639f84ba601265a2767e5a28fc4dbea8a1', '1027f906-3c26-4dd2-b81c-7408f35ea0f3');
INSERT INTO sealwatch.events VALUES ('R0', 2, '{"at":1700000000000,"step":"peers","title":"a step","type":"StepStarted"}', '3ac1a345f19eae431a8303019235707c54d8a6fc308a0e61ff5e3876da03cdbe', '1027f906-3c26-4dd2-b81c-7408f35ea0f3');
INSERT INTO sealwatch.events VALUES ('R0', 3, '{"at":1700000000000,"call":{"name":"vault.raft-peers","with":{}},"step":"peers","type":"CheckRequested"}', '02765149778cfea352b36d454ce866d8b34391750024e3d458fc3eae902f3406', '1027f906-3c26-4dd2-b81c-7408f35ea0f3');
INSERT INTO sealwatch.events VALUES ('R0', 4, '{"at":1700000000001,"by":{"id":"bob","name":"bob"},"deadline":1700000120001,"reason":"a mistake","type":"CancelBegun"}', '99d0ec4f9795ecff9e1a3bd282e8871771ce8ed81542029814ac9e1957e07a24', '1027f906-3c26-4dd2-b81c-7408f35ea0f3');
INSERT INTO sealwatch.events VALUES ('R0', 5, '{"at":1700000000001,"by":{"id":"bob","name":"bob"},"result":"aborted","text":"Aborted by bob: a mistake.","type":"RunFinished"}', 'fb904c93ba6b7c96955319a196327fadd7db95910984f87d47c9fc9dc06a63da', '1027f906-3c26-4dd2-b81c-7408f35ea0f3');
INSERT INTO sealwatch.events VALUES ('R1', 1, '{"at":1700000000000,"by":{"id":"alice","name":"alice"},"cluster":"prod","drill":false,"driver":"host:1:a","dryRun":false,"included":{},"inputs":{"cluster":"prod","node":"vault-2"},"origin":{"alertGroup":"g1","surface":"slack"},"runId":"R1","runbook":
88d880d349e8703d05a48b8d0f4cd8649de2640c07e851a1e0d06780e7a56c6a,"runbookDigest":"digest","runbookText":"text","type":"RunStarted"}', 'e3fb33a96333376af403aad819fec6939a7922522d471c4db73e0c8a9d6e50a4', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 2, '{"at":1700000000000,"step":"peers","title":"a step","type":"StepStarted"}', 'ca3c3e33a4bb797b54210122aad05d931ae87da509588d8342e0cf4f4d49c095', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 3, '{"at":1700000000000,"call":{"name":"vault.raft-peers","with":{}},"step":"peers","type":"CheckRequested"}', '7ab766289b815b454f984ff3d8ca8d58bd95a79c6690a4ac1b28721e70320161', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 4, '{"at":1700000000001,"result":{"down":true},"step":"peers","text":"down: true","type":"StepSucceeded"}', '6941bb5b0023032efa98da3937f1e4175555de923a9ecaff2e755fe84b31d26c', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 5, '{"at":1700000000001,"step":"gone","title":"a step","type":"StepStarted"}', 'c9e2f7658ee7330cadd49039da31897049746590d4de6fa97ba3b1d23a9516a7', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 6, '{"at":1700000000001,"commands":[],"step":"gone","text":"Is the machine gone?","type":"ManualBegun"}', 'ac1efadb1e9889740c36d5968e393ac52be1fc6da2ea1135a9790f3c71ff24f6', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 7, '{"at":1700000000002,"by":{"id":"alice","name":"alice"},"result":{},"step":"gone","text":"done, says alice","type":"StepSucceeded"}', '33f68da574d00226507412e7215385d9a97e7e43f36cd50cfe383043e50202b8', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 8, '{"at":1700000000002,"step":"remove","title":"a step","type":"StepStarted"}', 'a44be9f59a49b9dae6f585add135776f211cf28e0983fb142c6a6eb7f038a551', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 9, '{"at":1700000000002,"call":{"name":"vault.raft-remove-peer","with":{"node":"vault-2"}},"step":"remove","type":"LockRequested"}', 'd5e559404fe265878d7e1626cc5b8c47ae3b7453f4d6fce8ca91b053e0e490e1', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 10, '{"at":1700000000002,"since":1700000000002,"step":"remove","type":"LockTaken"}', '59fd3cd5a33080d694d6ea68fdbfe3ebeb87101038d00333345aa6f98ce14320', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 11, '{"at":1700000000002,"call":{"name":"vault.raft-remove-peer","with":{"node":"vault-2"}},"step":"remove","type":"PlanRequested"}', 'aa052dec85e7960cde57c4bc3276f7df6258531ee47a04bf624e5b2256cf9017', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 12, '{"at":1700000000003,"gate":{"approvals":2,"differences":[],"expiresAt":1700000900003,"groups":[],"id":"remove.1","notTheStarter":true,"openedAt":1700000000003,"phrase":"prod","plan":{"call":{"name":"vault.raft-remove-peer","with":{"node":"vault-2"}},"cluster":"prod","clusterId":"c-1","danger":"destructive","effect":"once","explain":{"call":"POST sys/storage/raft/remove-peer vault-2","cost":"one voter less","proof":"the id is gone"},"preconditions":[{"name":"quorum","ok":true,"text":"3 voters, 2 needed","value":{"voters":3}}],"runbookDigest":"digest"},"planHash":"4580f06afb2b3d0289c7f32d3e4f6b5b1312450b4430c27eb6c28ed15ef8c705","step":"remove","votes":[],"votesExpireMs":600000},"type":"GateOpened"}', 'e912354553fcdd1ca36611df00e2fe265b73bceb806b48e8e1b0f98525d83831', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');
INSERT INTO sealwatch.events VALUES ('R1', 13, '{"at":1700000000004,"by":{"id":"bob","name":"bob"},"gate":"remove.1","type":"GateVoted"}', 'f0b18abf26601f1640ffca0e85c2b66082b25e0d9f68f95c466d8228758aad57', '65b94953-f7aa-43ec-b76e-2a777fb68b6c');

INSERT INTO sealwatch.identities VALUES ('prod', 'c-1', 'vault-cluster-1');

INSERT INTO sealwatch.inbox VALUES ('320aca8853aa1379ad6feb3b0ab2446138a4c4216c0060d4b1b420f2815d1e75', 1700000000000);

INSERT INTO sealwatch.messages VALUES ('restore-drill:prod:nfs', '', '', '{"startedAt":1700000000000,"durationMs":5,"passed":true,"snapshot":"a.snap","summary":"restored","lastPassedAt":1700000000000}');
INSERT INTO sealwatch.messages VALUES ('schedule:nightly 24h', '', '', '{"settledUntil":1700000000000,"skipped":{"still_open":0,"missed":1}}');
INSERT INTO sealwatch.messages VALUES ('signed-out:s1', '', '', '1700000000000');
INSERT INTO sealwatch.messages VALUES ('terminal-code:c1', '', '', 'offer');
INSERT INTO sealwatch.messages VALUES ('silenced:a1', '', '', '{"active":[]}');
INSERT INTO sealwatch.messages VALUES ('silence:x1/made', '', '', '{"silence":{"id":"x1"}}');
INSERT INTO sealwatch.messages VALUES ('silence:x1/made/message', 'C1', '1.1', 'd');
INSERT INTO sealwatch.messages VALUES ('run:R1/card', 'C1', '1.1', 'd');

INSERT INTO sealwatch.migrations VALUES (1, '0001-first', '2026-12-29 21:13:24.104417+00');
INSERT INTO sealwatch.migrations VALUES (2, '0002-outbox', '2026-12-29 21:13:24.110701+00');
INSERT INTO sealwatch.migrations VALUES (3, '0003-shared-texts', '2026-12-29 21:13:24.114139+00');
INSERT INTO sealwatch.migrations VALUES (4, '0004-find-by-index', '2026-12-29 21:13:24.1175+00');
INSERT INTO sealwatch.migrations VALUES (5, '0005-diagnoses', '2026-12-29 21:13:24.119258+00');

INSERT INTO sealwatch.outbox VALUES ('run:R0', 1, 1700000000001, 0);
INSERT INTO sealwatch.outbox VALUES ('run:R1', 2, 1700000000004, 0);
INSERT INTO sealwatch.outbox VALUES ('alert:firing', 3, 1700000000000, 0);
INSERT INTO sealwatch.outbox VALUES ('alert:resolved', 4, 1700000000000, 0);

INSERT INTO sealwatch.runs OVERRIDING SYSTEM VALUE VALUES (1, 'R0', false, 5, 'fb904c93ba6b7c96955319a196327fadd7db95910984f87d47c9fc9dc06a63da', 'lost-peer', 'prod', 'aborted', 'finished', 1700000000000, 'alice', 1700000000001, false, 'host:1:a', '2026-12-29 21:13:24.127796+00');
INSERT INTO sealwatch.runs OVERRIDING SYSTEM VALUE VALUES (2, 'R1', true, 13, 'f0b18abf26601f1640ffca0e85c2b66082b25e0d9f68f95c466d8228758aad57', 'lost-peer', 'prod', 'waiting', 'gate', 1700000000000, 'alice', NULL, false, 'host:1:a', '2026-12-29 21:13:24.134483+00');

INSERT INTO sealwatch.texts VALUES ('88d880d349e8703d05a48b8d0f4cd8649de2640c07e851a1e0d06780e7a56c6a', '{"alerts":[],"escalate":"e","id":"lost-peer","impact":"i","inputs":{"cluster":{"type":"cluster"},"node":{"type":"node"}},"meaning":"m","steps":[{"check":"vault.raft-peers","expect":"result.down","id":"peers","onFailure":"ask","otherwise":{"finish":"stopped","say":"it is up"},"with":{}},{"commands":[],"id":"gone","manual":"Is the machine gone?","onFailure":"ask"},{"do":"vault.raft-remove-peer","id":"remove","onFailure":"ask","with":{"node":"${inputs.node}"}},{"every":1000,"id":"absent","onFailure":"ask","timeout":60000,"until":"!result.known","wait":"vault.raft-peers","with":{}},{"id":"bye","onFailure":"ask","say":"Done."}],"title":"A peer is lost","verify":"v"}');

SELECT pg_catalog.setval('sealwatch.outbox_revisions', 4, true);

SELECT pg_catalog.setval('sealwatch.runs_number_seq', 2, true);

ALTER TABLE ONLY sealwatch.alert_groups
    ADD CONSTRAINT alert_groups_pkey PRIMARY KEY (key);

ALTER TABLE ONLY sealwatch.cluster_locks
    ADD CONSTRAINT cluster_locks_pkey PRIMARY KEY (cluster);

ALTER TABLE ONLY sealwatch.diagnoses
    ADD CONSTRAINT diagnoses_pkey PRIMARY KEY (cluster);

ALTER TABLE ONLY sealwatch.events
    ADD CONSTRAINT events_pkey PRIMARY KEY (run_id, sequence);

ALTER TABLE ONLY sealwatch.holders
    ADD CONSTRAINT holders_pkey PRIMARY KEY (holder);

ALTER TABLE ONLY sealwatch.identities
    ADD CONSTRAINT identities_pkey PRIMARY KEY (cluster);

ALTER TABLE ONLY sealwatch.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY sealwatch.messages
    ADD CONSTRAINT messages_pkey PRIMARY KEY (key);

ALTER TABLE ONLY sealwatch.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (number);

ALTER TABLE ONLY sealwatch.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (subject);

ALTER TABLE ONLY sealwatch.runs
    ADD CONSTRAINT runs_id_key UNIQUE (id);

ALTER TABLE ONLY sealwatch.runs
    ADD CONSTRAINT runs_pkey PRIMARY KEY (number);

ALTER TABLE ONLY sealwatch.texts
    ADD CONSTRAINT texts_pkey PRIMARY KEY (digest);

ALTER TABLE ONLY sealwatch.walk_locks
    ADD CONSTRAINT walk_locks_pkey PRIMARY KEY (name);

CREATE INDEX alert_groups_firing ON sealwatch.alert_groups USING btree (received_at) WHERE (resolved_at IS DISTINCT FROM received_at);

CREATE INDEX alert_groups_id ON sealwatch.alert_groups USING btree (sealwatch.alert_id(key));

CREATE INDEX cluster_locks_run ON sealwatch.cluster_locks USING btree (run_id);

CREATE INDEX inbox_taken ON sealwatch.inbox USING btree (taken_at);

CREATE INDEX runs_changed ON sealwatch.runs USING btree (changed_at);

CREATE INDEX runs_cluster ON sealwatch.runs USING btree (cluster, number);

CREATE INDEX runs_open ON sealwatch.runs USING btree (number) WHERE open;

CREATE INDEX runs_runbook ON sealwatch.runs USING btree (runbook, number);

CREATE TRIGGER events_are_never_changed BEFORE DELETE OR UPDATE OR TRUNCATE ON sealwatch.events FOR EACH STATEMENT EXECUTE FUNCTION sealwatch.refuse_change();

CREATE TRIGGER texts_are_never_changed BEFORE DELETE OR UPDATE OR TRUNCATE ON sealwatch.texts FOR EACH STATEMENT EXECUTE FUNCTION sealwatch.refuse_change();

ALTER TABLE ONLY sealwatch.events
    ADD CONSTRAINT events_run_id_fkey FOREIGN KEY (run_id) REFERENCES sealwatch.runs(id);
