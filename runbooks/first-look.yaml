# yaml-language-server: $schema=../docs/runbook.schema.json
id: first-look
aliases: [overview, quick check]
title: Check the state of a cluster
meaning: >-
  The first three questions in any incident: what is wrong, which nodes are up, and which is active. The other
  runbooks begin with this one.
impact: It only reads, and works without a token and without a leader.
verify: "`sealwatch status` says the same."
escalate: If it names a problem, start the runbook diagnose. That one also says what helps.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
explicit: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: problems
    title: What is wrong?
    summary: Read which problems the cluster has.
    check: cluster.problems
    shows:
      - when: result.on_purpose != "" && result.forbids.unseal != ""
        warning: ${result.says}
      - elseWhen: result.count > 0
        say: ${result.says}
      - else: No problem is known.
      - { when: result.in_charge != "", warning: "${result.in_charge}" }
  - id: nodes
    title: Check all nodes
    summary: Count the unsealed, sealed and unreachable nodes.
    byHand: ['${statusCommand("")}']
    check: vault.cluster-nodes
    shows:
      - { when: result.blind_spot != "", say: "${result.blind_spot} What it can see:" }
      - ${result.unsealed} of ${result.expected} nodes unsealed, ${result.sealed} sealed, ${result.unreachable} unreachable.
  - id: leader
    title: Is there a leader?
    summary: Find the active node.
    check: vault.leader
    shows:
      - when: result.known
        say: "`${result.node}` is the leader."
      - else: No leader.
gives:
  problems: steps.problems
  nodes: steps.nodes
  leader: steps.leader
