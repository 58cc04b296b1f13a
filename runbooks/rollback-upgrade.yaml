# yaml-language-server: $schema=../docs/runbook.schema.json
id: rollback-upgrade
aliases: [rollback, roll back, downgrade, undo upgrade, revert upgrade, upgrade failed]
title: Go back after an upgrade
meaning: >-
  An upgrade went wrong, and you want the old version back. There is no downgrade: an older version may be unable to
  read what a newer one wrote. While a node with the old version leads, you replace each upgraded standby with an empty
  old one. Otherwise you restore the snapshot from before the upgrade.
impact: >-
  Replacing standbys has none, as long as a majority is up. Restoring the snapshot stops the cluster until it is
  restored and unsealed, and *everything since the snapshot is lost*: secrets, tokens, leases, policies.
verify: >-
  Every node reports the old version, is unsealed and is a healthy voter, and the cluster has the same id as before.
  This runbook reads that from the nodes.
escalate: >-
  The owner of the cluster decides whether to restore the snapshot, not the person on call. Wake the people who hold the
  key shares from the time of the snapshot: newer shares do not unseal it.
departs: >-
  The usual advice is to put the old program back and start it on the data as it is. It may even start, but it may
  misread that data. Here you empty an upgraded standby while an old node leads, and otherwise restore the snapshot. You
  move data aside, and never delete its only copy. You also restart the node after the restore: until then OpenBao asks
  for as many key shares as the throw-away cluster had, and refuses the right ones. With auto-unseal, the other nodes
  cannot join until then.
rollback: >-
  The data that you moved aside leads back to the new version. Stop all nodes, put each data directory and the new
  program back, then start and unseal the nodes. That loses what was written after the restore. Once you delete the data
  that you moved aside, there is no way back. On Kubernetes a standby's volume is deleted instead, because the other
  nodes have its data: to go forward again, use the runbook upgrade.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 365d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  version:
    type: string
    pattern: '\d{1,4}\.\d{1,4}\.\d{1,4}(-[0-9A-Za-z.]{1,20})?(\+[0-9A-Za-z.]{1,30})?'
    description: The old version, which ran when the snapshot was taken, like 2.6.2.
  snapshot:
    type: string
    pattern: '[A-Za-z0-9][A-Za-z0-9_.-]{0,90}\.snap'
    description: File name of the snapshot that was taken before the upgrade.
  node:
    type: node
    description: The node to restore the snapshot into, if it comes to that. The others join it.
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  # The target of vault.upgrade-order is the old version here, so "done" means "old".
  old_node_leads: result.leader_done
  left: steps.restore_needed
  old_nodes: result.done_names
  another_is_lost: result.lost_names.size() > 0
  on_kubernetes: steps.kubernetes.configured
  reads: steps.kubernetes.reads
  acts: steps.kubernetes.acts
  space: steps.kubernetes.namespace
  stateful_set: steps.kubernetes.stateful_set
  lacks_old_image: has(steps.set) && (steps.set.version != inputs.version || steps.set.rolling)
  all_emptied: has(steps.emptied) && steps.emptied.answer
  # In each round of `standbys`:
  standby_pod: steps.?pod.?name.orValue(standby)
  # Of the node that the snapshot is restored into:
  first_pod: stateful_set + "-0"
  address: steps.empty.address
  unseals_itself: steps.empty.auto_unseal
