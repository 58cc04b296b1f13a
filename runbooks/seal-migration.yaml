# yaml-language-server: $schema=../docs/runbook.schema.json
id: seal-migration
aliases: [migrate seal, change seal, switch to auto-unseal]
title: Migrate the seal, from Shamir to auto-unseal or back
meaning: >-
  You prepare the standbys one at a time, and the first that becomes active migrates the seal. The data and the shares
  stay. This runbook does not migrate from one KMS to another.
impact: >-
  Each restart lowers the failure tolerance, and takes a single node down. Requests fail for some seconds at two leader
  changes. Older snapshots still need the old seal.
verify: Every node's `status` shows the new seal and no migration, after a restart with its final configuration.
escalate: >-
  If a node does not come back or the migration does not finish, wake the cluster's owner. Do not stop a second node. Do
  not delete data or the KMS key.
departs: >-
  Some guides stop all nodes or delete the data: neither is needed. This runbook restarts every node once more than the
  documentation does, so that a wrong configuration shows while the key holders are still there.
rollback: >-
  Until a prepared node has been active, the storage is unchanged: the prepared standbys can go back, one at a time, with
  the old configuration, a restart and an unseal without `-migrate`. After that, finish this runbook and run it in the
  other direction, with the KMS and the key holders. If the KMS key is lost, recovery keys cannot unseal: only a snapshot
  from the Shamir seal is left, with its shares, and all later writes are lost.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
lock: exclusive
explicit: true
foldChecks: true
inCharge: { procedure: rolling, fromPhase: Prepare, explains: [hanging-takeover, failing-takeovers, rejected-shares] }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  to: { type: enum, options: [auto-unseal, shamir], description: The seal to migrate to. }
steps:
  - use: seal-migration.check
  - use: seal-migration.prepare
    phase: Prepare
    when: "!began_migrated"
  - use: seal-migration.migrate
    summary: >-
      Make the active node step down. A prepared standby takes over and migrates the seal, which is the point of no
      return.
    byHand: ["${program} operator step-down"]
  - id: shares
    phase: Restart
    title: The seal is migrated
    summary: Restart each node with its final configuration, one at a time. With a Shamir seal, unseal it.
    needs: ended
    say:
      - when: to_shamir
        warning: "*The recovery keys are unseal keys now*: every restart needs ${holders}. Do not delete the KMS key: older snapshots need it."
      - else: >-
          *The key shares are recovery keys now*, and cannot unseal. Keep them for root tokens and seal migrations. Older
          snapshots need them, even after a rekey.
        warning: true
  - use: seal-migration.restart
  - id: whole
    phase: Verify
    title: Wait until every node is back
    summary: Verify that every node has the new seal, and take a snapshot with it.
    wait: vault.seal-migration
    with: &target { to: "${inputs.to}" }
    every: 1s
    until: result.settled
    timeout: 5m
    onFailure: continue
  - id: proof
    title: Does every node have the new seal?
    check: vault.seal-migration
    with: *target
    expect: has(steps.ended) && result.settled && result.types.size() == 1 && result.new_names == result.restart_names
    otherwise:
      finish: stopped
      say:
        - Not every node is proven to have the new seal, and no new snapshot was taken.
        - { say: "Bring every node back, then start this runbook again: it resumes here.", offer: self }
  - id: after
    title: Take a snapshot with the new seal
    when: "!saves_by_hand"
    do: vault.snapshot-save
    with: { name: "new-seal-${time}.snap" }
  - id: done
    title: Follow up
    say:
      - { unless: after, warning: "*No snapshot with the new seal was taken: take one now.*" }
      - when: to_shamir
        warning: >-
          Do not delete the KMS key while you keep older snapshots. Check that no node has a `seal` stanza left, and remove
          `restoreDrill.sealFile` from sealwatch's configuration.
      - else: In sealwatch's configuration, add the key to `kmsKeys`, and give a `restoreDrill` its `sealFile`.
      - Resume what you paused.
goal:
  - check: vault.seal-migration
    with: *target
    expect: has_ended && result.settled && result.types.size() == 1
    shows:
      yes: Every node has the seal ${result.types}.
      no: [{ when: result.settled, say: "${result.says}." }, { else: "${result.waits_for}." }]
onCancel:
  steps:
    - { id: left, title: Read every node's seal, check: vault.seal-migration, with: *target }
    - id: undo
      title: What is left
      say:
        - { unless: left, warning: Do not restart a node before you have read every node's `status`. }
        - elseWhen: steps.left.migrated
          warning: The storage has the new seal. Do not start a node with the old configuration.
        - elseWhen: steps.left.waiting_names.size() + steps.left.prepared_names.size() > 0
          warning: >-
            *The migration is half done* on ${steps.left.waiting_names + steps.left.prepared_names}. Do not leave it so: a
            prepared node that takes over migrates the seal. The way back is under Rollback on this runbook's page.
        - else: No node is known to run with the new configuration. Revert any file that you changed.
        - { say: "To finish the migration, start this runbook again.", offer: self }
names:
  saves_by_hand: has(steps.own_snapshot) && steps.own_snapshot.answer
  to_shamir: inputs.to == "shamir"
  began_migrated: steps.ready.migrated
  time: formatDate(steps.start.at_seconds, "YYYY-MM-DD-HHmmss")
  holders: count(steps.ready.threshold, "key holder")
  can_spare_a_node: result.settled && (result.margin >= 1 || result.single)
  another_is_lost: result.lost_names.size() > 0
  has_ended: result.migrated && result.leader != "" && result.prepared_names.size() == 0
  has_started: result.stage in ["new", "waiting"] || (to_shamir && result.stage == "sealed-new")
