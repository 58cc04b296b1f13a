# yaml-language-server: $schema=../docs/runbook.schema.json
id: reopen-after-seal
aliases: [reopen, undo seal, end lockdown, unseal after emergency]
title: Reopen after an emergency seal
meaning: The cluster was sealed to stop an attacker. This runbook unseals it, and revokes stolen access before clients return.
impact: No client gets a secret until then. A seal revokes nothing, so stolen tokens work again from the first unseal.
verify: The revoked tokens are refused, every node is unsealed and has caught up, and one is active.
escalate: >-
  Wake enough key holders, or the owner of the KMS key. Revocations need two approvers. Do not reopen until the incident
  lead knows how the attacker got in.
departs: >-
  The usual advice is to unseal first and investigate later. Here you keep clients out, unseal only a quorum, revoke,
  and then unseal the rest. With auto-unseal a restart unseals a node; recovery keys do not. A StatefulSet at 0 gets all
  its pods back at once, so clients must be out before that.
rollback: >-
  The runbook emergency-seal closes the cluster again. Owners of revoked tokens must log in again. A keyring rotation
  cannot be undone, and does no harm. For a node that was lost for good, see the runbook recover-cluster.
explicit: true
foldChecks: true
owner: the maintainers of sealwatch
reviewed: 2026-12-28
drillEvery: 180d
inCharge: { procedure: reopening }
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  # No first-look: it would send sealwatch's token to a cluster that may not be safe yet, and delay the revocations.
  - id: unchallenged
    stop:
      check: run.superseded
      with: { by: sealing }
      when: result.found
      say: >-
        ${result.leader} is sealing ${inputs.cluster} again in ${result.run_id}. Follow that run, and keep clients out.
        If that seal is called off, start this runbook again to finish the reopening.
      offer: self
    steps:
      - use: reopen-after-seal.prepare
      - use: reopen-after-seal.quorum
        summary: >-
          Unseal only a quorum. With auto-unseal, enable the KMS key and restart the nodes. A StatefulSet at 0 is scaled up.
        byHand: [{ only: shamir, run: '${unsealCommand("")}' }]
      - use: reopen-after-seal.revoke
        summary: >-
          As soon as a node is active: revoke the attacker's tokens and leases. If they could read the storage, rotate the
          encryption key.
        byHand: ["${program} token revoke -accessor ACCESSOR"]
      - use: reopen-after-seal.rest
        summary: Unseal the other nodes.
      - use: reopen-after-seal.admit
  - id: resume_operator
    title: Resume the operator
    when: resumes_by_hand
    manual: Until then, ${k8s.operator} repairs and renews nothing. It applies every change made to `${k8s.owner}` since.
    commands: ['${operatorCommand("resume")}']
    labels: { done: It runs again }
  - id: done
    title: What comes next
    say:
      - Take a snapshot. Keep the audit logs and earlier snapshots as evidence. Record who decided and changed what, and when.
      - when: "!list_is_revoked && !prefix_is_revoked"
        say: "*sealwatch has revoked nothing.*"
      - when: rotation_unanswered && steps.still.expected > 1
        warning: Do not move the leadership to a standby that was not restarted, because it may lack the new key.
      - when: still_suspended
        warning: &suspended "*Still suspended: ${steps.healers.stopped}.* Resume it yourself, or start this runbook again."
        offer: self
      - elseWhen: k8s.configured && !has(steps.healers)
        say: Self-healing may still be off. Check Argo CD, Flux or the operator.
goal:
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows: { yes: Every node is unsealed., no: "only ${result.unsealed} of ${result.expected} nodes are unsealed." }
    unverified:
      - { when: skipped.size() > 0, say: "${inputs.cluster} is unsealed, but this run skipped ${skipped}." }
      - { when: result.blind_spot != "", say: "${result.blind_spot} Run `${program} status` on each host." }
      - when: (skipped.size() > 0 || result.blind_spot != "") && still_suspended
        say: *suspended
        offer: self
  - check: vault.leader
    expect: result.known
    shows: { yes: "`${result.node}` is active.", no: "${inputs.cluster} has no leader." }
  - check: cluster.problems
    when: clients_are_in
    expect: result.is.balancer_down == "not-there"
    timeout: 1m
    shows:
      yes: No load balancer that sealwatch watches fails.
      no: the clients' address still fails. Check the load balancer, and undo what kept clients out.
