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
  No node calls itself active. Either too few nodes are unsealed and reachable to elect a leader, or there are enough
  and they cannot agree. Then the cause is in their clocks, disks or processors, or in the network on the cluster port
  (8201).
impact: >-
  Everything fails: clients cannot write a secret, renew a lease or log in. OpenBao's standbys may still answer some
  reads from their own copy, which gets older by the minute.
verify: >-
  The same node has called itself active for at least half a minute, and all unsealed nodes name it. This runbook reads
  that from every node's own sys/leader, several times.
byHand:
  - Do not wipe, remove or initialize any node.
  - "Ask every node: `vault status -address=NODE_ADDRESS`"
  - Start stopped nodes with their data, and unseal sealed ones, unless they were sealed on purpose.
  - All unsealed? Check their logs, storage, clocks and port 8201 between them.
escalate: >-
  When fewer than a majority of the data directories are left, wake the owner of the cluster before you touch one. Going
  on with the survivors alone may lose what was committed last, and the owner must decide that.
departs: >-
  The usual advice is to restart all nodes, or to initialise a new cluster and restore a backup. A restart seals every
  Shamir node and repairs no network. A new cluster throws away the newest data, if a data directory still exists. This
  runbook only reads until the numbers name a cause. It has you copy the survivors before you change them, and wipes
  nothing.
rollback: >-
  Another step-down undoes a step-down: the old leader stands for election again by itself after 10 s. To undo
  peers.json, put the copied data directories back on all survivors, before anything new is written. There is no other
  way.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 90d
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  leader_sick:
    type: bool
    default: false
    description: Yes when a node leads, but its own machine is known to be sick and it should hand over.
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  voter: 'nodes.voters == nodes.expected ? "node" : "voter"'
  leaderless: "!steps.views.known"
  storage_is_down: problems.is.storage_down == "there"
  may_be_voters: "!nodes.majority && nodes.voters_assumed && nodes.sealed > 0"
  majority_lost: has(steps.alive)
  survivors: steps.alive.survivor_names
  lost: steps.alive.lost_names
  voters_left: nodes.voters - nodes.lost_voter_names.size()
  clocks: steps.clocks
  ports: steps.ports
  host: steps.host
  after: steps.after
  only_leader_is_short: has(host) && host.alone_name == steps.now.node
  only_leader_clock_is_off: clocks.odd_names == [steps.now.node]
goal:
  - check: vault.stability
    expect: result.known && result.stable
    shows:
      yes: "`${result.leader}` is active."
      no:
        - when: result.known
          say: the leader of ${inputs.cluster} is not stable.
        - else: ${inputs.cluster} still has no leader.
