# yaml-language-server: $schema=../docs/runbook.schema.json
id: restart-standbys
aliases: [reload keyring]
title: Restart the standbys one at a time
meaning: The standbys must load something anew, such as the keyring after an interrupted key rotation.
impact: The active node stays up. Failure tolerance is one lower during each restart. Shamir needs the key holders.
verify: Every standby is unsealed and has caught up. sealwatch takes your word for the restart itself.
escalate: If a node does not come back, do not restart another. Page the owner of the cluster.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
explicit: true
foldChecks: true
inCharge: { procedure: rolling, fromPhase: Restart }
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: nodes
    phase: Check
    title: Is every node unsealed?
    summary: Check that every node is unsealed.
    check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    otherwise:
      finish: stopped
      say: Do not restart a node yet. Start the runbook recover-cluster.
      offer: recover-cluster
  - { id: leader, title: "Which node is active?", check: vault.leader }
  - { id: kube, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: each
    phase: Restart
    title: One standby at a time
    summary: "For each standby, as long as the same node stays active:"
    forEach: steps.nodes.unsealed_nodes.filter(name, name != steps.leader.node)
    as: node
    stop:
      title: Is the same node active?
      check: vault.leader
      when: "!result.known || result.node != steps.leader.node"
      say: The leader has changed or is gone. Do not restart another node. Start the runbook diagnose.
      offer: diagnose
    steps:
      - id: seal
        title: "Read the seal of `${node}`"
        summary: "With auto-unseal: test the KMS."
        check: vault.seal-status
        with: &node { node: "${node}" }
      - use: kms-guard
        with: { node: "${node}", unfinished: "Fix that, and start this runbook again." }
      - id: restart
        title: Restart `${node}`
        summary: Restart the node, and keep its data.
        remedy: { kind: restart, node: "${node}" }
        manual:
          - Restart only `${node}`, and keep its data.
          - only: shamir
            say: It comes back sealed, so have ${count(steps.seal.threshold, "key holder")} ready before you run this.
          - only: kubernetes
            say: "Make sure that no upgrade is pending: the new pod gets the StatefulSet's current image."
        textFirst: true
        commands:
          - { only: kubernetes, run: "${deletePodCommand(node)}" }
          - else: ${restartCommand(node)}
        labels: { done: Restarted }
      - id: comeback
        summary: With a Shamir seal, the key holders unseal it. Wait until it has caught up.
        byHand: [{ only: shamir, run: "${unsealCommand(node)}" }]
        needs: restart
        steps:
          - id: up
            title: Wait for `${node}` to start
            wait: vault.health
            with: *node
            until: result.unsealed || result.sealed
            timeout: 3m
          - { use: unseal, with: *node }
          - id: unsealed
            title: Wait for `${node}` to unseal
            wait: vault.health
            with: *node
            until: result.unsealed
            timeout: 3m
          - id: healthy
            title: Wait for `${node}` to rejoin
            wait: vault.caught-up
            with: *node
            until: result.caught_up && result.healthy
            timeout: 3m
      - id: unfinished
        title: Not every standby is done
        when: "!has(steps.unsealed) || !has(steps.healthy)"
        say: "`${node}` was not seen to restart and rejoin. Do not restart another node until it is healthy."
        offer: diagnose
        finish: stopped
goal:
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows: { yes: Every node is unsealed., no: "only ${result.unsealed} of ${result.expected} nodes are unsealed." }
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: [{ say: there is no leader. Start the runbook recover-cluster., offer: recover-cluster }]
