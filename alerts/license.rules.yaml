# The licence of Vault Enterprise has two deadlines: its expiry, and its termination, after which no node starts or unseals.
# `last_over_time` keeps the alerts while no node is active.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-license
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: licenseWarningDays }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="licenseWarningDays"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="licenseWarningDays"}[1h]))
          or 30 * group by (vault_cluster) (last_over_time(sealwatch_license_expiry_timestamp_seconds[1h]))

      - alert: VaultLicenseEndsSoon
        # A month, because a new licence has to be bought.
        expr: |
          max by (vault_cluster) (last_over_time(sealwatch_license_expiry_timestamp_seconds[1h])) - time()
            < on (vault_cluster) 86400 * cluster:sealwatch_threshold:last{name="licenseWarningDays"}
        for: 1h
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: The licence of {{ $labels.vault_cluster }} expires soon or has expired.
          description: >-
            The time left is {{ $value | humanizeDuration }}. After that, newer versions of Vault do not start.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=VaultLicenseEndsSoon"

      - record: cluster:sealwatch_threshold:last
        labels: { name: licenseCriticalDays }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="licenseCriticalDays"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="licenseCriticalDays"}[1h]))
          or 3 * group by (vault_cluster) (last_over_time(sealwatch_license_termination_timestamp_seconds[1h]))

      - alert: VaultLicenseTerminates
        # Three days reach over a weekend. The second part needs no token; its value is 0, for no time left.
        expr: |
          max by (vault_cluster) (last_over_time(sealwatch_license_termination_timestamp_seconds[1h])) - time()
            < on (vault_cluster) 86400 * cluster:sealwatch_threshold:last{name="licenseCriticalDays"}
          or
          0 * (min by (vault_cluster) (last_over_time(sealwatch_license_terminated[1h])) == 1)
        for: 5m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: The licence of {{ $labels.vault_cluster }} terminates soon or has terminated.
          description: >-
            The time left is {{ $value | humanizeDuration }}. After that, a node that restarts does not come back.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=VaultLicenseTerminates"
