-- A store of schema 8 as version 1.0.0 (934bb50c) wrote it; never edited. R0 was aborted, and R1 stands at a gate with one of two votes.
PRAGMA foreign_keys = OFF;
BEGIN TRANSACTION;
CREATE TABLE alert_groups (
  key         TEXT    PRIMARY KEY NOT NULL,
  received_at INTEGER NOT NULL,
  body        TEXT    NOT NULL
, id     TEXT    NOT NULL DEFAULT '', firing INTEGER NOT NULL DEFAULT 1 CHECK (firing IN (0, 1))) STRICT, WITHOUT ROWID;
INSERT INTO "alert_groups" VALUES('firing',1700000000000,'{"key":"firing","status":"firing","receivedAt":1700000000000,"startsAt":1700000000000,"alerts":[]}','2d8ac6375e01',1);
INSERT INTO "alert_groups" VALUES('resolved',1700000000000,'{"key":"resolved","status":"resolved","receivedAt":1700000000000,"startsAt":1700000000000,"alerts":[]}','dc676b428599',0);
CREATE TABLE cluster_locks (
  cluster TEXT    PRIMARY KEY NOT NULL,
  run_id  TEXT    NOT NULL,
  since   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "cluster_locks" VALUES('prod','R1',1700000000000);
CREATE TABLE diagnoses (
  cluster TEXT PRIMARY KEY NOT NULL,
  memory  TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "diagnoses" VALUES('prod','{}');
CREATE TABLE events (
  run_id   TEXT    NOT NULL REFERENCES runs (id),
  sequence INTEGER NOT NULL CHECK (sequence >= 1),
  text     TEXT    NOT NULL,
  hash     TEXT    NOT NULL,
  PRIMARY KEY (run_id, sequence)
) STRICT, WITHOUT ROWID;
INSERT INTO "events" VALUES('R0',1,'{"at":1700000000000,"by":{"id":"alice","name":"alice"},"cluster":"prod","drill":false,"driver":"host:1:a","dryRun":false,"included":{},"inputs":{"cluster":"prod","node":"vault-2"},"origin":{"alertGroup":"g1","surface":"slack"},"runId":"R0","runbook":
88d880d349e8703d05a48b8d0f4cd8649de2640c07e851a1e0d06780e7a56c6a,"runbookDigest":"digest","runbookText":"text","type":"RunStarted"}','a23e33c8fc25e69e60b7ef113d1497639f84ba601265a2767e5a28fc4dbea8a1');
INSERT INTO "events" VALUES('R0',2,'{"at":1700000000000,"step":"peers","title":"a step","type":"StepStarted"}','3ac1a345f19eae431a8303019235707c54d8a6fc308a0e61ff5e3876da03cdbe');
INSERT INTO "events" VALUES('R0',3,'{"at":1700000000000,"call":{"name":"vault.raft-peers","with":{}},"step":"peers","type":"CheckRequested"}','02765149778cfea352b36d454ce866d8b34391750024e3d458fc3eae902f3406');
INSERT INTO "events" VALUES('R0',4,'{"at":1700000000001,"by":{"id":"bob","name":"bob"},"deadline":1700000120001,"reason":"a mistake","type":"CancelBegun"}','99d0ec4f9795ecff9e1a3bd282e8871771ce8ed81542029814ac9e1957e07a24');
INSERT INTO "events" VALUES('R0',5,'{"at":1700000000001,"by":{"id":"bob","name":"bob"},"result":"aborted","text":"Aborted by bob: a mistake.","type":"RunFinished"}','fb904c93ba6b7c96955319a196327fadd7db95910984f87d47c9fc9dc06a63da');
INSERT INTO "events" VALUES('R1',1,'{"at":1700000000000,"by":{"id":"alice","name":"alice"},"cluster":"prod","drill":false,"driver":"host:1:a","dryRun":false,"included":{},"inputs":{"cluster":"prod","node":"vault-2"},"origin":{"alertGroup":"g1","surface":"slack"},"runId":"R1","runbook":
88d880d349e8703d05a48b8d0f4cd8649de2640c07e851a1e0d06780e7a56c6a,"runbookDigest":"digest","runbookText":"text","type":"RunStarted"}','e3fb33a96333376af403aad819fec6939a7922522d471c4db73e0c8a9d6e50a4');
INSERT INTO "events" VALUES('R1',2,'{"at":1700000000000,"step":"peers","title":"a step","type":"StepStarted"}','ca3c3e33a4bb797b54210122aad05d931ae87da509588d8342e0cf4f4d49c095');
INSERT INTO "events" VALUES('R1',3,'{"at":1700000000000,"call":{"name":"vault.raft-peers","with":{}},"step":"peers","type":"CheckRequested"}','7ab766289b815b454f984ff3d8ca8d58bd95a79c6690a4ac1b28721e70320161');
INSERT INTO "events" VALUES('R1',4,'{"at":1700000000001,"result":{"down":true},"step":"peers","text":"down: true","type":"StepSucceeded"}','6941bb5b0023032efa98da3937f1e4175555de923a9ecaff2e755fe84b31d26c');
INSERT INTO "events" VALUES('R1',5,'{"at":1700000000001,"step":"gone","title":"a step","type":"StepStarted"}','c9e2f7658ee7330cadd49039da31897049746590d4de6fa97ba3b1d23a9516a7');
INSERT INTO "events" VALUES('R1',6,'{"at":1700000000001,"commands":[],"step":"gone","text":"Is the machine gone?","type":"ManualBegun"}','ac1efadb1e9889740c36d5968e393ac52be1fc6da2ea1135a9790f3c71ff24f6');
INSERT INTO "events" VALUES('R1',7,'{"at":1700000000002,"by":{"id":"alice","name":"alice"},"result":{},"step":"gone","text":"done, says alice","type":"StepSucceeded"}','33f68da574d00226507412e7215385d9a97e7e43f36cd50cfe383043e50202b8');
INSERT INTO "events" VALUES('R1',8,'{"at":1700000000002,"step":"remove","title":"a step","type":"StepStarted"}','a44be9f59a49b9dae6f585add135776f211cf28e0983fb142c6a6eb7f038a551');
INSERT INTO "events" VALUES('R1',9,'{"at":1700000000002,"call":{"name":"vault.raft-remove-peer","with":{"node":"vault-2"}},"step":"remove","type":"LockRequested"}','d5e559404fe265878d7e1626cc5b8c47ae3b7453f4d6fce8ca91b053e0e490e1');
INSERT INTO "events" VALUES('R1',10,'{"at":1700000000002,"since":1700000000002,"step":"remove","type":"LockTaken"}','59fd3cd5a33080d694d6ea68fdbfe3ebeb87101038d00333345aa6f98ce14320');
INSERT INTO "events" VALUES('R1',11,'{"at":1700000000002,"call":{"name":"vault.raft-remove-peer","with":{"node":"vault-2"}},"step":"remove","type":"PlanRequested"}','aa052dec85e7960cde57c4bc3276f7df6258531ee47a04bf624e5b2256cf9017');
INSERT INTO "events" VALUES('R1',12,'{"at":1700000000003,"gate":{"approvals":2,"differences":[],"expiresAt":1700000900003,"groups":[],"id":"remove.1","notTheStarter":true,"openedAt":1700000000003,"phrase":"prod","plan":{"call":{"name":"vault.raft-remove-peer","with":{"node":"vault-2"}},"cluster":"prod","clusterId":"c-1","danger":"destructive","effect":"once","explain":{"call":"POST sys/storage/raft/remove-peer vault-2","cost":"one voter less","proof":"the id is gone"},"preconditions":[{"name":"quorum","ok":true,"text":"3 voters, 2 needed","value":{"voters":3}}],"runbookDigest":"digest"},"planHash":"4580f06afb2b3d0289c7f32d3e4f6b5b1312450b4430c27eb6c28ed15ef8c705","step":"remove","votes":[],"votesExpireMs":600000},"type":"GateOpened"}','e912354553fcdd1ca36611df00e2fe265b73bceb806b48e8e1b0f98525d83831');
INSERT INTO "events" VALUES('R1',13,'{"at":1700000000004,"by":{"id":"bob","name":"bob"},"gate":"remove.1","type":"GateVoted"}','f0b18abf26601f1640ffca0e85c2b66082b25e0d9f68f95c466d8228758aad57');
CREATE TABLE holders (
  holder  TEXT    PRIMARY KEY NOT NULL,
  beat_at INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE identities (
  cluster      TEXT PRIMARY KEY NOT NULL,
  cluster_id   TEXT NOT NULL,
  cluster_name TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "identities" VALUES('prod','c-1','vault-cluster-1');
CREATE TABLE inbox (
  id       TEXT    PRIMARY KEY NOT NULL,
  taken_at INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "inbox" VALUES('320aca8853aa1379ad6feb3b0ab2446138a4c4216c0060d4b1b420f2815d1e75',1700000000000);
CREATE TABLE messages (
  key     TEXT PRIMARY KEY NOT NULL,
  channel TEXT NOT NULL,
  ts      TEXT NOT NULL,
  digest  TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "messages" VALUES('restore-drill:prod:nfs','','','{"startedAt":1700000000000,"durationMs":5,"passed":true,"snapshot":"a.snap","summary":"restored","lastPassedAt":1700000000000}');
INSERT INTO "messages" VALUES('run:R1/card','C1','1.1','d');
INSERT INTO "messages" VALUES('schedule:nightly 24h','','','{"settledUntil":1700000000000,"skipped":{"still_open":0,"missed":1}}');
INSERT INTO "messages" VALUES('signed-out:s1','','','1700000000000');
INSERT INTO "messages" VALUES('silence:x1/made','','','{"silence":{"id":"x1"}}');
INSERT INTO "messages" VALUES('silence:x1/made/message','C1','1.1','d');
INSERT INTO "messages" VALUES('silenced:a1','','','{"active":[]}');
INSERT INTO "messages" VALUES('terminal-code:c1','','','offer');
CREATE TABLE outbox (
  revision   INTEGER PRIMARY KEY AUTOINCREMENT,
  subject    TEXT    NOT NULL UNIQUE,
  changed_at INTEGER NOT NULL,
  -- 0, or the time until which it was put aside.
  due_at     INTEGER NOT NULL
) STRICT;
INSERT INTO "outbox" VALUES(1,'run:R0',1700000000001,0);
INSERT INTO "outbox" VALUES(2,'run:R1',1700000000004,0);
INSERT INTO "outbox" VALUES(3,'alert:firing',1700000000000,0);
INSERT INTO "outbox" VALUES(4,'alert:resolved',1700000000000,0);
CREATE TABLE runs (
  number  INTEGER PRIMARY KEY AUTOINCREMENT,
  id      TEXT    NOT NULL UNIQUE,
  open    INTEGER NOT NULL CHECK (open IN (0, 1)),
  version INTEGER NOT NULL,
  head    TEXT    NOT NULL
, runbook     TEXT    NOT NULL DEFAULT '', cluster     TEXT    NOT NULL DEFAULT '', state       TEXT    NOT NULL DEFAULT '', phase       TEXT    NOT NULL DEFAULT '', started_at  INTEGER NOT NULL DEFAULT 0, started_by  TEXT    NOT NULL DEFAULT '', finished_at INTEGER, drill       INTEGER NOT NULL DEFAULT 0 CHECK (drill IN (0, 1)), driver      TEXT    NOT NULL DEFAULT '') STRICT;
INSERT INTO "runs" VALUES(1,'R0',0,5,'fb904c93ba6b7c96955319a196327fadd7db95910984f87d47c9fc9dc06a63da','lost-peer','prod','aborted','finished',1700000000000,'alice',1700000000001,0,'host:1:a');
INSERT INTO "runs" VALUES(2,'R1',1,13,'f0b18abf26601f1640ffca0e85c2b66082b25e0d9f68f95c466d8228758aad57','lost-peer','prod','waiting','gate',1700000000000,'alice',NULL,0,'host:1:a');
CREATE TABLE texts (
  digest TEXT PRIMARY KEY NOT NULL,
  text   TEXT NOT NULL
) STRICT;
INSERT INTO "texts" VALUES('88d880d349e8703d05a48b8d0f4cd8649de2640c07e851a1e0d06780e7a56c6a','{"alerts":[],"escalate":"e","id":"lost-peer","impact":"i","inputs":{"cluster":{"type":"cluster"},"node":{"type":"node"}},"meaning":"m","steps":[{"check":"vault.raft-peers","expect":"result.down","id":"peers","onFailure":"ask","otherwise":{"finish":"stopped","say":"it is up"},"with":{}},{"commands":[],"id":"gone","manual":"Is the machine gone?","onFailure":"ask"},{"do":"vault.raft-remove-peer","id":"remove","onFailure":"ask","with":{"node":"${inputs.node}"}},{"every":1000,"id":"absent","onFailure":"ask","timeout":60000,"until":"!result.known","wait":"vault.raft-peers","with":{}},{"id":"bye","onFailure":"ask","say":"Done."}],"title":"A peer is lost","verify":"v"}');
CREATE TABLE walk_locks (
  name       TEXT    PRIMARY KEY NOT NULL,
  epoch      INTEGER NOT NULL,
  expires_at INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX runs_open ON runs (open, number);
CREATE TRIGGER events_are_never_changed BEFORE UPDATE ON events
BEGIN SELECT RAISE(ABORT, 'timelines are append-only'); END;
CREATE TRIGGER events_are_never_deleted BEFORE DELETE ON events
BEGIN SELECT RAISE(ABORT, 'timelines are append-only'); END;
CREATE INDEX cluster_locks_run ON cluster_locks (run_id);
CREATE INDEX inbox_taken ON inbox (taken_at);
CREATE TRIGGER texts_are_never_changed BEFORE UPDATE ON texts
BEGIN SELECT RAISE(ABORT, 'timelines are append-only'); END;
CREATE TRIGGER texts_are_never_deleted BEFORE DELETE ON texts
BEGIN SELECT RAISE(ABORT, 'timelines are append-only'); END;
CREATE INDEX alert_groups_id ON alert_groups (id);
CREATE INDEX alert_groups_firing ON alert_groups (received_at) WHERE firing = 1;
CREATE INDEX runs_runbook ON runs (runbook, number);
CREATE INDEX runs_cluster ON runs (cluster, number);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('outbox',4);
INSERT INTO "sqlite_sequence" VALUES('runs',2);
COMMIT;
PRAGMA application_id = 1397047628;
PRAGMA user_version = 8;
