# Evicts one pod, for an upgrade or a restart. Without an eviction, it checks that people may delete the pod.
explicit: true
inputs:
  node: { type: node, description: The node whose turn it is. }
  version:
    { type: string, pattern: "[0-9A-Za-z.+-]*", default: "", description: The version to install; empty for a restart. }
  leader: { type: bool, default: false, description: It is the active node. }
  image: { type: string, pattern: ".*", default: "", description: The StatefulSet's image. }
  evict: { type: bool, default: true, description: sealwatch may evict pods. }
  shamir: { type: bool, default: false, description: It needs key shares after a restart. }
  resumes: { type: bool, default: false, description: "The runbook recovers from a fault, so none ends the run." }
steps:
  - id: budget
    title: Wait for the disruption budget
    when: inputs.evict
    wait: kubernetes.disruption-budget
    with: &node { node: "${inputs.node}" }
    until: result.allows
    every: 2s
    timeout: 2m
  - { id: pod, title: "Read the pod of `${inputs.node}`", check: kubernetes.pod, with: *node }
  - id: eviction
    when: inputs.evict && is_old
    steps:
      - id: announce
        title: Point of no return
        when: inputs.leader && is_upgrade
        say: >-
          Once ${inputs.version} is active, a rollback loses every write since the backup. Before you approve, check
          each standby: audit files writable, audit pipes being read, external plugins installed.
      - id: restart
        title: Replace the pod of `${inputs.node}`
        do: kubernetes.restart-pod
        with: { node: "${inputs.node}", uid: "${steps.pod.uid}", update: "${is_upgrade}", leader: "${inputs.leader}" }
        meanwhile:
          - { when: inputs.shamir, say: "It comes back sealed: have the key holders ready." }
          - Do not touch other nodes.
      - id: same_pod
        title: Its pod now
        unless: restart
        check: kubernetes.pod
        with: *node
        onFailure: continue
  - id: same_turn
    title: Which node is next now?
    when: inputs.evict && !has(steps.restart)
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
  - id: pod_changed
    title: What happened to `${inputs.node}`?
    when: was_replaced || was_deleted || lost_turn
    check: vault.health
    with: *node
    fold: false
    shows:
      - when: was_deleted
        warning: The pod of `${inputs.node}` was deleted meanwhile. Do not restart it again. Find out who else is working on the cluster.
      - elseWhen: is_upgrade && was_replaced && steps.pod.image == inputs.image
        warning: "`${inputs.node}` has the StatefulSet's image already. Check that `${inputs.image}` is ${inputs.version}."
      - { elseWhen: was_replaced, warning: "The pod of `${inputs.node}` was deleted, and not by this run." }
      - elseWhen: steps.same_turn.settled
        warning: "Do not restart `${inputs.node}` now. `${steps.same_turn.leader}` is active."
      - else: "Do not restart `${inputs.node}` now. Not ready: ${steps.same_turn.waits_for}."
  - id: turn_ended
    title: The run is not finished
    when: has(steps.pod_changed) && !inputs.resumes
    say: Do not restart `${inputs.node}`. When every node is healthy, start this runbook again.
    offer: [recover-cluster, self]
    finish: stopped
names:
  is_upgrade: inputs.version != ""
  is_old: has(steps.pod) && steps.pod.found && !steps.pod.terminating && (!is_upgrade || steps.pod.image != inputs.image)
  was_replaced: has(steps.pod) && !is_old
  was_deleted: has(steps.same_pod) && (steps.same_pod.uid != steps.pod.uid || steps.same_pod.terminating)
  lost_turn: has(steps.same_turn) && (steps.same_turn.next != inputs.node || steps.same_turn.next_is_leader != inputs.leader)
