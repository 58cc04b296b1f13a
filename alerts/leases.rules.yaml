# Leases and the tokens that hold them. After a fail-over the new leader counts from 0 while it loads the leases, so the
# rules take the highest count of some minutes: that dip neither resolves an alert nor looks like growth. See
# seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-leases
    rules:
      - alert: VaultLeasesMany
        # 50 000 is the often published limit. Vault itself warns at 256 000; raise it on a cluster that is sized for
        # more.
        expr: |
          max by (vault_cluster) (max_over_time(sealwatch_leases[10m]))
            > 50000 # threshold leases: Leases of one cluster.
        for: 30m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} holds very many leases.
          description: >-
            {{ $labels.vault_cluster }} has {{ $value | printf "%.0f" }} leases. Each takes memory, and a new leader
            must load them all. Next: start the runbook, which finds the mount and role that hold the most. Stop their
            source before you revoke any.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster | urlquery }}"

      - alert: VaultLeasesGrowing
        # Compares with the highest count of the hour before last, because a slope would take the loading after a
        # fail-over for growth. The share ignores a large cluster's daily fluctuation. It is needed only to begin: a steady
        # leak becomes an ever smaller share, although it continues.
        expr: |
          max by (vault_cluster) (max_over_time(sealwatch_leases[10m]))
            - max by (vault_cluster) (max_over_time(sealwatch_leases[1h] offset 1h))
            > 10000 # threshold leaseGrowth: Leases that one cluster gains in an hour.
          and on (vault_cluster) (
            100 * max by (vault_cluster) (max_over_time(sealwatch_leases[10m]))
              / max by (vault_cluster) (max_over_time(sealwatch_leases[1h] offset 1h)) - 100
              > 25 # threshold leaseGrowthPercent: That gain as a share of the leases before it.
            or ALERTS{alertname="VaultLeasesGrowing", alertstate="firing"}
          )
        for: 15m
        labels:
          severity: warning
          runbook: lease-explosion
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} creates leases much faster than they expire.
          description: >-
            {{ $labels.vault_cluster }} has gained {{ $value | printf "%.0f" }} leases within an hour. Usually one
            client logs in or asks for credentials again instead of using what it has. Next: start the runbook, which
            finds the mount and role, and can limit them.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster | urlquery }}"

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
            {{ $labels.vault_cluster }} cannot revoke credentials of {{ or $labels.mount $labels.mount_accessor }}, so
            they may still work.
          description: >-
            Irrevocable leases of this mount: {{ $value | printf "%.0f" }}. Next: start the runbook, which shows their
            errors, and revokes them again once you have repaired the backend. Use `-force` only after you have removed
            the credentials in the backend.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/irrevocable-leases?cluster={{ $labels.vault_cluster | urlquery }}&mount={{ $labels.mount_accessor | urlquery }}"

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
          summary: >-
            The lease quota {{ $labels.quota }} of {{ $labels.vault_cluster }} is nearly used up.
          description: >-
            {{ $value | printf "%.0f" }} % of the quota is used. At its limit, Vault refuses the logins and new
            credentials that it covers. Next: start the runbook to find what holds the leases. If they are all needed,
            raise `max_leases` of sys/quotas/lease-count/{{ $labels.quota }}.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster | urlquery }}"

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
          summary: >-
            {{ $labels.vault_cluster }} creates tokens very fast.
          description: >-
            {{ $labels.vault_cluster }} creates {{ $value | printf "%.0f" }} service tokens a second, and stores each
            with a lease. Usually one client logs in for every request. Next: start the runbook, which finds the auth
            method and can limit it. Have that client keep its token, or give it batch tokens.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lease-explosion?cluster={{ $labels.vault_cluster | urlquery }}"
