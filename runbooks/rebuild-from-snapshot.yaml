# yaml-language-server: $schema=../docs/runbook.schema.json
id: rebuild-from-snapshot
aliases: [restore, restore snapshot, restore backup, disaster recovery, data loss]
title: Rebuild a lost cluster from a snapshot
meaning: >-
  The data of every node is gone for good, and only a backup is left. You restore the last good snapshot into one new
  node, open it with the old keys, and let the other nodes join. If one node still has its data, this is the wrong
  runbook: it stops, and names the one that loses less.
impact: >-
  The cluster serves nothing until the snapshot is restored and unsealed. *Everything since the snapshot is lost*:
  secrets, tokens, leases, policies. What was revoked since then is valid again.
verify: >-
  The cluster has the id from before and at least the snapshot's raft index, and every node is a healthy voter. This
  runbook reads that from the nodes. A secret whose value you know reads as it did.
escalate: >-
  The owner of the cluster decides, not the person on call. Wake the holders of the key shares from the time of the
  snapshot now, or the owner of the auto-unseal key. Without those keys no snapshot can be opened.
departs: >-
  The usual advice restores the newest file. Here each snapshot is first read to its end, and a damaged one is passed
  over. You also restart the node after the restore, even if it looks well: until then it refuses the right key shares,
  or with auto-unseal other nodes may be unable to join it. sealwatch never restores, and never sees a key or a root
  token.
rollback: >-
  The snapshot is only read, so you can begin again at any time: stop the new nodes and give them empty data
  directories. If an old data directory turns up, it is newer than the snapshot. Keep it stopped, and never let it meet
  the rebuilt cluster: both have the same id.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 365d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  node:
    type: node
    description: The node to restore the snapshot into. The others join it.
  snapshot:
    type: string
    default: ""
    description: File name or key of a snapshot, if you do not want the last good one.
  destination:
    type: string
    default: ""
    description: Name of a backup destination in the configuration, if only that one is to be searched.
