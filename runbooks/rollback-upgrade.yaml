# yaml-language-server: $schema=../docs/runbook.schema.json
id: rollback-upgrade
aliases: [rollback, roll back, downgrade, undo upgrade, revert upgrade, upgrade failed]
title: Roll back an upgrade
meaning: >-
  You want the old version back. There is no downgrade, because it may not read what the new one wrote. While the old
  version is active, you rebuild each upgraded standby. After that, you restore the snapshot from before the upgrade.
impact: >-
  Rebuilding standbys loses nothing. A restore is a full outage, and *everything since the snapshot is lost*: secrets,
  tokens, leases, policies.
verify: Every node runs the old version, is unsealed and is a healthy voter. The cluster ID is the same as before.
escalate: >-
  The cluster's owner decides on a restore, not the person on call. Page the holders of the key shares from the time of
  the snapshot: newer shares do not unseal it.
departs: >-
  The usual advice is to start the old binary on the data as it is, which it may misread. Here it only starts empty, and
  the only copy of any data is moved aside, not deleted. The restored node is also restarted. Until then, OpenBao can keep
  the temporary cluster's threshold and refuse the right key shares, and with auto-unseal no node can join.
rollback: >-
  With all nodes down, the data that you moved aside and the new binary can be put back. That loses every write since
  the restore, and is impossible once that data is deleted. On Kubernetes a standby's volume is deleted instead, because
  the other nodes have its data: to go forward again, use the runbook upgrade.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 365d
