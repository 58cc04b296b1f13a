# Watches an operator replace the pods. It ends when all are upgraded and stable, or when people stop waiting.
explicit: true
inputs:
  version: { type: string, pattern: "[0-9A-Za-z.+-]+", description: The version that is being installed. }
  nodes: { type: int, description: How many nodes the cluster has. }
  stable: { type: duration, description: How long it must stay healthy. }
steps:
  - { id: rollout_platform, title: "What runs the StatefulSet?", check: kubernetes.access }
  - id: watching
    repeat: { until: is_over, max: 40 }
    steps:
      - id: so_far
        title: Which nodes are upgraded?
        check: vault.upgrade-order
        with: &target { target: "${inputs.version}" }
      - id: replacing
        stop:
          check: cluster.next-step
          when: result.kind == "unseal" && k8s.unsealer == ""
          say: A new pod needs key shares.
          ends: block
        steps:
          - id: replaced
            title: "Watch the rollout: ${steps.so_far.done_names.size()} of ${inputs.nodes} upgraded"
            wait: vault.upgrade-order
            with: *target
            until: has_moved || !has_quorum
            every: 2s
            timeout: 4m
            onFailure: continue
      - { id: held_by, title: "Which nodes are down?", when: needs_shares || has_stalled, check: vault.cluster-nodes }
      - id: shares_entered
        title: Unseal the new pod
        when: needs_shares
        remedy: { kind: unseal, node: "${steps.held_by.sealed_nodes}" }
        manual: The key holders each run this, and enter their share at the prompt. The rollout then takes the next pod.
        commands: ["${unsealCommand(steps.held_by.sealed_nodes)}"]
        watch:
          check: vault.cluster-nodes
          until: steps.held_by.sealed_nodes.all(name, name in result.unsealed_nodes)
          every: 2s
      - id: stalled
        title: The rollout has stalled
        when: has_stalled
        manual:
          - { when: "!steps.held_by.majority", warning: "*The cluster has no quorum.*" }
          - ${steps.held_by.unsealed} of ${inputs.nodes} nodes are unsealed. The events and the owner's status say why.
          - warning: Do not delete a healthy pod, or set the old version while a node has the new one.
        textFirst: true
        commands:
          - kubectl get pods,events -n ${k8s.namespace}
          - kubectl describe -n ${k8s.namespace} ${k8s.owner}
        labels: { skip: Stop waiting }
        ifSkipped: The run helps you recover any node that is down, and then offers a rollback.
        help:
          - "- Check that the operator runs, and is not paused."
          - "- If the image cannot be pulled, correct it in the owner. Then delete the pod that waits for it."
        watch: { check: vault.upgrade-order, with: *target, until: has_moved && has_quorum, every: 2s }
names:
  k8s: steps.rollout_platform
  is_complete: result.settled && result.done_names.size() >= inputs.nodes && result.stable_seconds >= inputs.stable
  has_moved: is_complete || result.done_names.size() > steps.so_far.done_names.size()
  has_quorum: result.voters - result.lost_names.size() >= result.quorum
  needs_shares: replacing_interrupted
  has_stalled: "!needs_shares && (!has(replaced) || replaced.voters - replaced.lost_names.size() < replaced.quorum)"
  replaced: steps.replaced
  is_over: >-
    needs_shares ? !has(steps.shares_entered)
    : (has_stalled && !has(steps.stalled)) || steps.so_far.done_names.size() >= inputs.nodes
