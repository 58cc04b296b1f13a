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
            {{/* says */}}{{ with printf "sealwatch_problem{vault_cluster=%q,problem=~'key-service-away'}" $labels.vault_cluster | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "key-service-away" }}{{ $labels.vault_cluster }} cannot use its auto-unseal KMS: running nodes keep working, but one that restarts stays down.{{ end }}{{ else -}}
            {{ $labels.vault_cluster }} cannot use its auto-unseal KMS{{ end }}
          description: >-
            The active node of {{ $labels.vault_cluster }} cannot use its KMS or HSM. Unsealed nodes keep running; one that restarts now stays sealed or does not start.
            Unsealed: {{ with printf "sealwatch_cluster_unsealed_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }} of {{ with printf "sealwatch_cluster_expected_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }}.
            {{- with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%q,operation='seal',vault_node=''}" $labels.vault_cluster | query }}
            Next: do not restore the key or the access to it, because {{ $labels.vault_cluster }} was sealed on purpose
            ({{ . | first | label "run" }}). When the incident is over, lift the seal with reopen-after-seal.
            {{- else }}
            {{- if printf "sealwatch_problem_advice_withheld{vault_cluster=%q,problem='key-service-away'}" $labels.vault_cluster | query }}
            Next: do not restart any node. Restore the access to the key only if `sealwatch status` or its run asks for it.
            {{- else }}
            Next: {{/* helps */}}{{ with printf "sealwatch_problem{vault_cluster=%q,problem=~'key-service-away'}" $labels.vault_cluster | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "key-service-away" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='key-service-away'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Test the key from a node, and restore the access that fails: {{ $labels.vault_cluster }} usually notices within a minute, but can take ten. If the KMS is healthy, the seal's token or permission has expired: try a new one, and write it into every node's configuration file. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Test the key from a node, and restore the access that fails: {{ $labels.vault_cluster }} usually notices within a minute, but can take ten. If the KMS is healthy, the seal's token or permission has expired: try a new one, and write it into every node's configuration file. Only then restart one standby after the other, the leader last.{{ end }} No restart now: a node that restarts now stays sealed, or does not start at all.{{ end }}{{ else -}}
            do not restart, drain or upgrade any node. Open the runbook, and wake the owner of the key.{{ end }}{{ end }}{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster | urlquery }}"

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
          summary: >-
            {{ $labels.vault_cluster }} cannot use its seal {{ $labels.backend }}, and depends on the others to unseal.
          description: >-
            {{ with printf "sum(max by (backend) (sealwatch_kms_backend_healthy{vault_cluster=%q}))"
            $labels.vault_cluster | query }}Seals that work: {{ . | first | value }}. {{ end -}}
            What is seal-wrapped meanwhile can only be read with those.
            {{- with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%q,operation='seal',vault_node=''}" $labels.vault_cluster | query }}
            Next: do not restore the key or the access to it, because {{ $labels.vault_cluster }} was sealed on purpose
            ({{ . | first | label "run" }}). When the incident is over, lift the seal with reopen-after-seal.
            {{- else }}
            {{- if printf "sealwatch_problem_advice_withheld{vault_cluster=%q,problem='seal-backend-fails'}" $labels.vault_cluster | query }}
            Next: follow the run that `sealwatch status` names. Restore the key or the access to it only if that run asks for it.
            {{- else }}
            Next: read the cause in the active node's log ("seal wrapper health check failed") and repair that
            KMS. Do not remove a seal until sys/seal-backend-status says fully_wrapped.{{ end }}{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster | urlquery }}"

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
            No node can unseal with it now. Once it is deleted, storage and snapshots that no other key seals are lost
            for good.
            {{- $key := printf "{vault_cluster=%q,key=%q}" $labels.vault_cluster $labels.key }}
            {{- with printf "min(sealwatch_kms_key_deletion_timestamp_seconds%s) - time()" $key | query }}
            Time left: {{ . | first | value | humanizeDuration }}.{{ end }}
            {{- with printf "sealwatch_kms_key_failure_info%s" $key | query }}
            sealwatch can no longer read its state ({{ . | first | label "reason" }}).{{ end }}
            {{- $provider := "" }}
            {{- with printf "sealwatch_kms_key_info%s" $key | query }}{{ $provider = . | first | label "provider" }}{{ end }}
            Next: do not restart any node. Have the key's owner
            {{- if eq $provider "aws" }} run `aws kms cancel-key-deletion` and then `aws kms enable-key`, and look up in
            CloudTrail who scheduled it.
            {{- else if eq $provider "gcp" }} run `gcloud kms keys versions restore` and then `gcloud kms keys versions
            enable`, and look up in Cloud Audit Logs who scheduled it.
            {{- else if eq $provider "azure" }} run `az keyvault key recover` at once: without purge protection it can be
            purged earlier. The vault's audit log says who deleted it.
            {{- else }} cancel the deletion and enable the key.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster | urlquery }}"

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
            Unsealed nodes keep running.
            {{- $key := printf "{vault_cluster=%q,key=%q}" $labels.vault_cluster $labels.key }}
            {{- with printf "sealwatch_kms_key_state%s == 1" $key | query }}
            The key is {{ . | first | label "state" }}.{{ end }}
            {{- with printf "sealwatch_kms_key_failure_info%s" $key | query }}
            sealwatch can no longer read its state ({{ . | first | label "reason" }}).{{ end }}
            {{- $provider := "" }}
            {{- with printf "sealwatch_kms_key_info%s" $key | query }}{{ $provider = . | first | label "provider" }}{{ end }}
            {{- with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%q,operation='seal',vault_node=''}" $labels.vault_cluster | query }}
            Next: do not restore the key or the access to it, because {{ $labels.vault_cluster }} was sealed on purpose
            ({{ . | first | label "run" }}). When the incident is over, lift the seal with reopen-after-seal.
            {{- else }}
            {{- if printf "sealwatch_problem_advice_withheld{vault_cluster=%q,problem='kms-key-disabled'}" $labels.vault_cluster | query }}
            Next: follow the run that `sealwatch status` names. Restore the key or the access to it only if that run asks for it.
            {{- else }}
            Next: do not restart any node. Ask the key's owner whether this is meant to keep the cluster sealed. If not,
            {{- if printf "sealwatch_kms_key_failure_info{vault_cluster=%q,key=%q,reason='not-found'}" $labels.vault_cluster $labels.key | query }}
            have them bring back the very same key: a new one of its name decrypts nothing.
            {{- else if eq $provider "aws" }} `aws kms enable-key` enables a disabled key, and `aws kms describe-key` says
            what an unavailable one lacks.
            {{- else if eq $provider "gcp" }} `gcloud kms keys versions enable` enables a disabled version, and `gcloud
            kms keys versions list` says what became of an unavailable one.
            {{- else if eq $provider "azure" }} `az keyvault key set-attributes` enables a disabled key, and moves the
            dates of an unavailable one, which still unwraps but wraps nothing.
            {{- else if eq $provider "transit" }} lower the key's min_decryption_version, or undo OpenBao's soft delete.
            {{- else if eq $provider "pkcs11" }} the HSM's security officer must unlock the user PIN.
            {{- else }} have them enable it.{{ end }}{{ end }}{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/kms-unavailable?cluster={{ $labels.vault_cluster | urlquery }}"
