# The KMS of an auto-unsealed cluster, as the active node sees it: it tries every 10 minutes, and every minute while it fails. Nobody
# notices, because unsealed nodes hold their key in memory; but every node that restarts now is lost until the KMS works.
groups:
  - name: sealwatch-kms
    rules:
      - alert: VaultKmsUnavailable
        # With a prometheus_retention_time under a minute, OpenBao forgets each failure before the next; the short range
        # bridges that. The second part: a new active node reports nothing for its first 10 minutes (OpenBao), and a
        # cluster without one reports nothing at all, which would read as "repaired". An active node that reports nothing for
        # longer resolves the alert, because sealwatch may never see its good check.
        expr: |
          max by (vault_cluster) (sealwatch_kms_healthy or last_over_time(sealwatch_kms_healthy[90s])) == 0
          or
          max by (vault_cluster) (sealwatch_node_seal_recovery) == 1
            and on (vault_cluster) ALERTS{alertname="VaultKmsUnavailable", alertstate="firing"}
            unless on (vault_cluster) max by (vault_cluster) (sealwatch_kms_healthy) == 1
            and on (vault_cluster) (
              last_over_time(sealwatch_kms_healthy[15m])
              or max by (vault_cluster) (min_over_time(sealwatch_cluster_active_nodes[15m])) == 0
            )
        for: 2m
        labels:
          severity: critical
          runbook: kms-unavailable
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} cannot use its auto-unseal KMS: running nodes keep working, but one that
            restarts stays down.
          description: >-
            The access may have been cut on purpose, to keep the cluster sealed. `sealwatch status` shows the next step.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster }}"

      - alert: VaultSealBackendFailing
        # Seal HA, of Vault Enterprise: while another seal works, nodes still unseal, so this can wait until morning.
        # When the last or only one fails, that is VaultKmsUnavailable.
        expr: |
          max by (vault_cluster, backend) (sealwatch_kms_backend_healthy) == 0
            and on (vault_cluster) sealwatch_kms_backend_healthy == 1
        for: 5m
        labels:
          severity: warning
          runbook: kms-unavailable
        annotations:
          summary: "{{ $labels.vault_cluster }} cannot use its seal {{ $labels.backend }}."
          description: Nodes depend on the other seals to unseal.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster }}"

      - alert: VaultKmsKeyPendingDeletion
        # It pages although the deletion is days away, because the key stops working as soon as that is scheduled.
        # The second part: a key that can no longer be read is not repaired; it may be gone.
        expr: |
          max by (vault_cluster, key) (sealwatch_kms_key_state{state="pending-deletion"}) == 1
          or
          max by (vault_cluster, key) (sealwatch_kms_key_read_success) == 0
            and on (vault_cluster, key) ALERTS{alertname="VaultKmsKeyPendingDeletion", alertstate="firing"}
        for: 1m
        labels:
          severity: critical
          runbook: kms-unavailable
        annotations:
          summary: The KMS key {{ $labels.key }} that unseals {{ $labels.vault_cluster }} is scheduled for deletion.
          description: >-
            No node can unseal with it now. Once it is deleted, the storage and snapshots that no other key seals are
            lost.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster }}"

      - alert: VaultKmsKeyDisabled
        # VaultKmsUnavailable needs an active node, which notices up to 10 minutes later; this also fires when every
        # node is sealed, and names the cause. The second part is as above. The third: a transit key or an alias is
        # deleted without a warning. A key that was never found is a mistake in the configuration, and no page.
        expr: |
          max by (vault_cluster, key) (sealwatch_kms_key_state{state=~"disabled|unavailable"}) == 1
          or
          max by (vault_cluster, key) (sealwatch_kms_key_read_success) == 0
            and on (vault_cluster, key) ALERTS{alertname="VaultKmsKeyDisabled", alertstate="firing"}
          or
          min by (vault_cluster, key) (sealwatch_kms_key_failure_info{reason="not-found"})
            and on (vault_cluster, key) max_over_time(sealwatch_kms_key_state{state="enabled"}[15m]) == 1
            unless on (vault_cluster, key) sealwatch_kms_key_read_success == 1
            unless on (vault_cluster, key) ALERTS{alertname="VaultKmsKeyPendingDeletion"}
        for: 1m
        labels:
          severity: critical
          runbook: kms-unavailable
        annotations:
          summary: >-
            The KMS key {{ $labels.key }} is not enabled, so no node of {{ $labels.vault_cluster }} can unseal with it.
          description: >-
            Running nodes keep working, but one that restarts stays down. The key may have been disabled on purpose, to
            keep the cluster sealed.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster }}"
