# Plans the order, and sets the new version where Kubernetes or an operator starts the pods.
steps:
  - id: planning
    # The rollout is watched even after a fault, which may be the first pod that the operator replaces.
    stop: { when: needs_recovery, ends: block }
    steps:
      - id: plan
        title: Plan the order
        check: vault.upgrade-order
        with: { target: "${inputs.version}" }
        shows: "Still to upgrade, the active node last: ${result.remaining_names}."
      - id: kept
        title: What a rollback needs
        when: steps.pass.round == 1 && (!has_snapshot || steps.plan.leader_done)
        say:
          - when: steps.plan.leader_done
            say: >-
              `${steps.plan.leader}` is already active with ${inputs.version}, and the old version may not read what it
              wrote. A rollback needs a backup from before that.
          - elseWhen: "!on_raft"
            say: A rollback needs a backup of ${nodes.storage}, restored while all nodes are down.
          - else: "*This run took no backup.* Without an earlier one, you cannot roll back once ${inputs.version} has been active."
            warning: true
      - id: image
        phase: Upgrade
        title: Set the StatefulSet's image to ${inputs.version}
        when: '!is_owned && has(steps.set) && steps.set.version != inputs.version && steps.pass.image == ""'
        manual:
          - >-
            *Set `OnDelete` in the same change.* Helm, Argo CD and Flux overwrite a pause, and `RollingUpdate` replaces pods
            at once. Do not delete a pod yet.
          - when: steps.set.version == ""
            say: The tag of `${steps.set.image}` names no version. Skip this step if that is the new image.
        commands:
          - >-
            helm upgrade RELEASE CHART -n ${k8s.namespace} --version CHART_VERSION --reuse-values --set
            server.updateStrategyType=OnDelete --set server.image.tag=${image_tag}
        watch:
          check: kubernetes.stateful-set
          every: 2s
          until: result.version == inputs.version || (result.version == "" && result.image != steps.set.image)
      - use: kms-guard
        prefix: owner_
        when: starts_rollout
        with: { unfinished: "Fix that, and start this runbook again." }
      - id: owner_version
        title: Have the operator install ${inputs.version}
        when: starts_rollout
        manual:
          - "*This starts the rollout.* Once ${inputs.version} is active, a rollback loses every write since the backup."
          - Set the version in `${k8s.owner}`, or at its source if Argo CD or Flux deploys it.
        textFirst: true
        commands: ["${ownerVersionCommand(inputs.version)}"]
        help: >-
          If nothing changes, check that the operator runs, and read the owner's status. A blue/green upgrade makes
          another StatefulSet, which sealwatch does not follow.
        watch:
          check: kubernetes.stateful-set
          every: 1s
          until: result.version == inputs.version || (result.version == "" && result.image != k8s.image)
  # The first pod may go before the task above has seen the image.
  - { id: owned_set, title: "Has the rollout begun?", when: is_owned, check: kubernetes.stateful-set }
  - use: operator-rollout
    when: has(steps.owned_set) && steps.owned_set.version in [inputs.version, ""]
    with: { version: "${inputs.version}", nodes: "${nodes.expected}", stable: "${inputs.stable}" }
names:
  image_tag: 'inputs.version.contains("+") ? "TAG" : inputs.version'
  starts_rollout: is_owned && steps.?set.?version.orValue("") != inputs.version && steps.?pass.?image.orValue("") == ""
