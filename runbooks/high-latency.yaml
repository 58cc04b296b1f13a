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
  ]
title: High latency
alerts: []
meaning: >-
  Requests take long, or get no answer. Almost always one thing behind them is slow: an audit device, a disk, the
  network between the nodes, a storm of leases, one client, the key service, or memory.
impact: >-
  Services that need secrets to start do not start, renewals come too late, and credentials expire. When an audit device
  blocks, no request is answered, while `sys/health` still says that all is well.
verify: >-
  Three measurements in a row find fast requests. The queue of revocations and the number of concurrent requests are
  back to normal.
byHand:
  - "Do not restart the active node: the load only moves."
  - "On it, check disks and memory: `iostat -x 5 3`, `df -h`, `vmstat 1 5`"
  - Check the storage backend and each audit device's target.
  - Find the busiest client in the audit log, and limit its mount with a rate limit quota.
escalate: >-
  For a slow disk or network, wake its owner. For one noisy client, wake the client's owner. Wake the owner of the
  cluster when no request is answered, or when no cause is found.
departs: >-
  The usual advice begins with a dashboard, restarts nodes or scales up. This runbook measures first, for five seconds
  and on the nodes themselves, because the server's own quantiles cover only ten seconds and are empty when it is idle.
  It restarts nothing: a restart of the leader moves the load to another node and destroys the evidence. It offers a
  step-down only if the leader alone is slow.
rollback: >-
  This runbook removes its quota again; by hand, `delete sys/quotas/rate-limit/high-latency`. A step-down needs no
  rollback. If the old leader should lead again once it is repaired, step down once more.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 90d
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  leader: steps.look.leader
  measured: steps.measure
  cause: measured.cause
  machines_are_slow: cause in ["storage", "network", "memory", "unknown"]
  has_history: has(steps.requests_before) && steps.requests_before.found
  again: steps.again
goal:
  - check: vault.latency
    expect: result.cause == "healthy"
    shows:
      yes: Requests are fast.
      no: "requests are still slow: ${result.reason}."
