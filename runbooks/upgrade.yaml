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
    pattern: '[A-Za-z0-9][A-Za-z0-9_.-]{0,90}\.snap'
    default: before-upgrade-TIME.snap
    description: A new file name for the snapshot that is taken first. In the default, TIME becomes the time.
  stable:
    type: duration
    default: 30s
    min: 1s
    max: 3m
    description: How long a node must stay healthy before you touch the next one.
names:
  nodes: steps.look.nodes
  on_raft: nodes.storage in ["raft", ""]
  snapshot_name: >-
    inputs.snapshot != "before-upgrade-TIME.snap" ? inputs.snapshot
    : "before-upgrade-" + formatDate(steps.ready.at_seconds, "YYYY-MM-DD-HHmmss") + ".snap"
  saves_by_hand: has(steps.own_snapshot) && steps.own_snapshot.answer
  has_snapshot: has(steps.snapshot) || has(steps.saved_by_hand)
  k8s: steps.kubernetes
  image_tag: 'inputs.version.contains("+") ? "TAG" : inputs.version'
  is_owned: steps.?kubernetes.?owner.orValue("") != ""
  image_is_set: has(steps.image) || has(steps.owner_version) || steps.?pass.?image.orValue("") == "set" || steps.?set.?version.orValue("") == inputs.version
  starts_rollout: is_owned && steps.?set.?version.orValue("") != inputs.version && steps.?pass.?image.orValue("") == ""
  rolls_by_itself: has(steps.rollout_before) && steps.rollout_before.rolling && steps.rollout_before.outdated_names.size() > 0
  # Of a reading of cluster.next-step:
  is_down: attended && result.leader == ""
  needs_recovery: is_down || (attended && !(result.kind in ["done", "wait"]))
  # In each round of `rolling`:
  node: steps.?order.?next.orValue("")
  node_is_leader: steps.?order.?next_is_leader.orValue(false)
  pod_name: steps.?pod.?name.orValue(node)
  shamir: has(steps.seal) && !steps.seal.auto_unseal && k8s.unsealer == ""
  is_tight: has(steps.order) && (!steps.order.settled || steps.order.margin < 1)
  objection: steps.?can_lead.?forbids.?step_down.orValue("")
  has_turn: node != "" && !is_tight
  was_called_off: steps.?approach_stop.?stopped.orValue(false) || has(steps.pod_changed)
  may_stop: has_turn && objection == "" && !was_called_off
  # Leadership has moved, although nobody stopped the node.
  is_standby_now: has(steps.former_leader) && steps.former_leader.reachable && !steps.former_leader.sealed
  is_replaced_next: may_stop && (!node_is_leader || has(steps.took_over))
  stops: >-
    [steps.?strategy_stop.?stopped, steps.?queue_stop.?stopped, steps.?handover_stop.?stopped,
    steps.?replacement_stop.?stopped, steps.?catching_up_stop.?stopped]
  was_interrupted: was_called_off || has(steps.recovery) || stops.exists(stopped, stopped.orValue(false))
  is_upgraded: has(steps.installed) && node in steps.installed.target_names
  has_new_image: has(steps.pod) && has(steps.template) && steps.pod.image == steps.template.image
  is_turn_over: is_upgraded || !was_interrupted
  # After `rolling`:
  is_proven: has(steps.proof) && steps.proof.settled && steps.proof.done_names.size() == nodes.expected
  has_advanced: has(steps.proof) && has(steps.plan) && steps.proof.remaining_names != steps.plan.remaining_names
  is_pass_cut: has(steps.last_recovery) || steps.?planning_stop.?stopped.orValue(false) || steps.?verification_stop.?stopped.orValue(false)
goal:
  - check: vault.versions
    with: &target { target: "${inputs.version}" }
    expect: result.target_names.size() >= nodes.expected
    shows:
      yes: Every node runs ${inputs.version}.
      no:
        [
          {
            say: "only ${result.target_names.size()} of ${nodes.expected} nodes report ${inputs.version}.",
            offer: self,
          },
        ]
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
    when: "!has(steps.mounts)"
    expect: result.failed.size() == 0
    shows: { yes: "${result.summary}", no: "${result.summary}" }
