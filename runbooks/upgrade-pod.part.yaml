# Evicts one pod into the StatefulSet's new image. Without an eviction, it checks that people may delete the pod.
explicit: true
inputs:
  node: { type: node, description: The node whose turn it is. }
  version: { type: string, pattern: "[0-9A-Za-z.+-]+", description: The version to install. }
  leader: { type: bool, default: false, description: It is the active node. }
  image: { type: string, pattern: ".*", description: The StatefulSet's image. }
  evict: { type: bool, default: true, description: sealwatch may evict pods. }
  shamir: { type: bool, default: false, description: It needs key shares after a restart. }
steps:
  - id: budget
    title: Wait for the disruption budget
    when: inputs.evict
    wait: kubernetes.disruption-budget
    with: &node { node: "${inputs.node}" }
    until: result.allows
    every: 2s
    timeout: 2m
  - id: pod
    title: Does `${inputs.node}` still have its old pod?
    check: kubernetes.pod
    with: *node
    expect: result.found && !result.terminating && result.image != inputs.image
    otherwise:
      finish: stopped
      say:
        - when: result.found && !result.terminating
          say: "`${inputs.node}` has the StatefulSet's image already. Check that `${result.image}` is ${inputs.version}."
        - else: The pod of `${inputs.node}` was deleted, and not by this run.
        - { say: "When every node is back, start this runbook again.", offer: self }
  - id: eviction
    when: inputs.evict && has(steps.pod)
    steps:
      - id: announce
        title: Point of no return
        when: inputs.leader
        say: >-
          Once ${inputs.version} is active, a rollback loses every write since the backup. Before you approve, check
          each standby: audit files writable, audit pipes being read, external plugins installed.
      - id: restart
        title: Replace the pod of `${inputs.node}`
        do: kubernetes.restart-pod
        with: { node: "${inputs.node}", uid: "${steps.pod.uid}", update: true, leader: "${inputs.leader}" }
        meanwhile:
          - { when: inputs.shamir, say: "It comes back sealed: have the key holders ready." }
          - Do not touch other nodes.
      - id: same_pod
        title: Is it still the same pod?
        when: "!has(steps.restart)"
        check: kubernetes.pod
        with: *node
        expect: result.uid == steps.pod.uid && !result.terminating
        otherwise:
          finish: stopped
          say: >-
            The pod of `${inputs.node}` was deleted meanwhile. Do not restart it again. Find out who else is working on
            the cluster. When the node is back and unsealed, start this runbook again.
          offer: self
        onFailure: continue
  - id: same_turn
    title: Is `${inputs.node}` still next?
    when: inputs.evict && !has(steps.restart)
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    expect: result.next == inputs.node && result.next_is_leader == inputs.leader
    otherwise:
      finish: stopped
      say:
        - Do not restart `${inputs.node}` now.
        - when: result.settled
          say: The order has changed, and `${result.leader}` is active.
        - else: "Not ready: ${result.waits_for}."
        - { say: "When every node is healthy, start this runbook again.", offer: self }
