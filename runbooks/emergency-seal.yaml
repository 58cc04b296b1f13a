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
inCharge: { fromPhase: Seal, explains: [key-service-away, kms-key-disabled, seal-backend-fails] }
inputs:
  cluster: { type: cluster, label: vault_cluster }
  reason: { type: string, default: "", description: What happened? Approvers read this. }
names:
  nodes: steps.situation
  leader: steps.leader
  # An unreachable node may be unsealed.
  may_serve: nodes.unsealed > 0 || nodes.sealed == 0 || nodes.hidden || nodes.lost_voter_names.size() >= nodes.quorum
  measure: steps.?measure.?answer.orValue("seal everything")
  mounted: steps.mounted
  it_is_over: has(steps.enough) && steps.enough.answer == "it is over"
  took_measure: >-
    has(steps.revoke_tokens) || has(steps.by_hand) || has(steps.revoke_prefix) || has(steps.block) || has(steps.disable)
  seal: steps.seal
  seal_type: steps.?seal.?type.orValue("")
  shamir: has(seal) && !seal.auto_unseal
  restart_seals: product == "vault" && seal_lasts
  k8s: steps.kubernetes
  set: steps.set
  heals: has(steps.healers) && steps.healers.active.size() > 0
  healers_unread: has(k8s) && k8s.reads && !has(steps.healers)
  unsealer: steps.?kubernetes.?unsealer.orValue("")
  is_owned: steps.?kubernetes.?owner.orValue("") != ""
  # An operator may have the key shares too.
  may_be_undone: is_owned || unsealer != ""
  seal_lasts: shamir && !may_be_undone
  stops_operator: k8s.operator_deployment != "" && has(steps.healers) && !still_heals
  may_open: may_serve || may_be_undone
  must_close: may_open && !(has(set) && set.replicas == 0 && set.pods == 0)
  may_delete_claims: has(set) && !set.keeps_volumes
  keeps_volumes: "has(steps.retained) ? steps.retained.keeps_volumes : has(set) && set.keeps_volumes"
  may_lose_data: has(set) && !keeps_volumes
  still_heals: heals && !has(steps.stop_healers)
  to_suspend: steps.healers.unconfigured.filter(name, name != "an operator" || !has(steps.stop_operator))
  scaling_is_unsafe: may_delete_claims || (has(set) && k8s.acts && still_heals)
  pod_restart_seals: k8s.configured && seal_lasts
  can_scale: k8s.acts && keeps_volumes
  # A seal that lasts keeps the pods with their logs. Any other may not outlast a second gate.
  scales_first: must_close && can_scale && !seal_lasts && set.replicas > 0
  can_seal: has(steps.leader_now) && steps.leader_now.known
  may_be_open: steps.after.open || steps.after.silent > 0
  scaled_first: has(steps.scale) || has(steps.scale_by_hand)
  scaled: scaled_first || has(steps.scale_rest)
  not_sealed: "has(steps.after_rest) ? steps.after_rest.open_nodes : steps.after.open_nodes"
  no_pods: has(steps.pods) && steps.pods.replicas == 0 && steps.pods.pods == 0
  # Raft may also have members that the configuration lacks.
  hides_nodes: '!no_pods && (steps.closed.blind_spot != "" || nodes.voters > steps.closed.expected)'
  unproven: "hides_nodes || (!no_pods && (steps.closed.silent > 0 || steps.closed.expected == 0))"
  at_zero: scaled || (has(steps.pods) && steps.pods.replicas == 0)
  # For the rounds of the watch.
  at_zero_now: at_zero || (has(steps.size) && steps.size.replicas == 0)
  must_outlast: is_owned && !stops_operator && !has(steps.guard)
  leads_again: has(steps.leads) && steps.leads.known
  reopened: steps.?still.?open_nodes.orValue(steps.guard.open_nodes)
