# sealwatch itself cannot read something. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-collector
    rules:
      - alert: SealwatchCollectorFailing
        # The other rules cannot fire on data that is not collected: without raft's numbers VaultQuorumAtRisk cannot fire. This says so.
        # The usual cause is sealwatch's token. The runbook says so if it is not.
        # A cluster without a token fires too: give it one, or leave the collectors that need one out of exporter.collectors.
        # One cause gives one alert:
        # - The first part: several collectors that read Vault have one alert, without `collector`. An election fails them all,
        #   but not for 2m.
        # - The second: a single one has its own.
        # - The third: so have those that need no token, and one whose alert was firing before the others failed.
        # - The collectors that read Vault's metrics are left to VaultTelemetryOff while that fires.
        expr: |
          count by (vault_cluster) (
            max by (vault_cluster, collector) (max_over_time(sealwatch_collector_success{collector!~"node|backup|kms-key"}[2m])) == 0
              unless on (vault_cluster, collector) (
                sealwatch_collector_success{collector=~"kms|leases|quotas|requests|tokens"}
                  and on (vault_cluster) ALERTS{alertname="VaultTelemetryOff", alertstate="firing"}
              )
          ) > 1
          or on (vault_cluster)
          max by (vault_cluster, collector) (sealwatch_collector_success) == 0
            unless on (vault_cluster, collector) (
              sealwatch_collector_success{collector=~"kms|leases|quotas|requests|tokens"}
                and on (vault_cluster) ALERTS{alertname="VaultTelemetryOff", alertstate="firing"}
            )
          or
          max by (vault_cluster, collector) (sealwatch_collector_success) == 0
            and on (vault_cluster, collector) (
              sealwatch_collector_success{collector=~"node|backup|kms-key"}
                or ALERTS{alertname="SealwatchCollectorFailing", alertstate="firing"}
            )
        for: 15m
        labels:
          severity: warning
          runbook: exporter-token
        annotations:
          summary: 'sealwatch cannot read {{ or $labels.collector "several parts" }} of {{ $labels.vault_cluster }}'
          description: >-
            {{ if not $labels.collector -}}
            These collectors fail:{{ range printf "max by (collector) (sealwatch_collector_success{vault_cluster=%q,collector!~'node|backup|kms-key'}) == 0" $labels.vault_cluster | query | sortByLabel "collector" }} {{ .Labels.collector }},{{ end }}
            so their alerts cannot fire. Usually sealwatch's token is missing, has expired or lacks its policy.
            Next: run `sealwatch doctor`, which names the cause.
            {{- else -}}
            The collector {{ $labels.collector }} cannot read all of its subject in {{ $labels.vault_cluster }}.{{ if eq $labels.collector "raft" }} VaultQuorumAtRisk cannot be relied on meanwhile.{{ end }}
            Next: read the cause in sealwatch's log ("collector could not read all"). {{ if eq $labels.collector "kms-key" }}A key of clusters[].kmsKeys cannot be read, or its round trip fails; `sealwatch doctor` says what to do. This is sealwatch's own identity and network, and the nodes' may differ: do not restart any node until you know that they can use the key.{{ else }}If its reason is denied, the read token is missing, expired or lacks its policy: set clusters[].token to a token with the policy that `sealwatch policy exporter` prints, or leave the collector out of exporter.collectors to do without it. If it is wrong-cluster, correct the node's address.{{ end }}{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/exporter-token?cluster={{ $labels.vault_cluster | urlquery }}"
