# yaml-language-server: $schema=../docs/runbook.schema.json
id: upgrade
aliases: [update, rolling upgrade, version upgrade, new version, bump version, patch]
title: Upgrade
meaning: >-
  You install a newer version while the cluster serves: one standby after the other, the leader last. Clients notice
  only the change of leader, which takes seconds.
impact: >-
  While a node is away, the cluster can lose one node fewer. When you shut the leader down, requests fail until another
  node leads. Once a node has led with the new version, the only way back is the snapshot that this runbook takes.
verify: >-
  Every node reports the new version, is unsealed and is a healthy voter, and a node with the new version leads. This
  runbook checks each node before it goes on to the next.
byHand:
  - Read the upgrade notes. Back up the storage, and check that every node is healthy.
  - "One standby at a time: install, restart, unseal, and wait until it is healthy."
  - Do the active node last, with SIGTERM. From then on, only the backup leads back.
escalate: >-
  If an upgraded node does not come back, or autopilot does not call it healthy, stop and wake the owner of the cluster.
  Do not take a second node away. While an old node leads, you can replace an upgraded standby without any loss (runbook
  rollback-upgrade).
departs: >-
  The usual advice is to make the leader step down, and then upgrade it. But a node with the old version may win that
  election. If a newer node has led before, that is a failover from newer to older, which the documentation forbids.
  Here you shut the leader down (SIGTERM), last of all, so that only upgraded nodes can win. The usual advice also looks
  at `version` alone. Here a node must be unsealed, healthy, caught up and steady before you touch the next one.
rollback: >-
  There is no downgrade. While the leader is still old, you can replace each upgraded standby with an empty node of the
  old version. After that, the only way back is the snapshot, and everything written since is lost. The runbook
  rollback-upgrade does both.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
lock: exclusive
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  version:
    type: string
    pattern: '\d{1,4}\.\d{1,4}\.\d{1,4}(-[0-9A-Za-z.]{1,20})?(\+[0-9A-Za-z.]{1,30})?'
    description: The version to install, like 2.7.2 or 1.21.2+ent.
  snapshot:
    type: string
    pattern: '[A-Za-z0-9][A-Za-z0-9_.-]{0,90}\.snap'
    description: A new file name for the snapshot that is taken first, like before-2.7.2.snap.
  stable:
    type: duration
    default: 30s
    min: 1s
    max: 3m
    description: How long a node must stay healthy before you touch the next one.
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  # Not `product`, which may be unknown after a slow first answer: the audit check must not be left out then.
  on_vault: product == "vault"
  on_raft: nodes.storage in ["raft", ""]
  on_kubernetes: steps.kubernetes.configured
  reads: steps.kubernetes.reads
  acts: steps.kubernetes.acts
  space: steps.kubernetes.namespace
  stateful_set: steps.kubernetes.stateful_set
  # In each round of `rolling`:
  node: steps.order.next
  node_is_leader: steps.order.next_is_leader
  pod_name: steps.?pod.?name.orValue(node)
  evicted: has(steps.restart)
  node_is_upgraded: node in result.done_names
  another_is_lost: result.lost_names.size() > 0
goal:
  - check: vault.versions
    with: { target: "${inputs.version}" }
    expect: result.target_names.size() >= nodes.expected
    shows:
      yes: Every node runs ${inputs.version}.
      no: only ${result.target_names.size()} of ${nodes.expected} nodes report ${inputs.version}.
  - check: vault.cluster-nodes
    expect: result.unsealed == result.expected
    shows:
      yes: Every node is unsealed.
      no:
        - when: result.sealed > 0
          say: "still sealed: ${result.sealed_nodes}."
        - else: only ${result.unsealed} of ${result.expected} nodes are unsealed.
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: ${inputs.cluster} has no leader.
  - check: vault.mounts
    when: "!has(steps.mounts)"
    expect: result.failed.size() == 0
    shows: { yes: "${result.summary}", no: "${result.summary}" }
