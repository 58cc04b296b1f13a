# Checks every node and mount, and gives the StatefulSet its update strategy back.
steps:
  - id: verification
    stop: { when: needs_recovery }
    steps:
      - id: proof
        title: Check every node's version and health
        check: vault.upgrade-order
        with: { target: "${inputs.version}" }
      - id: rollout
        title: Is the rolling update paused?
        when: is_proven && k8s.acts && !is_owned
        check: kubernetes.stateful-set
      - id: resume
        title: Restore the strategy `RollingUpdate`
        when: has(steps.rollout) && steps.rollout.paused
        do: kubernetes.resume-rollout
        meanwhile: If the chart's values now say `OnDelete`, reject this and skip the step.
      - id: mounts
        title: Did every mount load?
        when: is_proven
        check: vault.mounts
        expect: result.failed.size() == 0
        otherwise:
          finish: stopped
          say: >-
            ${result.failed} did not load on ${inputs.version}, so requests there fail. Install and register the plugin on
            every node; the active node's log names it. Do not disable the mount: that deletes its data.
