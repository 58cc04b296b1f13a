# yaml-language-server: $schema=../docs/runbook.schema.json
id: upgrade
aliases: [update, rolling upgrade, version upgrade, new version, bump version, patch]
title: Upgrade
meaning: You install a newer version while the cluster is up, one standby at a time and the active node last.
impact: >-
  Failure tolerance is one lower while a node is down, and requests fail for seconds when the leader changes. Once the
  new version has been active, a rollback needs the snapshot that this runbook takes.
verify: Every node runs the new version, and is unsealed and healthy. There is a leader, and every mount has loaded.
byHand:
  - say: Read the upgrade notes. Back up the storage, and check that every node is healthy.
  - say: "One standby at a time: install, restart, unseal, and wait until it is healthy."
    remedy: [restart, unseal]
  - say: Do the active node last, with SIGTERM. From then on, a rollback needs the backup.
    remedy: restart
escalate: >-
  If an upgraded node does not become healthy, page the cluster's owner. Do not stop a second node. While the old
  version is active, the runbook rollback-upgrade loses no data.
departs: >-
  The usual advice is to make the leader step down. But an old node may win that election, and a failover from a newer
  version to an older one is not supported. Here the leader is stopped last, so only upgraded nodes can win. And the new
  `version` is not enough: a node must be unsealed, healthy, caught up and stable before the next one's turn.
rollback: >-
  There is no downgrade. While the old version is active, the runbook rollback-upgrade rebuilds the upgraded standbys.
  After that it restores the snapshot, and every write since is lost.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
lock: exclusive
explicit: true
foldChecks: true
inCharge: { procedure: upgrade, fromPhase: Upgrade }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  version:
    type: string
    pattern: '\d{1,4}\.\d{1,4}\.\d{1,4}(-[0-9A-Za-z.]{1,20})?(\+[0-9A-Za-z.]{1,30})?'
    description: The version to install, like 1.21.4 or 1.21.4+ent for Vault, or 2.7.2 for OpenBao.
  snapshot:
    type: string
    pattern: '([A-Za-z0-9][A-Za-z0-9_.-]{0,90}\.snap)?'
    default: ""
    description: A new file name for the snapshot that is taken first, ending in .snap. By default it is named after the time.
  stable:
    type: duration
    default: 30s
    min: 1s
    max: 3m
    description: How long a node must stay healthy before you touch the next one.
steps:
  - id: preparation
    phase: Prepare
    summary: >-
      Check that the cluster is healthy, and that it can go to this version. Read the upgrade notes of every release on
      the way, and rehearse on a restored copy.
    byHand: ["${program} operator raft autopilot state"]
    onFault:
      include: recover-cluster
      id: first_recovery
      first: true
      when: attended
      watch: false
      say: &paused
        - { when: is_down, say: "*${inputs.cluster} is down.* Do not stop another node." }
        - else: ${result.summary}
        - The upgrade to ${inputs.version} continues when every node is healthy.
    steps:
      - use: upgrade.begin
      - id: checklist
        # A rollout takes one pod down after the other, so pausing it comes before their recovery.
        stop: { when: "rolls_by_itself ? is_down : needs_recovery" }
        steps: [{ use: upgrade-prepare, with: { version: "${inputs.version}", snapshot: true } }]
  - point: before-upgrade
  - id: saving
    phase: Back up
    summary: Take a snapshot, and verify it. Without raft, back up the storage with its own tool.
    byHand: ["${program} operator raft snapshot save FILE.snap", sealwatch snapshot inspect FILE.snap]
    onFault:
      include: recover-cluster
      id: backup_recovery
      watch: needs_recovery
      when: saving_interrupted
      say: *paused
    steps: [{ use: upgrade.backup }]
  # A second pass finds a node that came back with the old version.
  - id: pass
    repeat:
      until: "!planning_interrupted && !has(steps.last_recovery) && (is_proven || !has_advanced)"
      max: 20
      remember: { image: 'image_is_set ? "set" : ""' }
    onFault: { include: recover-cluster, id: last_recovery, when: attended, watch: false, say: *paused }
    steps:
      - use: upgrade.image
        summary: >-
          On Kubernetes: give the StatefulSet the new image, together with the update strategy `OnDelete`. If an operator
          owns it, set the version in the operator's resource instead, and watch it replace the pods.
        byHand:
          - >-
            helm upgrade RELEASE CHART -n NAMESPACE --version CHART_VERSION --reuse-values --set
            server.updateStrategyType=OnDelete --set server.image.tag=${inputs.version}
      - id: rolling
        title: Upgrade one node at a time
        summary: "For each node, the active node last:"
        when: "!is_owned && !planning_interrupted"
        forEach: steps.plan.remaining_names
        as: turn
        steps:
          - use: upgrade.turn
          - { point: after-node, when: has_turn }
      - use: upgrade.verify
        phase: Verify
        summary: >-
          Verify that every node runs the new version and is healthy, and that every mount has loaded. On Kubernetes,
          restore the update strategy.
        byHand: ['${statusCommand("")}']
        when: "!planning_interrupted"
  - id: not_finished
    title: The upgrade is not finished
    when: has(steps.proof) && !is_proven
    say:
      - The upgrade is not finished.
      - { when: steps.proof.remaining_names.size() > 0, say: "Not upgraded: ${steps.proof.remaining_names}." }
      - { when: "!steps.proof.settled", say: "Not ready: ${steps.proof.waits_for}." }
      - { say: "Do not leave the versions mixed: fix that, and start this runbook again.", offer: self }
      - { when: is_owned, say: "To go back, use the runbook rollback-upgrade.", offer: rollback-upgrade }
    finish: stopped
  - point: after-upgrade
  - id: done
    title: Next steps
    say:
      - Read and write a secret as a client. Check the audit log, the error rate and `sys/version-history`.
      - when: has_snapshot
        say: Keep `${snapshot_name}` for a rollback.
      - when: has(steps.rollout) && steps.rollout.paused && !has(steps.resume)
        say: The StatefulSet keeps the update strategy `OnDelete`.
      - warning: Do not start the old version on this data.
