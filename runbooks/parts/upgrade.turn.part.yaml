# Upgrades one node. After a fault and its recovery, the node gets another turn.
steps:
  - id: attempt
    repeat: { until: is_turn_over, max: 20 }
    steps:
      - id: upgrade
        # After the recovery, the steps below find out whether the node needs another turn.
        onFault:
          include: recover-cluster
          id: recovery
          then: continue
          when: attended && !has(steps.calm)
          watch: false
        steps:
          - id: strategy
            summary: Wait until every node is healthy. With auto-unseal, test the KMS.
            when: k8s.reads
            stop: { when: is_down }
            steps:
              # Read in every round, because the chart's values may be applied again at any time.
              - use: upgrade.strategy
          - id: queue
            stop: { when: needs_recovery }
            steps:
              - id: steady
                title: Wait for the cluster to settle
                wait: vault.upgrade-order
                with: { target: "${inputs.version}" }
                until: result.settled || result.lost_names.size() > 0
                timeout: 5m
                onFailure: continue
              - id: order
                title: Which node is next?
                check: vault.upgrade-order
                with: { target: "${inputs.version}" }
          - id: approach
            when: has_turn
            stop:
              with: { spare: '${k8s.reads ? "" : node}' }
              when: needs_recovery || (result.leader == node) != node_is_leader
            steps:
              - id: seal
                title: "Read the seal of `${node}`"
                check: vault.seal-status
                with: { node: "${node}" }
              - use: kms-guard
                with:
                  node: ${node}
                  in_task: ${host_calls != ""}
                  unfinished: "Do not leave the versions mixed: fix that, and start this runbook again."
              - point: before-node
              - { id: can_lead, title: Look for problems, when: node_is_leader, check: cluster.problems }
              - use: upgrade-pod
                summary: "On Kubernetes: delete the node's pod. It comes back with the new version."
                byHand: ["${deletePodCommand(node)}"]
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
            summary: >-
              On hosts, if it is the active node: stop it, and wait until an upgraded standby takes over. Do not make it step down,
              because it could be elected again.
            byHand: ["${stopCommand(node)}"]
            when: may_stop && node_is_leader
            with:
              node: ${node}
              version: ${inputs.version}
              pod: ${pod_name}
              evicted: ${has(steps.restart)}
              shamir: ${shamir}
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
              with: { spare: "${node}" }
              when: needs_recovery || (result.leader == node && !has(steps.restart))
              every: 3s
            steps:
              - use: upgrade-node
                summary: >-
                  On hosts, restart the node with the new version. Wait until the node is unsealed, has caught up, and
                  stays healthy.
                byHand:
                  - { only: hosts, run: "${stopCommand(node)}" }
                  - { only: hosts, run: "${installCommand(node, inputs.version)}" }
                  - { only: hosts, run: "${startCommand(node)}" }
                  - { only: shamir, run: "${unsealCommand(node)}" }
                with:
                  node: ${node}
                  version: ${inputs.version}
                  leader: ${node_is_leader && !is_standby_now}
                  later: ${later}
                  pod: ${pod_name}
                  evicted: ${has(steps.restart)}
                  shamir: ${shamir}
                  threshold: ${steps.?seal.?threshold.orValue(0)}
                  address: ${steps.order.next_address}
                  voters: ${steps.order.voters}
                  stable: ${inputs.stable}
                  resumes: ${attended}
      - id: after_recovery
        when: was_interrupted
        stop: { when: needs_recovery, ends: block }
        steps:
          - id: stays_healthy
            title: Watch the cluster for ${formatDuration(inputs.stable)}
            wait: vault.upgrade-order
            with: { target: "${inputs.version}" }
            until: result.settled && result.stable_seconds >= inputs.stable
            every: 2s
            timeout: 4m
      - id: installed
        title: Which versions run now?
        when: was_interrupted
        check: vault.versions
        with: { target: "${inputs.version}" }
      - id: blocked
        title: No node may be stopped
        when: (is_tight || objection != "") && !was_interrupted
        say:
          - { when: objection != "", say: "Do not upgrade `${node}` now. ${objection} ${steps.can_lead.helps}" }
          - else: "Do not stop another node: ${steps.order.health}, ${steps.order.quorum} needed."
          - { when: "!steps.order.settled", say: "Not ready: ${steps.order.waits_for}." }
          - "Not upgraded: ${steps.order.remaining_names}."
          - &resume { say: "Do not leave the versions mixed: fix that, and start this runbook again.", offer: self }
        finish: stopped
      - id: wrong_image
        title: The image has another version
        when: has_new_image && has(steps.stays_healthy) && !is_upgraded
        say: ["`${node}` runs `${steps.pod.image}`, and does not report ${inputs.version}.", *resume]
        finish: stopped
names:
  # A team's steps at `before-node` and `after-node` may read `node`.
  node: steps.?order.?next.orValue("")
  node_is_leader: steps.?order.?next_is_leader.orValue(false)
  later: steps.order.remaining_names.filter(name, !(name in [node, steps.order.leader])).join(",")
  pod_name: steps.?pod.?name.orValue(node)
  shamir: has(steps.seal) && !steps.seal.auto_unseal && k8s.unsealer == ""
  is_tight: has(steps.order) && (!steps.order.settled || steps.order.margin < 1)
  objection: steps.?can_lead.?forbids.?step_down.orValue("")
  has_turn: node != "" && !is_tight
  may_stop: has_turn && objection == "" && !has(steps.pod_changed)
  # Leadership has moved, although nobody stopped the node.
  is_standby_now: has(steps.former_leader) && steps.former_leader.reachable && !steps.former_leader.sealed
  is_replaced_next: may_stop && (!node_is_leader || has(steps.took_over))
  was_interrupted: upgrade_interrupted || has(steps.pod_changed) || has(steps.recovery)
  is_upgraded: has(steps.installed) && node in steps.installed.target_names
  has_new_image: has(steps.pod) && has(steps.template) && steps.pod.image == steps.template.image
  is_turn_over: is_upgraded || !was_interrupted
