# The last old node is stopped, and an upgraded one takes over: in recovery mode, if none can become active.
explicit: true
inputs:
  node: { type: node, description: The active node. }
  version: { type: string, pattern: "[0-9A-Za-z.+-]+", description: The version to install. }
  pod: { type: string, pattern: ".*", default: POD, description: Its pod on Kubernetes. }
  evicted: { type: bool, default: false, description: sealwatch has evicted that pod. }
  shamir: { type: bool, default: false, description: It needs key shares after a restart. }
  raft: { type: bool, default: true, description: The storage is raft. }
  resumes: { type: bool, default: false, description: "The runbook recovers from a fault, so none ends the run." }
steps:
  - { id: leader_platform, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: handover
    stop:
      check: cluster.next-step
      with: { spare: "${inputs.node}" }
      when: inputs.resumes && is_disrupted
      say: ${result.summary} Do not stop any node. The upgrade continues when every node is healthy.
      every: 3s
      ends: fault
    steps:
      - id: stop_leader
        title: Stop the active node `${inputs.node}`
        when: "!inputs.evicted"
        remedy:
          kind: stop
          node: ${inputs.node}
          irreversible: >-
            Once ${inputs.version} is active, a rollback loses every write since the backup. Check that each standby can
            take over: audit files writable, audit pipes being read, external plugins installed.
        manual:
          - Requests fail for seconds, until a standby takes over.
          - only: kubernetes
            say: "`${inputs.node}` comes back upgraded."
          - else: Leave `${inputs.node}` stopped for now.
            warning: true
          - {
              when: 'host_calls != "" && !inputs.shamir',
              warning: "First test the KMS: without it, a node stays sealed or exits at startup.",
            }
          - warning: "Do not use `step-down`: it could be elected again."
        commands:
          - only: kubernetes
            run: kubectl delete pod ${inputs.pod} -n ${k8s.namespace}
          - elseWhen: guards_stop
            run: ${verifyCommand(inputs.node, inputs.version)} && ${stopCommand(inputs.node)}
          - else: ${stopCommand(inputs.node)}
        upcoming: ["${startVersionCommand(inputs.node, inputs.version)}"]
        help:
          - when: guards_stop && !k8s.configured
            say: The command stops the node only if `./${program}` is ${inputs.version}.
          - The election takes longer after SIGKILL than after SIGTERM. A pod gets SIGTERM when it is deleted.
        watch:
          check: vault.upgrade-order
          with: &turn { target: "${inputs.version}", node: "${inputs.node}" }
          until: result.leader != inputs.node
          every: 1s
          progress: &who_is_active
            - when: result.leader != ""
              say: "`${result.leader}` is active with ${result.leader_version}."
            - else: There is no leader.
      - id: declined
        title: The upgrade is not finished
        when: "!inputs.evicted && !has(steps.stop_leader)"
        say: >-
          `${inputs.node}` was not upgraded. Do not leave the versions mixed: start this runbook again when every node is
          healthy, or use the runbook rollback-upgrade.
        offer: [self, rollback-upgrade]
        finish: stopped
      - id: elected
        title: Wait for the next leader
        wait: vault.upgrade-order
        with: *turn
        until: result.leader != ""
        every: 1s
        progress: *who_is_active
        timeout: 45s
        onFailure: continue
  - id: rescue
    title: Find out why no upgraded node takes over
    when: nobody_leads
    remedy: &all_down { kind: stop, outage: true, despite: [hanging-takeover] }
    manual:
      - 'Read the logs of the upgraded nodes, with `${logCommand("")}`:'
      - "- `acquired lock` and no error after it: wait. With many leases, taking over takes minutes."
      - >-
        - `post-unseal setup failed`: the line before it says why. Fix a file or plugin on one upgraded node, and
        restart only that node.
      - "- One is down or sealed: start it, and unseal it."
    help: 'On a host, restart with `${restartCommand("")}`. A Shamir seal then needs `${unsealCommand("")}`.'
    labels: { skip: It cannot be fixed on a node }
    ifSkipped: The cluster stays down. What is left is recovery mode, or restoring the snapshot.
    watch: &has_leader { check: vault.stability, until: result.known && result.stable }
  - id: outage
    when: nobody_leads && !has(steps.rescue)
    stop:
      check: vault.stability
      when: result.known && result.stable
      say: "Do not stop any node: `${result.leader}` is active now."
      ends: block
    steps:
      - id: in_storage
        title: Is the cause in the storage?
        ask: >-
          Recovery mode can correct a stored entry, such as the `mode` of an audit device. All nodes are down meanwhile.
          Page the cluster's owner before you choose it.
        answer: { type: bool }
        labels: { "yes": Use recovery mode, "no": The cause is elsewhere }
      - id: halt_all
        title: Stop every node
        needs: { in_storage: true }
        remedy: *all_down
        manual:
          - only: kubernetes
            warning: "Do not leave out the patch: with `whenScaled: Delete`, scaling down deletes the data."
          - else: Run this on every node.
            warning: Do not delete any data.
        commands: [{ only: kubernetes, run: "${scaleCommand(0)}" }, { else: '${stopCommand("")}' }]
        watch: { check: vault.cluster-nodes, until: result.unreachable == result.expected, every: 2s }
  - id: copy_data
    title: Copy the data
    needs: halt_all
    ask:
      - { when: inputs.raft, say: Copy the data directory of every node. }
      - else: Back up the storage with its own tool.
      - Only this copy can undo a mistake in recovery mode.
    answer: { type: bool }
    labels: { "yes": Copied, "no": No copy is possible }
  - id: recover
    title: Correct the entry in recovery mode
    needs: { copy_data: true }
    remedy:
      kind: stop
      outage: true
      despite: [hanging-takeover]
      irreversible: Recovery mode writes directly to the storage. With raft, it also removes every other member.
    rollback: With every node stopped, restore the copy of the data that you made. That loses all writes since.
    manual:
      - First choose one upgraded node that had caught up.
      - warning: "*Leave the others stopped.*"
      - only: kubernetes
        say: Work in a pod of your own that mounts its data claim.
      - 1. Start it in recovery mode.
      - 2. Have the key holders generate a recovery token.
      - 3. With that token, read the entry, correct it and write it back. The example is the audit table.
      - 4. Restart the node normally, and unseal it.
    textFirst: true
    commands:
      - ${program} server -recovery -config=SERVER_FILE
      - ${program} operator generate-root -recovery-token -init
      - ${program} operator generate-root -recovery-token
      - ${program} operator generate-root -recovery-token -decode=ENCODED -otp=OTP
      - ${program} read -field=value sys/raw/core/audit > audit.json
      - ${program} write sys/raw/core/audit value=@audit.json
    watch: *has_leader
  - id: unrecovered
    title: The recovery is not finished
    needs: halt_all
    unless: recover
    say: >-
      All nodes were stopped, and no leader was seen since. If one has run in recovery mode, do not start the others on
      their old raft data. To restore the snapshot instead, start the runbook rollback-upgrade.
    offer: rollback-upgrade
    finish: stopped
  - id: rescued
    title: Are the other nodes still members?
    when: inputs.raft && (has(steps.rescue) || has(steps.recover))
    check: vault.raft-configuration
  - id: sole_member
    title: One member is left
    when: is_only_member
    say: >-
      `${steps.rescued.leader}` was recovered as the only member, so failure tolerance is 0 until the others have joined.
      Take a snapshot. *Do not start a node on its old data*: the cluster would lose its leader.
  - id: only_member
    when: is_only_member && !inputs.resumes
    steps:
      - { id: former, title: "Which nodes are stopped?", check: vault.cluster-nodes }
      - id: others
        title: Join the other nodes
        needs: recover
        forEach: steps.former.unreachable_nodes
        as: other
        steps:
          - id: join_empty
            title: Join `${other}` as an empty node
            remedy:
              kind: wipe
              node: ${other}
              outage: true
              typed: true
              irreversible: You empty the raft directory of `${other}`. It gets a new copy from `${steps.rescued.leader}`.
            rollback: Do not put its old data back, because it is no longer a member. If the join fails, start it empty again.
            manual: Run this on `${other}`.
            commands: ["${rejoinCommand(other, inputs.version)}"]
            watch: { check: vault.health, with: { node: "${other}" }, until: result.reachable && result.initialized }
          - { use: unseal, needs: join_empty, with: { node: "${other}" } }
      - id: recovered
        title: Verify the recovery
        say: A node can only join empty, with ${inputs.version}. When all have joined, start this runbook again.
        offer: [recover-cluster, self]
        finish: stopped
  - id: took_over
    title: Did an upgraded node take over?
    when: "!handover_interrupted && !is_only_member"
    check: vault.upgrade-order
    with: *turn
    expect: result.leader_done
    otherwise:
      say:
        - when: result.leader == ""
          say: "No upgraded node took over: ${result.waits_for}. Do not stop another node."
        - else: "*An old node took over: `${result.leader}` is active with ${result.leader_version}.* Do not stop it now."
names:
  # `&&` cannot guard several stop commands, nor one that runs on another host.
  guards_stop: 'verifyCommand("", inputs.version) != "" && ![";", "|", "\n", "NODE"].exists(s, stopCommand("").contains(s))'
  k8s: steps.leader_platform
  another_is_down: result.unhealthy_names.exists(name, name != inputs.node)
  is_disrupted: 'result.leader == "" ? another_is_down : !(result.kind in ["done", "wait"])'
  nobody_leads: "!has(steps.elected) && !handover_interrupted"
  is_only_member: has(steps.rescued) && steps.rescued.members == 1