steps:
  - id: look
    phase: Diagnose
    title: Take a first look
    include: first-look
  - id: deliberate
    title: It was sealed on purpose
    when: has(problems) && problems.on_purpose != "" && has(steps.look.leader) && !steps.look.leader.known
    say: |-
      ${problems.says}
      ${problems.helps}
    finish: stopped
  - id: views
    title: Which leader does each node name?
    check: vault.stability
    shows:
      - when: result.known
        say: "`${result.leader}` has led for ${result.leads_seconds} s."
      - else: No node leads.
      - >-
        In ${result.looks} looks, the lead changed ${count(result.changes, "time")}, and
        ${count(result.leaderless_looks, "look")} found no leader.
      - ${result.words.join("; ")}.
  - id: empty
    title: No node that answers holds data
    when: nodes.uninitialized > 0 && nodes.unsealed + nodes.sealed == 0
    say:
      - "Every node that answers is empty (${nodes.uninitialized_nodes}): they started without their data."
      - when: nodes.unreachable > 0
        say: "No answer from ${nodes.unreachable_nodes}: the data may still be there. Save it first."
      - |
        Initialise nothing yet. Usually the wrong volumes are mounted: stop the nodes, mount the right ones, start them.
      - If every data directory is truly gone, wake the owner of the cluster. Only a backup can bring it back then.
      - The runbook rebuild-from-snapshot finds the last good one, and leads through its restore.
      - What was written since that snapshot is lost, and nothing revokes the credentials that were issued since then.
    finish: stopped
  - id: sealed
    title: Too many nodes are sealed
    when: leaderless && !storage_is_down && (nodes.recovery == "unseal" || may_be_voters)
    say:
      - when: nodes.unsealed == 0
        say: All nodes that answer are sealed.
      - else: Only ${nodes.unsealed_voters} of ${nodes.voters} ${voter}s are unsealed, and ${nodes.quorum} are needed.
      - when: nodes.waiting_names.size() > 0
        say: >-
          Unseal ${nodes.sealed_voter_names}, with the runbook sealed-node. With `OrderedReady`, Kubernetes starts
          ${nodes.waiting_names} only then, one by one.
      - elseWhen: nodes.recovery == "unseal"
        say: >-
          Nothing is lost: unseal ${nodes.quorum - nodes.unsealed_voters} more, with the runbook sealed-node, for
          ${nodes.sealed_voter_names}.
      - else: >-
          It is not known which nodes vote, so these may be enough: unseal ${nodes.sealed_nodes}, with the runbook
          sealed-node. If no node leads then, start this runbook again.
      - That runbook first asks whether they were sealed on purpose, and whether the key service works.
      - The nodes elect a leader seconds after enough of them are unsealed.
    finish: stopped
  - id: cause
    title: Mend the cause
    when: problems.forbids.step_down != "" || (leaderless && problems.forbids.peers_json != "")
    manual: |-
      ${problems.says}

      ${problems.helps}

      *Not now:* ${problems.forbidden}.
      This step ends by itself when the cause is gone.
    watch:
      check: cluster.problems
      until: result.forbids.step_down == "" && result.forbids.peers_json == ""
      progress:
        - when: result.count > 0
          say: ${result.says}
        - else: No problem is known any more
  - id: mended
    title: Does a node lead now?
    when: has(steps.cause)
    wait: vault.stability
    until: result.stable && result.leads_seconds >= 15
    progress:
      - when: result.known
        say: "`${result.leader}` has led for ${result.leads_seconds} s."
      - else: No node leads yet.
    timeout: 2m # after an outage of Consul, the old lock has to expire first
    onFailure: continue
  - id: unsteady
    title: Is there still no leader?
    when: leaderless && has(steps.cause) && !has(steps.mended)
    check: vault.leader
    expect: "!result.known"
    shows:
      yes: There is no leader.
      no: "`${result.node}` is active."
    otherwise:
      finish: stopped
      say: "`${result.node}` has only just become active. If it does not stay so, start the runbook `no-leader` again."
  - id: over
    title: Is it over?
    when: has(steps.mended)
    check: vault.leader
    expect: "!result.known"
    shows:
      yes: No node leads.
      no: "`${result.node}` leads."
    otherwise:
      finish: resolved
      say: "`${result.node}` leads. Write down what the cause was, and see that it cannot come back: ${problems.says}"
  - id: unseen
    title: The nodes cannot be asked
    when: leaderless && nodes.hidden
    say: >-
      No leader answers through the one address that sealwatch has. Run `${program} status` on each node's machine, then
      start or unseal those that need it. Wipe nothing.
    finish: stopped
  - id: no_node
    title: No node can lead
    when: leaderless && !nodes.majority && nodes.ha != "raft"
    say: >-
      Start and unseal one of ${nodes.lost_voter_names}: one node is enough. The data is in the storage
      (${nodes.storage}), so check that first if a node does not start.
    finish: stopped
  - id: alive
    fold: false
    title: Who is left?
    when: leaderless && !nodes.majority
    check: vault.survivors
    shows:
      - "Left: ${result.survivor_names}. Lost: ${result.lost_names}."
      - when: result.newest_index > 0
        say: "Highest index: ${result.newest_index} on ${result.newest_names}."
      - else: No survivor tells its index (sealed).
  - id: lost
    title: What this means
    when: majority_lost
    say:
      - "The majority is lost: ${voters_left} of ${nodes.voters} ${voter}s are left, ${nodes.quorum} are needed."
      - "No call of the API can repair that: removing a peer, restoring and stepping down all need a leader."
      - >-
        The survivors' data directories (${survivors}) may be the only copy of everything: wipe, initialise, remove and
        upgrade nothing.
  - id: way
    phase: Recover
    title: Can enough nodes come back?
    when: majority_lost
    ask: >-
      Can ${nodes.quorum - voters_left} of ${nodes.lost_voter_names} come back with the *data they had* and the same
      address: a start of the process, a power cycle, a repaired network, the same volume on another machine? "yes" loses nothing, and is worth hours of trying.
      "no" goes on with the survivors alone.
    answer: { type: enum, options: ["yes", "no"] }
  - id: bring_back
    title: Bring nodes back with their data
    when: has(steps.way) && steps.way.answer == "yes"
    remedy: { kind: unseal, node: "${lost}" }
    manual:
      - "Bring back ${lost}, as many as you can: same address, same data directory, same configuration."
      - 1. Do not restart the survivors (${survivors}). Unseal those that are sealed.
      - 2. A node that comes back sealed needs its key shares or its key service. Enter shares at the node, never here.
      - >-
        3. As soon as ${count(nodes.quorum, "voter is", "voters are")} unsealed and connected on the cluster port, one of
        them leads, and this step ends by itself.
      - If it turns out that the data is gone, skip this step and say so. The run then goes on with the survivors alone.
    commands:
      - ${startCommand(lost)}
      - journalctl -u ${service} -n 100
    watch:
      check: vault.stability
      until: result.known
      progress:
        - when: result.known
          say: "`${result.leader}` leads"
        - else: ${count(result.answering_names, "unsealed node answers", "unsealed nodes answer")}, no node leads
  - id: still
    title: Is the majority still lost?
    when: majority_lost && !has(steps.bring_back)
    check: vault.leader
    expect: "!result.known"
    shows:
      yes: No node leads.
      no: "`${result.node}` leads again."
    otherwise:
      finish: resolved
      say: >-
        `${result.node}` leads again: a majority came back by itself. Do not go on with the survivors alone. Find out
        why the nodes were away.
  - point: before-recovery
    when: has(steps.still)
  - id: copies
    title: Copy what is left
    when: has(steps.still)
    manual:
      - Has the owner of the cluster agreed to go on without ${lost}? Then do this on *every* survivor (${survivors}).
      - 1. Copy the whole data directory to another machine, with owners and modes, and check the copy.
      - when: steps.alive.newest_index > 0
        say: >-
          2. Write down its index (`Raft Applied Index`). The highest is ${steps.alive.newest_index} on
          ${steps.alive.newest_names}.
      - else: >-
          2. Write down its index (`Raft Applied Index`). sealwatch does not know the highest, because sealed nodes do
          not tell theirs.
      - Confirm when each copy is complete. Nothing has been changed yet.
    commands:
      - ${program} status -address=NODE_ADDRESS
      - tar -C RAFT_PATH -czpf /OTHER_DISK/NODE_NAME-raft.tar.gz .
  - id: stop
    title: Stop every server
    when: has(steps.still)
    remedy:
      kind: peers.json
      node: ${survivors}
      irreversible: >-
        You stop ${survivors} and rebuild the cluster without ${lost}. Writes that only the lost nodes had are lost
        for good.
    manual: |-
      1. Stop the server on every survivor: ${survivors}.
      2. Make sure that ${lost} can never start again with old data: two clusters with one identity are worse than none.
      This step ends by itself when no node answers any more.
    commands:
      - ${stopCommand(survivors)}
    watch:
      check: vault.cluster-nodes
      until: result.reachable == 0
      progress:
        - when: result.reachable == 0
          say: no node answers
        - else: ${count(result.reachable, "node still answers", "nodes still answer")}
  - id: peers
    title: Let the survivors go on alone
    when: has(steps.stop)
    remedy: { kind: peers.json, node: "${survivors}", irreversible: false }
    manual:
      - >-
        1. Write the *same* file `RAFT_PATH/raft/peers.json` on every survivor, owned by the user of the server.
        RAFT_PATH is `path` in its `storage "raft"`.
      - |
        ```
        ${steps.alive.peers_json}
        ```
      - when: "!steps.alive.complete"
        say: >-
          Fill in what stands in <>, in quotes, from each node's own configuration: `node_id` in `storage "raft"`, and
          `cluster_addr` without https://.
      - elseWhen: steps.alive.members_minutes > 0
        say: Ids and addresses are as raft had them ${steps.alive.members_minutes} min ago, when a node led.
      - else: Ids and addresses are as raft had them.
      - >-
        2. Start the survivors. Each reads the file once and deletes it. Unless a key service unseals it, each comes
        back sealed: the holders enter their key shares at the node, never here.
      - >-
        3. One of them leads when a majority of those in the file is unsealed. Then this step ends by itself. Does the
        log say "not part of stable configuration"? Then an id or an address was wrong: write the file again and restart
        once more.
      - >-
        Tell the users of the cluster: what was committed last may be lost, and what was never confirmed may appear.
    commands:
      - ${startCommand(survivors)}
      - ${program} operator unseal -address=NODE_ADDRESS
    watch:
      check: vault.stability
      until: result.known
      progress:
        - when: result.known
          say: "`${result.leader}` leads"
        - else: >-
            ${result.answering_names.size()} of ${count(survivors, "survivor")} unsealed and answering, no node leads
  - id: election
    title: Wait for an election
    when: leaderless && !majority_lost
    wait: vault.leader
    until: result.known
    every: 2s
    progress:
      - when: result.known
        say: "`${result.node}` leads."
      - else: No node leads. An election takes some seconds.
    timeout: 30s
    onFailure: continue
  - id: lead
    title: Does it stay leader?
    when: "!majority_lost && (!leaderless || has(steps.election))"
    wait: vault.stability
    until: result.stable && result.leads_seconds >= 30
    progress:
      - when: result.known
        say: "`${result.leader}` has led for ${result.leads_seconds} s."
      - else: No node leads.
      - when: result.changes > 0
        say: The lead changed ${count(result.changes, "time")} in five seconds.
    timeout: 1m
    onFailure: continue
  - id: clocks
    title: Compare the clocks
    when: "!majority_lost"
    check: vault.clocks
    shows: >-
      The clocks are ${result.spread_seconds} s apart. Against sealwatch's clock, where minus means behind:
      ${result.nodes.map(n, n.name + " " + string(n.ahead_seconds) + " s")}.
  - id: ports
    title: Try the cluster ports from here
    when: "!majority_lost"
    check: vault.cluster-ports
    shows:
      - From here ${result.reached_names.size()} of ${result.ports.size()} known cluster ports take a connection.
      - when: result.unreached_names.size() > 0
        say: >-
          No connection to
          ${result.ports.filter(p, !p.reached).map(p, p.name + " at " + p.address + ", " + p.failure).join("; ")}.
      - when: result.unknown_names.size() > 0
        say: No node tells the cluster address of ${result.unknown_names}.
  - id: host
    title: Read the machines
    when: "!majority_lost"
    check: vault.host
    onFailure: continue
    shows:
      - when: result.words.size() == 0
        say: No node reports on its machine.
      - elseWhen: result.untold_names.size() > 0
        say: ${result.words.join("; ")}. No report from ${result.untold_names}.
      - else: ${result.words.join("; ")}.
  - id: numbers
    title: What the numbers say
    when: "!majority_lost"
    causes:
      Clock:
        - when: clocks.refused
          cause: >-
            wrong on ${clocks.odd_names}. The nodes are ${clocks.spread_seconds} s apart, and from 30 s on they refuse
            each other's certificates. Set the clock.
        - elseWhen: clocks.odd_names.size() > 0
          say: off by seconds on ${clocks.odd_names}. An election survives that, but set the clock.
        - else: good, within ${clocks.spread_seconds} s.
      Network:
        - when: ports.closed_names.size() > 0
          cause: >-
            the cluster port of ${ports.closed_names} takes no connection from here, though its API answers. Look for a
            firewall, a wrong cluster_addr, or a missing route.
        - elseWhen: ports.reached_names.size() > 0
          say: open from here. sealwatch cannot see whether the nodes reach each other.
        - elseWhen: ports.ports.size() > 0
          say: unknown, sealwatch knows the cluster ports only of nodes that are sealed or do not answer.
        - else: unknown, no node tells its cluster address.
        - when: steps.views.disagreeing_names.size() > 0
          say: "These nodes name another leader, or none: ${steps.views.disagreeing_names}."
      Disk:
        - when: "!has(host) || host.words.size() == 0"
          say: unknown, no node reports on its machine. Run `df -h RAFT_PATH` on each.
        - elseWhen: host.full_names.size() > 0
          cause: full on ${host.full_names}. Raft cannot write there.
        - elseWhen: host.waiting_names.size() > 0
          cause: slow on ${host.waiting_names}. The processors wait for it.
        - elseWhen: host.disk_unknown_names.size() > 0
          say: unknown on ${host.disk_unknown_names}. Run `df -h RAFT_PATH` there.
        - else: has room on every node that reports it.
      CPU and memory:
        - when: "!has(host)"
          say: unknown. sealwatch reads the machines with a token, and that failed.
        - elseWhen: host.words.size() == 0
          say: unknown, no node reports on its machine.
        - elseWhen: host.busy_names.size() + host.memory_names.size() > 0
          cause: short on ${host.busy_names + host.memory_names}. Heartbeats may come late.
        - elseWhen: host.cpu_unknown_names.size() + host.memory_unknown_names.size() > 0
          say: not fully known.
        - else: enough on every node that reports them.
        - when: has(host) && host.cpu_unknown_names.size() > 0
          say: CPU use is unknown on ${host.cpu_unknown_names}. Run `top` there.
        - when: has(host) && host.memory_unknown_names.size() > 0
          say: Memory use is unknown on ${host.memory_unknown_names}. Run `free -m` there.
    none: >-
      None of these explains a missing leader. Look at the network between the nodes, and at the servers' logs: does no
      candidate win, or does the winner give up?
  - id: now
    title: Who leads now?
    when: "!majority_lost"
    check: vault.leader
    shows:
      - when: result.known
        say: "`${result.node}` leads."
      - else: No node leads.
  - id: fine
    title: Is it over?
    when: has(steps.lead) && !inputs.leader_sick && !only_leader_is_short && !only_leader_clock_is_off
    check: vault.stability
    expect: "!(result.stable && result.leads_seconds >= 30)"
    shows:
      yes: The lead has changed just now.
      no: "`${result.leader}` has led for ${result.leads_seconds} s without a break."
    otherwise:
      finish: resolved
      say:
        - "`${result.leader}` has led for ${result.leads_seconds} s without a break."
        - when: result.disagreeing_names.size() > 0
          say: "These nodes do not name it as leader: ${result.disagreeing_names}. Look at their network."
        - else: Every unsealed node names it as leader.
        - At the start of this run, ${nodes.unsealed} of ${count(nodes.expected, "node was", "nodes were")} unsealed.
        - when: nodes.unreachable > 0
          say: >-
            No answer from ${nodes.unreachable_nodes}. Bring a lost node back with its data, or start the runbook
            lost-peer.
        - Read the log of the node that led before, to find out why it lost the lead.
  - id: hand_over
    title: Shall the leader hand over?
    when: "!majority_lost && steps.now.known"
    ask:
      - when: has(steps.lead)
        say: "`${steps.now.node}` leads."
      - else: "`${steps.now.node}` leads, but not for long: the lead comes and goes."
      - when: only_leader_is_short
        say: >-
          Only its machine is short of something (${host.words.filter(line, line.startsWith(steps.now.node + ":"))}).
      - when: >-
          only_leader_is_short && size(host.untold_names + host.disk_unknown_names + host.cpu_unknown_names +
          host.memory_unknown_names) > 0
        say: Not every machine reports all its numbers, so another may be short too.
      - when: only_leader_clock_is_off
        say: Only its clock is off.
      - "If the trouble is its own machine alone, it can hand over to a healthy node: requests fail for some seconds."
      - If the trouble is the network or all machines, handing over does not help. Shall it hand over?
    answer: { type: bool }
  - point: before-step-down
    when: has(steps.hand_over) && steps.hand_over.answer
  - id: step_down
    title: Make the leader step down
    when: has(steps.hand_over) && steps.hand_over.answer
    do: vault.step-down
    with: { node: "${steps.now.node}" }
  - id: settled
    title: Wait until the old leader could be back
    when: has(steps.step_down)
    wait: vault.stability
    until: result.stable && result.leads_seconds >= 15
    progress:
      - when: result.known
        say: "`${result.leader}` has led for ${result.leads_seconds} s."
      - else: No node leads yet.
    timeout: 2m
  - id: again
    title: Did the lead stay away from it?
    when: has(steps.settled)
    check: vault.leader
    expect: "!result.known || result.node != steps.now.node"
    shows:
      yes:
        - when: result.known
          say: "`${result.node}` leads."
        - else: No node leads.
      no: No.
    otherwise:
      say: >-
        `${result.node}` leads again. It had stepped down, stood for election again after 10 s, as it always does, and
        won. Another step-down would help for seconds only. Repair its machine, or stop its server. Stop it only if
        ${nodes.quorum} other voters are unsealed: at the start of this run ${nodes.unsealed_voters} of ${nodes.voters} were,
        this one included.
  - id: repair
    title: Repair the cause
    when: "!majority_lost && !has(steps.step_down) && !(has(steps.lead) && steps.now.known)"
    manual:
      - when: steps.now.known
        say: The lead comes and goes.
      - else: Enough nodes are unsealed, and none leads.
      - when: nodes.ha == "lock"
        say: "Begin with the storage (${nodes.storage}): a node must write its lock there to lead."
      - elseWhen: steps.numbers.causes.size() > 0
        say: "Begin with what the numbers above point to: ${steps.numbers.causes}."
      - else: The numbers above point to no cause, so go through this list.
      - "Restart nothing that is unsealed: it could come back sealed."
      - "1. Clock: is it set by NTP on every node?"
      - >-
        2. Network: does every node reach every other on its cluster port? Look for a firewall, a certificate, a changed
        address, or lost packets.
      - "3. Disk: does the raft path of every node have room, and is it fast?"
      - "4. CPU: does a neighbour take it all? Is a virtual machine paused for backups or migration?"
      - >-
        5. The servers' logs: "heartbeat timeout reached", "failed to make requestVote RPC" and "failed to contact
        quorum" each name the peer. "post-unseal setup failed" says that a node won and gave up, and the line before it
        says why: often an audit file. "POTENTIAL DEADLOCK" on Vault Enterprise before 1.21.8 or 2.0.3 is a known fault
        under load: upgrade, and make no leader step down.
      - >
        Prometheus knows how often the lead changed lately:
        `increase(sealwatch_cluster_leader_changes_total{vault_cluster="${inputs.cluster}"}[1h])`.
      - This step ends by itself when one node has led for half a minute.
    commands:
      - journalctl -u ${service} -n 200
      - chronyc tracking
      - nc -vz OTHER_NODE 8201
      - df -h RAFT_PATH
    watch:
      check: vault.stability
      until: result.stable && result.leads_seconds >= 30
      progress:
        - when: result.known
          say: "`${result.leader}` has led for ${result.leads_seconds} s."
        - else: No node leads.
        - when: result.changes > 0
          say: The lead changed ${count(result.changes, "time")} in five seconds.
  - id: final
    phase: Verify
    title: Is there one leader, and does it stay?
    wait: vault.stability
    until: result.stable && result.leads_seconds >= 15
    progress:
      - when: result.known
        say: "`${result.leader}` has led for ${result.leads_seconds} s."
      - else: No node leads.
    timeout: 2m
  - id: members
    title: Who is a healthy voter?
    wait: vault.raft-peers
    until: result.unhealthy_names.size() == 0
    progress: ${count(result.voters, "voter")}, ${result.healthy_voters} healthy, ${result.quorum} needed.
    timeout: 30s
    onFailure: continue
  - id: after
    title: Look at all nodes again
    check: vault.cluster-nodes
    shows: >-
      ${result.unsealed} of ${count(result.expected, "node")} unsealed, ${result.sealed} sealed, ${result.unreachable}
      unreachable, ${result.uninitialized} empty.
  - point: after-recovery
  - id: done
    title: What comes next
    say:
      - "`${steps.final.leader}` has led for ${steps.final.leads_seconds} s without a break."
      - ${after.unsealed} of ${count(after.expected, "node is", "nodes are")} unsealed.
      - when: has(steps.members)
        say: "Every voter is healthy: the cluster can lose ${steps.members.margin} of ${steps.members.voters}."
      - else: "Not every voter is known to be healthy: look with `${program} operator raft autopilot state`."
      - when: after.sealed > 0
        say: "Still sealed: ${after.sealed_nodes} (runbook sealed-node)."
      - when: has(steps.peers)
        say: >-
          Make a backup now. Then add nodes one by one, each with the same configuration and an *empty* data directory.
          Wait until each votes and is healthy before you add the next.
      - elseWhen: after.unreachable > 0
        say: >-
          No answer from ${after.unreachable_nodes}. Bring a lost node back with its data, or start the runbook
          lost-peer.
      - Write down what the cause was, and what would have shown it earlier.
