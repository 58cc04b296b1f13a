# Mean times on the active node. Vault's quantiles cover only ten seconds and are NaN when it is idle, so the rules
# divide sum by count. The thresholds are absolute, because a comparison with the past treats a lasting slowdown as
# normal. Each `for` is longer than its range, so that one very slow operation fires nothing. See seal.rules.yaml for
# what all files here have in common.
groups:
  - name: sealwatch-latency
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: latencySamplesPerSecond }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="latencySamplesPerSecond"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="latencySamplesPerSecond"}[1h]))
          or 0.1 * group by (vault_cluster) (
            last_over_time(sealwatch_requests_total[5m])
            or last_over_time(sealwatch_raft_commits_total[5m])
            or last_over_time(sealwatch_audit_writes_total[5m])
          )

      - record: cluster:sealwatch_threshold:last
        labels: { name: requestLatencySeconds }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="requestLatencySeconds"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="requestLatencySeconds"}[1h]))
          or 0.2 * group by (vault_cluster) (last_over_time(sealwatch_requests_total[5m]))

      - alert: VaultRequestsSlow
        # Often published: a 99th percentile of 200 ms warns and 500 ms is critical. A mean of 200 ms is worse than the
        # first, and twice what the runbook calls slow. sealwatch's own quick requests lower the mean of a nearly idle
        # cluster. Logins are left out: password hashing and second factors are slow by design.
        expr: |
          max by (vault_cluster) (
            rate(sealwatch_request_seconds_total[5m]) / rate(sealwatch_requests_total[5m])
              and rate(sealwatch_requests_total[5m])
                >= on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="latencySamplesPerSecond"}
          ) > on (vault_cluster) cluster:sealwatch_threshold:last{name="requestLatencySeconds"}
        for: 10m
        labels:
          severity: warning
          runbook: high-latency
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} answers requests slowly.
          description: A request takes {{ $value | humanizeDuration }} on average.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/high-latency?cluster={{ $labels.vault_cluster }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: raftCommitSeconds }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="raftCommitSeconds"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="raftCommitSeconds"}[1h]))
          or 0.1 * group by (vault_cluster) (last_over_time(sealwatch_raft_commits_total[5m]))

      - alert: VaultRaftCommitsSlow
        # Often published: a 99th percentile of 25 ms warns and 100 ms is critical. Healthy network disks across zones
        # reach the first, so this takes the second, as a mean.
        expr: |
          max by (vault_cluster) (
            rate(sealwatch_raft_commit_seconds_total[5m]) / rate(sealwatch_raft_commits_total[5m])
              and rate(sealwatch_raft_commits_total[5m])
                >= on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="latencySamplesPerSecond"}
          ) > on (vault_cluster) cluster:sealwatch_threshold:last{name="raftCommitSeconds"}
        for: 10m
        labels:
          severity: warning
          runbook: high-latency
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} stores its writes slowly.
          description: >-
            A raft commit takes {{ $value | humanizeDuration }} on average, and every write and login waits for one.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/high-latency?cluster={{ $labels.vault_cluster }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: auditWriteSeconds }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="auditWriteSeconds"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="auditWriteSeconds"}[1h]))
          or 0.05 * group by (vault_cluster) (last_over_time(sealwatch_audit_writes_total[5m]))

      - alert: VaultAuditSlow
        # Often published: a 99th percentile of 50 ms warns, for the entries of responses. This takes 50 ms as the mean
        # for the entries of requests, which are small, so that their time is the device's. A device that blocks is
        # VaultAuditBlocked.
        expr: |
          max by (vault_cluster) (
            rate(sealwatch_audit_write_seconds_total[5m]) / rate(sealwatch_audit_writes_total[5m])
              and rate(sealwatch_audit_writes_total[5m])
                >= on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="latencySamplesPerSecond"}
          ) > on (vault_cluster) cluster:sealwatch_threshold:last{name="auditWriteSeconds"}
        for: 10m
        labels:
          severity: warning
          runbook: high-latency
        annotations:
          summary: >-
            An audit device slows down every request to {{ $labels.vault_cluster }}.
          description: An audit entry takes {{ $value | humanizeDuration }} on average, and each request waits for two.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/high-latency?cluster={{ $labels.vault_cluster }}"
