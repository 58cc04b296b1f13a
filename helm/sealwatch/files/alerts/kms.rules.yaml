# The key service of an auto-unsealed cluster, as the active node sees it: it tries every 10 minutes, and every minute while it fails. Nobody
# notices, because unsealed nodes hold their key in memory; but every node that restarts now is lost until the service works.
groups:
  - name: sealwatch-kms
    rules:
      - alert: VaultKmsUnavailable
        # The second part: a new active node says nothing for its first 10 minutes (OpenBao), which would read as "repaired".
        expr: |
          max by (vault_cluster) (sealwatch_kms_healthy) == 0
          or
          max by (vault_cluster) (sealwatch_node_seal_recovery) == 1
            and on (vault_cluster) ALERTS{alertname="VaultKmsUnavailable", alertstate="firing"}
            unless on (vault_cluster) max by (vault_cluster) (sealwatch_kms_healthy) == 1
        for: 2m
        labels:
          severity: critical
          runbook: kms-unavailable
        annotations:
          summary: >-
            {{/* says */}}{{ with printf "sealwatch_problem{vault_cluster=%q,problem=~'key-service-away'}" $labels.vault_cluster | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "key-service-away" }}{{ $labels.vault_cluster }} cannot use the key service that unseals it: its nodes go on, but one that restarts now does not come back.{{ end }}{{ else -}}
            {{ $labels.vault_cluster }} cannot use the key service that unseals it{{ end }}
          description: >-
            The active node of {{ $labels.vault_cluster }} cannot use its KMS or HSM. Unsealed nodes go on; one that restarts now stays sealed or does not start.
            Unsealed: {{ with printf "sealwatch_cluster_unsealed_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }} of {{ with printf "sealwatch_cluster_expected_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }}.
            Next: {{/* helps */}}{{ with printf "sealwatch_problem{vault_cluster=%q,problem=~'key-service-away'}" $labels.vault_cluster | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "key-service-away" }}Bring the key service back: {{ $labels.vault_cluster }} sees it within a minute. If the service is well, the token or the right that the seal uses has ended: try a new one, write it into the file of every node, and only then restart one standby after the other, the leader last. No restart now: a node that restarts now stays sealed, or does not start at all.{{ end }}{{ else -}}
            restart, drain and upgrade nothing. Open the runbook, and wake the owner of the key.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster | urlquery }}"
