# yaml-language-server: $schema=../docs/runbook.schema.json
id: lost-peer
aliases: [node down, dead node, lost node, node crashed, node unreachable, remove peer, replace node]
title: A node is down
alerts: [VaultQuorumAtRisk, VaultNodeUnreachable]
meaning: A voter is down. Raft still counts it, so the cluster needs the same quorum from fewer nodes.
impact: Nothing fails yet. If quorum is lost, all requests fail, and no node can be removed any more.
verify: Raft no longer lists the lost node. Once its replacement is a voter, the failure tolerance is as before.
byHand:
  - say: "Ask it from another machine: `vault status -address=<address>`"
  - say: Check the process, log, disk and network of <node>. Bring it back with its data.
    remedy: start
  - say: Do not remove it from raft before its machine is gone for good and the other voters are healthy.
escalate: >-
  Wake the cluster's owner if there is no leader, or if too few healthy voters would remain. Do not wipe, remove or
  initialize a surviving node: it may hold the only copy of the data.
departs: >-
  The usual advice is remove-peer as soon as a node is down. The server checks nothing: it removes healthy voters and
  even the leader, and reports success for an unknown node. This runbook removes only an unhealthy node whose data is
  gone, and only if enough healthy voters remain.
rollback: >-
  A removed peer cannot rejoin with its old data. It joins with an empty data directory, one node at a time, while
  there is quorum. Without quorum you need a backup or a surviving data directory. A deleted volume claim takes its data
  with it, unless the volume's reclaim policy is Retain.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  node:
    type: node
    label: vault_node
    description: >-
      The node that is lost. When the alert names none, choose the one that does not answer. If all answer, or it
      is not listed because its pod never got an address, start lost-member.
names:
  problems: steps.look.problems
  leader: steps.look.leader
  remaining_members: steps.left.ids.join(",")
  replacing: has(steps.replace) && steps.replace.answer == "replace"
  vacant: "!(inputs.node in steps.whole.voter_names) && !has(steps.caught_up)"
  on_kubernetes: steps.kube.configured
  in_namespace: steps.kube.namespace
  pod_name: steps.?pod.?name.orValue(inputs.node)
  claim_seen: has(steps.claims) && steps.claims.data_uid != ""
  # Only its kubelet ends a pod, so an eviction on such a host never finishes.
  host_away: has(steps.host) && ("silent" in steps.host.troubles || "gone" in steps.host.troubles)
  old_claim_gone: claim_seen && has(steps.claims_now) && steps.claims_now.data_uid != steps.claims.data_uid
  old_pod_gone: has(steps.pod) && has(steps.pod_now) && (!steps.pod_now.found || steps.pod_now.uid != steps.pod.uid)
  pod_renewed: has(steps.evict) || (old_claim_gone && old_pod_gone)
  claim_by_hand: on_kubernetes && !has(steps.wipe) && !old_claim_gone
  pod_stranded: (host_away && !old_pod_gone) || (has(steps.pod_now) && steps.pod_now.terminating)
goal:
  - check: vault.raft-peers
    with: { node: "${inputs.node}" }
    expect: "!result.peer_known || (result.peer_healthy && result.peer_answers)"
    shows:
      yes: ${inputs.node} is no longer a lost member.
      no: ${inputs.node} is still a member of raft, and not healthy.
  - check: vault.health
    when: has(steps.whole) && inputs.node in steps.whole.voter_names
    with: { node: "${inputs.node}" }
    expect: result.unsealed
    shows:
      yes: It is unsealed.
      no: ${inputs.node} is a voter, but sealed or down.
