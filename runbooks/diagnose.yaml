# yaml-language-server: $schema=../docs/runbook.schema.json
id: diagnose
aliases: [triage, troubleshoot, what is wrong, broken, errors, not working, health check]
title: Find out what is wrong with a cluster
alerts: []
meaning: >-
  sealwatch looks at the cluster once and says what is wrong, what helps, and what must not be done now. It answers
  every alert that has no runbook of its own. Some of those watch what this look does not judge, such as a
  trend or the size of a backup. Such an alert is right even if no problem is found: do what its description says
  after "Next:".
impact: >-
  The alert and the sentences of the first step say it: some problems stop every request, others wait for the next
  restart.
verify: >-
  The run ends by itself when the alert's problem and all critical ones are gone. Without either, it waits until all
  problems are gone. For an alert that this look does not judge, it waits until you confirm that the alert has ended.
  It does not end as resolved while the alert's problem is present or cannot be checked.
byHand:
  - "Read the alert's description: it names the first step."
  - Run `sealwatch status <cluster>`, and begin with the first problem.
  - "Ask each node yourself: `vault status -address=NODE_ADDRESS`"
escalate: >-
  If the advice does not help, or needs a right that you do not have, wake the owner of the cluster.
owner: the maintainers of sealwatch
reviewed: 2026-12-28
inputs:
  cluster: { type: cluster, label: vault_cluster }
  alert: { type: string, label: alertname, default: "", description: "The name of the alert that fires, if one does" }
names:
  found: steps.look
  unconfirmed: steps.look.alert_beyond || steps.look.alert_is == "unknown"
goal:
  - check: cluster.problems
    with: { alert: "${inputs.alert}" }
    expect: >-
      result.critical == 0 && result.alert_is in ["", "not-there"] && (result.count == 0 || found.critical > 0 ||
      found.alert_is == "there" || unconfirmed) && (unconfirmed || !found.worst_names.exists(name, name in
      result.unknown_names))
    shows:
      yes: sealwatch finds no critical problem.
      no:
        - when: result.count > 0
          say: ${result.says}
        - else: sealwatch cannot check ${result.unknown_names}.
steps:
  - id: look
    title: Look at the cluster
    check: cluster.problems
    with: { alert: "${inputs.alert}" }
    expect: result.count > 0 || result.alert_beyond || result.alert_is == "unknown"
    shows:
      yes:
        - when: result.alert_beyond
          say: |
            This look does not judge the alert `${inputs.alert}`, and does not refute it.
        - elseWhen: result.alert_is == "unknown"
          say: |
            sealwatch cannot check the problem behind `${inputs.alert}`.
        - when: result.count > 0
          say: ${result.says}
        - elseWhen: result.unknown_names.size() > 0
          say: "It finds nothing else, but could not check: ${result.unknown_names}."
        - else: It finds nothing else.
      no: No problem is known.
    otherwise:
      finish: resolved
      say:
        - sealwatch finds no problem.
        - when: result.unknown_names.size() > 0
          say: "It could not check: ${result.unknown_names}."
  # A warning may last for days, so only a critical problem goes before the alert that called the person.
  - id: mend
    title: Mend it
    when: found.critical > 0 || (found.count > 0 && !unconfirmed)
    manual:
      - |
        ${found.helps}
      - when: found.forbidden != ""
        say: |
          *Not now:* ${found.forbidden}
      - when: found.alert_is == "there"
        say: This step ends by itself when the alert's problem and all critical ones are gone.
      - elseWhen: found.critical > 0
        say: This step ends by itself when no critical problem is left.
      - else: This step ends by itself when no problem is left.
      - when: unconfirmed
        say: The alert `${inputs.alert}` comes next.
    watch:
      check: cluster.problems
      with: { alert: "${inputs.alert}" }
      # A problem that can no longer be checked is not gone.
      until: >-
        result.critical == 0
        && (found.alert_is == "there" ? result.alert_is == "not-there" : result.count == 0 || found.critical > 0)
        && !found.worst_names.exists(name, name in result.unknown_names)
      progress:
        - when: result.count > 0
          say: ${result.says}
        - elseWhen: found.worst_names.exists(name, name in result.unknown_names)
          say: "It cannot see whether the problem is gone. It could not check: ${result.unknown_names}."
        - else: No problem is left.
  - id: follow
    title: Do what the alert says
    when: unconfirmed
    manual:
      - |
        Do what the description of `${inputs.alert}` says after "Next:". It is on the alert's card and in Alertmanager.
      - when: found.count > 0 && found.critical == 0
        say: |
          *Against what the look found:* ${found.helps}
      - when: found.forbidden != "" && found.critical == 0
        say: |
          *Not now:* ${found.forbidden}
      - This step does not end by itself. Confirm it when the alert has ended.
  - id: gone
    title: Is the alert's problem gone?
    when: found.alert_is != ""
    check: cluster.problems
    with: { alert: "${inputs.alert}" }
    expect: result.alert_is == "not-there"
    shows:
      yes: Yes.
      no: Not confirmed.
    otherwise:
      finish: stopped
      say:
        - when: result.alert_is == "there"
          say: The problem behind `${inputs.alert}` is still there.
        - else: sealwatch cannot check the problem behind `${inputs.alert}`. `sealwatch status` says why.
