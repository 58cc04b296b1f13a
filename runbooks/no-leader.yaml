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
  and fixes no network, and a restore discards the newest data. This runbook finds the cause first, and wipes no member.
rollback: >-
  Only a recovery with peers.json needs one: each survivor's raft directory is restored from its archive while all nodes
  are stopped, which loses all writes since. A node that was left out can only rejoin empty.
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
  nodes: steps.look.nodes
  # `ha` is also "raft" while no node has reported its storage.
  on_raft: nodes.ha == "raft" && (nodes.storage == "raft" || !nodes.voters_assumed)
  clocks: steps.clocks
  ports: steps.ports
  cluster_ports: steps.?next.?cluster_ports.orValue(["8201"])
  host: steps.host
  unreported_hosts: host.untold_names + host.disk_unknown_names + host.cpu_unknown_names + host.memory_unknown_names
  # Too few unsealed nodes are explanation enough.
  is_unexplained: (nodes.majority || inputs.leader_sick) && steps.attempts.examined == ""
  stable_seconds: "is_unexplained ? 30 : 15"
  only_leader_is_short: has(host) && host.alone_name == steps.now.node
  only_leader_clock_is_off: clocks.odd_names == [steps.now.node]
  reported_sick: inputs.leader_sick && steps.views.leader in ["", steps.now.node]
  had_leader: has(steps.next) && steps.next.leader != ""
  is_flapping: had_leader && !has(steps.lead)
  leader_is_suspect: is_flapping || reported_sick || only_leader_is_short || only_leader_clock_is_off
  handing_over: has(steps.hand_over) && steps.hand_over.answer
  outgoing_leader: "handing_over && !has(steps.repair) ? steps.now.node : steps.attempts.outgoing"
  found_leader: has(steps.lead) || has(steps.step_down) || has(steps.repair)
  interrupted: steps.?leadership_stop.?stopped.orValue(false)
  # While leadership flaps, some node times out again and again.
  tolerated: 'steps.attempts.round == 1 ? ["done", "wait"] : ["done", "wait", "fix"]'
  gave_up: "!found_leader && !interrupted"
  election_failed: attended && gave_up && has(steps.next) && steps.next.subject == "election"
  # An election that cannot be fixed may need a voter that is down.
  lacks_voter: election_failed && has(steps.after) && steps.after.voters_left < steps.after.quorum
  is_recovered: '!interrupted && steps.?after.?kind.orValue("done") == "done"'
  session: steps.?next.?session.orValue("")
  was_fine: steps.attempts.round == 1 && steps.recovery.round == 1 && has(steps.lead) && !has(steps.hand_over)
  steady: result.stable && result.leads_seconds >= 15
goal:
  - check: vault.stability
    expect: steady && result.leader != outgoing_leader
    timeout: 30s # one election during the check is not flapping
    shows:
      yes: "`${result.leader}` is active."
      no:
        - { when: "!result.known", say: "${inputs.cluster} still has no leader.", offer: recover-cluster }
        - { elseWhen: "!steady", say: "the leader of ${inputs.cluster} is not stable." }
        - elseWhen: has(steps.step_down)
          say: >-
            `${result.leader}` stepped down, and won the election again. It may win the next one too, so fix its host.
            Do not stop it unless ${count(nodes.quorum, "other node that can lead is", "other voters are")} unsealed.
        - else: "`${result.leader}` is still the active node."
