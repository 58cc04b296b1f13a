# Lets a prepared standby take over, which migrates the seal.
steps:
  - id: standing
    phase: Migrate
    title: Are all standbys prepared?
    check: vault.seal-migration
    with: &target { to: "${inputs.to}" }
    expect: result.migrated || (result.settled && result.old_names == [result.leader] && !result.single)
    otherwise:
      finish: stopped
      say:
        - The seal was not seen to migrate. Do not let the leader step down yet.
        - { say: "Bring every node back, then start this runbook again: it resumes here.", offer: self }
  - id: hand_over
    when: "!steps.standing.migrated"
    steps:
      - id: key_still
        title: Is the KMS key still enabled?
        check: kms.keys
        expect: '!result.configured || (result.state == "enabled" && result.round_trip != "failed")'
        otherwise:
          finish: stopped
          say: >-
            Do not stop `${steps.standing.leader}`: without the key, a prepared standby can neither migrate nor serve. Fix
            the KMS, then start this runbook again.
          offer: self
      - id: last_word
        title: Point of no return
        say: A prepared standby takes over and migrates the seal, using the KMS. *The old configuration then stops working.*
        warning: true
      - id: step_down
        title: Step down to migrate the seal
        do: vault.step-down
        with: { node: "${steps.standing.leader}" }
  - id: ending
    title: Wait for the migration
    wait: vault.seal-migration
    with: *target
    every: 1s
    until: has_ended
    timeout: 1m
    onFailure: continue
  - id: failed
    title: Did the migration fail?
    unless: ending
    ask: >-
      Search the prepared nodes' logs for `seal migration error`, and fix its cause, usually the KMS.
      Such a node may report unsealed, but cannot become active, so this run then restarts them.
    answer: { type: bool }
    labels: { "yes": Found and fixed, "no": Stop here }
  - id: after_failure
    title: Which nodes are down?
    needs: { failed: true }
    check: vault.seal-migration
    with: *target
  - id: retries
    title: Restart the prepared nodes
    needs: after_failure
    # Those that are down or have sealed themselves come first: until they are back, the cluster needs the others.
    forEach: >-
      steps.standing.prepared_names.filter(name, name in steps.after_failure.lost_names)
      + steps.standing.prepared_names.filter(name, !(name in steps.after_failure.lost_names))
    as: node
    steps:
      - id: stalled
        title: Read its seal
        check: vault.seal-migration
        with: &at_node { to: "${inputs.to}", node: "${node}" }
      - id: again
        title: Restart `${node}`
        when: steps.stalled.stage != "new"
        remedy: { kind: restart, node: "${node}", outage: steps.stalled.single || only_stalled }
        manual:
          - { say: Keep its configuration., warning: Do not restart other nodes. }
          - { when: only_stalled, say: The cluster may be down until this node is unsealed again. }
        commands:
          - { only: kubernetes, run: "${deletePodCommand(node)}" }
          - else: ${restartCommand(node)}
        watch:
          check: vault.seal-migration
          with: *at_node
          every: 1s
          until: has_started || (only_stalled && !result.lost_names.all(name, name in result.failed_names))
      - use: migration-unseal
        when: has(steps.again) && steps.again.stage != "new" && steps.again.stage != steps.stalled.stage
        with: *at_node
        prefix: retry_
  - id: ended
    title: Has the migration finished?
    check: vault.seal-migration
    with: *target
    expect: has_ended
    otherwise:
      finish: stopped
      say:
        - The migration was not seen to end.
        - when: result.leader == ""
          say: "*There is no leader.* If none is elected within a minute, wake the cluster's owner."
        - else: "Do not stop `${result.leader}`, the active node."
        - { say: "Start this runbook again: it resumes here.", offer: self }
names:
  # A node whose migration failed still votes, but is reported as unhealthy, so each would forbid the other's restart.
  only_stalled: "!steps.stalled.settled && steps.stalled.lost_names.all(name, name in steps.stalled.failed_names)"
