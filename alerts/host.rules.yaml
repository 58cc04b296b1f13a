# Memory and disks as the nodes report them. These rules need the collector `host`, which is off by default, and see no
# plain standby of HashiCorp's Vault. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-host
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: memoryUsedPercent }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="memoryUsedPercent"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="memoryUsedPercent"}[1h]))
          or 90 * group by (vault_cluster) (sealwatch_host_memory_bytes)

      - alert: VaultMemoryLow
        # Often published: Vault's heap above 80 % of the memory. This takes what the whole machine has left, without
        # caches, so its limit is higher. It cannot see a container's limit.
        expr: |
          max by (vault_cluster, vault_node) (
            100 - 100 * sealwatch_host_memory_available_bytes / sealwatch_host_memory_bytes
          ) > on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="memoryUsedPercent"}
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

      - record: cluster:sealwatch_threshold:last
        labels: { name: diskLowPercent }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="diskLowPercent"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="diskLowPercent"}[1h]))
          or 85 * group by (vault_cluster) (cluster_node_mountpoint:sealwatch_host_disk_used:percent)

      - alert: VaultDiskLow
        # 85 % is the often published limit. Vault does not say which file system holds its data or its audit log, so
        # each one counts.
        expr: |
          cluster_node_mountpoint:sealwatch_host_disk_used:percent
            > on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="diskLowPercent"}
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

      - record: cluster:sealwatch_threshold:last
        labels: { name: diskFullPercent }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="diskFullPercent"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="diskFullPercent"}[1h]))
          or 95 * group by (vault_cluster) (cluster_node_mountpoint:sealwatch_host_disk_used:percent)

      - record: cluster:sealwatch_threshold:last
        labels: { name: diskFullFreeGibibytes }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="diskFullFreeGibibytes"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="diskFullFreeGibibytes"}[1h]))
          or 10 * group by (vault_cluster) (cluster_node_mountpoint:sealwatch_host_disk_used:percent)

      - alert: VaultDiskFull
        # A large volume at 95 % can wait until morning, so the page also needs little room in bytes. The second part: a
        # node with a full disk soon stops answering or leading, and that must not read as "repaired". The alert then
        # stays for an hour.
        expr: |
          cluster_node_mountpoint:sealwatch_host_disk_used:percent
            > on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="diskFullPercent"}
            and on (vault_cluster, vault_node, mountpoint) sealwatch_host_disk_available_bytes
              < on (vault_cluster) group_left () 2 ^ 30 * cluster:sealwatch_threshold:last{name="diskFullFreeGibibytes"}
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
