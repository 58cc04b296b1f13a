# Unseals only as many nodes as a leader needs.
steps:
  # With auto-unseal, starting the pods opens the cluster. So that needs two people, as the seal did.
  - id: scale_up
    phase: Unseal a quorum
    title: Start the pods
    when: at_zero && k8s.acts
    do: kubernetes.scale-up
    with: { replicas: "${set.replicas_with_data}" }
    gate: { approvals: 2 }
    meanwhile: >-
      With auto-unseal or an unsealing sidecar, every node opens at once. There are data claims for
      ${set.names_with_data}. If one is a leftover, reject and skip this step to choose the number yourself.
    shows: Kubernetes starts the pods.
  - id: scale_by_hand
    title: Scale the StatefulSet up
    when: has(set) && set.replicas == 0 && !has(steps.scale_up)
    manual:
      - Use as many replicas as it had. With auto-unseal or an unsealing sidecar, the pods serve secrets as soon as they run.
      - { when: "!at_zero", say: "There is no data claim. If the data was on volumes, *the new pods start empty*." }
    commands: [{ when: at_zero, run: "${scaleCommand(set.replicas_with_data)}" }, { else: "${scaleCommand(-1)}" }]
    watch: { check: kubernetes.stateful-set, every: 2s, until: result.replicas > 0 }
  - id: by_sidecar
    title: Wait for `${k8s.unsealer}` to unseal a quorum
    when: k8s.unsealer != ""
    wait: vault.cluster-nodes
    until: result.unsealed >= quorum
    every: 1s
    timeout: 2m
    onFailure: continue
    help: Restore its access to the key shares, if you revoked that. Otherwise the key holders are asked next.
  - id: first
    title: Unseal a quorum
    forEach: closed_nodes.filter(name, !(name in nodes.non_member_names))
    as: node
    steps:
      - id: answers
        title: Wait for the pod of ${node}
        when: by_claims
        wait: vault.cluster-nodes
        until: result.unsealed >= quorum || node in result.sealed_nodes + result.unsealed_nodes
        every: 1s
        timeout: 3m
        onFailure: continue
      - { id: now, title: Count the unsealed nodes, check: vault.cluster-nodes }
      - id: seal
        title: Read its seal
        when: "!enough"
        check: vault.seal-status
        with: &node { node: "${node}" }
        onFailure: continue
      - id: opening
        when: "!enough"
        stop:
          check: vault.health
          with: *node
          when: "result.reachable ? !result.initialized : needs_shares"
          say:
            - { when: result.reachable, say: "`${node}` has no data. Do not initialize it." }
            - { else: "`${node}` is unreachable." }
          ends: block
        steps:
          - { id: pod, title: Read its pod, when: k8s.reads, check: kubernetes.pod, with: *node, onFailure: continue }
          - id: shares
            title: Unseal ${node}
            when: needs_shares
            remedy: { kind: unseal, node: "${node}" }
            manual: ${steps.seal.threshold} of the ${steps.seal.shares} key holders each run this for `${node}`, and enter their share at its prompt.
            commands: ["${unsealCommand(node)}"]
            help: If the progress drops, the attempt was reset or the node restarted, and earlier shares no longer count.
            watch: &unsealed { check: vault.seal-status, with: *node, every: 2s, until: "!result.sealed" }
          # A sealed pod is not ready, and the charts' budget lets no pod be evicted while most are not.
          - id: budget
            title: Check the disruption budget
            when: k8s.acts && needs_restart && has(steps.pod)
            check: kubernetes.disruption-budget
            with: *node
            onFailure: continue
          - id: restart
            title: Restart the pod of ${node}
            when: has(steps.budget) && steps.budget.allows
            do: kubernetes.restart-pod
            with: { node: "${node}", uid: "${steps.pod.uid}", unsealed: false }
            gate: { approvals: 2 }
            meanwhile: Enable the KMS key if it was disabled.
            shows: Its new pod unseals itself.
          - id: pod_now
            title: Read its pod again
            when: has(steps.budget) && steps.budget.allows && !has(steps.restart)
            check: kubernetes.pod
            with: *node
            onFailure: continue
          - id: start
            title: Bring ${node} back
            when: "!needs_shares"
            remedy: { kind: restart, node: "${node}", when: "!is_new_pod" }
            manual:
              - If a KMS key was disabled, enable it first.
              - only: kubernetes
                unless: seal
                say: "`${node}` is unreachable. Kubernetes restarts it by itself; `describe` shows what prevents that."
              - { elseWhen: "!has(steps.seal)", say: "`${node}` is unreachable. Start only this node." }
              - elseWhen: is_new_pod
                say: "`${node}` has a new pod, which unseals itself."
                warning: Do not restart it again.
              - else: "Restart only `${node}`: it auto-unseals when it starts. Recovery keys do not unseal it."
              - unless: seal
                say: With a Shamir seal, the key holders then run the last command.
            textFirst: true
            commands:
              - { only: hosts, run: "${restartCommand(node)}" }
              - elseWhen: is_new_pod || !has(steps.seal)
                run: kubectl describe pod -n ${k8s.namespace} ${steps.?pod.?name.orValue(node)}
              - else: ${deletePodCommand(node)}
              - { unless: seal, run: "${unsealCommand(node)}" }
            labels: { skip: It does not come back }
            ifSkipped: The run goes on with the other nodes, and then helps you with this one.
            watch: *unsealed
names:
  members: "at_zero ? set.names_with_data.size() : by_claims ? set.replicas : nodes.expected"
  quorum: "nodes.voters_assumed ? members / 2 + 1 : nodes.quorum"
  closed_nodes: >-
    by_claims ? set.names_with_data.filter(name, !(name in nodes.unsealed_nodes))
    : nodes.sealed_nodes + nodes.unreachable_nodes
  enough: "by_claims && steps.now.voters_assumed ? steps.now.unsealed >= quorum : steps.now.majority"
  needs_restart: has(steps.seal) && steps.seal.auto_unseal && steps.seal.sealed && !at_zero
  needs_shares: has(steps.seal) && !steps.seal.auto_unseal
  is_new_pod: at_zero || has(steps.restart) || (has(steps.pod_now) && steps.pod_now.uid != steps.pod.uid)
