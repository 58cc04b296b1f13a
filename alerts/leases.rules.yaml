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

      - alert: VaultLeasesMany
        # 50 000 is the often published limit. Vault itself warns at 256 000; raise it on a cluster that is sized for
        # more.
        expr: |
          cluster:sealwatch_leases:max10m
            > 50000 # threshold leases: Leases of one cluster.
        for: 30m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: "{{ $labels.vault_cluster }} has {{ $value | humanize }} leases."
          description: Each lease takes memory, and a new leader must load them all.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster }}"

      - alert: VaultLeasesGrowing
        # Compares with the highest count of the hour before last, because a slope would take the loading after a
        # fail-over for growth. The share ignores a large cluster's daily fluctuation. It is needed only to begin: a steady
        # leak becomes an ever smaller share, although it continues.
        expr: |
          cluster:sealwatch_leases:max10m
            - cluster:sealwatch_leases:max1h_offset1h
            > 10000 # threshold leaseGrowth: Leases that one cluster gains in an hour.
          and on (vault_cluster) (
            100 * cluster:sealwatch_leases:max10m
              / cluster:sealwatch_leases:max1h_offset1h - 100
              > 25 # threshold leaseGrowthPercent: That gain as a share of the leases before it.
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

      - alert: VaultLeasesIrrevocable
        # Vault has given up after several attempts, so even one lease is worth a ticket.
        expr: |
          max by (vault_cluster, mount, mount_accessor) (max_over_time(sealwatch_leases_irrevocable_by_mount[10m]))
            > 0 # threshold irrevocableLeases: Irrevocable leases of one mount.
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

      - alert: VaultLeasesNearQuota
        # Only Vault Enterprise has lease-count quotas. 90 % is the often published limit.
        expr: |
          max by (vault_cluster, quota) (100 * max_over_time(sealwatch_quota_leases[5m]) / sealwatch_quota_lease_limit)
            > 90 # threshold leaseQuotaPercent: Share of a lease-count quota that is used.
        for: 10m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: The lease quota {{ $labels.quota }} of {{ $labels.vault_cluster }} is {{ $value | humanize }}% used.
          description: At its limit, Vault refuses the logins and new credentials that it covers.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster }}"

      - alert: VaultTokensCreatedFast
        # The often published rule limits the number of tokens, which Vault counts only every ten minutes and
        # VaultLeasesMany covers. The rate also shows short-lived tokens, which never pile up but cost several writes
        # each. The runbook high-latency calls the same rate a storm.
        expr: |
          max by (vault_cluster) (rate(sealwatch_tokens_created_total[5m]))
            > 50 # threshold tokensPerSecond: Service tokens that one cluster creates.
        for: 15m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: "{{ $labels.vault_cluster }} creates {{ $value | humanize }} service tokens a second."
          description: Each token costs several writes. Usually one client logs in for every request.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster }}"
