# A part of sealwatch's configuration, or a runbook, is invalid. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-misconfigured
    rules:
      - alert: SealwatchMisconfigured
        # A cluster that is left out has no series, so no other rule can fire for it. This says so.
        # It has no label `runbook`: what is wrong is a file of sealwatch's own, and the runbook that is broken may be the one that is needed.
        # A refused reload names no part, except in `access`; the next start would leave the wrong part out.
        # A token that is denied everything is left to SealwatchCollectorFailing, and not reported for each prefix of secrets.
        expr: |
          max by (part) (sealwatch_misconfigured) == 1
          or
          label_replace(
            min(sealwatch_config_last_reload_successful unless on (job, instance) sealwatch_misconfigured) == 0,
            "part", "its configuration", "", ""
          )
          or
          label_replace(min(sealwatch_web_config_last_reload_successful) == 0, "part", "its web configuration", "", "")
          or
          max by (prefix, part) (
            label_join(sealwatch_prefix_misconfigured, "part", " of ", "prefix", "vault_cluster")
              unless on (vault_cluster) ALERTS{alertname="SealwatchCollectorFailing", collector=""}
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: sealwatch cannot use {{ $labels.part }} as it is written.
          description: It does without that part, or uses its last valid version. `sealwatch doctor` names the mistake.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/"
