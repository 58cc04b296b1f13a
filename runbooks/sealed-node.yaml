# yaml-language-server: $schema=../docs/runbook.schema.json
id: sealed-node
aliases: [sealed, unseal, unseal node, sealed standby, sealed pod, key shares, locked]
title: Sealed node
alerts: [VaultNodeSealed]
meaning: The node runs, but cannot decrypt its storage. Until it is unsealed it answers no request and has no vote.
impact: One sealed node lowers the failure tolerance. Without a quorum, no secret can be read and no lease renewed.
verify: The node is unsealed, the cluster has a leader, and the node has caught up with it.
byHand:
  - say: Ask whether it was sealed on purpose. Do not unseal it until you know.
  - say: "Read the seal type: `vault status -address=<address>`"
  - say: "Shamir seal: each key holder runs `vault operator unseal -address=<address>`"
    only: shamir
    remedy: unseal
  - say: "Auto-unseal: look for the KMS error in the log of <node>, and fix that first."
    only: auto-unseal
  - say: Check that `vault status` shows `Sealed false`.
escalate: >-
  Shamir seal: wake as many key holders as the threshold. Auto-unseal: wake the owner of the KMS key. If the key is
  deleted, wake the cluster's owner at once: the unsealed nodes then hold the only readable copy of the data.
departs: >-
  The usual advice is to restart the node. But while the KMS fails, every restarted node stays sealed, so this runbook
  checks the key first. Before it wakes key holders, it rules out a seal on purpose and a node that was removed from
  raft. It never asks for recovery keys: they cannot unseal.
rollback: None is needed. At most, sealwatch evicts the pod of a node that is not unsealed. Its volumes stay.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 90d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  node:
    { type: node, label: vault_node, description: "The sealed node. If several are, choose any: the others follow." }
names:
  nodes: steps.look.nodes
  leader: steps.look.leader
  # OpenBao does not tell a node that it was removed, and leaves it unsealed.
  is_stale: has(steps.look.problems) && inputs.node in steps.look.problems.nodes.stale_node
  spared: "has(steps.deliberate) ? steps.deliberate.nodes.sealed_on_purpose : []"
  left_sealed: spared + nodes.non_member_names
  intent_unknown: '!has(steps.deliberate) || steps.deliberate.is.sealed_on_purpose == "unknown"'
  shares_rejected: has(steps.look.problems) && steps.look.problems.is.rejected_shares == "there"
  by_kms: "!has(steps.seal) || (steps.seal.auto_unseal && !steps.seal.migration)"
goal:
  - check: vault.health
    with: &node { node: "${inputs.node}" }
    expect: result.unsealed
    shows:
      yes: ${inputs.node} is unsealed.
      no: [{ when: result.reachable, say: "${inputs.node} is still sealed." }, else: "${inputs.node} is unreachable."]
  - check: vault.leader
    expect: result.known
    shows: { yes: "${result.node} is the active node.", no: "${inputs.cluster} has no leader." }
  - check: vault.caught-up
    when: has(steps.listed)
    with: *node
    expect: result.caught_up
    timeout: 10s
    shows:
      {
        yes: "${inputs.node} has caught up.",
        no: "${inputs.node} is unsealed, but has not caught up with the active node.",
      }