explicit: true
foldChecks: true
inCharge: { procedure: rollback }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  version:
    type: string
    pattern: '\d{1,4}\.\d{1,4}\.\d{1,4}(-[0-9A-Za-z.]{1,20})?(\+[0-9A-Za-z.]{1,30})?'
    description: The old version, which ran when the snapshot was taken, like 1.20.4 for Vault or 2.6.2 for OpenBao.
  snapshot:
    type: string
    pattern: '[A-Za-z0-9][A-Za-z0-9_.-]{0,90}\.snap'
    description: File name of the snapshot that was taken before the upgrade.
  node:
    type: node
    description: The node to restore the snapshot into, if it comes to that. The others join it.
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Check which version each node runs. If an operator owns the StatefulSet, stop the operator.
    byHand: ['${statusCommand("")}']
    include: first-look
  - id: opposite
    title: Is an upgrade open?
    when: "!dry_run"
    check: run.latest
    with: { runbook: upgrade, state: open }
    expect: "!result.found"
    otherwise:
      finish: stopped
      say: >-
        ${result.started_by} has started an upgrade that is still open, and would undo the rollback. Nothing was changed.
        Abort that run first: `sealwatch abort ${result.run_id} --reason 'rolling back'`. Then start this runbook again.
      offer: self
  - id: versions
    title: Is a node newer than ${inputs.version}?
    check: vault.versions
    with: &target { target: "${inputs.version}" }
    expect: result.target_older || result.unknown_names.size() > 0 || (leads_on && nodes.unsealed < nodes.expected)
    otherwise: { finish: resolved, say: There is nothing to roll back. }
  # Only a warning: the upgrade itself may be the cause of the problem.
  - id: risky
    title: The KMS is unavailable
    when: has(steps.look.problems) && steps.look.problems.is.key_service_away == "there"
    say: "*A rollback restarts nodes, and they cannot unseal without the KMS.* Unless the upgrade caused this, fix it first."
    offer: kms-unavailable
    warning: true
  - { id: kubernetes, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - { use: stop-operator, when: is_owned, with: { operator: "${steps.kubernetes.operator}" } }
  - id: operator_runs
    title: The operator must be stopped
    when: is_owned && !has(steps.stop_operator)
    say: Nothing was changed. A running operator would undo the rollback, or start the old version on newer data.
    offer: self
    finish: stopped
  - id: operator_stopped
    title: If this run ends early
    when: is_owned
    say: &still_stopped >-
      Do not resume ${steps.kubernetes.operator} until no node is newer and `${steps.kubernetes.owner}` names
      ${inputs.version}. Then: `${operatorCommand("resume")}`
  - use: rollback-upgrade.standbys
    summary: >-
      While the old version is active: rebuild each upgraded standby, one at a time. Move its data aside, start it with
      the old version, and unseal it. That loses nothing, and ends the rollback.
    byHand:
      - { only: hosts, run: '${rejoinCommand("", inputs.version)}' }
      - { only: shamir, run: '${unsealCommand("")}' }
  - use: rollback-upgrade.decide
    summary: >-
      Otherwise: verify the snapshot from before the upgrade. The cluster's owner must accept that every write since is
      lost.
    byHand: ["sealwatch snapshot inspect ${inputs.snapshot}"]
  - use: rollback-upgrade.empty
    summary: Stop every node. Move its raft data aside, and install the old version. Do not delete that data.
  - use: rollback-upgrade.restore
    summary: >-
      Start one node empty, and initialize it as a temporary cluster. Restore the snapshot into it, and stop it once.
  - use: rollback-upgrade.reopen
  - id: proof
    phase: Verify
    title: Is every node healthy, with ${inputs.version}?
    summary: Verify that every node is healthy with the old version. Resume the operator or the self-healing.
    check: vault.upgrade-order
    with: *target
    expect: result.settled && old_nodes.size() == nodes.expected
    otherwise:
      finish: stopped
      say:
        - "The rollback is not finished: ${old_nodes.size()} of ${nodes.expected} nodes run ${inputs.version}."
        - { when: "!result.settled", say: "Not ready: ${result.waits_for}." }
        - when: result.newer_names.size() > 0
          say: "Do not let ${result.newer_names} become active with a newer version: start this runbook again now."
          offer: self
        - A missing node can only join with ${inputs.version} and an empty data directory.
        - needs: stop_healing
          say: Self-healing is still stopped. Resume it when every node is back and its source has the running image.
  - id: hand_back_restored
    title: Hand the cluster back to the operator
    when: is_owned
    manual:
      - Set ${inputs.version} in `${steps.kubernetes.owner}`, and at its source, or the operator upgrades again. Then resume it.
      - It may restart the pods. If it has recorded the newer version, it may refuse the change; its status says so.
    textFirst: true
    commands: ['${ownerVersionCommand(inputs.version)} && ${operatorCommand("resume")}']
  - id: restore_healing
    title: Start self-healing again
    needs: stop_healing
    do: kubernetes.restore-self-healing
  - id: done
    title: Next steps
    say:
      - "1. Have clients log in again: tokens created since the snapshot are void."
      - 2. Find the credentials issued since then in the audit log, and revoke them in the databases and clouds.
      - 3. Repeat the lost writes, and take a new snapshot.
      - "4. Keep the data that you moved aside until you no longer need it, and protect it: it holds every secret."
      - &healing_is_off
        needs: stop_healing
        unless: restore_healing
        say: Self-healing is still stopped. Resume it when every node is back and its source has the running image.
goal:
  - check: vault.versions
    with: *target
    expect: "!result.target_older && result.unknown_names.size() == 0"
    shows:
      yes: No node is newer than ${inputs.version}.
      no:
        - when: result.target_older
          say: a node still runs ${result.newest}.
        - else: no version is reported by ${result.unknown_names}.
    unverified:
      - when: is_owned && !is_handed_back
        say: *still_stopped
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: ${inputs.cluster} has no leader.
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows: { yes: All nodes are unsealed., no: "only ${result.unsealed} of ${result.expected} nodes are unsealed." }
  - check: vault.identity
    needs: loss
    expect: result.agrees
    shows: { yes: The cluster ID is unchanged., no: "the nodes do not report the cluster ID ${result.cluster_id}." }
onCancel:
  steps:
    - { id: left, title: "Which versions run now?", check: vault.versions, with: *target }
    - id: undo
      title: State of the rollback
      say:
        - warning: >-
            Any data that you moved aside is intact. Put back with the new binary while all nodes are down, it undoes the
            rollback, and loses only the writes since a restore. Do not mix restored and earlier data in one cluster.
        - *healing_is_off
        - { when: has(steps.stop_operator) && !is_handed_back, say: *still_stopped }
names:
  verify: verifyCommand("", inputs.version)
  # `&&` cannot guard several stop commands, nor one that runs on another host.
  guards_stop: 'verifyCommand("", inputs.version) != "" && ![";", "|", "\n", "NODE"].exists(s, stopCommand("").contains(s))'
  nodes: steps.look.nodes
  on_raft: nodes.storage in ["raft", ""]
  # The target of vault.upgrade-order is the old version here, so "done" means "old".
  old_node_leads: result.leader_done
  old_nodes: result.done_names
  left: steps.restore_needed
  leads_on: attended && !dry_run
  on_kubernetes: steps.kubernetes.configured
  reads: steps.kubernetes.reads
  acts: steps.kubernetes.acts
  space: steps.kubernetes.namespace
  stateful_set: steps.kubernetes.stateful_set
  is_owned: steps.?kubernetes.?owner.orValue("") != ""
  is_handed_back: has(steps.hand_back) || has(steps.hand_back_restored)
  lacks_old_image: has(steps.set) && (steps.set.version != inputs.version || steps.set.rolling)
  all_emptied: has(steps.emptied) && steps.emptied.answer
  all_stopped: has(steps.scale_down) || has(steps.stop_all)
  moved_aside: all_emptied || (!acts && has(steps.aside))
  # Of the node that the snapshot is restored into:
  first_pod: stateful_set + "-0"
  address: steps.empty.address
  unseals_itself: steps.empty.auto_unseal
