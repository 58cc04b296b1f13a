# yaml-language-server: $schema=../docs/runbook.schema.json
id: seal-migration
aliases: [migrate seal, change seal, switch to auto-unseal]
title: Migrate the seal, from Shamir to auto-unseal or back
meaning: >-
  You change what unseals the cluster: a key service instead of key shares, or the other way round. The data stays, and
  no new shares are made. You prepare one standby after the other; the first of them that leads migrates the seal. This
  runbook does not move a cluster from one key service to another.
impact: >-
  While a node is away, the cluster can lose one node fewer. The leader changes twice, and each time requests fail for
  some seconds. A single node serves nothing while it restarts. Snapshots from before the migration still need the old
  seal.
verify: >-
  The `status` of every node shows the new seal and no migration, and each node came back from a restart with its final
  configuration. This runbook watches for both.
escalate: >-
  If a node does not come back, or the migration does not end, stop and wake the owner of the cluster. Do not take a
  second node away. Delete no data, and no key in the key service.
departs: >-
  Some guides stop all nodes, or delete the data: neither is needed. The documentation ends when the old leader has the
  new configuration. Here every node is restarted once more, so that a wrong configuration shows while the key holders
  are still there, and not at the next outage.
rollback: >-
  Until a prepared node has led, the storage is unchanged: give each prepared standby its old configuration back, one at
  a time, restart it, and unseal it as before, without `-migrate`. After that, the old configuration is no way back.
  Finish this runbook, then start it in the other direction, which needs the key service and the key holders again. If
  the key of an auto-unseal is lost, recovery keys open nothing: only a snapshot from the time of Shamir is left, with
  the shares of that time, and everything written since is lost.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
lock: exclusive
inputs:
  cluster: { type: cluster, label: vault_cluster }
  to:
    type: enum
    options: [auto-unseal, shamir]
    description: The seal that the cluster is to have.
names:
  to_shamir: inputs.to == "shamir"
  began_migrated: steps.ready.migrated
  needs_key: "!(began_migrated && to_shamir)"
  time: formatDate(steps.start.at_seconds, "YYYY-MM-DD-HHmmss")
  holders: count(steps.ready.threshold, "key holder")
  can_spare_a_node: result.settled && (result.margin >= 1 || result.single)
  another_is_lost: result.lost_names.size() > 0
  has_ended: result.migrated && result.leader != "" && result.prepared_names.size() == 0
  # In each round of `prepare`. The leader is last in the list, and is prepared only if it is the single node.
  standby: steps.next.old_names[0]
  has_standby: >-
    has(steps.next) && !steps.next.migrated && steps.next.old_names.size() > 0
    && (steps.next.single || steps.next.old_names[0] != steps.next.leader)
goal:
  - check: vault.seal-migration
    with: { to: "${inputs.to}" }
    expect: result.migrated && result.settled && result.types.size() == 1
    shows:
      yes: Every node has the seal ${result.types}.
      no:
        - when: result.settled
          say: the nodes have the seal ${result.types}.
        - else: ${result.waits_for}.
