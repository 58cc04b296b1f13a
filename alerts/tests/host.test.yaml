rule_files: [../host.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: 91 % of the memory is in use"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_host_memory_bytes{vault_cluster="prod",vault_node="vault-0"}', values: "100e8x40" }
      - { series: 'sealwatch_host_memory_available_bytes{vault_cluster="prod",vault_node="vault-0"}', values: "9e8x40" }
    alert_rule_test:
      - { eval_time: 14m, alertname: VaultMemoryLow }
      - eval_time: 15m
        alertname: VaultMemoryLow
        exp_alerts:
          - exp_labels: { severity: warning, runbook: diagnose, vault_cluster: prod, vault_node: vault-0 }
            exp_annotations:
              summary: "The machine of vault-0 of prod is running out of memory."
              description: "91% of its memory is in use. If the kernel kills the server, it comes back sealed unless it has auto-unseal."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultMemoryLow"

  - name: "fires: a disk is 86 % full"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "86e9x40"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "14e9x40"
    alert_rule_test:
      - { eval_time: 29m, alertname: VaultDiskLow }
      - eval_time: 30m
        alertname: VaultDiskLow
        exp_alerts:
          - exp_labels:
              { severity: warning, runbook: disk-full, vault_cluster: prod, vault_node: vault-0, mountpoint: /data }
            exp_annotations:
              summary: "/data on vault-0 of prod is filling up."
              description: "86% of the file system is used. If it holds raft's data or the only audit log, the node fails once it is full."
              runbook_url: "https://sealwatch.example.org/runbooks/disk-full?cluster=prod&node=vault-0&mountpoint=%2Fdata"

  - name: "fires: a disk is 96 % full, beside an empty one"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "96e9x10"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "4e9x10"
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/"}'
        values: "1e9x10"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/"}'
        values: "99e9x10"
    alert_rule_test:
      - { eval_time: 4m, alertname: VaultDiskFull }
      - eval_time: 5m
        alertname: VaultDiskFull
        exp_alerts:
          - exp_labels:
              { severity: critical, runbook: disk-full, vault_cluster: prod, vault_node: vault-0, mountpoint: /data }
            exp_annotations:
              summary: "/data on vault-0 of prod is almost full."
              description: "96% of the file system was used at the last report. If it holds raft's data or the only audit log, the node fails once it is full."
              runbook_url: "https://sealwatch.example.org/runbooks/disk-full?cluster=prod&node=vault-0&mountpoint=%2Fdata"

  - name: "does not fire: at the thresholds of memory and of a ticket"
    interval: 1m
    input_series:
      - { series: 'sealwatch_host_memory_bytes{vault_cluster="prod",vault_node="vault-0"}', values: "100e8x40" }
      - series: 'sealwatch_host_memory_available_bytes{vault_cluster="prod",vault_node="vault-0"}'
        values: "10e8x40"
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "85e9x40"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "15e9x40"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', eval_time: 40m }

  - name: "does not fire: no page at 95 %, nor for a large volume with 40 GB of room"
    interval: 1m
    input_series:
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "95e9x20"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "5e9x20"
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-1",mountpoint="/data"}'
        values: "960e9x20"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-1",mountpoint="/data"}'
        values: "40e9x20"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 20m }

  - name: "absent series: the page stays for an hour after the node stops telling"
    interval: 1m
    input_series:
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "99e9x10 stale"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "1e9x10 stale"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultDiskFull",alertstate="firing"})
        eval_time: 69m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: count(ALERTS{alertname="VaultDiskFull",alertstate="firing"})
        eval_time: 71m

  - name: "absent series: the page ends as soon as the node is back with room"
    interval: 1m
    input_series:
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "99e9x10 stale _x8 50e9x5"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "1e9x10 stale _x8 50e9x5"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultDiskFull",alertstate="firing"})
        eval_time: 19m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: count(ALERTS{alertname="VaultDiskFull",alertstate="firing"})
        eval_time: 20m

  - name: "absent series: a node that stops telling before the page does not page"
    interval: 1m
    input_series:
      - series: 'sealwatch_host_disk_used_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "99e9x2 stale"
      - series: 'sealwatch_host_disk_available_bytes{vault_cluster="prod",vault_node="vault-0",mountpoint="/data"}'
        values: "1e9x2 stale"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 20m }
