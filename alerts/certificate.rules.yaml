# The last two steps before a listener's certificate expires; VaultCertificateEndsSoon is the first, three weeks before.
# Each step also waits for the last part of the certificate's life, so that a short-lived one that is renewed in time
# never alerts. `last_over_time` keeps the alerts through a restart of the node or of sealwatch.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-certificate
    rules:
      - record: cluster_node:sealwatch_node_certificate_left_seconds:max
        # The time until the first certificate of the chain expires.
        expr: |
          max by (vault_cluster, vault_node) (last_over_time(sealwatch_node_certificate_chain_not_after_timestamp_seconds[15m])) - time()

      - record: cluster_node:sealwatch_node_certificate_lifetime_seconds:min
        expr: |
          min by (vault_cluster, vault_node) (
            last_over_time(sealwatch_node_certificate_not_after_timestamp_seconds[15m])
              - last_over_time(sealwatch_node_certificate_not_before_timestamp_seconds[15m])
          )

      - record: cluster:sealwatch_threshold:last
        labels: { name: certificateWarningDays }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="certificateWarningDays"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="certificateWarningDays"}[1h]))
          or 7 * group by (vault_cluster) (cluster_node:sealwatch_node_certificate_left_seconds:max)

      - alert: VaultCertificateEndsInDays
        # A third of the time of VaultCertificateEndsSoon, and a third of its part of the life.
        expr: |
          cluster_node:sealwatch_node_certificate_left_seconds:max
            < cluster_node:sealwatch_node_certificate_lifetime_seconds:min / 9
            < on (vault_cluster) group_left () 86400 * cluster:sealwatch_threshold:last{name="certificateWarningDays"}
        for: 15m
        labels:
          severity: warning
          runbook: certificate-expiry
        annotations:
          summary: >-
            The certificate of {{ $labels.vault_node }} ({{ $labels.vault_cluster }}) has
            {{ $value | humanizeDuration }} left.
          description: Once it or a CA in its chain expires, clients cannot connect to the node.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/certificate-expiry?cluster={{ $labels.vault_cluster }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: certificateCriticalDays }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="certificateCriticalDays"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="certificateCriticalDays"}[1h]))
          or 1 * group by (vault_cluster) (cluster_node:sealwatch_node_certificate_left_seconds:max)

      - alert: VaultCertificateEndsInHours
        # A certificate of one day pages in its last hour. That is after Vault Agent, the latest of the usual renewers.
        expr: |
          cluster_node:sealwatch_node_certificate_left_seconds:max
            < cluster_node:sealwatch_node_certificate_lifetime_seconds:min / 24
            < on (vault_cluster) group_left () 86400 * cluster:sealwatch_threshold:last{name="certificateCriticalDays"}
        for: 5m
        labels:
          severity: critical
          runbook: certificate-expiry
        annotations:
          summary: >-
            The certificate of {{ $labels.vault_node }} ({{ $labels.vault_cluster }}) has
            {{ $value | humanizeDuration }} left.
          description: Once it or a CA in its chain expires, clients cannot connect to the node.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/certificate-expiry?cluster={{ $labels.vault_cluster }}"
