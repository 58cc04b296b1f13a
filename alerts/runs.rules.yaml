# Runs that need a person. The second part of each rule keeps its alert while no replica can read the store.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-runs
    rules:
      - alert: SealwatchRunWaiting
        # A gate expires after half an hour at most, and its run is then stuck, so these phases are taken together.
        # Manual work may take hours, and does not count. A ticket, because a scheduled run waits for people by design.
        # The runbook's name moves to `runbook_id`: the label `runbook` would send the alert to sealwatch.
        expr: |
          max by (vault_cluster, runbook_id) (
            label_replace(sealwatch_runs_open{phase=~"gate|stuck|asking|held"}, "runbook_id", "$1", "runbook", "(.+)")
          )
          or
          max by (vault_cluster, runbook_id) (ALERTS{alertname="SealwatchRunWaiting", alertstate="firing"})
            unless on () sealwatch_runs_readable == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            A run of {{ $labels.runbook_id }} on {{ $labels.vault_cluster }} waits for an approval or a decision that
            has not come.
          description: >-
            The run may hold the cluster's lock, so that other runs must wait. sealwatch's web UI lists the open runs.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"

      - alert: SealwatchRunUnknown
        # A page, because the cluster may be half changed, and the run does not go on by itself. The wait is for the
        # approver who is already looking.
        expr: |
          max by (vault_cluster) (sealwatch_runs_unknown) > 0
          or
          max by (vault_cluster) (ALERTS{alertname="SealwatchRunUnknown", alertstate="firing"})
            unless on () sealwatch_runs_readable == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            sealwatch began a change on {{ $labels.vault_cluster }} and cannot tell whether it took effect.
          description: >-
            The cluster may be half changed, and the run waits for an approver. The run's page names the call and what
            is known.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
