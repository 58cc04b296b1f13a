# yaml-language-server: $schema=../docs/runbook.schema.json
id: diagnose
aliases: [triage, troubleshoot, what is wrong, broken, errors, not working, health check]
title: Find out what is wrong with a cluster
meaning: >-
  sealwatch checks the cluster, and says what is wrong, what fixes it and what to avoid. This runbook answers every
  alert that has none of its own. An alert on a trend or a backup's size can be right although no problem is found.
impact: It depends on the problem. Some fail every request, and others show only at the next restart.
verify: >-
  The alert's problem and all critical ones are gone; without either, all problems are. A problem that cannot be checked
  does not count as gone. For an alert that sealwatch does not check, you confirm that it has resolved.
byHand:
  - say: Read the alert's summary and description.
  - say: Run `sealwatch status <cluster>`, and begin with the first problem.
  - say: "Ask each node yourself: `vault status -address=NODE_ADDRESS`"
escalate: If the advice does not help, or needs a permission that you lack, page the owner of the cluster.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  alert: { type: string, label: alertname, default: "", description: "The name of the alert that fires, if one does" }
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Read which problems the cluster has.
    byHand: ["sealwatch status ${inputs.cluster}"]
    check: cluster.problems
    with: &alert { alert: "${inputs.alert}" }
    fold: true
  - id: nothing
    title: No problem found
    when: found.count == 0 && !unconfirmed
    say:
      - sealwatch finds no problem.
      - { when: found.in_charge != "", say: "${found.in_charge}" }
      - when: found.unknown_names.size() > 0
        say: "${count(found.unknown_names, 'check')} could not run: see `sealwatch status`."
    finish: resolved
  # A warning may last for days, so only a critical problem goes before the alert that paged.
  - id: mend
    phase: Fix
    title: Fix ${inputs.cluster}
    summary: "If sealwatch finds a problem: follow its advice, the most urgent problem first."
    when: found.critical > 0 || (found.count > 0 && !unconfirmed)
    manual:
      - Follow the current advice. It changes with the cluster.
      - { when: found.in_charge != "", say: "${found.in_charge}" }
      - elseWhen: found.is.sealed_node == "there"
        say: For a sealed node, start the runbook sealed-node.
        offer: sealed-node
      - when: unconfirmed
        say: The alert `${inputs.alert}` comes next.
    watch:
      check: cluster.problems
      with: *alert
      until: result.critical == 0 && !lost_sight && first_problem_gone
      # The advice may be to restart or unseal, so it must come from the latest diagnosis.
      progress:
        - when: result.count > 0
          say: |
            ${result.says}
            ${result.next}
        - elseWhen: lost_sight
          say: sealwatch can no longer check the problem. `sealwatch status` says why.
        - else: No problem is left.
        - when: result.forbidden != ""
          warning: "*Do not do this now:* ${result.forbidden}"
  - id: follow
    title: Fix what the alert reports
    summary: "If sealwatch cannot check the alert: fix what the alert reports."
    when: unconfirmed
    manual:
      - >
        Fix what `${inputs.alert}` reports. Its description is on its card and in Alertmanager. sealwatch
        cannot confirm or rule out this alert.
      - when: found.count > 0 && found.critical == 0
        say: |
          Also found, with advice in `sealwatch status`: ${found.says}
      - when: found.forbidden != "" && found.critical == 0
        warning: "*Do not do this now:* ${found.forbidden}"
    labels: { done: The alert has resolved }
  - id: gone
    phase: Verify
    title: Is the alert's problem gone?
    summary: Verify that the alert's problem is gone.
    when: found.alert_is != ""
    check: cluster.problems
    with: *alert
    expect: result.alert_is == "not-there"
    otherwise:
      finish: stopped
      say:
        - when: result.alert_is == "there"
          say: The problem behind `${inputs.alert}` is still there.
        - else: sealwatch cannot check the problem behind `${inputs.alert}`. `sealwatch status` says why.
goal:
  - check: cluster.problems
    with: *alert
    expect: result.critical == 0 && result.alert_is in ["", "not-there"] && (unconfirmed || seen_fixed)
    shows:
      yes: sealwatch finds no critical problem.
      no:
        - when: result.count > 0
          say: ${result.says}
        - else: sealwatch cannot check ${count(result.unknown_names, "problem")}. `sealwatch status` says why.
    unverified:
      - when: unconfirmed && result.alert_is == "" && !has(steps.follow)
        say: the task was skipped, and sealwatch cannot check `${inputs.alert}`.
names:
  found: steps.look
  unconfirmed: found.alert_beyond || found.alert_is == "unknown"
  # A problem that can no longer be checked is not gone.
  lost_sight: found.worst_names.exists(name, name in result.unknown_names)
  warnings_settled: result.count == 0 || found.critical > 0 # after a critical problem, warnings may stay
  seen_fixed: '!lost_sight && (warnings_settled || found.alert_is == "there")'
  first_problem_gone: 'found.alert_is == "there" ? result.alert_is == "not-there" : warnings_settled'