steps:
  - { id: look, phase: Diagnose, title: Check the cluster, include: first-look }
  - id: deliberate
    title: Was it sealed on purpose?
    check: cluster.problems
    with: *node
    expect: result.on_purpose == "" || result.forbids.unseal == ""
    shows:
      both:
        - { when: result.on_purpose != "", say: Yes. }
        - { elseWhen: result.is.sealed_on_purpose == "unknown", say: "Unknown: sealwatch cannot read its runs." }
        - else: Not through sealwatch.
    otherwise: { finish: stopped, say: "${result.on_purpose}" }
  - id: balancer
    title: This address is not a node
    when: nodes.balancer == inputs.node && !(inputs.node in nodes.sealed_nodes)
    say: >-
      `${inputs.node}` is a load balancer or a proxy. Start this runbook for the node that `/vault status` names, or
      find it with `${program} status` on each machine.
    offer: self
    finish: stopped
  - { id: answers, title: Does the node answer?, check: vault.health, with: *node }
  - id: left_out
    title: It is not a raft member
    when: inputs.node in nodes.non_member_names && !(steps.answers.reachable && leader.known)
    say:
      - Do not start or unseal `${inputs.node}` with its old data.
      - { when: leader.known, say: &rejoin It can rejoin only with empty raft data. Do not wipe any other node. }
      - else: It can rejoin only empty, once the members have a leader. Start the runbook no-leader.
        offer: no-leader
    finish: stopped
  - id: neighbour
    title: Read the seal type from another node
    when: "!steps.answers.reachable && nodes.unsealed + nodes.sealed > 0"
    check: vault.seal-status
    with: { node: "${(nodes.unsealed_nodes + nodes.sealed_nodes)[0]}" }
    onFailure: continue
  - { id: kube, title: Is the cluster on Kubernetes?, check: kubernetes.access }
  - { use: inspect-pod, when: steps.kube.reads, with: *node }
  - id: silent
    title: Does it answer now?
    when: "!steps.answers.reachable && !(has(steps.neighbour) && steps.neighbour.auto_unseal)"
    check: vault.health
    with: *node
    expect: result.reachable
    otherwise:
      finish: stopped
      say:
        - sealwatch cannot tell whether `${inputs.node}` is sealed.
        - when: has(steps.pod) && steps.pod.ready
          say: Its pod is ready, so check the network between sealwatch and the pod.
        - { elseWhen: has(steps.pod), say: Check its pod's events and log under Details. }
        - else: Check its machine, its process and the network.
        - when: has(steps.neighbour)
          say: "Once it runs, it needs key shares: start this runbook again."
          offer: self
        - else: If its log shows a KMS error, do not restart any node, and start the runbook kms-unavailable.
          offer: kms-unavailable
        - { say: "If the machine is gone for good, start the runbook lost-peer.", offer: lost-peer }
  - id: reachable
    when: steps.answers.reachable || has(steps.silent)
    steps:
      - id: has_data
        title: Does it have data?
        check: vault.health
        with: *node
        expect: "!result.reachable || result.initialized"
        otherwise:
          finish: stopped
          say: >-
            `${inputs.node}` is empty, not sealed, and found no node to join. Do not initialize it: that creates a second
            cluster. Check that the right volume is mounted. If its data is lost, start the runbook lost-peer.
          offer: lost-peer
      - id: spare
        title: May it be stopped?
        when: is_stale
        check: cluster.remedy
        with: { kind: stop, nodes: "${[inputs.node]}" }
      - id: member
        title: It was removed from the cluster
        when: is_stale || (has(steps.has_data) && steps.has_data.removed)
        say:
          - { when: is_stale, say: "`${inputs.node}` was removed from raft, and serves old secrets." }
          - else: "`${inputs.node}` was removed from raft. Do not unseal it."
          - { when: has(steps.spare) && steps.spare.objection == "", say: Stop it now. }
          - elseWhen: has(steps.spare)
            say: "Take it out of the load balancer. Do not stop it: ${steps.spare.objection}"
          - *rejoin
        finish: stopped
      - { id: seal, title: Read its seal, check: vault.seal-status, with: *node }
  - id: not_sealed
    when: has(steps.seal) && !steps.seal.sealed
    steps:
      - id: leaderless
        title: Is there a leader?
        when: "!leader.known"
        check: vault.leader
        expect: result.known
        otherwise:
          finish: stopped
          say: "`${inputs.node}` is not sealed. Do not wipe, remove or initialize any node. Start the runbook no-leader."
          offer: no-leader
      - id: already
        title: Is it still sealed?
        check: vault.seal-status
        with: *node
        expect: result.sealed
        fold: true
        otherwise: { finish: resolved, say: "`${inputs.node}` is not sealed any more." }
  - id: membership
    title: Is it still a raft member?
    when: has(steps.seal) && leader.known && nodes.ha != "lock"
    check: vault.raft-peers
    with: *node
    onFailure: continue
    fold: true
    expect: result.peer_known
    otherwise:
      finish: stopped
      say:
        - "`${inputs.node}` was removed from raft (members: ${result.voter_names}). Do not unseal it: its data is old."
        - *rejoin
  - id: summary
    title: Before you unseal
    when: intent_unknown || shares_rejected || steps.deliberate.on_purpose + steps.deliberate.upgrade != "" || spared.size() > 0
    say:
      - { when: intent_unknown, say: sealwatch cannot tell whether it was sealed on purpose. Ask in the channel first. }
      - { elseWhen: steps.deliberate.on_purpose != "", say: "${steps.deliberate.on_purpose}" }
      - { elseWhen: spared.size() > 0, warning: "Do not unseal ${spared}: sealed on purpose." }
      - { when: has(steps.deliberate), say: "${steps.deliberate.upgrade}" }
      - when: shares_rejected
        say: >-
          The last key shares seem to have been rejected. After a snapshot restore, restart `${inputs.node}`, which is
          sealed anyway, and use the key shares of the cluster that the snapshot is from.
  - id: tolerance
    title: Impact
    when: leader.known && nodes.margin == 0 && !by_kms
    say: ${inputs.cluster} is up, but one more failure takes it down. Do not restart other nodes.
    warning: true
  - point: before-unseal
  - id: migration
    phase: Unseal
    title: Finish the seal migration on `${inputs.node}`
    when: has(steps.seal) && steps.seal.migration
    remedy: { kind: unseal, node: "${inputs.node}" }
    manual: A seal migration is pending. First ask the person who began it. Then enter the shares of the *old* seal at the prompt.
    textFirst: true
    commands:
      - when: steps.kube.configured
        run: kubectl exec -it -n ${steps.kube.namespace} ${steps.?pod.?name.orValue(inputs.node)} -- ${program} operator unseal -migrate
      - else: ${program} operator unseal -migrate -address=${steps.seal.address}
    watch: { check: vault.seal-status, with: *node, until: "!result.sealed" }
  - id: queue
    title: Which nodes are sealed now?
    when: has(steps.seal) && !steps.seal.auto_unseal && !steps.seal.migration
    check: vault.cluster-nodes
  - id: several
    title: Several nodes are sealed
    when: has(steps.queue) && steps.queue.sealed_nodes.filter(n, !(n in left_sealed)).size() > 1
    say: Each node needs the key shares. Ask the key holders to stay until the last one is unsealed.
  - id: each
    title: Unseal the nodes
    when: has(steps.queue)
    forEach: >-
      steps.queue.sealed_nodes.filter(n, n == inputs.node)
      + steps.queue.sealed_nodes.filter(n, n != inputs.node && !(n in left_sealed))
    as: node
    steps: [{ use: unseal, with: { node: "${node}" } }]
  - id: kms
    title: Restore auto-unseal
    when: by_kms
    include: kms-unavailable
  - { use: rejoined, phase: Verify, with: *node }
  - id: others
    title: Have the others caught up?
    forEach: >-
      steps.after.unsealed_nodes.filter(n, n != inputs.node
      && (n in nodes.sealed_nodes || (has(steps.queue) && n in steps.queue.sealed_nodes)))
    as: node
    steps:
      - id: caught
        title: Wait until `${node}` has caught up
        wait: vault.caught-up
        with: { node: "${node}" }
        until: result.caught_up && result.healthy
        timeout: 3m
        onFailure: continue
  - point: after-unseal
  - id: done
    title: Follow up
    say:
      - when: steps.after.ha != "lock" && !has(steps.listed)
        say: >-
          Whether it has caught up was not verified: run `${program} operator raft autopilot state`. sealwatch needs
          `clusters[].token` with the policy from `sealwatch policy all`, and `raftNodeId` where raft's ids differ.
      - when: steps.after.sealed_nodes.exists(n, !(n in left_sealed))
        say: "Still sealed: ${steps.after.sealed_nodes.filter(n, !(n in left_sealed))}. Start this runbook for one of them."
        offer: self
      - when: "!by_kms"
        say: "Find out why it was sealed: check its log for a restart, and its audit log for `sys/seal`."
