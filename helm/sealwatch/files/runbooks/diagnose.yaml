# yaml-language-server: $schema=../docs/runbook.schema.json
id: diagnose
title: Find out what is wrong with a cluster
alerts: []
meaning: >-
  sealwatch looks at the cluster once and says what is wrong, what helps, and what must not be done now. It answers every
  alert that has no runbook of its own.
impact: >-
  The sentences of the first step say it: some problems stop every request, others wait for the next restart.
verify: >-
  The run ends by itself when no critical problem is left, or none at all where there was none of these.
escalate: >-
  When what helps does not help, or when a step would need a right that you do not have, wake the owner of the cluster.
owner: the maintainers of sealwatch
reviewed: 2026-12-22
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: look
    title: Look at the cluster
    check: cluster.problems
    expect: result.count > 0
    shows: '${result.count == 0 ? "No problem is there that sealwatch knows." : result.says}'
    otherwise:
      finish: resolved
      say: >-
        sealwatch finds no problem. ${result.unknown_names.size() == 0 ? "" : "What could not be told: " + result.unknown_names.join(", ") + "."}
  - id: mend
    title: Mend it
    manual: |-
      ${steps.look.helps}
      ${steps.look.forbidden == "" ? "" : "*Not now:* " + steps.look.forbidden}
      This step ends by itself when ${steps.look.critical > 0 ? "no critical problem" : "no problem"} is left.
    watch:
      check: cluster.problems
      until: "steps.look.critical > 0 ? result.critical == 0 : result.count == 0"
      progress: '${result.count == 0 ? "No problem is left" : result.says}'