goal:
  - check: vault.versions
    with: &target { target: "${inputs.version}" }
    expect: result.target_names.size() >= nodes.expected
    shows:
      yes: Every node runs ${inputs.version}.
      no:
        - say: only ${result.target_names.size()} of ${nodes.expected} nodes report ${inputs.version}.
          offer: self
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows:
      yes: All are unsealed.
      no:
        - when: result.sealed > 0
          say: "still sealed: ${result.sealed_nodes}."
        - else: only ${result.unsealed} of ${result.expected} nodes are unsealed.
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: ${inputs.cluster} has no leader.
  - check: vault.mounts
    unless: mounts
    expect: result.failed.size() == 0
    shows: { yes: "${result.summary}", no: "${result.summary}" }
onCancel:
  steps:
    - { id: left, title: "Which versions run now?", check: vault.versions, with: *target }
    - id: undo
      title: State of the upgrade
      say:
        - when: has(steps.left) && steps.left.skew
          warning: >-
            *Versions are mixed.* Do not restart the active node. Start this runbook again to finish, or use the runbook
            rollback-upgrade.
          offer: [self, rollback-upgrade]
        - elseWhen: has(steps.left) && steps.left.unknown_names.size() == 0
          say: All nodes run the same version.
        - else: Versions may be mixed. Do not restart the active node. The runbook recover-cluster says which version to start.
          warning: true
        - { when: is_owned, warning: Aborting this run does not stop a rollout by the operator. }
        - when: image_is_set
          say: "The StatefulSet has the new image: any pod that is recreated is upgraded."
        - when: has(steps.pause) || steps.?set.?paused.orValue(false)
          say: The update strategy stays `OnDelete` until a run finishes the upgrade.
names:
  nodes: steps.look.nodes
  on_raft: nodes.storage in ["raft", ""]
  snapshot_name: >-
    inputs.snapshot != "" ? inputs.snapshot
    : "before-upgrade-" + formatDate(steps.ready.at_seconds, "YYYY-MM-DD-HHmmss") + ".snap"
  has_snapshot: has(steps.snapshot) || has(steps.saved_by_hand)
  k8s: steps.kubernetes
  is_owned: steps.?kubernetes.?owner.orValue("") != ""
  image_is_set: has(steps.image) || has(steps.owner_version) || steps.?pass.?image.orValue("") == "set" || steps.?set.?version.orValue("") == inputs.version
  rolls_by_itself: has(steps.rollout_before) && steps.rollout_before.rolling && steps.rollout_before.outdated_names.size() > 0
  # Of a reading of cluster.next-step:
  is_down: attended && result.leader == ""
  needs_recovery: is_down || (attended && !(result.kind in ["done", "wait"]))
  # After `rolling`:
  is_proven: has(steps.proof) && steps.proof.settled && steps.proof.done_names.size() == nodes.expected
  has_advanced: has(steps.proof) && has(steps.plan) && steps.proof.remaining_names != steps.plan.remaining_names