steps:
  - id: start
    title: Where does the cluster stand?
    check: vault.seal-migration
    with: &target { to: "${inputs.to}" }
    expect: result.types.filter(type, type != "shamir").size() <= 1
    shows:
      both: ${result.says}.
    otherwise:
      finish: stopped
      say: >-
        The nodes name different key services: ${result.types}. This runbook migrates only between Shamir and one key
        service. Ask the person who changed their configuration, and restart nothing.
  - id: pending
    title: Nodes that wait for key shares
    forEach: steps.start.waiting_names
    as: node
    steps:
      - id: seal_of
        title: Read its seal
        check: vault.seal-status
        with: { node: "${node}" }
        shows: "`${node}` is configured for the seal `${result.type}`."
      - id: resume
        title: Unseal it with -migrate
        remedy: { kind: unseal, node: "${node}" }
        manual:
          - A migration was begun, and *${node}* waits for it.
          - when: steps.start.leader == "" && !steps.start.migrated
            say: >-
              *No node leads, so no snapshot can be taken, and the seal is migrated as soon as such a node leads.* If
              you have no snapshot from before, first stop the node, copy its data directory, and start it again.
          - Have ${count(steps.seal_of.threshold, "key holder")} each run the command below.
          - &prompt_only "Type the share into the prompt only: never into Slack, never on the command line."
          - &false_error
            when: product == "openbao"
            say: >-
              OpenBao may answer the last share with `barrier seal type … does not match`, although it took the share.
              This run sees that and goes on.
        commands:
          - ${program} operator unseal -migrate -address=${steps.seal_of.address}
        watch:
          check: vault.seal-migration
          with: &at_node { to: "${inputs.to}", node: "${node}" }
          every: 1s
          until: result.stage in ["prepared", "new"]
          progress: &shares_entered
            - when: result.stage in ["waiting", "sealed-new"]
              say: ${result.progress} of ${count(result.threshold, "share")} entered
            - else: ${result.says}
  - id: rejoined
    title: Are they back?
    when: steps.start.waiting_names.size() > 0
    wait: vault.seal-migration
    with: *target
    every: 1s
    until: result.settled
    progress: &health
      - when: result.settled
        say: All nodes are healthy and caught up.
      - else: "Not ready: ${result.waits_for}."
    timeout: 2m
    onFailure: continue
  - id: ready
    title: Is the cluster healthy?
    check: vault.seal-migration
    with: *target
    expect: can_spare_a_node
    shows:
      both: *health
    otherwise:
      finish: stopped
      say:
        - when: result.settled
          say: "Not now: the loss of one voter would stop the cluster. Give it three voters first."
        - else: >-
            Not now: ${result.waits_for}. A migration restarts every node, so all must be healthy. The runbook diagnose
            says what helps.
        - when: "!result.settled && result.migrated"
          say: The storage has the seal that you asked for. Start a stopped node only with the configuration for it.
        - elseWhen: "!result.settled"
          say: If you stopped a node for this migration, start it. This runbook then goes on where it was.
  - id: finished
    title: Was the migration finished?
    when: began_migrated && steps.ready.old_names.size() == 0
    ask: >-
      Every node reports the seal ${steps.ready.types} already. Has each node been restarted since it got that seal,
      with no old `seal` stanza left in its configuration? If not, or if you do not know, this run restarts them one by
      one.
    answer: { type: bool }
  - id: needless
    title: There is nothing to do
    when: has(steps.finished) && steps.finished.answer
    say: Every node has the seal ${steps.ready.types}. Nothing was changed.
    finish: resolved
  - id: problems
    title: Does a problem forbid it?
    check: cluster.problems
    expect: result.forbids.restart == "" && result.forbids.step_down == "" && result.is.open_ceremony != "there"
    shows:
      yes: No known problem does.
      no: ${result.says}
    otherwise:
      finish: stopped
      say:
        - "Not now: a migration restarts every node and changes the leader."
        - when: result.is.open_ceremony == "there"
          say: Key holders are making new shares or a root token, and a restart would lose their progress.
        - ${result.forbidden}
        - ${result.helps}
  - id: key
    title: Can the key be used?
    when: needs_key
    check: kms.keys
    expect: &key_works '!result.configured || (result.state == "enabled" && result.round_trip != "failed")'
    shows:
      both: ${result.says}
    otherwise:
      finish: stopped
      say: >-
        Not now: a migration needs the key service in both directions, and sealwatch could not see that the key works.
        Repair that, then start this runbook again.
  - id: access
    title: Can the nodes use the key?
    when: needs_key
    ask:
      - Did you see the key encrypt and decrypt today, from the machine of *every* node and with that node's identity?
      - when: "!to_shamir"
        say: >-
          Is it protected against deletion? After the migration, the loss of this key is the loss of the cluster and of
          every new snapshot.
    answer: { type: bool }
  - id: present
    title: Are the key holders here?
    when: (!needs_key || (has(steps.access) && steps.access.answer)) && (to_shamir || !began_migrated)
    ask:
      - Are ${holders} of ${steps.ready.shares} here, and can they stay to the end? Each enters a share more than once.
      - when: to_shamir && !began_migrated
        say: They need their *recovery keys*.
    answer: { type: bool }
  - id: unprepared
    title: Not without the key and its holders
    when: >-
      (needs_key && !(has(steps.access) && steps.access.answer))
      || ((to_shamir || !began_migrated) && !(has(steps.present) && steps.present.answer))
    say:
      - when: needs_key && !(has(steps.access) && steps.access.answer)
        say: "Not now: a node that cannot use the key does not come back. Try the key from every node first."
      - else: "Not now: without ${holders}, a restarted node stays sealed."
      - Then start this runbook again.
    finish: stopped
  - id: before
    title: Take a snapshot with the old seal
    when: "!began_migrated"
    do: vault.snapshot-save
    with: { name: "old-seal-${time}.snap" }
  - id: unsaved
    title: Not without a snapshot
    when: "!began_migrated && !has(steps.before)"
    say: No snapshot was taken, so this run touches no node. Start it again when one can be taken.
    finish: stopped
  - id: kept
    title: What the snapshot needs
    when: "!began_migrated"
    say:
      - "`old-seal-${time}.snap` is saved and verified. *It and all older snapshots need the OLD seal*:"
      - when: to_shamir
        say: keep the key in the key service for as long as you keep one of them.
      - else: keep today's key shares for as long as you keep one of them, also after a rekey.
      - when: steps.ready.single
        say: This is the only node, so the cluster serves nothing while it restarts. Announce that now.
      - else: >-
          From now on, nothing but you may restart a node: pause what rolls out configuration. If the leader fails, a
          prepared standby may take over and migrate the seal at once. This run then goes on from there.
      - when: product == "openbao" && !steps.ready.single
        say: >-
          OpenBao 2.7 answers `bao status` and `sys/health` with an error on each prepared node, and later on the old
          leader. Probes, load balancers and alerts then take that node for down, although it still votes. Switch off a
          liveness probe that would restart it.
  - id: prepare
    title: Prepare one standby after the other
    forEach: steps.ready.old_names.filter(name, !began_migrated && (steps.ready.single || name != steps.ready.leader))
    as: turn
    steps:
      - id: next
        title: May a node be taken away?
        wait: vault.seal-migration
        with: *target
        every: 1s
        until: can_spare_a_node
        progress: &spare
          - when: can_spare_a_node
            say: All nodes are healthy and caught up.
          - elseWhen: result.settled
            say: "Take no node away: the loss of one voter would stop the cluster."
          - else: "Take no node away: ${result.waits_for}."
        timeout: 5m
      - id: configure
        title: Restart it with the new configuration
        when: has_standby
        remedy: { kind: restart, node: "${standby}", outage: steps.next.single }
        manual:
          - On *${standby}* only. Touch no other node until this run asks for it.
          - when: to_shamir
            say: >-
              1. Add `disabled = "true"` to the `seal` stanza of its configuration. Do not remove the stanza yet: the
              node needs the key service once more.
          - else: 1. Add the `seal` stanza of the key service to its configuration, the same on every node.
          - >
            2. Restart it. It comes back sealed. On Kubernetes, change the chart's values with the update strategy
            `OnDelete`, and delete this one pod.
          - >-
            If it does not answer, read the end of its log: without its key service it does not start. With the old
            configuration it starts again.
        commands:
          - ${restartCommand(standby)}
        watch:
          check: vault.seal-migration
          with: &at_standby { to: "${inputs.to}", node: "${standby}" }
          every: 1s
          until: result.stage in ["waiting", "prepared", "new", "sealed-new"] || another_is_lost
          progress:
            - when: another_is_lost
              say: "take no node away: the cluster lost ${result.lost_names}"
            - elseWhen: result.stage == "old"
              say: it still runs with the old configuration
            - elseWhen: result.stage == "sealed-old"
              say: "it started with the OLD configuration: correct the file, and restart it again"
            - elseWhen: result.stage == "away"
              say: it does not answer
            - else: it has the new configuration
      - id: migrate
        title: Unseal it with -migrate
        when: has(steps.configure) && steps.configure.stage == "waiting"
        remedy: { kind: unseal, node: "${standby}" }
        manual:
          - Have ${holders} each run the command below, against this node's own address.
          - when: to_shamir
            say: It asks for an unseal key, and takes the *recovery key*.
          - Without `-migrate` the node refuses the share, and nothing is lost.
          - *prompt_only
          - *false_error
        commands:
          - ${program} operator unseal -migrate -address=${steps.configure.address}
        watch:
          check: vault.seal-migration
          with: *at_standby
          every: 1s
          until: result.stage in ["prepared", "new"]
          progress: *shares_entered
  - id: prepared
    title: Is every node back?
    when: "!began_migrated"
    wait: vault.seal-migration
    with: *target
    every: 1s
    until: result.settled
    progress: *health
    timeout: 5m
    onFailure: continue
  - id: standing
    title: Are all standbys prepared?
    check: vault.seal-migration
    with: *target
    expect: result.migrated || (result.settled && result.old_names == [result.leader] && !result.single)
    shows:
      both: ${result.says}.
    otherwise:
      finish: stopped
      say:
        - "*The seal was not seen to migrate, and the leader must not step down yet.*"
        - when: "!result.settled"
          say: "Not ready: ${result.waits_for}."
        - "Bring every node back, then start this runbook again: it goes on here."
  - id: key_still
    title: Can the key still be used?
    when: "!steps.standing.migrated"
    check: kms.keys
    expect: *key_works
    shows:
      both: ${result.says}
    otherwise:
      finish: stopped
      say: >-
        *Leave `${steps.standing.leader}` running.* Without the key, a prepared standby that takes over can neither
        migrate nor serve. Repair the key service, then start this runbook again: it goes on here.
  - id: last_word
    title: The next step migrates the seal
    when: "!steps.standing.migrated"
    say: >-
      When `${steps.standing.leader}` steps down, a prepared standby takes over and migrates the seal. It needs the key
      service for that. *From then on, the old configuration is no way back.*
  - id: step_down
    title: Let the leader step down
    when: "!steps.standing.migrated"
    do: vault.step-down
    with: { node: "${steps.standing.leader}" }
  - id: ending
    title: Wait for the end of the migration
    wait: vault.seal-migration
    with: *target
    every: 1s
    until: has_ended
    progress: ${result.says}.
    timeout: 1m
    onFailure: continue
  - id: ended
    title: Has the migration ended?
    check: vault.seal-migration
    with: *target
    expect: has_ended
    shows:
      yes: It has, and `${result.leader}` leads.
      no: ${result.says}.
    otherwise:
      finish: stopped
      say:
        - "*The migration was not seen to end.*"
        - when: result.leader == ""
          say: "*No node leads, so the cluster serves nothing.* Wake its owner."
        - else: "`${result.leader}` leads: leave it running."
        - >-
          Search the log of each prepared node for `seal migration`. After `seal migration error`, repair the cause,
          which is mostly the key service. Such a node may still say that it is unsealed: restart it, one at a time, and
          unseal it with `-migrate`.
        - "Then start this runbook again: it goes on here."
  - id: shares
    title: What the shares are now
    when: has(steps.ended)
    say:
      - when: to_shamir
        say: >-
          The seal is Shamir. *The recovery keys are unseal keys now*: after every restart, ${holders} must enter them,
          without `-migrate`.
      - else: >-
          The seal is auto-unseal. *The key shares are recovery keys now.* Keep them: they make a root token, and
          migrate the seal again. They cannot unseal a node without the key service.
      - Each node now restarts with its final configuration, those with the old one first.
  - id: restarts
    title: Restart one node after the other
    forEach: "has(steps.ended) ? steps.ended.restart_names : []"
    as: node
    steps:
      - id: steady
        title: May a node be taken away?
        wait: vault.seal-migration
        with: *at_node
        every: 1s
        until: can_spare_a_node
        progress: *spare
        timeout: 5m
      - id: stop
        title: Give it the final configuration, and stop it
        when: has(steps.steady)
        remedy: { kind: restart, node: "${node}", outage: steps.steady.single }
        manual:
          - On *${node}* only.
          - when: to_shamir
            say: 1. Remove the whole `seal` stanza from its configuration.
          - elseWhen: steps.steady.stage == "old"
            say: 1. Add the `seal` stanza that the other nodes have to its configuration.
          - else: 1. Leave its `seal` stanza as it is.
          - >
            2. Stop it with SIGTERM. On Kubernetes, delete its pod, which comes back by itself.
          - when: steps.steady.leader == node
            say: It leads, so requests fail until a node leads again.
        commands:
          - ${stopCommand(node)}
        watch:
          check: vault.seal-migration
          with: *at_node
          every: 1s
          until: result.stage != steps.steady.stage || another_is_lost
          progress:
            - when: another_is_lost
              say: "take no node away: the cluster lost ${result.lost_names}"
            - elseWhen: result.stage == steps.steady.stage
              say: it still runs
            - else: it was stopped
      - id: start_again
        title: Start it
        when: has(steps.stop) && steps.stop.stage != steps.steady.stage
        manual:
          - Start *${node}*.
          - when: to_shamir
            say: It comes back sealed.
          - else: "Enter no share: it must unseal itself."
          - >-
            If it does not answer, read the end of its log. `cannot seal migrate` means that it still has the old
            configuration.
        commands:
          - ${startCommand(node)}
        watch:
          check: vault.seal-migration
          with: *at_node
          every: 1s
          until: result.stage in ["new", "waiting"] || (to_shamir && result.stage == "sealed-new")
          progress:
            - when: result.stage in ["old", "sealed-old"]
              say: >-
                it started with the OLD configuration. Enter no share: with `-migrate` it would migrate the seal back.
                Correct the file, and restart it again
            - elseWhen: result.stage == "away"
              say: it does not answer
            - elseWhen: result.stage == "sealed-new" && !to_shamir
              say: it is sealed, and waits for its key service
            - else: it has the new seal
      - id: unseal
        title: Unseal it
        when: has(steps.start_again) && steps.start_again.stage != "new"
        remedy: { kind: unseal, node: "${node}" }
        manual:
          - Have ${holders} each run the command below, against this node's own address.
          - when: steps.start_again.stage == "waiting"
            say: This node was stopped before it heard of the migration, so it needs `-migrate` once.
          - *prompt_only
        commands:
          - when: steps.start_again.stage == "waiting"
            run: ${program} operator unseal -migrate -address=${steps.start_again.address}
          - else: ${program} operator unseal -address=${steps.start_again.address}
        watch:
          check: vault.seal-migration
          with: *at_node
          every: 1s
          until: result.stage in ["prepared", "new"]
          progress: *shares_entered
      - id: back
        title: Did the restart prove it?
        check: vault.seal-migration
        with: *at_node
        expect: has(steps.start_again) && steps.start_again.stage != "waiting" && result.stage == "new"
        shows:
          yes: "`${node}` came back with the new seal."
          no: ${result.says}.
        otherwise:
          finish: stopped
          say:
            - "*The seal is migrated, but `${node}` was not seen to come back from a restart with it alone.*"
            - when: "!result.settled"
              say: "Not ready: ${result.waits_for}."
            - "Bring every node back with the final configuration, then start this runbook again: it goes on here."
  - id: whole
    title: Is every node back?
    wait: vault.seal-migration
    with: *target
    every: 1s
    until: result.settled
    progress: *health
    timeout: 5m
    onFailure: continue
  - id: proof
    title: Does every node have the new seal?
    check: vault.seal-migration
    with: *target
    expect: has(steps.ended) && result.settled && result.types.size() == 1 && result.new_names == result.restart_names
    shows:
      both: ${result.says}.
    otherwise:
      finish: stopped
      say:
        - Not every node is proven to have the new seal, and *no snapshot with the new seal was taken*.
        - when: "!result.settled"
          say: "Not ready: ${result.waits_for}."
        - "Bring every node back, then start this runbook again: it goes on here."
  - id: after
    title: Take a snapshot with the new seal
    do: vault.snapshot-save
    with: { name: "new-seal-${time}.snap" }
  - id: done
    title: What comes next
    say:
      - Every node has the seal ${steps.proof.types}, and came back from a restart with it.
      - when: has(steps.after)
        say: "`new-seal-${time}.snap` has the new seal."
      - else: "*No snapshot with the new seal was taken: take one now.*"
      - when: to_shamir
        say: >-
          *Do not delete the key in the key service* while you keep a snapshot from before: it needs that key. sealwatch
          cannot read the nodes' files, so check that none has a `seal` stanza left. In sealwatch's own configuration,
          remove `restoreDrill.sealFile` if it is set.
      - else: >-
          Snapshots from before still need the key shares of their time. In sealwatch's own configuration, add the key
          to `kmsKeys`, and give a `restoreDrill` its `sealFile`.
onCancel:
  steps:
    - id: left
      title: Where does the cluster stand?
      check: vault.seal-migration
      with: *target
      shows: ${result.says}.
    - id: undo
      title: What was left
      say:
        - when: "!has(steps.left)"
          say: sealwatch could not read the seals. Ask every node for its `status` before you restart one.
        - elseWhen: steps.left.migrated
          say: >-
            *The storage has the new seal.* Start no node with the old configuration. Start this runbook again to
            finish.
        - elseWhen: steps.left.waiting_names.size() + steps.left.prepared_names.size() > 0
          say: >-
            *The migration is half done, and must not stay so*: a prepared node that takes over migrates the seal. Start
            this runbook again to finish. To go back instead, give
            ${steps.left.waiting_names + steps.left.prepared_names} the old configuration, one at a time, restart, and
            unseal as before, without `-migrate`.
        - else: No node is known to run with the new configuration. If you changed a file, change it back.
