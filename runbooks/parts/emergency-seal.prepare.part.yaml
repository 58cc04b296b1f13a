# Finds out what could undo a seal, and switches that off.
steps:
  - { id: kubernetes, phase: Seal, title: Check for Kubernetes, check: kubernetes.access }
  - { id: set, title: Read the StatefulSet, when: k8s.reads, check: kubernetes.stateful-set, onFailure: continue }
  - { id: healers, title: Check self-healing, when: k8s.reads, check: kubernetes.self-healing, onFailure: continue }
  # A node may have failed while people chose a measure.
  - id: answering
    title: Find a node that answers
    when: nodes.unsealed > 0 || (nodes.sealed > 0 && may_open)
    check: vault.open-nodes
  - id: seal
    title: Read the seal type
    when: has(steps.answering) && steps.answering.silent < steps.answering.expected
    check: vault.seal-status
    with: { node: "${(steps.answering.open_nodes + steps.answering.shut_nodes)[0]}" }
  - id: reason
    title: Why seal?
    when: must_close && inputs.reason == "" && needs_approvers
    ask: Tell the approvers in a few words.
    answer: { type: string }
  - { point: before-seal, when: must_close }
  - id: stop_healers
    title: Stop self-healing
    when: k8s.acts && heals
    do: kubernetes.stop-self-healing
    shows: Self-healing is off until the cluster is reopened.
  - { use: stop-operator, when: is_owned && !stops_operator, with: { operator: "${k8s.operator}" } }
  - id: healing
    title: Prepare the StatefulSet for scaling to 0
    when: must_close && !seal_lasts && scaling_is_unsafe
    manual:
      - when: may_delete_claims
        say: >-
          Do not scale it to 0 as it is: that may delete the data, because `whenScaled` is `Delete` or there is no volume
          claim. The command sets `Retain`; sealwatch then checks again.
      - when: still_heals
        say: Suspend ${steps.healers.active}, which would bring the pods back.
    commands:
      - when: may_delete_claims
        run: >-
          kubectl patch statefulset -n ${k8s.namespace} ${k8s.stateful_set} --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}'
  - id: retained
    title: Check that scaling keeps the data
    when: must_close && may_delete_claims
    check: kubernetes.stateful-set
    onFailure: continue
names:
  needs_approvers: leader.known || nodes.majority || k8s.acts
  may_delete_claims: has(set) && !set.keeps_volumes
  scaling_is_unsafe: may_delete_claims || (has(set) && k8s.acts && still_heals)
