# Opens the restored node with the old keys, and lets the others join.
steps:
  # Not the recovery loop, which may still take the other nodes for members.
  - id: restored
    summary: Start the node again, and unseal it with the keys from the time of the snapshot. Check its data.
    repeat: { until: "!inspection_interrupted", max: 20 }
    steps:
      - id: reopen
        title: Bring `${inputs.node}` back with the old keys
        needs: restore
        remedy: { kind: restart, node: "${inputs.node}", outage: true }
        manual:
          - when: has(steps.start_pod) || (on_kubernetes && has(steps.halt))
            say: Kubernetes starts `${inputs.node}` again.
          - elseWhen: unseals_itself || has(steps.halt_pod)
            say: Start `${inputs.node}` again.
          - else: Restart `${inputs.node}`, or it may reject the right key shares.
          - only: auto-unseal
            say: Auto-unseal needs access to the KMS key from the time of the snapshot.
          - else: Then the holders of the key shares *from the time of the snapshot* each enter theirs at the prompt.
        commands:
          - { only: hosts, run: "${restartCommand(inputs.node)}" }
          - { elseWhen: has(steps.halt_pod) && !has(steps.start_pod), run: "${scaleCommand(1)}" }
          - { elseWhen: has(steps.start_pod) || unseals_itself, run: "kubectl get pod ${first_pod} -n ${space}" }
          - else: ${deletePodCommand(inputs.node)}
          - { only: shamir, run: "${unsealCommand(inputs.node)}" }
        watch: { check: vault.seal-status, with: &node { node: "${inputs.node}" }, until: "!result.sealed", every: 2s }
      - id: inspection
        stop:
          check: vault.health
          with: *node
          when: leads_on && has(steps.reopen) && !result.unsealed
          say: "`${inputs.node}` is sealed or unreachable again. Do not start another node."
          ends: block
        steps:
          - id: led
            title: Wait for `${inputs.node}` to become active
            wait: vault.leader
            until: result.known
            timeout: 2m
            help: "It must be unsealed, and may lack an external plugin: `${logCommand(inputs.node)}`"
          - id: same
            title: Is it the same cluster?
            check: vault.identity
            expect: result.agrees
            otherwise:
              finish: stopped
              say:
                - when: result.said == 0
                  say: >-
                    `${inputs.node}` is sealed or unreachable again, so it is unknown whether the snapshot was the right one.
                    Keep clients away until its `status` shows the cluster ID ${result.cluster_id}.
                - else: >-
                    *Wrong snapshot*: `${inputs.node}` reports another cluster ID than ${result.cluster_id}. Keep clients away.
                    Once that node is down, start this runbook again with the right snapshot. Do not overwrite the data that you
                    moved aside: it can still bring the new version back.
                  offer: self
          - id: data
            title: Check the data on `${inputs.node}`
            manual:
              - Use your own token, and abort if anything is wrong.
              - "1. Audit devices: if they cannot write, every request fails."
              - 2. Mounts, auth methods and policies.
              - 3. A secret whose value you know.
            secrets: true
            commands:
              - { only: kubernetes, run: "kubectl exec -it ${first_pod} -n ${space} -- ${program} login" }
              - { only: kubernetes, run: "kubectl exec -it ${first_pod} -n ${space} -- ${program} secrets list" }
              - else: ${program} secrets list -address=${address}
              - { only: kubernetes, run: "kubectl exec -it ${first_pod} -n ${space} -- ${program} audit list" }
              - else: ${program} audit list -address=${address}
            labels: { done: The data is right }
          - id: scale_to_all
            phase: Rejoin
            title: Start the other pods
            when: all_emptied && nodes.expected > 1
            do: kubernetes.scale-up
            with: { replicas: "${nodes.expected}" }
  - id: growth
    summary: Let the other nodes join it empty, and unseal them.
    stop:
      check: cluster.next-step
      when: leads_on && (result.leader == "" || result.kind == "fix-kms")
      say: ${result.summary}
      ends: block
    steps:
      - id: join
        title: Join the other nodes
        remedy: { kind: unseal, outage: true }
        manual:
          - when: "!moved_aside"
            say: First make sure that each has ${inputs.version} and an *empty* data directory.
          - needs: scale_to_all
            say: Kubernetes starts them, and they join through `retry_join`.
          - elseWhen: on_kubernetes
            say: Start their pods. They join through `retry_join`.
          - else: Start them one at a time, and wait until each has joined through `retry_join`.
          - { only: shamir, say: Unseal each with the old key shares. }
          - warning: Do not start a node on the data that you moved aside.
        textFirst: "!moved_aside"
        commands:
          - { when: has(steps.scale_to_all) || (on_kubernetes && !all_stopped), run: "kubectl get pods -n ${space}" }
          - { elseWhen: on_kubernetes, run: "${scaleCommand(nodes.expected)}" }
          - else: ${startCommand(others)}
          - { only: shamir, run: "${unsealCommand(others)}" }
        labels: { skip: A node does not join }
        help: With auto-unseal, they stay sealed unless `${inputs.node}` has restarted since the restore.
        watch:
          check: vault.upgrade-order
          with: { target: "${inputs.version}" }
          until: result.settled && result.voters >= nodes.voters
          every: 2s
  # A node whose data may not have been moved aside must not be started.
  - { id: strength, title: "Is every node back?", when: leads_on && moved_aside, check: cluster.next-step }
  - id: completion
    when: has(steps.strength) && steps.strength.is_unfinished
    steps:
      - id: keep_claims
        title: Before the recovery
        only: kubernetes
        say:
          - "The StatefulSet needs all its pods: `${scaleCommand(nodes.expected)}`"
          - { needs: stop_healing, say: "If the run ends early, resume self-healing yourself." }
          - warning: Do not delete a claim until you have copied out the data that you moved aside.
      - { id: last_recovery, title: Recover the cluster, include: recover-cluster }
names:
  others: nodes.api.endpoints.map(each, each.name).filter(name, name != inputs.node)