onCancel:
  steps:
    - id: left
      title: Check every node
      check: vault.open-nodes
      fold: false
      shows:
        - when: result.open
          say: >-
            Unsealed: ${result.open_nodes}. Stolen tokens work there unless they were revoked. To close the cluster
            again, start the runbook emergency-seal.
          offer: emergency-seal
        - { elseWhen: result.blind_spot != "", say: "${result.blind_spot}" }
        - else: No node reports unsealed.
        - when: has(steps.scale_up) && !result.open
          say: But this run scaled the StatefulSet up, and with auto-unseal its pods unseal themselves.
    - id: left_stale
      title: Could revoked tokens still work?
      when: has(k8s) && !clients_are_in
      check: cluster.stale-nodes
    - id: still_cut_off
      title: Clients may still be locked out
      needs: left_stale
      say:
        - when: steps.left_stale.nodes.size() > 0
          warning: "*Keep clients out*: revoked tokens may still work on ${steps.left_stale.nodes}."
        - elseWhen: k8s.configured
          say: >-
            To let clients in again:
            `kubectl patch service -n ${k8s.namespace} NAME --type merge --patch '{"spec":{"selector":{"incident":null}}}'`
        - { else: "To let clients in again, on every node: `sudo nft delete table inet sealwatch`" }
names:
  nodes: steps.situation
  k8s: steps.kubernetes
  set: steps.set
  at_zero: has(set) && set.replicas == 0 && set.replicas_with_data > 0
  # Discovery finds only pods that exist. While some are missing, the data claims say which nodes there are.
  by_claims: at_zero || (has(set) && set.replicas > nodes.expected && set.replicas_with_data > 0)
  leads_on: attended && !dry_run
  # Of a reading of cluster.next-step:
  is_blocked: result.leader == "" || result.kind == "fix-kms"
  leader: steps.active
  # What people have answered and done outlasts a recovery.
  list_name: steps.?which_list.?answer.orValue(steps.revocation.list)
  prefix: steps.?prefix.?answer.orValue(steps.revocation.prefix)
  list_is_revoked: has(steps.revoke_list) || steps.revocation.list_revoked == "true"
  prefix_is_revoked: has(steps.revoke_prefix) || steps.revocation.prefix_revoked == "true"
  secrets_are_changed: has(steps.credentials) || steps.reopening.secrets_changed == "true"
  clients_are_in: has(steps.let_in) || steps.?reopening.?clients_in.orValue("") == "true"
  rotation_unanswered: has(steps.rotate) && !has(steps.rotate.replaced_term)
  still_suspended: "!has(steps.restore_healers) && has(steps.healers) && steps.healers.stopped.size() > 0"
  resumes_by_hand: k8s.owner != "" && (k8s.operator_deployment == "" || !k8s.acts)
  skipped_revocations: >-
    (list_name in ["", "none"] || list_is_revoked ? [] : ["revoking the list " + list_name])
    + (prefix in ["", "none"] || prefix_is_revoked ? [] : ["revoking " + prefix])
    + (has(steps.by_hand) ? [] : ["revoking the remaining access"])
  skipped_changes: >-
    (steps.?storage.?answer.orValue("") == "yes" && !has(steps.rotate) ? ["rotating the encryption key"] : [])
    + (secrets_are_changed ? [] : ["changing the stolen secrets"])
  skipped: >-
    (has(steps.cut_off) ? [] : ["keeping clients out"]) + skipped_revocations + skipped_changes
    + (has(steps.cut_off) && !clients_are_in ? ["letting clients in"] : [])
    + (resumes_by_hand && !has(steps.resume_operator) ? ["resuming the operator"] : [])