steps:
  - id: look
    phase: Prepare
    title: Take a first look
    include: first-look
  - id: situation
    title: A node is missing
    when: nodes.unsealed < nodes.expected
    say:
      - Only ${nodes.unsealed} of ${count(nodes.expected, "node")} unsealed, ${nodes.quorum} needed.
      - An upgrade takes one more away.
      - when: nodes.sealed > 0
        say: "Sealed: ${nodes.sealed_nodes} (runbook sealed-node)."
      - when: nodes.unreachable > 0
        say: "Unreachable: ${nodes.unreachable_nodes}."
      - Bring every node back, then start this runbook again. It goes on where an earlier upgrade stopped.
    finish: stopped
  - id: problems
    title: A problem forbids the upgrade
    when: has(problems) && (problems.forbids.restart != "" || problems.forbids.step_down != "")
    say:
      - "Not now: an upgrade restarts every node and changes the leader."
      - when: problems.forbids.restart != ""
        say: ${problems.forbids.restart}
      - when: problems.forbids.step_down != ""
        say: ${problems.forbids.step_down}
      - ${problems.helps}
    finish: stopped
  - id: versions
    title: May this version be installed?
    check: vault.versions
    with: { target: "${inputs.version}" }
    expect: "!result.target_older && !result.edition_skew && result.unknown_names.size() == 0"
    shows:
      both:
        - when: result.nodes.size() > 0
          say: 'Versions: ${result.nodes.map(n, n.name + " " + n.version)}.'
        - else: No node reports its version.
    otherwise:
      finish: stopped
      say:
        - ${inputs.version} must not be installed.
        - when: result.target_older
          say: >-
            A node runs ${result.newest}, which is newer, and there is no downgrade. For the ways back, see the runbook
            rollback-upgrade.
        - elseWhen: result.edition_skew
          say: That would mix Vault Enterprise with another edition. A change of edition is not an upgrade.
        - else: >-
            No version is reported by ${result.unknown_names}, so sealwatch cannot check the order of the upgrade.
            Switch `redact_version` off in the listener.
  - id: needed
    title: There is nothing to do
    when: has(steps.versions) && steps.versions.target_names.size() == steps.versions.nodes.size()
    say: Every node is at ${inputs.version} already.
    finish: resolved
  - id: unfinished
    title: An earlier upgrade was not finished
    when: has(steps.versions) && steps.versions.target_names.size() > 0
    say: >-
      Already at ${inputs.version}: ${steps.versions.target_names}. An upgrade was begun and not finished. This run goes
      on with the other nodes. Do not leave the versions mixed: a failover from a newer node to an older one is not
      supported.
  - id: removed
    title: Does the cluster use what the new version removed?
    when: "!on_vault"
    check: vault.removed-features
    with: { target: "${inputs.version}" }
    expect: "!result.found && result.unchecked.size() == 0"
    otherwise: { say: "${result.summary}" }
  - id: ready
    title: May a node be taken away?
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    expect: result.settled && result.margin >= 1 && result.remaining_versions.size() == 1
    shows:
      both:
        - when: result.settled
          say: All nodes are healthy and caught up.
        - else: "Not ready: ${result.waits_for}."
        - ${result.health}, ${result.quorum} needed.
        - when: result.leader != ""
          say: "`${result.leader}` leads."
        - else: No node leads.
    otherwise:
      finish: stopped
      say:
        - when: "!result.settled"
          say: "No node may be taken away now: ${result.waits_for}."
        - elseWhen: result.margin < 1
          say: >-
            No node may be taken away: the loss of one voter stops the cluster (${result.health}, ${result.quorum} needed). Upgrade a cluster this small in an announced
            outage.
        - else: >-
            No node may be taken away now: the nodes that are left have different versions
            (${result.remaining_versions}). An earlier upgrade was never finished. First use this runbook to bring them
            to the newest of these versions.
  - id: needs_plugins
    # A missing seal plugin shows at the first standby. A mount fails only once there is no way back.
    when: has(steps.removed) && steps.removed.mounts.size() > 0
    steps:
      - id: plugins
        title: Are the plugins ready?
        ask: ${steps.removed.summary} Are these plugins installed on every node, and declared in its configuration?
        answer: { type: bool }
      - id: no_plugins
        title: Install the plugins first
        when: "!has(steps.plugins) || !steps.plugins.answer"
        say: >-
          Do not upgrade yet. ${steps.removed.summary} Install the plugins from
          https://github.com/openbao/openbao-plugins, then start this runbook again.
        finish: stopped
  - id: ceremonies
    title: Are key holders at work?
    check: vault.key-ceremonies
    expect: "!result.under_way"
    shows:
      both: ${result.summary}.
    otherwise:
      finish: stopped
      say: "Not now: ${result.summary}. Their progress is kept only in memory, so a restart would lose it."
  - id: audit
    title: Will the new version open every audit device?
    when: on_vault
    check: vault.audit-devices
    expect: result.executable.size() == 0
    shows:
      yes: No audit file has an executable mode.
      no: "Executable mode: ${result.executable}."
    otherwise:
      finish: stopped
      say: >-
        Not yet: the `mode` of the audit device ${result.executable} has an execute bit. Current versions of Vault
        refuse to open such a device, and leave it out. If there is no other device, *no upgraded node can lead*. Enable
        another device with `mode=0600`, disable this one, and start this runbook again. Nothing was changed.
  - id: kubernetes
    title: Does it run on Kubernetes?
    check: kubernetes.access
    shows: ${result.summary}.
  - id: set
    title: Read the StatefulSet
    when: reads
    check: kubernetes.stateful-set
    shows: &set_summary
      - ${result.summary}.
      - when: result.rolling && result.outdated_names.size() > 0
        say: >-
          *Kubernetes is replacing ${result.outdated_names} by itself*, whichever node leads, and it takes no snapshot
          first.
  - id: pause
    title: Keep Kubernetes from replacing the pods
    when: acts && has(steps.set) && steps.set.rolling
    do: kubernetes.pause-rollout
  - id: between
    title: How many releases lie between?
    ask: >-
      The cluster comes from ${steps.ready.remaining_versions} and goes to ${inputs.version}. How many releases lie
      between these two? Count neither of them. What a release requires applies even if you skip that release, so you
      will confirm the notes of each one.
    answer: { type: int, min: 0, max: 20 }
  - id: notes
    title: Read the notes of each release between
    forEach: >-
      [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20]
      .filter(i, has(steps.between) && i <= steps.between.answer)
    as: number
    steps:
      - id: read
        title: Read the notes of this release
        ask: >-
          Release ${number} of ${steps.between.answer}, oldest first. Read its release notes and its upgrade guide. Look
          for removed features, changed defaults, plugins, and configuration that it refuses. Do what it requires before
          an upgrade. If nothing in it speaks against this upgrade, answer with its version.
        answer: { type: string, pattern: "[0-9][0-9A-Za-z.+-]{0,30}" }
  - id: notes_of_target
    title: Read the notes of the version itself
    manual:
      - when: has(steps.removed) && steps.removed.seal != ""
        say: |
          *Do not continue until every node has the KMS plugin for `${steps.removed.seal}`*, or it will not start.
      - Read the release notes and the upgrade guide of *${inputs.version}*.
      - when: has(steps.between)
        say: "Releases between: ${steps.between.answer}."
      - else: "*The releases between were left out.*"
      - Confirm if nothing in the notes speaks against this upgrade.
  - id: pitfalls
    title: What keeps a newer Vault from starting
    when: on_vault
    say:
      - "Check the configuration file of *every* server before you stop the first one:"
      - >-
        1. From 1.20 on, raft needs `disable_mlock = true` or `false` written out. From 2.0.2 on, the official image
        needs `true`.
      - >-
        2. From 1.21 on, a key that is written twice in one block is an error, in policies too. Search the logs for
        "duplicate". From 2.1 on, `VAULT_ALLOW_PENDING_REMOVAL_DUPLICATE_HCL_ATTRIBUTES` no longer helps.
      - >-
        3. From 2.0 on, key shares alone cannot make a root token: keep an administrator's token that works. From 2.0.1
        on, Vault denies `*` or `+` in a value that an identity template fills in.
      - >-
        4. Enterprise: either let its automated upgrades do all of this, or switch them off
        (`disable_upgrade_migration`). A licence from IBM needs `license_entitlement`.
      - >-
        Of 2.x, only the newest minor version gets fixes. The official chart may install an older one: set
        `server.image.tag`.
  - id: rehearsed
    title: Was it rehearsed?
    manual:
      - "Check these before you confirm:"
      - >-
        1. You rehearsed this upgrade on a copy of this cluster: you restored a snapshot, upgraded the copy, and read
        from it. If not, abort and rehearse first. The copy must reach nothing in the real network, or it revokes leases
        in the real databases.
      - >-
        2. With raft: autopilot's `cleanup_dead_servers` is off until the end of the upgrade. Otherwise autopilot removes a node
        that is away for longer than `dead_server_last_contact_threshold`.
      - when: "!has(steps.set)"
        say: >-
          3. On Kubernetes: the chart's new values are applied, the StatefulSet's update strategy is `OnDelete`, and no
          pod has been deleted yet.
  - point: before-upgrade
  - id: snapshot
    phase: Back up
    title: Take a snapshot
    when: on_raft && !steps.ready.leader_done
    do: vault.snapshot-save
    with: { name: "${inputs.snapshot}" }
  - id: storage_backup
    title: Back up the storage
    when: "!on_raft && !steps.ready.leader_done"
    manual: The data is in ${nodes.storage}. Back it up with that system's own tool, check the backup, then confirm.
    commands:
      - when: nodes.storage == "consul"
        run: consul snapshot save ${inputs.snapshot}
      - when: nodes.storage == "postgresql"
        run: pg_dump --format=custom --file=${inputs.snapshot} DATABASE
  - id: plan
    title: In which order?
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    shows:
      - when: result.remaining_names.size() > 0
        say: "The order: ${result.remaining_names}."
      - else: No node is left to upgrade.
      - when: result.leader != ""
        say: "`${result.leader}` leads."
      - else: No node leads.
  - id: kept
    title: The way back
    say:
      - when: has(steps.snapshot)
        say: >-
          The way back is `${steps.snapshot.name}`: ${steps.snapshot.bytes} bytes up to raft index
          ${steps.snapshot.index}, all checksums right, sha256:${steps.snapshot.sha256}. Keep it for as long as you may
          want to go back.
      - elseWhen: "!on_raft && !steps.ready.leader_done"
        say: The only way back is a backup of ${nodes.storage}, restored while all nodes are stopped.
      - elseWhen: steps.ready.leader_done
        say: >-
          No snapshot was taken: `${steps.ready.leader}` leads with the new version already, and an older version may be
          unable to read what it wrote. The way back is the snapshot from before the upgrade began.
      - else: "*No snapshot was taken: there is no way back.*"
      - when: has(steps.snapshot) && steps.plan.leader_done
        say: >-
          *`${steps.plan.leader}` leads with the new version by now.* If it led when the snapshot was taken, an older
          version may be unable to read that snapshot: keep the backup from before it too.
      - If the leader changes, so does the order. The node that leads is always upgraded last.
  - id: image
    phase: Upgrade
    title: Give the StatefulSet the new image
    when: has(steps.set) && steps.set.version != inputs.version
    manual:
      - The StatefulSet has the image `${steps.set.image}`.
      - Apply the chart's values with the image of ${inputs.version}.
      - >-
        *Set the update strategy `OnDelete` in the same change.* `helm upgrade`, Argo CD and Flux write the strategy of
        the values, also over a pause. With `RollingUpdate`, Kubernetes begins to replace pods at once.
      - Delete no pod.
      - when: steps.set.version == ""
        say: This image's tag names no version. If it is the new image already, skip this step.
    commands:
      - when: inputs.version.contains("+")
        run: >-
          helm upgrade RELEASE CHART -n ${space} --version CHART_VERSION --reuse-values --set
          server.updateStrategyType=OnDelete --set server.image.tag=TAG
      - else: >-
          helm upgrade RELEASE CHART -n ${space} --version CHART_VERSION --reuse-values --set
          server.updateStrategyType=OnDelete --set server.image.tag=${inputs.version}
    watch:
      check: kubernetes.stateful-set
      every: 2s
      until: result.version == inputs.version || (result.version == "" && result.image != steps.set.image)
      progress: the image is ${result.image}
  - id: rolling
    title: One node after the other
    forEach: steps.plan.remaining_names
    as: turn
    steps:
      # Read in every round, because the chart's values may be applied again at any time.
      - id: template
        title: What would a new pod run?
        when: reads
        check: kubernetes.stateful-set
        expect: result.version in [inputs.version, ""]
        shows: { both: *set_summary }
        otherwise:
          finish: stopped
          say: >-
            *Stopped: a new pod would run ${result.version}, not ${inputs.version}.* Delete no pod. Start this runbook
            again: it asks for the image, and goes on here.
      - id: pause_again
        title: Keep Kubernetes from replacing the pods
        when: acts && has(steps.template) && steps.template.rolling
        do: kubernetes.pause-rollout
      - id: on_delete
        title: Set the update strategy
        when: has(steps.template) && steps.template.rolling && !has(steps.pause_again)
        manual: >-
          Set the StatefulSet's update strategy to `OnDelete`. Until then Kubernetes replaces the pods by itself, and
          may take the leader before a standby.
        commands:
          - >-
            kubectl patch statefulset ${stateful_set} -n ${space} -p
            '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
        watch:
          check: kubernetes.stateful-set
          every: 2s
          until: "!result.rolling"
          progress: ${result.summary}
      - id: steady
        title: Is everything steady?
        wait: vault.upgrade-order
        with: { target: "${inputs.version}" }
        until: result.settled || another_is_lost
        progress:
          - when: result.settled
            say: All nodes are healthy and caught up.
          - else: "Not ready: ${result.waits_for}."
        timeout: 5m
        onFailure: continue
      - id: order
        title: Which node is next?
        check: vault.upgrade-order
        with: { target: "${inputs.version}" }
        expect: result.settled && result.margin >= 1
        shows:
          yes:
            - when: result.next == ""
              say: No node is left to upgrade.
            - elseWhen: result.next_is_leader
              say: "`${result.next}`, the leader, is the last."
            - else: "`${result.next}`, a standby, is next."
            - ${count(result.done_names, "node is", "nodes are")} done.
          no:
            - when: result.settled
              say: The cluster cannot afford to lose a voter.
            - else: "Not ready: ${result.waits_for}."
        otherwise:
          finish: stopped
          say:
            - "*Stopped: no other node may be taken away.*"
            - when: "!result.settled"
              say: "Not ready: ${result.waits_for}."
            - ${result.health}, ${result.quorum} needed.
            - when: result.margin < 0
              say: The cluster serves nothing.
            - elseWhen: result.margin == 0
              say: The next loss stops the cluster.
            - when: result.done_names.size() > 0
              say: "At ${inputs.version}: ${result.done_names}."
            - else: No node is known to be at ${inputs.version}.
            - when: result.remaining_names.size() > 0
              say: "Not yet: ${result.remaining_names}."
            - >-
              Bring back any lost node, with its own address and data. Then start this runbook again: it goes on here.
              Do not leave the versions mixed.
      - id: seal
        title: Read its seal
        when: node != ""
        check: vault.seal-status
        with: { node: "${node}" }
        shows:
          - when: result.auto_unseal
            say: Seal `${result.type}`, which unseals by itself.
          - else: Seal `${result.type}`, ${result.threshold} of ${count(result.shares, "key share")}.
      - point: before-node
        when: node != ""
      - id: budget
        title: Does the disruption budget allow it?
        when: node != "" && acts
        wait: kubernetes.disruption-budget
        with: { node: "${node}" }
        until: result.allows
        every: 2s
        progress: "Now ${result.why}."
        timeout: 2m
      - id: pod
        title: Read its pod
        when: node != "" && reads
        check: kubernetes.pod
        with: { node: "${node}" }
        expect: result.found && !result.terminating && result.image != steps.?template.?image.orValue("")
        shows:
          both: ${result.summary}.
        otherwise:
          finish: stopped
          say:
            - when: result.found && !result.terminating
              say: >-
                *Stopped: the pod of `${node}` has the StatefulSet's image already*, `${result.image}`, so a restart is
                no upgrade. Check that this is the image of ${inputs.version}.
            - else: "*Stopped: the pod of `${node}` was deleted, and not by this run.*"
            - "When every node is back, start this runbook again: it goes on here."
      - id: can_lead
        title: Does anything keep an upgraded node from leading?
        when: node_is_leader
        check: cluster.problems
        expect: result.forbids.step_down == ""
        shows:
          yes: No known problem does.
          no: ${result.forbids.step_down}
        otherwise:
          finish: stopped
          say: >-
            *Leave `${node}` running.* ${result.forbids.step_down} ${result.helps} Then start this runbook again: it
            goes on here.
      - id: announce
        title: Before its pod is evicted
        when: has(steps.pod) && acts
        say:
          - when: node_is_leader
            say: >-
              `${node}` leads, and all other nodes are at ${inputs.version}. Check each of them before you approve. Can
              the server's user write every audit file? Does every audit pipe have a reader? Are the files of external
              plugins there? If not, that node may be unable to lead.
          - else: "`${node}` is a standby. Touch no other node until this run asks for it."
          - when: steps.seal.auto_unseal
            say: The node unseals itself.
          - else: 'The node comes back sealed: have ${count(steps.seal.threshold, "key holder")} ready.'
      - id: restart
        title: Replace its pod
        when: has(steps.pod) && acts
        do: kubernetes.restart-pod
        with: { node: "${node}", uid: "${steps.pod.uid}", update: true, leader: "${node_is_leader}" }
      # Before people are asked to do what the action did not, the run looks at the reasons for which it refuses.
      - id: same_pod
        title: Is it still the same pod?
        when: has(steps.pod) && acts && !evicted
        check: kubernetes.pod
        with: { node: "${node}" }
        expect: result.uid == steps.pod.uid && !result.terminating
        shows:
          both: ${result.summary}.
        otherwise:
          finish: stopped
          say: >-
            *Stopped: the pod of `${node}` was deleted since this run looked at it.* Do not restart it again. Find out
            who else works on the cluster. When `${node}` is back and unsealed, start this runbook again: it goes on
            here.
        onFailure: continue
      - id: same_turn
        title: Is it still this node's turn?
        when: node != "" && acts && !evicted
        check: vault.upgrade-order
        with: { target: "${inputs.version}" }
        expect: result.next == node && result.next_is_leader == node_is_leader
        shows:
          yes: It is.
          no:
            - when: result.settled
              say: "`${result.leader}` leads, and the order has changed."
            - else: "Not ready: ${result.waits_for}."
        otherwise:
          finish: stopped
          say: >-
            *Stopped: `${node}` must not be restarted now.* When every node is back, start this runbook again: it goes
            on here.
      - id: swap
        title: Upgrade this standby
        when: node != "" && !node_is_leader && !evicted
        remedy: { kind: restart, node: "${node}" }
        manual:
          - On *${node}* only, a standby. Touch no other node until this run asks for it.
          - when: on_kubernetes
            say: >-
              Delete its pod, once: the StatefulSet makes it anew with the new image. `kubectl delete` does not ask the
              disruption budget.
          - else: 1. Stop the process with SIGTERM.
          - when: "!on_kubernetes"
            say: 2. Install the program of ${inputs.version}.
          - when: "!on_kubernetes"
            say: "3. If you use mlock, give the program its capability again: a new file has none."
          - when: "!on_kubernetes"
            say: 4. Start the process.
          - when: "!on_kubernetes"
            say: >
              On Kubernetes, `kubectl delete pod` of this one pod does all of that, because its StatefulSet has the new
              image and the strategy `OnDelete`.
          - when: steps.seal.auto_unseal
            say: The node unseals itself.
          - else: 'The node comes back sealed: have ${count(steps.seal.threshold, "key holder")} ready.'
          - >-
            If it does not answer a minute after its start, read the end of its log. Most often the new version refuses
            a setting in the configuration file.
        commands:
          - when: on_kubernetes
            run: kubectl delete pod ${pod_name} -n ${space}
          - else: ${stopCommand(node)}
          - when: "!on_kubernetes"
            run: ${installCommand(node, inputs.version)}
          - when: "!on_kubernetes"
            run: ${startCommand(node)}
        watch:
          check: vault.upgrade-order
          with: { target: "${inputs.version}", node: "${node}" }
          every: 2s
          # While the node is untouched, another loss does not end the step: its guard decides.
          until: >-
            node_is_upgraded || (another_is_lost && result.healthy_voters + result.lost_names.size() < result.voters)
          progress:
            - when: node_is_upgraded
              say: it reports the new version
            - elseWhen: result.settled
              say: it still runs the old version
            - else: ${result.waits_for}
      - id: stop_leader
        title: Shut the leader down
        when: node_is_leader && !evicted
        remedy:
          kind: stop
          node: ${node}
          irreversible: >-
            ${node} is the last node with the old version. Once a node is active with ${inputs.version}, the only way
            back is the backup, and every write since is lost.
        manual:
          - All other nodes are at ${inputs.version}.
          - >-
            1. Check each of them first. Can the server's user write every audit file? Does every audit pipe have a
            reader? Are the files of external plugins there? If not, that node may be unable to lead.
          - >-
            2. Then shut down *${node}*, which leads, with SIGTERM. Do not use `step-down`: this process must not stand
            for election again.
          - when: "!on_kubernetes"
            say: 3. Leave it stopped until this run says which node leads.
          - >
            Requests fail until another node leads. After a clean shutdown that takes seconds; after SIGKILL it takes
            longer.
          - On Kubernetes, use `kubectl delete pod` on this pod. It comes back with the new version by itself.
        commands:
          - when: on_kubernetes
            run: kubectl delete pod ${pod_name} -n ${space}
          - else: ${stopCommand(node)}
        watch:
          check: vault.upgrade-order
          with: { target: "${inputs.version}", node: "${node}" }
          until: result.leader != node
          every: 1s
          progress:
            - when: result.leader == ""
              say: no node leads
            - elseWhen: result.leader == node
              say: it still leads, with the old version
            - else: ${result.leader} leads
      - id: elected
        title: Wait for the next leader
        when: node_is_leader
        wait: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        until: result.leader != ""
        every: 1s
        progress:
          - when: result.leader != ""
            say: "`${result.leader}` leads."
          - else: No node leads yet.
        timeout: 45s
        onFailure: continue
      - id: rescue
        title: No upgraded node leads
        when: node_is_leader && !has(steps.elected)
        remedy: { kind: stop, outage: true }
        manual:
          - >-
            *The cluster serves nothing.* If an upgraded node is stopped or sealed, bring it back. Otherwise read the
            logs of the upgraded nodes:
          - >-
            - `acquired lock` with no error after it: that node is still taking over. Wait. With many leases it takes
            minutes.
          - >-
            - `post-unseal setup failed`: each elected node gives up, and the line before says why. If the cause is a
            file or a plugin, repair it on one upgraded node, and restart only that node.
          - "If the cause is in the storage, such as the `mode` of an audit device:"
          - 1. Wake the owner of the cluster.
          - 2. Stop all nodes, and copy their data directories.
          - 3. Choose one upgraded node that had caught up. Start it in recovery mode (first command).
          - 4. Have the key holders make a recovery token (second to fourth command).
          - 5. With that token, read the entry, correct it and write it back (last two commands, for audit devices).
          - 6. Start this node as usual, and unseal it. It leads alone. *Leave the others stopped.*
          - when: on_kubernetes
            say: >-
              On Kubernetes, first set the StatefulSet's `whenScaled` to `Retain`: with `Delete`, scaling down deletes
              the data. Then stop all nodes by scaling it to 0, and run the commands in a pod of your own
              that mounts the node's data claim.
          - This step ends by itself when a node leads.
        commands:
          - ${program} server -recovery -config=SERVER_FILE
          - ${program} operator generate-root -recovery-token -init
          - ${program} operator generate-root -recovery-token
          - ${program} operator generate-root -recovery-token -decode=ENCODED -otp=OTP
          - ${program} read -field=value sys/raw/core/audit > audit.json
          - ${program} write sys/raw/core/audit value=@audit.json
        watch:
          check: vault.stability
          until: result.known && result.stable
          progress:
            - when: result.known
              say: ${result.leader} leads
            - else: no node leads
      - id: rescued
        title: Are the others still members?
        when: has(steps.rescue) && on_raft
        check: vault.raft-configuration
        expect: result.members > 1
        shows:
          both: "Members: ${result.ids}."
        otherwise:
          finish: stopped
          say: >-
            `${result.leader}` serves again, as the only member: its loss stops the cluster. Take a snapshot. Then let
            the other nodes join one by one, each with the program of ${inputs.version} and an *empty* data directory.
            Never start one with its old data: then no node leads.
      - id: took_over
        title: Which node took over?
        when: node_is_leader
        check: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        expect: result.leader_done
        shows:
          both: &who_leads
            - when: result.leader != ""
              say: "`${result.leader}` leads with ${result.leader_version}."
            - else: No node leads.
        otherwise:
          say:
            - when: result.leader == ""
              say: "*No node with the new version took over.* Touch nothing else."
            - else: >-
                *An OLD node took over: `${result.leader}` leads with ${result.leader_version}.* Do not stop it now.
                Bring every node back, abort this run and start the runbook again: it upgrades that node when it is safe.
            - when: "!result.settled"
              say: "Not ready: ${result.waits_for}."
            - ${result.health}, ${result.quorum} needed.
      - id: new_leads
        title: Does a node with the new version lead?
        when: node_is_leader
        wait: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        until: result.leader_done || another_is_lost
        progress: *who_leads
        timeout: 5m
      - id: swap_leader
        title: Upgrade the old leader
        when: node_is_leader && !evicted
        remedy: { kind: restart, node: "${node}" }
        manual:
          - when: has(steps.new_leads) && steps.new_leads.leader != ""
            say: "`${steps.new_leads.leader}` leads with ${steps.new_leads.leader_version}."
          - else: "sealwatch has not seen an upgraded node lead: check that first."
          - when: on_kubernetes
            say: Once the pod of *${node}* is deleted, the StatefulSet makes it anew with the new image.
          - else: Install the program of ${inputs.version} on *${node}*, and start it.
          - "Do not start it with the old program: it could lead again."
        commands:
          - when: on_kubernetes
            run: kubectl get pod ${pod_name} -n ${space}
          - when: "!on_kubernetes"
            run: ${installCommand(node, inputs.version)}
          - when: "!on_kubernetes"
            run: ${startCommand(node)}
        watch:
          check: vault.upgrade-order
          with: { target: "${inputs.version}", node: "${node}" }
          every: 2s
          until: node_is_upgraded || another_is_lost
          progress:
            - when: result.settled
              say: all nodes are back
            - else: ${result.waits_for}
      - id: started
        title: Does its new pod answer?
        when: evicted
        wait: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        until: node_is_upgraded || another_is_lost
        every: 2s
        progress:
          - when: node_is_upgraded
            say: It reports ${inputs.version}.
          - elseWhen: result.settled
            say: It reports another version than ${inputs.version}.
          - else: "Not ready: ${result.waits_for}."
        timeout: 3m
        onFailure: continue
      - id: new_pod
        fold: false
        title: What is the state of its pod?
        when: evicted && !has(steps.started)
        check: kubernetes.pod
        with: { node: "${node}" }
        shows: ${result.summary}.
        onFailure: continue
      - id: log
        fold: false
        title: What does its log say?
        when: has(steps.new_pod)
        check: kubernetes.logs
        with: { node: "${node}", lines: 5 }
        shows:
          - when: result.lines.size() > 0
            say: 'Its log ends with: ${result.lines.join(" | ")}'
          - else: It has written no log.
        onFailure: continue
      - id: others
        title: Are the others still there?
        when: node != ""
        check: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        expect: "!another_is_lost"
        shows:
          yes: No other node is lost.
          no: "Lost meanwhile: ${result.lost_names}."
        otherwise: &stop_for_lost_nodes
          finish: stopped
          say:
            - "*Stopped: the cluster lost ${result.lost_names} during the upgrade of `${node}`.*"
            - ${result.health}, ${result.quorum} needed.
            - when: result.margin < 0
              say: >-
                The cluster serves nothing until ${count(-result.margin, "more voter is", "more voters are")} back.
            - elseWhen: result.margin == 0
              say: The next loss stops the cluster.
            - "Not ready: ${result.waits_for}."
            - when: result.done_names.size() > 0
              say: "At ${inputs.version}: ${result.done_names}."
            - else: No node is known to be at ${inputs.version}.
            - 1. Take no other node away, and delete no data.
            - 2. Start and unseal `${node}`.
            - 3. Bring back each lost node, with its own address and data.
            - "4. Start this runbook again: it goes on here."
      - id: unseal
        title: Unseal it
        when: has(steps.seal) && !steps.seal.auto_unseal
        remedy: { kind: unseal, node: "${node}" }
        manual:
          - >
            Have ${steps.seal.threshold} of the ${count(steps.seal.shares, "key holder")} each run this command,
            against this node's own address.
          - "It asks for the key share. Type it into the prompt only: never into Slack, never on the command line."
        commands:
          - when: on_kubernetes
            run: kubectl exec -it ${pod_name} -n ${space} -- ${program} operator unseal
          - else: ${program} operator unseal -address=${steps.order.next_address}
        watch:
          check: vault.seal-status
          with: { node: "${node}" }
          every: 2s
          until: "!result.sealed"
          progress: ${result.progress} of ${count(result.threshold, "key share")} entered
      - id: back
        title: Is it back?
        when: node != ""
        wait: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        until: (result.settled && node_is_upgraded && result.voters >= steps.ready.voters) || another_is_lost
        every: 2s
        progress:
          - when: result.settled
            say: All nodes are back.
          - else: "Not ready: ${result.waits_for}."
          - ${result.health}.
        timeout: 5m
      - id: calm
        title: Does it stay healthy?
        when: has(steps.back)
        wait: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        until: >-
          (result.settled && result.stable_seconds >= inputs.stable
          && result.at_seconds - steps.back.at_seconds >= inputs.stable) || another_is_lost
        every: 2s
        progress:
          - when: result.settled
            say: All nodes are healthy. They must stay so for ${formatDuration(inputs.stable)}.
          - else: "Not ready: ${result.waits_for}."
        timeout: 5m
      - id: whole
        title: Is the cluster whole again?
        when: node != ""
        check: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${node}" }
        expect: "!another_is_lost"
        shows:
          both:
            - when: result.done_names.size() > 0
              say: "At ${inputs.version}: ${result.done_names}."
            - else: No node is known to be at ${inputs.version}.
            - ${result.health}.
        otherwise: *stop_for_lost_nodes
      - point: after-node
        when: node != ""
  - id: proof
    phase: Verify
    title: Do all nodes run the new version?
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    expect: result.settled && result.leader_done && result.done_names.size() == nodes.expected
    shows:
      both:
        - ${result.done_names.size()} of ${count(nodes.expected, "node")} at ${inputs.version}.
        - ${result.health}.
    otherwise:
      finish: stopped
      say:
        - The upgrade is not finished.
        - when: result.done_names.size() > 0
          say: "At ${inputs.version}: ${result.done_names}."
        - else: No node is known to be at ${inputs.version}.
        - when: result.remaining_names.size() > 0
          say: "Not yet: ${result.remaining_names}."
        - when: "!result.settled"
          say: "Not ready: ${result.waits_for}."
        - "Start this runbook again: it goes on here. Do not leave the versions mixed."
  - id: rollout
    fold: false
    title: Is the rollout paused?
    when: acts
    check: kubernetes.stateful-set
    shows:
      - when: result.paused
        say: >-
          sealwatch has paused it, and asks to put `RollingUpdate` back. If the chart's values now say `OnDelete`,
          reject that and skip the step.
      - else: It is not.
  - id: resume
    title: Give the StatefulSet its strategy back
    when: has(steps.rollout) && steps.rollout.paused
    do: kubernetes.resume-rollout
  - id: mounts
    title: Did every mount load?
    check: vault.mounts
    expect: result.failed.size() == 0
    otherwise:
      finish: stopped
      say: >-
        ${result.failed} did not load on ${inputs.version}, so requests there fail. Install and register the plugin on
        every node; the active node's log names it. Do not disable the mount: that deletes its data.
  - point: after-upgrade
  - id: done
    title: What comes next
    say:
      - All ${nodes.expected} nodes are at ${inputs.version}, healthy and caught up; `${steps.proof.leader}` leads.
      - "Before you sleep:"
      - 1. Read a secret and write one, as an application does.
      - 2. Look at the audit log, the error rate, and the list in `sys/version-history`.
      - when: has(steps.snapshot)
        say: Keep `${steps.snapshot.name}`.
      - when: has(steps.rollout) && steps.rollout.paused && !has(steps.resume)
        say: The StatefulSet keeps the update strategy `OnDelete`.
      - Never start the old program on one of these nodes again.
