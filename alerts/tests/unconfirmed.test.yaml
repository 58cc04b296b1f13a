rule_files: [../unconfirmed.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: before the page of a problem ends on old knowledge, and until the problem can be judged again"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",severity="critical",problem="too-few-voters"}'
        values: "1x19 stale"
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="too-few-voters"}', values: "1x19 0x279 1x10" }
    alert_rule_test:
      - { eval_time: 74m, alertname: VaultProblemUnconfirmed }
      - eval_time: 75m
        alertname: VaultProblemUnconfirmed
        exp_alerts:
          - exp_labels: { severity: warning, runbook: diagnose, vault_cluster: prod, problem: too-few-voters }
            exp_annotations:
              summary: "sealwatch can no longer tell whether the critical problem too-few-voters of prod is over."
              description: "Its alert has resolved, but it may not be fixed. `sealwatch doctor` says what sealwatch cannot read."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultProblemUnconfirmed"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultProblemUnconfirmed",alertstate="firing"})
        eval_time: 299m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultProblemUnconfirmed",alertstate="firing"})', eval_time: 300m }

  - name: "does not fire: for a problem that was seen to be over before it became unknown"
    interval: 1m
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",severity="critical",problem="too-few-voters"}'
        values: "1x19 stale"
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="too-few-voters"}', values: "1x29 0x150" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultProblemUnconfirmed",alertstate="firing"}[3h])', eval_time: 3h }

  - name: "does not fire: for a warning, whose own ticket stays"
    interval: 1m
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",severity="warning",problem="vote-without-node"}'
        values: "1x19 stale"
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="vote-without-node"}', values: "1x19 0x160" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultProblemUnconfirmed",alertstate="firing"}[3h])', eval_time: 3h }

  - name: "does not fire: while another replica of sealwatch can judge the problem"
    interval: 1m
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",severity="critical",instance="b",problem="too-few-voters"}'
        values: "1x180"
      - series: 'sealwatch_problem_judged{vault_cluster="prod",instance="a",problem="too-few-voters"}'
        values: "0x180"
      - series: 'sealwatch_problem_judged{vault_cluster="prod",instance="b",problem="too-few-voters"}'
        values: "1x180"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultProblemUnconfirmed",alertstate="firing"}[3h])', eval_time: 3h }
