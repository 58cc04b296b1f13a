# The last two steps before a listener's certificate expires; VaultCertificateEndsSoon is the first, three weeks before.
# Each step also waits for the last part of the certificate's life, so that a short-lived one that is renewed in time
# never alerts. `last_over_time` keeps the alerts through a restart of the node or of sealwatch.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-certificate
    rules:
      - alert: VaultCertificateEndsInDays
        # A third of the time of VaultCertificateEndsSoon, and a third of its part of the life.
        expr: |
          max by (vault_cluster, vault_node) (
            last_over_time(sealwatch_node_certificate_chain_not_after_timestamp_seconds[15m])
          ) - time()
          < clamp_max(
            min by (vault_cluster, vault_node) (
              last_over_time(sealwatch_node_certificate_not_after_timestamp_seconds[15m])
                - last_over_time(sealwatch_node_certificate_not_before_timestamp_seconds[15m])
            ) / 9,
            86400 * 7 # threshold certificateWarningDays: Days left of a certificate; at most a ninth of its life.
          )
        for: 15m
        labels:
          severity: warning
          runbook: certificate-expiry
        annotations:
          summary: >-
            The certificate that {{ $labels.vault_node }} of {{ $labels.vault_cluster }} shows
            {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.
          description: >-
            Once it expires, every client that verifies it fails at {{ $labels.vault_node }}. The expiring certificate
            may be that of a CA in its chain.
            Next: {{/* helps */}}{{ with printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'certificate-ends-soon'}" $labels.vault_cluster $labels.vault_node | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "certificate-ends-soon" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='certificate-ends-soon'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Renew it, unless a new one is on its disk. No restart is needed. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Renew it, unless a new one is on its disk. Then send SIGHUP to the process of {{ $found.Labels.vault_node }}: it serves the new one. No restart is needed.{{ end }}{{ end }}{{ else -}}
            renew it, and send SIGHUP to the process of {{ $labels.vault_node }}. No restart is needed.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/certificate-expiry?cluster={{ $labels.vault_cluster | urlquery }}"

      - alert: VaultCertificateEndsInHours
        # A certificate of one day pages in its last hour. That is after Vault Agent, the latest of the usual renewers.
        expr: |
          max by (vault_cluster, vault_node) (
            last_over_time(sealwatch_node_certificate_chain_not_after_timestamp_seconds[15m])
          ) - time()
          < clamp_max(
            min by (vault_cluster, vault_node) (
              last_over_time(sealwatch_node_certificate_not_after_timestamp_seconds[15m])
                - last_over_time(sealwatch_node_certificate_not_before_timestamp_seconds[15m])
            ) / 24,
            86400 * 1 # threshold certificateCriticalDays: Days left of a certificate; at most a 24th of its life.
          )
        for: 5m
        labels:
          severity: critical
          runbook: certificate-expiry
        annotations:
          summary: >-
            The certificate that {{ $labels.vault_node }} of {{ $labels.vault_cluster }} shows
            {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.
          description: >-
            Once it expires, every client that verifies it fails at {{ $labels.vault_node }}. The expiring certificate
            may be that of a CA in its chain.
            Next: {{/* helps */}}{{ with printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'certificate-ends-soon'}" $labels.vault_cluster $labels.vault_node | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "certificate-ends-soon" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='certificate-ends-soon'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Renew it, unless a new one is on its disk. No restart is needed. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Renew it, unless a new one is on its disk. Then send SIGHUP to the process of {{ $found.Labels.vault_node }}: it serves the new one. No restart is needed.{{ end }}{{ end }}{{ else -}}
            renew it, and send SIGHUP to the process of {{ $labels.vault_node }}. No restart is needed.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/certificate-expiry?cluster={{ $labels.vault_cluster | urlquery }}"
