# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: stale-backup
inputs: { cluster: prod, destination: nightly }
cluster: { backup: 1m }
tests:
  - name: the cluster is healthy, so there is time, and a human makes a new backup
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      reaches: [why, again]
      outcome: resolved
      says: [Use the job's own user and token]
      saysNot: [urgent]
      commands:
        - journalctl -u BACKUP_JOB --since -2d
        - df -h DIRECTORY
        - tar -tzf NEWEST_FILE
        - >-
          { test ! -e NAME-manual.snap || ! echo 'The file exists. Choose another name.'; } &&
          bao operator raft snapshot save -address=https://vault-0.prod.example:8200 NAME-manual.snap
        - tar -tzf NAME-manual.snap

  - name: the commands are those of HashiCorp's program where its server runs
    cluster: { product: vault }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      outcome: resolved
      commands:
        - journalctl -u BACKUP_JOB --since -2d
        - df -h DIRECTORY
        - tar -tzf NEWEST_FILE
        - >-
          { test ! -e NAME-manual.snap || ! echo 'The file exists. Choose another name.'; } &&
          vault operator raft snapshot save -address=https://vault-0.prod.example:8200 NAME-manual.snap

  - name: the cluster has no failure tolerance, so it is urgent
    cluster: { faults: [{ stop: vault-2 }] }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      outcome: resolved
      says: [This is urgent]

  - name: the token may not read the voters, and it goes on without them
    cluster: { faults: [{ deny: reading }] }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      failures: [{ step: peers, reason: denied }]
      outcome: resolved
      saysNot: [no raft snapshots]

  - name: there is no leader, so no backup can be made
    cluster: { faults: [{ stop: vault-2 }, { seal: vault-1 }] }
    expect:
      reaches: [leaderless]
      neverReaches: [why]
      outcome: stopped
      says: [Start the runbook recover-cluster, Do not delete or overwrite any backup]

  - name: the cause is known already, and the backup was made by somebody else
    people:
      - { at: why, skip: the disk was full }
      - { at: again, skip: the job ran an hour ago }
    expect:
      outcome: resolved
      says: ["skipped by the starter: the disk was full", "skipped by the starter: the job ran an hour ago"]

  - name: the alert is a mistake, so the run is aborted
    people: [{ at: why, abort: the destination was renamed }]
    expect:
      neverReaches: [again]
      outcome: aborted
      says: [the destination was renamed]

  - name: a single server without raft
    cluster: { storage: inmem }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      outcome: resolved
      says: [This is urgent, back up the storage backend]
      saysNot: [snapshot save, SHA256SUMS]

  - name: people say that they made a backup, and none has arrived
    cluster: { backup: 3d }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      outcome: stopped
      says: ["Not fixed: the newest backup in `nightly` is still 3d old."]
