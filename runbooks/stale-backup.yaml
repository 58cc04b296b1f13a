# yaml-language-server: $schema=../docs/runbook.schema.json
id: stale-backup
aliases: [old backup, no backup, backup failed, missing snapshot]
title: A backup is overdue
alerts: [VaultBackupStale]
meaning: The backup job's newest backup at the destination is too old. The job did not run, failed, or writes somewhere else.
impact: >-
  Clients are not affected. If the cluster is lost, so is everything written since the newest backup, and credentials
  issued since then are never revoked in their databases and clouds.
verify: A new backup of the job has arrived, and its archive ends with SHA256SUMS.sealed. The alert then resolves by itself.
byHand:
  - say: Read the backup job's log, and check the space at its destination.
  - say: "On raft, take one now under a new name: `vault operator raft snapshot save NAME-manual.snap`"
  - say: "Verify it: `sealwatch snapshot inspect NAME-manual.snap`"
escalate: One missed backup can wait until morning. After two, or with no failure tolerance, page the job's owner.
departs: The job's exit code proves nothing, because Vault answers 200 before it has read the snapshot. Check the file.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 90d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  destination: { type: string, label: destination, description: Name of the backup destination in the configuration. }
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Check that there is a leader. Do not delete or overwrite any backup.
    include: first-look
  - id: leaderless
    title: No leader
    when: "!leader.known"
    say: >-
      A backup needs an active node. Do not delete or overwrite any backup: you may need it today. Start the runbook
      recover-cluster.
    offer: recover-cluster
    finish: stopped
  - { id: peers, title: Failure tolerance, check: vault.raft-peers, onFailure: continue }
  - id: why
    phase: Find the cause
    title: Find out why `${inputs.destination}` has no new backup
    summary: Read the log of the backup job, and check the space at its destination.
    byHand:
      - journalctl -u BACKUP_JOB --since -2d
      - df -h DIRECTORY
    manual:
      - Check that the job ran, its last error, and the space at the destination.
      - when: has(steps.peers) && steps.peers.margin <= 0
        say: "*This is urgent:* ${inputs.cluster} cannot tolerate a node failure."
    commands:
      - journalctl -u BACKUP_JOB --since -2d
      - df -h DIRECTORY
      - { when: has_snapshots, run: tar -tzf NEWEST_FILE }
    labels: { done: I know the cause }
    help:
      - "- No log entry: check the job's schedule."
      - "- The upload fails: the disk or bucket is full, or the job's credential for it has expired."
      - when: has_snapshots
        say: |
          - 403: the job's token has expired, or may not read `sys/storage/raft/snapshot`.
          - 307: it asks a standby, and does not follow the redirect. 503: it asks a sealed node.
          - No connection: check the address of `${leader.node}`, the active node, and the firewall.
          - No error: the file is truncated unless its last entry is `SHA256SUMS.sealed`.
  - id: again
    phase: Back up
    title: Fix the job and run it once
    summary: Fix the job, and run it once. If the fix has to wait, save a snapshot by hand.
    byHand:
      - ${newFileCommand("NAME-manual.snap")} && ${program} operator raft snapshot save NAME-manual.snap
      - sealwatch snapshot inspect NAME-manual.snap
    manual:
      - "Use the job's own user and token: another token would hide the fault."
      - when: has_snapshots
        say: >-
          Only if the fix has to wait, save a snapshot to `${inputs.destination}` by hand. Keep `manual` in its name, so
          that it does not hide the broken job. It holds all data, encrypted, so protect it. Its last entry must be `SHA256SUMS.sealed`:
      - else: >-
          If the fix has to wait, back up the storage backend as its own manual says. There are no raft snapshots here,
          and a copy of a running server's files may be inconsistent.
    textFirst: true
    secrets: true
    commands:
      - when: has_snapshots
        run: >-
          ${newFileCommand("NAME-manual.snap")} && ${program} operator raft snapshot save -address=${leader.address}
          NAME-manual.snap
      - { when: has_snapshots, run: tar -tzf NAME-manual.snap }
    labels: { done: The new backup is there }
goal:
  - check: backup.age
    with: { destination: "${inputs.destination}" }
    expect: result.job_on_time
    shows:
      yes: "`${inputs.destination}` has a recent backup from its job."
      no:
        - when: result.recent
          say: "`${inputs.destination}` has a recent one-off snapshot, but the backup job is still overdue."
        - elseWhen: result.known
          say: the newest backup in `${inputs.destination}` is still ${formatDuration(result.age_seconds)} old.
        - else: sealwatch finds no backup in `${inputs.destination}`. ${result.left_out}
        - Check that the job writes to this destination.
names:
  leader: steps.look.leader
  has_snapshots: "!has(steps.peers) || steps.peers.raft"
