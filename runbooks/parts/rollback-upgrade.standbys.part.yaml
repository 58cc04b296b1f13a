# While the old version is active, takes the upgraded standbys back. That loses no data.
steps:
  # A failure ends the work on the standbys. After the recovery, the next round sees which are still newer.
  - id: pass
    repeat:
      until: "!has(steps.recovery) && !has_advanced && !has_new_leader"
      max: 20
      remember: { recovered: string(was_recovered) }
    steps:
      - id: order
        title: Which version is active?
        check: vault.upgrade-order
        with: &target { target: "${inputs.version}" }
      - { id: set, title: Read the StatefulSet, when: reads, check: kubernetes.stateful-set }
      - id: preparation
        phase: Standbys
        when: steps.order.leader_done && (steps.order.newer_names.size() > 0 || is_owned) && lacks_old_image
        stop:
          check: cluster.next-step
          when: result.leader != steps.order.leader
          say: ${result.summary}
          ends: block
        steps:
          - id: image
            title: Set the StatefulSet's image to ${inputs.version}
            manual:
              - "*Set `OnDelete` in the same change*: `RollingUpdate` starts the old version on the newer data at once."
              - { when: is_owned, say: Leave the owner as it is for now. Do not delete a pod yet. }
              - else: With Argo CD or Flux, change the values at their source. Do not delete a pod yet.
              - when: steps.set.version == ""
                say: The tag of `${steps.set.image}` names no version. Skip this step if that is the old image.
            commands:
              - { when: is_owned, run: "${imageCommand(inputs.version)}" }
              - else: >-
                  helm upgrade RELEASE CHART -n ${space} --version CHART_VERSION --reuse-values --set
                  server.updateStrategyType=OnDelete --set server.image.tag=OLD_TAG
            watch:
              check: kubernetes.stateful-set
              until: >-
                !result.rolling && (result.version == inputs.version || (result.version == "" && result.image !=
                steps.set.image))
              every: 2s
      - id: standbys
        title: Rebuild the upgraded standbys
        when: steps.order.leader_done
        forEach: steps.order.newer_names
        as: standby
        stop:
          check: cluster.next-step
          with: { spare: "${standby}" }
          when: another_fails || result.leader != steps.order.leader
          say: ${result.summary} Do not wipe `${standby}` or any other node now, and keep any data that you moved aside.
          ends: block
        steps:
          - use: rollback-upgrade.standby
      - {
          id: health,
          title: "Does the cluster need a recovery?",
          when: leads_on && keeps_data,
          check: cluster.next-step,
        }
      - id: repair
        when: has(steps.health) && steps.health.is_unfinished
        steps:
          - id: newer_pods
            title: Upgraded pods
            when: on_kubernetes && steps.order.newer_names.size() > 0
            say: "Do not delete an upgraded pod without its claim: ${inputs.version} would start on the newer data."
            warning: true
          - { id: recovery, title: Recover the cluster, include: recover-cluster }
      - { id: rolled_back, title: "Is every node back?", when: is_owned, check: vault.upgrade-order, with: *target }
      - id: hand_back
        title: Hand the cluster back to the operator
        when: has(steps.rolled_back) && steps.rolled_back.settled && steps.rolled_back.done_names.size() >= nodes.expected
        manual:
          - Set ${inputs.version} in `${steps.kubernetes.owner}`, and at its source, or the operator upgrades again. Then resume it.
          - It may restart the pods. If it has recorded the newer version, it may refuse the change; its status says so.
        textFirst: true
        commands: ['${ownerVersionCommand(inputs.version)} && ${operatorCommand("resume")}']
      - id: handed_back
        title: Wait for the cluster to settle
        needs: hand_back
        wait: vault.upgrade-order
        with: *target
        until: result.settled
        timeout: 5m
      - id: restore_needed
        title: Is anything left to roll back?
        check: vault.upgrade-order
        with: *target
        expect: "!old_node_leads || result.newer_names.size() > 0 || !result.settled"
        otherwise:
          finish: resolved
          say:
            - { when: was_recovered, say: No snapshot had to be restored. }
            - else: Nothing was lost.
            - when: on_raft && !on_kubernetes
              say: Keep the data that you moved aside for as long as you may need it.
  - id: unfinished
    title: The rollback is not finished
    when: has(left) && left.leader_done
    say:
      - "`${left.leader}` is active with ${left.leader_version}, so no restore is needed."
      - { when: left.newer_names.size() > 0, say: "Still newer: ${left.newer_names}." }
      - { when: "!left.settled", say: "Not ready: ${left.waits_for}." }
      - { say: Start this runbook again., offer: self }
    finish: stopped
names:
  # Without a leader, these are the signs that no restore is needed.
  old_node_waits: steps.order.leader == "" && steps.order.done_names.exists(name, name in nodes.unsealed_nodes)
  keeps_data: steps.order.leader_done || old_node_waits || steps.order.done_names.size() == nodes.expected || steps.pass.round > 1
  has_advanced: has(left) && left.newer_names.size() < steps.order.newer_names.size()
  was_recovered: has(steps.recovery) || steps.pass.recovered == "true"
  has_new_leader: has(steps.health) && steps.health.leader != steps.order.leader
  # Of a reading of cluster.next-step:
  is_catching_up: result.kind == "wait" && result.subject == "health"
  another_fails: result.kind == "fix-kms" || (!is_catching_up && result.unhealthy_names.exists(name, name != standby))
