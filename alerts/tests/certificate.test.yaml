# promtool's clock starts at 0, so a time before the test is negative.
rule_files: [../certificate.rules.yaml]
evaluation_interval: 5m

tests:
  - name: "fires: two days before the end"
    interval: 5m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "173700x60"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "173700x60"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-7602300x60"
      - series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-0",problem="certificate-ends-soon"}'
        values: "1x60"
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultCertificateEndsInDays }
      - eval_time: 15m
        alertname: VaultCertificateEndsInDays
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, vault_node: vault-0, runbook: certificate-expiry }
            exp_annotations:
              summary: "The certificate of vault-0 (prod) has 2d 0h 0m 0s left."
              description: "Once it or a CA in its chain expires, clients cannot connect to the node."
              runbook_url: "https://sealwatch.example.org/runbooks/certificate-expiry?cluster=prod"

  - name: "fires: after the end too, and without the collector problems"
    interval: 5m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-60x60"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-60x60"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-7776060x60"
    alert_rule_test:
      - eval_time: 5m
        alertname: VaultCertificateEndsInHours
        exp_alerts:
          - exp_labels: { severity: critical, vault_cluster: prod, vault_node: vault-0, runbook: certificate-expiry }
            exp_annotations:
              summary: "The certificate of vault-0 (prod) has -6m 0s left."
              description: "Once it or a CA in its chain expires, clients cannot connect to the node."
              runbook_url: "https://sealwatch.example.org/runbooks/certificate-expiry?cluster=prod"

  - name: "fires: a certificate of 90 days from seven days and from one day before its end"
    interval: 5m
    input_series:
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "608400x60"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "608400x60"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-7167600x60"
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-1"}'
        values: "90000x60"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-1"}'
        values: "90000x60"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-1"}'
        values: "-7686000x60"
    promql_expr_test:
      - expr: count by (alertname, vault_node) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="VaultCertificateEndsInDays",vault_node="vault-1"}', value: 1 }
      - expr: count by (alertname, vault_node) (ALERTS{alertstate="firing"})
        eval_time: 1h20m
        exp_samples:
          - { labels: '{alertname="VaultCertificateEndsInDays",vault_node="vault-0"}', value: 1 }
          - { labels: '{alertname="VaultCertificateEndsInDays",vault_node="vault-1"}', value: 1 }
          - { labels: '{alertname="VaultCertificateEndsInHours",vault_node="vault-1"}', value: 1 }

  - name: "fires: a certificate of one day in its last 160 minutes, and as a page in its last hour"
    interval: 5m
    input_series:
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "10800x60"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "10800x60"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-75600x60"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="VaultCertificateEndsInDays"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h5m
        exp_samples:
          - { labels: '{alertname="VaultCertificateEndsInDays"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h10m
        exp_samples:
          - { labels: '{alertname="VaultCertificateEndsInDays"}', value: 1 }
          - { labels: '{alertname="VaultCertificateEndsInHours"}', value: 1 }

  - name: "fires: the authority ends before the node's own certificate"
    interval: 5m
    input_series:
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "259200x60"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "25920000x60"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-5616000x60"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="VaultCertificateEndsInDays"}', value: 1 }

  - name: "does not fire: a certificate of one day that is renewed four hours before its end"
    interval: 5m
    input_series:
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "86400x239 158400x60"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "86400x239 158400x60"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "0x239 72000x60"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[25h])', eval_time: 25h }

  - name: "absent series: a restart of the node does not end the page"
    interval: 5m
    input_series:
      - series: 'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "43200x4 stale"
      - series: 'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "43200x4 stale"
      - series: 'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "-7732800x4 stale"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="VaultCertificateEndsInDays"}', value: 1 }
          - { labels: '{alertname="VaultCertificateEndsInHours"}', value: 1 }
