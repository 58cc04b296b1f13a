# yaml-language-server: $schema=../docs/runbook.schema.json
id: lost-peer
aliases: [node down, dead node, lost node, node crashed, node unreachable, remove peer, replace node]
title: A node is lost for good
alerts: [VaultQuorumAtRisk, VaultNodeUnreachable]
meaning: >-
  A voter does not take part. Raft still counts it, so the cluster needs the same majority from fewer nodes. It is
  closer to an outage than the number of running nodes suggests.
impact: >-
  Nothing fails yet. If the majority of the voters is lost, the cluster stops: no reads, no writes, no leases. Then no
  node can be removed either, because only a leader removes nodes.
verify: >-
  Raft's configuration, read from the active node, does not list the removed node any more. Once the replacement votes,
  the cluster can lose as many nodes as before.
byHand:
  - "Ask it from another machine: `vault status -address=<address>`"
  - Check the process, log, disk and network of <node>. Bring it back with its data.
  - Do not remove it from raft before its machine is gone for good and the other voters are healthy.
escalate: >-
  Wake the owner of the cluster if no node leads, or if the removal would leave too few healthy voters. Do not wipe,
  remove or reinitialise a surviving node: its data directory may be the only copy.
departs: >-
  The usual advice calls remove-peer as soon as a node is down. The server checks nothing: it removes healthy voters and
  even the leader, and gives the same answer for a node that it never knew. This runbook removes a node only if it is
  silent and unhealthy, enough healthy voters remain, and a person confirms that the machine is gone. If a node can come
  back with its data, you bring it back instead.
