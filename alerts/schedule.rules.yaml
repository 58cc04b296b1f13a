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
          summary: sealwatch skipped a start of the schedule {{ $labels.schedule }}.
          description: >-
            Its last run was still open, or sealwatch could not start it in time. The alert resolves at the next start,
            or after a day.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
