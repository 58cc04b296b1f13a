# yaml-language-server: $schema=../docs/runbook.schema.json
id: emergency-seal
aliases:
  [
    seal,
    emergency,
    lockdown,
    lock down,
    breach,
    compromised,
    hacked,
    attack,
    token leaked,
    root token leaked,
    panic,
    stop access,
    kill switch,
  ]
title: Emergency seal
meaning: >-
  An intruder gets secrets: a token leaked, a machine was taken over, or it is not yet known how far it goes. This
  runbook is the emergency stop. It first offers smaller measures, which are often enough.
impact: >-
  A sealed cluster serves nothing: no secret, no login, no renewal, no certificate. Applications fail one by one, as
  what they hold expires. Nothing is revoked while it is sealed: an intruder's database user stays valid until the
  cluster is open again. A seal does not take back what was already read.
verify: >-
  Every node says in its own sys/seal-status that it is sealed, or a person saw on its machine that its process is
  stopped, or Kubernetes says that the StatefulSet has no pod. A read with a valid token gets nothing on any node,
  standbys included.
byHand:
  - Would revoking the leaked token be enough? A seal stops every client.
  - Make sure that the key holders can reopen the cluster.
  - "Auto-unseal: switch off whatever restarts nodes."
  - "Seal each active node in turn: `vault operator seal -address=NODE_ADDRESS`"
  - Ask every node with `vault status`. Stop those that are still unsealed.
escalate: >-
  Wake two approvers for the seal, and the person who leads the incident. Before you seal, reach enough holders of key
  shares, or the owner of the KMS key: without them the cluster cannot be opened again.
departs: >-
  The usual advice is to seal once. But `operator seal` seals one node: a standby takes over at once, and secrets keep
  flowing. So this runbook seals every node at its own address, and asks each whether it is sealed. HashiCorp's Vault
  seals only the leader, so there it seals one leader after the other, and people close the nodes that are left. With
  auto-unseal a restart unseals a node again, and a single OpenBao node answers reads without a leader. So people first
  switch off what restarts nodes, and sealwatch then watches the sealed cluster. On Kubernetes a sealed pod with
  auto-unseal can be open again within seconds, so there sealwatch scales the StatefulSet to 0 in place of the seal.
rollback: >-
  The runbook reopen-after-seal unseals the cluster, and revokes what was misused before clients come back. A revoked
  token or lease does not come back, and a disabled auth method has lost its roles.
owner: the maintainers of sealwatch
reviewed: 2026-12-28
drillEvery: 180d
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  own_stop: stopCommand("") != "systemctl stop " + service
  nodes: steps.situation
  leader: steps.leader
  # A node that does not answer may be unsealed.
  may_serve: >-
    nodes.unsealed > 0 || nodes.sealed == 0 || nodes.hidden || nodes.lost_voter_names.size() >= nodes.quorum
  list_name: steps.which_list.answer
  method: steps.method.answer
  mounted: steps.mounted
  it_is_over: has(steps.enough) && steps.enough.answer == "it is over"
  seal: steps.seal
  shamir: has(seal) && !seal.auto_unseal
  restart_seals: product == "vault" && shamir
  had_leader: has(steps.leader_now) && steps.leader_now.known
  k8s: steps.kubernetes
  set: steps.set
  was_at_zero: has(set) && set.replicas == 0 && set.pods == 0
  must_close: may_serve && !was_at_zero
  keeps_volumes: "has(steps.retained) ? steps.retained.keeps_volumes : has(set) && set.keeps_volumes"
  may_lose_data: has(set) && !keeps_volumes
  can_scale: k8s.acts && keeps_volumes
  # A Shamir seal holds through restarts, and keeps the pods with their logs. Any other may not outlast a second gate.
  should_scale: k8s.acts && !shamir && set.replicas > 0
  scales_first: must_close && can_scale && should_scale
  scaled: has(steps.scale) || has(steps.scale_rest)
  not_sealed: "has(steps.after_rest) ? steps.after_rest.open_nodes : steps.after.open_nodes"
  no_pods: has(steps.pods) && steps.pods.replicas == 0 && steps.pods.pods == 0
  at_zero: scaled || (has(steps.pods) && steps.pods.replicas == 0)
  # These are for the rounds of the watch.
  at_zero_now: at_zero || (has(steps.size) && steps.size.replicas == 0)
  leads_again: has(steps.leads) && steps.leads.known
goal:
  - check: vault.open-nodes
    when: "!it_is_over"
    with: { scaled_to_zero: "${at_zero}" }
    expect: "!result.open && !result.scaled_up && !result.scale_unknown"
    shows:
      yes: No node answers as unsealed.
      no:
        - when: result.open
          say: "NOT SEALED NOW: ${result.open_nodes}. This run does not watch any more."
        - elseWhen: result.scaled_up
          say: THE STATEFULSET IS SCALED UP NOW. This run does not watch any more.
        - else: Kubernetes does not say whether the StatefulSet is still scaled to 0.
  - check: vault.open-nodes
    when: "!it_is_over && !no_pods && steps.closed.silent > 0 && !has(steps.silent)"
    expect: result.silent == 0
    shows:
      yes: Every node answers.
      no: "nobody has confirmed that these are stopped, and they may be unsealed: ${result.silent_nodes}."
