# A runbook has not been practised as often as its `drillEvery` asks.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-drill
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: drillIntervals }
        expr: |
          max(sealwatch_threshold{name="drillIntervals"})
          or max(last_over_time(sealwatch_threshold{name="drillIntervals"}[1h]))
          or 1 * group(last_over_time(sealwatch_runbook_drill_interval_seconds[15m]))

      - alert: SealwatchDrillOverdue
        # The first drill of a runbook starts its clock. One that was never practised has the time 0 and does not alert,
        # or a new installation would begin with an alert for each. `last_over_time` keeps the alert through a restart.
        # The runbook's name moves to `runbook_id`: the label `runbook` would send the alert to sealwatch.
        expr: |
          max by (runbook_id) (
            label_replace(
              time() - (max by (runbook) (last_over_time(sealwatch_runbook_last_drill_timestamp_seconds[15m])) != 0)
                > max by (runbook) (last_over_time(sealwatch_runbook_drill_interval_seconds[15m]))
                  * scalar(cluster:sealwatch_threshold:last{name="drillIntervals"})
              , "runbook_id", "$1", "runbook", "(.+)"
            )
          )
        for: 1h
        labels:
          severity: info
        annotations:
          summary: >-
            The runbook {{ $labels.runbook_id }} is due for a drill.
          description: Its last drill was {{ $value | humanizeDuration }} ago.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
