# yaml-language-server: $schema=../docs/runbook.schema.json
id: rebuild-from-snapshot
aliases: [restore, restore snapshot, restore backup, disaster recovery, data loss]
title: Rebuild a lost cluster from a snapshot
meaning: >-
  Every node's data is gone for good. You restore the last good snapshot into one new node, unseal it with the old keys,
  and let the others join. If a node still has data, this runbook stops and names one that loses less.
impact: >-
  The cluster is down until the snapshot is restored and unsealed. *Everything since the snapshot is lost*: secrets,
  tokens, leases, policies. What was revoked since then is valid again.
verify: The cluster has its old ID and the snapshot's raft index, every node is a healthy voter, and a known secret is back.
escalate: >-
  The cluster's owner decides, not the person on call. Wake the key holders from the time of the snapshot now, or the
  owner of the auto-unseal key. No snapshot can be opened without those keys.
departs: >-
  The usual advice restores the newest file. Here each snapshot is verified first, and a corrupt one is skipped. The
  node is also restarted after the restore: until then it may reject the right key shares, or let no other node join.
  sealwatch never restores, and never sees a key or a root token.
rollback: >-
  The snapshot is only read, so you can begin again with empty nodes. An old data directory that turns up is newer than
  the snapshot. Do not start it next to the rebuilt cluster: it can overwrite that cluster.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 365d
explicit: true
foldChecks: true
inCharge: { procedure: reopening, fromPhase: Prepare }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  node: { type: node, description: The node to restore the snapshot into. The others join it. }
  snapshot: { type: string, default: "", description: File name or key of a snapshot. Default is the last good one. }
  destination: { type: string, default: "", description: The only backup destination to search. Default is all. }
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: >-
      Make sure that the data of every node is gone for good. One old data directory loses less than any snapshot.
    include: first-look
  - id: lost
    title: Is every node without data?
    check: vault.cluster-nodes
    expect: not_empty.size() == 0
    otherwise:
      finish: stopped
      say:
        - "*Do not rebuild.*"
        - when: is_led && result.unsealed > 0
          say: >-
            `${steps.look.leader.node}` is active, so the cluster is not lost. To replace a node, start the runbook
            lost-peer. For anything else, start the runbook diagnose.
          offer: [lost-peer, diagnose]
        - elseWhen: result.unsealed + result.sealed + result.removed > 0
          say: >
            The data on ${result.unsealed_nodes + result.sealed_nodes + result.removed_nodes} is probably newer than any
            snapshot, and one such node is enough. Start the runbook recover-cluster.
          offer: recover-cluster
        - else: What answers at ${result.unknown_nodes} is another cluster, or not a node. `sealwatch status` says which.
        - when: "!(is_led && result.majority)"
          say: If that data is beyond repair or from an earlier attempt, a rebuild can begin once those nodes are stopped.
  - id: no_raft
    title: This storage has no snapshots
    when: has(nodes) && !(nodes.storage in ["", "raft"])
    say: The data of ${inputs.cluster} is in ${nodes.storage} storage. Restore that from its own backup. Do not initialize any node.
    finish: stopped
  - id: gone
    title: Is the old data gone for good?
    ask:
      - when: nodes.unreachable > 0
        say: "*Unreachable is not lost:* check ${nodes.unreachable_nodes} on the hosts. Only sealwatch may be disconnected."
      - when: nodes.uninitialized > 0
        say: "${nodes.uninitialized_nodes} started empty: check whether the wrong volume is mounted."
      - say: |
          One old data directory, even a copy, loses almost nothing and is worth hours of trying: start its node, and use the runbook recover-cluster.
          Go on only if none can be recovered, and no old node can start by itself. Do not delete old disks.
          Then type: the old data is gone
        offer: recover-cluster
    answer: { type: string, pattern: "the old data is gone" }
    labels: { skip: The old data may still exist }
  - id: not_gone
    title: The loss was not confirmed
    when: "!has(steps.lost) || !has(steps.gone)"
    say: A step was skipped, so the old data may still exist. Nothing was changed. Start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - use: rebuild-from-snapshot.prepare
  - use: rebuild-from-snapshot.restore
  - use: rebuild-from-snapshot.verify
  - id: backup
    title: Take a new snapshot
    summary: Take a new snapshot, and repair what the lost writes leave behind.
    do: vault.snapshot-save
    with: { name: "rebuilt-${today}-${steps.same.index}.snap" }
    shows: Saved `${result.name}`, up to raft index ${result.index}.
  - id: repair
    title: Clean up today
    say:
      - "The cluster is as it was at ${then}. Save the old audit logs: they are the only record of what came after."
      - "- Let applications back in, and make them log in again: newer tokens are invalid."
      - "- Remove newer credentials from databases and clouds by hand. Newer certificates stay valid, and are not listed."
      - "- Revoke again the tokens, secret IDs and certificates that were revoked since then. The CRL lacks them."
      - >-
        - Write changed secrets again, and reset rotated passwords in their databases. Data that was encrypted with a
        newer transit key or key version cannot be decrypted.
      - when: snapshot.leases != 0
        say: >-
          - Expired leases are being revoked now. That may fail for those revoked since then: remove each irrevocable
          one with `${program} lease revoke -force -prefix LEASE_ID`.
      - "- Check that the backup job can still log in. Delete `${file}`, and keep the old disks."
      - { when: snapshot.leases > 0, say: 'The snapshot brought back ${count(snapshot.leases, "lease")}.' }
  - id: unfinished
    title: The rebuild is not finished
    when: "!has(steps.voters) || !has(steps.backup)"
    say:
      - "`${inputs.node}` has the snapshot's data, but work is left."
      - unless: voters
        say: Not every node is known to be a healthy voter. Let the others join, and check `${program} operator raft autopilot state`.
      - unless: backup
        say: No new snapshot was taken. Take one with `sealwatch snapshot save`.
    finish: stopped
  - id: done
    title: The cluster is back
    say: ${inputs.cluster} is up with ${count(steps.voters.healthy_voters, "healthy voter")}, and has a new snapshot.
