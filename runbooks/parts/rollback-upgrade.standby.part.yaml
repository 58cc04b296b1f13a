# Rebuilds one upgraded standby: empty, and with the old version.
steps:
  - { id: members, title: "Is it a raft member?", check: vault.cluster-nodes }
  - id: safe
    title: Can the cluster spare `${standby}`?
    check: vault.upgrade-order
    with: &turn { target: "${inputs.version}", node: "${standby}" }
    expect: old_node_leads && (result.voters > result.quorum || was_removed)
    otherwise:
      finish: stopped
      say:
        - Do not wipe `${standby}` or any other node now.
        - { when: "!old_node_leads", say: "No node with ${inputs.version} is active to copy the data from." }
        - else: "The cluster cannot spare a voter: ${result.health}, ${result.quorum} needed."
      offer: recover-cluster
  - id: template
    title: Would a new pod run ${inputs.version}?
    when: reads
    check: kubernetes.stateful-set
    expect: result.version in [inputs.version, ""] && !result.rolling
    otherwise:
      finish: stopped
      say: >-
        `${standby}` was not wiped: the StatefulSet needs the image of ${inputs.version} and the update strategy
        `OnDelete`. Start this runbook again to set both.
      offer: self
  # Raft first, so that the empty node joins as a new member, and has no vote until it has the data. The claim
  # before the pod, so that the old version never starts on the newer data.
  - id: remove
    title: Remove `${standby}` from raft
    when: may_delete && !was_removed
    do: vault.raft-remove-peer
    with: { node: "${standby}", running: true }
  - id: volumes
    title: Read its volumes
    when: reads && on_raft
    check: kubernetes.volumes
    with: &standby { node: "${standby}" }
  - id: delete
    title: Delete the data of `${standby}`
    when: may_delete && !is_member && has(steps.volumes)
    do: kubernetes.delete-volume
    with: { node: "${standby}", uid: "${steps.volumes.data_uid}" }
  - { id: pod, title: Read its pod, when: reads, check: kubernetes.pod, with: *standby }
  - id: restart
    title: Replace the pod of `${standby}`
    needs: [delete, pod]
    do: kubernetes.restart-pod
    with: { node: "${standby}", uid: "${steps.pod.uid}", update: true }
  - id: same_pod
    title: Is it still the same pod?
    needs: [delete, pod]
    unless: restart
    check: kubernetes.pod
    with: *standby
    onFailure: continue
  - id: by_hand
    when: has(steps.safe) && !pod_is_new
    steps:
      - id: replace_pod
        title: Rebuild `${standby}` with ${inputs.version}
        only: kubernetes
        remedy: { kind: wipe, node: "${standby}", typed: "on_raft && !has(steps.delete)" }
        rollback: A deleted volume does not come back, and the other nodes have all of its data.
        manual:
          - unless: template
            say: First stop any operator, and give the StatefulSet the image of ${inputs.version} and the update strategy `OnDelete`.
          - Run each command once, in order.
          - when: is_member
            say: Use your own token; `raft list-peers` shows the ID of `${standby}`.
          - when: on_raft && !has(steps.delete)
            say: The claim stays until the pod is gone.
          - warning: Do not touch other nodes.
        textFirst: "!has(steps.template)"
        secrets: is_member
        commands:
          - { when: is_member, run: "${program} operator raft remove-peer RAFT_ID" }
          - when: on_raft && !has(steps.delete)
            run: kubectl delete pvc ${steps.?volumes.?data_name.orValue("DATA_CLAIM")} -n ${space} --wait=false
          - ${deletePodCommand(standby)}
        watch: &is_old { check: vault.upgrade-order, with: *turn, until: standby in old_nodes, every: 2s }
      - id: replace
        title: Rebuild `${standby}` with ${inputs.version}
        only: hosts
        remedy:
          kind: wipe
          node: ${standby}
          typed: on_raft
          irreversible: You empty the raft directory of `${standby}`. It gets a new copy from the active node.
        rollback:
          - when: on_raft
            say: Until it has rejoined, stop it, and put back the data from its `old-…` folder and the newer binary. Later, upgrade it again.
          - else: Install the newer binary again. Its data is in the shared storage.
        manual:
          - Run this on the standby `${standby}` only.
          - { when: verify != "", say: "First put the binary of ${inputs.version} there as `./${program}`." }
          - else: First check that your install command can get ${inputs.version}.
          - when: on_raft
            say: It rejoins through `retry_join`, and copies the data from `${steps.safe.leader}`.
            warning: Do not delete the data that you move aside.
          - when: on_raft && archiveCommand("").contains("RAFT_PATH")
            say: RAFT_PATH is `path` in `storage "raft"`.
        textFirst: true
        commands:
          - { when: on_raft, run: "${rejoinCommand(standby, inputs.version)}" }
          - elseWhen: guards_stop
            run: ${verifyCommand(standby, inputs.version)} && ${stopCommand(standby)} && ${installCommand(standby, inputs.version)}
          - else: ${stopCommand(standby)}
          - { when: "!on_raft && !guards_stop", run: "${installCommand(standby, inputs.version)}" }
          - { when: "!on_raft", run: "${startCommand(standby)}" }
        help: &does_not_join
          - "- With mlock, a replaced binary needs the capability `cap_ipc_lock` again."
          - when: on_raft && product == "vault"
            say: "- Vault refuses the join under the old node ID: skip this step, and the run removes that member."
        watch: *is_old
  - id: rejoin
    title: Let `${standby}` join
    when: on_raft && (pod_is_new || has(steps.replace_pod))
    manual: "`${standby}` comes back empty. Do not restart it again. Run this only if its configuration has no `retry_join`."
    textFirst: true
    commands:
      - kubectl exec ${standby_pod} -n ${space} -- ${program} operator raft join LEADER_ADDRESS
    watch:
      check: vault.health
      with: *standby
      until: result.reachable && result.initialized && result.version == inputs.version
      every: 2s
      progress:
        - { when: "!result.reachable", say: It is unreachable. }
        - { elseWhen: result.version != inputs.version, say: "It runs ${result.version}." }
        - { elseWhen: result.initialized, say: It has found the cluster. }
        - else: It is empty.
  - id: joining
    stop:
      check: vault.health
      with: *standby
      when: "!result.reachable"
      say: "`${standby}` is unreachable."
      ends: block
    steps:
      - { id: seal, title: Read its seal, check: vault.seal-status, with: *standby }
      - id: unseal
        title: Unseal `${standby}`
        only: shamir
        remedy: { kind: unseal, node: "${standby}" }
        manual: The key holders each run this, and enter their share at the prompt, not on the command line.
        commands: ["${unsealCommand(standby)}"]
        help: *does_not_join
        watch: { check: vault.seal-status, with: *standby, until: "!result.sealed", every: 2s }
      - id: back
        title: Wait for `${standby}` to catch up and vote
        wait: vault.upgrade-order
        with: *turn
        until: result.settled && result.voters >= steps.order.voters
        every: 2s
        timeout: 5m
        onFailure: continue
        help: *does_not_join
names:
  # In each round of `standbys`:
  standby_pod: steps.?pod.?name.orValue(standby)
  was_removed: standby in steps.members.non_member_names
  may_delete: acts && on_raft && has(steps.template) && has(steps.safe)
  is_member: on_raft && !was_removed && !has(steps.remove)
  pod_is_new: has(steps.restart) || (has(steps.same_pod) && (steps.same_pod.uid != steps.pod.uid || steps.same_pod.terminating))