steps:
  # No first-look here, because seconds count. Its diagnosis would add 4 s when a node is frozen, and more than 5 s when
  # an audit device blocks as well. These two checks need no token, so no audit device holds them up.
  - id: situation
    phase: Decide
    title: Look at all nodes
    check: vault.cluster-nodes
    shows: >-
      ${result.unsealed} of ${result.expected} nodes unsealed, ${result.sealed} sealed,
      ${result.unreachable} unreachable.
  - id: leader
    title: Does a node lead?
    check: vault.leader
    shows:
      - when: result.known
        say: "`${result.node}` leads."
      - else: No node leads.
  - id: cost
    title: What a seal costs
    when: may_serve && nodes.expected > 0
    say:
      - >-
        Sealing `${inputs.cluster}` stops every application that needs a secret from it, until people unseal
        ${count(nodes.expected, "node")}. A seal revokes nothing, and takes back no secret that was already read.
      - when: leader.known
        say: >-
          Do you know which token, role or login is misused? Then a smaller measure stops it, and all other clients go
          on working.
      - else: No node leads now, so nothing can be revoked. You can only seal the nodes, or stop their processes.
      - when: '!leader.known && product != "vault"'
        say: An OpenBao standby answers reads without a leader.
      - when: product == "vault"
        say: >-
          On Vault Enterprise, performance secondaries go on serving, and each needs a seal of its own.
          `vault read sys/replication/performance/status` names them.
  - id: measure
    title: What is enough?
    when: leader.known
    ask:
      - Which measure stops it?
      - '- "one token": one token or a few are misused, and you can name them.'
      - '- "one prefix": the credentials of one role are misused.'
      - '- "one auth method": the intruder logs in again and again.'
      - >-
        - "seal everything": you do not know how far it goes, or the cluster's own keys, storage or audit are in doubt.
    answer: { type: enum, options: [one token, one prefix, one auth method, seal everything] }

  # One token.
  - id: which_list
    phase: Revoke
    title: Which list?
    when: has(steps.measure) && steps.measure.answer == "one token"
    ask: >-
      Type the name of the list that `sealwatch audit-log search` made with `--list`, and nothing else. If there is no
      list, answer `none`: then you revoke in a terminal.
    answer: { type: string, pattern: "[a-z0-9][a-z0-9_-]{0,62}", default: none }
  - id: listed
    title: What does the list hold?
    when: has(steps.which_list) && list_name != "none"
    check: investigation.list
    with: { list: "${list_name}" }
    expect: result.found && result.count > 0
    shows:
      both:
        - when: result.count > 0
          say: '${count(result.count, "token")}: ${result.names}.'
        - elseWhen: result.found
          say: The list is empty.
        - else: There is no list of this name.
        - when: result.unresolved > 0
          say: >-
            The list leaves out ${count(result.unresolved, "accessor")} of the log. Such tokens have ended, belong to
            another namespace, or are batch tokens, which cannot be revoked and work until they expire or their parent
            is revoked.
    otherwise:
      say: There is no token in a list `${list_name}` of `${inputs.cluster}`.
  - id: revoke_tokens
    title: Revoke these tokens
    when: has(steps.listed) && steps.listed.count > 0
    do: vault.revoke-list
    with: { list: "${list_name}" }
  - id: by_hand
    title: Revoke it in a terminal
    when: has(steps.which_list) && !has(steps.revoke_tokens)
    manual:
      - Never put a token or its accessor into Slack.
      - >-
        - Is it the last token of an administrator? First make a second one and try it. From Vault 2.0 on, key shares
        alone make no root token.
      - "- Do you have the accessor? Run the second command, with a token of your own that may revoke."
      - "- Do you have the token itself? Run the first command, type the token at its prompt, and run the third."
      - >-
        - An accessor from an audit log is only a hash. It revokes nothing, even if Vault reports success.
        `sealwatch audit-log search` finds its token.
      - >-
        - The token's children end first. With thousands of them, it goes on working for minutes. To end it at once and
        its children after it, run `token renew -increment=1s -accessor ACCESSOR` in place of the second command. That
        does not work if the token is periodic or not renewable.
      - This also ends a root token and its children. Then try the token, and press Done only when it gets a 403.
    commands:
      - when: product == "openbao"
        run: read -rs BAO_TOKEN && export BAO_TOKEN
      - else: read -rs VAULT_TOKEN && export VAULT_TOKEN
      - ${program} token revoke -address=${leader.address} -accessor ACCESSOR
      - ${program} token revoke -address=${leader.address} -self

  # One prefix of leases.
  - id: prefix
    title: Which prefix?
    when: has(steps.measure) && steps.measure.answer == "one prefix"
    ask: >-
      Type the exact prefix, down to a role: `database/creds/readonly`, or `auth/userpass/login/alice` for the logins of
      one user. A namespace goes in front. A whole mount is refused. Stop the source first: an intruder who can still
      log in or ask gets new ones.
    answer: { type: string, pattern: '[^\s/][^\s]{0,200}' }
  - id: revoke_prefix
    title: Revoke everything below it
    when: has(steps.prefix)
    do: vault.revoke-prefix
    with: { prefix: "${steps.prefix.answer}" }

  # One auth method.
  - id: method
    title: Which auth method?
    when: has(steps.measure) && steps.measure.answer == "one auth method"
    ask: >-
      Type its path without `auth/` in front, such as `userpass` or `oidc/staff`. In a namespace, type
      `NAMESPACE/auth/userpass`.
    answer: { type: string, pattern: '[^\s/][^\s]{0,100}' }
  - id: mounted
    title: Is it there?
    when: has(steps.method)
    check: vault.auth-method
    with: { path: "${method}" }
    expect: result.exists
    shows:
      yes: ${result.mount} is there.
      no: ${result.mount} is not there.
    otherwise:
      finish: stopped
      say: >-
        No auth method has the path `${method}`. There are ${result.paths + result.elsewhere}. Nothing was changed:
        start this runbook again at once, with the right path.
  - id: how
    title: Block it, or disable it?
    when: has(steps.mounted)
    ask:
      - >-
        - "block" stops the logins: each address gets one request an hour through to ${mounted.mount}. You can take it
        back in a second. Tokens that were made there stay valid.
      - >-
        - "disable" at once ends every token that was ever made there. It also destroys the method's configuration and
        roles: logins work again only after you have written them anew by hand.
    answer: { type: enum, options: [block, disable] }
  - id: block
    title: Block its logins
    when: has(steps.how) && steps.how.answer == "block"
    do: vault.rate-limit-quota-set
    with: { name: sealwatch-emergency, path: "${mounted.mount}/", rate: 1, interval_seconds: 3600 }
  - id: disable
    title: Disable the auth method
    when: has(steps.how) && steps.how.answer == "disable"
    manual:
      - >-
        This destroys the roles and the configuration of ${mounted.mount}. It logs out every person and machine that
        logged in there.
      - >-
        1. Save what you must write again: the first two commands show it. They do not show the method's own secrets (a
        client secret, a bind password). Get those from their source.
      - >-
        2. Did this method make your own token? Then that ends too: first try another way in. From Vault 2.0 on, key
        shares are no way in, unless the server's file has `enable_unauthenticated_access = ["generate-root"]`.
      - 3. Run the third command. With many tokens it takes minutes.
      - This step ends by itself when the method is gone.
    commands:
      - when: mounted.namespace == ""
        run: ${program} auth list -address=${leader.address} -detailed
      - else: ${program} auth list -address=${leader.address} -namespace=${mounted.namespace} -detailed
      - when: mounted.namespace == ""
        run: ${program} list -address=${leader.address} auth/${mounted.name}/role
      - else: ${program} list -address=${leader.address} -namespace=${mounted.namespace} auth/${mounted.name}/role
      - when: mounted.namespace == ""
        run: ${program} auth disable -address=${leader.address} ${mounted.name}
      - else: ${program} auth disable -address=${leader.address} -namespace=${mounted.namespace} ${mounted.name}
    watch:
      check: vault.auth-method
      with: { path: "${method}" }
      until: "!result.exists || result.mount != mounted.mount"
      progress:
        - when: result.exists
          say: ${mounted.mount} is still there; ${count(result.methods, "method")}
        - else: ${mounted.mount} is gone; ${count(result.methods, "method")}

  # After a smaller measure.
  - id: enough
    title: Was it enough?
    when: has(steps.measure) && steps.measure.answer != "seal everything"
    ask:
      - >-
        Look at the audit log of the last minute: does the intruder still get through? "it is over" ends this run.
        "seal everything" goes on to the seal.
      - when: product == "vault"
        say: >-
          Vault Enterprise 2 can take outside JWTs instead of tokens, and no revocation ends those. Set `enabled=false`
          on the issuer's profile in `sys/config/oauth-resource-server`.
    answer: { type: enum, options: [it is over, seal everything] }
  - id: over
    title: Does the cluster go on?
    when: it_is_over
    check: vault.cluster-nodes
    shows: ${result.unsealed} of ${result.expected} nodes unsealed.
  - id: not_sealed
    title: No seal is needed
    when: it_is_over
    say:
      - when: has(steps.over)
        say: >-
          The smaller measure was enough, and `${inputs.cluster}` goes on: ${steps.over.unsealed} of
          ${steps.over.expected} nodes are unsealed.
      - else: The smaller measure was enough.
      - when: has(steps.block)
        say: >-
          The quota sealwatch-emergency still blocks ${mounted.mount}. Remove it when the way in is closed:
          `${program} delete sys/quotas/rate-limit/sealwatch-emergency`. Tokens that were made there before are still
          valid.
      - when: has(steps.disable)
        say: Write the roles of ${mounted.mount} again before people need them.
      - >-
        The intruder still knows what they read. Find out what that was (`sealwatch audit-log search`), and change those
        secrets where they are used.
    finish: resolved

  # Everything.
  - id: kubernetes
    phase: Prepare
    title: Does it run on Kubernetes?
    check: kubernetes.access
    shows: ${result.summary}.
  - id: set
    fold: false
    title: Read the StatefulSet
    when: k8s.reads
    check: kubernetes.stateful-set
    onFailure: continue
    shows:
      - ${result.summary}.
      - when: result.liveness_probe
        say: It has a liveness probe, which may restart a sealed pod.
      - &volumes
        when: result.keeps_volumes
        say: Scaling it to 0 keeps its volumes.
      - &no_volumes
        else: SCALING IT TO 0 MAY DELETE THE DATA, so sealwatch does not.
  - id: healers
    fold: false
    title: What would start its pods again?
    when: k8s.reads
    check: kubernetes.self-healing
    onFailure: continue
    shows: &healers
      - when: result.active.size() > 0
        say: "Active: ${result.active}."
      - else: Nothing under `kubernetes.selfHealing` is active.
      - when: result.unconfigured.size() > 0
        say: It seems to be managed by ${result.unconfigured}, which sealwatch cannot stop.
  - id: seal
    title: What opens it again?
    when: nodes.unsealed > 0 || (nodes.sealed > 0 && may_serve)
    check: vault.seal-status
    with: { node: "${(nodes.unsealed_nodes + nodes.sealed_nodes)[0]}" }
    shows:
      - when: result.auto_unseal
        say: Seal `${result.type}`, which unseals by itself at a restart.
      - else: Seal `${result.type}`, ${result.threshold} of ${result.shares} key shares.
  - id: holders
    title: Who opens it again?
    when: must_close
    manual:
      - Make sure of the way back *before* you seal. Telephone these people now; their names on a list are not enough.
      - when: "!has(seal)"
        say: >-
          1. No node told which seal it has, so look that up. Shamir needs the holders of key shares, and auto-unseal
          needs the KMS key.
      - elseWhen: seal.auto_unseal
        say: >-
          1. The seal is `${seal.type}`. Reach a person who may enable and use the KMS key, and who can log in there
          without this cluster. Recovery keys unseal nothing, but a new root token needs ${seal.threshold} of their
          ${count(seal.shares, "holder")}.
      - else: >-
          1. Reach ${seal.threshold} of the ${count(seal.shares, "holder")} of key shares. Each must be able to get at
          their share without this cluster.
      - >-
        2. Does the way back need a password from this cluster: for the VPN, the bastion, the KMS account, the pager?
        Get it out now.
      - 3. Say who leads the incident, and who tells the owners of the applications.
  - id: evidence
    title: Save what only an open cluster knows
    when: leader.known
    manual:
      - >-
        The audit log holds hashes. Only an unsealed cluster computes them (sys/audit-hash), and each audit device has
        its own.
      - "- Do you know who did it? Make the list of tokens to revoke now, with the first command."
      - >-
        - Do you want to search the log for a value that you know, such as a user? Compute its hashes now. The last
        command reads the value from a prompt, so it never stands on the command line.
      - >
        If every minute counts, press Done. You can do both when the cluster is open again, as long as the audit device
        is not enabled anew.
      - "Also make sure that the audit logs are shipped elsewhere: on the nodes, an intruder can delete them."
    commands:
      - sealwatch audit-log search --file AUDIT_LOG --from 24h --accessor HASH_IN_THE_LOG --list leaked
      - ${program} audit list -address=${leader.address}
      - read -rs VALUE && printf %s "$VALUE" | ${program} write -address=${leader.address} sys/audit-hash/DEVICE input=-
  - point: before-seal
    when: must_close
  - id: stop_healers
    title: Stop self-healing
    when: k8s.acts && has(steps.healers) && steps.healers.active.size() > 0
    do: kubernetes.stop-self-healing
    shows: The runbook reopen-after-seal starts it again.
  - id: healing
    title: Switch off what restarts nodes
    when: must_close
    manual:
      - when: shamir
        say: >-
          With a Shamir seal a restarted node stays sealed. But does a sidecar or a job hold key shares and unseal
          nodes? Then switch it off.
      - elseWhen: product == "vault"
        say: >-
          With auto-unseal *every restart unseals the node again*, and secrets flow as soon as a majority is unsealed.
      - else: >-
          With auto-unseal *every restart unseals the node again*, and that one node may answer reads at once, without
          the others.
      - when: "!shamir"
        say: A server may even exit when it is sealed, and its supervisor then starts it again.
      - >-
        1. With auto-unseal, the surest way is to *disable* the KMS key, or to take away the nodes' right to use it.
        Running nodes do not notice. First check whether another cluster uses the same key. Never delete the key or
        schedule its deletion: the data would be gone for good.
      - when: k8s.configured
        say: >-
          2. A pod's log and memory go with the pod, and so does an audit log on stdout. If they are evidence and there
          is time, save the logs with the first command.
      - else: >-
          2. systemd: run the first command on every node. `systemctl show -p Restart` must then say `no`. A reboot of
          the machine undoes it.
      - when: has(set) && !set.keeps_volumes
        say: >-
          3. *Do not scale it to 0 as it is*: `whenScaled` is `Delete`, or the data is on no volume claim. The second
          command sets `Retain`, and sealwatch looks again when you press Done.
      - elseWhen: has(set) && should_scale
        say: >-
          3. Next, sealwatch asks to scale to 0 in place of the seal. That stops every node at once, and needs no
          leader, token or audit device. To keep the pods and their memory, disable the KMS key, and reject and skip
          that step: the seal follows.
      - elseWhen: has(set) && shamir
        say: 3. A seal keeps the pods. Scaling to 0 is needed only for nodes that do not say that they are sealed.
      - elseWhen: has(set)
        say: 3. A pod that exits or fails a liveness probe is started again, so be ready to scale to 0 after the seal.
      - else: >-
          3. Kubernetes: a liveness probe on sys/health restarts a sealed pod, and a pod that exits is always started
          again. You cannot change the probes of a running pod, so be ready to scale to 0 right after the seal. First
          check that `whenScaled` is `Retain` or empty: with `Delete`, scaling deletes the data.
      - when: "!has(steps.healers)"
        say: >-
          4. Stop the autoscaler, drains, node upgrades, and all that puts configuration back: Argo CD, Flux, Ansible,
          Puppet.
      - elseWhen: "!has(steps.stop_healers) && steps.healers.active.size() > 0"
        say: >-
          4. Stop ${steps.healers.active + steps.healers.unconfigured} yourself, and also autoscalers, drains and
          pipelines that deploy.
      - elseWhen: steps.healers.unconfigured.size() > 0
        say: 4. Stop ${steps.healers.unconfigured} yourself, and also autoscalers, drains and pipelines that deploy.
      - else: "4. Stop what sealwatch cannot see: autoscalers, drains and pipelines that deploy."
    commands:
      - when: k8s.configured
        run: >-
          kubectl logs -n ${k8s.namespace} statefulset/${k8s.stateful_set} --all-pods --all-containers --timestamps
          --tail=-1 > pods.log
      - else: >-
          printf "[Service]\nRestart=no\n" | sudo install -D -m 644 /dev/stdin
          /run/systemd/system/${service}.service.d/90-incident.conf && sudo systemctl daemon-reload
      - when: has(set) && !set.keeps_volumes
        run: >-
          kubectl patch statefulset -n ${k8s.namespace} ${k8s.stateful_set} --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}'
      - elseWhen: "!has(set)"
        run: "kubectl get statefulset -A -o custom-columns=NAME:.metadata.name,\
          WHENSCALED:.spec.persistentVolumeClaimRetentionPolicy.whenScaled,\
          LIVENESS:.spec.template.spec.containers[*].livenessProbe"
      - aws kms disable-key --key-id KEY_ID
      - gcloud kms keys versions disable VERSION --key KEY --keyring KEYRING --location LOCATION
      - az keyvault key set-attributes --vault-name VAULT --name KEY --enabled false
  - id: retained
    title: Would scaling keep the data now?
    when: must_close && has(set) && !set.keeps_volumes
    check: kubernetes.stateful-set
    onFailure: continue
    shows: [*volumes, *no_volumes]
  - id: scale
    phase: Seal
    title: Stop every pod
    when: scales_first
    do: kubernetes.scale-to-zero
    shows: &scaled Every pod was told to stop.
  - id: leader_now
    title: Does a node lead now?
    when: must_close && !has(steps.scale)
    check: vault.leader
    shows:
      - when: result.known
        say: >-
          `${result.node}` leads. If the seal fails or hangs, skip it: this run then shows how to close the nodes on
          their machines.
      - else: No node leads, so sealwatch cannot seal the cluster.
  - id: seal_all
    help: "If the seal fails or hangs, skip it: this run then shows how to close the nodes on their machines."
    title: Seal every node
    when: had_leader
    do: vault.seal-cluster
    with: { cluster: "${inputs.cluster}" }
  - id: after
    title: What does each node say?
    check: vault.open-nodes
    shows:
      - when: (has(steps.scale) || was_at_zero) && !result.open
        say: No node answers as unsealed.
      - else: ${result.shut} of ${result.expected} nodes say that they are sealed.
      - when: result.open
        say: "NOT SEALED: ${result.open_nodes}."
      - when: result.silent > 0
        say: No answer from ${result.silent_nodes}.
  - id: scale_rest
    title: Stop the pods that are not sealed
    when: can_scale && !scales_first && set.replicas > 0 && (steps.after.open || steps.after.silent > 0)
    do: kubernetes.scale-to-zero
    shows: *scaled
  - id: after_rest
    title: Is a node still unsealed?
    when: has(steps.scale_rest)
    check: vault.open-nodes
    shows:
      - when: result.open
        say: "NOT SEALED: ${result.open_nodes}."
      - else: No node answers as unsealed.
  - id: stop_open
    title: Close what is not sealed
    when: not_sealed.size() > 0
    remedy: { kind: stop, outage: true }
    manual:
      - "Not sealed: ${not_sealed}."
      - when: scaled
        say: |
          The StatefulSet was scaled to 0, but that has not stopped it.
      - elseWhen: '!had_leader && product == "vault"'
        say: |
          No node leads, so sealwatch cannot seal it.
      - elseWhen: "!had_leader"
        say: |
          No node leads, so sealwatch cannot seal it. An OpenBao standby answers reads all the same.
      - elseWhen: product == "vault" && has(steps.seal_all)
        say: |
          Vault seals active nodes only, and no node leads any more.
      - else: |
          sealwatch did not seal it.
      - when: scaled
        say: Delete each such pod. If it stays, end its process on its host.
      - elseWhen: k8s.configured && shamir
        say: "Delete each such pod now: with a Shamir seal it comes back sealed."
      - elseWhen: may_lose_data
        say: >-
          *Do not scale to 0*, which may delete the data. Disable the KMS key, and then delete each such pod: without
          the key it stays closed.
      - elseWhen: k8s.configured
        say: Scale to 0 now. If a pod stays, delete it, or end its process on its host.
      - elseWhen: restart_seals
        say: "Restart each such process now, on its machine: with a Shamir seal it comes back sealed."
      - else: Stop each such process now, on its machine.
      - |
        If it does not end within seconds, send SIGKILL. This step ends by itself when no node answers as unsealed.
      - when: product == "vault"
        say: A standby refuses `vault operator seal`.
      - else: >-
          On OpenBao you can also seal a node without a leader, with a token that may update sys/seal:
          `bao operator seal -address=https://NODE:8200`.
    commands:
      - when: "!k8s.configured && restart_seals"
        run: ${restartCommand(not_sealed)}
      - elseWhen: "!k8s.configured"
        run: ${stopCommand(not_sealed)}
      - when: "!k8s.configured"
        run: kubectl scale statefulset NAME --replicas=0
      - elseWhen: "!scaled && !shamir && !may_lose_data"
        run: &scale_by_hand kubectl scale statefulset -n ${k8s.namespace} ${k8s.stateful_set} --replicas=0
      - when: k8s.configured
        run: kubectl delete pod -n ${k8s.namespace} ${not_sealed[0]}
    watch:
      check: vault.open-nodes
      until: "!result.open"
      every: 1s
      progress:
        - when: result.open
          say: "still unsealed: ${result.open_nodes}"
        - else: no node answers as unsealed
  - id: restarted
    title: Are they back, and sealed?
    when: has(steps.stop_open) && restart_seals && !scaled && steps.after.silent == 0
    wait: vault.open-nodes
    until: result.silent == 0 || result.open
    every: 1s
    timeout: 30s
    onFailure: continue
    progress: ${result.shut} of ${result.expected} nodes say that they are sealed.
  - id: pods
    title: Which pods are left?
    when: k8s.configured
    check: kubernetes.stateful-set
    onFailure: continue
    shows: The StatefulSet is scaled to ${result.replicas}, and has ${count(result.pods, "pod")}.
  - id: closed
    title: Is any node silent?
    check: vault.open-nodes
    shows:
      - when: at_zero && !result.open
        say: No node answers as unsealed.
      - else: ${result.shut} of ${result.expected} nodes say that they are sealed.
      - when: result.silent > 0
        say: No answer from ${result.silent_nodes}.
  - id: silent
    title: Look at the machines that do not answer
    when: "!no_pods && (steps.closed.silent > 0 || steps.closed.expected == 0)"
    remedy: { kind: stop, outage: true }
    manual:
      - when: steps.closed.silent > 0
        say: sealwatch gets no answer from ${steps.closed.silent_nodes}.
      - else: sealwatch finds no node to ask.
      - >-
        *That proves nothing*: a process that hangs goes on when it wakes up, unsealed and with its data. A node behind
        a cut network may serve others right now.
      - when: k8s.configured
        say: >-
          The command shows each pod's host. A pod stays Terminating while its host is away. *Do not delete it by
          force*: that removes it from the list, and its process goes on.
      - when: at_zero && has(set) && set.ordered
        say: This StatefulSet stops its pods in order, and waits for those that are not ready. Delete them yourself.
      - 1. Go to each machine by its console or hypervisor, not through this cluster.
      - >-
        2. End the process, or switch the machine off. A frozen process (SIGSTOP, a paused virtual machine) needs
        SIGKILL: SIGTERM waits until it wakes up.
      - 3. Make sure that nothing starts it again.
      - Press Done when you have seen that on every machine.
    commands:
      - when: k8s.configured
        run: kubectl get pods -n ${k8s.namespace} -o wide
      - elseWhen: own_stop
        run: ${stopCommand(steps.closed.silent_nodes)}
      - else: sudo systemctl kill --signal=SIGKILL ${service}; systemctl is-active ${service}
      - when: "!k8s.configured"
        run: kubectl scale statefulset NAME --replicas=0
      - elseWhen: "!at_zero && !may_lose_data"
        run: *scale_by_hand
  - id: sealed
    title: Sealed
    say:
      - when: no_pods && !steps.closed.open
        say: "`${inputs.cluster}` is stopped: Kubernetes says that its StatefulSet is scaled to 0 and has no pod."
      - else: >-
          ${steps.closed.shut} of ${steps.closed.expected} nodes of `${inputs.cluster}` say themselves that they are
          sealed.
      - when: steps.closed.silent > 0 && !no_pods
        say: For ${steps.closed.silent_nodes}, sealwatch relies on what people saw at the machines.
      - From now on, sealwatch asks each node every second whether it is unsealed again.
      - when: at_zero
        say: It also asks Kubernetes whether the StatefulSet is scaled up.

  # The watch.
  - point: after-seal
  - id: rounds
    phase: Watch
    title: Watch for a node that comes back
    forEach: "[1, 2, 3]"
    as: round
    steps:
      - id: size
        title: Is it scaled to 0 now?
        when: k8s.configured && !at_zero && round > 1
        check: kubernetes.stateful-set
        onFailure: continue
        shows: The StatefulSet is scaled to ${result.replicas}.
      - id: guard
        title: Watch that it stays sealed
        manual:
          - sealwatch asks every node every second. When one is unsealed again, this step ends by itself and says so.
          - when: at_zero_now
            say: It also ends when the StatefulSet is scaled up.
          - "- Keep this run open while you investigate. It may last for days, and survives a restart of sealwatch."
          - >-
            - To open the cluster on purpose, press *Skip* and say so, *before* the first unseal. Then start the runbook
            reopen-after-seal.
          - when: at_zero_now
            say: "- After a skip, this run does not watch any more, and does not tell you of a pod that comes back."
          - else: >-
              - After a skip, this run does not watch any more. You still have `sealwatch_node_sealed` of each node, and
              the alert VaultNodeSealed, which fires while a node is sealed. Do not silence it: *when it resolves*, a
              node is open.
        watch:
          check: vault.open-nodes
          with: &or_scaled_up { scaled_to_zero: "${at_zero_now}" }
          every: 1s
          until: result.open || result.scaled_up
          progress:
            - when: result.open
              say: "UNSEALED: ${result.open_nodes}"
            - elseWhen: result.scaled_up
              say: SCALED UP
            - elseWhen: result.scale_unknown
              say: KUBERNETES DOES NOT ANSWER, so sealwatch may miss a new pod
            - elseWhen: at_zero_now
              say: scaled to 0, and no node answers as unsealed
            - elseWhen: result.silent > 0
              say: "${result.shut} of ${result.expected} say that they are sealed, silent: ${result.silent_nodes}"
            - else: ${result.shut} of ${result.expected} say that they are sealed
      - id: taken_over
        title: Who watches now?
        check: vault.open-nodes
        with: *or_scaled_up
        # The watch has no result when people skipped it.
        expect: has(steps.guard)
        shows:
          both:
            - when: result.open
              say: "UNSEALED: ${result.open_nodes}."
            - elseWhen: result.scaled_up
              say: The StatefulSet is scaled up. No node is unsealed yet.
            - elseWhen: has(steps.guard) && !steps.guard.open
              say: The StatefulSet was scaled up a moment ago.
            - elseWhen: has(steps.guard)
              say: No node is unsealed now, but one was a moment ago.
            - else: No node is unsealed.
        otherwise:
          finish: resolved
          say:
            - People took over.
            - when: result.open
              say: "NOT SEALED NOW: ${result.open_nodes}."
            - elseWhen: result.scaled_up
              say: THE STATEFULSET IS SCALED UP NOW.
            - elseWhen: result.scale_unknown
              say: Kubernetes does not say whether the StatefulSet is still scaled to 0.
            - elseWhen: at_zero_now
              say: The StatefulSet is scaled to 0.
            - else: "No node is unsealed: ${result.shut} of ${result.expected} say that they are sealed."
            - >-
              This run does not watch any more. When you know what to revoke, start the runbook reopen-after-seal. To
              watch again, start this runbook again: before the watch, it asks only about nodes that do not answer.
      - id: scaled_up
        title: THE STATEFULSET IS SCALED UP AGAIN
        when: "!steps.guard.open"
        loud: true
        say: >-
          The StatefulSet of `${inputs.cluster}` WAS SCALED UP AGAIN. With auto-unseal its pods give out secrets within
          seconds, unless the KMS key is disabled. Kubernetes' audit log says who scaled it: a person, a pipeline, an
          autoscaler, Argo CD or Flux.
      - id: alarm
        title: A NODE IS UNSEALED AGAIN
        when: steps.guard.open
        loud: true
        say:
          - when: steps.guard.open_nodes.size() == 1
            say: "`${steps.guard.open_nodes[0]}` of `${inputs.cluster}` WAS UNSEALED AGAIN."
          - else: '`${steps.guard.open_nodes.join("`, `")}` of `${inputs.cluster}` WERE UNSEALED AGAIN.'
          - when: product == "vault"
            say: Secrets flow again as soon as ${count(nodes.quorum, "node is", "nodes are")} unsealed.
          - else: "Every valid token may get secrets now: on OpenBao one node alone answers reads."
          - >-
            Stop each unsealed process at once. In some seconds this run says whether sealwatch can seal the cluster
            again. Either a node was restarted while its key service works, or key shares were entered. Find out who or
            what did that: a supervisor, a liveness probe, an autoscaler, configuration management, a machine that came
            back.
      - id: healers_now
        fold: false
        title: Is self-healing active?
        when: can_scale
        check: kubernetes.self-healing
        onFailure: continue
        shows: *healers
      - id: stop_healers_again
        title: Stop self-healing again
        when: has(steps.healers_now) && steps.healers_now.active.size() > 0
        do: kubernetes.stop-self-healing
        shows: Find out who started it.
      - id: scale_again
        title: Stop every pod again
        when: can_scale
        do: kubernetes.scale-to-zero
        shows: *scaled
      - id: election
        title: Does a leader follow?
        when: "!has(steps.scale_again)"
        wait: vault.leader
        until: result.known
        every: 1s
        timeout: 15s
        onFailure: continue
        progress:
          - when: result.known
            say: "`${result.node}` LEADS: THE CLUSTER SERVES EVERYBODY."
          - else: No node leads yet.
      - id: leads
        fold: false
        title: Does a node lead again?
        when: "!has(steps.scale_again)"
        check: vault.leader
        shows:
          - when: result.known
            say: "`${result.node}` LEADS: THE CLUSTER SERVES EVERYBODY."
          - elseWhen: product == "vault"
            say: No node leads.
          - else: No node leads. On OpenBao an unsealed node answers reads all the same.
      - id: seal_again
        title: Seal every node again
        when: leads_again
        do: vault.seal-cluster
        with: { cluster: "${inputs.cluster}" }
      - id: still
        title: Is a node still unsealed?
        when: leads_again || has(steps.scale_again)
        check: vault.open-nodes
        with: *or_scaled_up
        shows:
          - when: result.open
            say: "NOT SEALED: ${result.open_nodes}."
          - else: No node answers as unsealed.
      - id: stop_again
        title: Stop the node that is open
        when: "!has(steps.still) || steps.still.open || steps.still.scaled_up"
        remedy: { kind: stop, outage: true }
        manual:
          - when: has(steps.still) && steps.still.open
            say: "*Still unsealed: ${steps.still.open_nodes}.*"
          - elseWhen: has(steps.still) || !steps.guard.open
            say: "*The StatefulSet is scaled up*, so its pods may be unsealed at any moment."
          - else: "*Unsealed: ${steps.guard.open_nodes}.* No node leads, so sealwatch cannot seal it."
          - when: product == "vault"
            say: Vault seals active nodes only.
          - else: "Be quick: on OpenBao it answers reads to every valid token."
          - when: may_lose_data
            say: >-
              1. *Do not scale to 0*, which may delete the data. With auto-unseal disable the KMS key. Then delete each
              such pod.
          - elseWhen: k8s.configured
            say: 1. Scale to 0. If a pod stays, delete it, or end its process on its host.
          - else: 1. Stop its process on the machine, so that nothing starts it again.
          - when: product == "vault"
            say: "2. A restart is not enough: with auto-unseal it comes back unsealed."
          - else: >-
              2. On OpenBao `bao operator seal -address=https://NODE:8200` seals it at once, with a token of your own
              that may update sys/seal.
          - 3. Then stop what started it, and disable the KMS key if it is still enabled.
          - This step ends by itself when no node answers as unsealed. Then the watch goes on.
        commands:
          - when: "!k8s.configured && own_stop"
            run: ${stopCommand(steps.?still.?open_nodes.orValue(steps.guard.open_nodes))}
          - elseWhen: "!k8s.configured"
            run: sudo systemctl disable --now ${service}
          - when: "!k8s.configured"
            run: kubectl scale statefulset NAME --replicas=0
          - elseWhen: "!may_lose_data"
            run: *scale_by_hand
          - elseWhen: steps.guard.open
            run: kubectl delete pod -n ${k8s.namespace} ${steps.guard.open_nodes[0]}
        watch:
          check: vault.open-nodes
          with: *or_scaled_up
          until: "!result.open && !result.scaled_up && !result.scale_unknown"
          every: 1s
          progress:
            - when: result.open
              say: "still unsealed: ${result.open_nodes}"
            - elseWhen: result.scaled_up
              say: still scaled up
            - elseWhen: result.scale_unknown
              say: Kubernetes does not say whether it is scaled to 0
            - else: no node answers as unsealed
  - id: too_often
    title: Is it closed now?
    check: vault.open-nodes
    with: { scaled_to_zero: "${at_zero}" }
    expect: "!result.open && !result.scaled_up"
    shows:
      both: ${result.shut} of ${result.expected} nodes say that they are sealed.
    otherwise:
      finish: stopped
      say:
        - when: result.open
          say: "Three times a node was unsealed again, and NOT SEALED NOW: ${result.open_nodes}."
        - else: Three times a node came back, and THE STATEFULSET IS SCALED UP NOW.
        - >-
          Something starts or unseals the nodes, so a seal alone does not hold. Stop every process, and disable the KMS
          key (never delete it). Then start this runbook again to watch.
  - id: watch_again
    title: This run does not watch any more
    say:
      - when: at_zero
        say: Three times a node came back. None answers as unsealed now, and this run watches no longer.
      - else: >-
          Three times a node was unsealed again. ${steps.too_often.shut} of ${steps.too_often.expected} nodes now say
          that they are sealed, and this run watches no longer.
      - Find out what starts or unseals them, and start this runbook again to watch.
onCancel:
  steps:
    - id: left
      title: In what state is it left?
      check: vault.open-nodes
      shows:
        - ${result.shut} of ${result.expected} nodes say that they are sealed.
        - when: result.open
          say: "UNSEALED: ${result.open_nodes}."
        - when: result.silent > 0
          say: No answer from ${result.silent_nodes}.
        - when: has(steps.stop_healers)
          say: This run stopped self-healing. The runbook reopen-after-seal starts it again.
        - This run does not watch any more.
