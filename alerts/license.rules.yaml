# The licence of Vault Enterprise has two deadlines: its expiry, and its termination, after which no node starts or unseals.
# `last_over_time` keeps the alerts while no node is active.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-license
    rules:
      - alert: VaultLicenseEndsSoon
        # A month, because a new licence has to be bought.
        expr: |
          max by (vault_cluster) (last_over_time(sealwatch_license_expiry_timestamp_seconds[1h])) - time()
            < 86400 * 30 # threshold licenseWarningDays: Days until the licence expires.
        for: 1h
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: >-
            The licence of {{ $labels.vault_cluster }}
            {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.
          description: >-
            With an expired licence the nodes keep running, but a version that was released after the expiry does not start.
            When the licence terminates, which may be a day later, no version does.
            Next: get a new licence from the vendor, put it where `license_path` or VAULT_LICENSE_PATH points on every
            node, and run `vault write -f sys/config/reload/license` at each. `vault license get` shows the one in use.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}&alert=VaultLicenseEndsSoon"

      - alert: VaultLicenseTerminates
        # Three days reach over a weekend. The second part needs no token; its value is 0, for no time left.
        expr: |
          max by (vault_cluster) (last_over_time(sealwatch_license_termination_timestamp_seconds[1h])) - time()
            < 86400 * 3 # threshold licenseCriticalDays: Days until the licence terminates.
          or
          0 * (min by (vault_cluster) (last_over_time(sealwatch_license_terminated[1h])) == 1)
        for: 5m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: >-
            The licence of {{ $labels.vault_cluster }}
            {{ if gt $value 0.0 }}terminates in {{ $value | humanizeDuration }}{{ else }}has terminated{{ end }}:
            from then on, a node that restarts does not come back.
          description: >-
            With a terminated licence, unsealed nodes keep running, but none starts or unseals. Do not restart or drain any node of
            {{ $labels.vault_cluster }} before it has the new one.
            Next: get a new licence from the vendor, put it where `license_path` or VAULT_LICENSE_PATH points on every
            node, and run `vault write -f sys/config/reload/license` at each. `vault license get` shows the one in use.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}&alert=VaultLicenseTerminates"
