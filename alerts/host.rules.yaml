# Memory and disks as the nodes report them. These rules need the collector `host`, which is off by default, and see no
# plain standby of HashiCorp's Vault. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-host
    rules:
      - alert: VaultMemoryLow
        # Often published: Vault's heap above 80 % of the memory. This takes what the whole machine has left, without
        # caches, so its limit is higher. It cannot see a container's limit.
        expr: |
          max by (vault_cluster, vault_node) (
            100 - 100 * sealwatch_host_memory_available_bytes / sealwatch_host_memory_bytes
          ) > 90 # threshold memoryUsedPercent: Share of a machine's memory that is not available.
        for: 15m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: >-
            The machine of {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is running out of memory.
          description: >-
            {{ $value | humanize }}% of its memory is in use. If the kernel kills the server, it comes back sealed
            unless it has auto-unseal.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=VaultMemoryLow"

      - record: cluster_node_mountpoint:sealwatch_host_disk_used:percent
        # The share that `df` shows.
        expr: |
          max by (vault_cluster, vault_node, mountpoint) (
            100 * sealwatch_host_disk_used_bytes / (sealwatch_host_disk_used_bytes + sealwatch_host_disk_available_bytes)
          )

      - alert: VaultDiskLow
        # 85 % is the often published limit. Vault does not say which file system holds its data or its audit log, so
        # each one counts.
        expr: |
          cluster_node_mountpoint:sealwatch_host_disk_used:percent
            > 85 # threshold diskLowPercent: Share of a file system that is used, for a ticket.
        for: 30m
        labels:
          severity: warning
          runbook: disk-full
        annotations:
          summary: >-
            {{ $labels.mountpoint }} on {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is filling up.
          description: >-
            {{ $value | humanize }}% of the file system is used. If it holds raft's data or the only audit log, the node
            fails once it is full.
          runbook_url: >-
            {{ $externalLabels.sealwatch_url }}/runbooks/disk-full?cluster={{ $labels.vault_cluster }}&node={{ $labels.vault_node | urlquery }}&mountpoint={{ $labels.mountpoint | urlquery }}

      - alert: VaultDiskFull
        # A large volume at 95 % can wait until morning, so the page also needs little room in bytes. The second part: a
        # node with a full disk soon stops answering or leading, and that must not read as "repaired". The alert then
        # stays for an hour.
        expr: |
          cluster_node_mountpoint:sealwatch_host_disk_used:percent
            > 95 # threshold diskFullPercent: Share of a file system that is used, for a page.
            and on (vault_cluster, vault_node, mountpoint) sealwatch_host_disk_available_bytes
              < 2 ^ 30 * 10 # threshold diskFullFreeGibibytes: With more room than this, a file system does not page.
          or
          max by (vault_cluster, vault_node, mountpoint) (last_over_time(cluster_node_mountpoint:sealwatch_host_disk_used:percent[1h]))
            and on (vault_cluster, vault_node, mountpoint) ALERTS{alertname="VaultDiskFull", alertstate="firing"}
            unless on (vault_cluster, vault_node) sealwatch_host_disk_used_bytes
        for: 5m
        labels:
          severity: critical
          runbook: disk-full
        annotations:
          summary: >-
            {{ $labels.mountpoint }} on {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is almost full.
          description: >-
            {{ $value | humanize }}% of the file system was used at the last report. If it holds raft's data or the only
            audit log, the node fails once it is full.
          runbook_url: >-
            {{ $externalLabels.sealwatch_url }}/runbooks/disk-full?cluster={{ $labels.vault_cluster }}&node={{ $labels.vault_node | urlquery }}&mountpoint={{ $labels.mountpoint | urlquery }}