steps:
  - id: look
    phase: Measure
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!leader.known"
    say:
      - >-
        No node leads, so requests are not slow but fail: ${nodes.unsealed} of ${nodes.expected} nodes are unsealed,
        ${nodes.sealed} sealed, ${nodes.unreachable} unreachable.
      - when: nodes.sealed > 0
        say: Start the runbook sealed-node.
      - else: Start the runbook no-leader.
    finish: stopped
  - id: measure
    title: Measure for five seconds
    check: vault.latency
    expect: result.cause != "healthy"
    shows:
      both: ${result.numbers}.
    otherwise:
      finish: resolved
      say:
        - when: problems.count > 0
          say: >-
            What is answered is quick, but something is wrong. ${problems.says} ${problems.helps} Measured:
            ${result.reason}.
        - else: "`${inputs.cluster}` is healthy: ${result.reason}."
        - >-
          If people still see slow requests, they may come in waves: start this runbook again in the middle of one.
          Otherwise look at what lies between them and `${result.node}`: a load balancer, a proxy, name lookups, or a
          slow directory behind their logins.
  - id: requests_before
    title: Requests in the last hour
    check: prometheus.query-range
    with:
      query: >-
        sum(rate(vault_core_handle_request_sum{vault_cluster="${inputs.cluster}"}[1m])) /
        sum(rate(vault_core_handle_request_count{vault_cluster="${inputs.cluster}"}[1m]))
      window: 1h
      unit: ms
    onFailure: continue
    shows:
      - when: result.found
        say: A request took ${result.first} ms an hour ago, ${result.last} now; at most ${result.max}.
      - else: Prometheus has no such series.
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
    shows:
      - when: result.found
        say: A commit took ${result.first} ms an hour ago, ${result.last} now; at most ${result.max}.
      - else: Prometheus has no such series.
  - id: leases_before
    title: Leases in the last hour
    when: has_history
    check: prometheus.query-range
    with:
      query: max(vault_expire_num_leases{vault_cluster="${inputs.cluster}"})
      window: 1h
      unit: leases
    onFailure: continue
    shows:
      - when: result.found
        say: ${count(result.first, "lease")} an hour ago, ${result.last} now; at most ${result.max}.
      - else: Prometheus has no such series.
  - id: verdict
    title: The cause
    say:
      - "`${cause}`: ${measured.reason}."
      - when: measured.others != ""
        say: Besides, ${measured.others}.
      - when: measured.local
        say: "It is `${measured.node}` alone: the other nodes are fast."
      - else: Nothing says that it is `${measured.node}` alone.
  - point: before-fix
  - id: audit
    title: An audit device is the cause
    when: cause == "audit"
    say:
      - Start the runbook audit-device-failure.
      - when: measured.unanswered > 0 && product == "vault"
        say: It can disable the device that blocks.
      - elseWhen: measured.unanswered > 0
        say: Calls with a token hang, so no API call can mend it.
      - Make room where the device writes, or repair what it writes to.
      - >-
        Until then, do not step down and restart nothing: the next leader may write to the same device, and a node that
        cannot write its audit log may not come back.
    finish: stopped
  - id: leases
    title: Leases are the cause
    when: cause == "leases"
    say:
      - "Start the runbook lease-explosion: it finds what makes the leases, and stops that first."
      - The cluster has ${count(measured.leases, "lease")}.
      - ${count(measured.revocations_waiting, "revocation is", "revocations are")} waiting.
      - "Until then, revoke nothing in bulk: each revocation is one more write."
    finish: stopped
  - id: key_service
    title: The key service is the cause
    when: cause == "kms"
    say: >-
      Start the runbook kms-unavailable. Restart no node: a node needs the key service to start, but not to keep
      serving.
    finish: stopped
  - id: limit
    phase: Fix
    title: Limit the client's mount
    when: cause == "client"
    do: vault.rate-limit-quota-set
    with:
      name: high-latency
      path: ${measured.client_mount}
      rate: ${measured.mount_limit}
      interval_seconds: 1
  - id: limited
    title: Is the cluster relieved?
    when: has(steps.limit)
    wait: vault.latency
    until: result.cause != "client"
    progress: "${result.cause}: ${result.reason}"
    timeout: 2m
  - id: repair_client
    title: Repair the client
    when: cause == "client"
    manual:
      - >-
        ${measured.client} made ${measured.client_percent} % of all requests that `${measured.node}` was serving, most
        of them on `${measured.client_mount}`.
      - when: has(steps.limit)
        say: >
          Now each address gets ${count(measured.mount_limit, "answer")} a second there, and 429 beyond that. This hits
          the mount's good clients too.
      - else: >
          It is not limited.
      - >
        The client's name is the beginning of its entity id. For tokens without an entity it is a digest of their
        policies, so several programs may share it. The audit log has it in full, as entity_id or client_id.
      - >
        Find its owner, and have the client ask less: cache secrets, renew tokens instead of logging in, and pause after
        an error.
      - Confirm when that is done.
      - when: has(steps.limit)
        say: The next step removes the quota.
    commands:
      - "tail -n 2000 AUDIT_LOG | jq -r '.auth.entity_id // .auth.client_token' | sort | uniq -c | sort -rn | head"
  - id: unlimit
    title: Remove the quota
    when: has(steps.limit)
    do: vault.rate-limit-quota-clear
    with: { name: high-latency }
  - id: repair
    title: Look at the machines
    when: machines_are_slow
    manual:
      - when: cause == "storage" && nodes.ha == "lock"
        say: >-
          Look at the storage, ${nodes.storage}: its load and locks, the network to it, and its disk.
      - elseWhen: cause == "storage" && measured.local
        say: Look at the disk of `${measured.node}`.
      - elseWhen: cause == "storage"
        say: Look at the disk of `${measured.node}` and of the other nodes.
      - when: cause == "storage"
        say: >
          Is it full? Does another program write much to it? Has it used up its burst credit? Is a volume being rebuilt?
      - elseWhen: cause == "network"
        say: >
          The disks are fast, and the network between the nodes is slow. Look at packet loss and round trips on the
          cluster port (8201), from `${measured.node}` to each other node. Has a firewall, a zone or a route changed?
      - elseWhen: cause == "memory"
        say: >
          `${measured.node}` lacks memory. What else runs on it? Does its container have a limit? Does it swap?
      - else: >
          No number explains it. Look at `${measured.node}` as a whole, and at the backends that secrets engines and
          auth methods wait for: databases, directories, clouds. `POTENTIAL DEADLOCK` in the log of Vault Enterprise
          before 1.21.8 or 2.0.3 is a known fault: upgrade, and do not step down.
      - when: nodes.ha == "raft"
        say: "Measured (-1 means not known): disk ${measured.disk_ms} ms, commit ${measured.commit_ms} ms,"
      - else: "Measured (-1 means not known): a write to the storage ${measured.storage_write_ms} ms,"
      - >
        processor
        ${measured.cpu_percent} % busy, ${measured.io_wait_percent} % waiting for disks,
        ${measured.memory_left_percent} % of memory left, fullest disk ${measured.fullest_disk}
        ${measured.fullest_disk_percent} %.
      - >-
        Restart nothing. This step ends by itself when requests are fast again. If you cannot repair it now, skip the
        step and say why. sealwatch then measures again, and offers a step-down if only the leader is slow.
    commands:
      - iostat -x 5 3
      - df -h
      - df -i
      - vmstat 1 5
      - ss -tin state established '( sport = :8201 or dport = :8201 )'
      - top -b -n 1
    watch:
      check: vault.latency
      until: result.cause == "healthy"
      progress: "${result.cause}: ${result.reason}"
      every: 15s
  - id: again
    title: Measure again
    when: machines_are_slow
    check: vault.latency
    shows: "${result.cause}: ${result.reason}."
  - id: hand_over
    title: Hand over the leadership?
    when: has(again) && again.cause != "healthy" && again.local && again.fast_follower != ""
    ask: >-
      `${again.node}` is still slow (${again.reason}), but `${again.fast_follower}` is fast. Should `${again.node}` step
      down? Every request then waits or fails for some seconds. The slow node may be elected again later.
    answer: { type: bool }
  - id: caught_up
    title: Can a follower take over?
    when: has(steps.hand_over) && steps.hand_over.answer
    check: vault.caught-up
    with: { node: "${again.fast_follower}" }
    expect: result.caught_up && result.healthy
    shows:
      both: '`${again.fast_follower}` is ${count(result.lag, "entry", "entries")} behind.'
    otherwise:
      finish: stopped
      say: >-
        `${again.fast_follower}` is fast, but has not caught up or is not healthy, so a step-down would make things
        worse. Repair `${again.node}`, or wait until the follower has caught up and start this runbook again.
  - point: before-step-down
    when: has(steps.caught_up)
  - id: step_down
    title: Step down
    when: has(steps.caught_up)
    do: vault.step-down
    with: { node: "${again.node}" }
  - id: well
    phase: Verify
    title: Is it fast again?
    wait: vault.latency
    until: result.cause == "healthy"
    progress: "${result.cause}: ${result.reason}"
    timeout: 5m
  - id: stays_well
    title: Is it fast a second time?
    check: vault.latency
    expect: result.cause == "healthy"
    shows:
      both: "${result.cause}: ${result.reason}."
    otherwise:
      finish: stopped
      say: "It was fast only once, and is slow again: ${result.cause}, ${result.reason}. Start this runbook again."
  - id: still_well
    title: Is it fast a third time?
    check: vault.latency
    expect: result.cause == "healthy"
    shows:
      both: "${result.cause}: ${result.reason}."
    otherwise:
      finish: stopped
      say: "It was fast only twice, and is slow again: ${result.cause}, ${result.reason}. Start this runbook again."
  - point: after-fix
  - id: done
    title: What it was
    say:
      - "It was `${cause}`: ${measured.reason}. Now, three times in a row: ${steps.still_well.reason}."
      - when: has(steps.step_down)
        say: "`${again.node}` stepped down and is not repaired by that; `${steps.still_well.node}` leads."
      - when: has(steps.unlimit)
        say: The quota is gone.
onCancel:
  steps:
    - id: left_quota
      title: Is the quota still there?
      check: vault.quota
      with: { name: high-latency }
      expect: "!result.exists"
      shows:
        yes: There is no quota high-latency.
        no: Yes.
      otherwise:
        say: >-
          The quota high-latency still limits `${result.path}` to ${result.rate} requests a second from each address.
          Remove it when the client is repaired: `delete sys/quotas/rate-limit/high-latency`.
