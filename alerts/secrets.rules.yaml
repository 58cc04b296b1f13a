# KV secrets are older than clusters[].clients.secrets allows.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-secrets
    rules:
      - alert: VaultSecretsOverdue
        # The part after `or` keeps the alert until a replica has read the whole prefix, as after a restart.
        # `last_over_time` keeps it through the restart itself.
        expr: |
          max by (vault_cluster, prefix) (last_over_time(sealwatch_secrets{state="overdue"}[5m])) > 0
          or
          max by (vault_cluster, prefix) (ALERTS{alertname="VaultSecretsOverdue", alertstate="firing"})
            and min by (vault_cluster, prefix) (sealwatch_secrets{state="unknown"}) > 0
        for: 15m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: >-
            Secrets in {{ $labels.prefix }} ({{ $labels.vault_cluster }}) are overdue for rotation.
          description: They still work. `sealwatch expiry {{ $labels.vault_cluster }}` lists them.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=VaultSecretsOverdue"