goal:
  - check: vault.open-nodes
    when: "!it_is_over"
    with: { scaled_to_zero: "${at_zero}" }
    expect: "!result.open && !result.scaled_up && !result.scale_unknown"
    shows:
      yes: No node reports unsealed.
      no: &state
        - { when: result.open, say: "Unsealed: ${result.open_nodes}." }
        - { elseWhen: result.scaled_up, say: The StatefulSet is scaled up. }
        - { elseWhen: result.scale_unknown, say: "Kubernetes is unreachable, so sealwatch may miss a new pod." }
        - { elseWhen: 'result.blind_spot != "" && !scaled', say: "${result.blind_spot}" }
        - else: No node reports unsealed.
        - { when: result.silent > 0, say: "Unreachable: ${result.silent_nodes}." }
    unverified:
      - when: hides_nodes || (!no_pods && result.blind_spot != "")
        say: >-
          sealwatch cannot see every node, so one may be unsealed. Run `${program} status` on each host. When you know
          what to revoke, start the runbook reopen-after-seal.
        offer: reopen-after-seal
  - check: vault.open-nodes
    when: "!it_is_over && unproven && !has(steps.silent)"
    expect: result.silent == 0 && result.expected > 0
    shows:
      yes: Every node is reachable.
      no: nobody has confirmed that the unreachable nodes are stopped, so they may be unsealed.
  - check: kubernetes.stateful-set
    when: may_be_undone
    expect: unsealer == "" || (result.replicas == 0 && result.pods == 0)
    shows:
      yes: The StatefulSet has ${count(result.pods, "pod")}.
      no: [{ say: "the seal does not last while `${unsealer}` can unseal a pod. Stop the pods.", offer: self }]
    unverified:
      - when: is_owned && !stops_operator && !has(steps.stop_operator)
        say: Unless it is stopped, ${k8s.operator} may reopen the cluster.
        offer: self
  - check: kubernetes.self-healing
    when: (is_owned && k8s.operator_deployment != "") || (healers_unread && at_zero)
    expect: result.active.size() == 0
    shows:
      yes: Self-healing is off.
      no: [{ say: "${result.active} can reopen the cluster.", offer: self }]
  - check: kubernetes.access
    when: has(k8s) && (k8s.configured || k8s.in_pods) && !k8s.reads
    expect: result.owner == "" && result.unsealer == ""
    shows:
      yes: The StatefulSet has no operator or unsealing sidecar.
      no: [{ say: an operator or a sidecar may undo the seal. Start this runbook again to stop it., offer: self }]
    unverified:
      - when: "!result.reads"
        say: >-
          sealwatch could not check for an operator or a sidecar that undoes the seal. Look for them in the StatefulSet's
          `ownerReferences` and containers, and stop them.
      - { when: "!result.configured", say: "To let sealwatch check, set `clusters[].kubernetes`." }
      - { elseWhen: "!result.reads", say: Start this runbook again when sealwatch can read Kubernetes., offer: self }
  - check: vault.quota
    when: it_is_over && has(steps.block)
    with: { name: sealwatch-emergency }
    expect: result.exists
    shows: { yes: The quota is set., no: "the quota sealwatch-emergency is gone, so logins are not limited." }
  - check: vault.auth-method
    when: it_is_over && has(steps.disable)
    with: &method { path: "${steps.method.answer}" }
    expect: &disabled "!result.exists || result.mount != mounted.mount"
    shows: { yes: "${mounted.mount} is disabled.", no: "${mounted.mount} is enabled again." }
  - check: vault.leader
    when: it_is_over && !took_measure
    expect: took_measure
    shows:
      yes: A measure was taken.
      no:
        - say: this run revoked and limited nothing, so the attacker may still have access. Start the runbook emergency-seal again.
          offer: emergency-seal
