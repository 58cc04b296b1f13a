rule_files: [../own-token.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: a token of 32 days has 64 hours left"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_token_ttl_seconds{vault_cluster="prod"}', values: "230670-60x20" }
      - { series: 'sealwatch_token_creation_ttl_seconds{vault_cluster="prod"}', values: "2764800x20" }
      - { series: 'sealwatch_token_expires{vault_cluster="prod"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 6m, alertname: SealwatchTokenEndsSoon }
      - eval_time: 7m
        alertname: SealwatchTokenEndsSoon
        exp_alerts:
          - exp_labels: { severity: warning, runbook: exporter-token, vault_cluster: prod }
            exp_annotations:
              summary: >-
                The token with which sealwatch reads prod expires soon, and nothing renews it.
              description: "It had 2d 15h 57m 30s left when it was last looked up. Without it, the alerts about raft, leases and auditing cannot fire."
              runbook_url: "https://sealwatch.example.org/runbooks/exporter-token?cluster=prod"

  - name: "fires: a token of a year not before its last week"
    interval: 1m
    input_series:
      - { series: 'sealwatch_token_ttl_seconds{vault_cluster="prod"}', values: "605070-60x20" }
      - { series: 'sealwatch_token_creation_ttl_seconds{vault_cluster="prod"}', values: "31536000x20" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="SealwatchTokenEndsSoon"}', value: 1 }

  - name: "does not fire: an agent replaces a token of ten hours with one hour left"
    interval: 1m
    input_series:
      - { series: 'sealwatch_token_ttl_seconds{vault_cluster="prod"}', values: "7200-60x60 36000-60x60" }
      - { series: 'sealwatch_token_creation_ttl_seconds{vault_cluster="prod"}', values: "36000x121" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', eval_time: 2h }

  - name: "does not fire: sealwatch logs in by itself, and uses a token up to its maximum life"
    interval: 1m
    input_series:
      - { series: 'sealwatch_token_ttl_seconds{vault_cluster="prod"}', values: "290-60x4 3600-60x20" }
      - { series: 'sealwatch_token_creation_ttl_seconds{vault_cluster="prod"}', values: "3600x25" }
      - { series: 'sealwatch_auth_logins_total{vault_cluster="prod"}', values: "1x4 2x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[25m])', eval_time: 25m }

  - name: "absent series: a renewed token is not taken for an ending one while no node is active"
    interval: 1m
    input_series:
      - { series: 'sealwatch_token_ttl_seconds{vault_cluster="prod"}', values: "1500 1440 stale" }
      - { series: 'sealwatch_token_creation_ttl_seconds{vault_cluster="prod"}', values: "3600 3600 stale" }
      - { series: 'sealwatch_token_expires{vault_cluster="prod"}', values: "1 1 stale" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', eval_time: 40m }

  - name: "absent series: it goes on when the token has expired, until there is a new one"
    interval: 1m
    input_series:
      - { series: 'sealwatch_token_ttl_seconds{vault_cluster="prod"}', values: "600-60x9 stale _x19 86400x5" }
      - { series: 'sealwatch_token_creation_ttl_seconds{vault_cluster="prod"}', values: "86400x9 stale _x19 86400x5" }
      - { series: 'sealwatch_token_expires{vault_cluster="prod"}', values: "1x9 stale _x19 1x5" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples:
          - { labels: '{alertname="SealwatchTokenEndsSoon"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
