# yaml-language-server: $schema=../docs/runbook.schema.json
id: no-leader
aliases:
  [
    leader,
    leader lost,
    leader down,
    leaderless,
    leadership,
    no active node,
    quorum,
    quorum lost,
    election,
    outage,
    down,
    unavailable,
    not responding,
    raft,
    failover,
    split brain,
    no node leads,
  ]
title: Leader loss
alerts: [VaultNoActiveNode]
meaning: >-
  The cluster has no active node. Either too few nodes are unsealed and reachable to elect one, or the election fails
  because of storage, clocks, CPU, or the network on the cluster port (8201).
impact: Clients cannot write secrets, renew leases or log in. OpenBao standbys may still answer reads, with stale data.
verify: One node stays active, and `sys/leader` on every unsealed node names it.
byHand:
  - say: Do not wipe, remove or initialize any node.
  - say: "Ask every node: `vault status -address=NODE_ADDRESS`"
  - say: Start stopped nodes with their data, and unseal sealed ones, unless they were sealed on purpose.
    remedy: [start, unseal]
  - say: All unsealed? Check their logs, storage, clocks and port 8201 between them.
escalate: If data may be lost, wake the cluster's owner before you touch what is left. Only the owner can accept a loss.
departs: >-
  The usual advice is to restart all nodes, or to restore a backup into a new cluster. A restart seals every Shamir node
  and fixes no network, and a restore discards the newest data. This runbook finds the cause first, and wipes nothing.
