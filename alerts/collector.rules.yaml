# sealwatch itself cannot read something. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-collector
    rules:
      - record: cluster_collector:sealwatch_collector_success:max
        # Without the collectors that read Vault's own metrics, while VaultTelemetryOff reports their failure.
        expr: |
          max by (vault_cluster, collector) (
            sealwatch_collector_success unless (
              sealwatch_collector_success{collector=~"kms|leases|quotas|requests|tokens"}
                and on (vault_cluster) ALERTS{alertname="VaultTelemetryOff", alertstate="firing"}
            )
          )

      - alert: SealwatchCollectorFailing
        # The other rules cannot fire on data that is not collected: without raft's numbers VaultQuorumAtRisk cannot fire. This says so.
        # The usual cause is sealwatch's token. The runbook says so if it is not.
        # A cluster without a token fires too: give it one, or leave the collectors that need one out of exporter.collectors.
        # One cause gives one alert:
        # - The first part: several collectors that read Vault have one alert, without `collector`. An election fails them all,
        #   but not for 2m.
        # - The second: a single one has its own.
        # - The third: so have those that need no token, and one whose alert was firing before the others failed.
        expr: |
          count by (vault_cluster) (
            cluster_collector:sealwatch_collector_success:max{collector!~"node|backup|kms-key"} == 0
              unless on (vault_cluster, collector) max_over_time(sealwatch_collector_success[2m]) == 1
          ) > 1
          or on (vault_cluster) cluster_collector:sealwatch_collector_success:max == 0
          or cluster_collector:sealwatch_collector_success:max{collector=~"node|backup|kms-key"} == 0
          or cluster_collector:sealwatch_collector_success:max == 0
            and on (vault_cluster, collector) ALERTS{alertname="SealwatchCollectorFailing", alertstate="firing"}
        for: 15m
        labels:
          severity: warning
          runbook: exporter-token
        annotations:
          summary: >-
            sealwatch cannot read {{ or $labels.collector "several parts" }} of {{ $labels.vault_cluster }}.
          description: >-
            Alerts that need this data cannot fire. `sealwatch doctor` names the cause, which is usually the token.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/exporter-token?cluster={{ $labels.vault_cluster }}"