rollback: >-
  A removed peer cannot be put back with the data it had. Wipe its raft data: it joins again as a new node and copies
  everything from the leader. Replace a voter that was removed by mistake in the same way, one node at a time, while a
  majority stands. If the removal leaves no majority, you need a backup or a surviving data directory. On Kubernetes, a
  deleted volume claim takes its data with it, unless the volume's reclaim policy is Retain.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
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
  nodes: steps.look.nodes
  leader: steps.look.leader
  raft: steps.safe
  remaining_members: steps.left.ids.join(",")
  replacing: has(steps.replace) && steps.replace.answer == "replace"
  replaced: has(steps.caught_up)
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
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: has(leader) && !leader.known
    say:
      - >-
        No node calls itself active: ${nodes.unsealed} of ${nodes.expected} nodes are unsealed, ${nodes.sealed} sealed,
        ${nodes.unreachable} unreachable.
      - Nothing can be removed now, and no surviving node may be wiped.
      - when: leader.address != ""
        say: >-
          Other nodes name a leader at ${leader.address}, which does not answer sealwatch. Wait for an election, or
          check whether only sealwatch cannot reach it.
      - when: nodes.sealed > 0
        say: Unseal the sealed nodes first (runbook sealed-node).
      - "Bring lost nodes back with the same address and the same data: that alone restores a majority."
      - If you cannot, first copy the data directory of every survivor, and wake the owner of the cluster.
    finish: stopped
  - id: silent
    title: Is the node silent?
    check: vault.health
    with: { node: "${inputs.node}" }
    expect: "!result.reachable || !result.initialized || result.removed"
    shows:
      yes:
        - when: "!result.reachable"
          say: It does not answer.
        - elseWhen: "!result.initialized"
          say: It answers, and has no data.
        - else: It answers, and says that it was removed.
      no: It answers.
    otherwise:
      finish: stopped
      say:
        - "`${inputs.node}` answers. Do not remove it."
        - when: result.sealed
          say: "It is sealed: start the runbook sealed-node."
        - elseWhen: problems.count > 0
          say: ${problems.says} ${problems.helps}
        - else: If raft calls it unhealthy, look at its network, disk and clock.
  - id: spared
    title: Does anything speak against removing it?
    check: cluster.problems
    with: { node: "${inputs.node}" }
    expect: result.forbids.remove == ""
    shows:
      yes: No known problem does.
      no: ${result.forbids.remove}
    otherwise:
      finish: stopped
      say: >-
        Do not remove `${inputs.node}`. ${result.forbids.remove} Look at its log, its disk and its processor. Is its
        machine broken? Then switch it off, so that it cannot come back with old data, and start this runbook again.
  - id: no_raft
    title: There is nothing to remove
    when: steps.look.nodes.ha != "raft"
    say: >-
      The data is in ${steps.look.nodes.storage}, and `${inputs.node}` holds none. Start it again, or another machine
      with its configuration, and unseal it.
    finish: stopped
  - id: member
    title: Does raft list it?
    check: vault.raft-peers
    with: { node: "${inputs.node}" }
    expect: result.peer_known
    shows:
      yes: Raft lists it as `${result.peer_id}` at ${result.peer_address}.
      no: Raft does not list it.
    otherwise:
      finish: resolved
      say: >-
        `${inputs.node}` is not a member of raft, so there is nothing to remove: every member is another configured
        node. The voters are ${result.voter_names}.
  - id: quiet
    title: Has the leader given it up?
    wait: vault.raft-peers
    with: { node: "${inputs.node}" }
    until: "!result.peer_heard && !result.peer_healthy"
    progress:
      - when: result.peer_heard
        say: The leader heard from it in the last seconds, or has led for only a few seconds.
      - elseWhen: result.peer_healthy
        say: Autopilot still calls it healthy.
      - else: Autopilot calls it unhealthy, and the leader hears nothing from it.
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
        - "`${inputs.node}` must not be removed."
        - when: result.peer_is_leader
          say: Raft calls it the leader.
        - elseWhen: result.peer_healthy || result.peer_heard
          say: >-
            The leader heard from it in the last seconds, or has led for only a few seconds. Wait half a minute and
            start again.
        - else: >-
            Without it, the cluster needs ${count(result.quorum_after_removal, "healthy voter")} out of
            ${result.voters_after_removal}, and has only ${result.healthy_after_removal}. Bring unhealthy nodes back
            first: ${result.unhealthy_names}.
  - id: arithmetic
    title: The arithmetic
    say:
      - "`${inputs.node}` is raft member `${raft.peer_id}` at ${raft.peer_address}."
      - Now ${count(raft.voters, "voter")}, ${raft.healthy_voters} healthy, ${raft.quorum} needed.
      - >-
        Without it ${count(raft.voters_after_removal, "voter")}, ${raft.healthy_after_removal} healthy,
        ${raft.quorum_after_removal} needed.
      - "`${raft.leader}` leads."
  - id: kube
    title: Is the cluster on Kubernetes?
    check: kubernetes.access
    shows: ${result.summary}.
  - id: pod
    title: How is its pod?
    when: steps.kube.reads
    check: kubernetes.pod
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows: ${result.summary}.
  - id: claims
    title: How are its volume claims?
    when: steps.kube.reads
    check: kubernetes.volumes
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows:
      - when: result.words.size() > 0
        say: ${result.words.join("; ")}.
      - when: result.data_uid == ""
        say: There is no claim ${result.data_name}.
  - id: host
    title: How is the pod's host?
    when: has(steps.pod) && steps.pod.host != ""
    check: kubernetes.host
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows: ${result.summary}.
  - id: events
    title: What has Kubernetes warned of?
    when: steps.kube.reads
    check: kubernetes.events
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows:
      - when: result.count > 0
        say: |
          ```
          ${result.lines.join("\n")}
          ```
      - else: No warning in the last hour.
  - id: log
    title: Does its log name an error?
    when: has(steps.pod) && steps.pod.found && !host_away
    check: kubernetes.logs
    with: { node: "${inputs.node}", since: 1h, pattern: "error|fatal|panic", lines: 5 }
    onFailure: continue
    shows:
      - when: result.count > 0
        say: |
          ```
          ${result.lines.join("\n")}
          ```
      - elseWhen: "!result.found"
        say: There is no log, because the server has not run in this pod.
      - else: It has no error from the last hour.
  - id: gone
    title: Is the machine gone for good?
    manual:
      - >
        Can `${inputs.node}` come back with the data it had: a restart, a repaired network, the same volume on another
        machine? Then abort this run and bring it back. That is always better.
      - when: on_kubernetes
        say: >
          On Kubernetes the data is in the volume claim, so a pod that crashes or waits is not lost while its volume is
          whole.
      - when: host_away
        say: >
          Its host does not report, and may only be cut off. A volume on network storage outlives its host: once the
          host is switched off and deleted from Kubernetes, the pod starts elsewhere with its data.
      - when: has(steps.log) && steps.log.count > 0
        say: With auto-unseal, see whether the errors above name the seal.
      - else: With auto-unseal, read its log first.
      - >
        A server whose key service is away exits while it starts, and only looks lost. In that case remove nothing, and
        start the runbook kms-unavailable.
      - Confirm only if the machine or its volume is destroyed, and cannot start again with its old data by mistake.
  - id: remove
    title: Remove it from raft
    do: vault.raft-remove-peer
    with: { node: "${inputs.node}" }
  - id: removed
    title: Is it gone from raft?
    wait: vault.raft-peers
    with: { node: "${inputs.node}" }
    until: "!result.peer_known"
    progress:
      - when: result.peer_known
        say: Raft still lists it; ${count(result.voters, "voter")}.
      - else: Raft does not list it; ${count(result.voters, "voter")}.
    timeout: 1m
  - id: left
    title: Who is left?
    check: vault.raft-configuration
    shows: "Members: ${result.ids}."
  - id: seal
    title: Read the seal
    check: vault.seal-status
    with: { node: "${raft.leader}" }
    shows:
      - when: result.auto_unseal
        say: A new node unseals by itself with `${result.type}`.
      - else: A new node needs ${result.threshold} of ${count(result.shares, "key share")}.
  - id: replace
    title: Will a replacement join now?
    ask:
      - >-
        `${inputs.node}` is removed: ${steps.removed.healthy_voters} of ${steps.removed.voters} voters are healthy,
        ${steps.removed.quorum} are needed, so the cluster can lose ${steps.removed.margin} more.
      - when: steps.removed.margin < 1
        say: "The next loss stops it: replace the node tonight."
      - Choose "replace" to add a new node and follow it until it votes and has caught up.
      - when: steps.kube.acts && claim_seen
        say: sealwatch then asks for approval to delete the claim ${steps.claims.data_name} and to restart the pod.
      - Choose "finish" to end here and leave the cluster as it is.
    answer: { type: enum, options: [replace, finish] }
  # The claim goes first: Kubernetes keeps it until its pod ends, and the next pod then gets an empty one.
  - id: wipe
    title: Delete its data volume
    when: replacing && steps.kube.acts && claim_seen
    do: kubernetes.delete-volume
    with: { node: "${inputs.node}", uid: "${steps.claims.data_uid}" }
  - id: evict
    title: Restart its pod with an empty volume
    when: has(steps.wipe) && has(steps.pod) && steps.pod.found && !steps.pod.terminating && !host_away
    do: kubernetes.restart-pod
    with: { node: "${inputs.node}", uid: "${steps.pod.uid}", unsealed: false }
  - id: pod_now
    title: How is its pod now?
    when: replacing && steps.kube.reads && !has(steps.evict)
    check: kubernetes.pod
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows: ${result.summary}.
  - id: claims_now
    title: Is the old claim still there?
    when: replacing && claim_seen && !has(steps.evict)
    check: kubernetes.volumes
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows:
      - when: result.data_uid == steps.claims.data_uid
        say: Yes. ${result.words.join("; ")}.
      - else: No, it is gone.
  - id: joined
    title: Let the replacement join
    when: replacing
    remedy: { kind: wipe, node: "${inputs.node}", irreversible: false }
    manual:
      - when: "!on_kubernetes"
        say: >-
          1. Give the new node the same configuration and an *empty* data directory. If the old raft data is still
          there, wipe it first, on this node only.
      - elseWhen: pod_renewed
        say: 1. The old pod is gone, and the StatefulSet makes a new one with an empty volume. Do not restart it again.
      - elseWhen: claim_by_hand
        say: 1. Delete the data volume claim of `${inputs.node}`, this one only, and then its pod.
      - else: 1. The old claim is deleted. Now delete the pod, so that a new one starts with an empty volume.
      - when: on_kubernetes && !pod_renewed && !(has(steps.pod_now) && has(steps.claims_now))
        say: sealwatch cannot see both now. Look at their age first, and delete neither if it was just made anew.
      - when: pod_stranded && !pod_renewed
        say: >-
          While its host is away, a deleted pod stays Terminating and no new one starts. Force the deletion *only if it
          stays so, and the host is switched off*: otherwise two servers may run as `${inputs.node}`. sealwatch never
          forces it.
      - >-
        2. `retry_join` must name a node that runs, for instance `${raft.leader}`. You may use the same node id and
        address again, now that the old member is removed.
      - when: on_kubernetes
        say: Without `retry_join`, run `${program} operator raft join LEADER_ADDRESS` in the new pod.
      - when: on_kubernetes && steps.seal.auto_unseal
        say: 3. The new pod unseals by itself and joins.
      - elseWhen: on_kubernetes
        say: >-
          3. The new pod asks to join, and becomes a member when
          ${count(steps.seal.threshold, "holder has", "holders have")} entered their key shares *in that pod*: never
          into Slack, never on the command line.
      - elseWhen: steps.seal.auto_unseal
        say: 3. Start it. It unseals by itself and joins.
      - else: >-
          3. Start it. It asks to join, and becomes a member when
          ${count(steps.seal.threshold, "holder has", "holders have")} entered their key shares *at the new node*: never
          into Slack, never on the command line.
      - Add one node at a time. This step ends by itself when raft lists a new member.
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
      - when: "!on_kubernetes"
        run: ${program} operator unseal -address=NEW_NODE
      - elseWhen: "!steps.seal.auto_unseal"
        run: kubectl exec -it -n ${in_namespace} ${pod_name} -- ${program} operator unseal
    watch:
      check: vault.new-member
      with: { known: "${remaining_members}" }
      until: result.joined
      progress:
        - when: result.joined
          say: "`${result.id}` at ${result.address} is a member"
        - else: no new member yet
  - id: votes
    title: Does it vote?
    when: has(steps.joined)
    wait: vault.new-member
    with: { known: "${remaining_members}" }
    until: result.voter
    progress:
      - when: "!result.joined"
        say: No new member.
      - elseWhen: result.voter
        say: "`${result.id}` votes."
      - else: "`${result.id}` does not vote yet."
      - when: result.joined && result.healthy
        say: It is healthy, and ${count(result.lag, "entry", "entries")} behind.
      - elseWhen: result.joined
        say: It is not healthy, and ${count(result.lag, "entry", "entries")} behind.
    timeout: 10m
  - id: caught_up
    title: Is it healthy, and has it caught up?
    when: has(steps.joined)
    wait: vault.new-member
    with: { known: "${remaining_members}" }
    until: result.ready
    progress:
      - when: result.healthy
        say: Healthy, ${count(result.lag, "entry", "entries")} behind.
      - else: Not healthy, ${count(result.lag, "entry", "entries")} behind.
      - when: "!result.voter"
        say: It does not vote.
    timeout: 10m
  - id: whole
    title: What the cluster can lose now
    check: vault.raft-peers
    shows: >-
      ${count(result.voters, "voter")}, ${result.healthy_voters} healthy, ${result.quorum} needed: it can lose
      ${result.margin}.
  - id: next
    title: What comes next
    say:
      - "`${inputs.node}` is removed."
      - when: replaced
        say: >-
          `${steps.caught_up.id}` at ${steps.caught_up.address} took its place: it votes, is healthy and has caught up.
      - >-
        ${steps.whole.healthy_voters} of ${steps.whole.voters} voters are healthy, ${steps.whole.quorum} are needed, so
        the cluster can lose ${steps.whole.margin}.
      - when: "!replaced && steps.whole.margin < 1"
        say: "*The next loss stops it.*"
      - when: replaced && on_kubernetes
        say: If sealwatch's configuration lists the node by an address that has changed, correct it.
      - elseWhen: replaced
        say: If the new node has a new address, put it into sealwatch's configuration.
      - elseWhen: on_kubernetes && !replacing
        say: >-
          Replace the node: delete its data volume claim and then its pod. The new pod starts empty, joins through
          `retry_join`, and votes when autopilot has seen it healthy for a while (10 s by default).
      - else: >-
          Replace the node: start a new one with the same configuration and an *empty* data directory. It joins through
          `retry_join`, and votes when autopilot has seen it healthy for a while (10 s by default).
      - when: "!replaced && !steps.seal.auto_unseal"
        say: The holders of key shares must unseal it first.
      - If the old machine ever comes back, wipe its raft data before it starts.
