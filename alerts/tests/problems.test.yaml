# All rules of problems.rules.yaml have one form, so a few stand for all: of a node, of a mount, and what keeps a firing alert.
rule_files: [../problems.rules.yaml]
evaluation_interval: 30s
tests:
  - name: "fires: a leader that hangs"
    interval: 30s
    input_series:
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-0",problem="hanging-leader",severity="critical",alertname="VaultLeaderHangs"}',
          values: "1x20",
        }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="hanging-leader"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: VaultLeaderHangs
        exp_alerts:
          - exp_labels: { vault_cluster: prod, vault_node: vault-0, severity: critical, runbook: no-leader }
            exp_annotations:
              summary: "vault-0, the leader of prod, sends heartbeats but does not answer. No standby takes over by itself."
              description: "See `sealwatch status` for the next step."
              runbook_url: "/runbooks/no-leader?cluster=prod"

  - name: "does not fire: for one look during an election"
    interval: 30s
    input_series:
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-0",problem="hanging-leader",severity="critical",alertname="VaultLeaderHangs"}',
          values: "_ _ 1 stale",
        }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="hanging-leader"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 5m, alertname: VaultLeaderHangs }

  - name: "does not fire: when a problem that never was there cannot be judged"
    interval: 30s
    input_series:
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="leader-writes-nothing"}', values: "1x4 0x20" }
    alert_rule_test:
      - { eval_time: 5m, alertname: VaultLeaderWritesNothing }

  - name: "absent series: a firing alert stays while the problem cannot be judged, and ends when it is judged well"
    interval: 30s
    input_series:
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-0",problem="leader-writes-nothing",severity="critical",alertname="VaultLeaderWritesNothing"}',
          values: "1x6 stale",
        }
      - {
          series: 'sealwatch_problem_judged{vault_cluster="prod",problem="leader-writes-nothing"}',
          values: "1x6 0x10 1x20",
        }
    promql_expr_test:
      - expr: ALERTS{alertname="VaultLeaderWritesNothing",alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {
              labels: 'ALERTS{alertname="VaultLeaderWritesNothing",alertstate="firing",vault_cluster="prod",vault_node="vault-0",severity="critical",runbook="no-leader"}',
              value: 1,
            }
      - { expr: 'ALERTS{alertname="VaultLeaderWritesNothing"}', eval_time: 12m }

  - name: "stale ex-leader: the problem went with the leader, and the alert with it"
    interval: 30s
    input_series:
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-0",problem="leader-writes-nothing",severity="critical",alertname="VaultLeaderWritesNothing"}',
          values: "1x6 stale",
        }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="leader-writes-nothing"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 6m, alertname: VaultLeaderWritesNothing }

  - name: "two clusters: each has its own alert, and two replicas of sealwatch make one"
    interval: 30s
    input_series:
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-0",problem="hanging-leader",severity="critical",alertname="VaultLeaderHangs",instance="a"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-0",problem="hanging-leader",severity="critical",alertname="VaultLeaderHangs",instance="b"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_problem{vault_cluster="test",vault_node="vault-0",problem="hanging-leader",severity="critical",alertname="VaultLeaderHangs",instance="a"}',
          values: "1x20",
        }
    promql_expr_test:
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultLeaderHangs",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{vault_cluster="prod"}', value: 1 }
          - { labels: '{vault_cluster="test"}', value: 1 }

  - name: "one node: a problem of the whole cluster has an empty node, which is no label"
    interval: 30s
    input_series:
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="",problem="hanging-leader",severity="critical",alertname="VaultLeaderHangs"}',
          values: "1x20",
        }
    promql_expr_test:
      - expr: count by (vault_cluster, vault_node) (ALERTS{alertname="VaultLeaderHangs",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{vault_cluster="prod"}', value: 1 }

  - name: "absent series: a page that cannot be judged ends after an hour, and a ticket stays"
    interval: 30s
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="stale-node",severity="critical",alertname="VaultNodeServesOldSecrets"}'
        values: "1x9 stale"
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="stale-node"}', values: "1x9 0x200" }
      - {
          series: 'sealwatch_problem{vault_cluster="prod",problem="vote-without-node",severity="warning",alertname="VaultVoteWithoutNode"}',
          values: "1x19 stale",
        }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="vote-without-node"}', values: "1x19 0x200" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeServesOldSecrets",alertstate="firing"})
        eval_time: 64m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultNodeServesOldSecrets",alertstate="firing"})', eval_time: 66m }
      - expr: count(ALERTS{alertname="VaultVoteWithoutNode",alertstate="firing"})
        eval_time: 100m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "fires: once for each failing mount, which keeps its alert while it cannot be judged"
    interval: 30s
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",mount="auth/kubernetes/",problem="mount-failing",severity="critical",alertname="VaultMountFailing",instance="a"}'
        values: "1x9 stale"
      - series: 'sealwatch_problem{vault_cluster="prod",mount="auth/kubernetes/",problem="mount-failing",severity="critical",alertname="VaultMountFailing",instance="b"}'
        values: "1x9 stale"
      - {
          series: 'sealwatch_problem{vault_cluster="prod",mount="database/",problem="mount-failing",severity="critical",alertname="VaultMountFailing"}',
          values: "1x4 stale",
        }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="mount-failing"}', values: "1x9 0x9 1x9" }
    promql_expr_test:
      - expr: count by (mount) (ALERTS{alertname="VaultMountFailing",alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - { labels: '{mount="auth/kubernetes/"}', value: 1 }
          - { labels: '{mount="database/"}', value: 1 }
    alert_rule_test:
      - eval_time: 8m
        alertname: VaultMountFailing
        exp_alerts:
          - exp_labels: { vault_cluster: prod, mount: auth/kubernetes/, severity: critical, runbook: clients-failing }
            exp_annotations:
              summary: "Clients of prod fail at auth/kubernetes/: they keep trying, and nearly none succeeds."
              description: "See `sealwatch status` for the next step."
              runbook_url: "/runbooks/clients-failing?cluster=prod&mount=auth%2Fkubernetes%2F"
      - { eval_time: 11m, alertname: VaultMountFailing }

  - name: "does not fire: for a mount that failed only briefly before the problem became unknown, beside one that fires"
    interval: 30s
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",mount="a/",problem="mount-failing",severity="critical",alertname="VaultMountFailing"}'
        values: "1x19 stale"
      - series: 'sealwatch_problem{vault_cluster="prod",mount="b/",problem="mount-failing",severity="critical",alertname="VaultMountFailing"}'
        values: "_x19 1 stale"
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="mount-failing"}', values: "1x19 0x20" }
    promql_expr_test:
      - { expr: count by (mount) (ALERTS), eval_time: 19m, exp_samples: [{ labels: '{mount="a/"}', value: 1 }] }

  - name: "absent series: an alert without the label mount stays too, although its problem names one"
    interval: 30s
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",mount="a/",problem="clients-refused",severity="warning",alertname="VaultClientsRefused"}'
        values: "1x39 stale"
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="clients-refused"}', values: "1x39 0x20 1x5" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 30m, exp_samples: [{ labels: "{}", value: 1 }] }
      - { expr: count(ALERTS), eval_time: 30m30s }

  - name: "does not fire: for a problem of a node in maintenance, until it has outlasted the maintenance"
    interval: 30s
    input_series:
      - series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="standby-fails",severity="critical",alertname="VaultStandbyFails",maintenance="true"}'
        values: "1x19 stale"
      - series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="standby-fails",severity="critical",alertname="VaultStandbyFails"}'
        values: "_x20 1x10"
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 10m30s }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 11m, exp_samples: [{ labels: "{}", value: 1 }] }
