# yaml-language-server: $schema=../docs/runbook.schema.json
id: stale-backup
aliases: [old backup, no backup, backup failed, missing snapshot]
title: A backup is overdue
alerts: [VaultBackupStale]
meaning: >-
  The newest backup at the destination is too old. The job did not run, failed, or writes somewhere else.
impact: >-
  No user is affected now. If the cluster is lost, everything written since the newest backup is lost with it.
  Credentials handed out since then stay valid in databases and clouds, and nothing will ever revoke them.
verify: >-
  A new backup is there, its archive ends with SHA256SUMS.sealed, and the alert is resolved by itself.
byHand:
  - Read the backup job's log, and check the space at its destination.
  - "On raft, take one now: `vault operator raft snapshot save FILE.snap`"
  - "Verify it: `sealwatch snapshot inspect FILE.snap`"
escalate: >-
  A single missed backup of a healthy cluster can wait until morning. If two or more are missed, or if the cluster
  cannot lose a node, wake the owner of the backup job.
departs: >-
  The usual advice looks at the exit code of the backup job. The server answers 200 before it has read the snapshot,
  so that a broken backup can look like a good one: only the file itself proves anything.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 90d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  destination:
    type: string
    label: destination
    description: Name of the backup destination in the configuration.
names:
  nodes: steps.look.nodes
  leader: steps.look.leader
  peers: steps.peers
goal:
  - check: backup.age
    with: { destination: "${inputs.destination}" }
    expect: result.recent
    shows:
      yes: "`${inputs.destination}` has a recent backup."
      no:
        - when: result.known
          say: the newest backup in `${inputs.destination}` is still ${formatDuration(result.age_seconds)} old.
        - else: sealwatch finds no backup in `${inputs.destination}`. ${result.left_out}
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!leader.known"
    say: >-
      No node leads, so no backup can be made. ${nodes.sealed} of ${nodes.expected} nodes are sealed,
      ${nodes.unreachable} unreachable. Repair that first, with the runbook sealed-node or no-leader. Touch no backup
      that exists: it may be needed today.
    finish: stopped
  - id: peers
    title: How far is the cluster from danger?
    check: vault.raft-peers
    onFailure: continue
    shows:
      - when: result.raft
        say: ${result.healthy_voters} of ${count(result.voters, "voter")} healthy, ${result.quorum} needed.
      - else: "No raft here: `${result.leader}` keeps its data in another storage."
  - id: urgency
    title: How urgent it is
    say:
      - "`${leader.node}` leads, ${nodes.unsealed} of ${nodes.expected} nodes are unsealed."
      - when: "!has(peers)"
        say: The voters could not be read.
      - elseWhen: peers.margin > 0
        say: The cluster can lose ${peers.margin} more, so there is time to do this calmly.
      - else: "The cluster has no margin left: a backup is urgent."
  - id: why
    title: Find out why
    manual:
      - Look at the backup job of `${inputs.destination}`, in this order, and confirm when you know the cause.
      - 1. Did it run? Look at its schedule and at its last start.
      - >-
        2. What was its last error? 403: its token has expired or may not read sys/storage/raft/snapshot. 307: it asks
        a standby and does not follow the redirect. 503: it asks a sealed node.
      - 3. Does it reach `${leader.node}`, the active node, from where it runs? A firewall or a changed address?
      - 4. Is the disk or the bucket full, or has the job's own credential expired?
      - >-
        5. Is the newest file whole? The last name in the archive must be SHA256SUMS.sealed. The server answers 200 for
        a broken backup too.
    commands:
      - journalctl -u BACKUP_JOB --since -2d
      - df -h DIRECTORY
      - tar -tzf NEWEST_FILE
  - id: again
    title: Make a backup
    manual:
      - >
        Repair the cause. Then start the job once by hand, as its usual user and with its usual token, and confirm when
        a new file is there.
      - >
        A backup made by hand with another token hides the fault instead of ending it.
      - >
        If the job cannot be repaired tonight, make one backup by hand and store it where the others are. It is a copy
        of the encrypted data: treat it as such.
      - when: has(peers) && !peers.raft
        say: >-
          This server has no raft, so it has no snapshot to save, and the first command fails: copy its storage while
          the server is stopped, or as that storage's own manual says.
    commands:
      - ${program} operator raft snapshot save -address=${leader.address} FILE.snap
      - tar -tzf FILE.snap
  - id: done
    title: What comes next
    say: >-
      The alert of `${inputs.destination}` ends by itself when the new backup is seen. If it stays, the job writes to a
      place where sealwatch does not look.
