# Leases and the tokens that hold them. After a fail-over the new leader counts from 0 while it loads the leases, so the
# rules take the highest count of some minutes: that dip neither resolves an alert nor looks like growth. See
# seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-leases
    rules:
      - record: cluster:sealwatch_leases:max10m
        expr: |
          max by (vault_cluster) (max_over_time(sealwatch_leases[10m]))

      - record: cluster:sealwatch_leases:max1h_offset1h
        expr: |
          max by (vault_cluster) (max_over_time(sealwatch_leases[1h] offset 1h))

      - record: cluster:sealwatch_threshold:last
        labels: { name: leases }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="leases"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="leases"}[1h]))
          or 50000 * group by (vault_cluster) (cluster:sealwatch_leases:max10m)

      - alert: VaultLeasesMany
        # 50 000 is the often published limit. Vault itself warns at 256 000; raise it on a cluster that is sized for
        # more.
        expr: |
          cluster:sealwatch_leases:max10m
            > on (vault_cluster) cluster:sealwatch_threshold:last{name="leases"}
        for: 30m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: "{{ $labels.vault_cluster }} has {{ $value | humanize }} leases."
          description: Each lease takes memory, and a new leader must load them all.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: leaseGrowth }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="leaseGrowth"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="leaseGrowth"}[1h]))
          or 10000 * group by (vault_cluster) (cluster:sealwatch_leases:max10m)

      - record: cluster:sealwatch_threshold:last
        labels: { name: leaseGrowthPercent }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="leaseGrowthPercent"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="leaseGrowthPercent"}[1h]))
          or 25 * group by (vault_cluster) (cluster:sealwatch_leases:max10m)

      - alert: VaultLeasesGrowing
        # Compares with the highest count of the hour before last, because a slope would take the loading after a
        # fail-over for growth. The share ignores a large cluster's daily fluctuation. It is needed only to begin: a steady
        # leak becomes an ever smaller share, although it continues.
        expr: |
          cluster:sealwatch_leases:max10m - cluster:sealwatch_leases:max1h_offset1h
            > on (vault_cluster) cluster:sealwatch_threshold:last{name="leaseGrowth"}
          and on (vault_cluster) (
            100 * cluster:sealwatch_leases:max10m / cluster:sealwatch_leases:max1h_offset1h - 100
              > on (vault_cluster) cluster:sealwatch_threshold:last{name="leaseGrowthPercent"}
            or ALERTS{alertname="VaultLeasesGrowing", alertstate="firing"}
          )
        for: 15m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: "{{ $labels.vault_cluster }} has gained {{ $value | humanize }} leases within an hour."
          description: Usually one client logs in or asks for credentials again, instead of using what it has.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: irrevocableLeases }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="irrevocableLeases"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="irrevocableLeases"}[1h]))
          or 0 * group by (vault_cluster) (last_over_time(sealwatch_leases_irrevocable_by_mount[10m]))

      - alert: VaultLeasesIrrevocable
        # Vault has given up after several attempts, so even one lease is worth a ticket.
        expr: |
          max by (vault_cluster, mount, mount_accessor) (max_over_time(sealwatch_leases_irrevocable_by_mount[10m]))
            > on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="irrevocableLeases"}
        for: 15m
        labels:
          severity: warning
          runbook: irrevocable-leases
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} cannot revoke {{ $value }} leases of
            {{ or $labels.mount $labels.mount_accessor }}.
          description: Their credentials may still work.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/irrevocable-leases?cluster={{ $labels.vault_cluster }}&mount={{ $labels.mount_accessor | urlquery }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: leaseQuotaPercent }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="leaseQuotaPercent"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="leaseQuotaPercent"}[1h]))
          or 90 * group by (vault_cluster) (sealwatch_quota_lease_limit)

      - alert: VaultLeasesNearQuota
        # Only Vault Enterprise has lease-count quotas. 90 % is the often published limit.
        expr: |
          max by (vault_cluster, quota) (100 * max_over_time(sealwatch_quota_leases[5m]) / sealwatch_quota_lease_limit)
            > on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="leaseQuotaPercent"}
        for: 10m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: The lease quota {{ $labels.quota }} of {{ $labels.vault_cluster }} is {{ $value | humanize }}% used.
          description: At its limit, Vault refuses the logins and new credentials that it covers.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: tokensPerSecond }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="tokensPerSecond"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="tokensPerSecond"}[1h]))
          or 50 * group by (vault_cluster) (last_over_time(sealwatch_tokens_created_total[5m]))

      - alert: VaultTokensCreatedFast
        # The often published rule limits the number of tokens, which Vault counts only every ten minutes and
        # VaultLeasesMany covers. The rate also shows short-lived tokens, which never pile up but cost several writes
        # each. The runbook high-latency calls the same rate a storm.
        expr: |
          max by (vault_cluster) (rate(sealwatch_tokens_created_total[5m]))
            > on (vault_cluster) cluster:sealwatch_threshold:last{name="tokensPerSecond"}
        for: 15m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: "{{ $labels.vault_cluster }} creates {{ $value | humanize }} service tokens a second."
          description: Each token costs several writes. Usually one client logs in for every request.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster }}"
