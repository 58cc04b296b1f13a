# The key that encrypts storage has not been rotated for long.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-keyring
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: keyringAgeDays }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="keyringAgeDays"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="keyringAgeDays"}[1h]))
          or 365 * group by (vault_cluster) (last_over_time(sealwatch_keyring_install_timestamp_seconds[15m]))

      - alert: VaultKeyringOld
        # The server rotates by itself only after billions of encryptions, which a quiet cluster never reaches. A year
        # is the usual limit of audits. `last_over_time` keeps the alert through an election.
        expr: |
          time() - max by (vault_cluster) (last_over_time(sealwatch_keyring_install_timestamp_seconds[15m]))
            > on (vault_cluster) 86400 * cluster:sealwatch_threshold:last{name="keyringAgeDays"}
        for: 1h
        labels:
          severity: warning
          runbook: rotate-keyring
        annotations:
          summary: The encryption key of {{ $labels.vault_cluster }} is due for rotation.
          description: The key is {{ $value | humanizeDuration }} old. Nothing fails because of that.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/rotate-keyring?cluster={{ $labels.vault_cluster }}"