steps:
  - id: preparation
    phase: Prepare
    repeat: { until: "!steps.?checklist_stop.?stopped.orValue(false)", max: 20 }
    steps:
      - { id: health_before, title: &is_healthy Is a recovery needed?, check: cluster.next-step }
      - id: first_recovery
        title: &recover Recover the cluster
        when: attended && steps.?health_before.?is_unfinished.orValue(false)
        include: recover-cluster
      - { id: access, title: Is the cluster on Kubernetes?, check: kubernetes.access }
      - { id: rollout_before, title: Has a rollout begun?, when: steps.access.reads, check: kubernetes.stateful-set }
      - id: checklist
        stop:
          check: cluster.next-step
          # A rollout takes one pod down after the other, so pausing it comes before their recovery.
          when: "rolls_by_itself ? is_down : needs_recovery"
          say: &paused
            - { when: is_down, say: "*${inputs.cluster} is down.* Do not stop another node." }
            - else: ${result.summary}
            - The upgrade to ${inputs.version} continues when every node is healthy.
          ends: block
        steps: [{ use: upgrade-prepare, with: { version: "${inputs.version}", snapshot: true } }]
  - point: before-upgrade
  - id: backup
    phase: Back up
    repeat: { until: "!has(steps.backup_recovery)", max: 20 }
    steps:
      - id: saving
        stop: &on_fault { check: cluster.next-step, when: needs_recovery, say: *paused, ends: block }
        steps:
          - id: snapshot
            title: Take a snapshot
            when: on_raft && !steps.ready.leader_done && !saves_by_hand
            do: vault.snapshot-save
            with: { name: "${snapshot_name}" }
            fold: true
          - { use: manual-snapshot, when: saves_by_hand, with: { name: "${snapshot_name}" } }
          - id: storage_backup
            title: Back up ${nodes.storage}
            when: "!on_raft && !steps.ready.leader_done"
            manual: Use the storage's own tool, and verify the backup.
            commands:
              - when: nodes.storage == "consul"
                run: consul snapshot save ${snapshot_name}
              - when: nodes.storage == "postgresql"
                run: pg_dump --format=custom --file=${snapshot_name} DATABASE
            labels: { done: Backup verified }
      - id: backup_recovery
        title: *recover
        when: "steps.?saving_stop.?stopped.orValue(false)"
        include: recover-cluster
  # A second pass finds a node that came back with the old version.
  - id: pass
    repeat:
      until: "!is_pass_cut && (is_proven || !has_advanced)"
      max: 20
      remember: { image: 'image_is_set ? "set" : ""' }
    steps:
      - id: planning
        stop: *on_fault
        steps:
          - id: plan
            title: Plan the order
            check: vault.upgrade-order
            with: *target
            shows: "Still to upgrade, the active node last: ${result.remaining_names}."
          - id: kept
            title: What a rollback needs
            when: steps.pass.round == 1 && (!has_snapshot || steps.plan.leader_done)
            say:
              - when: steps.plan.leader_done
                say: >-
                  `${steps.plan.leader}` is already active with ${inputs.version}, and the old version may not read what it
                  wrote. A rollback needs a backup from before that.
              - elseWhen: "!on_raft"
                say: A rollback needs a backup of ${nodes.storage}, restored while all nodes are down.
              - else: "*This run took no backup.* Without an earlier one, you cannot roll back once ${inputs.version} has been active."
                warning: true
          - id: image
            phase: Upgrade
            title: Set the StatefulSet's image to ${inputs.version}
            when: '!is_owned && has(steps.set) && steps.set.version != inputs.version && steps.pass.image == ""'
            manual:
              - >-
                *Set `OnDelete` in the same change.* Helm, Argo CD and Flux overwrite a pause, and `RollingUpdate` replaces pods
                at once. Do not delete a pod yet.
              - when: steps.set.version == ""
                say: The tag of `${steps.set.image}` names no version. Skip this step if that is the new image.
            commands:
              - >-
                helm upgrade RELEASE CHART -n ${k8s.namespace} --version CHART_VERSION --reuse-values --set
                server.updateStrategyType=OnDelete --set server.image.tag=${image_tag}
            watch:
              check: kubernetes.stateful-set
              every: 2s
              until: result.version == inputs.version || (result.version == "" && result.image != steps.set.image)
          - use: kms-guard
            prefix: owner_
            when: starts_rollout
            with: { unfinished: "Fix that, and start this runbook again." }
          - id: owner_version
            title: Have the operator install ${inputs.version}
            when: starts_rollout
            manual:
              - "*This starts the rollout.* Once ${inputs.version} is active, a rollback loses every write since the backup."
              - Set the version in `${k8s.owner}`, or at its source if Argo CD or Flux deploys it.
            textFirst: true
            commands: ["${ownerVersionCommand(inputs.version)}"]
            help: >-
              If nothing changes, check that the operator runs, and read the owner's status. A blue/green upgrade makes
              another StatefulSet, which sealwatch does not follow.
            watch:
              check: kubernetes.stateful-set
              every: 1s
              until: result.version == inputs.version || (result.version == "" && result.image != k8s.image)
      # The first pod may go before the task above has seen the image.
      - { id: owned_set, title: Has the rollout begun?, when: is_owned, check: kubernetes.stateful-set }
      - use: operator-rollout
        when: has(steps.owned_set) && steps.owned_set.version in [inputs.version, ""]
        with: { version: "${inputs.version}", nodes: "${nodes.expected}", stable: "${inputs.stable}" }
      - id: rolling
        title: Upgrade one node at a time
        when: "!is_owned && !steps.?planning_stop.?stopped.orValue(false)"
        forEach: steps.plan.remaining_names
        as: turn
        steps:
          - id: attempt
            repeat: { until: is_turn_over, max: 20 }
            steps:
              - id: strategy
                when: k8s.reads
                stop: { check: cluster.next-step, when: is_down, say: *paused, ends: block }
                steps:
                  # Read in every round, because the chart's values may be applied again at any time.
                  - id: template
                    title: Would a new pod run ${inputs.version}?
                    check: kubernetes.stateful-set
                    expect: result.version in [inputs.version, ""]
                    shows:
                      both:
                        - ${result.summary}.
                        - when: result.rolling && result.outdated_names.size() > 0
                          warning: "*Kubernetes is replacing ${result.outdated_names} by itself*, whichever node is active."
                    otherwise:
                      finish: stopped
                      say: "Do not delete a pod: it would come back with ${result.version}. Start this runbook again to set the image."
                      offer: self
                  - id: pause_again
                    title: Pause the rolling update
                    when: k8s.acts && has(steps.template) && steps.template.rolling
                    do: kubernetes.pause-rollout
                  - id: on_delete
                    title: Set the update strategy to `OnDelete`
                    when: has(steps.template) && steps.template.rolling && !has(steps.pause_again)
                    manual: Until then, Kubernetes replaces pods by itself, and may take the active node before a standby.
                    commands:
                      - >-
                        kubectl patch statefulset ${k8s.stateful_set} -n ${k8s.namespace} -p
                        '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
                    watch: { check: kubernetes.stateful-set, every: 2s, until: "!result.rolling" }
              - id: queue
                when: "!steps.?strategy_stop.?stopped.orValue(false)"
                stop: *on_fault
                steps:
                  - id: steady
                    title: Wait for the cluster to settle
                    wait: vault.upgrade-order
                    with: *target
                    until: result.settled || result.lost_names.size() > 0
                    timeout: 5m
                    onFailure: continue
                  - { id: order, title: Which node is next?, check: vault.upgrade-order, with: *target }
              - id: approach
                when: has_turn
                stop:
                  check: cluster.next-step
                  with: { spare: '${k8s.reads ? "" : node}' }
                  when: needs_recovery || (result.leader == node) != node_is_leader
                  say: *paused
                  ends: block
                steps:
                  - id: seal
                    title: "Read the seal of `${node}`"
                    check: vault.seal-status
                    with: { node: "${node}" }
                  - use: kms-guard
                    with:
                      node: ${node}
                      unfinished: "Do not leave the versions mixed: fix that, and start this runbook again."
                  - point: before-node
                  - { id: can_lead, title: Look for problems, when: node_is_leader, check: cluster.problems }
                  - use: upgrade-pod
                    when: k8s.reads && objection == ""
                    with:
                      node: ${node}
                      version: ${inputs.version}
                      leader: ${node_is_leader}
                      image: ${steps.?template.?image.orValue("")}
                      evict: ${k8s.acts}
                      shamir: ${shamir}
                      resumes: ${attended}
              - use: upgrade-leader
                when: may_stop && node_is_leader
                with:
                  node: ${node}
                  version: ${inputs.version}
                  pod: ${pod_name}
                  evicted: ${has(steps.restart)}
                  raft: ${on_raft}
                  resumes: ${attended}
              - id: former_leader
                title: Is `${node}` still running?
                when: has(steps.took_over) && node in steps.took_over.remaining_names && !has(steps.restart)
                check: vault.health
                with: { node: "${node}" }
              - id: replacement
                when: is_replaced_next
                stop:
                  check: cluster.next-step
                  with: { spare: "${node}" }
                  when: needs_recovery || (result.leader == node && !has(steps.restart))
                  say: *paused
                  every: 3s
                  ends: block
                steps:
                  - use: upgrade-node
                    with:
                      node: ${node}
                      version: ${inputs.version}
                      leader: ${node_is_leader && !is_standby_now}
                      pod: ${pod_name}
                      evicted: ${has(steps.restart)}
                      shamir: ${shamir}
                      threshold: ${steps.?seal.?threshold.orValue(0)}
                      address: ${steps.order.next_address}
                      voters: ${steps.order.voters}
                      stable: ${inputs.stable}
                      resumes: ${attended}
              - { id: health, title: *is_healthy, when: attended && !has(steps.calm), check: cluster.next-step }
              - id: recovery
                title: *recover
                when: has(steps.health) && steps.health.is_unfinished
                include: recover-cluster
              - id: after_recovery
                when: was_interrupted
                stop: *on_fault
                steps:
                  - id: stays_healthy
                    title: Watch the cluster for ${formatDuration(inputs.stable)}
                    wait: vault.upgrade-order
                    with: *target
                    until: result.settled && result.stable_seconds >= inputs.stable
                    every: 2s
                    timeout: 4m
              - id: installed
                title: Which versions run now?
                when: was_interrupted
                check: vault.versions
                with: *target
              - id: blocked
                title: No node may be stopped
                when: (is_tight || objection != "") && !was_interrupted
                say:
                  - { when: objection != "", say: "Do not upgrade `${node}` now. ${objection} ${steps.can_lead.helps}" }
                  - else: "Do not stop another node: ${steps.order.health}, ${steps.order.quorum} needed."
                  - { when: "!steps.order.settled", say: "Not ready: ${steps.order.waits_for}." }
                  - "Not upgraded: ${steps.order.remaining_names}."
                  - &resume {
                      say: "Do not leave the versions mixed: fix that, and start this runbook again.",
                      offer: self,
                    }
                finish: stopped
              - id: wrong_image
                title: The image has another version
                when: has_new_image && has(steps.stays_healthy) && !is_upgraded
                say: ["`${node}` runs `${steps.pod.image}`, and does not report ${inputs.version}.", *resume]
                finish: stopped
          - { point: after-node, when: has_turn }
      - id: verification
        phase: Verify
        when: "!steps.?planning_stop.?stopped.orValue(false)"
        stop: *on_fault
        steps:
          - { id: proof, title: Check every node's version and health, check: vault.upgrade-order, with: *target }
          - id: rollout
            title: Is the rolling update paused?
            when: is_proven && k8s.acts && !is_owned
            check: kubernetes.stateful-set
          - id: resume
            title: Restore the strategy `RollingUpdate`
            when: has(steps.rollout) && steps.rollout.paused
            do: kubernetes.resume-rollout
            meanwhile: If the chart's values now say `OnDelete`, reject this and skip the step.
          - id: mounts
            title: Did every mount load?
            when: is_proven
            check: vault.mounts
            expect: result.failed.size() == 0
            otherwise:
              finish: stopped
              say: >-
                ${result.failed} did not load on ${inputs.version}, so requests there fail. Install and register the plugin on
                every node; the active node's log names it. Do not disable the mount: that deletes its data.
      - { id: health_after, title: *is_healthy, check: cluster.next-step }
      - id: last_recovery
        title: *recover
        when: attended && steps.?health_after.?is_unfinished.orValue(false)
        include: recover-cluster
  - id: not_finished
    title: The upgrade is not finished
    when: has(steps.proof) && !is_proven
    say:
      - The upgrade is not finished.
      - { when: steps.proof.remaining_names.size() > 0, say: "Not upgraded: ${steps.proof.remaining_names}." }
      - { when: "!steps.proof.settled", say: "Not ready: ${steps.proof.waits_for}." }
      - *resume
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
onCancel:
  steps:
    - { id: left, title: Which versions run now?, check: vault.versions, with: *target, fold: false }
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
        - else: Versions may be mixed. Do not restart the active node until you know the version of every node.
          warning: true
        - { when: is_owned, warning: Aborting this run does not stop a rollout by the operator. }
        - when: image_is_set
          say: "The StatefulSet has the new image: any pod that is recreated is upgraded."
        - when: has(steps.pause) || steps.?set.?paused.orValue(false)
          say: The update strategy stays `OnDelete` until a run finishes the upgrade.
