rule_files: [../audit-devices.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: one device for an hour"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_audit_devices{vault_cluster="prod"}', values: "1x70" }
    alert_rule_test:
      - { eval_time: 59m, alertname: VaultAuditDevicesTooFew }
      - eval_time: 1h
        alertname: VaultAuditDevicesTooFew
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, runbook: diagnose }
            exp_annotations:
              summary: "prod has too few audit devices: 1."
              description: "With one device, every request is refused while that device cannot write. Without a device, nothing records who reads secrets."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultAuditDevicesTooFew"

  - name: "fires: no device at all"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_audit_devices{vault_cluster="prod"}', values: "0x70" }
    alert_rule_test:
      - eval_time: 1h
        alertname: VaultAuditDevicesTooFew
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, runbook: diagnose }
            exp_annotations:
              summary: "prod has too few audit devices: 0."
              description: "With one device, every request is refused while that device cannot write. Without a device, nothing records who reads secrets."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultAuditDevicesTooFew"

  - name: "does not fire: two devices, of which one is replaced within half an hour"
    interval: 1m
    input_series:
      - { series: 'sealwatch_audit_devices{vault_cluster="prod"}', values: "2x10 1x30 2x80" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', eval_time: 2h }

  - name: "absent series: an election does not end it"
    interval: 1m
    input_series:
      - { series: 'sealwatch_audit_devices{vault_cluster="prod"}', values: "1x65 stale _ _ 1x10" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 67m
        exp_samples:
          - { labels: '{alertname="VaultAuditDevicesTooFew"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 72m
        exp_samples:
          - { labels: '{alertname="VaultAuditDevicesTooFew"}', value: 1 }
