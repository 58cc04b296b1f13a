# yaml-language-server: $schema=../docs/runbook.schema.json
id: reopen-after-seal
aliases: [reopen, undo seal, end lockdown, unseal after emergency]
title: Open a cluster that was sealed on purpose
meaning: >-
  The cluster was sealed to stop an intruder (runbook emergency-seal). This runbook opens it again, and revokes what was
  misused before clients come back.
impact: >-
  Until the cluster is open, no client gets a secret. A seal revokes nothing: as soon as one node is unsealed, every
  token from before the seal is valid again, the stolen ones too.
verify: >-
  The revoked tokens are refused, every node is unsealed and has caught up, and a node leads.
escalate: >-
  Wake as many holders of key shares as the threshold says, or the owner of the KMS key. The revocations need two
  approvers. Do not open the cluster while the person who leads the incident says that the way in is not known.
departs: >-
  The usual advice is to unseal first, and then to look for what to revoke. Here you make the list first, and keep
  clients out. You unseal only as many nodes as a leader needs, revoke, and then unseal the rest. With auto-unseal,
  recovery keys unseal nothing: you restart the nodes while their key service works. A StatefulSet that was
  scaled to 0 gets all its pods back at once, and with auto-unseal they all open: clients must be out before that.
rollback: >-
  The runbook emergency-seal closes the cluster again at any time. What was revoked does not come back: its owners log
  in again. A rotation of the keyring cannot be undone, and does no harm.
owner: the maintainers of sealwatch
reviewed: 2026-12-28
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  nodes: steps.situation
  k8s: steps.kubernetes
  set: steps.set
  at_zero: has(set) && set.replicas == 0 && set.replicas_with_data > 0
  # Discovery finds only pods that exist. While some are missing, the data claims say which nodes there are.
  by_claims: at_zero || (has(set) && set.replicas > nodes.expected && set.replicas_with_data > 0)
  members: "at_zero ? set.names_with_data.size() : by_claims ? set.replicas : nodes.expected"
  quorum: "nodes.voters_assumed ? members / 2 + 1 : nodes.quorum"
  closed_nodes: >-
    by_claims ? set.names_with_data.filter(name, !(name in nodes.unsealed_nodes))
    : nodes.sealed_nodes + nodes.unreachable_nodes
  still_closed: >-
    by_claims ? set.names_with_data.filter(name, !(name in steps.still.unsealed_nodes))
    : steps.still.sealed_nodes + steps.still.unreachable_nodes
  # Scaled by hand, it may have fewer replicas than claims.
  wanted: >-
    has(steps.scale_by_hand) ? steps.scale_by_hand.replicas
    : has(steps.scale_up) ? set.replicas_with_data : set.replicas
  # These are for the nodes of the majority, and then for the others.
  enough: "by_claims && steps.now.voters_assumed ? steps.now.unsealed >= quorum : steps.now.majority"
  needs_restart: has(steps.seal) && steps.seal.auto_unseal && steps.seal.sealed && !at_zero
  pod_name: "has(steps.pod) ? steps.pod.name : node"
  is_new_pod: at_zero || has(steps.restart) || (has(steps.pod_now) && steps.pod_now.uid != steps.pod.uid)
  it_needs_restart: has(steps.its_seal) && steps.its_seal.auto_unseal && steps.its_seal.sealed && !at_zero
  its_pod_name: "has(steps.its_pod) ? steps.its_pod.name : node"
  its_pod_is_new: >-
    at_zero || has(steps.its_restart) || (has(steps.its_pod_now) && steps.its_pod_now.uid != steps.its_pod.uid)
  leader: steps.led
  list_name: steps.which_list.answer
  prefix: steps.prefix.answer
  keys: steps.keys