steps:
  # No first-look, because seconds count. These checks need no token, so a blocked audit device does not delay them.
  - { id: situation, phase: Decide, title: Check the nodes, check: vault.cluster-nodes }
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

  - id: tokens
    when: measure == "one token"
    steps:
      - id: how_to_list
        title: Find the stolen tokens
        say: &list_tokens |
          To list the attacker's tokens, log in as a Vault admin and run this as sealwatch's user, beside its configuration:
          ```
          ${program} print token | sealwatch audit-log search --cluster ${inputs.cluster} --token-file - --file AUDIT_LOG --accessor HASH_IN_THE_LOG --list leaked-${formatDate(now, "HHmmss")}
          ```
      - id: which_list
        title: Which tokens?
        ask: Name the list from that command, or answer `none` to revoke in a terminal.
        answer: { type: string, pattern: "[a-z0-9][a-z0-9_-]{0,62}", default: none }
      - id: listed
        title: Read the list
        when: has(steps.which_list) && steps.which_list.answer != "none"
        check: investigation.list
        with: { list: "${steps.which_list.answer}" }
        expect: result.found && result.count > 0
        fold: false
        shows:
          both:
            - { when: result.count > 0, say: '${count(result.count, "token")}: ${result.names}.' }
            - { elseWhen: result.found, say: The list is empty. }
            - else: There is no list `${steps.which_list.answer}`.
            - when: result.unresolved > 0
              say: >-
                It omits ${count(result.unresolved, "accessor")} of the log: expired, in another namespace, or batch
                tokens, which work until they expire or their parent is revoked.
        otherwise: { say: sealwatch has nothing to revoke. }
      - id: revoke_tokens
        title: Revoke these tokens
        when: has(steps.listed) && steps.listed.count > 0
        do: vault.revoke-list
        with: { list: "${steps.which_list.answer}" }
      - id: by_hand
        title: Revoke the token in your terminal
        when: has(steps.which_list) && !has(steps.revoke_tokens)
        manual: |
          Do not revoke the last admin token before you have tested another: from Vault 2.0, key shares alone make no root token.
          - With its accessor: run command 2 with your own token.
          - With the token itself: in a new shell, enter it at command 1, then run command 3.

          Its children are revoked too. Then try the token.
        textFirst: true
        secrets: true
        commands:
          - { when: product == "openbao", run: read -rs BAO_TOKEN && export BAO_TOKEN }
          - else: read -rs VAULT_TOKEN && export VAULT_TOKEN
          - ${program} token revoke -address=${leader.address} -accessor ACCESSOR
          - ${program} token revoke -address=${leader.address} -self
        labels: { done: It gets a 403 }
        help:
          - >-
            - An accessor from an audit log is only a hash, and revokes nothing even if Vault reports success.
            `sealwatch audit-log search` finds the real one. Do not paste it into Slack.
          - >-
            - A token with thousands of children works for minutes, because they go first.
            `token renew -increment=1s -accessor ACCESSOR` expires it at once, unless it is periodic or not renewable.

  - id: prefix
    title: Which lease prefix?
    when: measure == "one prefix"
    ask: >-
      Type it down to the role or user: `database/creds/readonly`, `auth/userpass/login/alice`. A namespace goes in
      front. Cut off the source first: an attacker who can still log in gets new leases.
    answer: { type: string, pattern: '[^\s/][^\s]{0,200}' }
  - id: revoke_prefix
    title: Revoke these leases
    when: has(steps.prefix)
    do: vault.revoke-prefix
    with: { prefix: "${steps.prefix.answer}" }

  - id: method
    title: Which auth method?
    when: measure == "one auth method"
    ask: Type its path without `auth/`, like `userpass` or `oidc/staff`. In a namespace, `NAMESPACE/auth/userpass`.
    answer: { type: string, pattern: '[^\s/][^\s]{0,100}' }
  - id: mounted
    title: Find the auth method
    when: has(steps.method)
    check: vault.auth-method
    with: *method
    expect: result.exists
    otherwise:
      finish: stopped
      say: >-
        No auth method has the path `${steps.method.answer}`. There are ${result.paths + result.elsewhere}. Nothing was
        changed. Start the runbook emergency-seal again.
      offer: emergency-seal
  - id: how
    title: Slow it down, or disable it?
    when: has(mounted)
    ask: |
      - Slowing down *does not lock the attacker out*: each address still gets one request to ${mounted.mount} every 3 minutes, per serving node, and tokens stay valid. It limits you too, so first destroy the stolen secret ID or change the password.
      - Disabling revokes all its tokens, and deletes its configuration and roles for good.
    answer: { type: enum, options: [block, disable] }
    labels: { block: Slow down logins, disable: Disable and delete it }
  - id: block
    title: Slow down its logins
    when: has(steps.how) && steps.how.answer == "block"
    do: vault.rate-limit-quota-set
    with: { name: sealwatch-emergency, path: "${mounted.mount}/", rate: 1, interval_seconds: 180, strict: true }
  - id: replication
    title: Does it reach other clusters?
    when: has(steps.how) && steps.how.answer == "disable"
    check: vault.replication-peers
    expect: result.peers == ""
    otherwise: { say: "*It is disabled there too.* For a local auth method, that applies only to DR secondaries." }
  - id: disable
    title: Disable the auth method
    when: has(steps.how) && steps.how.answer == "disable"
    remedy:
      kind: discard
      typed: true
      irreversible: Disabling ${mounted.mount} deletes its roles and configuration for good, and logs out all its users.
    ifSkipped: ${mounted.mount} stays as it is, so the attacker can still log in.
    rollback: Enable the auth method again, and recreate its configuration and roles from what you saved.
    manual: >-
      *Command 3 deletes the roles and configuration of ${mounted.mount}*, logs out all its users, and can take minutes.
      First make sure that you have another login, and save what commands 1 and 2 show. They omit the method's own
      secrets, such as a bind password: get those from their source.
    textFirst: true
    help: From Vault 2.0, key shares make a root token only with a login or `enable_unauthenticated_access = ["generate-root"]`.
    commands:
      - when: mounted.namespace == ""
        run: ${program} auth list -address=${leader.address} -detailed
      - else: ${program} auth list -address=${leader.address} -namespace=${mounted.namespace} -detailed
      - when: mounted.namespace == ""
        run: ${program} list -address=${leader.address} ${mounted.roles_path}
      - else: ${program} list -address=${leader.address} -namespace=${mounted.namespace} ${mounted.roles_path}
      - when: mounted.namespace == ""
        run: ${program} auth disable -address=${leader.address} ${mounted.name}
      - else: ${program} auth disable -address=${leader.address} -namespace=${mounted.namespace} ${mounted.name}
    watch: { check: vault.auth-method, with: *method, until: *disabled }

  - id: enough
    title: Is the attacker locked out?
    when: measure != "seal everything"
    ask:
      - { when: "!took_measure", say: "*This run has revoked and limited nothing.*" }
      - { elseWhen: has(steps.block), say: "*Their tokens still work, and they can log in every 3 minutes.*" }
      - sealwatch cannot tell. Check the last five minutes of the audit log for their requests.
    answer: { type: enum, options: [it is over, seal everything] }
    labels: { it is over: "Yes, end this run", seal everything: "No, seal the cluster" }
    help:
      - when: product == "vault"
        say: >-
          Vault Enterprise 2 can accept external JWTs, which cannot be revoked. Set `enabled=false` on the issuer's
          profile in `sys/config/oauth-resource-server`.
  - id: not_sealed
    title: No seal is needed
    when: it_is_over
    finish: resolved
    say:
      - A person confirmed that the attacker is locked out; sealwatch has not verified it.
      - Find the secrets that the attacker read with `sealwatch audit-log search`, and change them where they are used.
      - &quota_left
        when: has(steps.block)
        say: >-
          The quota sealwatch-emergency still slows down ${mounted.mount}, whose tokens stay valid. Once the way in is
          closed: `${program} delete -address=${leader.address} sys/quotas/rate-limit/sealwatch-emergency`.
      - { when: has(steps.disable), say: "Recreate the roles of ${mounted.mount} before people need them." }

  - { id: kubernetes, phase: Seal, title: Check for Kubernetes, check: kubernetes.access }
  - { id: set, title: Read the StatefulSet, when: k8s.reads, check: kubernetes.stateful-set, onFailure: continue }
  - { id: healers, title: Check self-healing, when: k8s.reads, check: kubernetes.self-healing, onFailure: continue }
  - id: seal
    title: Read the seal type
    when: nodes.unsealed > 0 || (nodes.sealed > 0 && may_open)
    check: vault.seal-status
    with: { node: "${(nodes.unsealed_nodes + nodes.sealed_nodes)[0]}" }
  - id: reason
    title: Why seal?
    when: must_close && inputs.reason == "" && (leader.known || k8s.acts)
    ask: Tell the approvers in a few words.
    answer: { type: string }
  - { point: before-seal, when: must_close }
  - id: stop_healers
    title: Stop self-healing
    when: k8s.acts && heals
    do: kubernetes.stop-self-healing
    shows: Self-healing is off until the cluster is reopened.
  - { use: stop-operator, when: is_owned && !stops_operator, with: { operator: "${k8s.operator}" } }
  - id: healing
    title: Prepare the StatefulSet for scaling to 0
    when: must_close && !seal_lasts && scaling_is_unsafe
    manual:
      - when: may_delete_claims
        say: >-
          Do not scale it to 0 as it is: that may delete the data, because `whenScaled` is `Delete` or there is no volume
          claim. The command sets `Retain`; sealwatch then checks again.
      - when: still_heals
        say: Suspend ${steps.healers.active}, which would bring the pods back.
    commands:
      - when: may_delete_claims
        run: >-
          kubectl patch statefulset -n ${k8s.namespace} ${k8s.stateful_set} --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}'
  - id: retained
    title: Check that scaling keeps the data
    when: must_close && may_delete_claims
    check: kubernetes.stateful-set
    onFailure: continue
  - id: scale
    title: Stop every pod
    when: scales_first
    do: kubernetes.scale-to-zero
    shows: &scaled Every pod was told to stop.
    help: &more
      - when: scales_first && !shamir
        say: "- To keep the pods' memory as evidence, disable the KMS key, then reject and skip the scaling. The seal follows."
      - "- If the seal fails or hangs, skip it: the run then shows how to close each node."
      - "- Name the incident lead, and someone who tells the application owners."
      - when: leader.known
        say: >-
          - Only an unsealed cluster computes audit hashes, now or after reopening, as long as the device is not
          re-enabled. To search for a known value, find the device with `${program} audit list -address=${leader.address}`
          and run
          `read -rs VALUE && printf %s "$VALUE" | ${program} write -address=${leader.address} sys/audit-hash/DEVICE input=-`
      - when: has(seal) && !shamir
        say: "- Recovery keys do not unseal, but a new root token needs ${seal.threshold} of them."
      - { when: leader.known, say: *list_tokens }
    meanwhile: &checklist
      - &no_lasting
        when: unsealer != ""
        say: "*A seal does not last here:* `${unsealer}` unseals its pod. Stop the pods, or revoke its access to the key shares."
      - "Before it is closed, make sure that you can reopen it:"
      - { when: unsealer != "", say: "- Keep the stored key shares: they may be the only copy." }
      - elseWhen: shamir
        say: "- Phone ${seal.threshold} of the ${seal.shares} key holders: can they get their shares without this cluster?"
      - elseWhen: has(seal)
        say: "- Phone the owner of the `${seal.type}` key: can they log in without this cluster?"
      - { else: "- The seal type is unknown. Phone the key holders, or the owner of the KMS key." }
      - "- Fetch the passwords that reopening needs: VPN, bastion, pager."
      - { when: shamir, say: "- Switch off any job that enters key shares." }
      - else: >-
          - A restart undoes an auto-unseal node's seal. Disable the KMS key, unless another cluster uses it, or revoke
          the nodes' access to it. *Do not delete the key or schedule its deletion*: that destroys the data.
      - { when: seal_type == "awskms", say: "`aws kms disable-key --key-id KEY_ID`" }
      - when: seal_type == "gcpckms"
        say: "`gcloud kms keys versions disable VERSION --key KEY --keyring KEYRING --location LOCATION`"
      - when: seal_type == "azurekeyvault"
        say: "`az keyvault key set-attributes --vault-name VAULT --name KEY --enabled false`"
      - when: "!shamir && !k8s.configured"
        say: >-
          - Pause configuration management and supervisors: a sealed server may exit. For systemd, on every node (until
          its next reboot): `printf "[Service]\nRestart=no\n" | sudo install -D -m 644 /dev/stdin
          /run/systemd/system/${service}.service.d/90-incident.conf && sudo systemctl daemon-reload`
      - { when: k8s.configured, say: "- Pause autoscalers, drains, node upgrades and whatever deploys." }
      - when: has(steps.healers) && to_suspend.size() > 0
        say: Suspend ${to_suspend} yourself.
      - { when: still_heals, say: "Suspend ${steps.healers.active} yourself." }
      - { when: "!shamir && has(set) && set.liveness_probe", say: The liveness probe may restart a sealed pod. }
      - when: k8s.configured
        say: >-
          - Logs go with their pods: `kubectl logs -n ${k8s.namespace} statefulset/${k8s.stateful_set} --all-pods
          --all-containers --timestamps --tail=-1 > pods.log`
      - when: product == "vault" && (!has(seal) || seal.version.contains("+"))
        say: >-
          - Enterprise performance secondaries keep serving, and each needs its own seal:
          `vault read sys/replication/performance/status` lists them.
      - "- Copy the audit logs off the nodes."
  - id: scale_by_hand
    title: Stop every pod
    when: must_close && may_be_undone && !k8s.acts && keeps_volumes
    remedy: &at_any_cost { kind: stop, outage: true, despite: [all] }
    manual: A seal may be undone here within seconds. Scaling is a full outage, and deletes the pods' logs.
    textFirst: true
    commands: ["${scaleCommand(0)}"]
    ifSkipped: The run seals the nodes instead.
    help: *checklist
    watch: { check: kubernetes.stateful-set, until: result.replicas == 0 && result.pods == 0, every: 1s }
  - { id: leader_now, title: Find the active node again, when: must_close && !scaled_first, check: vault.leader }
  - id: seal_all
    title: Seal every node
    when: can_seal
    do: vault.seal-cluster
    with: { cluster: "${inputs.cluster}" }
    help: *more
    meanwhile: *checklist
  - id: without_gate
    when: must_close && !scales_first && !scaled_first && !can_seal
    steps:
      - id: no_gate
        title: No leader
        say: There is no leader, so sealwatch cannot revoke or seal. Closing the nodes is a full outage, and revokes nothing.
        warning: true
      - id: holders
        title: Prepare to close the nodes by hand
        manual: *checklist
        secrets: shamir
      - id: evidence
        title: Save the pods' logs
        when: k8s.configured
        manual: Logs go with their pods, and so does an audit log on stdout.
        commands:
          - >-
            kubectl logs -n ${k8s.namespace} statefulset/${k8s.stateful_set} --all-pods --all-containers --timestamps
            --tail=-1 > pods.log
        labels: { done: Saved, skip: No time }
        ifSkipped: Evidence that is not saved may be lost when the nodes stop.

  - { id: after, phase: Verify, title: Check every node, check: vault.open-nodes }
  - id: scale_rest
    title: Stop the pods that are not sealed
    when: can_scale && !scales_first && set.replicas > 0 && may_be_open
    do: kubernetes.scale-to-zero
    shows: *scaled
  - { id: after_rest, title: Check every node again, when: has(steps.scale_rest), check: vault.open-nodes }
  - id: stop_open
    title: Close ${not_sealed}
    when: not_sealed.size() > 0
    remedy: *at_any_cost
    manual:
      - "Still unsealed: ${not_sealed}."
      - &why { when: product == "vault", say: Vault cannot seal a standby. }
      - &why_openbao { else: OpenBao serves reads even without a leader. }
      - *no_lasting
      - when: may_lose_data && !scaled && !pod_restart_seals
        warning: &no_scaling "*Do not scale to 0*, which may delete the data."
      - { when: scaled, say: "Scaling has not stopped it. Delete each such pod, or end its process on its host." }
      - elseWhen: pod_restart_seals && !k8s.reads
        say: "Delete each such pod: it comes back sealed, unless a sidecar or an operator unseals it."
      - { elseWhen: pod_restart_seals, say: "Delete each such pod: it comes back sealed." }
      - &keep_claims { elseWhen: may_lose_data, say: Disable any KMS key first. Then delete each such pod. }
      - &scale_down { elseWhen: k8s.configured, say: "Scale to 0. Delete a pod that stays, or end its process." }
      - { elseWhen: restart_seals, say: "Restart it on its host: it comes back sealed." }
      - else: Stop it on its host.
      - &no_claim
        when: may_lose_data && set.replicas_with_data == 0
        say: "There is no data claim: *raft or file storage in a pod is deleted with it*, so copy that first."
      - &if_refused
        when: is_owned && !scaled
        say: An admission policy that refused the scaling may refuse these too. Then have it lifted, or power off the pod's host.
      - Send SIGKILL if it hangs.
    textFirst: may_lose_data
    commands:
      - { when: "!k8s.configured && restart_seals", run: "${restartCommand(not_sealed)}" }
      - { elseWhen: "!k8s.configured", run: "${stopCommand(not_sealed)}" }
      - elseWhen: "!scaled && !seal_lasts && !may_lose_data"
        run: ${scaleCommand(0)}
      - { when: k8s.configured, run: "${deletePodCommand(not_sealed)}" }
    help: &other_ways
      - when: product != "vault"
        say: "`bao operator seal -address=NODE_URL` needs no leader, only a token that may update sys/seal."
      - when: "!k8s.configured"
        say: >-
          If the nodes are pods: Kubernetes restarts one that exits or fails its liveness probe, until its StatefulSet has 0
          replicas. Do not scale it while `persistentVolumeClaimRetentionPolicy.whenScaled` is `Delete`: that deletes the data.
    watch: { check: vault.open-nodes, until: "!result.open", every: 1s, progress: *state }
  - id: restarted
    title: Wait until they are back, sealed
    when: has(steps.stop_open) && restart_seals && !scaled
    wait: vault.open-nodes
    until: result.silent_nodes.all(name, name in steps.after.silent_nodes) || result.open
    every: 1s
    timeout: 30s
    onFailure: continue
  - { id: pods, title: Count the pods, when: k8s.configured, check: kubernetes.stateful-set, onFailure: continue }
  - { id: closed, title: Check for unreachable nodes, check: vault.open-nodes }
  - id: silent
    title: Stop the unreachable nodes
    when: unproven
    remedy: *at_any_cost
    manual:
      - when: hides_nodes
        say: sealwatch cannot see every node. Run `${program} status` on each host, and close those that are not sealed.
      - { elseWhen: steps.closed.silent > 0, say: "Unreachable: ${steps.closed.silent_nodes}." }
      - else: sealwatch finds no node.
      - >-
        A hung or cut-off node may still be unsealed. From each host's console, end the process (SIGKILL if frozen) or
        power the host off, and keep it from starting again.
      - { when: k8s.configured, warning: "*Do not force-delete a Terminating pod*: its process keeps running." }
      - when: at_zero && has(set) && set.ordered
        say: This StatefulSet waits for pods that are not ready, so delete those yourself.
    commands:
      - { when: k8s.configured, run: "kubectl get pods -n ${k8s.namespace} -o wide" }
      - { elseWhen: hides_nodes, run: '${stopCommand("")}' }
      - else: ${stopCommand(steps.closed.silent_nodes)}
      - { when: "k8s.configured && !at_zero && !may_lose_data", run: "${scaleCommand(0)}" }
    help: *other_ways
    labels: { done: I saw them stopped }
  - id: sealed
    title: Result
    say:
      - { when: "no_pods && !steps.closed.open", say: The StatefulSet is scaled to 0 and has no pod. }
      - { elseWhen: hides_nodes, say: sealwatch cannot verify that every node is sealed. }
      - else: ${steps.closed.shut} of ${steps.closed.expected} nodes report sealed.
      - { when: has(steps.silent), say: A person confirmed that the unreachable nodes are stopped. }
      - { elseWhen: unproven, warning: "Warning: the unreachable nodes may be unsealed." }
      - { when: unsealer != "" && !no_pods, warning: "*This does not last* while `${unsealer}` can unseal a pod." }
      - when: is_owned && !stops_operator
        say: This lasts only while ${k8s.operator} is stopped, which sealwatch cannot check.
      - *quota_left
  - point: after-seal

  - id: rounds
    phase: Watch
    title: Watch for a node that comes back
    forEach: "[1, 2, 3]"
    as: round
    steps:
      - id: size
        title: Read the StatefulSet
        when: is_owned || (k8s.configured && !at_zero && round > 1)
        check: kubernetes.stateful-set
        onFailure: continue
      - id: guard
        title: Keep this run open while you investigate
        manual:
          - when: hides_nodes
            say: "*sealwatch cannot see every node, and may miss one that comes back.* Keep checking each host yourself."
          - else: sealwatch checks every second, and alerts the channel if a node comes back.
          - End the watch before reopening.
        labels: { skip: End the watch }
        ifSkipped: The cluster stays sealed, but this run no longer alerts you if a node comes back.
        help: The watch may last for days, and survives a restart of sealwatch.
        watch:
          check: vault.open-nodes
          with: &or_scaled_up { scaled_to_zero: "${at_zero_now}" }
          every: 1s
          until: result.open || result.scaled_up
          progress: *state
      # Bank-Vaults' chart reconciles once a minute.
      - id: outlasted
        title: Check for a minute that the operator stays stopped
        when: must_outlast && has(steps.size)
        wait: vault.open-nodes
        with: *or_scaled_up
        until: result.open || result.scaled_up || (!result.scale_unknown && age(steps.size.at_seconds) >= 70)
        every: 1s
        timeout: 2m
        onFailure: continue
      - id: not_outlasted
        title: The seal may not last
        when: must_outlast && !has(steps.outlasted)
        say: sealwatch has not seen that ${k8s.operator} leaves the cluster closed. A new run resumes the watch.
        offer: self
        finish: stopped
      - id: taken_over
        title: Check every node
        check: vault.open-nodes
        with: *or_scaled_up
        # The watch has no result when people ended it.
        expect: has(steps.guard)
        shows: { both: *state }
        otherwise:
          finish: resolved
          say:
            - say: The watch has ended; a new run resumes it. When you know what to revoke, start the runbook reopen-after-seal.
              offer: reopen-after-seal
            - { when: "!at_zero_now", say: "Do not silence VaultNodeSealed: when it resolves, a node is unsealed." }
      - id: scaled_up
        title: The StatefulSet is scaled up
        when: "!steps.guard.open"
        loud: true
        say: >-
          The StatefulSet of `${inputs.cluster}` was scaled up again. With auto-unseal and an enabled KMS key, its pods
          serve secrets within seconds. The Kubernetes audit log says who scaled it.
      - id: alarm
        title: A node is unsealed
        when: steps.guard.open
        loud: true
        say:
          - warning: "*Unsealed again on ${inputs.cluster}: ${steps.guard.open_nodes}.*"
          - when: product == "vault"
            say: Stolen tokens work as soon as ${count(nodes.quorum, "node is", "nodes are")} unsealed.
          - else: Stolen tokens can read secrets now.
          - "Stand by: the step that closes it follows in seconds."
          - { when: unsealer != "", say: "`${unsealer}` unseals every pod that runs." }
          - { elseWhen: shamir, say: Find out who entered key shares. }
          - else: "Find what started it: a supervisor, a probe, an autoscaler, configuration management or a reboot."
      - id: healers_now
        title: Check self-healing
        when: can_scale
        check: kubernetes.self-healing
        onFailure: continue
      - id: stop_healers_again
        title: Stop self-healing again
        when: has(steps.healers_now) && steps.healers_now.active.size() > 0
        do: kubernetes.stop-self-healing
        shows: Find out who switched it on.
      - use: stop-operator
        when: is_owned && (!can_scale || k8s.operator_deployment == "")
        with: { operator: "${k8s.operator}" }
        ids: { stop_operator: stop_operator_again }
      - { id: scale_again, title: Stop every pod again, when: can_scale, do: kubernetes.scale-to-zero, shows: *scaled }
      - id: election
        title: Wait for an election
        when: "!has(steps.scale_again)"
        wait: vault.leader
        until: result.known
        every: 1s
        timeout: 15s
        onFailure: continue
        fold: true
      - { id: leads, title: Find the active node, when: "!has(steps.scale_again)", check: vault.leader }
      - id: seal_again
        title: Seal every node again
        when: leads_again
        do: vault.seal-cluster
        with: { cluster: "${inputs.cluster}" }
        meanwhile: Until this seal, stolen tokens work. With no approver at hand, reject and skip it to close the nodes by hand.
      - id: still
        title: Check every node again
        when: leads_again || has(steps.scale_again)
        check: vault.open-nodes
        with: *or_scaled_up
      - id: stop_again
        title: Stop what came back
        when: "!has(steps.still) || steps.still.open || steps.still.scaled_up"
        remedy: *at_any_cost
        manual:
          - { when: reopened.size() > 0, say: "Still unsealed: ${reopened}." }
          - else: The StatefulSet is scaled up.
          - *why
          - *why_openbao
          - { when: k8s.configured && may_lose_data, warning: *no_scaling }
          - { when: "!k8s.configured", say: "Stop it on its host, and keep it from starting at boot." }
          - *keep_claims
          - *scale_down
          - *no_claim
          - *no_lasting
          - *if_refused
          - Switch off what brought it back.
          - { when: "!shamir", say: "With auto-unseal, disable the KMS key.", warning: Do not delete the key. }
        textFirst: may_lose_data
        commands:
          - { when: "!k8s.configured", run: "${stopCommand(reopened)}" }
          - { elseWhen: "!may_lose_data", run: "${scaleCommand(0)}" }
          - { elseWhen: reopened.size() > 0, run: "${deletePodCommand(reopened)}" }
        help: *other_ways
        watch:
          check: vault.open-nodes
          with: *or_scaled_up
          until: "!result.open && !result.scaled_up && !result.scale_unknown"
          every: 1s
          progress: *state
  - id: too_often
    title: Check every node
    check: vault.open-nodes
    with: { scaled_to_zero: "${at_zero}" }
    expect: "!result.open && !result.scaled_up"
    otherwise:
      finish: stopped
      say: &three_times >-
        A node came back three times, and the watch has ended. Find what starts or unseals the nodes. With auto-unseal,
        disable the KMS key; do not delete it. Then start the runbook emergency-seal again.
      offer: emergency-seal
  - { id: watch_again, title: The watch has ended, say: *three_times, offer: emergency-seal, warning: true }
onCancel:
  steps:
    - { id: left, title: Check every node, check: vault.open-nodes, fold: false }
    - id: unwatched
      title: This run no longer watches
      say:
        - If the cluster is to stay open, switch back on what you switched off, above all any KMS key.
        - *quota_left
        - { when: has(steps.stop_healers), say: Self-healing is still off. The runbook reopen-after-seal restores it. }
        - {
            when: has(steps.stop_operator),
            say: 'To resume the operator, which reopens the cluster: `${operatorCommand("resume")}`',
          }
