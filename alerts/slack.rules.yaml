# Slack does not show what it should. These alerts have no runbook, which sends them to your own receiver.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-slack
    rules:
      - alert: SealwatchSlackDisconnected
        # `max`: one replica that is connected serves all; SealwatchPartDown reports the others. Slack renews its
        # connections every few hours, which takes seconds.
        expr: |
          max(sealwatch_slack_connected) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            sealwatch has no connection to Slack: its buttons and commands do nothing there.
          description: >-
            Gates cannot be approved in Slack, but the terminal and the web UI work. `sealwatch slack check` says why.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"

      - alert: SealwatchSlackBehind
        # The connection is good while a channel is archived, so no other alert says it. Without a connection,
        # SealwatchSlackDisconnected does. `min`: only the replica that sends knows how long a repeated alert has
        # waited.
        expr: |
          time() - min(sealwatch_slack_outbox_oldest_timestamp_seconds) > 60
            unless on () max(sealwatch_slack_connected) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: sealwatch cannot bring its messages in Slack up to date.
          description: >-
            Alerts get no card, and approvers are not asked. `sealwatch slack check` names a channel or a token that
            Slack refuses.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
