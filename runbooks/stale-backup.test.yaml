# yaml-language-server: $schema=../docs/runbook-test.schema.json
runbook: stale-backup
inputs: { cluster: prod, destination: nightly }
cluster: { backup: 1m }
tests:
  - name: the cluster is well, so there is time, and a human makes a new backup
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect: &made
      path: [look, peers, urgency, why, again, done]
      outcome: resolved
      says:
        - "`vault-0` leads, 3 of 3 nodes are unsealed. The cluster can lose 1 more, so there is time to do this calmly."
        - Look at the backup job of `nightly`
        - The alert of `nightly` ends by itself
      commands:
        - journalctl -u BACKUP_JOB --since -2d
        - df -h DIRECTORY
        - tar -tzf NEWEST_FILE
        - bao operator raft snapshot save -address=https://vault-0.prod.example:8200 FILE.snap
        - tar -tzf FILE.snap

  - name: the commands are those of HashiCorp's program where its server runs
    cluster: { product: vault }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      reaches: [done]
      outcome: resolved
      commands:
        - journalctl -u BACKUP_JOB --since -2d
        - df -h DIRECTORY
        - tar -tzf NEWEST_FILE
        - vault operator raft snapshot save -address=https://vault-0.prod.example:8200 FILE.snap

  - name: the cluster has no margin, so it is urgent
    cluster: { faults: [{ stop: vault-2 }] }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      reaches: [done]
      outcome: resolved
      says: ["`vault-0` leads, 2 of 3 nodes are unsealed. The cluster has no margin left: a backup is urgent."]

  - name: the token may not read the voters, and it goes on without them
    cluster: { faults: [{ deny: reading }] }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      reaches: [done]
      failures: [{ step: peers, reason: denied }]
      outcome: resolved
      says: [The voters could not be read.]

  - name: nobody leads, so no backup can be made
    cluster: { faults: [{ stop: vault-2 }, { seal: vault-1 }] }
    expect:
      reaches: [leaderless]
      neverReaches: [why]
      outcome: stopped
      says: [1 of 3 nodes are sealed, Touch no backup that exists]

  - name: the cause is known already, and the backup was made by somebody else
    people:
      - { at: why, skip: the disk was full }
      - { at: again, skip: the job ran an hour ago }
    expect:
      reaches: [done]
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
      reaches: [done]
      outcome: resolved
      says:
        - "No raft here: `vault-0` keeps its data in another storage."
        - "`vault-0` leads, 1 of 1 nodes are unsealed. The cluster has no margin left: a backup is urgent."
        - "This server has no raft, so it has no snapshot to save, and the first command fails: copy its storage while the server is stopped"

  - name: people say that they made a backup, and none has arrived
    cluster: { backup: 3d }
    people:
      - { at: why, confirm: true }
      - { at: again, confirm: true }
    expect:
      neverReaches: [done]
      outcome: stopped
      says: ["Not fixed: the newest backup in `nightly` is still 3d old."]
