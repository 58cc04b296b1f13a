# yaml-language-server: $schema=../docs/runbook.schema.json
id: high-latency
aliases:
  [
    latency,
    slow,
    slow requests,
    timeouts,
    timing out,
    performance,
    sluggish,
    lag,
    response time,
    laggy,
    hanging,
    overloaded,
    slowdown,
    deadline exceeded,
  ]
title: High latency
alerts: []
meaning: >-
  Requests are slow or time out. The usual causes are an audit device, storage, the network between the nodes, a lease
  storm, one noisy client, the KMS, or memory.
impact: >-
  Clients time out, services cannot start, and credentials expire before they are renewed. A blocked audit device stalls
  every request while `sys/health` still returns 200.
verify: Three measurements in a row are fast, with a normal revocation queue and number of in-flight requests.
byHand:
  - say: "Do not restart the active node: the load only moves."
  - say: "On it, check disks and memory: `iostat -x 5 3`, `df -h`, `vmstat 1 5`"
  - say: Check the storage backend and each audit device's target.
  - say: Find the busiest client in the audit log, and limit its mount with a rate limit quota.
escalate: Page the owner of the slow disk, network or client. If requests hang or no cause is found, page the cluster's.
departs: >-
  The usual advice is to read a dashboard, restart or scale up. This runbook measures on the nodes, because Vault's own
  quantiles cover only ten seconds and are empty when it is idle. A restart only moves the load and destroys the
  evidence. A step-down is offered only if the active node alone is slow.
rollback: >-
  The run removes its quota; by hand, `delete sys/quotas/rate-limit/high-latency`. A step-down needs no rollback. To move
  the leader again later, use the runbook move-leader.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 90d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  measured: steps.measure
  cause: steps.?measure.?cause.orValue("")
  again: steps.again
  has_history: has(steps.requests_before) && steps.requests_before.found
  on_backend: cause == "storage" && nodes.ha == "lock"
  port_filter: '"( " + measured.cluster_ports.map(port, "sport = :" + port + " or dport = :" + port).join(" or ") + " )"'
  on_disk: cause == "storage" && !on_backend
  # What a fix that was interrupted leaves to the next round.
  earlier: steps.attempt
  is_slow: has(measured) && cause != "healthy"
  was_slow: is_slow || earlier.was_slow == "true"
  fixed_elsewhere: cause in ["audit", "leases", "kms"]
  client: 'cause == "client" ? measured.client : earlier.client'
  knows_caller: has(steps.caller) && steps.caller.found
  new_quota: string(measured.mount_limit) + " requests/s on " + measured.client_mount
  quota: "has(steps.limit) ? new_quota : earlier.quota"
  quota_left: 'has(steps.unlimit) ? "" : quota'
  old_leader: "has(steps.step_down) ? again.node : earlier.old_leader"
  standby_ready: has(steps.caught_up) && steps.caught_up.caught_up && steps.caught_up.healthy
  standby_behind: has(steps.caught_up) && !standby_ready
  relapsed: '[steps.?stays_well.?cause, steps.?still_well.?cause].exists(each, each.orValue("healthy") != "healthy")'
  was_stopped: steps.?same_nodes_stop.?stopped.orValue(false) || steps.?has_leader_stop.?stopped.orValue(false)
  # People have left these as they are.
  known_unhealthy: "has(steps.next) ? steps.next.unhealthy_names + [old_leader] : [old_leader]"
  new_fault: has(steps.after) && (steps.after.leader == "" || steps.after.unhealthy_names.exists(n, !(n in known_unhealthy)))
  needs_recovery: was_stopped || standby_behind || new_fault
goal:
  - check: vault.latency
    expect: result.cause == "healthy"
    shows:
      yes: Requests are fast.
      # The cause is also unknown if the leader stopped answering, however fast it was.
      no: '${result.cause == "unknown" ? "latency is not confirmed as normal" : "requests are still slow"}: ${result.reason}.'