rollback: >-
  Only a recovery with peers.json needs one: each survivor's raft directory is restored from its archive while all nodes
  are stopped, which loses all writes since. No other step changes data.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 90d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  leader_sick:
    { type: bool, default: false, title: Unhealthy leader, description: Yes if the active node's host is unhealthy. }
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  leaderless: "!steps.views.known"
  # `ha` is also "raft" while no node has reported its storage.
  on_raft: nodes.ha == "raft" && (nodes.storage == "raft" || !nodes.voters_assumed)
  may_be_voters: "!nodes.majority && nodes.voters_assumed && nodes.sealed > 0"
  unsealing_may_do: nodes.recovery == "unseal" || (may_be_voters && nodes.sealed + nodes.unsealed > 1)
  survivors: steps.alive.survivor_names
  lost: steps.alive.lost_names
  closed: steps.alive.to_unseal
  sealed_members: nodes.sealed_nodes.filter(node, !(node in nodes.non_member_names))
  down_members: nodes.unreachable_nodes.filter(node, !(node in nodes.non_member_names))
  left_out: "has(steps.stop) ? lost + nodes.non_member_names : steps.after.non_member_names"
  still_sealed: steps.after.sealed_nodes.filter(node, !(node in left_out))
  still_down: steps.after.unreachable_nodes.filter(node, !(node in left_out))
  voters_left: nodes.voters - nodes.lost_voter_names.size()
  kube: steps.kube
  replicas: "nodes.voters > nodes.expected ? nodes.voters : nodes.expected" # discovery misses pods without an address
  shamir: "!steps.?seal.?auto_unseal.orValue(false)"
  clocks: steps.clocks
  ports: steps.ports
  host: steps.host
  only_leader_is_short: has(host) && host.alone_name == steps.now.node
  only_leader_clock_is_off: clocks.odd_names == [steps.now.node]
  handing_over: has(steps.hand_over) && steps.hand_over.answer
  steady: result.stable && result.leads_seconds >= 15
goal:
  - check: vault.stability
    expect: steady && !(handing_over && !has(steps.repair) && result.leader == steps.now.node)
    timeout: 30s # one election during the check is not flapping
    shows:
      yes: "`${result.leader}` is active."
      no:
        - when: "!result.known"
          say: ${inputs.cluster} still has no leader.
        - elseWhen: "!steady"
          say: the leader of ${inputs.cluster} is not stable.
        - elseWhen: has(steps.step_down)
          say: >-
            `${result.leader}` stepped down, and won the election again. It may win the next one too, so fix its host.
            Do not stop it unless ${count(nodes.quorum, "other node that can lead is", "other voters are")} unsealed.
        - else: "`${result.leader}` is still the active node."
        - when: has(steps.stop)
          say: &old_data "*Do not start ${lost} with the old data* while a survivor has the data of a peers.json recovery. Removed nodes only rejoin empty."
steps:
  - { id: look, phase: Diagnose, title: Check the cluster, include: first-look }
  - id: deliberate
    title: Sealed on purpose
    when: has(problems) && problems.on_purpose != "" && has(steps.look.leader) && !steps.look.leader.known
    say: "${problems.says}\n${problems.helps}"
    finish: stopped
  - id: views
    title: Which leader does each node name?
    check: vault.stability
    shows: ${result.words.join("; ")}. Leadership changed ${count(result.changes, "time")} during the check.
  - id: empty
    title: No reachable node has data
    when: nodes.uninitialized > 0 && nodes.unsealed + nodes.sealed == 0
    say:
      - ${nodes.uninitialized_nodes} started without data. *Do not initialize any node.*
      - when: on_raft && nodes.unreachable > 0
        say: "The data may still be on ${nodes.unreachable_nodes} (unreachable): save it first."
      - when: on_raft
        say: >-
          Check the mounts: usually the volumes are the wrong ones. If every data directory is gone, wake the cluster's
          owner and start the runbook rebuild-from-snapshot. Everything since the snapshot is then lost.
        offer: rebuild-from-snapshot
      - else: Check that the `storage` stanza points at the right data. If the data is gone, wake the cluster's owner.
    finish: stopped
  - id: sealed
    title: Too many nodes are sealed
    when: leaderless && problems.is.storage_down != "there" && unsealing_may_do
    say:
      - when: nodes.waiting_names.size() > 0
        say: With `OrderedReady`, Kubernetes starts ${nodes.waiting_names} only once the pod before is unsealed.
      - elseWhen: nodes.recovery == "unseal"
        say: No data is lost. A leader needs ${count(nodes.quorum - nodes.unsealed_voters, "more unsealed node")}.
      - else: It is unknown which nodes can lead, so the sealed ones may be enough.
      - { say: "Start the runbook sealed-node for ${nodes.sealed_voter_names}.", offer: sealed-node }
      - when: nodes.recovery != "unseal"
        say: If there is still no leader then, start this runbook again.
        offer: self
    finish: stopped
  - id: cause
    title: Fix the cause
    when: problems.forbids.step_down != "" || (leaderless && problems.forbids.peers_json != "")
    manual: Follow the current advice. It changes with the cluster.
    watch:
      check: cluster.problems
      until: result.forbids.step_down == "" && result.forbids.peers_json == ""
      progress:
        - "${result.says}\n${result.helps}\n"
        - { when: result.forbidden != "", say: "*Not now:* ${result.forbidden}." }
  - id: mended
    title: Wait for a leader
    when: has(steps.cause)
    wait: vault.stability
    until: steady
    timeout: 2m # after an outage of Consul, the old lock has to expire first
    onFailure: continue
  - id: unsteady
    title: Is there still no leader?
    when: leaderless && has(steps.cause) && !has(steps.mended)
    check: vault.leader
    expect: "!result.known"
    otherwise:
      finish: stopped
      say: "`${result.node}` has only just become active. If it does not stay active, start this runbook again."
      offer: self
  - id: over
    title: Is the leader lost again?
    when: has(steps.mended)
    check: vault.leader
    expect: "!result.known"
    fold: true
    otherwise: { finish: resolved, say: "Record the cause, so that it can be prevented: ${problems.says}" }
  - id: unseen
    title: The nodes are behind a load balancer
    when: leaderless && nodes.hidden
    say: >-
      No leader answers through the one address that sealwatch has. Run `${program} status` on each host to find the
      nodes that are stopped or sealed. Do not wipe any node.
    finish: stopped
  - id: no_node
    title: No node can become active
    when: leaderless && !nodes.majority && (!on_raft || nodes.reachable == 0)
    say:
      - when: nodes.ha != "raft"
        say: >-
          Start one of ${nodes.lost_voter_names}: one node is enough. The data is in the storage (${nodes.storage}), so
          check that first if a node does not start.
      - else: Check the hosts of ${nodes.lost_voter_names}, and start the servers that are down. Do not touch their data.
      - say: If they are running, check sealwatch's own network. For a node that returns sealed, start the runbook sealed-node.
        offer: sealed-node
    finish: stopped
  - { id: kube, title: Is the cluster on Kubernetes?, check: kubernetes.access }
  - { id: alive, title: Which nodes are left?, when: leaderless && !nodes.majority, check: vault.survivors }

  - id: quorum_lost
    phase: Recover
    when: has(steps.alive)
    steps:
      - id: seal
        title: Read the seal type
        when: survivors.size() > 0
        check: vault.seal-status
        with: { node: "${survivors[0]}" }
        onFailure: continue
      - id: way
        title: Quorum is lost. Can nodes come back?
        ask:
          - ${voters_left} of ${nodes.voters} voters left.
          - Can ${nodes.quorum - voters_left} of ${nodes.lost_voter_names} come back with the same data and address?
          - That loses nothing, and is worth hours of trying.
          - when: may_be_voters
            say: It is unknown which nodes vote, so ${survivors} may be enough once the next step has unsealed it.
          - "Do not wipe, initialize, remove or upgrade ${survivors}: that may be the only copy."
        answer: { type: enum, options: ["yes", "no"] }
        labels: { "yes": Bring them back, "no": The data is gone }
        help: &ways_back >-
          Try a power cycle of a dead host, a network fix, or the same volume on another machine. No API call can
          restore quorum: remove-peer, snapshot restore and step-down all need a leader.
      - id: bring_back
        title: Bring back ${lost}
        when: has(steps.way) && steps.way.answer == "yes"
        remedy: { kind: unseal, node: "${closed.map(node, node.name)}" }
        manual:
          - when: kube.configured
            say: Fix what keeps their pods from running, and keep their volume claims.
          - else: Start each on its host, with the same data, address and configuration.
          - when: shamir
            say: Then the key holders unseal each node.
          - when: shamir && closed.size() > 3
            say: The addresses are ${closed.map(node, node.address)}.
          - warning: Do not restart or wipe ${survivors}.
        commands:
          - { when: kube.configured, run: "kubectl get pods -n ${kube.namespace}" }
          - else: ${startCommand(lost)}
          - when: shamir && closed.size() > 0 && kube.configured
            run: kubectl exec -it -n ${kube.namespace} ${closed[0].pod} -- ${program} operator unseal
          - { elseWhen: shamir && closed.size() > 0, run: "${program} operator unseal -address=${closed[0].address}" }
          - when: shamir && closed.size() > 1 && kube.configured
            run: kubectl exec -it -n ${kube.namespace} ${closed[1].pod} -- ${program} operator unseal
          - { elseWhen: shamir && closed.size() > 1, run: "${program} operator unseal -address=${closed[1].address}" }
          - when: shamir && closed.size() > 2 && kube.configured
            run: kubectl exec -it -n ${kube.namespace} ${closed[2].pod} -- ${program} operator unseal
          - { elseWhen: shamir && closed.size() > 2, run: "${program} operator unseal -address=${closed[2].address}" }
        labels: { skip: The data is gone }
        ifSkipped: >-
          You give up ${lost}. Next is a recovery from ${survivors} alone, which may lose the newest writes. Nothing
          changes until you type the cluster's name.
        help:
          - *ways_back
          - when: "!kube.configured"
            say: If a server does not start, read `journalctl -u ${service} -n 100`.
          - when: "!shamir"
            say: If a node exits at startup or stays sealed, start the runbook kms-unavailable.
        watch:
          check: vault.stability
          until: result.known
          progress:
            - "Unsealed: ${count(result.answering_names, 'node')}. Quorum needs ${count(nodes.quorum, 'voter')}."
            - when: "!result.known && result.answering_names.size() >= nodes.quorum"
              say: If no leader follows, check the cluster port between them.
      - id: still
        title: Is quorum still lost?
        when: "!has(steps.bring_back)"
        check: vault.leader
        expect: "!result.known"
        fold: true
        otherwise:
          finish: resolved
          say: Quorum is back. Do not go on with the survivors alone. Find out why the nodes were unavailable.

  - id: survivors_alone
    when: has(steps.still)
    steps:
      - id: untried
        title: The survivor may be enough
        when: may_be_voters
        say: >-
          It is unknown which nodes vote, so ${survivors} may be enough once it is unsealed. Start the runbook
          sealed-node. If there is still no leader then, start this runbook again.
        offer: [sealed-node, self]
        finish: stopped
      - point: before-recovery
      - id: copies
        title: Copy the data of ${survivors}
        manual:
          - First get the owner's agreement to go on without ${lost}.
          - On *every* survivor, note `Raft Applied Index`, and archive the data directory with its owners and modes.
          - Copy the archive to another machine, and verify it.
          - when: steps.alive.newest_index > 0
            say: The highest index is ${steps.alive.newest_index}, on ${steps.alive.newest_names}.
          - else: Sealed nodes do not report their index.
          - RAFT_PATH is `path` in `storage "raft"`.
        textFirst: true
        commands:
          - ${program} status -address=NODE_ADDRESS
          - tar -C RAFT_PATH -czpf /OTHER_DISK/NODE_NAME-raft.tar.gz .
        labels: { done: Copied and verified, skip: Wait for the lost nodes }
        ifSkipped: Nothing is recovered. ${inputs.cluster} stays down until enough of ${lost} are back.
      - id: stop
        title: Stop ${survivors}
        when: has(steps.copies)
        remedy:
          kind: peers.json
          node: ${survivors}
          typed: true
          irreversible: >-
            You stop ${survivors} and rebuild the cluster without ${lost}. Writes that only the lost nodes had are lost
            for good. The only way back is your copies, on all survivors, before anything new is written.
        manual:
          - Stop the server on every survivor.
          - warning: "Do not let ${lost} ever start with the old data: you would have two clusters with one identity."
          - when: kube.configured
            say: Make sure that `podManagementPolicy` is `Parallel`, or a survivor cannot start behind a lost pod.
        textFirst: kube.configured
        commands:
          - when: kube.configured
            run: >-
              kubectl patch statefulset -n ${kube.namespace} ${kube.stateful_set} --type merge
              --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' &&
              kubectl scale statefulset -n ${kube.namespace} ${kube.stateful_set} --replicas=0
          - else: ${stopCommand(survivors)}
        rollback: &restore_copy
          - Until a survivor has started with peers.json, delete that file and start it as it was.
          - "After that, restore your copies. *This loses everything written since the recovery.*"
          - |
            Stop every node. Then run this as root on *every* survivor:
            ```
            tar -tzf /OTHER_DISK/NODE_NAME-raft.tar.gz &&
            mkdir -m 700 /OTHER_DISK/NODE_NAME-recovered &&
            mv RAFT_PATH/* /OTHER_DISK/NODE_NAME-recovered &&
            tar -C RAFT_PATH -xzpf /OTHER_DISK/NODE_NAME-raft.tar.gz
            ```
          - { when: kube.configured, say: Use a temporary pod that mounts the survivor's claim. }
          - Abort this run, and start the survivors. They then need ${lost} for a quorum again.
        watch: { check: vault.cluster-nodes, until: result.reachable == 0 }
      - id: peers
        title: Recover ${survivors} with peers.json
        when: has(steps.stop)
        remedy: { kind: peers.json, node: "${survivors}", irreversible: false }
        manual:
          - |
            First write this to `RAFT_PATH/raft/peers.json` on *every* survivor, owned by the server's user:
            ```
            ${steps.alive.peers_json}
            ```
          - when: "!steps.alive.complete"
            say: Replace each <…> with that node's `node_id`, or its `cluster_addr` without https://, in quotes.
          - elseWhen: steps.alive.members_minutes > 0
            say: These IDs and addresses are from ${steps.alive.members_minutes} min ago.
          - when: kube.configured
            say: >-
              Use a temporary pod that mounts the survivor's claim. Scaling up also recreates the pods of ${lost}: make
              sure that they cannot mount their old data.
          - { when: shamir, say: "Then start each survivor, and have the key holders unseal it." }
          - else: Then start each survivor.
          - If its log says "not part of stable configuration", an ID or address is wrong. Write the file again and restart.
        textFirst: true
        commands:
          - when: kube.configured
            run: kubectl scale statefulset -n ${kube.namespace} ${kube.stateful_set} --replicas=${replicas}
          - else: ${startCommand(survivors)}
          - when: shamir && kube.configured
            run: kubectl exec -it -n ${kube.namespace} POD -- ${program} operator unseal
          - elseWhen: shamir && has(steps.seal) && survivors.size() == 1
            run: ${program} operator unseal -address=${steps.seal.address}
          - { elseWhen: shamir, run: "${program} operator unseal -address=NODE_ADDRESS" }
        help: Each node reads the file once and deletes it. A leader needs a quorum of the nodes in the file unsealed.
        rollback: *restore_copy
        watch:
          check: vault.stability
          until: result.known
          progress: ${result.answering_names.size()} of ${count(survivors, "survivor")} unsealed.

  - id: enough_nodes
    when: "!has(steps.alive)"
    steps:
      - id: election
        title: Wait for an election
        when: leaderless
        wait: vault.leader
        until: result.known
        every: 2s
        timeout: 30s
        onFailure: continue
      - id: lead
        title: Does the leader stay for 30 s?
        when: "!leaderless || has(steps.election)"
        wait: vault.stability
        until: result.stable && result.leads_seconds >= 30
        timeout: 1m
        onFailure: continue
      - { id: clocks, title: Compare the clocks, check: vault.clocks }
      - { id: ports, title: Try the cluster ports, check: vault.cluster-ports }
      - { id: host, title: Read the load of the hosts, check: vault.host, onFailure: continue }
      - id: numbers
        title: Possible causes
        causes:
          Clock:
            - when: clocks.refused
              cause: >-
                wrong on ${clocks.odd_names}. The skew is ${clocks.spread_seconds} s, and from 30 s on the nodes reject
                each other's certificates. Set the clock.
            - elseWhen: clocks.odd_names.size() > 0
              say: off by seconds on ${clocks.odd_names}. An election survives that, but set the clock.
            - else: good, within ${clocks.spread_seconds} s.
          Network:
            - when: ports.closed_names.size() > 0
              cause: >-
                sealwatch reaches the API of ${ports.closed_names}, but not the cluster port. Check firewalls, routes
                and cluster_addr.
            - elseWhen: ports.reached_names.size() > 0
              say: open from sealwatch, unknown between the nodes.
            - else: unknown, no unsealed node's cluster address is known.
            - when: steps.views.disagreeing_names.size() > 0
              say: "These nodes name another leader, or none: ${steps.views.disagreeing_names}."
          Disk:
            - { when: "!has(host) || host.words.size() == 0", say: unknown. Run `df -h` on each host. }
            - { elseWhen: host.full_names.size() > 0, cause: "full on ${host.full_names}." }
            - { elseWhen: host.waiting_names.size() > 0, cause: "high I/O wait on ${host.waiting_names}." }
            - elseWhen: host.disk_unknown_names.size() > 0
              say: unknown on ${host.disk_unknown_names}. Run `df -h` there.
            - else: has space on every node that reports it.
          CPU and memory:
            - { when: "!has(host) || host.words.size() == 0", say: unknown. Run `top` on each host. }
            - elseWhen: host.busy_names.size() + host.memory_names.size() > 0
              cause: short on ${host.busy_names + host.memory_names}. Heartbeats may be late.
            - { elseWhen: size(host.cpu_unknown_names + host.memory_unknown_names) > 0, say: not fully known. }
            - else: enough on every node that reports them.
            - when: has(host) && host.cpu_unknown_names.size() > 0
              say: CPU use is unknown on ${host.cpu_unknown_names}. Run `top` there.
            - when: has(host) && host.memory_unknown_names.size() > 0
              say: Memory use is unknown on ${host.memory_unknown_names}. Run `free -m` there.
        none: None of these explains a leader loss.
      - { id: now, title: Which node is active now?, check: vault.leader }
      - id: fine
        title: Is the leader still changing?
        when: has(steps.lead) && !inputs.leader_sick && !only_leader_is_short && !only_leader_clock_is_off
        check: vault.stability
        expect: "!(result.stable && result.leads_seconds >= 30)"
        fold: true
        otherwise:
          finish: resolved
          say:
            - "`${result.leader}` has been active for ${formatDuration(result.leads_seconds)}."
            - Look for the cause in the previous leader's log.
            - when: result.disagreeing_names.size() > 0
              say: Check the network of ${result.disagreeing_names}, where it is not known as the leader.
            - when: sealed_members.size() > 0
              say: "Start the runbook sealed-node for ${sealed_members}."
              offer: sealed-node
            - when: down_members.size() > 0
              say: Bring back ${down_members} (unreachable), or start the runbook lost-peer.
              offer: lost-peer
            - &non_members
              when: nodes.non_member_names.size() > 0
              say: "Do not start ${nodes.non_member_names} with old data: a node that raft does not list rejoins only empty."
      - id: hand_over
        title: Should `${steps.now.node}` step down?
        when: steps.now.known
        ask:
          - { when: has(steps.lead), say: It is the active node. }
          - else: It is active now, but leadership is flapping.
          - when: only_leader_is_short
            say: Only its host is overloaded (${host.words.filter(line, line.startsWith(steps.now.node + ":"))}).
          - when: >-
              only_leader_is_short && size(host.untold_names + host.disk_unknown_names + host.cpu_unknown_names +
              host.memory_unknown_names) > 0
            say: Not every host reports its load, so another may be overloaded too.
          - { when: only_leader_clock_is_off, say: Only its clock is off. }
          - A step-down fails requests for a few seconds. It does not help if the fault is in the network or on all hosts.
        answer: { type: bool }
        labels: { "yes": Request a step-down, "no": Keep it active }
      - { point: before-step-down, when: handing_over }
      - { use: hand-over, when: handing_over, with: { node: "${steps.now.node}" } }
      - id: repair
        title: Fix what prevents a stable leader
        when: "!has(steps.step_down) && !(has(steps.lead) && steps.now.known)"
        manual:
          - when: nodes.ha == "lock"
            say: "Begin with the storage (${nodes.storage}): a node must write its lock there to become active."
          - { elseWhen: steps.numbers.causes.size() > 0, say: "Begin with: ${steps.numbers.causes}." }
          - else: Check each node's log, clock and disk, and the network between them. Does no node win, or does the winner give up?
          - "Do not restart an unsealed node: it could come back sealed."
        commands:
          - { when: kube.configured, run: "kubectl logs -n ${kube.namespace} POD --tail=200" }
          - else: journalctl -u ${service} -n 200
          - { when: "!kube.configured", run: chronyc tracking }
          - { when: on_raft, run: nc -vz OTHER_NODE 8201 }
          - { when: on_raft, run: df -h RAFT_PATH }
        help:
          - when: on_raft
            say: |
              - Every node must reach every other's cluster port. Check firewalls, certificates, changed addresses and packet loss.
              - The raft path needs free space and a fast disk on every node.
              - "heartbeat timeout reached", "failed to make requestVote RPC" and "failed to contact quorum" name the peer.
          - |
            - Check NTP, noisy neighbors, and VMs that are paused for backup or migration.
            - "post-unseal setup failed": a node won and gave up. The line before says why, often an audit file.
            - Leader changes: `increase(sealwatch_cluster_leader_changes_total{vault_cluster="${inputs.cluster}"}[1h])`
          - when: product != "openbao"
            say: >-
              - "POTENTIAL DEADLOCK" on Vault Enterprise before 1.21.8 or 2.0.3 is a known bug under load, fixed by an
              upgrade. Do not make a leader step down.
        watch: { check: vault.stability, until: result.stable && result.leads_seconds >= 30 }

  - id: final
    phase: Verify
    title: Wait for a stable leader
    wait: vault.stability
    until: steady
    timeout: 2m
  - id: members
    title: Are all nodes healthy?
    wait: vault.raft-peers
    until: result.unhealthy_names.size() == 0
    timeout: 30s
    onFailure: continue
    fold: true
  - { id: after, title: Check all nodes again, check: vault.cluster-nodes }
  - point: after-recovery
  - id: done
    title: What comes next
    say:
      - when: has(steps.peers)
        warning: "*Never start ${lost} with the old data:* that loses all writes since the recovery. Removed nodes only rejoin empty."
      - elseWhen: has(steps.stop)
        warning: *old_data
      - { when: has(steps.members), say: "Failure tolerance: ${steps.members.margin}." }
      - elseWhen: on_raft
        say: "Not every voter is known to be healthy: check `${program} operator raft autopilot state`."
      - else: Not every node is known to be healthy.
      - when: still_sealed.size() > 0
        say: "Still sealed: ${still_sealed}. Start the runbook sealed-node."
        offer: sealed-node
      - when: has(steps.peers)
        warning: >-
          Take a snapshot now. Tell users that the last writes may be lost, and unconfirmed ones may appear. Then add new
          nodes with the same configuration and an *empty* data directory, each after the last is a healthy voter.
      - elseWhen: still_down.size() > 0
        say: Bring back ${still_down} (unreachable), or start the runbook lost-peer.
        offer: lost-peer
      - *non_members
      - Record the cause, and what would have shown it earlier.
onCancel:
  steps:
    - { id: removed, title: The lost nodes, when: has(steps.stop), say: *old_data, warning: true }
