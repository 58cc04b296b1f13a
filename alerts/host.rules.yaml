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
            {{ $value | printf "%.0f" }} % of its memory is in use. If the kernel kills the server, it comes back sealed
            unless it unseals itself. Next: see on that machine which process holds the memory. If it is Vault, look at
            the number of leases; otherwise move the other process or add memory.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}&alert=VaultMemoryLow"

      - alert: VaultDiskLow
        # The share is the one that `df` shows, and 85 % is the often published limit. Vault does not say which file
        # system holds its data or its audit log, so each one counts.
        expr: |
          max by (vault_cluster, vault_node, mountpoint) (
            100 * sealwatch_host_disk_used_bytes
              / (sealwatch_host_disk_used_bytes + sealwatch_host_disk_available_bytes)
          ) > 85 # threshold diskLowPercent: Share of a file system that is used, for a ticket.
        for: 30m
        labels:
          severity: warning
          runbook: disk-full
        annotations:
          summary: >-
            {{ $labels.mountpoint }} on {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is filling up.
          description: >-
            {{ $value | printf "%.0f" }} % of {{ $labels.mountpoint }} is used. Next: see what grows there. Rotate audit
            logs, move old snapshots away or enlarge the volume. Do not delete anything in raft's directory.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/disk-full?cluster={{ $labels.vault_cluster | urlquery }}&node={{ $labels.vault_node | urlquery }}&mountpoint={{ $labels.mountpoint | urlquery }}"

      - alert: VaultDiskFull
        # A large volume at 95 % can wait until morning, so the page also needs little room in bytes. The second part: a
        # node with a full disk soon stops answering or leading, and that must not read as "repaired". The alert then
        # stays for an hour.
        expr: |
          max by (vault_cluster, vault_node, mountpoint) (
            100 * sealwatch_host_disk_used_bytes
              / (sealwatch_host_disk_used_bytes + sealwatch_host_disk_available_bytes)
              > 95 # threshold diskFullPercent: Share of a file system that is used, for a page.
            and sealwatch_host_disk_available_bytes
              < 2 ^ 30 * 10 # threshold diskFullFreeGibibytes: With more room than this, a file system does not page.
          )
          or (
            max by (vault_cluster, vault_node, mountpoint) (
              100 * last_over_time(sealwatch_host_disk_used_bytes[1h]) / (
                last_over_time(sealwatch_host_disk_used_bytes[1h])
                  + last_over_time(sealwatch_host_disk_available_bytes[1h])
              )
            )
            and on (vault_cluster, vault_node, mountpoint) ALERTS{alertname="VaultDiskFull", alertstate="firing"}
            unless on (vault_cluster, vault_node) sealwatch_host_disk_used_bytes
          )
        for: 5m
        labels:
          severity: critical
          runbook: disk-full
        annotations:
          summary: >-
            {{ $labels.mountpoint }} on {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is almost full.
          description: >-
            {{ $value | printf "%.0f" }} % of {{ $labels.mountpoint }} was used when {{ $labels.vault_node }} last reported it.
            If it holds raft's data or the only audit log, the node fails once it is full. Next: make room now. Move
            rotated audit logs and old snapshots away, or enlarge the volume. Do not delete anything in raft's directory.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/disk-full?cluster={{ $labels.vault_cluster | urlquery }}&node={{ $labels.vault_node | urlquery }}&mountpoint={{ $labels.mountpoint | urlquery }}"
