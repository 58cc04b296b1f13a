# promtool's clock starts at 0, so a time before the test is negative.
rule_files: [../license.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: a ticket 30 days before the expiry"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_license_expiry_timestamp_seconds{vault_cluster="prod"}', values: "2592570x80" }
    alert_rule_test:
      - { eval_time: 69m, alertname: VaultLicenseEndsSoon }
      - eval_time: 70m
        alertname: VaultLicenseEndsSoon
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, runbook: diagnose }
            exp_annotations:
              summary: "The licence of prod expires soon or has expired."
              description: "The time left is 29d 22h 59m 30s. After that, newer versions of Vault do not start."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultLicenseEndsSoon"

  - name: "fires: a page three days before the termination"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_license_termination_timestamp_seconds{vault_cluster="prod"}', values: "259770x20" }
      - { series: 'sealwatch_license_terminated{vault_cluster="prod"}', values: "0x20" }
    alert_rule_test:
      - { eval_time: 14m, alertname: VaultLicenseTerminates }
      - eval_time: 15m
        alertname: VaultLicenseTerminates
        exp_alerts:
          - exp_labels: { severity: critical, vault_cluster: prod, runbook: diagnose }
            exp_annotations:
              summary: "The licence of prod terminates soon or has terminated."
              description: "The time left is 2d 23h 54m 30s. After that, a node that restarts does not come back."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultLicenseTerminates"

  - name: "absent series: without a token, sys/health still tells the termination"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_license_terminated{vault_cluster="prod"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 5m
        alertname: VaultLicenseTerminates
        exp_alerts:
          - exp_labels: { severity: critical, vault_cluster: prod, runbook: diagnose }
            exp_annotations:
              summary: "The licence of prod terminates soon or has terminated."
              description: "The time left is 0s. After that, a node that restarts does not come back."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultLicenseTerminates"

  - name: "does not fire: no page for a licence that has expired and terminates in two months"
    interval: 1m
    input_series:
      - { series: 'sealwatch_license_expiry_timestamp_seconds{vault_cluster="prod"}', values: "-86400x70" }
      - { series: 'sealwatch_license_termination_timestamp_seconds{vault_cluster="prod"}', values: "5097600x70" }
      - { series: 'sealwatch_license_terminated{vault_cluster="prod"}', values: "0x70" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="VaultLicenseEndsSoon"}', value: 1 }