onCancel:
  steps:
    - id: left
      title: Which versions run now?
      check: vault.versions
      with: { target: "${inputs.version}" }
      shows: ${count(result.nodes, "node reports", "nodes report")} a version.
    - id: undo
      title: What was left
      say:
        - when: "!has(steps.left)"
          say: sealwatch could not read which versions run. Ask every node before you do anything else.
        - elseWhen: steps.left.target_names.size() > 0
          say: "At ${inputs.version}: ${steps.left.target_names}."
        - else: No node is known to be at ${inputs.version}.
        - when: has(steps.left) && steps.left.nodes.size() > 0
          say: 'Versions: ${steps.left.nodes.map(n, n.name + " " + n.version)}.'
        - when: has(steps.left) && steps.left.unknown_names.size() > 0
          say: "Version unknown: ${steps.left.unknown_names}."
        - when: has(steps.left) && steps.left.skew
          say: >-
            *Versions are mixed, and must not stay so.* Start this runbook again to finish the upgrade, or
            rollback-upgrade to go back. Until then, do not restart the leader.
        - elseWhen: has(steps.left) && steps.left.unknown_names.size() > 0
          say: The versions may be mixed. Find that out before you restart the leader.
        - elseWhen: has(steps.left)
          say: Nothing is mixed.
        - when: has(steps.set) && (has(steps.image) || steps.set.version == inputs.version)
          say: "The StatefulSet has the new image: a pod that is made anew for any reason is upgraded."
        - when: has(steps.pause)
          say: Its update strategy was set to `OnDelete`. A run that finishes the upgrade puts the old one back.
