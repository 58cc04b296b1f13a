# A part of sealwatch itself does not work. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-part
    rules:
      - alert: SealwatchPartDown
        # Metrics go on without it, so nothing else would say that alerts find no card, or that no run can be started.
        # A part that waits for another one is left out: that other one is the cause. No runbook repairs sealwatch's own disk or token.
        # When no replica is connected to Slack, SealwatchSlackDisconnected says so.
        expr: |
          max by (part) (sealwatch_part_state{state=~"starting|failed"}) == 1
            unless on (part) label_replace(max(sealwatch_slack_connected) == 0, "part", "slack", "", "")
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: sealwatch works without its part {{ $labels.part }}.
          description: Metrics are still served, but cards or runs may not work. sealwatch's page /-/ready says why.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