goal:
  - check: vault.raft-peers
    expect: result.healthy_voters >= all_nodes
    shows:
      yes: Every node is a healthy voter.
      no: only ${result.healthy_voters} of ${all_nodes} nodes are healthy voters.
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows:
      yes: Every node is unsealed.
      no:
        - when: result.sealed > 0
          say: "still sealed: ${result.sealed_nodes}."
        - else: only ${result.unsealed} of ${result.expected} nodes are unsealed.
onCancel:
  steps:
    - id: left
      title: What was left
      say:
        - "The snapshots are as they were: a rebuild only reads them."
        - needs: same
          say: >-
            `${inputs.node}` has the snapshot's data. If that is the data you want, do not begin again: let the other
            nodes join it empty, and take a new snapshot.
        - elseWhen: has(steps.seal)
          say: >-
            `${inputs.node}` may be a temporary cluster, or half restored. Keep applications blocked. A new run can
            begin once it is stopped.
        - else: No node was initialized.
names:
  not_empty: result.unsealed_nodes + result.sealed_nodes + result.removed_nodes + result.unknown_nodes
  is_led: has(steps.look.leader) && steps.look.leader.known
  nodes: steps.lost
  snapshot: steps.snapshot
  then: 'snapshot.time == "" ? "the snapshot" : snapshot.time'
  file: inputs.cluster + "-" + string(snapshot.index) + ".snap"
  old_product: 'snapshot.product == "" ? product : snapshot.product'
  known_id: steps.?pin.?cluster_id.orValue(steps.known.cluster_id)
  old_id: 'snapshot.cluster_id == "" ? known_id : snapshot.cluster_id'
  all_nodes: steps.same.expected_nodes
  # Of the node that the snapshot is restored into:
  address: steps.seal.address
  is_restored: >-
    result.cluster_id != "" &&
    (result.cluster_id == old_id || result.cluster_id != steps.?throw_away.?cluster_id.orValue(""))
