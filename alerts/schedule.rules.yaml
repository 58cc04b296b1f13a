# A schedule of sealwatch did not start its run. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-schedule
    rules:
      - alert: SealwatchScheduleSkipped
        # It reads a time, not the counter: while sealwatch is down the counter has no samples, so its increase would not show a missed start.
        expr: |
          max by (schedule) (sealwatch_schedule_last_skip_timestamp_seconds) > time() - 86400
          unless
          max by (schedule) (sealwatch_schedule_last_start_timestamp_seconds) >= max by (schedule) (sealwatch_schedule_last_skip_timestamp_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "sealwatch skipped a start of schedule {{ $labels.schedule }}"
          description: >-
            Schedule {{ $labels.schedule }} did not start a run that was due: its last run is still open, or sealwatch was down or could not start it in time. This resolves at its next start, or after a day.
            Next: the web UI lists the open runs; finish or abort that of the schedule. If there is none, sealwatch's log says which start was missed. Start the runbook by hand if it is still needed.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
