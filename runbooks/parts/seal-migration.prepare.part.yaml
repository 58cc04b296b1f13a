# Takes a snapshot, and restarts each standby with the new configuration.
steps:
  - id: before
    title: Take a snapshot with the old seal
    summary: Take a snapshot with the old seal.
    when: "!saves_by_hand"
    do: vault.snapshot-save
    with: { name: "old-seal-${time}.snap" }
  - { use: manual-snapshot, when: saves_by_hand, with: { name: "old-seal-${time}.snap" } }
  - id: unsaved
    title: No snapshot
    unless: [before, saved_by_hand]
    say: No snapshot was taken, so this run touches no node. Start it again when one can be taken.
    finish: stopped
  - id: kept
    title: Before the first restart
    say:
      - { when: steps.ready.single, say: "Announce an outage: this is the only node." }
      - else: "Pause whatever restarts nodes: if the leader fails, a prepared standby migrates the seal at once."
      - when: has(steps.replication) && steps.replication.peers != ""
        say: Only this cluster's seal changes, not that of ${steps.replication.peers}. Check replication afterwards.
      - when: product == "openbao" && !steps.ready.single
        say: >-
          Disable liveness probes: OpenBao 2.7 fails `bao status` and `sys/health` on prepared nodes, and later on the
          old leader. Load balancers and alerts see them down, but they still vote.
  - id: prepare
    title: Prepare the standbys
    summary: "One standby at a time: change its `seal` stanza, restart it, and unseal it with `-migrate`."
    byHand: ['${migrateCommand("")}']
    forEach: steps.ready.old_names.filter(name, steps.ready.single || name != steps.ready.leader)
    as: turn
    steps:
      - id: next
        title: Wait until the cluster can spare a node
        wait: vault.seal-migration
        with: &target { to: "${inputs.to}" }
        every: 1s
        until: can_spare_a_node
        timeout: 5m
      - id: one_standby
        when: has(steps.next) && !steps.next.migrated && has_standby
        steps:
          - id: configure
            title: Restart with the new configuration
            remedy: { kind: restart, node: "${standby}", outage: steps.next.single }
            manual:
              - only: kubernetes
                say: "Make sure that the update strategy is `OnDelete` before you change the chart's values."
              - when: to_shamir
                say: First add `disabled = "true"` to the `seal` stanza of `${standby}`.
                warning: Do not remove the stanza yet.
              - else: First add the KMS `seal` stanza to the configuration of `${standby}`; all nodes get the same one.
              - Then restart this node only. It comes back sealed.
            textFirst: true
            commands:
              - { only: kubernetes, run: "${deletePodCommand(standby)}" }
              - else: ${restartCommand(standby)}
            help: "It does not start: read the end of its log. It needs its KMS to start. The old configuration still works."
            watch:
              check: vault.seal-migration
              with: { to: "${inputs.to}", node: "${standby}" }
              every: 1s
              until: result.stage in ["waiting", "prepared", "new", "sealed-new"] || another_is_lost
              progress:
                - when: another_is_lost
                  say: "Do not stop any node: the cluster lost ${result.lost_names}."
                - elseWhen: result.stage == "sealed-old"
                  say: It started with the old configuration. Correct the file, and repeat this step.
                - { elseWhen: result.stage == "away", say: It does not answer. }
                - else: ${result.says}
      - use: migration-unseal
        when: has(steps.configure) && steps.configure.stage == "waiting"
        with: { to: "${inputs.to}", node: "${standby}", irreversible: "${final_if_single}" }
        ids: { unseal: migrate }
        prefix: standby_
  - id: prepared
    title: Wait until every node is back
    wait: vault.seal-migration
    with: *target
    every: 1s
    until: result.settled
    timeout: 5m
    onFailure: continue
names:
  # In each round of `prepare`. The leader is last in the list, and is prepared only if it is the single node.
  standby: steps.next.old_names[0]
  has_standby: steps.next.old_names.size() > 0 && (steps.next.single || standby != steps.next.leader)
  final_if_single: 'steps.next.single ? "The last share migrates the seal, and the old configuration stops working." : ""'
