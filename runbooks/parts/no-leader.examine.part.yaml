# Finds out why no node stays active, and offers a step-down or a repair.
steps:
  - id: clocks
    title: Compare the clocks
    summary: >-
      If no leader stays, or the loss is unexplained: check each node's log, clock, cluster port, disk and load.
    byHand:
      - ${logCommand("")}
      - { only: hosts, run: chronyc tracking }
      - nc -vz OTHER_NODE 8201
      - df -h RAFT_PATH
    check: vault.clocks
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
  - id: now
    title: Which node is active now?
    summary: "If the active node alone is unhealthy, or leadership flaps: decide whether the node steps down."
    byHand: ["${program} operator step-down"]
    check: vault.leader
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
    summary: >-
      If there is still no stable leader: fix the cause. Do not restart an unsealed node: it could come back sealed.
    when: attended && !has(steps.lead) && !has(steps.step_down)
    manual:
      - when: nodes.ha == "lock"
        say: >-
          Begin with the storage (${nodes.storage}): a node must write its lock there to become active. If it
          has just come back, wait up to two minutes for the old lock to expire.
      - { elseWhen: steps.numbers.causes.size() > 0, say: "Begin with: ${steps.numbers.causes}." }
      - else: Check each node's log, clock and disk, and the network between them. Does no node win, or does the winner give up?
      - Run these on each node.
      - { when: on_raft && cluster_addresses.size() == 0, say: OTHER_NODE is each peer. }
      - { when: on_raft, say: 'RAFT_PATH is `path` in `storage "raft"`.' }
      - "Do not restart an unsealed node: it could come back sealed."
    commands:
      - ${logCommand("")}
      - { when: "!steps.k8s.configured", run: chronyc tracking }
      - { when: on_raft, run: "${connectCommand(cluster_addresses)}" }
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
names:
  clocks: steps.clocks
  ports: steps.ports
  remembered_addresses: steps.?next.?cluster_addresses.orValue([])
  # Without a leader, Vault reports only the address of the last one.
  cluster_addresses: >-
    remembered_addresses.size() == 0 && has(ports) && ports.unknown_names.size() == 0
    ? ports.ports.map(port, port.address) : remembered_addresses
  host: steps.host
  unreported_hosts: host.untold_names + host.disk_unknown_names + host.cpu_unknown_names + host.memory_unknown_names
  only_leader_is_short: has(host) && host.alone_name == steps.now.node
  only_leader_clock_is_off: clocks.odd_names == [steps.now.node]
  reported_sick: inputs.leader_sick && steps.views.leader in ["", steps.now.node]
  is_flapping: had_leader && !has(steps.lead)
  leader_is_suspect: is_flapping || reported_sick || only_leader_is_short || only_leader_clock_is_off
