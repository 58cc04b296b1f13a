# A complete configuration of Prometheus for the alerts of this folder. See docs/alerting.md.
# Both servers of a pair get the same file, except for the label `replica`.
#
#   promtool check config prometheus.example.yaml
global:
  # Shorter than the `for` of VaultClusterSealed (20s), so that one bad scrape cannot page anyone.
  scrape_interval: 15s
  # sealwatch responds shortly before this timeout, with the values that it has read by then.
  scrape_timeout: 10s
  # Shorter than Alertmanager's group_wait, so that a cause arrives in time to inhibit its consequences.
  evaluation_interval: 15s
  external_labels:
    # The address at which people reach sealwatch (its `externalUrl`). Every alert's link begins with it.
    sealwatch_url: https://sealwatch.example.org
    replica: prometheus-0

# Relative to this file.
rule_files: ["*.rules.yaml"]

scrape_configs:
  - job_name: sealwatch
    static_configs:
      # List every replica, and not their load balancer. The rules merge the replicas' series into one alert.
      - targets: ["sealwatch-0.example.org:9410", "sealwatch-1.example.org:9410"]

alerting:
  alert_relabel_configs:
    # With this label, the same alert from both servers of a pair would be two alerts.
    - action: labeldrop
      regex: replica
  alertmanagers:
    # List every Alertmanager, and not their load balancer. To avoid double notifications, start each one with
    #   --cluster.peer=alertmanager-0.example.org:9094 --cluster.peer=alertmanager-1.example.org:9094
    - static_configs:
        - targets: ["alertmanager-0.example.org:9093", "alertmanager-1.example.org:9093"]
