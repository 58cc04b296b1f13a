-- A store of schema 9 as release 1.1.0 (898a6c3e) wrote it; never edited. It watched a real Vault lose two of three nodes.
PRAGMA foreign_keys = OFF;
BEGIN TRANSACTION;
CREATE TABLE alert_groups (
  key         TEXT    PRIMARY KEY NOT NULL,
  received_at INTEGER NOT NULL,
  body        TEXT    NOT NULL
, id     TEXT    NOT NULL DEFAULT '', firing INTEGER NOT NULL DEFAULT 1 CHECK (firing IN (0, 1))) STRICT, WITHOUT ROWID;
CREATE TABLE cluster_locks (
  cluster TEXT    PRIMARY KEY NOT NULL,
  run_id  TEXT    NOT NULL,
  since   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE diagnoses (
  cluster TEXT PRIMARY KEY NOT NULL,
  memory  TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "diagnoses" VALUES('prod','{"version":"1.0.0","at":1798760375435,"last":{"addresses":{"value":{"heard":["127.0.0.1:22702","127.0.0.1:23917","127.0.0.1:23870"],"own":{"vault-0":"127.0.0.1:23870","vault-1":"127.0.0.1:23917","vault-2":"127.0.0.1:22702"},"askedAt":1798760326420},"at":1798760355677},"answers":{"value":{"leader":"vault-0","now":{"at":1798760355677,"all":158,"failed":1},"from":{"at":1798760326420,"all":82,"failed":1},"next":{"at":1798760326420,"all":82,"failed":1}},"at":1798760355677},"auditDevices":{"value":{"leader":"vault-0","devices":[{"path":"file-a/","written":84,"missed":0},{"path":"file-b/","written":83,"missed":0}]},"at":1798760355677},"auditing":{"value":{"leader":"vault-0","answer":"answered"},"at":1798760355677},"backups":{"value":[],"at":1798760375435},"balancers":{"value":[{"name":"client-address","address":"https://localhost:23758","raftNodeId":"client-address","kin":"unsaid","certificate":{"notBefore":1798760303000,"notAfter":1799019503000,"chainNotAfter":1799019502000,"nameMismatch":false,"trusted":true,"names":["127.0.0.1","localhost","vault-0"],"issuer":"sandbox sandbox CA"},"clockSkewSeconds":0,"refusals":[],"contact":"answers","word":{"state":"standby","version":"1.21.4","health":{"statusCode":429,"initialized":true,"sealed":false,"standby":true,"serverTimeSeconds":1798760375,"version":"1.21.4","clusterName":"sandbox","clusterId":"af1322cd-44b8-085b-cb21-6a50b9a210d2","removedFromCluster":false,"performanceStandby":false,"enterprise":false,"replicationDrMode":"unknown","replicationPerformanceMode":"unknown","hasVaultOnlyKeys":true},"seal":{"type":"shamir","initialized":true,"sealed":false,"progress":0,"nonce":"","version":"1.21.4","migration":false,"recoverySeal":false,"storageType":"raft","clusterName":"sandbox","clusterId":"af1322cd-44b8-085b-cb21-6a50b9a210d2","removedFromCluster":false,"threshold":2,"shares":3},"leader":{"haEnabled":true,"isSelf":false,"leaderAddress":"","leaderClusterAddress":"","raftCommittedIndex":48,"raftAppliedIndex":48}}}],"at":1798760375435},"canaries":{"value":[],"at":1798760375435},"ceremonies":{"value":[],"at":1798760355677},"dependencies":{"value":{"all":[],"rota":{"routineAt":0,"urgentAt":0},"listed":{"at":1798760326420,"signal":"4 2026-12-31T23:38:32.321767062Z"},"signal":"4 2026-12-31T23:38:32.321767062Z"},"at":1798760355677},"failingSeals":{"value":[],"at":1798760375435},"gaugeNames":{"value":{"leader":"vault-0"},"at":1798760355677},"irrevocable":{"value":[],"at":1798760355677},"keyringSince":{"value":1798760311588,"at":1798760355677},"keyService":{"value":{"leader":"vault-0","isUsable":true},"at":1798760355677},"kmsKeys":{"value":{"keys":[]},"at":1798760375435},"layout":{"value":{"storage":"raft"},"at":1798760375435},"leaderless":{"value":{"lastLeader":"vault-0","wasReplaced":false,"committed":48,"isLed":false,"grewAt":1798760359532},"at":1798760375435},"leaseCount":{"value":0,"at":1798760355677},"leaseQuotas":{"value":[],"at":1798760375435},"license":{"value":{},"at":1798760375435},"limits":{"value":{"leader":"vault-0","names":[],"refused":{},"lately":{}},"at":1798760355677},"members":{"value":[{"id":"vault-0","node":"vault-0","address":"127.0.0.1:23870","voter":true,"leader":true,"healthy":true,"lastContactMs":0},{"id":"vault-2","node":"vault-2","address":"127.0.0.1:22702","voter":true,"leader":false,"healthy":true,"lastContactMs":4825.828256000001},{"id":"vault-1","node":"vault-1","address":"127.0.0.1:23917","voter":true,"leader":false,"healthy":true,"lastContactMs":4746.744653999999}],"at":1798760355677},"namespaces":{"value":{"tenure":"","all":[]},"at":1798760375435},"notForwarding":{"value":[],"at":1798760375435},"operations":{"value":{"seals":[],"lifted":[],"readAt":1798760375435},"at":1798760375435},"outcomes":{"value":{"mounts":{},"refusals":{"usual":{"ok":78.88939778712627,"failed":0,"seconds":43.01138993149695,"busySeconds":43.01138993149695},"succeededAt":1798760355677,"pauseSeconds":0},"refused":0,"quotas":[],"flows":{"sys":{"rate":0.5126978159073042,"lastRate":0.22751403003185197,"jitter":0.2339887624014506,"failureRate":0,"seconds":29.257},"auth_token":{"rate":0.06835970878764056,"lastRate":0.07583801001061732,"jitter":0.006135827261910995,"failureRate":0,"seconds":29.257}},"invalid":{"usual":{"ok":78.88939778712627,"failed":0,"seconds":43.01138993149695,"busySeconds":43.01138993149695},"succeededAt":1798760355677,"pauseSeconds":0},"answered":{"rate":0.034179854393820285,"lastRate":0.07583801001061732,"jitter":0.034179854393820285,"failureRate":0.03417985439382028,"seconds":29.257},"tenure":"vault-0 2026-12-31T23:38:32.321767062Z","totals":{"core_handle_login_request_count":4,"core_handle_request_count":76,"core_response_status_code 200 2xx":154,"core_response_status_code 204 2xx":2,"core_response_status_code 404 4xx":1,"core_response_status_code 501 5xx":1,"route_list_sys__sum":0.0969420000910759,"route_list_sys__count":1,"route_read_auth_token__sum":13.203357934951782,"route_read_auth_token__count":2,"route_read_sys__sum":48.459666935727,"route_read_sys__count":71,"route_update_sys__sum":138.4879369288683,"route_update_sys__count":6},"readAt":1798760355677,"watchedSince":1798760326420,"times":{"auth_token":{"usual":{"requests":2,"ms":13.203357934951782}}},"waits":{"hanging":{},"harmless":0,"isCrowded":false},"paths":{},"hasRoutes":true},"at":1798760355677},"processes":{"value":{"leader":"vault-0","byNode":{"vault-0":{"seenAt":1798760355677,"version":"1.21.4","startedAt":1798760303590,"residentBytes":248250368,"openFiles":31,"maxFiles":20000}},"restarts":[]},"at":1798760355677},"product":{"value":"vault","at":1798760375435},"progress":{"value":{"nodes":{"vault-0":{"index":48}}},"at":1798760375435},"replication":{"value":[],"at":1798760375435},"revocations":{"value":{"leader":"vault-0","children":0,"leases":0},"at":1798760355677},"servedIndex":{"value":48,"at":1798760355677},"shares":{"value":{},"at":1798760375435},"storageSpeed":{"value":null,"at":1798760375435},"storageWaits":{"value":{"storage":"raft","nodes":[]},"at":1798760375435},"writes":{"value":{"leader":"vault-0","begun":41,"ended":47,"underWay":0,"ledSince":"2026-12-31T23:38:32.321767062Z","begunAtLastEnd":41,"unfinished":0,"endedAt":1798760326420,"applied":48},"at":1798760355677}},"since":{"majority-lost ":1798760359532,"no-leader ":1798760359532,"unfixed-version ":1798760326420,"stopped-node vault-1":1798760355677,"stopped-node vault-2":1798760355677}}');
CREATE TABLE events (
  run_id   TEXT    NOT NULL REFERENCES runs (id),
  sequence INTEGER NOT NULL CHECK (sequence >= 1),
  text     TEXT    NOT NULL,
  hash     TEXT    NOT NULL,
  PRIMARY KEY (run_id, sequence)
) STRICT, WITHOUT ROWID;
CREATE TABLE holders (
  holder  TEXT    PRIMARY KEY NOT NULL,
  beat_at INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE identities (
  cluster      TEXT PRIMARY KEY NOT NULL,
  cluster_id   TEXT NOT NULL,
  cluster_name TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "identities" VALUES('prod','af1322cd-44b8-085b-cb21-6a50b9a210d2','sandbox');
CREATE TABLE inbox (
  id       TEXT    PRIMARY KEY NOT NULL,
  taken_at INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE messages (
  key     TEXT PRIMARY KEY NOT NULL,
  channel TEXT NOT NULL,
  ts      TEXT NOT NULL,
  digest  TEXT NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE outbox (
  revision   INTEGER PRIMARY KEY AUTOINCREMENT,
  subject    TEXT    NOT NULL UNIQUE,
  changed_at INTEGER NOT NULL,
  -- 0, or the time until which it was put aside.
  due_at     INTEGER NOT NULL
) STRICT;
CREATE TABLE records (
  key   TEXT PRIMARY KEY NOT NULL,
  value TEXT NOT NULL
) STRICT;
CREATE TABLE runs (
  number  INTEGER PRIMARY KEY AUTOINCREMENT,
  id      TEXT    NOT NULL UNIQUE,
  open    INTEGER NOT NULL CHECK (open IN (0, 1)),
  version INTEGER NOT NULL,
  head    TEXT    NOT NULL
, runbook     TEXT    NOT NULL DEFAULT '', cluster     TEXT    NOT NULL DEFAULT '', state       TEXT    NOT NULL DEFAULT '', phase       TEXT    NOT NULL DEFAULT '', started_at  INTEGER NOT NULL DEFAULT 0, started_by  TEXT    NOT NULL DEFAULT '', finished_at INTEGER, drill       INTEGER NOT NULL DEFAULT 0 CHECK (drill IN (0, 1)), driver      TEXT    NOT NULL DEFAULT '') STRICT;
CREATE TABLE texts (
  digest TEXT PRIMARY KEY NOT NULL,
  text   TEXT NOT NULL
) STRICT;
CREATE TABLE walk_locks (
  name       TEXT    PRIMARY KEY NOT NULL,
  epoch      INTEGER NOT NULL,
  expires_at INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX runs_open ON runs (open, number);
CREATE TRIGGER events_are_never_changed BEFORE UPDATE ON events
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
CREATE TRIGGER events_are_never_deleted BEFORE DELETE ON events
WHEN NOT EXISTS (SELECT 1 FROM runs WHERE id = OLD.run_id AND open = 0 AND phase = 'pruning')
BEGIN SELECT RAISE(ABORT, 'timelines are append-only'); END;
CREATE INDEX runs_finished ON runs (finished_at);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('outbox',0);
COMMIT;
PRAGMA application_id = 1397047628;
PRAGMA user_version = 9;
