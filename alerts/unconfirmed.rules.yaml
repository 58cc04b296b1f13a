# The ticket that follows a page that sealwatch can neither confirm nor resolve. See seal.rules.yaml for what all files here have
# in common.
groups:
  - name: sealwatch-unconfirmed
    rules:
      - alert: VaultProblemUnconfirmed
        # No page fires for more than an hour on stale data, and its end must not read as "repaired". So this
        # ticket begins a few minutes before, and stays until a replica can evaluate the problem again.
        # Keep `for` a little shorter than the range: the problem must have been seen just before it became unknown.
        expr: |
          max by (vault_cluster, problem) (sealwatch_problem_judged) == 0
            and on (vault_cluster, problem) (
              max_over_time(sealwatch_problem{severity="critical"}[61m])
                or ALERTS{alertname="VaultProblemUnconfirmed", alertstate="firing"}
            )
        for: 55m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: >-
            sealwatch can no longer tell whether the critical problem {{ $labels.problem }} of
            {{ $labels.vault_cluster }} is over.
          description: >-
            Its alert has resolved, but it may not be fixed. `sealwatch doctor` says what sealwatch cannot read.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=VaultProblemUnconfirmed"
