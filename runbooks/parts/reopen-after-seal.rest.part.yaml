# Unseals the other nodes, and gives the standbys a new key that they may lack.
steps:
  - { id: still, phase: Unseal the rest, title: Check the nodes, check: vault.cluster-nodes }
  - id: rest
    title: Unseal the other nodes
    forEach: still_closed.filter(name, !(name in steps.still.non_member_names))
    as: node
    steps:
      - id: its_seal
        title: Read its seal
        check: vault.seal-status
        with: &node { node: "${node}" }
        onFailure: continue
      - { id: its_pod, title: Read its pod, when: k8s.reads, check: kubernetes.pod, with: *node, onFailure: continue }
      - id: its_opening
        stop:
          check: cluster.next-step
          with: { reopening: true }
          when: leads_on && (is_blocked || node_has_failed)
          say: ${result.summary}
          ends: block
        steps:
          - id: its_restart
            title: Restart the pod of ${node}
            when: k8s.acts && it_needs_restart && has(steps.its_pod)
            do: kubernetes.restart-pod
            with: { node: "${node}", uid: "${steps.its_pod.uid}", unsealed: false }
            shows: Its new pod unseals itself.
          - id: its_pod_now
            title: Read its pod again
            when: k8s.acts && it_needs_restart && has(steps.its_pod) && !has(steps.its_restart)
            check: kubernetes.pod
            with: *node
            onFailure: continue
          - id: open
            title: Bring ${node} back
            when: "!has(steps.its_seal) || steps.its_seal.sealed"
            remedy: { kind: restart, node: "${node}", when: "!its_pod_is_new" }
            manual:
              - only: kubernetes
                unless: its_seal
                say: "`${node}` is unreachable. Kubernetes restarts it by itself; `describe` shows what prevents that."
              - { elseWhen: "!has(steps.its_seal)", say: "`${node}` is unreachable. Start only this node." }
              - elseWhen: steps.its_seal.auto_unseal && its_pod_is_new
                say: "`${node}` has a new pod, which unseals itself."
                warning: Do not restart it again.
              - elseWhen: steps.its_seal.auto_unseal
                say: "Restart only `${node}`: it auto-unseals when it starts. Recovery keys do not unseal it."
              - else: >-
                  ${steps.its_seal.threshold} of the ${steps.its_seal.shares} key holders each run this for `${node}`, and
                  enter their share at its prompt.
              - { unless: its_seal, say: "With a Shamir seal, the key holders then run the last command." }
            commands:
              - { when: it_needs_shares, run: "${unsealCommand(node)}" }
              - { elseWhen: "!k8s.configured", run: "${restartCommand(node)}" }
              - { elseWhen: it_needs_restart && !its_pod_is_new, run: "${deletePodCommand(node)}" }
              - else: kubectl describe pod -n ${k8s.namespace} ${steps.?its_pod.?name.orValue(node)}
              - { unless: its_seal, run: "${unsealCommand(node)}" }
            labels: { skip: It does not come back }
            ifSkipped: The run goes on with the other nodes, and then helps you with this one.
            watch: { check: vault.seal-status, with: *node, every: 2s, until: "!result.sealed" }
  - id: standbys
    title: Give the standbys the new key
    when: rotation_unanswered
    forEach: steps.still.unsealed_nodes.filter(name, name != leader.node)
    as: node
    stop:
      check: vault.leader
      when: leads_on && !result.known
      say: ${inputs.cluster} has no leader. Keep clients out.
      ends: block
    steps:
      - id: reload
        title: Restart ${node}
        remedy: { kind: restart, node: "${node}" }
        manual: The rotation got no answer, so `${node}` may lack the new key, and would seal itself on becoming active.
        commands: [{ only: kubernetes, run: "${deletePodCommand(node)}" }, { else: "${restartCommand(node)}" }]
        labels: { done: It is running again }
      - { use: unseal, with: *node, prefix: standby_ }
      - id: rejoined
        title: Wait until ${node} has caught up
        wait: vault.caught-up
        with: *node
        until: result.caught_up && result.healthy
        timeout: 3m
names:
  still_closed: >-
    by_claims ? set.names_with_data.filter(name, !(name in steps.still.unsealed_nodes))
    : steps.still.sealed_nodes + steps.still.unreachable_nodes
  it_needs_restart: has(steps.its_seal) && steps.its_seal.auto_unseal && steps.its_seal.sealed && !at_zero
  it_needs_shares: has(steps.its_seal) && !steps.its_seal.auto_unseal
  its_pod_is_new: >-
    at_zero || has(steps.its_restart) || (has(steps.its_pod_now) && steps.its_pod_now.uid != steps.its_pod.uid)
  node_has_failed: "node in result.down_names ? it_needs_shares : node in result.lost_names && !k8s.configured"