steps:
  - { id: look, phase: Check, title: Check the cluster, include: first-look }
  - id: leaderless
    title: No leader
    when: has(leader) && !leader.known
    say:
      - Without a leader no node can be removed. Do not wipe a surviving node.
      - when: leader.address != ""
        say: >-
          Other nodes name a leader at ${leader.address}, which does not answer sealwatch. An election may be under way,
          or only sealwatch cannot reach it.
      - when: steps.look.nodes.sealed > 0
        say: Start the runbook sealed-node for ${steps.look.nodes.sealed_nodes}.
        offer: sealed-node
      - else: Start the runbook no-leader.
        offer: no-leader
    finish: stopped
  - id: silent
    title: Is `${inputs.node}` down?
    check: vault.health
    with: { node: "${inputs.node}" }
    expect: "!result.reachable || !result.initialized || result.removed"
    otherwise:
      finish: stopped
      say:
        - "`${inputs.node}` answers. Do not remove it."
        - { when: result.sealed, say: "It is sealed: start the runbook sealed-node.", offer: sealed-node }
        - { elseWhen: problems.count > 0, say: "${problems.says} ${problems.helps}" }
        - else: If it is reported as unhealthy, check its network, disk and clock.
  - id: spared
    title: Does a known problem forbid its removal?
    check: cluster.problems
    with: { node: "${inputs.node}" }
    expect: result.forbids.remove == ""
    fold: true
    otherwise:
      finish: stopped
      say: >-
        Do not remove `${inputs.node}`. ${result.forbids.remove} Check its log, disk and CPU. If its machine is broken,
        start this runbook again once it is powered off and cannot return with old data.
      offer: self
  - id: no_raft
    title: There is nothing to remove
    when: steps.look.nodes.ha != "raft"
    say: >-
      The data is in ${steps.look.nodes.storage}, not on `${inputs.node}`. Start it again, or another machine with its
      configuration. If it returns sealed, start the runbook sealed-node.
    offer: sealed-node
    finish: stopped
  - id: member
    title: Does raft list it?
    check: vault.raft-peers
    with: { node: "${inputs.node}" }
    expect: result.peer_known
    otherwise:
      finish: resolved
      say:
        - "`${inputs.node}` is not a member of raft, so there is nothing to remove. The voters are ${result.voter_names}."
        - "Do not start it with its old data: it can only rejoin with an empty data directory."
  - id: quiet
    title: Has the leader lost contact with it?
    wait: vault.raft-peers
    with: { node: "${inputs.node}" }
    until: "!result.peer_heard && !result.peer_healthy"
    progress:
      - { when: result.peer_heard, say: "The leader heard from it seconds ago, or has only just become active." }
      - { elseWhen: result.peer_healthy, say: Autopilot still reports it as healthy. }
      - else: Autopilot reports it as unhealthy, and the leader has no contact.
    timeout: 2m
  - id: safe
    title: May it be removed?
    check: vault.raft-peers
    with: { node: "${inputs.node}" }
    expect: >-
      !result.peer_is_leader && !result.peer_healthy && !result.peer_heard
      && result.healthy_after_removal >= result.quorum_after_removal
    shows:
      both: >-
        ${count(result.voters_after_removal, "voter")} would remain: ${result.healthy_after_removal} healthy,
        ${result.quorum_after_removal} needed.
    otherwise:
      finish: stopped
      say:
        - Do not remove `${inputs.node}`.
        - { when: result.peer_is_leader, say: Raft lists it as the leader. }
        - elseWhen: result.peer_healthy || result.peer_heard
          say: The leader heard from it seconds ago, or has only just become active. In 30 s, start this runbook again.
          offer: self
        - else: "Too few healthy voters would remain. Bring unhealthy nodes back first: ${result.unhealthy_names}."
  - { id: kube, title: Is the cluster on Kubernetes?, check: kubernetes.access }
  - id: evidence
    when: steps.kube.reads
    steps:
      - id: pod
        title: Its pod
        check: kubernetes.pod
        with: { node: "${inputs.node}" }
        onFailure: continue
        fold: false
      - id: claims
        title: Its volume claims
        check: kubernetes.volumes
        with: { node: "${inputs.node}" }
        onFailure: continue
        fold: false
      - id: host
        title: Its host
        when: has(steps.pod) && steps.pod.host != ""
        check: kubernetes.host
        with: { node: "${inputs.node}" }
        onFailure: continue
        fold: false
      - id: events
        title: Warnings from Kubernetes
        check: kubernetes.events
        with: { node: "${inputs.node}" }
        onFailure: continue
        fold: false
        shows:
          - &lines { when: result.count > 0, say: "```\n${result.lines.join('\\n')}\n```" }
          - else: None in the last hour.
      - id: log
        title: Errors in its log
        when: has(steps.pod) && steps.pod.found && !host_away
        check: kubernetes.logs
        with: { node: "${inputs.node}", since: 1h, pattern: "error|fatal|panic", lines: 5 }
        onFailure: continue
        fold: false
        shows:
          - *lines
          - { elseWhen: "!result.found", say: The server has not run in this pod. }
          - else: None in the last hour.
  - id: seal
    title: Read the seal type
    check: vault.seal-status
    with: { node: "${steps.safe.leader}" }
  - id: gone
    phase: Remove
    title: Is `${inputs.node}` gone for good?
    manual:
      - Can `${inputs.node}` come back with its data, even on another machine? Then abort this run and bring it back.
      - when: host_away
        say: >-
          Its host may only be disconnected. With network storage, the pod starts elsewhere with its data once the host
          is powered off and deleted from Kubernetes.
      - { elseWhen: on_kubernetes, say: A crashing or pending pod is not lost while its volume is intact. }
      - when: steps.seal.auto_unseal
        say: >-
          Read its log first: a server that cannot reach its KMS exits at startup, and only looks lost. In that case
          start the runbook kms-unavailable.
        offer: kms-unavailable
      - Confirm only if the machine or its volume is destroyed, and cannot start again with its old data.
    labels: { done: It is gone for good }
  - id: remove
    title: Remove `${inputs.node}` from raft
    do: vault.raft-remove-peer
    with: { node: "${inputs.node}" }
  - id: removed
    title: Is it gone from raft?
    wait: vault.raft-peers
    with: { node: "${inputs.node}" }
    until: "!result.peer_known"
    timeout: 1m
  - { id: left, title: Which members are left?, check: vault.raft-configuration }
  - id: replace
    phase: Replace
    title: Will a replacement join now?
    when: has(steps.remove) || has(steps.removed)
    ask:
      - "`${inputs.node}` is removed."
      - when: has(steps.removed) && steps.removed.margin < 1
        say: One more failure takes ${inputs.cluster} down, so replace it now if you can.
      - { elseWhen: has(steps.removed), say: "Failure tolerance: ${steps.removed.margin}." }
      - when: steps.kube.acts && claim_seen
        say: To replace it, sealwatch asks for approval to delete the claim ${steps.claims.data_name} and restart the pod.
    answer: { type: enum, options: [replace, finish] }
    labels: { replace: Replace it now, finish: Finish without it }
  - id: replacement
    when: replacing
    steps:
      # The claim goes first: Kubernetes keeps it until its pod ends, and the next pod then gets an empty one.
      - id: wipe
        title: Delete the data volume of `${inputs.node}`
        when: steps.kube.acts && claim_seen
        do: kubernetes.delete-volume
        with: { node: "${inputs.node}", uid: "${steps.claims.data_uid}" }
      - id: evict
        title: Restart its pod with an empty volume
        when: has(steps.wipe) && has(steps.pod) && steps.pod.found && !steps.pod.terminating && !host_away
        do: kubernetes.restart-pod
        with: { node: "${inputs.node}", uid: "${steps.pod.uid}", unsealed: false }
      - id: pod_now
        title: Is the old pod still there?
        when: steps.kube.reads && !has(steps.evict)
        check: kubernetes.pod
        with: { node: "${inputs.node}" }
        onFailure: continue
      - id: claims_now
        title: Is the old claim still there?
        when: claim_seen && !has(steps.evict)
        check: kubernetes.volumes
        with: { node: "${inputs.node}" }
        onFailure: continue
      - id: joined
        title: Start the replacement for `${inputs.node}`
        remedy:
          kind: wipe
          node: ${inputs.node}
          typed: "!on_kubernetes || claim_by_hand" # otherwise the volume is already deleted
          irreversible: You erase any old raft data of `${inputs.node}`. It gets a new copy from the active node.
        rollback: Erased data does not come back, and the other nodes have all of it. If the join fails, start it empty again.
        ifSkipped: ${inputs.cluster} stays one node short. Do not start `${inputs.node}` with its old data.
        manual:
          - when: "!on_kubernetes"
            say: >-
              First give the new node the same configuration and an *empty* data directory: wipe any old raft data, on
              this node only. Then start it.
          - { elseWhen: pod_renewed, say: A new pod starts with an empty volume., warning: Do not restart it again. }
          - { elseWhen: claim_by_hand, say: "Delete this one data volume claim, and then the pod." }
          - else: The old claim is deleted. Delete the pod, so that a new one starts with an empty volume.
          - when: on_kubernetes && !pod_renewed && !(has(steps.pod_now) && has(steps.claims_now))
            say: First check the age of both, which sealwatch cannot see.
            warning: Do not delete one that was just recreated.
          - when: pod_stranded && !pod_renewed
            say: >-
              Force the deletion *only if the pod stays Terminating and its host is powered off*. Otherwise two servers
              may run as `${inputs.node}`.
          - { when: steps.seal.auto_unseal, say: It joins and unseals by itself. }
          - else: It joins once ${count(steps.seal.threshold, "key holder has", "key holders have")} unsealed it.
        textFirst: "!on_kubernetes || (!pod_renewed && (pod_stranded || !has(steps.pod_now) || !has(steps.claims_now)))"
        commands:
          - when: claim_by_hand
            run: kubectl delete pvc ${steps.?claims.?data_name.orValue("DATA_CLAIM")} -n ${in_namespace} --wait=false
          - when: "!on_kubernetes"
            run: ${startCommand("")}
          - elseWhen: pod_renewed
            run: kubectl get pod ${pod_name} -n ${in_namespace}
          - elseWhen: pod_stranded
            run: kubectl delete pod ${pod_name} -n ${in_namespace} --grace-period=0 --force
          - else: kubectl delete pod ${pod_name} -n ${in_namespace}
          - when: "!steps.seal.auto_unseal && !on_kubernetes"
            run: ${program} operator unseal -address=NEW_NODE
          - elseWhen: "!steps.seal.auto_unseal"
            run: kubectl exec -it -n ${in_namespace} ${pod_name} -- ${program} operator unseal
        labels: { skip: Replace it later }
        help: |
          - `retry_join` must name a running node, such as `${steps.safe.leader}`. Without it, run `${program} operator raft join LEADER_ADDRESS` on the new node.
          - The old node ID and address can be used again. Add one node at a time.
          - Do not put a key share on the command line.
        watch:
          check: vault.new-member
          with: { known: "${remaining_members}" }
          until: result.joined
      - id: votes
        phase: Verify
        title: Wait until it is a voter
        when: has(steps.joined)
        wait: vault.new-member
        with: { known: "${remaining_members}" }
        until: result.voter
        help: Autopilot promotes a node after it has been healthy for a while, 10 s by default.
      - id: caught_up
        title: Wait until it is healthy and has caught up
        when: has(steps.joined)
        wait: vault.new-member
        with: { known: "${remaining_members}" }
        until: result.ready
  - { id: whole, title: Read the failure tolerance, check: vault.raft-peers }
  - id: next
    title: What comes next
    say:
      - "${steps.whole.healthy_voters} of ${steps.whole.voters} voters are healthy. Failure tolerance: ${steps.whole.margin}."
      - { when: steps.whole.margin < 1, warning: "*One more failure takes ${inputs.cluster} down.*" }
      - when: has(steps.caught_up)
        say: "`${steps.caught_up.id}` is the replacement. If its address is new, update sealwatch's configuration."
      - elseWhen: vacant && on_kubernetes
        say: A replacement needs a new, empty volume claim and then a new pod. It joins through `retry_join`.
      - elseWhen: vacant
        warning: A replacement needs the same configuration and an *empty* data directory. It joins through `retry_join`.
      - when: vacant && !steps.seal.auto_unseal
        say: It also needs the key holders.
      - { when: has(steps.removed), warning: Do not let the old machine start with its raft data. }