names:
  not_empty: result.unsealed_nodes + result.sealed_nodes + result.removed_nodes + result.unknown_nodes
  is_led: has(steps.look.leader) && steps.look.leader.known
  nodes: steps.lost
  snapshot: steps.snapshot
  then: 'snapshot.time == "" ? "the snapshot" : snapshot.time'
  file: inputs.cluster + "-" + string(snapshot.index) + ".snap"
  old_product: 'snapshot.product == "" ? product : snapshot.product'
  known_id: steps.?pin.?cluster_id.orValue(steps.known.cluster_id)
  old_id: 'known_id == "" ? snapshot.cluster_id : known_id'
  all_nodes: steps.same.expected_nodes
  # Of the node that the snapshot is restored into:
  address: steps.seal.address
  unseals_itself: steps.seal.auto_unseal
  is_restored: >-
    result.cluster_id != "" &&
    (result.cluster_id == old_id || result.cluster_id != steps.?throw_away.?cluster_id.orValue(""))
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
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: lost
    title: Has any node still got data?
    check: vault.cluster-nodes
    expect: not_empty.size() == 0
    shows:
      yes: No node that answers has data. ${result.uninitialized} empty, ${result.unreachable} silent.
      no: "Not empty: ${not_empty}."
    otherwise:
      finish: stopped
      say:
        - "*Do not rebuild.* Nothing was changed."
        - when: is_led && result.unsealed > 0
          say: >
            `${steps.look.leader.node}` leads, so the cluster is not lost. To replace a lost node, start the runbook
            lost-peer. For any other trouble, start diagnose.
        - elseWhen: result.recovery in ["none", "unseal"] && result.sealed > 0
          say: >
            A majority of the nodes has its data, so nothing is lost. Start the runbook sealed-node for
            ${result.sealed_nodes}.
        - elseWhen: result.unsealed + result.sealed + result.removed > 0
          say: >
            The data on ${result.unsealed_nodes + result.sealed_nodes + result.removed_nodes} is probably newer than any
            snapshot, and one such node is enough. Start the runbook no-leader.
        - else: >
            What answers at ${result.unknown_nodes} is another cluster, or not a node at all. `sealwatch status` says
            which.
        - when: "!(is_led && result.majority)"
          say: >-
            Is that data beyond repair, or left from an earlier attempt to rebuild? Only then stop those nodes, move
            their data aside, and start this runbook again.
  - id: gone
    title: Is the old data gone for good?
    ask:
      - when: nodes.unreachable > 0
        say: >
          ${nodes.unreachable_nodes}: no answer. *A silent node is not a lost node.* sealwatch may be cut off while the
          cluster serves, so look at each machine itself.
      - when: nodes.uninitialized > 0
        say: >
          ${nodes.uninitialized_nodes}: empty. Often the wrong volume is mounted, and the right one still exists.
      - >
        One data directory is enough to lose almost nothing, also from a detached disk or a copy of a volume. That is
        worth hours of trying: start its node, and then the runbook no-leader.
      - "Go on only if all three are true:"
      - 1. No old data directory can be brought back.
      - "2. No old node can start again by itself: two clusters with one id are worse than none."
      - 3. Whatever is left of old disks and directories is *kept*, never deleted.
      - "Then type: the old data is gone"
    answer: { type: string, pattern: "the old data is gone" }
  - id: not_gone
    title: The loss was not confirmed
    when: "!has(steps.lost) || !has(steps.gone)"
    say: A step was skipped, so the old data may still exist. Nothing was changed. Start the runbook no-leader.
    finish: stopped
  - id: known
    title: Is the cluster's id known?
    check: vault.identity
    shows:
      - when: result.known
        say: Its id is ${result.cluster_id}.
      - else: sealwatch does not know its id.
  - id: snapshot
    title: Find the last good snapshot (a large one takes minutes)
    check: backup.last-good
    with: { name: "${inputs.snapshot}", destination: "${inputs.destination}" }
    onFailure: stop
    expect: result.found
    shows:
      both:
        - when: result.found
          say: >
            `${result.key}` in ${result.place} is whole: ${result.bytes} bytes up to raft index ${result.index},
            sha256:${result.sha256}.
        - else: No whole snapshot was found.
        - when: result.passed_over.size() > 0
          say: >
            *Passed over:* ${result.passed_over.join("; ")}.
        - when: result.unread.size() > 0
          say: >
            *Could not be read:* ${result.unread.join("; ")}.
    otherwise:
      finish: stopped
      say:
        - when: result.unread.size() > 0
          say: A good snapshot may be among what could not be read. Repair that first.
        - when: inputs.snapshot != ""
          say: Check the name `${inputs.snapshot}`, or leave it out to get the last good one.
        - >-
          If you have a snapshot elsewhere, or an encrypted one, put it as a plain `.snap` file into a destination of
          `clusters[].backups`. Then start this runbook again. Nothing was changed.
  - id: pin
    title: Tell sealwatch the cluster's id
    when: "!steps.known.known"
    manual:
      - >
        On the way there is a throw-away cluster with another id. sealwatch needs the right id to send that one no
        token, and to prove at the end that the old cluster is back.
      - when: snapshot.cluster_id != ""
        say: >-
          Add `clusterId: ${snapshot.cluster_id}` to the cluster in sealwatch's configuration, and reload sealwatch.
      - else: >-
          Look for `cluster_id` in your monitoring, or in an old output of `status`. Set it as `clusterId` of the
          cluster in sealwatch's configuration, and reload sealwatch. If you cannot find it, skip this step: the rebuild
          works without it.
    commands:
      - systemctl reload sealwatch
    watch:
      check: vault.identity
      until: result.known
      every: 2s
      progress:
        - when: result.known
          say: the id is ${result.cluster_id}
        - else: the id is not set yet
  - id: needs
    title: Have you got what the snapshot needs?
    manual:
      - "Confirm when you have all of this:"
      - when: snapshot.seal == "shamir" && snapshot.shares > 0
        say: >-
          1. *${snapshot.threshold} of the ${count(snapshot.shares, "key share")}* that were valid at ${then}. Shares
          from a later rekey do not open it. The new nodes need no `seal` block.
      - elseWhen: snapshot.seal == "" || snapshot.seal == "shamir"
        say: >-
          1. *The key shares or the auto-unseal key* that the cluster had at ${then}, and the same `seal` block, if it
          had one.
      - else: >-
          1. *The key of the `${snapshot.seal}` seal*, the same `seal` block, and the right to use that key. Recovery
          keys cannot replace it, and neither can a new key of the same name.
      - when: snapshot.seal == "transit" && snapshot.key_id != ""
        say: Its version `${snapshot.key_id}` must still decrypt.
      - elseWhen: snapshot.seal != "shamir" && snapshot.key_id != ""
        say: The snapshot calls that key `${snapshot.key_id}`.
      - when: snapshot.version != ""
        say: 2. The program `${old_product}`, best in version ${snapshot.version}, and never in an older one.
      - else: >-
          2. The same product, best in the version of that time, and never in an older one. The snapshot does not say
          which that was.
      - >-
        3. Every external plugin, in the version of that time, for `plugin_directory`. A snapshot holds no plugin files,
        and a node that lacks one may never become active.
      - >-
        4. The directories and sockets of the audit devices, at their old paths and writable. A node that can write to
        none serves nothing.
      - 5. The nodes' configuration and TLS certificates, for the addresses that sealwatch and the clients know.
  - id: loss
    title: What will be lost
    say:
      - when: snapshot.time != ""
        say: >-
          *Everything since ${then} is lost.* That was ${formatDuration(age(snapshot.time))} ago.
      - else: "*Everything since the snapshot is lost.* It does not say when it was taken."
      - when: snapshot.served_index > snapshot.index
        say: >
          sealwatch last saw the cluster serve at ${snapshot.served_time}, at raft index ${snapshot.served_index}. So
          at least ${count(snapshot.served_index - snapshot.index, "raft entry is", "raft entries are")} gone.
      - elseWhen: snapshot.served_index > 0
        say: >
          sealwatch last saw the cluster serve at ${snapshot.served_time}, and the snapshot holds all that was written
          until then. How much came later is unknown.
      - else: >
          How much was written since then is unknown: sealwatch did not see the cluster serve. Prometheus may still
          have the last value of `sealwatch_backup_writes_at_risk`.
      - "- Secrets, policies and tokens are as they were then. Newer ones do not exist."
      - "- Credentials issued since then stay valid in databases and clouds, and nothing will revoke them."
      - "- Tokens that were revoked since then work again."
      - "- The restore revokes the leases that have expired since then, also in databases and clouds."
      - when: snapshot.unread.size() > 0
        say: "- *A newer snapshot may exist* among what could not be read (see above). If you can repair that, abort."
  - id: accept
    title: Is that loss accepted?
    ask: >-
      The owner of the cluster decides. Have a second person read what will be lost, then type: everything since the
      snapshot is lost
    answer: { type: string, pattern: "everything since the snapshot is lost" }
  - id: not_accepted
    title: The loss was not accepted
    when: "!has(steps.accept)"
    say: The question was skipped, so nothing was changed. To rebuild, start this runbook again and type the answer.
    finish: stopped
  - id: fetch
    title: Fetch the snapshot
    manual:
      - 1. Run the first command where sealwatch's configuration is. It verifies the snapshot again on its way.
      - 2. Copy `${file}` to the machine from which you will restore it. Keep it as secret as the cluster's disks.
      - 3. Confirm when the second command there prints sha256:${snapshot.sha256}.
    commands:
      - >-
        sealwatch snapshot fetch --cluster=${inputs.cluster} --from=${snapshot.destination} --snapshot=${snapshot.key}
        ${file}
      - sha256sum ${file}
  - id: quiet
    title: Stop the empty nodes
    when: nodes.uninitialized > 0
    remedy: { kind: stop, node: "${nodes.uninitialized_nodes}" }
    manual: >-
      Stop the server on ${nodes.uninitialized_nodes}. On Kubernetes, scale the StatefulSet to 0. An empty node that
      runs would join the throw-away cluster.
    commands:
      - ${stopCommand(nodes.uninitialized_nodes)}
    watch:
      check: vault.cluster-nodes
      until: result.reachable == 0
      every: 2s
      progress: ${count(result.reachable, "node still answers", "nodes still answer")}
  - id: first
    title: Start one empty node
    remedy: { kind: wipe, node: "${inputs.node}", outage: true, irreversible: false }
    manual:
      - "On *${inputs.node}*, and on no other node:"
      - 1. If anything is left in its raft directory, move that aside. *Do not delete it.*
      - 2. Give it an empty directory, the program, the plugins, the audit paths and the old configuration.
      - 3. Keep applications away from it, until this runbook says that they may come back.
      - 4. Start it.
    commands:
      - ${startCommand(inputs.node)}
    watch:
      check: vault.restore-target
      with:
        node: ${inputs.node}
        product: ${old_product}
        version: ${snapshot.version}
        seal: ${snapshot.seal}
      until: result.state != "silent" && (result.state != "empty" || result.unfit == "")
      every: 2s
      progress:
        - when: result.state == "silent"
          say: it does not answer
        - elseWhen: result.state != "empty"
          say: it has data
        - elseWhen: result.unfit != ""
          say: "${result.unfit}: correct that, and restart it"
        - else: it is empty
  - id: alone
    title: Is it empty, and alone?
    check: vault.cluster-nodes
    expect: result.reachable == 1 && inputs.node in result.uninitialized_nodes
    shows:
      yes: Only `${inputs.node}` answers, and it is empty.
      no: ${count(result.reachable, "node answers", "nodes answer")}, ${result.uninitialized} of them empty.
    otherwise:
      finish: stopped
      say:
        - when: not_empty.size() > 0
          say: >-
            *Initialise nothing.* There is data on ${not_empty}. If an old node has come back, it loses less than the
            snapshot: start the runbook no-leader. Otherwise stop that node and move its data aside.
        - else: "`${inputs.node}` must run, and no other node."
        - To rebuild, start this runbook again.
  - id: seal
    title: Read its seal
    check: vault.seal-status
    with: { node: "${inputs.node}" }
    shows: Seal `${result.type}`, at `${result.address}`.
  - id: throw_away
    title: Initialise it as a throw-away cluster
    remedy: { kind: unseal, node: "${inputs.node}", outage: true }
    manual:
      - Only a running cluster takes a snapshot, so make one that lives for a few minutes.
      - when: unseals_itself
        say: Initialise *${inputs.node}*. It unseals itself.
      - else: Initialise *${inputs.node}*, and unseal it with the one throw-away key share that `init` prints.
      - |
        Keep what `init` prints in your terminal, and never paste it here. After the restore it opens nothing.
      - Until then, `sealwatch status` may call this node foreign. That is right, so do not change `clusterId` for it.
    commands:
      - when: unseals_itself
        run: ${program} operator init -address=${address} -recovery-shares=1 -recovery-threshold=1
      - else: ${program} operator init -address=${address} -key-shares=1 -key-threshold=1
      - when: "!unseals_itself"
        run: ${program} operator unseal -address=${address}
    watch:
      check: vault.restore-target
      with: { node: "${inputs.node}" }
      until: result.state == "active" && result.cluster_id != ""
      every: 2s
      progress:
        - when: result.state == "active"
          say: it leads the throw-away cluster
        - else: it is ${result.state}
  - id: restore
    title: Restore the snapshot
    manual:
      - 1. Log in with the throw-away root token. `login` asks for it, and does not show what you type.
      - 2. Restore `${file}`. You need `-force`, because the snapshot has other keys.
      - "The command returns before the restore is done, so *do not restart the node* before this step has ended."
      - when: unseals_itself
        say: The node then serves the old data.
      - else: The node then seals itself, because the data has the old keys.
      - If a large upload breaks off, raise `max_request_duration` of the listener, and try again.
    commands:
      - unset VAULT_TOKEN BAO_TOKEN
      - ${program} login -no-print -address=${address}
      - VAULT_CLIENT_TIMEOUT=1h ${program} operator raft snapshot restore -force -address=${address} ${file}
    watch:
      check: vault.restore-target
      with: { node: "${inputs.node}" }
      until: result.state == "sealed" || is_restored
      every: 1s
      progress:
        - when: result.state == "sealed"
          say: it sealed itself
        - elseWhen: is_restored
          say: it has the snapshot's data
        - elseWhen: result.cluster_id != ""
          say: it is still the throw-away cluster
        - else: it is ${result.state}
  - id: halt
    title: Stop it once
    remedy: { kind: stop, node: "${inputs.node}", outage: true }
    manual:
      - Stop the server on *${inputs.node}*, and leave its data as it is. On Kubernetes, delete the pod.
      - when: unseals_itself
        say: It looks well, but it still uses the throw-away cluster's raft certificate, so joining it may fail.
      - else: It still asks for one key share, as the throw-away cluster did, and calls the right ones invalid.
      - If it was restarted too fast for sealwatch to see, skip this step.
    commands:
      - ${stopCommand(inputs.node)}
    watch:
      check: vault.restore-target
      with: { node: "${inputs.node}" }
      until: result.state == "silent"
      every: 1s
      progress: it is ${result.state}
  - id: reopen
    title: Start it, and open it with the old keys
    remedy: { kind: unseal, node: "${inputs.node}", outage: true }
    manual:
      - 1. Start *${inputs.node}*.
      - when: unseals_itself
        say: >-
          2. It unseals itself. If it stays sealed, its `seal` block does not name the key of the snapshot, or it may
          not use that key. Its log says which. Correct that, and restart it.
      - else: >-
          2. Have the holders of the *original* key shares each run the second command, and type their share into its
          prompt only. The throw-away share opens nothing now. If it was entered, the node says `invalid key` at the
          last share and forgets them all: enter the original ones again.
      - >-
        If it is unsealed and does not lead, look in its log for a missing plugin, or an audit device that it cannot
        open.
    commands:
      - ${startCommand(inputs.node)}
      - when: "!unseals_itself"
        run: ${program} operator unseal -address=${address}
    watch:
      check: vault.restore-target
      with: { node: "${inputs.node}" }
      until: result.state == "active" && is_restored
      every: 2s
      progress:
        - when: result.cluster_id != "" && !is_restored
          say: "it is the throw-away cluster again: the restore did not happen, so read its log and restore once more"
        - elseWhen: result.state == "active"
          say: it leads
        - elseWhen: result.state == "unsealed"
          say: it is unsealed, and does not lead yet
        - elseWhen: result.state != "sealed" || unseals_itself
          say: it is ${result.state}
        - elseWhen: result.threshold == 1 && snapshot.threshold > 1
          say: "it still asks for the throw-away share: restart it"
        - else: ${result.progress} of ${count(result.threshold, "key share")} entered
  - id: same
    title: Is it the old cluster?
    check: vault.restore-target
    with: { node: "${inputs.node}" }
    expect: is_restored && result.index >= snapshot.index && (old_id == "" || result.cluster_id == old_id)
    shows:
      yes:
        - when: old_id != ""
          say: It has the id from before, ${old_id}.
        - else: Its id is ${result.cluster_id}. sealwatch cannot tell whether that is the id from before.
        - Its raft index is ${result.index}, and the snapshot ends at ${snapshot.index}.
        - when: known_id == ""
          say: "Set `clusterId: ${result.cluster_id}` in sealwatch's configuration now, and reload sealwatch."
      no:
        - when: result.cluster_id == ""
          say: It is ${result.state}, and does not say which cluster it is.
        - else: It has the id ${result.cluster_id} and the raft index ${result.index}.
    otherwise:
      finish: stopped
      say:
        - when: result.cluster_id == ""
          say: >-
            It is not known whether the restore worked. Keep applications away until `${inputs.node}` is unsealed, and
            you have checked its cluster id and its data. Then let the other nodes join it empty.
        - else: >-
            *This is not the cluster that `${snapshot.key}` should bring back.* Either no snapshot was restored, or an
            older one, or one of another cluster. Keep applications away. Stop `${inputs.node}`, move its data aside,
            and start this runbook again.
  # The first step that sends a token. Vault answers this request only after an audit device has logged it.
  - id: audit
    title: Can it write its audit log?
    wait: vault.audit-devices
    until: result.count >= 0
    every: 2s
    timeout: 20s
    onFailure: continue
    progress:
      - when: result.count > 0
        say: It answers, so at least one of its ${count(result.count, "audit device")} can be written.
      - else: It has no audit device.
  - id: data
    title: Does the data look right?
    manual:
      - when: "!has(steps.audit)"
        say: >
          *sealwatch could not read with its token.* "permission denied": the token is newer than the snapshot or has
          expired, so give sealwatch a new one. "internal error" or no answer: no audit device can be written, so
          repair their paths first.
      - "Log in to *${inputs.node}* as you did before ${then}. The throw-away root token is void."
      - 1. Check that the audit devices, mounts and auth methods are the ones you know.
      - 2. Read a secret whose value you know.
      - >-
        3. Revoke again what was revoked since then, above all after a leak: *those tokens and secret ids work again*.
        Remove again the users and rights that were removed. The audit log lists both.
      - Confirm if all is right. Otherwise abort.
    commands:
      - ${program} audit list -address=${address}
      - ${program} secrets list -address=${address}
      - ${program} auth list -address=${address}
  - id: join
    title: Let the other nodes join
    remedy: { kind: unseal, outage: true }
    manual:
      - "Take the other nodes one after the other:"
      - 1. Prepare it like the first, with an *empty* directory. Never start it on old data, and never run `init`.
      - 2. Start it. It joins through `retry_join`. Without that, run `${program} operator raft join ${address}` on it.
      - when: unseals_itself
        say: 3. It unseals itself.
      - else: 3. Unseal it with the original key shares, at its own address.
      - >-
        If it stays sealed and the log of `${inputs.node}` says `tls: unrecognized name`, that node was not restarted
        after the restore. Restart it now.
    commands:
      - ${startCommand("")}
      - when: "!unseals_itself"
        run: ${program} operator unseal -address=NODE_ADDRESS
    watch:
      check: vault.cluster-nodes
      until: result.unsealed >= all_nodes
      every: 2s
      progress:
        - ${result.unsealed} of ${count(all_nodes, "node")} unsealed.
        - when: result.sealed > 0
          say: "Still sealed: ${result.sealed_nodes}."
        - when: result.unknown > 0
          say: "Not of this cluster, as `sealwatch status` explains: ${result.unknown_nodes}."
  - id: voters
    title: Is every node a healthy voter?
    wait: vault.raft-peers
    until: result.healthy_voters >= all_nodes
    every: 2s
    timeout: 2m
    onFailure: continue
    progress: ${count(result.healthy_voters, "healthy voter")} of ${count(all_nodes, "node")}.
  - id: backup
    title: Take a new snapshot
    do: vault.snapshot-save
    with: { name: "rebuilt-${today}-${steps.same.index}.snap" }
    shows: Saved `${result.name}`, up to raft index ${result.index}.
  - id: repair
    title: What is gone, and what to do about it
    say:
      - "The cluster is as it was at ${then}. Save the old audit logs: they are the only record of what came after."
      - >-
        1. *Tokens issued since then are void.* Let the applications come back, and make them log in again.
      - >-
        2. *Credentials issued since then have no lease*, so nothing will revoke them. Remove them by hand in the
        databases and clouds. Certificates issued since then stay valid, and the cluster does not list them.
      - when: snapshot.leases > 0
        say: >-
          3. *The snapshot brought back ${count(snapshot.leases, "lease")}.* Those that have expired are being revoked
          now. Those that were revoked since then point at nothing, and their revocation may fail. Remove each one
          that becomes irrevocable with `${program} lease revoke -force -prefix LEASE_ID`.
      - elseWhen: snapshot.leases == 0
        say: 3. The snapshot held no leases, so none came back.
      - else: >-
          3. *The leases of that time are back.* Those that were revoked since then point at nothing, and their
          revocation may fail. Remove each one that becomes irrevocable with
          `${program} lease revoke -force -prefix LEASE_ID`.
      - >-
        4. *What was revoked since then is valid again*: tokens, secret ids, and certificates, which are missing from
        the CRL. Revoke them again, if you have not yet.
      - >-
        5. *Secrets are the old ones.* Write again what was changed. A password that the cluster has rotated since then
        no longer fits its database: reset it there. Data that was encrypted with a newer transit key or key version
        cannot be decrypted.
      - 6. Check that the backup job can still log in. Delete `${file}`, and keep what is left of the old disks.
  - id: unfinished
    title: The rebuild is not finished
    when: "!has(steps.voters) || !has(steps.backup)"
    say:
      - "`${inputs.node}` has the snapshot's data, but work is left."
      - when: "!has(steps.voters)"
        say: >-
          Not every node is known to be a healthy voter. Let the others join, and look with
          `${program} operator raft autopilot state`.
      - when: "!has(steps.backup)"
        say: No new snapshot was taken. Take one with `sealwatch snapshot save`.
    finish: stopped
  - id: done
    title: The cluster is back
    say: >-
      `${inputs.cluster}` serves again with ${count(steps.voters.healthy_voters, "healthy voter")}, and has a new
      snapshot. Work through the list above today.
onCancel:
  steps:
    - id: left
      title: What was left
      say:
        - "The snapshots are as they were: a rebuild only reads them."
        - when: has(steps.same)
          say: >-
            `${inputs.node}` has the snapshot's data. If that is the data you want, do not begin again: let the other
            nodes join it empty, and take a new snapshot.
        - elseWhen: has(steps.seal)
          say: >-
            `${inputs.node}` may be a throw-away cluster, or half restored. Keep applications away from it. To begin
            again, stop it and move its data aside.
        - else: No node was initialised.
