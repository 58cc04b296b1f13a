# Replication of Vault Enterprise, for each kind (dr, performance). `last_over_time` keeps the alerts through an
# election.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-replication
    rules:
      - alert: VaultReplicationBroken
        # Either side may be the only one that is watched, so each reports it. The value is the number of secondaries that
        # a primary misses, and 0 on a secondary. The wait covers an election or a rolling upgrade on the other side.
        expr: |
          max by (vault_cluster, replication) (last_over_time(sealwatch_replication_connected[5m])) == 0
          or
          0 * max by (vault_cluster, replication) (sealwatch_replication_info{mode="secondary", state="idle"})
          or
          min by (vault_cluster, replication) (
            last_over_time(sealwatch_replication_known_secondaries[5m])
              - last_over_time(sealwatch_replication_connected_secondaries[5m])
          ) > 0
        for: 15m
        labels:
          severity: warning
          runbook: replication-dr
        annotations:
          summary: The {{ $labels.replication }} replication of {{ $labels.vault_cluster }} is interrupted.
          description: A primary and a secondary are not connected, so a failover now loses what was written since.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/replication-dr?cluster={{ $labels.vault_cluster }}&replication={{ $labels.replication | urlquery }}"

      - alert: VaultReplicationLagging
        # Not the often published difference of two WAL indexes: no series says which primary a secondary follows. A
        # secondary that is too far behind says so itself, by leaving the state stream-wals. It then changes between
        # merkle-diff and merkle-sync, so the states are taken together. The wait lets an ordinary catch-up end.
        expr: |
          max by (vault_cluster, replication) (
            last_over_time(sealwatch_replication_info{mode="secondary", state!="stream-wals"}[5m])
          )
          unless on (vault_cluster, replication) sealwatch_replication_info{state="stream-wals"}
        for: 30m
        labels:
          severity: warning
          runbook: replication-dr
        annotations:
          summary: "{{ $labels.vault_cluster }} does not catch up with its {{ $labels.replication }} primary."
          description: A failover now loses recent writes. The first copy of a large cluster can take this long.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/replication-dr?cluster={{ $labels.vault_cluster }}&replication={{ $labels.replication | urlquery }}"
