rule_files: [../leases.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: one lease more than the limit"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "50001x40" }
    alert_rule_test:
      - { eval_time: 29m, alertname: VaultLeasesMany }
      - eval_time: 30m
        alertname: VaultLeasesMany
        exp_alerts:
          - exp_labels: { severity: warning, runbook: lease-explosion, vault_cluster: prod }
            exp_annotations:
              summary: "prod has 50k leases."
              description: "Each lease takes memory, and a new leader must load them all."
              runbook_url: "https://sealwatch.example.org/runbooks/lease-explosion?cluster=prod"

  - name: "fires: on through a fail-over, while the new leader loads the leases"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "80000x34 stale 0 30000 80000x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultLeasesMany",alertstate="firing"})
        eval_time: 36m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: count(ALERTS{alertname="VaultLeasesMany",alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "fires: 200 leases more every minute"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "20000x119 20200+200x90" }
    alert_rule_test:
      - { eval_time: 184m, alertname: VaultLeasesGrowing }
      - eval_time: 185m
        alertname: VaultLeasesGrowing
        exp_alerts:
          - exp_labels: { severity: warning, runbook: lease-explosion, vault_cluster: prod }
            exp_annotations:
              summary: "prod has gained 12k leases within an hour."
              description: "Usually one client logs in or asks for credentials again, instead of using what it has."
              runbook_url: "https://sealwatch.example.org/runbooks/lease-explosion?cluster=prod"

  - name: "fires: as long as a leak goes on, though its share shrinks, and ends after it"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "0+200x600 120000x60" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultLeasesGrowing",alertstate="firing"})
        eval_time: 600m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: count(ALERTS{alertname="VaultLeasesGrowing",alertstate="firing"})
        eval_time: 630m

  - name: "fires: a mount has irrevocable leases"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_leases_irrevocable_by_mount{vault_cluster="prod",mount="database/",mount_accessor="database_3c4d"}'
        values: "2x20"
    alert_rule_test:
      - { eval_time: 14m, alertname: VaultLeasesIrrevocable }
      - eval_time: 15m
        alertname: VaultLeasesIrrevocable
        exp_alerts:
          - exp_labels:
              {
                severity: warning,
                runbook: irrevocable-leases,
                vault_cluster: prod,
                mount: database/,
                mount_accessor: database_3c4d,
              }
            exp_annotations:
              summary: "prod cannot revoke 2 leases of database/."
              description: "Their credentials may still work."
              runbook_url: "https://sealwatch.example.org/runbooks/irrevocable-leases?cluster=prod&mount=database_3c4d"

  - name: "fires: once for each mount, also for one without a name"
    interval: 1m
    input_series:
      - series: 'sealwatch_leases_irrevocable_by_mount{vault_cluster="prod",mount="aws/",mount_accessor="aws_1"}'
        values: "1x20"
      - series: 'sealwatch_leases_irrevocable_by_mount{vault_cluster="prod",mount_accessor="database_2"}'
        values: "1x20"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultLeasesIrrevocable",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: "{}", value: 2 }]

  - name: "fires: 91 % of a quota"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_quota_leases{vault_cluster="prod",quota="team"}', values: "910x20" }
      - { series: 'sealwatch_quota_lease_limit{vault_cluster="prod",quota="team"}', values: "1000x20" }
    alert_rule_test:
      - { eval_time: 9m, alertname: VaultLeasesNearQuota }
      - eval_time: 10m
        alertname: VaultLeasesNearQuota
        exp_alerts:
          - exp_labels: { severity: warning, runbook: lease-explosion, vault_cluster: prod, quota: team }
            exp_annotations:
              summary: "The lease quota team of prod is 91% used."
              description: "At its limit, Vault refuses the logins and new credentials that it covers."
              runbook_url: "https://sealwatch.example.org/runbooks/lease-explosion?cluster=prod"

  - name: "fires: 51 tokens a second"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_tokens_created_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+3060x30" }
    alert_rule_test:
      - { eval_time: 19m, alertname: VaultTokensCreatedFast }
      - eval_time: 20m
        alertname: VaultTokensCreatedFast
        exp_alerts:
          - exp_labels: { severity: warning, runbook: lease-explosion, vault_cluster: prod }
            exp_annotations:
              summary: "prod creates 51 service tokens a second."
              description: "Each token costs several writes. Usually one client logs in for every request."
              runbook_url: "https://sealwatch.example.org/runbooks/lease-explosion?cluster=prod"

  - name: "does not fire: at each threshold"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "50000x40" }
      - { series: 'sealwatch_quota_leases{vault_cluster="prod",quota="team"}', values: "900x40" }
      - { series: 'sealwatch_quota_lease_limit{vault_cluster="prod",quota="team"}', values: "1000x40" }
      - { series: 'sealwatch_tokens_created_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+2990x40" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', eval_time: 40m }

  - name: "does not fire: a new leader takes twenty minutes to load the leases"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "40000x129 stale _ 0+2000x20 40000x150" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[300m])', eval_time: 300m }

  - name: "does not fire: 9600 leases more in an hour"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "0+160x240" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[240m])', eval_time: 240m }

  - name: "does not fire: 12 000 more in an hour are little for a large cluster"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "400000+200x240" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultLeasesGrowing",alertstate="firing"}[240m])', eval_time: 240m }

  - name: "does not fire: a batch job makes the same leases every hour"
    interval: 1m
    input_series:
      - series: 'sealwatch_leases{vault_cluster="prod"}'
        values: "30000x29 1000x29 30000x29 1000x29 30000x29 1000x29 30000x29 1000x29 30000x29"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[240m])', eval_time: 240m }

  - name: "does not fire: a burst of logins after a deployment"
    interval: 1m
    input_series:
      - series: 'sealwatch_tokens_created_total{vault_cluster="prod",vault_node="vault-0"}'
        values: "0x9 20000+20000x4 100000x30"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', eval_time: 40m }

  - name: "Prometheus restarted: without its data, while a new leader loads the leases"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "0+8000x5 40000x150" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[150m])', eval_time: 150m }

  - name: "two clusters: each follows the threshold that sealwatch publishes for it, and one without takes the default"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="large"}', values: "60000x90" }
      - { series: 'sealwatch_leases{vault_cluster="small"}', values: "600x90" }
      - { series: 'sealwatch_leases{vault_cluster="unpublished"}', values: "60000x90" }
      - { series: 'sealwatch_threshold{vault_cluster="large",name="leases",instance="old"}', values: "80000x39 stale" }
      - { series: 'sealwatch_threshold{vault_cluster="large",name="leases",instance="new"}', values: "_x40 55000x50" }
      - { series: 'sealwatch_threshold{vault_cluster="small",name="leases"}', values: "500x39 700x50" }
    promql_expr_test:
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultLeasesMany"})
        eval_time: 39m
        exp_samples:
          - { labels: '{vault_cluster="small"}', value: 1 }
          - { labels: '{vault_cluster="unpublished"}', value: 1 }
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultLeasesMany"})
        eval_time: 40m
        exp_samples:
          - { labels: '{vault_cluster="large"}', value: 1 }
          - { labels: '{vault_cluster="unpublished"}', value: 1 }

  - name: "absent series: a threshold lasts while sealwatch restarts"
    interval: 1m
    input_series:
      - { series: 'sealwatch_leases{vault_cluster="prod"}', values: "60000x10 stale" }
      - { series: 'sealwatch_threshold{vault_cluster="prod",name="leases"}', values: "80000x10 stale" }
    promql_expr_test:
      - { expr: "count_over_time(ALERTS[30m])", eval_time: 30m }