steps:
  - { id: look, phase: Measure, title: Check the cluster, include: first-look }
  - id: attempt
    repeat:
      until: "!needs_recovery || !attended"
      max: 20
      remember: { was_slow: string(was_slow), client: client, quota: quota_left, old_leader: old_leader }
    steps:
      - use: recovery-loop
        ids: { again: restart_node }
        when: earlier.round > 1 || nodes.unsealed < nodes.expected || !steps.look.leader.known
      - { id: before, title: Count the unsealed nodes, check: vault.cluster-nodes }
      - id: same_nodes
        stop:
          title: Is a node down?
          check: vault.cluster-nodes
          when: has(steps.before) && result.unsealed < steps.before.unsealed
          say: A node is sealed or down. That comes first.
          ends: block
        steps:
          - id: has_leader
            stop:
              title: Is there still a leader?
              check: vault.leader
              when: "!result.known"
              say: There is no leader. That comes first.
              ends: block
            steps:
              - {
                  id: measure,
                  title: Measure for five seconds,
                  check: vault.latency,
                  shows: "${result.numbers}.",
                  fold: true,
                }
              - id: requests_before
                title: Requests in the last hour
                when: is_slow && earlier.was_slow != "true"
                check: prometheus.query-range
                with:
                  query: >-
                    sum(rate(vault_core_handle_request_sum{vault_cluster="${inputs.cluster}"}[1m])) /
                    sum(rate(vault_core_handle_request_count{vault_cluster="${inputs.cluster}"}[1m]))
                  window: 1h
                  unit: ms
                onFailure: continue
                fold: true
              - id: commits_before
                title: Commits in the last hour
                when: has_history
                check: prometheus.query-range
                with:
                  query: >-
                    sum(rate(vault_raft_commitTime_sum{vault_cluster="${inputs.cluster}"}[1m])) /
                    sum(rate(vault_raft_commitTime_count{vault_cluster="${inputs.cluster}"}[1m]))
                  window: 1h
                  unit: ms
                onFailure: continue
                fold: true
              - id: leases_before
                title: Leases in the last hour
                when: has_history
                check: prometheus.query-range
                with:
                  { query: 'max(vault_expire_num_leases{vault_cluster="${inputs.cluster}"})', window: 1h, unit: leases }
                onFailure: continue
                fold: true
              - id: verdict
                title: Likely cause
                when: is_slow
                say:
                  - ${measured.finding}
                  - when: measured.local
                    say: Only `${measured.node}` is slow.
                  - when: measured.others != ""
                    say: Also ${measured.others}.
              - { point: before-fix, when: is_slow }
              - id: noisy_client
                phase: Fix
                when: cause == "client" || earlier.quota != ""
                steps:
                  - id: caller
                    title: Who makes the requests?
                    check: cluster.busiest-caller
                    with: { of: requests, mount: '${steps.?measure.?client_mount.orValue("")}' }
                  - id: limit
                    title: Rate limit `${measured.client_mount}`
                    when: earlier.quota == ""
                    do: vault.rate-limit-quota-set
                    with:
                      name: high-latency
                      path: ${measured.client_mount}
                      rate: ${measured.mount_limit}
                      interval_seconds: 1
                      strict: true
                  - id: limited
                    title: Wait for the load to drop
                    when: has(steps.limit)
                    wait: vault.latency
                    until: result.cause != "client"
                    timeout: 2m
                  - id: repair_client
                    title: Have the client fixed
                    commands: [{ when: "!knows_caller", run: sealwatch audit-log search --file AUDIT_LOG --from 15m }]
                    manual:
                      - { when: knows_caller, say: "${steps.caller.says}" }
                      - else: Find the client in the audit log of `${measured.node}`.
                      - Ask its owner to cache secrets, renew tokens instead of logging in, and back off after errors.
                      - when: quota != ""
                        say: >-
                          Until then every address, healthy clients included, gets 429 above ${quota}.
                          The next step removes that quota.
                      - else: It is not rate limited.
                    secrets: true
                    help: >-
                      Look for ${client}: the name is the start of its `entity_id` or `client_id`. For tokens without an
                      entity it is a hash of their policies, which several applications may share.
                    labels: { done: Client is fixed }
                  - id: unlimit
                    title: Remove the quota
                    when: quota != ""
                    do: vault.rate-limit-quota-clear
                    with: { name: high-latency }

              - id: slow_host
                when: is_slow && cause != "client" && !fixed_elsewhere
                steps:
                  - id: repair
                    title: Find what slows `${measured.node}`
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
                      progress: &progress
                        - { when: result.cause == cause && cause != "unknown", say: Still slow. }
                        - else: ${result.finding}
                      every: 15s
                  - { id: again, title: Measure again, check: vault.latency }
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
                when: has(steps.hand_over) && steps.hand_over.answer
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

              - id: verify
                phase: Verify
                when: was_slow && !fixed_elsewhere && !standby_behind
                steps:
                  - id: well
                    title: Wait for normal latency
                    wait: vault.latency
                    until: result.cause == "healthy"
                    progress: *progress
                    timeout: 5m
                  - { id: stays_well, title: Measure a second time, check: vault.latency }
                  - { id: still_well, title: Measure a third time, check: vault.latency }
      - { id: after, title: Is every node healthy?, when: "!was_stopped && !fixed_elsewhere", check: cluster.next-step }

  - id: normal
    title: Nothing is slow
    when: has(measured) && !was_slow
    say:
      - say: >
          Latency is normal now: ${measured.reason}. If it comes in waves, start this runbook again during one. Otherwise
          check the load balancer, proxies, DNS, and the directory behind logins.
        offer: self
      - when: problems.count > 0 && !has(steps.next)
        say: "Also found: ${problems.says} ${problems.helps}"
    finish: resolved
  - id: quota_stays
    title: Remove the quota later
    when: quota_left != ""
    say: "*The quota is still set.* To remove it: `${program} delete sys/quotas/rate-limit/high-latency`."
    warning: true
  - id: audit
    title: Fix the audit device
    when: cause == "audit"
    say: >-
      ${measured.advice} Start the runbook audit-device-failure. Do not step down or restart: the next leader may write to the same device,
      and a node that cannot write its audit log may not come back.
    offer: audit-device-failure
    finish: stopped
  - id: leases
    title: Find the source of the leases
    when: cause == "leases"
    say: "Start the runbook lease-explosion. Do not revoke in bulk yet: each revocation is one more write."
    offer: lease-explosion
    finish: stopped
  - id: key_service
    title: Fix the KMS
    when: cause == "kms"
    say: "Start the runbook kms-unavailable. Do not restart any node: it needs the KMS to start, but not to keep running."
    offer: kms-unavailable
    finish: stopped
  - id: slow_again
    title: Slow again
    when: relapsed
    say: Latency has not stayed normal.
    offer: self
    finish: stopped
  - { point: after-fix, when: "!needs_recovery" }
  - id: done
    title: Result
    say:
      - { when: has(steps.still_well), say: "${steps.still_well.finding}" }
      - {
          when: has(steps.still_well) && old_leader != "",
          say: "`${steps.still_well.node}` is active. `${old_leader}` still needs fixing.",
        }
onCancel:
  steps:
    - id: left
      title: What is left?
      check: cluster.next-step
      shows: ${result.summary} ${result.warning}
      fold: false
    - id: left_quota
      title: Is the quota still set?
      check: vault.quota
      with: { name: high-latency }
      expect: "!result.exists"
      otherwise:
        say: >-
          The quota high-latency still limits `${result.path}`. Remove it when the client is fixed:
          `${program} delete sys/quotas/rate-limit/high-latency`.