steps:
  - { id: look, phase: Diagnose, title: Check the cluster, include: first-look }
  - id: views
    title: Which leader does each node name?
    check: vault.stability
    shows: ${result.words.join("; ")}. Leadership changed ${count(result.changes, "time")} during the check.
  - id: attempts
    phase: Recover
    repeat:
      until: is_recovered || (gave_up && !lacks_voter) || !attended
      max: 20
      remember:
        session: "lacks_voter ? steps.after.session : session"
        outgoing: outgoing_leader
        examined: 'interrupted && !has(steps.step_down) ? steps.attempts.examined : "yes"'
    steps:
      - use: recovery-loop
        with: { fixes_election: false, session: "${steps.attempts.session}" }
        ids: { settle: election, now: seal_now }
      - id: leadership
        stop:
          title: Has another fault appeared?
          check: cluster.next-step
          with: { session: "${session}", outcome: withdrawn }
          when: attended && !(result.kind in tolerated) && result.subject != "election"
          say: ${result.summary}
          ends: block
        steps:
          - id: lead
            title: Wait for a stable leader
            when: had_leader
            wait: vault.stability
            until: result.stable && result.leads_seconds >= stable_seconds
            timeout: 1m
            onFailure: continue
          - id: examine
            when: is_unexplained || !has(steps.lead)
            steps:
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
              - id: same_leader
                when: attended && steps.now.known && leader_is_suspect
                stop:
                  title: Is it still active?
                  check: vault.leader
                  when: result.node != steps.now.node
                  say: "`${steps.now.node}` is no longer active."
                  ends: block
                steps:
                  - id: hand_over
                    title: Should `${steps.now.node}` step down?
                    ask:
                      - { when: "!is_flapping", say: It is the active node. }
                      - else: It is active now, but leadership is flapping.
                      - when: only_leader_is_short
                        say: Only its host is overloaded (${host.words.filter(line, line.startsWith(steps.now.node + ":"))}).
                      - when: only_leader_is_short && unreported_hosts.size() > 0
                        say: Not every host reports its load, so another may be overloaded too.
                      - { when: only_leader_clock_is_off, say: Only its clock is off. }
                      - A step-down fails requests for a few seconds. It does not help if the fault is in the network or on all hosts.
                    answer: { type: bool }
                    labels: { "yes": Request a step-down, "no": Keep it active }
              - { point: before-step-down, when: handing_over }
              - { use: hand-over, when: handing_over, with: { node: "${steps.now.node}" } }
              - id: repair
                title: Fix what prevents a stable leader
                when: attended && !has(steps.lead) && !has(steps.step_down)
                manual:
                  - when: nodes.ha == "lock"
                    say: >-
                      Begin with the storage (${nodes.storage}): a node must write its lock there to become active. If it
                      has just come back, wait up to two minutes for the old lock to expire.
                  - { elseWhen: steps.numbers.causes.size() > 0, say: "Begin with: ${steps.numbers.causes}." }
                  - else: Check each node's log, clock and disk, and the network between them. Does no node win, or does the winner give up?
                  - Run these on each node.
                  - { when: on_raft, say: 'OTHER_NODE is each peer, and RAFT_PATH is `path` in `storage "raft"`.' }
                  - "Do not restart an unsealed node: it could come back sealed."
                commands:
                  - ${logCommand("")}
                  - { when: "!steps.k8s.configured", run: chronyc tracking }
                  - { when: on_raft, run: "nc -vz OTHER_NODE ${cluster_ports}" }
                  - { when: on_raft, run: df -h RAFT_PATH }
                ifSkipped: ${inputs.cluster} stays without a stable leader. The run ends, unless the election may need a voter that is down.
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
          - id: members
            title: Are the voters healthy?
            when: found_leader && !was_fine
            wait: vault.raft-peers
            until: result.unhealthy_names.all(name, name in steps.?next.?unhealthy_names.orValue([]))
            timeout: 30s
            fold: true
            onFailure: continue
      - id: after
        title: Check all nodes again
        check: cluster.next-step
        with: { session: "${session}", outcome: '${election_failed ? "skipped" : "withdrawn"}' }
  - id: fine
    title: The leader is stable
    when: was_fine
    say:
      - "`${steps.lead.leader}` has been active for ${formatDuration(steps.lead.leads_seconds)}."
      - Look for the cause in the previous leader's log.
      - when: steps.lead.disagreeing_names.size() > 0
        say: Check the network of ${steps.lead.disagreeing_names}, where it is not known as the leader.
    finish: resolved
  - point: after-recovery
  - id: done
    phase: Verify
    title: What comes next
    say:
      - { when: has(steps.members), say: "Failure tolerance: ${steps.members.margin}." }
      - elseWhen: on_raft
        say: "Not every voter is known to be healthy: check `${program} operator raft autopilot state`."
      - else: Not every node is known to be healthy.
      - Record the cause, and what would have shown it earlier.
onCancel:
  steps:
    - id: left
      title: What is left?
      check: cluster.next-step
      shows: ${result.summary} ${result.warning}
      fold: false
