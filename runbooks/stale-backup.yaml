# yaml-language-server: $schema=../docs/runbook.schema.json
id: stale-backup
title: A backup is overdue
alerts: [VaultBackupStale]
meaning: >-
  Where backups land, none that is new enough was found. The job did not run, failed, or writes somewhere else.
impact: >-
  Nobody is affected now. If the cluster is lost, everything written since the newest backup is lost with it. Credentials
  handed out since then stay valid in databases and clouds, and nothing will ever revoke them.
verify: >-
  A new backup is there, its archive ends with SHA256SUMS.sealed, and the alert is resolved by itself.
escalate: >-
  Wake nobody for a single missed backup while the cluster is healthy. If two or more are missed, or if the cluster has
  no margin, wake the owner of the backup job.
departs: >-
  The usual advice looks at the exit code of the backup job. The server answers 200 before it has read the snapshot,
  so that a broken backup can look like a good one: only the file itself proves anything.
owner: the maintainers of sealwatch
reviewed: 2026-11-22
drillEvery: 90d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  destination:
    type: string
    label: destination
    description: Name of the backup destination in the configuration.
steps:
  - id: situation
    title: Look at all nodes
    check: vault.cluster-nodes
    shows: "${result.unsealed} of ${result.expected} nodes unsealed, ${result.sealed} sealed, ${result.unreachable} unreachable."
  - id: problems
    title: What is wrong?
    check: cluster.problems
    shows: '${result.count == 0 ? "No problem is known." : result.says}'
  - id: leader
    title: Is there a leader?
    check: vault.leader
    expect: result.known
    shows: '${result.known ? "`" + result.node + "` leads." : "No node leads."}'
    otherwise:
      finish: stopped
      say: >-
        No node calls itself active, so no backup can be made. ${steps.situation.sealed} of ${steps.situation.expected} nodes
        are sealed, ${steps.situation.unreachable} unreachable. Repair that first (runbook sealed-node). Touch no backup
        that exists: it may be needed today.
  - id: peers
    title: How far is the cluster from danger?
    check: vault.raft-peers
    onFailure: continue
    shows: >-
      ${result.raft ? string(result.healthy_voters) + " of " + string(result.voters) + " voters healthy, " + string(result.quorum) + " needed"
      : "No raft here: `" + result.leader + "` keeps its data in another storage"}.
  - id: urgency
    title: How urgent it is
    say: >-
      `${steps.leader.node}` leads, ${steps.situation.unsealed} of ${steps.situation.expected} nodes are unsealed.
      ${!has(steps.peers) ? "The voters could not be read."
      : steps.peers.margin > 0 ? "The cluster can lose " + string(steps.peers.margin) + " more, so there is time to do this calmly."
      : "The cluster has no margin left: a backup is urgent."}
  - id: look
    title: Find out why
    manual: |-
      Look at the backup job of `${inputs.destination}`, in this order, and confirm when you know the cause.
      1. Did it run? Look at its schedule and at its last start.
      2. What was its last error? 403: its token is expired or lacks read on sys/storage/raft/snapshot. 307: it asks a standby and does not follow. 503: it asks a sealed node.
      3. Does it reach `${steps.leader.node}`, the active node, from where it runs? A firewall or a changed address?
      4. Is the disk or the bucket full, or has its own credential expired?
      5. Is the newest file whole? The last name in the archive must be SHA256SUMS.sealed. A broken backup is also answered with 200.
    commands:
      - journalctl -u BACKUP_JOB --since -2d
      - df -h DIRECTORY
      - tar -tzf NEWEST_FILE
  - id: again
    title: Make a backup
    manual: |-
      Repair the cause, then start the job once by hand, as the user and with the token that it always uses, and confirm when a new file is there.
      A backup made by hand with another token hides the fault instead of ending it.
      If the job cannot be repaired tonight, make one backup by hand and store it where the others are. It is a copy of the encrypted data: treat it as such.${has(steps.peers) && !steps.peers.raft ? "\nThis server has no raft, so it has no snapshot to save, and the first command fails: copy its storage while the server is stopped, or as that storage's own manual says." : ""}
    commands:
      - '${steps.situation.product == "openbao" ? "bao" : "vault"} operator raft snapshot save -address=${steps.leader.address} FILE.snap'
      - tar -tzf FILE.snap
  - id: done
    title: What comes next
    say: >-
      The alert of `${inputs.destination}` ends by itself when the new backup is seen. If it stays, the job writes
      somewhere else than where sealwatch looks.
