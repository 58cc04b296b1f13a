# Measures the latency, and names its likely cause.
steps:
  - { id: measure, title: Measure for five seconds, check: vault.latency, shows: "${result.numbers}.", fold: true }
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
    with: { query: 'max(vault_expire_num_leases{vault_cluster="${inputs.cluster}"})', window: 1h, unit: leases }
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
names:
  has_history: has(steps.requests_before) && steps.requests_before.found