goal:
  - check: vault.versions
    with: { target: "${inputs.version}" }
    expect: "!result.target_older && result.unknown_names.size() == 0"
    shows:
      yes: No node is newer than ${inputs.version}.
      no:
        - when: result.target_older
          say: a node still runs ${result.newest}.
        - else: no version is reported by ${result.unknown_names}.
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: ${inputs.cluster} has no leader.
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: versions
    title: Which versions run?
    check: vault.versions
    with: { target: "${inputs.version}" }
    expect: result.target_older || result.unknown_names.size() > 0
    shows:
      both:
        - when: result.nodes.size() > 0
          say: 'Versions: ${result.nodes.map(n, n.name + " " + n.version)}.'
        - when: result.unknown_names.size() > 0
          say: "Version unknown: ${result.unknown_names}."
    otherwise:
      finish: resolved
      say: No node runs a newer version than ${inputs.version}. There is nothing to go back from.
  # Only a warning: the upgrade itself may be the cause of the problem.
  - id: risky
    title: The key service is away
    when: has(problems) && problems.is.key_service_away == "there"
    say:
      - "*Going back restarts nodes, and a node that restarts without its key service does not come back.*"
      - Unless the upgrade caused this problem, abort and start the runbook kms-unavailable first.
  - id: order
    title: Which node leads, with which version?
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    shows:
      - when: result.leader != ""
        say: "`${result.leader}` leads with ${result.leader_version}."
      - else: No node leads.
      - when: result.newer_names.size() > 0
        say: "Newer than ${inputs.version}: ${result.newer_names}."
      - else: No node reports a newer version than ${inputs.version}.
  - id: kubernetes
    title: Does it run on Kubernetes?
    check: kubernetes.access
    shows: ${result.summary}.
  - id: set
    title: Read the StatefulSet
    when: reads
    check: kubernetes.stateful-set
    shows: ${result.summary}.
  - id: image
    title: Give the StatefulSet the old image
    when: steps.order.leader_done && steps.order.newer_names.size() > 0 && lacks_old_image
    manual: &set_old_image
      - >-
        Apply the chart's values with the image of ${inputs.version} *and the update strategy `OnDelete`*, in one
        change. With `RollingUpdate`, Kubernetes starts the old program on the newer data at once.
      - If Argo CD or Flux manages it, change the values at their source, or the new image comes back. Delete no pod.
      - when: steps.set.version == ""
        say: The tag of `${steps.set.image}` names no version. If that is the old image already, skip this step.
    commands: &apply_values
      - >-
        helm upgrade RELEASE CHART -n ${space} --version CHART_VERSION --reuse-values --set
        server.updateStrategyType=OnDelete --set server.image.tag=OLD_TAG
    watch: &has_old_image
      check: kubernetes.stateful-set
      until: >-
        !result.rolling && (result.version == inputs.version || (result.version == "" && result.image !=
        steps.set.image))
      every: 2s
      progress: ${result.summary}
  - id: standbys
    title: Replace the upgraded standbys
    when: steps.order.leader_done
    forEach: steps.order.newer_names
    as: standby
    steps:
      - id: safe
        title: May this standby be emptied?
        check: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${standby}" }
        expect: &can_be_spared old_node_leads && !another_is_lost && result.voters - 1 >= result.quorum
        shows: &who_is_there
          both:
            - when: result.leader != ""
              say: "`${result.leader}` leads with ${result.leader_version}."
            - else: No node leads.
            - ${count(result.voters, "voter")}, ${result.quorum} needed, ${count(result.lost_names, "other node")} lost.
        otherwise: &keep_it
          finish: stopped
          say:
            - "`${standby}` must not be emptied now."
            - when: result.leader == ""
              say: No node leads.
            - elseWhen: "!old_node_leads"
              say: >-
                `${result.leader}` leads with ${result.leader_version}, so there is no old leader to copy the data from.
            - elseWhen: another_is_lost
              say: >-
                The cluster has lost ${result.lost_names}, and needs ${result.quorum} of its
                ${count(result.voters, "voter")}.
            - else: The cluster needs ${result.quorum} of its ${count(result.voters, "voter")}, so it cannot spare one.
            - Do not empty any node. Bring back any lost node, then start this runbook again.
            - when: on_kubernetes && old_node_leads && !another_is_lost
              say: >-
                One exception: if an earlier run has removed `${standby}` from raft, delete its data claim and then its
                pod.
      - id: template
        title: Would its new pod run the old version?
        when: reads
        check: kubernetes.stateful-set
        expect: result.version in [inputs.version, ""] && !result.rolling
        shows:
          both: ${result.summary}.
        otherwise:
          finish: stopped
          say: >-
            `${standby}` was not emptied: the StatefulSet needs the image of ${inputs.version} and the update strategy
            `OnDelete`. Start this runbook again: it asks for both.
      # Raft first, so that the empty node joins as a new member, and has no vote until it has the data. The claim
      # before the pod, so that the old program never starts on the newer data.
      - id: remove
        title: Remove it from raft
        when: acts && has(steps.template)
        do: vault.raft-remove-peer
        with: { node: "${standby}", running: true }
      - id: still_safe
        title: May it still be emptied?
        when: acts && !has(steps.remove)
        check: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${standby}" }
        expect: *can_be_spared
        shows: *who_is_there
        otherwise: *keep_it
      - id: volumes
        title: Read its volumes
        when: reads
        check: kubernetes.volumes
        with: { node: "${standby}" }
        shows: Its data is on the claim `${result.data_name}`.
      - id: delete
        title: Delete its data
        when: has(steps.remove) && has(steps.volumes)
        do: kubernetes.delete-volume
        with: { node: "${standby}", uid: "${steps.volumes.data_uid}" }
      - id: pod
        title: Read its pod
        when: reads
        check: kubernetes.pod
        with: { node: "${standby}" }
        shows: ${result.summary}.
      - id: restart
        title: Replace its pod
        when: has(steps.delete) && has(steps.pod)
        do: kubernetes.restart-pod
        with: { node: "${standby}", uid: "${steps.pod.uid}", update: true }
      - id: same_pod
        title: Is it still the same pod?
        when: has(steps.delete) && has(steps.pod) && !has(steps.restart)
        check: kubernetes.pod
        with: { node: "${standby}" }
        expect: result.uid == steps.pod.uid && !result.terminating
        shows:
          both: ${result.summary}.
        otherwise:
          finish: stopped
          say: >-
            *Stopped: the pod of `${standby}` was deleted since this run looked at it.* Do not restart it again: it
            comes back empty, with the old version. When it has joined and is unsealed, start this runbook again.
        onFailure: continue
      - id: replace_pod
        title: Empty it, and replace its pod
        when: on_kubernetes && !has(steps.restart)
        remedy: { kind: wipe, node: "${standby}" }
        manual:
          - On *${standby}* only, a standby; `${steps.safe.leader}` leads with the old version and has all the data.
          - when: "!has(steps.template)"
            say: First give the StatefulSet the image of ${inputs.version} and the update strategy `OnDelete`.
          - "Then, in this order:"
          - when: "!has(steps.remove)"
            say: "- Remove the node from raft, with a token of your own. `raft list-peers` shows its id."
          - when: "!has(steps.delete)"
            say: "- Delete its data claim. The claim stays until the pod ends."
          - "- Delete its pod, once."
          - Never do this on the leader, and never on two nodes at once.
        commands:
          - when: "!has(steps.remove)"
            run: ${program} operator raft remove-peer RAFT_ID
          - when: "!has(steps.delete)"
            run: kubectl delete pvc ${steps.?volumes.?data_name.orValue("DATA_CLAIM")} -n ${space} --wait=false
          - kubectl delete pod ${standby_pod} -n ${space}
        watch:
          check: vault.upgrade-order
          with: { target: "${inputs.version}", node: "${standby}" }
          until: standby in old_nodes || another_is_lost
          every: 2s
          progress: &which_version
            - when: standby in old_nodes
              say: it reports the old version
            - elseWhen: result.settled
              say: it still runs the new version
            - else: ${result.waits_for}
      - id: rejoin
        title: Let its new pod join
        when: has(steps.restart) || has(steps.replace_pod)
        manual: >-
          *${standby}* comes back empty, with ${inputs.version}. With `retry_join` in its configuration it joins by
          itself, and this step ends. Otherwise run the command below.
        commands:
          - kubectl exec ${standby_pod} -n ${space} -- ${program} operator raft join LEADER_ADDRESS
        watch:
          check: vault.health
          with: { node: "${standby}" }
          until: result.reachable && result.initialized && result.version == inputs.version
          every: 2s
          progress:
            - when: "!result.reachable"
              say: it does not answer
            - elseWhen: result.version != inputs.version
              say: it runs ${result.version}
            - elseWhen: result.initialized
              say: it has found the cluster
            - else: it is empty
      - id: replace
        title: Empty it, and install the old program
        when: "!on_kubernetes"
        remedy: { kind: wipe, node: "${standby}", irreversible: false }
        manual:
          - On *${standby}* only, a standby; `${steps.safe.leader}` leads with the old version and has all the data.
          - 1. Stop the process.
          - 2. Move its raft data aside. Do not delete it.
          - 3. Install the program of ${inputs.version}. If you use mlock, give the program its capability again.
          - 4. Start the process.
          - >
            The node joins again under its own id through `retry_join`, and copies everything from the leader. If
            HashiCorp's Vault refuses it, remove it from raft first (runbook lost-peer).
          - Never do this on the leader, and never on two nodes at once.
        commands:
          - ${stopCommand(standby)}
          - mv RAFT_PATH RAFT_PATH.after-upgrade
          - ${installCommand(standby, inputs.version)}
          - ${startCommand(standby)}
        watch:
          check: vault.upgrade-order
          with: { target: "${inputs.version}", node: "${standby}" }
          until: standby in old_nodes || another_is_lost
          every: 2s
          progress: *which_version
      - id: seal
        title: Read its seal
        check: vault.seal-status
        with: { node: "${standby}" }
        shows:
          - when: result.sealed
            say: Sealed.
          - else: Not sealed.
          - Seal `${result.type}`.
      - id: unseal
        title: Unseal it
        when: "!steps.seal.auto_unseal"
        remedy: { kind: unseal, node: "${standby}" }
        manual:
          - |
            Have key holders run the command below, against this node's own address, until the node is unsealed.
          - "It asks for the key share. Type it into the prompt only: never into Slack, never on the command line."
        commands:
          - when: on_kubernetes
            run: kubectl exec -it ${standby_pod} -n ${space} -- ${program} operator unseal
          - else: ${program} operator unseal -address=${steps.seal.address}
        watch:
          check: vault.seal-status
          with: { node: "${standby}" }
          until: "!result.sealed"
          every: 2s
          progress: ${result.progress} of ${count(result.threshold, "key share")} entered
      - id: back
        title: Is it a voter again, and caught up?
        wait: vault.upgrade-order
        with: { target: "${inputs.version}", node: "${standby}" }
        until: (result.settled && result.voters >= steps.order.voters) || another_is_lost
        every: 2s
        progress:
          - when: result.settled
            say: All nodes are back.
          - else: "Not ready: ${result.waits_for}."
          - ${count(result.voters, "voter")}, ${result.healthy_voters} healthy.
        timeout: 5m
  - id: restore_needed
    title: Must the snapshot be restored?
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    expect: "!(old_node_leads && result.newer_names.size() == 0 && result.settled)"
    shows:
      yes:
        - when: old_node_leads
          say: "`${result.leader}` leads with ${result.leader_version}: no restore is needed."
        - elseWhen: result.leader != ""
          say: "`${result.leader}` leads with ${result.leader_version}: only the snapshot leads back."
        - else: "No node leads: only the snapshot leads back."
      no: "`${result.leader}` leads with ${result.leader_version}: no restore is needed."
    otherwise:
      finish: resolved
      say:
        - >-
          All ${nodes.expected} nodes are at ${inputs.version}, healthy and caught up, and `${result.leader}` leads.
          Nothing was lost.
        - when: "!on_kubernetes"
          say: Delete the data that you moved aside once you no longer need it.
  - id: unfinished
    title: The rollback is not finished
    when: has(left) && left.leader_done
    say:
      - >-
        `${left.leader}` leads with ${left.leader_version}, so no restore is needed. The rollback is not finished: start
        this runbook again.
      - when: left.newer_names.size() > 0
        say: "Still newer: ${left.newer_names}."
      - when: "!left.settled"
        say: "Not ready: ${left.waits_for}."
    finish: stopped
  - id: known
    title: Is the cluster's id known?
    check: vault.identity
    expect: result.known
    shows:
      yes: Its id is ${result.cluster_id}.
      no: Its id is not known.
    otherwise:
      finish: stopped
      say: >-
        No node reports the cluster's id, and sealwatch never saw the cluster unsealed. So sealwatch could not tell a
        wrong snapshot from the right one, and would take the throw-away cluster for this one. Set
        `clusters[].clusterId` in sealwatch's configuration to the id from before: your monitoring may have kept
        `cluster_id` of sys/health. Then reload sealwatch, and start this runbook again. Nothing was stopped.
  - id: held
    title: Is the snapshot there, and whole?
    check: backup.snapshot
    with: { name: "${inputs.snapshot}" }
    expect: result.found
    shows:
      yes: >-
        It is there: ${result.bytes} bytes up to raft index ${result.index}, all checksums right,
        sha256:${result.sha256}.
      no: There is no whole snapshot of this name in ${result.place}.
    otherwise:
      finish: stopped
      say: >-
        There is no whole `${inputs.snapshot}` in ${result.place}. Nothing was stopped. Look there for a snapshot that
        was taken while ${inputs.version} led, and start this runbook again with its name. Without such a snapshot there
        is no way back: repair the cluster on the new version.
  - id: alone
    title: Can this node run alone?
    when: reads
    check: kubernetes.pod
    with: { node: "${inputs.node}" }
    expect: result.name == first_pod
    shows:
      both: Its pod is ${result.name}.
    otherwise:
      finish: stopped
      say: >-
        The snapshot is restored into a node that runs alone, and a StatefulSet with one replica runs only
        `${first_pod}`. Start this runbook again with the node of that pod. Nothing was stopped.
  - id: loss
    title: Everything since the snapshot is lost
    ask:
      - "*Everything since `${inputs.snapshot}` is lost*: every secret, policy and lease written after it."
      - "- What was issued since then stays valid in the databases and clouds, and the cluster will not revoke it."
      - "- The restore revokes the leases that have expired since then."
      - "- The cluster serves nothing until the key holders of that time have unsealed it."
      - >-
        The owner of the cluster decides. Have a second person read this, then type: everything since the snapshot is
        lost
    answer: { type: string, pattern: "everything since the snapshot is lost" }
  - id: agreed
    title: The loss was not accepted
    when: "!has(steps.loss)"
    say: >-
      The question about the loss was skipped, so nothing was stopped. To restore the snapshot, start this runbook again
      and type the answer.
    finish: stopped
  # Before the nodes are stopped, because applying the values also puts the number of replicas back.
  - id: image_for_all
    title: Give the StatefulSet the old image
    when: lacks_old_image && !has(steps.image)
    manual: *set_old_image
    commands: *apply_values
    watch: *has_old_image
  - id: healing
    title: What would start the nodes again?
    when: acts
    check: kubernetes.self-healing
    shows:
      - when: result.active.size() > 0
        say: "Self-healing: ${result.active}."
      - when: result.unconfigured.size() > 0
        say: "*Stop ${result.unconfigured} yourself*, or the nodes may start while you move their data."
      - when: result.active.size() + result.unconfigured.size() == 0
        say: sealwatch sees nothing that would.
      - "Keep writers and automation away: what they write from now on is lost."
  - id: stop_healing
    title: Stop self-healing
    when: has(steps.healing) && steps.healing.active.size() > 0
    do: kubernetes.stop-self-healing
  - id: scale_down
    title: Stop every node
    when: acts
    do: kubernetes.scale-to-zero
  - id: stop_all
    title: Stop every node
    when: "!has(steps.scale_down)"
    remedy: { kind: stop, outage: true }
    manual:
      - "1. Keep writers and automation away: what they write from now on is lost."
      - >-
        2. Stop the process of *every* node with SIGTERM. From here on the cluster serves nothing.
      - when: on_kubernetes
        say: "Do not leave out the patch: with `whenScaled: Delete`, scaling down deletes the data."
      - when: "!on_kubernetes"
        say: 3. Copy `${inputs.snapshot}` from ${steps.held.place} to *${inputs.node}*.
    commands:
      - when: on_kubernetes
        run: >-
          kubectl patch statefulset ${stateful_set} -n ${space} --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' &&
          kubectl scale statefulset ${stateful_set} -n ${space} --replicas=0
      - else: ${stopCommand("")}
    watch:
      check: vault.cluster-nodes
      until: result.unreachable == result.expected
      every: 2s
      progress: ${result.unreachable} of ${result.expected} stopped
  - id: aside
    title: Move the data aside
    remedy: { kind: wipe, outage: true, irreversible: false }
    manual:
      - "Start nothing yet. On *every* node:"
      - >-
        1. Move the raft data aside. Do not delete it: it is the only copy of what was written since the snapshot, and
        the only way back to the new version.
      - when: on_kubernetes
        say: >-
          2. To reach the data, mount the node's data claim in a pod of your own. Move all that is there into a new
          folder on the same volume, and end your pod. *Delete no claim.*
      - else: 2. Make an empty directory in its place, with the same owner.
      - when: on_kubernetes
        say: 3. Check that the StatefulSet has the image of ${inputs.version}.
      - else: 3. Install the program of ${inputs.version}.
      - >-
        4. Put every external plugin back into `plugin_directory`, in the version from the time of the snapshot. A
        snapshot holds no plugin files, and a node that lacks one may never become active.
    commands:
      - when: on_kubernetes
        run: kubectl get statefulset,pvc -n ${space} -o wide
      - else: mv RAFT_PATH RAFT_PATH.after-upgrade
      - when: "!on_kubernetes"
        run: ${installCommand("", inputs.version)}
  - id: emptied
    title: Are all volumes empty?
    when: acts
    ask: >-
      Is the data of *every* node moved aside, and have your own pods ended? sealwatch cannot look into a volume, and
      starts pods only after a yes.
    answer: { type: bool }
  - id: scale_to_one
    title: Start the first pod
    when: all_emptied
    do: kubernetes.scale-up
    with: { replicas: 1, emptied: true }
  - id: first
    title: Start one node
    manual:
      - when: has(steps.scale_to_one)
        say: Kubernetes starts *${inputs.node}*, and no other node.
      - else: Start *${inputs.node}*, and no other node.
      - >-
        Cut it off from databases and clouds if you can: the restore revokes the leases that have expired since the
        snapshot.
    commands:
      - when: has(steps.scale_to_one)
        run: kubectl get pod ${first_pod} -n ${space}
      - elseWhen: on_kubernetes
        run: >-
          kubectl patch statefulset ${stateful_set} -n ${space} --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' &&
          kubectl scale statefulset ${stateful_set} -n ${space} --replicas=1
      - else: ${startCommand(inputs.node)}
    watch:
      check: vault.health
      with: { node: "${inputs.node}" }
      until: result.reachable && !result.initialized && result.version == inputs.version
      every: 2s
      progress:
        - when: "!result.reachable"
          say: it does not answer
        - elseWhen: result.version != inputs.version
          say: it runs ${result.version}
        - elseWhen: result.initialized
          say: "it has data: either that was not moved aside, or another node is running"
        - else: it is empty
  - id: empty
    title: Read its seal
    check: vault.seal-status
    with: { node: "${inputs.node}" }
    shows: Empty, seal `${result.type}`, at ${result.address}.
  - id: throw_away
    title: Initialise it as a throw-away cluster
    remedy: { kind: unseal, node: "${inputs.node}", outage: true }
    manual:
      - Initialise *${inputs.node}* with one throw-away key share. Keep that share in your terminal only.
      - when: "!unseals_itself"
        say: Unseal the node with it.
      - |
        After the restore, that share opens nothing.
      - Never paste what `init` prints, here or anywhere else.
    commands:
      - when: on_kubernetes && unseals_itself
        run: >-
          kubectl exec -it ${first_pod} -n ${space} -- ${program}
          operator init -recovery-shares=1 -recovery-threshold=1
      - elseWhen: on_kubernetes
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} operator init -key-shares=1 -key-threshold=1
      - elseWhen: unseals_itself
        run: ${program} operator init -address=${address} -recovery-shares=1 -recovery-threshold=1
      - else: ${program} operator init -address=${address} -key-shares=1 -key-threshold=1
      - when: on_kubernetes
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} operator unseal
      - else: ${program} operator unseal -address=${address}
    watch:
      check: vault.health
      with: { node: "${inputs.node}" }
      until: result.unsealed
      every: 2s
      progress:
        - when: result.unsealed
          say: it is unsealed
        - elseWhen: result.initialized
          say: it is initialised, and sealed
        - else: it is empty
  - id: restore
    title: Restore the snapshot
    manual:
      - 1. Log in with the throw-away root token. `login` asks for it, and does not show what you type.
      - 2. Restore `${inputs.snapshot}` into *${inputs.node}*. You need `-force`, because the snapshot has other keys.
      - when: on_kubernetes
        say: The first command copies it into the pod; fetch it from ${steps.held.place}.
      - The command returns before the restore is done, so *do not stop the node* before this step has ended.
      - when: unseals_itself
        say: The node stays unsealed, and then serves the old data.
      - else: About five seconds later the node seals itself, because the data has the old keys.
      - "OpenBao 2.6 may complain at the end that it could not close the file: that does no harm."
    commands:
      - when: on_kubernetes
        run: kubectl cp ${inputs.snapshot} ${first_pod}:/tmp/restore.snap -n ${space}
      - when: on_kubernetes
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} login
      - else: ${program} login -address=${address}
      - when: on_kubernetes
        run: >-
          kubectl exec -it ${first_pod} -n ${space} -- ${program}
          operator raft snapshot restore -force /tmp/restore.snap
      - else: ${program} operator raft snapshot restore -force -address=${address} ${inputs.snapshot}
    watch:
      check: vault.restore-target
      with: { node: "${inputs.node}" }
      # Silence is no sign of the end: a node does not answer while it restores.
      until: result.state == "sealed" || (result.state == "active" && result.cluster_id == steps.known.cluster_id)
      every: 1s
      progress:
        - when: result.state == "sealed"
          say: it sealed itself
        - elseWhen: result.state != "active" || result.cluster_id == ""
          say: it is ${result.state}
        - elseWhen: result.cluster_id == steps.known.cluster_id
          say: it is the old cluster
        - else: it is still the throw-away cluster, or the snapshot is of another one
  # Not an eviction: raft cannot spare its only voter, and a disruption budget does not give up a lone sealed pod.
  - id: halt_pod
    title: Stop the restored node once
    when: acts && has(steps.restore)
    do: kubernetes.scale-to-zero
  - id: start_pod
    title: Start the restored node again
    when: has(steps.halt_pod)
    do: kubernetes.scale-up
    with: { replicas: 1, emptied: true }
  # Such a node does not seal, so only its silence shows that it is restarted.
  - id: halt
    title: Stop it once
    when: unseals_itself && !has(steps.halt_pod)
    remedy: { kind: stop, node: "${inputs.node}", outage: true }
    manual:
      - Stop the process of *${inputs.node}*, and leave its data as it is. On Kubernetes, delete the pod.
      - It looks well, but until it is restarted, the nodes that join it stay sealed.
      - If it was restarted too fast for sealwatch to see, skip this step.
    commands:
      - when: on_kubernetes
        run: kubectl delete pod ${first_pod} -n ${space}
      - else: ${stopCommand(inputs.node)}
    watch:
      check: vault.restore-target
      with: { node: "${inputs.node}" }
      until: result.state == "silent"
      every: 1s
      progress:
        - when: result.state != "silent"
          say: it still runs
        - else: it does not answer
  - id: reopen
    title: Restart it, and unseal it with the old keys
    remedy: { kind: restart, node: "${inputs.node}", outage: true }
    manual:
      - when: has(steps.start_pod) || (on_kubernetes && has(steps.halt))
        say: 1. Kubernetes starts *${inputs.node}* again.
      - elseWhen: unseals_itself || has(steps.halt_pod)
        say: 1. Start *${inputs.node}* again.
      - else: >-
          1. Restart the process of *${inputs.node}*. Otherwise it asks for as many key shares as the throw-away cluster
          had, and calls the right ones invalid.
      - when: unseals_itself
        say: 2. It unseals itself, if it is allowed to use the key from the time of the snapshot.
      - else: >-
          2. Have the holders of the key shares *from the time of the snapshot* each run the second command. It asks for
          the key share: type it into the prompt only.
    commands:
      - when: "!on_kubernetes"
        run: ${restartCommand(inputs.node)}
      - elseWhen: has(steps.halt_pod) && !has(steps.start_pod)
        run: >-
          kubectl patch statefulset ${stateful_set} -n ${space} --type merge
          --patch '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}' &&
          kubectl scale statefulset ${stateful_set} -n ${space} --replicas=1
      - elseWhen: has(steps.start_pod) || unseals_itself
        run: kubectl get pod ${first_pod} -n ${space}
      - else: kubectl delete pod ${first_pod} -n ${space}
      - when: on_kubernetes && !unseals_itself
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} operator unseal
      - elseWhen: "!unseals_itself"
        run: ${program} operator unseal -address=${address}
    watch:
      check: vault.seal-status
      with: { node: "${inputs.node}" }
      until: "!result.sealed"
      every: 2s
      progress:
        - when: "!result.sealed"
          say: it is unsealed
        - elseWhen: unseals_itself
          say: it is still sealed
        - else: ${result.progress} of ${count(result.threshold, "key share")} entered
  - id: led
    title: Does it lead?
    wait: vault.leader
    until: result.known
    progress:
      - when: result.known
        say: "`${result.node}` leads."
      - else: No node leads yet.
    timeout: 2m
  - id: same
    title: Is it the same cluster?
    check: vault.identity
    expect: result.agrees
    shows:
      yes: It is the same cluster as before, with the id ${result.cluster_id}.
      no:
        - when: result.said == 0
          say: No node says which cluster it is.
        - else: It is another cluster.
        - The right id is ${result.cluster_id}.
    otherwise:
      finish: stopped
      say:
        - when: result.said == 0
          say: >-
            `${inputs.node}` is sealed or silent again, so it is not known whether the snapshot was the right one. Keep
            applications away until the node is unsealed and its `status` shows the cluster id ${result.cluster_id}.
        - else: >-
            *The wrong snapshot*: `${inputs.node}` reports a cluster id other than ${result.cluster_id}. Keep
            applications away from it. Stop it, and move its data aside too; the data that you moved aside before is
            whole. Then start this runbook again with the right snapshot, or put the new program and its data back.
  - id: data
    title: Does the data look right?
    manual:
      - "On *${inputs.node}*, with a token of your own:"
      - 1. Check the audit devices first. If they cannot be written, every request fails.
      - 2. Check that the mounts, auth methods and policies look as they should.
      - 3. Read a secret whose value you know.
      - Confirm if all is right. Otherwise abort.
    commands:
      - when: on_kubernetes
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} login
      - when: on_kubernetes
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} secrets list
      - else: ${program} secrets list -address=${address}
      - when: on_kubernetes
        run: kubectl exec -it ${first_pod} -n ${space} -- ${program} audit list
      - else: ${program} audit list -address=${address}
  - id: scale_to_all
    title: Start the other pods
    when: all_emptied && nodes.expected > 1
    do: kubernetes.scale-up
    with: { replicas: "${nodes.expected}" }
  - id: join
    title: Let the others join
    remedy: { kind: unseal, outage: true }
    manual:
      - "Take the other nodes one after the other:"
      - when: has(steps.scale_to_all)
        say: 1. Kubernetes starts the node, with its *empty* volume.
      - else: 1. Start the node with the program of ${inputs.version} and its *empty* directory.
      - 2. Let it join (`retry_join`).
      - when: unseals_itself
        say: 3. Let it unseal itself.
      - else: 3. Unseal it with the old key shares.
      - 4. Wait until it is back.
      - ${count(nodes.expected, "node is", "nodes are")} expected. Never start one on the data that you moved aside.
    commands:
      - when: has(steps.scale_to_all)
        run: kubectl get pods -n ${space}
      - elseWhen: on_kubernetes
        run: kubectl scale statefulset ${stateful_set} -n ${space} --replicas=${nodes.expected}
      - else: ${startCommand("")}
      - when: on_kubernetes && !unseals_itself
        run: kubectl exec -it POD -n ${space} -- ${program} operator unseal
    watch:
      check: vault.upgrade-order
      with: { target: "${inputs.version}" }
      until: result.settled && result.voters >= nodes.voters
      every: 2s
      progress:
        - when: result.settled
          say: all nodes are there; ${count(result.voters, "voter")}
        - else: ${result.waits_for}; ${count(result.voters, "voter")}
  - id: proof
    title: Is it whole, with the old version?
    check: vault.upgrade-order
    with: { target: "${inputs.version}" }
    expect: result.settled && old_nodes.size() == nodes.expected
    shows:
      both:
        - ${old_nodes.size()} of ${count(nodes.expected, "node")} at ${inputs.version}.
        - ${count(result.voters, "voter")}, ${result.healthy_voters} healthy.
    otherwise:
      finish: stopped
      say:
        - when: result.leader != ""
          say: The cluster serves, but is not whole.
        - else: The cluster is not whole, and serves nothing.
        - when: old_nodes.size() > 0
          say: "At ${inputs.version}: ${old_nodes}."
        - when: result.newer_names.size() > 0
          say: "Stop ${result.newer_names}: a node with a newer version must not lead."
        - when: "!result.settled"
          say: "Not ready: ${result.waits_for}."
        - Let each missing node join with an empty directory and the old program.
  - id: restore_healing
    title: Start self-healing again
    when: has(steps.stop_healing)
    do: kubernetes.restore-self-healing
  - id: done
    title: What comes next
    say:
      - >-
        All ${nodes.expected} nodes are at ${inputs.version}, and it is the same cluster up to raft index
        ${steps.held.index}.
      - "1. Let applications log in again: tokens made since the snapshot are void."
      - >-
        2. Find the credentials issued since the snapshot in the audit log. Revoke them by hand in the databases and
        clouds, because their leases are gone.
      - 3. Write again what was written since the snapshot.
      - 4. Take a new snapshot.
      - "5. Delete the data that you moved aside only when you no longer need it: it holds everything."
      - when: has(steps.stop_healing) && !has(steps.restore_healing)
        say: 6. Self-healing is still stopped. Start it again once its source has the image of ${inputs.version}.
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
        - when: has(steps.left) && steps.left.nodes.size() > 0
          say: 'Versions: ${steps.left.nodes.map(n, n.name + " " + n.version)}.'
        - when: has(steps.left) && steps.left.unknown_names.size() > 0
          say: "Version unknown: ${steps.left.unknown_names}."
        - >-
          Any data that you moved aside is whole. If nothing has been written to a restored cluster, you can return to
          the new version without loss: stop all nodes, put that data and the new program back, then start and unseal
          them. Never let nodes with the restored data and nodes with the data from before form one cluster.
        - when: has(steps.stop_healing) && !has(steps.restore_healing)
          say: Self-healing is still stopped. Start it again when the cluster is whole.
