# A complete configuration of Prometheus for the alerts of this folder; docs/alerting.md explains it.
# Both servers of a pair get the same file, except for the label `replica`.
#
#   promtool check config prometheus.example.yaml
global:
  # Shorter than the `for` of VaultClusterSealed (20s), so that a single scrape pages no one.
  scrape_interval: 15s
  # sealwatch answers shortly before this, with what it has found by then.
  scrape_timeout: 10s
  # Shorter than Alertmanager's group_wait, so that a cause arrives in time to inhibit what began with it.
  evaluation_interval: 15s
  external_labels:
    # Where people reach sealwatch (its `externalUrl`): the base of every alert's link.
    sealwatch_url: https://sealwatch.example.org
    replica: prometheus-0

# Relative to this file.
rule_files: ["*.rules.yaml"]

scrape_configs:
  - job_name: sealwatch
    static_configs:
      # Every replica, not a load balancer before them. The rules make one alert of what several report.
      - targets: ["sealwatch-0.example.org:9410", "sealwatch-1.example.org:9410"]

alerting:
  alert_relabel_configs:
    # With this label, the same alert from both servers of a pair would be two alerts.
    - action: labeldrop
      regex: replica
  alertmanagers:
    # Every Alertmanager, not a load balancer before them. They agree on which one notifies; start each with
    #   --cluster.peer=alertmanager-0.example.org:9094 --cluster.peer=alertmanager-1.example.org:9094
    - static_configs:
        - targets: ["alertmanager-0.example.org:9093", "alertmanager-1.example.org:9093"]
