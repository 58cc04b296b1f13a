# sealwatch itself does not answer Prometheus, so no other alert of this folder can fire.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-down
    rules:
      - alert: SealwatchDown
        # The job may have any name and scrape /metrics or /probe: a target counts as sealwatch if it has reported on a
        # cluster. The alert fires for each cluster on which no replica reports any more, if the target that did is
        # down, or if its job has no target that is up, as when discovery drops a pod. A cluster that was taken out of a
        # running sealwatch is neither. The lines with ALERTS keep the alert longer than the ranges remember, while a
        # target of its job is down or no sealwatch answers at all.
        # The last part is for a Prometheus that has no memory of sealwatch. The wait covers a restart of either.
        expr: |
          max by (vault_cluster, job) (
            last_over_time(sealwatch_cluster_expected_nodes[1h]) and on (job, instance) up == 0
            or last_over_time(sealwatch_cluster_expected_nodes[1d]) unless on (job) up == 1
            or ALERTS{alertname="SealwatchDown", alertstate="firing", vault_cluster!=""} and on (job) up == 0
            or ALERTS{alertname="SealwatchDown", alertstate="firing", vault_cluster!=""}
              unless on () sealwatch_collector_success
          ) unless on (vault_cluster) sealwatch_cluster_expected_nodes
          or
          absent(sealwatch_collector_success) unless on () (
            sealwatch_cluster_expected_nodes
            or sealwatch_build_info
            or ALERTS{alertname="SealwatchDown", vault_cluster!=""}
          )
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            Prometheus gets nothing from sealwatch about {{ or $labels.vault_cluster "any cluster" }}.
          description: >-
            An outage of Vault would raise no alert now, and alerts that have just resolved may still be true.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
