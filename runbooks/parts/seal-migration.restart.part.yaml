# Restarts each node with its final configuration.
steps:
  - id: restarts
    title: Restart each node with its final configuration
    forEach: "has(steps.ended) ? steps.ended.restart_names : []"
    as: node
    steps:
      - id: steady
        title: Wait until the cluster can spare `${node}`
        wait: vault.seal-migration
        with: &at_node { to: "${inputs.to}", node: "${node}" }
        every: 1s
        until: can_spare_a_node
        timeout: 5m
      - id: stop
        title: Stop `${node}`
        needs: steady
        remedy: &restart { kind: restart, node: "${node}", outage: steps.steady.single }
        manual:
          - only: kubernetes
            say: "Make sure that the update strategy is `OnDelete` before you change the chart's values."
          - { when: to_shamir, say: First remove the whole `seal` stanza from its configuration. }
          - elseWhen: steps.steady.stage == "old"
            say: First add the other nodes' `seal` stanza to its configuration.
          - else: Keep its `seal` stanza.
          - Stop only `${node}`, with SIGTERM.
          - { when: steps.steady.leader == node, say: "It is active, so requests fail until there is a new leader." }
        textFirst: on_kubernetes || to_shamir || steps.steady.stage == "old"
        commands:
          - { only: kubernetes, run: "${deletePodCommand(node)}" }
          - else: ${stopCommand(node)}
        watch:
          check: vault.seal-migration
          with: *at_node
          every: 1s
          until: result.stage != steps.steady.stage || another_is_lost
          progress:
            - { when: another_is_lost, say: "Do not stop any node: the cluster lost ${result.lost_names}." }
            - { elseWhen: result.stage == steps.steady.stage, say: Still running. }
            - { else: Stopped. }
      - id: start_again
        title: Start `${node}`
        when: has(steps.stop) && steps.stop.stage != steps.steady.stage
        remedy: *restart
        manual:
          - { only: kubernetes, say: Its new pod starts by itself. }
          - { when: to_shamir, say: "`${node}` comes back sealed." }
          - else: "Do not enter a share: `${node}` must unseal itself."
            warning: true
        commands: [{ only: hosts, run: "${startCommand(node)}" }]
        help: "It does not start: read the end of its log. `cannot seal migrate` means that it has the old configuration."
        watch:
          check: vault.seal-migration
          with: *at_node
          every: 1s
          until: has_started
          progress:
            - when: result.stage in ["old", "sealed-old"]
              say: >-
                It started with the old configuration. Do not enter a share: with `-migrate` it would migrate the seal back.
                Correct the file, and restart it.
            - { elseWhen: result.stage == "away", say: It does not answer. }
            - { elseWhen: result.stage == "sealed-new" && !to_shamir, say: "Sealed, waiting for its KMS." }
            - else: It has the new seal.
      - use: migration-unseal
        when: has(steps.start_again) && steps.start_again.stage != "new"
        with: *at_node
        ids: { unseal: unseal }
        prefix: final_
      - id: back
        title: Did `${node}` come back with the new seal?
        check: vault.seal-migration
        with: *at_node
        expect: has(steps.start_again) && steps.start_again.stage != "waiting" && result.stage == "new"
        otherwise:
          finish: stopped
          say:
            - "`${node}` was not seen to come back with its final configuration."
            - The storage has the new seal. Do not start a node with the old configuration.
            - { say: "Bring every node back, then start this runbook again: it resumes here.", offer: self }
names:
  on_kubernetes: steps.kube.configured
