# yaml-language-server: $schema=../docs/runbook.schema.json
id: restart-standbys
aliases: [reload keyring]
title: Restart the standbys one at a time
meaning: The standbys must load something anew, such as the keyring after an interrupted key rotation.
impact: The active node stays up. Failure tolerance is one lower during each restart. Shamir needs the key holders.
verify: Every standby was seen to restart, is unsealed and has caught up.
escalate: If a node does not come back, do not restart another. Page the owner of the cluster.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
explicit: true
foldChecks: true
inCharge: { procedure: rolling, fromPhase: Restart }
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - use: rolling-checks
    phase: Check
    summary: Check that every node is unsealed.
    with: { work: restart, leader: false }
  - id: each
    phase: Restart
    title: One standby at a time
    summary: "For each standby, as long as the same node stays active:"
    forEach: steps.look.nodes.unsealed_nodes.filter(name, name != leader)
    as: turn
    stop:
      title: Is the same node active?
      check: vault.leader
      when: "!result.known || result.node != leader"
      say: The leader has changed or is gone. Do not restart another node. Start the runbook diagnose.
      offer: diagnose
    steps:
      - use: restart-approach
        summary: >-
          Wait until every node is healthy. With auto-unseal, test the KMS. On Kubernetes, check that a new pod gets the
          same image.
      - use: restart-node
        summary: Restart the node, and keep its data. Wait until it is unsealed, has caught up, and stays healthy.
        byHand:
          - { only: hosts, run: "${restartCommand(node)}" }
          - { only: kubernetes, run: "${deletePodCommand(node)}" }
          - { only: shamir, run: "${unsealCommand(node)}" }
        with:
          node: ${node}
          process: ${steps.before.process}
          later: ${steps.order.remaining_names.filter(name, !(name in [node, steps.order.leader])).join(",")}
          version: ${steps.before.version}
          pod: ${steps.?current_pod.?name.orValue(node)}
          shamir: ${!steps.seal.auto_unseal && steps.kube.unsealer == ""}
          threshold: ${steps.seal.threshold}
          address: ${steps.order.next_address}
          voters: ${steps.order.voters}
          stable: 5s
goal:
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows: { yes: Every node is unsealed., no: "only ${result.unsealed} of ${result.expected} nodes are unsealed." }
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: [{ say: there is no leader. Start the runbook recover-cluster., offer: recover-cluster }]
  - check: vault.upgrade-order
    expect: result.remaining_names.all(name, name == result.leader)
    shows: { yes: No standby is left to restart., no: "not every standby has restarted. ${result.states}" }
onCancel:
  steps:
    - { id: states, title: "In what state are the nodes?", check: vault.upgrade-order }
    - id: undo
      title: State of the restart
      say:
        - when: "!has(steps.states)"
          warning: sealwatch could not read the nodes. Do not restart one until `sealwatch status` says Healthy.
        - elseWhen: steps.states.settled
          say: ${steps.states.states}
        - else: "${steps.states.states} *Do not restart another node* until every node is healthy."
          warning: true
          offer: recover-cluster
names:
  leader: steps.look.leader.node
  node: steps.?order.?next.orValue("")
