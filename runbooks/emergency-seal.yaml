# yaml-language-server: $schema=../docs/runbook.schema.json
id: emergency-seal
aliases:
  - seal
  - emergency
  - lockdown
  - lock down
  - breach
  - compromised
  - hacked
  - attack
  - intrusion
  - token leaked
  - root token leaked
  - panic
  - stop access
  - kill switch
title: Emergency seal
meaning: An attacker can read secrets. This runbook revokes their access, or seals the whole cluster.
impact: >-
  A seal is a full outage: no secrets, logins, renewals or certificates. It revokes nothing, so stolen secrets and
  database users stay valid.
verify: >-
  Every node reports sealed, or someone saw that its process is stopped, or the StatefulSet has no pod. A valid token
  reads nothing on any node, standbys included.
byHand:
  - say: Would revoking the leaked token be enough? A seal stops every client.
  - say: Make sure that the key holders can reopen the cluster.
  - say: "Auto-unseal: switch off whatever restarts nodes."
    only: auto-unseal
  - say: "Seal each active node in turn: `vault operator seal -address=NODE_ADDRESS`"
  - say: Ask every node with `vault status`. Stop those that are still unsealed.
escalate: >-
  Wake two approvers and the incident lead. Before the seal, reach enough key holders, or the owner of the KMS key:
  nobody else can reopen the cluster.
departs: >-
  The usual advice is to seal once, but `operator seal` seals one node and a standby takes over. So this runbook seals
  and checks every node. Vault seals only the active node, so people close the last standbys. With auto-unseal a restart
  undoes the seal, and one OpenBao node serves reads without a leader, so sealwatch keeps watching. On Kubernetes with
  auto-unseal, an unsealing sidecar or an operator, it scales the StatefulSet to 0 instead.
rollback: >-
  The runbook reopen-after-seal unseals the cluster, and revokes stolen access before clients return. Revoked tokens and
  leases do not come back, nor do the roles of a disabled auth method.
owner: the maintainers of sealwatch
reviewed: 2026-12-28
drillEvery: 180d
explicit: true
foldChecks: true
inCharge: { procedure: sealing, fromPhase: Seal }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  reason: { type: string, default: "", description: "What happened? Approvers read this." }
steps:
  # No first-look, because seconds count. These checks need no token, so a blocked audit device does not delay them.
  - id: situation
    phase: Decide
    title: Check the nodes
    summary: >-
      Decide what stops the attacker. Seal if the extent is unknown, or if keys, storage or audit are in doubt.
    check: vault.cluster-nodes
  - { id: leader, title: Find the active node, check: vault.leader }
  - id: measure
    title: What stops the attacker?
    when: leader.known
    ask: >-
      If you know the misused token, role or login, revoke it: other clients keep working. Seal if the extent is
      unknown, or keys, storage or audit are in doubt.
    answer: { type: enum, options: [one token, one prefix, one auth method, seal everything] }
    labels:
      one token: Revoke tokens
      one prefix: Revoke a role's leases
      one auth method: Restrict logins
      seal everything: Seal the cluster
  - use: emergency-seal.revoke
    summary: "If you know which access is misused, take it away:"
  - use: emergency-seal.prepare
    summary: >-
      Make sure that you can reopen the cluster: phone the key holders, or the owner of the KMS key. Switch off whatever
      restarts or unseals nodes, and copy the logs.
  - use: emergency-seal.seal
  - use: emergency-seal.verify
    summary: Check every node. Close each node that is still unsealed or does not answer.
    byHand:
      - ${statusCommand("")}
      - { only: hosts, run: '${stopCommand("")}' }
      - { only: kubernetes, run: '${deletePodCommand("")}' }
  - { point: after-seal, when: "!is_untouched" }
  - use: emergency-seal.watch
    summary: While you investigate, watch for a node that comes back. If one does, seal or stop it again.
onCancel:
  steps:
    - { id: left, title: Check every node, check: vault.open-nodes }
    - { id: left_seal, title: Check for a seal in force, check: cluster.problems }
    - id: unwatched
      title: What is left
      say:
        - when: has(steps.left_seal) && steps.left_seal.is.unsealed_during_seal == "there"
          say: >-
            A seal is still in force, but stolen tokens may work on ${steps.left.open_nodes}. Keep clients out. Close
            those nodes, or lift the seal with the runbook reopen-after-seal.
          offer: reopen-after-seal
        - else: >-
            If this run or an earlier one has closed a node, the seal stays in force until the runbook reopen-after-seal
            lifts it. If not, switch back on what you switched off, above all any KMS key.
        - needs: block
          say: >-
            The quota sealwatch-emergency still slows down ${mounted.mount}, whose tokens stay valid. Once the way in is
            closed: `${program} delete -address=${leader.address} sys/quotas/rate-limit/sealwatch-emergency`.
        - { needs: stop_healers, say: Self-healing is still off. The runbook reopen-after-seal restores it. }
        - needs: stop_operator
          say: 'To resume the operator, which reopens the cluster: `${operatorCommand("resume")}`'
names:
  nodes: steps.situation
  leader: steps.leader
  # An unreachable node may be unsealed.
  may_serve: nodes.unsealed > 0 || nodes.sealed == 0 || nodes.hidden || nodes.lost_voter_names.size() >= nodes.quorum
  mounted: steps.mounted
  it_is_over: has(steps.enough) && steps.enough.answer == "it is over"
  seal: steps.seal
  shamir: has(seal) && !seal.auto_unseal
  k8s: steps.kubernetes
  set: steps.set
  heals: has(steps.healers) && steps.healers.active.size() > 0
  unsealer: steps.?kubernetes.?unsealer.orValue("")
  is_owned: steps.?kubernetes.?owner.orValue("") != ""
  # An operator may have the key shares too.
  may_be_undone: is_owned || unsealer != ""
  seal_lasts: shamir && !may_be_undone
  stops_operator: k8s.operator_deployment != "" && has(steps.healers) && !still_heals
  may_open: may_serve || may_be_undone
  must_close: may_open && !(has(set) && set.replicas == 0 && set.pods == 0)
  keeps_volumes: "has(steps.retained) ? steps.retained.keeps_volumes : has(set) && set.keeps_volumes"
  may_lose_data: has(set) && !keeps_volumes
  still_heals: heals && !has(steps.stop_healers)
  can_scale: k8s.acts && keeps_volumes
  # A seal that lasts keeps the pods with their logs. Any other may not outlast a second gate.
  scales_first: must_close && can_scale && !seal_lasts && set.replicas > 0
  scaled_first: has(steps.scale) || has(steps.scale_by_hand)
  scaled: scaled_first || has(steps.scale_rest)
  no_pods: has(steps.pods) && steps.pods.replicas == 0 && steps.pods.pods == 0
  # Raft may also have members that the configuration lacks.
  hides_nodes: '!no_pods && (steps.closed.blind_spot != "" || nodes.voters > steps.closed.expected)'
  at_zero: scaled || (has(steps.pods) && steps.pods.replicas == 0)
  is_untouched: steps.closed.open && !has(steps.seal_all) && !scaled && !has(steps.stop_open)