goal:
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows:
      yes: Every node is unsealed.
      no:
        - when: result.sealed > 0
          say: "still sealed: ${result.sealed_nodes}."
        - else: only ${result.unsealed} of ${result.expected} nodes are unsealed.
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: ${inputs.cluster} has no leader.
steps:
  # No first-look here. If a node is already open, its diagnosis would send sealwatch's token to a cluster that may not
  # be safe yet, and would delay the revocations. This check needs no token.
  - id: situation
    title: Look at all nodes
    check: vault.cluster-nodes
    shows:
      - when: result.expected == 0
        say: sealwatch finds no node.
      - else: >-
          ${result.unsealed} of ${result.expected} nodes unsealed, ${result.sealed} sealed,
          ${result.unreachable} unreachable.
  - id: findings
    title: What does the investigation know?
    manual:
      - Open nothing before you have answered these questions.
      - when: nodes.unsealed > 0
        say: >-
          BUT THESE ARE UNSEALED ALREADY: ${nodes.unsealed_nodes}. Be quick, or seal them again (runbook
          emergency-seal).
      - else: Every hour of the seal is costly, but a second seal costs more.
      - 1. How did the intruder get in, and is that way closed? If not, they come back with the next token.
      - >-
        2. Which tokens, logins and roles were misused, and since when? `sealwatch audit-log search` reads the shipped
        audit log, and with `--list` makes a list of their tokens. That needs the open cluster. If you made no list
        before the seal, have the command ready for the moment when a node leads again.
      - 3. What did they read? You must change these secrets where they are used.
      - >-
        4. Did they write policies, roles, auth methods, identities or audit devices? Then a back door may outlast the
        revocations.
      - 5. Could they reach key shares, or the storage (a disk, a volume snapshot, a backup)?
      - "Then press Skip at the watch of emergency-seal: that run keeps the cluster to itself until it ends."
    commands:
      - sealwatch audit-log search --file AUDIT_LOG --from 24h --paths
      - sealwatch audit-log search --file AUDIT_LOG --from 24h --accessor HASH_IN_THE_LOG --list leaked
  - id: storage
    title: Was storage in their reach?
    ask: >-
      Could the intruder have read the storage: a disk, a volume snapshot, a backup file, a node's machine? Then this
      run rotates the key that encrypts it, as soon as the cluster is open.
    answer: { type: enum, options: ["yes", "no"] }
  - id: kubernetes
    title: Does it run on Kubernetes?
    check: kubernetes.access
    shows: ${result.summary}.
  - id: set
    title: Read the StatefulSet
    # While no node answers, the way on leads through the API server. So if that is away, this step fails and says so.
    when: k8s.reads || (k8s.configured && nodes.reachable == 0)
    check: kubernetes.stateful-set
    shows:
      - ${result.summary}.
      - when: result.replicas_with_data > 0
        say: There are data claims for ${result.names_with_data}.
      - else: It has no data claim.
  - id: cut_off
    title: Keep clients out
    manual:
      - From the first unseal on, stolen tokens work again. Until they are revoked, let in only sealwatch and yourself.
      - >-
        1. Put a firewall rule on the API port (8200) of every node, empty the load balancer's pool, or use a
        NetworkPolicy. The nodes must still reach each other on 8200 and 8201.
      - 2. Leave what restarts nodes switched off. If a run of emergency-seal still watches, skip its watch now.
      - when: at_zero
        say: >-
          3. Have the key ready, and enable the KMS key if it was disabled. Next, the StatefulSet is scaled to
          ${set.replicas_with_data}: with auto-unseal *every node opens at once*. If it had fewer replicas, and a claim
          is only left over, skip that step and scale it yourself.
      - else: >-
          3. Have the key ready: ${count(closed_nodes, "node is", "nodes are")} to be opened. A leader needs
          ${quorum} of ${members}, so these come first.
      - when: k8s.configured
        say: >-
          4. The second command empties a Service. Run it for each that clients use, but not for the headless one. Only
          a NetworkPolicy also stops a client that calls a pod's own address.
    commands:
      - when: k8s.configured
        run: kubectl get services,networkpolicies -n ${k8s.namespace}
      - else: sudo nft add rule inet filter input tcp dport 8200 ip saddr != "{ SEALWATCH, OPERATOR, NODES }" drop
      - when: k8s.configured
        run: >-
          kubectl patch service -n ${k8s.namespace} NAME --type merge
          --patch '{"spec":{"selector":{"incident":"closed"}}}'
      - else: 'kubectl patch service NAME --type merge --patch "{\"spec\":{\"selector\":{\"incident\":\"closed\"}}}"'

  # With auto-unseal, starting the pods opens the cluster. So that needs two people, as the seal did.
  - id: scale_up
    title: Start the pods
    when: at_zero && k8s.acts
    do: kubernetes.scale-up
    with: { replicas: "${set.replicas_with_data}" }
    gate: { approvals: 2 }
    shows: Kubernetes starts the pods.
  - id: scale_by_hand
    title: Scale it up yourself
    when: has(set) && set.replicas == 0 && !has(steps.scale_up)
    manual:
      - Scale the StatefulSet to as many replicas as it had. With auto-unseal, secrets flow as soon as the pods run.
      - when: "!at_zero"
        say: sealwatch finds no data claim. If the data was on volumes, *the new pods start empty*.
    commands:
      - when: at_zero
        run: kubectl scale statefulset -n ${k8s.namespace} ${k8s.stateful_set} --replicas=${set.replicas_with_data}
      - else: kubectl scale statefulset -n ${k8s.namespace} ${k8s.stateful_set} --replicas=NUMBER
    watch:
      check: kubernetes.stateful-set
      every: 2s
      until: result.replicas > 0
      progress: scaled to ${result.replicas}

  # As many nodes as a leader needs.
  - id: first
    title: Unseal a majority
    forEach: closed_nodes
    as: node
    steps:
      - id: answers
        title: Wait for its pod
        when: by_claims
        wait: vault.cluster-nodes
        until: result.unsealed >= quorum || node in result.sealed_nodes + result.unsealed_nodes
        every: 1s
        timeout: 3m
        onFailure: continue
        progress: ${result.sealed + result.unsealed} of ${members} nodes answer.
      - id: now
        title: Is it a majority already?
        check: vault.cluster-nodes
        shows:
          - when: by_claims
            say: ${result.unsealed} of ${members} unsealed. A leader needs ${quorum}.
          - else: ${result.unsealed} of ${result.expected} unsealed. A leader needs ${result.quorum}.
      - id: seal
        title: Read its seal
        when: "!enough"
        check: vault.seal-status
        with: { node: "${node}" }
        onFailure: continue
        shows: &its_seal
          - when: result.sealed
            say: Sealed.
          - else: Not sealed.
          - when: result.auto_unseal
            say: Seal `${result.type}`, which unseals by itself.
          - else: Seal `${result.type}`, threshold ${result.threshold} of ${result.shares}.
      - id: pod
        title: Look at its pod
        when: k8s.reads && !enough
        check: kubernetes.pod
        with: { node: "${node}" }
        onFailure: continue
        shows: ${result.summary}.
      - id: shares
        title: Enter the key shares
        when: has(steps.seal) && !steps.seal.auto_unseal
        remedy: { kind: unseal, node: "${node}" }
        manual:
          - >-
            Have ${steps.seal.threshold} of the ${count(steps.seal.shares, "holder")} of key shares each run the
            command. It goes to `${node}` itself, and asks for the share.
          - "- Type a share only at that prompt: never into Slack, never on the command line."
          - "- If the count drops, the unsealing was reset or the node restarted. Then all enter their shares again."
        commands:
          - when: k8s.configured
            run: &unseal_in_pod kubectl exec -it -n ${k8s.namespace} ${pod_name} -- ${program} operator unseal
          - else: ${program} operator unseal -address=${steps.seal.address}
        watch:
          check: vault.seal-status
          with: { node: "${node}" }
          every: 2s
          until: "!result.sealed"
          progress: ${result.progress} of ${result.threshold} key shares entered
      # A sealed pod is not ready, and the charts' budget lets no pod be evicted while most are not.
      - id: budget
        title: May its pod be evicted?
        when: k8s.acts && needs_restart && has(steps.pod)
        check: kubernetes.disruption-budget
        with: { node: "${node}" }
        onFailure: continue
        shows:
          - when: result.allows
            say: "Yes: ${result.why}."
          - else: "No: ${result.why}."
      - id: restart
        title: Restart its pod
        when: has(steps.budget) && steps.budget.allows
        do: kubernetes.restart-pod
        with: { node: "${node}", uid: "${steps.pod.uid}", unsealed: false }
        gate: { approvals: 2 }
        shows: &evicted Its new pod unseals itself.
      - id: pod_now
        title: Is it still the same pod?
        when: has(steps.budget) && steps.budget.allows && !has(steps.restart)
        check: kubernetes.pod
        with: { node: "${node}" }
        onFailure: continue
        shows: ${result.summary}.
      - id: start
        title: Start it
        when: "!enough && (!has(steps.seal) || steps.seal.auto_unseal)"
        remedy: { kind: restart, node: "${node}", when: "!is_new_pod" }
        manual:
          - when: k8s.configured && !has(steps.seal)
            say: &no_answer_from_pod >-
              `${node}` does not answer. Kubernetes starts its server again by itself, and the first command shows what
              keeps it from running. With a Shamir seal, the holders then run the last command.
          - elseWhen: is_new_pod
            say: &new_pod "`${node}` has a new pod, which unseals itself. Do not restart it again."
          - elseWhen: has(steps.seal)
            say: >-
              `${node}` unseals itself with `${steps.seal.type}` when it starts. It was sealed on purpose, so it does
              not try before a restart.
          - else: >-
              `${node}` does not answer: its process was stopped. With a Shamir seal, start it and have the holders run
              the last command.
          - 1. Enable the KMS key again, if it was disabled.
          - when: k8s.configured && (is_new_pod || !has(steps.seal))
            say: 2. Wait. The run asks for the next node when this one is open.
          - else: 2. Restart only this node. The run asks for the next one when this one is open.
          - Recovery keys unseal nothing.
        commands:
          - when: "!k8s.configured"
            run: ${restartCommand(node)}
          - elseWhen: is_new_pod || !has(steps.seal)
            run: kubectl describe pod -n ${k8s.namespace} ${pod_name}
          - else: kubectl delete pod -n ${k8s.namespace} ${pod_name}
          - when: "!k8s.configured"
            run: kubectl delete pod POD
          - when: "!k8s.configured"
            run: ${program} operator unseal -address=https://NODE:8200
          - elseWhen: "!has(steps.seal)"
            run: *unseal_in_pod
        watch:
          check: vault.seal-status
          with: { node: "${node}" }
          every: 2s
          until: "!result.sealed"
          progress:
            - when: result.sealed
              say: still sealed
            - else: unsealed
  - id: led
    title: Wait for a leader
    wait: vault.leader
    until: result.known
    every: 1s
    timeout: 3m
    progress:
      - when: result.known
        say: "`${result.node}` leads."
      - else: No node leads yet. An election takes some seconds.

  # Before any client comes in.
  - id: which_list
    title: What is revoked first?
    ask: >-
      Type the name of the list that `sealwatch audit-log search` made with `--list`, and nothing else. A node leads
      again, so you can also make the list right now. If there is no list, answer `none`.
    answer: { type: string, pattern: "[a-z0-9][a-z0-9_-]{0,62}", default: none }
  - id: listed
    title: What does the list hold?
    when: has(steps.which_list) && list_name != "none"
    check: investigation.list
    with: { list: "${list_name}" }
    expect: result.found && result.count > 0
    shows:
      yes:
        - '${count(result.count, "token")}: ${result.names}.'
        - when: result.unresolved > 0
          say: >-
            The list leaves out ${count(result.unresolved, "accessor")} of the log. Such tokens have ended, belong to
            another namespace, or are batch tokens, which cannot be revoked and work until they expire or their parent
            is revoked.
      no:
        - when: result.found
          say: The list holds no token. Make it anew and try again, or skip this step.
        - else: There is no list of this name. Make it and try again, or skip this step.
  - id: prefix
    title: Which leases are revoked?
    ask: >-
      Must all leases or logins of one role go? Then type its exact prefix, such as `database/creds/readonly` or
      `auth/userpass/login/alice`. If not, answer `none`.
    answer: { type: string, pattern: '[^\s/][^\s]{0,200}', default: none }
  - id: revoke_list
    title: Revoke the tokens of the list
    when: has(steps.listed)
    do: vault.revoke-list
    with: { list: "${list_name}" }
  - id: revoke_prefix
    title: Revoke everything below the prefix
    when: has(steps.prefix) && prefix != "none"
    do: vault.revoke-prefix
    with: { prefix: "${prefix}" }
  - id: by_hand
    title: Revoke the rest by hand
    manual:
      - &list_revoked
        when: has(steps.revoke_list)
        say: The tokens of the list `${list_name}` are revoked.
      - &prefix_revoked
        when: has(steps.revoke_prefix)
        say: The leases below ${prefix} are revoked.
      - when: "!has(steps.revoke_list) && !has(steps.revoke_prefix)"
        say: NOTHING WAS REVOKED BY THIS RUN.
      - "Before clients come back, revoke or delete what no list names:"
      - "- root tokens, and tokens whose accessors the search could not resolve"
      - "- the logins of a role or a user that was taken over (its prefix below auth/)"
      - "- policies, roles, users and entities that the intruder wrote"
      - "- wrapped tokens, and secret ids of AppRole roles"
      - when: product == "vault"
        say: >
          Vault Enterprise 2 can take outside JWTs instead of tokens, and no revocation ends those. Set `enabled=false`
          on the issuer's profile in `sys/config/oauth-resource-server`.
      - Never put a token or its accessor into Slack. Press Done when nothing is left.
    commands:
      - ${program} token revoke -address=${leader.address} -accessor ACCESSOR
      - ${program} policy list -address=${leader.address}
      - ${program} auth list -address=${leader.address}
      - ${program} audit list -address=${leader.address}
  - id: keyring
    title: Which key encrypts storage?
    when: has(steps.storage) && steps.storage.answer == "yes"
    check: vault.key-status
    shows: The key in use has term ${result.term}.
  - id: rotate
    title: Rotate that key
    when: has(steps.keyring)
    do: vault.rotate-keyring
    with: { term: "${steps.keyring.term}" }

  # The rest of the nodes.
  - id: still
    title: Which nodes are still closed?
    check: vault.cluster-nodes
    shows:
      - ${result.unsealed} of ${result.expected} unsealed.
      - when: result.sealed + result.unreachable > 0
        say: "To be opened: ${result.sealed_nodes + result.unreachable_nodes}."
  - id: rest
    title: Unseal the other nodes
    forEach: still_closed
    as: node
    steps:
      - id: its_seal
        title: Read its seal
        check: vault.seal-status
        with: { node: "${node}" }
        onFailure: continue
        shows: *its_seal
      - id: its_pod
        title: Look at its pod
        when: k8s.reads
        check: kubernetes.pod
        with: { node: "${node}" }
        onFailure: continue
        shows: ${result.summary}.
      - id: its_restart
        title: Restart its pod
        when: k8s.acts && it_needs_restart && has(steps.its_pod)
        do: kubernetes.restart-pod
        with: { node: "${node}", uid: "${steps.its_pod.uid}", unsealed: false }
        shows: *evicted
      - id: its_pod_now
        title: Is it still the same pod?
        when: k8s.acts && it_needs_restart && has(steps.its_pod) && !has(steps.its_restart)
        check: kubernetes.pod
        with: { node: "${node}" }
        onFailure: continue
        shows: ${result.summary}.
      - id: open
        title: Open it
        when: "!has(steps.its_seal) || steps.its_seal.sealed"
        remedy: { kind: restart, node: "${node}", when: "!its_pod_is_new" }
        manual:
          - when: k8s.configured && !has(steps.its_seal)
            say: *no_answer_from_pod
          - elseWhen: "!has(steps.its_seal)"
            say: >-
              Start `${node}`. It does not answer, because its process was stopped. With a Shamir seal, the holders then
              run the last command.
          - elseWhen: steps.its_seal.auto_unseal && its_pod_is_new
            say: *new_pod
          - elseWhen: steps.its_seal.auto_unseal
            say: "Restart `${node}`: it unseals itself with `${steps.its_seal.type}`."
          - else: >-
              Have ${steps.its_seal.threshold} of the ${count(steps.its_seal.shares, "holder")} of key shares each run
              the last command. It goes to `${node}` itself. Type a share only at its prompt: never into Slack, never on
              the command line.
        commands:
          - when: "!k8s.configured"
            run: ${restartCommand(node)}
          - when: "!k8s.configured"
            run: kubectl delete pod POD
          - elseWhen: it_needs_restart && !its_pod_is_new
            run: kubectl delete pod -n ${k8s.namespace} ${its_pod_name}
          - else: kubectl describe pod -n ${k8s.namespace} ${its_pod_name}
          - when: "!k8s.configured && has(steps.its_seal)"
            run: ${program} operator unseal -address=${steps.its_seal.address}
          - elseWhen: "!k8s.configured"
            run: ${program} operator unseal -address=https://NODE:8200
          - elseWhen: "!has(steps.its_seal) || !steps.its_seal.auto_unseal"
            run: kubectl exec -it -n ${k8s.namespace} ${its_pod_name} -- ${program} operator unseal
        watch:
          check: vault.seal-status
          with: { node: "${node}" }
          every: 2s
          until: "!result.sealed"
          progress:
            - when: "!result.auto_unseal"
              say: ${result.progress} of ${result.threshold} key shares entered
            - elseWhen: result.sealed
              say: still sealed
            - else: unsealed
      - id: caught_up
        title: Has it caught up with the leader?
        wait: vault.caught-up
        with: { node: "${node}" }
        until: result.caught_up && result.healthy
        every: 2s
        timeout: 3m
        progress:
          - when: result.caught_up
            say: It has caught up.
          - else: It is behind the leader.
          - when: "!result.healthy"
            say: Autopilot does not call it healthy yet.
  - id: keys
    title: Which keys do people hold?
    check: vault.seal-status
    with: { node: "${leader.node}" }
    shows:
      - when: result.auto_unseal
        say: ${result.threshold} of ${result.shares} recovery keys.
      - else: ${result.threshold} of ${result.shares} key shares.
  - id: credentials
    title: Change what the intruder may know
    manual:
      - >-
        The cluster is unsealed and cleaned, and clients are still kept out. Now change what the intruder may know, the
        most powerful first:
      - >-
        1. Secrets that they read. Set new values where they are used: a secret that you only delete here stays valid
        there.
      - >-
        2. Root credentials of the secrets engines: databases (`rotate-root`), cloud accounts, LDAP, PKI roots and the
        certificates that they issued.
      - >-
        3. Credentials whose leases ended during the seal. Vault revokes them now, which takes a while. Look for
        irrevocable ones.
      - >-
        4. Key shares or recovery keys, if they are in doubt. Make new ones with their holders. From Vault 2.0 on, each
        holder must log in first. The old keys and the backups of their time belong together: keep both locked away, or
        keep neither.
      - >-
        5. The keys of the audit devices. A device gets a new key only when it is enabled anew, and its old hashes then
        match no more. So do this last, when the search is over.
      - 6. sealwatch's own tokens, and those of your automation.
      - when: has(steps.keyring)
        say: >-
          Storage was in reach: what was written before the rotation is only as safe as the root key. If key shares or
          the KMS were in reach too, treat every secret in it as read.
    commands:
      - ${program} write -address=${leader.address} -force database/rotate-root/NAME
      - when: product == "openbao" && keys.auto_unseal
        run: >-
          bao operator rotate-keys -init -target=recovery -key-shares=${keys.shares}
          -key-threshold=${keys.threshold} -address=${leader.address}
      - elseWhen: product == "openbao"
        run: >-
          bao operator rotate-keys -init -target=barrier -key-shares=${keys.shares}
          -key-threshold=${keys.threshold} -address=${leader.address}
      - elseWhen: keys.auto_unseal
        run: >-
          vault operator rekey -init -target=recovery -key-shares=${keys.shares}
          -key-threshold=${keys.threshold} -address=${leader.address}
      - else: >-
          vault operator rekey -init -target=barrier -key-shares=${keys.shares}
          -key-threshold=${keys.threshold} -address=${leader.address}
      - ${program} read -address=${leader.address} sys/leases/count type=irrevocable
  - id: let_in
    title: Let clients in again
    manual:
      - when: k8s.acts
        say: >-
          1. Switch on again what people stopped: autoscalers and pipelines. What sealwatch stopped comes at the end of
          this run.
      - elseWhen: k8s.configured
        say: "1. Switch on again what was stopped: Argo CD, Flux, operators, autoscalers and pipelines."
      - else: >-
          1. Switch on again what restarts nodes: remove systemd's drop-in, and bring back liveness probes, the
          autoscaler, configuration management and the replicas that you scaled away.
      - >-
        2. Take back the firewall rule, the change of the load balancer, or the NetworkPolicy. Many clients will come at
        once: let them in by groups if you can.
      - 3. Watch the audit log for new tries at the way in that you closed.
    commands:
      - when: k8s.configured
        run: >-
          kubectl patch service -n ${k8s.namespace} NAME --type merge --patch '{"spec":{"selector":{"incident":null}}}'
      - else: >-
          sudo rm -f /run/systemd/system/openbao.service.d/90-incident.conf
          /run/systemd/system/vault.service.d/90-incident.conf && sudo systemctl daemon-reload
  - id: proof
    title: Is every node unsealed?
    check: vault.cluster-nodes
    expect: result.unsealed == result.expected && (!has(set) || result.unsealed >= wanted)
    shows:
      both: ${result.unsealed} of ${result.expected} nodes unsealed.
    otherwise:
      finish: stopped
      say:
        - ${result.unsealed} of ${result.expected} nodes are unsealed.
        - when: result.sealed > 0
          say: "Sealed: ${result.sealed_nodes} (runbook sealed-node)."
        - when: result.unreachable > 0
          say: No answer from ${result.unreachable_nodes}.
        - when: has(set) && result.expected < wanted
          say: The StatefulSet should have ${count(wanted, "pod")}.
        - The cluster can lose fewer nodes than it should.
        - when: k8s.configured
          say: If sealwatch stopped self-healing, that is still so. Start this runbook again when every node is open.
  # Last, because Argo CD and Flux also undo the change of a Service that keeps clients out.
  - id: healers
    title: Is self-healing stopped?
    when: k8s.configured
    check: kubernetes.self-healing
    shows:
      - when: result.stopped.size() > 0
        say: "Stopped by sealwatch: ${result.stopped}."
      - else: sealwatch has stopped nothing.
  - id: restore_healers
    title: Start self-healing again
    when: k8s.acts && has(steps.healers) && steps.healers.stopped.size() > 0
    do: kubernetes.restore-self-healing
    shows: It has its earlier setting again.
  - id: done
    title: What comes next
    say:
      - when: steps.proof.expected == 1
        say: "`${inputs.cluster}` is open: its node is unsealed."
      - else: "`${inputs.cluster}` is open: all ${steps.proof.expected} nodes are unsealed."
      - *list_revoked
      - *prefix_revoked
      - when: has(steps.rotate)
        say: Storage is encrypted with a new key.
      - when: has(steps.rotate) && !has(steps.rotate.replaced_term) && steps.proof.expected > 1
        say: >-
          But that call got no answer, so a standby that was open then may lack the key, and would seal itself when it
          takes over. Restart and unseal each such standby, one at a time, before the leader changes.
      - when: has(steps.restore_healers)
        say: Self-healing is on again.
      - elseWhen: has(steps.healers) && steps.healers.stopped.size() > 0
        say: "STILL STOPPED: ${steps.healers.stopped}. Switch that on yourself, or start this runbook again."
      - elseWhen: k8s.configured && !has(steps.healers)
        say: sealwatch does not know whether self-healing is still stopped. Look at Argo CD, Flux or the operator.
      - >-
        Take a snapshot. Keep the audit logs and the earlier snapshots apart, as evidence. Write down when the cluster
        was sealed and opened, who decided it, and what was changed.
onCancel:
  steps:
    - id: left
      title: In what state is it left?
      check: vault.open-nodes
      shows:
        - when: result.open
          say: >-
            UNSEALED: ${result.open_nodes}. Tokens from before the seal are valid there, except those that this run
            revoked. To close the cluster again, start the runbook emergency-seal.
        - else: No node is unsealed.
        - when: has(steps.scale_up) && !result.open
          say: But this run scaled the StatefulSet up, and with auto-unseal its pods open by themselves.
