# Finds what slows the active node, and offers a step-down if a standby is fast.
steps:
  - id: slow_host
    when: is_slow && cause != "client" && !fixed_elsewhere
    steps:
      - id: repair
        title: Find what slows `${measured.node}`
        summary: >-
          If the disk, the network or memory is slow: find the cause on the active node. Do not restart any node.
        byHand:
          - iostat -x 5 3
          - df -h
          - vmstat 1 5
        commands:
          - { when: on_disk || cause == "unknown", run: iostat -x 5 3 }
          - { when: on_disk || cause == "unknown", run: df -h }
          - { when: on_disk || cause == "unknown", run: df -i }
          - { when: 'cause in ["memory", "unknown"]', run: vmstat 1 5 }
          - { when: 'cause in ["memory", "unknown"]', run: top -b -n 1 }
          - when: cause in ["network", "unknown"]
            run: ss -tin state established ${port_filter}
        manual:
          - when: on_backend
            say: "Check the storage backend, ${nodes.storage}: its load and locks, the network to it, and its disk."
          - elseWhen: measured.advice != ""
            say: ${measured.advice}
          - elseWhen: cause == "memory"
            say: Look for other large processes, a container memory limit, or swapping.
          - elseWhen: cause == "backend"
            say: Check the backend of `${measured.client_mount}`. Do not step down, or every request would hang.
          - else: "Check the host, and the backends of secrets engines and auth methods: databases, directories, cloud APIs."
          - { when: on_disk && !measured.local && nodes.expected > 1, say: Run this on every node. }
          - Do not restart any node.
        help:
          - >
            Measured: ${measured.numbers}.
          - If you cannot fix it now, sealwatch measures again, and offers a step-down if only the active node is slow.
          - &deadlock
            when: cause == "unknown" && product == "vault"
            say: >-
              Do not step down if the log has `POTENTIAL DEADLOCK`: that is a bug of Vault Enterprise before 1.21.8 and
              2.0.3, and needs an upgrade.
        labels: { skip: Cannot fix it now }
        ifSkipped: Requests stay slow. The run measures again, and offers a step-down if that can help.
        watch:
          check: vault.latency
          until: result.cause == "healthy"
          progress:
            - { when: result.cause == cause && cause != "unknown", say: Still slow. }
            - else: ${result.finding}
          every: 15s
      - id: again
        title: Measure again
        summary: "If only the active node stays slow, and a standby has caught up: decide whether it steps down."
        byHand: ["${program} operator step-down"]
        check: vault.latency
      - id: same_leader
        when: has(again) && again.cause != "healthy" && again.local && again.fast_follower != ""
        stop:
          title: Is it still active?
          check: vault.leader
          when: result.node != again.node
          say: "`${again.node}` is no longer active."
          ends: block
        steps:
          - id: hand_over
            title: Should `${again.node}` step down?
            ask:
              - >-
                `${again.node}` is still slow, and `${again.fast_follower}` is fast. Requests wait or fail for a few seconds
                during the election. The slow node may be elected again later.
              - *deadlock
            answer: { type: bool }
            labels: { "yes": Step down, "no": Keep this leader }
  - id: caught_up
    title: Can a standby take over?
    needs: { hand_over: true }
    check: vault.caught-up
    with: { node: "${again.fast_follower}" }
    expect: result.caught_up && result.healthy
    otherwise: { say: "Do not step down yet: `${again.fast_follower}` is behind or unhealthy." }
  - { point: before-step-down, when: standby_ready }
  - id: step_down
    title: Make `${again.node}` step down
    when: standby_ready
    do: vault.step-down
    with: { node: "${again.node}" }
names:
  on_backend: cause == "storage" && nodes.ha == "lock"
  port_filter: '"( " + measured.cluster_ports.map(port, "sport = :" + port + " or dport = :" + port).join(" or ") + " )"'
  on_disk: cause == "storage" && !on_backend
