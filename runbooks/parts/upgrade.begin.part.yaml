# Finds out what already changes the nodes: a rollback, or a rollout of Kubernetes.
steps:
  - id: opposite
    title: Is a rollback open?
    when: "!dry_run"
    check: run.latest
    with: { runbook: rollback-upgrade, state: open }
    expect: "!result.found"
    otherwise:
      finish: stopped
      say: >-
        ${result.started_by} has started a rollback that is still open, and would undo the upgrade.
        Finish that run first: `sealwatch follow ${result.run_id}`. Then start this runbook again.
      offer: self
  - { id: access, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - { id: rollout_before, title: "Has a rollout begun?", when: steps.access.reads, check: kubernetes.stateful-set }
