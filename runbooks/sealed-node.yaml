# yaml-language-server: $schema=../docs/runbook.schema.json
id: sealed-node
aliases: [sealed, unseal, unseal node, sealed standby, sealed pod, key shares, locked]
title: Sealed node
alerts: [VaultNodeSealed]
meaning: >-
  The node runs, but it has no key to its own data. Until it is unsealed it answers no request and has no vote.
  As long as a majority of the nodes is unsealed, they serve and clients notice nothing.
impact: >-
  With one node sealed, the cluster can lose fewer nodes than it should. With a majority sealed, there is no leader: no
  secret can be read or written, no lease can be renewed, and applications fail one by one as what they hold expires.
verify: >-
  The node's own sys/health says unsealed, autopilot calls it healthy, and its index has caught up with the leader's.
  This runbook checks all three.
byHand:
  - Ask whether it was sealed on purpose. Do not unseal it until you know.
  - "Read the seal type: `vault status -address=<address>`"
  - "Shamir seal: each key holder runs `vault operator unseal -address=<address>`"
  - "Auto-unseal: look for the KMS error in the log of <node>, and fix that first."
  - Check that `vault status` shows `Sealed false`.
escalate: >-
  With a Shamir seal, wake the holders of key shares: as many different people as the threshold says. With auto-unseal,
  wake the owner of the KMS key. If the key service says that the key is gone, wake the owner of the cluster at once:
  the nodes that are still unsealed then hold the only copy of the data.
departs: >-
  The usual advice is to restart the node and see. But with auto-unseal and a broken key service, every unsealed node
  that you restart is lost too, so this runbook asks for the key's state first. Before it wakes the holders of key
  shares, it checks sealwatch's records for a seal on purpose, and asks the leader whether the node is still a member
  (an OpenBao node does not know). It never asks for key shares or recovery keys: recovery keys unseal nothing, and key
  shares belong in a terminal.
rollback: >-
  None is needed. sealwatch's only change is to evict the pod of a node that is not unsealed, with auto-unseal on
  Kubernetes. The new pod gets the same volumes.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 90d
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  node:
    type: node
    label: vault_node
    description: The sealed node. When several are, choose any of them; this goes on with the others.
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  voter: 'nodes.voters == nodes.expected ? "node" : "voter"'
  leader: steps.look.leader
  after: steps.after
  on_kubernetes: steps.kube.configured
  in_namespace: steps.kube.namespace
  node_answers: steps.answers.reachable || has(steps.silent)
  says_removed: has(steps.has_data) && steps.has_data.removed
  # OpenBao does not tell a node that it was removed, and leaves it unsealed.
  serves_old_secrets: has(problems) && inputs.node in problems.nodes.stale_node
  spared: "has(steps.deliberate) ? steps.deliberate.nodes.sealed_on_purpose : []"
goal:
  - check: vault.health
    with: { node: "${inputs.node}" }
    expect: result.unsealed
    shows:
      yes: ${inputs.node} is unsealed.
      no:
        - when: result.reachable
          say: ${inputs.node} is still sealed.
        - else: ${inputs.node} does not answer.
  - check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` is active."
      no: ${inputs.cluster} has no leader.
  - check: vault.caught-up
    when: has(steps.listed)
    with: { node: "${inputs.node}" }
    expect: result.caught_up
    timeout: 10s
    shows:
      yes: It has caught up.
      no: ${inputs.node} is unsealed, but has not caught up with the active node.
steps:
  - id: look
    phase: Diagnose
    title: Take a first look
    include: first-look
  - id: deliberate
    title: Was it sealed on purpose?
    check: cluster.problems
    with: { node: "${inputs.node}" }
    expect: result.on_purpose == "" || result.forbids.unseal == ""
    shows:
      both:
        - when: result.on_purpose != ""
          say: Yes.
        - elseWhen: result.is.sealed_on_purpose == "unknown"
          say: "Unknown: sealwatch cannot read its runs."
        - else: Not through sealwatch.
        - ${result.upgrade}
    otherwise:
      finish: stopped
      say: ${result.on_purpose}
  - id: balancer
    title: This address is no node
    when: nodes.balancer == inputs.node && !(inputs.node in nodes.sealed_nodes)
    say:
      - "`${inputs.node}` is a load balancer or a proxy, so its answer says nothing about the nodes behind it."
      - Start this runbook for the node that `/vault status` names. If it names none, run `${program} status` on each machine.
    finish: stopped
  - id: answers
    title: Does the node answer?
    check: vault.health
    with: { node: "${inputs.node}" }
    shows:
      - when: result.reachable
        say: It answers sys/health with ${result.status_code}.
      - else: It does not answer.
  - id: neighbour
    title: Read the seal of another node
    when: "!steps.answers.reachable && nodes.unsealed + nodes.sealed > 0"
    check: vault.seal-status
    with: { node: "${(nodes.unsealed_nodes + nodes.sealed_nodes)[0]}" }
    onFailure: continue
    shows:
      - when: result.auto_unseal
        say: Seal `${result.type}`, which unseals by itself.
      - else: Seal `${result.type}`.
  - id: kube
    title: Is the cluster on Kubernetes?
    check: kubernetes.access
    shows: ${result.summary}.
  - id: pod
    fold: false
    title: How is its pod?
    when: steps.kube.reads
    check: kubernetes.pod
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows:
      - ${result.summary}.
      - when: result.last_exit.startsWith("OOMKilled")
        say: The server ran out of memory, and may do so again until the pod gets more.
  - id: host
    fold: false
    title: How is the pod's host?
    when: has(steps.pod) && steps.pod.host != ""
    check: kubernetes.host
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows: ${result.summary}.
  - id: events
    fold: false
    title: What has Kubernetes warned of?
    when: steps.kube.reads
    check: kubernetes.events
    with: { node: "${inputs.node}" }
    onFailure: continue
    shows:
      - when: result.count > 0
        say: |
          ```
          ${result.lines.join("\n")}
          ```
      - else: No warning in the last hour.
  - id: crash
    fold: false
    title: What did it log before its last restart?
    when: has(steps.pod) && steps.pod.restarts > 0
    check: kubernetes.logs
    with: { node: "${inputs.node}", previous: true, since: 1h, pattern: "error|fatal|panic|shutdown", lines: 5 }
    onFailure: continue
    shows:
      - when: result.count > 0
        say: |
          ```
          ${result.lines.join("\n")}
          ```
      - elseWhen: "!result.found"
        say: Kubernetes no longer has that log.
      - else: That log has no error from the last hour.
  - id: log
    fold: false
    title: What does its log say of the seal?
    when: has(steps.pod) && steps.pod.found
    check: kubernetes.logs
    with: { node: "${inputs.node}", since: 1h, pattern: seal, lines: 5 }
    onFailure: continue
    shows:
      - when: result.count > 0
        say: |
          ```
          ${result.lines.join("\n")}
          ```
      - elseWhen: "!result.found"
        say: There is no log, because the server has not run in this pod.
      - else: No line of the last hour names the seal.
  - id: silent
    title: Does it still not answer?
    when: "!steps.answers.reachable && !(has(steps.neighbour) && steps.neighbour.auto_unseal)"
    check: vault.health
    with: { node: "${inputs.node}" }
    expect: result.reachable
    shows:
      yes: It answers by now.
      no: It does not answer.
    otherwise:
      finish: stopped
      say:
        - "`${inputs.node}` does not answer at all, so sealwatch cannot tell whether it is sealed."
        - when: has(steps.pod) && steps.pod.ready
          say: Kubernetes calls its pod ready, so look at the network between sealwatch and the pod.
        - elseWhen: has(steps.pod)
          say: ${steps.pod.summary}. Look for the cause in the steps above.
        - else: Look at the machine, the process (stopped, or running and hanging?) and the network.
        - when: has(steps.neighbour)
          say: "The seal is Shamir: once the process runs again, key shares are needed; start this runbook then."
        - else: >-
            No other node tells its seal. With auto-unseal, read this node's log first: a server that cannot reach its
            key service exits while it starts, again and again. In that case restart nothing, and start the runbook
            kms-unavailable.
        - If the machine is gone for good, start the runbook lost-peer.
  - id: has_data
    title: Does it have data?
    when: node_answers
    check: vault.health
    with: { node: "${inputs.node}" }
    expect: "!result.reachable || result.initialized"
    shows:
      yes:
        - when: result.reachable
          say: It is initialised, version ${result.version}.
        - else: It does not answer now.
      no: It is empty.
    otherwise:
      finish: stopped
      say: >-
        `${inputs.node}` is empty, not sealed: it started without its data, and reached no node that it could join.
        Usually the wrong volume is mounted. Do not initialise it: that would make a second cluster with other keys.
        Stop it, and mount the right volume. If its data is truly lost, start the runbook lost-peer: a new node takes
        its place and copies everything from the leader.
  - id: member
    title: It was removed from the cluster
    when: node_answers && (says_removed || serves_old_secrets)
    say:
      - when: says_removed
        say: "`${inputs.node}` says that it was removed from the cluster. Do not unseal it."
      - else: >-
          `${inputs.node}` was removed from the cluster: raft does not list it, but it still answers reads. Stop it at
          once: it serves old secrets.
      - Wipe its data directory before it joins again.
      - Wipe this node's directory only, never that of a node which still serves.
    finish: stopped
  - id: seal
    title: Read its seal
    when: node_answers
    check: vault.seal-status
    with: { node: "${inputs.node}" }
    shows:
      - when: result.sealed
        say: Sealed.
      - else: Not sealed.
      - when: result.auto_unseal
        say: Seal `${result.type}`, which unseals by itself.
      - else: >-
          Seal `${result.type}`, threshold ${result.threshold} of ${result.shares};
          ${count(result.progress, "key share")} entered.
  - id: leaderless
    title: Not sealed, and yet no leader?
    when: has(steps.seal) && !steps.seal.sealed && !leader.known
    check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` leads by now."
      no: No node leads.
    otherwise:
      finish: stopped
      say:
        - "`${inputs.node}` is not sealed, but no node leads: the cluster serves nothing."
        - when: result.address != ""
          say: >-
            Other nodes name a leader at ${result.address}, which does not answer sealwatch. Check whether only
            sealwatch cannot reach it.
        - when: nodes.majority
          say: >-
            ${nodes.unsealed} of ${nodes.expected} nodes are unsealed, which is enough for an election. It takes some
            seconds. If there is no leader in a minute, check on every node the network on the cluster port (8201), the
            clock, and the disk (full, or slow). The server's log says why no candidate wins.
        - else: Only ${nodes.unsealed_voters} of ${nodes.voters} ${voter}s are unsealed, and ${nodes.quorum} are needed.
        - when: "!nodes.majority && nodes.sealed > 0"
          say: "Sealed: ${nodes.sealed_nodes}; start this runbook for one of them."
        - when: "!nodes.majority"
          say: >-
            Bring the other nodes back with the same address and the same data: that alone restores a majority. If you
            cannot, first copy the data directory of every survivor, and wake the owner of the cluster.
        - Wipe nothing, and remove or initialise no node.
  - id: already
    title: Is it unsealed already?
    when: has(steps.seal) && !steps.seal.sealed
    check: vault.seal-status
    with: { node: "${inputs.node}" }
    expect: result.sealed
    shows:
      yes: It is sealed again.
      no: It is unsealed.
    otherwise:
      finish: resolved
      say: "`${inputs.node}` is not sealed any more, and a node leads."
  - id: summary
    title: What this means
    say:
      - when: nodes.sealed == nodes.expected
        say: ALL nodes are sealed (${nodes.sealed_nodes}).
      - elseWhen: nodes.sealed > 0
        say: >-
          ${nodes.sealed} of ${nodes.expected} nodes sealed (${nodes.sealed_nodes}), ${nodes.unreachable} unreachable.
      - else: 0 of ${count(nodes.expected, "node")} sealed, ${nodes.unreachable} unreachable.
      - when: leader.known && nodes.margin > 0
        say: "`${leader.node}` leads, so the cluster serves, and can lose ${nodes.margin} more."
      - elseWhen: leader.known
        say: "`${leader.node}` leads, so the cluster serves, but the next loss stops it: restart nothing."
      - elseWhen: nodes.majority
        say: >-
          No node leads, so the cluster serves nothing. Enough nodes are unsealed for an election. If there is no leader
          in a minute, check the network on the cluster port (8201), clocks and disks.
      - else: >-
          No node leads, so the cluster serves nothing. It needs ${count(nodes.quorum, "unsealed " + voter)}, and has
          ${nodes.unsealed_voters}.
      - when: has(steps.deliberate) && steps.deliberate.on_purpose != ""
        say: ${steps.deliberate.on_purpose}
      - elseWhen: spared.size() > 0
        say: "Do not unseal ${spared}: sealed on purpose."
      - elseWhen: has(steps.deliberate) && steps.deliberate.is.sealed_on_purpose != "unknown"
        say: No emergency seal is in force, as far as sealwatch knows; if you know of one, abort.
      - else: "sealwatch cannot tell whether it was sealed on purpose: ask in the channel before you unseal anything."
      - when: "!has(steps.seal)"
        say: >-
          `${inputs.node}` does not answer. With this seal, a node that cannot get its key looks like that: it exits
          while it starts, again and again.
  - id: membership
    title: Does raft still list it?
    when: has(steps.seal) && leader.known && nodes.ha != "lock"
    check: vault.raft-peers
    with: { node: "${inputs.node}" }
    onFailure: continue
    expect: result.peer_known
    shows:
      yes: Raft lists it as `${result.peer_id}`.
      no: Raft does not list it.
    otherwise:
      finish: stopped
      say:
        - "`${inputs.node}` is sealed, but it is not a member any more: raft lists ${result.voter_names}."
        - It was removed earlier and came back with its old data.
        - when: product == "vault"
          say: "Do not unseal it: from 1.19 on Vault refuses the shares, and an older one would serve only old data."
        - else: "Do not unseal it: OpenBao does not tell it that it was removed, and it would serve only old data."
        - Stop it and wipe its raft data before it joins again. Wipe this node's data only.
  - point: before-unseal
  - id: migration
    phase: Unseal
    title: Finish the seal migration
    when: has(steps.seal) && steps.seal.migration
    remedy: { kind: unseal, node: "${inputs.node}" }
    manual: |-
      A seal migration is pending on `${inputs.node}`, so the usual way does not unseal it.
      Ask the person who began the migration. To finish it, enter the key shares of the *old* seal with `-migrate`.
      Type shares into the prompt only. Never into Slack, never on the command line.
    commands:
      - when: on_kubernetes
        run: >-
          kubectl exec -it -n ${in_namespace} ${steps.?pod.?name.orValue(inputs.node)} -- ${program} operator unseal
          -migrate
      - else: ${program} operator unseal -migrate -address=${steps.seal.address}
    watch:
      check: vault.seal-status
      with: { node: "${inputs.node}" }
      until: "!result.sealed"
      progress: ${result.progress} of ${count(result.threshold, "key share")} entered
  - id: queue
    title: Which nodes are sealed now?
    when: has(steps.seal) && !steps.seal.auto_unseal && !steps.seal.migration
    check: vault.cluster-nodes
    shows:
      - when: result.sealed > 0
        say: ${result.sealed_nodes}.
      - else: None.
      - ${result.unsealed} of ${count(result.expected, "node")} unsealed, ${result.quorum} needed.
  - id: each
    title: Enter the key shares, node by node
    when: has(steps.queue)
    # The node that the run was started for comes first.
    forEach: >-
      steps.queue.sealed_nodes.filter(n, n == inputs.node)
      + steps.queue.sealed_nodes.filter(n, n != inputs.node && !(n in spared))
    as: node
    steps:
      - id: now
        title: Is `${node}` still sealed?
        check: vault.seal-status
        with: { node: "${node}" }
        onFailure: continue
        expect: result.sealed
        shows:
          yes: Yes; ${result.progress} of ${count(result.threshold, "key share")} entered.
          no: No.
        otherwise: { say: "`${node}` is unsealed by now." }
      - id: its_pod
        title: Which pod runs `${node}`?
        when: steps.kube.reads && has(steps.now) && steps.now.sealed
        check: kubernetes.pod
        with: { node: "${node}" }
        onFailure: continue
        shows: ${result.summary}.
      - id: key_shares
        title: Enter the key shares at `${node}`
        when: has(steps.now) && steps.now.sealed
        remedy: { kind: unseal, node: "${node}" }
        manual:
          - when: on_kubernetes
            say: >
              ${steps.now.threshold} of the ${steps.now.shares} holders of key shares each run this command, which
              opens a prompt in this node's pod.
          - else: >
              ${steps.now.threshold} of the ${steps.now.shares} holders of key shares each run this command,
              against this node's own address.
          - >
            It asks for the share. Type it into the prompt only: never into Slack, never on the command line.
          - when: key_holders == ""
            say: |
              sealwatch knows neither the shares nor who holds them; ask the owner of the cluster.
          - >
            The count below names its attempt. If the attempt changes or the count falls back, the unsealing was reset
            or the node restarted: all holders enter their shares again.
          - >
            If the count falls back right after the *last* share, the shares do not fit, and entering them again changes
            nothing. Was a snapshot restored? Then restart `${node}`, which is sealed anyway, and use the key shares of
            the cluster that the snapshot is from.
          - when: leader.known
            say: The cluster serves meanwhile.
          - else: >-
              The cluster serves nothing until ${count(nodes.quorum, "node is", "nodes are")} unsealed. Ask the holders
              to stay until the last node is unsealed.
        commands:
          - when: on_kubernetes
            run: >-
              kubectl exec -it -n ${in_namespace} ${steps.?its_pod.?name.orValue(node)} -- ${program} operator unseal
          - else: ${program} operator unseal -address=${steps.now.address}
        watch:
          check: vault.seal-status
          with: { node: "${node}" }
          until: "!result.sealed"
          progress:
            - when: result.attempt != ""
              say: ${result.progress} of ${count(result.threshold, "key share")} entered, attempt ${result.attempt}
            - else: ${result.progress} of ${count(result.threshold, "key share")} entered
  - id: kms
    title: Bring the key service and the nodes back
    when: "!has(steps.seal) || (steps.seal.auto_unseal && !steps.seal.migration)"
    include: kms-unavailable
  - id: unsealed
    phase: Verify
    title: Does it serve again?
    wait: vault.health
    with: { node: "${inputs.node}" }
    until: result.unsealed
    progress:
      - when: result.unsealed
        say: It is unsealed (${result.status_code}).
      - else: It is not unsealed yet (${result.status_code}).
    timeout: 2m
  - id: after
    title: Look at all nodes again
    check: vault.cluster-nodes
    shows: >-
      ${result.unsealed} of ${count(result.expected, "node")} unsealed, ${result.sealed} sealed, ${result.unreachable}
      unreachable.
  - id: election
    title: Wait for a leader
    when: after.majority
    wait: vault.leader
    until: result.known
    progress:
      - when: result.known
        say: "`${result.node}` leads."
      - else: No node leads yet. An election takes some seconds.
    timeout: 1m
    onFailure: continue
  - id: led
    title: Does a node lead now?
    check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` leads."
      no: No node leads.
    otherwise:
      finish: stopped
      say:
        - "`${inputs.node}` is unsealed, but no node leads, so the cluster serves nothing yet."
        - ${after.unsealed_voters} of ${after.voters} ${voter}s are unsealed, ${after.quorum} are needed.
        - when: after.sealed > 0
          say: "Still sealed: ${after.sealed_nodes}. Start this runbook for one of them."
        - when: after.majority
          say: >-
            Enough nodes are unsealed for an election, so check on every node the network on the cluster port (8201),
            the clock, and the disk (full, or slow).
        - elseWhen: after.unreachable > 0
          say: >-
            No answer from ${after.unreachable_nodes}. Bring lost nodes back with the same address and the same data. If
            you cannot, first copy the data directory of every survivor.
        - Wipe nothing.
  - id: listed
    title: Does raft list it?
    when: nodes.ha != "lock"
    check: vault.raft-peers
    with: { node: "${inputs.node}" }
    onFailure: continue
    expect: result.peer_known
    shows:
      yes: "Raft lists it as `${result.peer_id}`: ${count(result.voters, 'voter')}, ${result.healthy_voters} healthy."
      no: "Raft does not list it: ${count(result.voters, 'voter')}, ${result.healthy_voters} healthy."
    otherwise:
      finish: stopped
      say: >-
        `${inputs.node}` is unsealed, but it is not a member any more: every member that raft lists is another
        configured node (${result.voter_names}). It was removed earlier and came back with its old data, so it serves
        only old data. Stop it and wipe its raft data before it joins again. Wipe this node's data only.
  - id: caught_up
    title: Has it caught up with the leader?
    when: has(steps.listed)
    wait: vault.caught-up
    with: { node: "${inputs.node}" }
    until: result.caught_up && result.healthy
    progress:
      - when: result.caught_up
        say: It has caught up.
      - else: It is behind the leader.
      - when: "!result.healthy"
        say: Autopilot does not call it healthy yet.
    timeout: 3m
  - id: others
    title: Have the others caught up?
    forEach: >-
      after.unsealed_nodes.filter(n, n != inputs.node
      && (n in nodes.sealed_nodes || (has(steps.queue) && n in steps.queue.sealed_nodes)))
    as: node
    steps:
      - id: caught
        title: Has `${node}` caught up?
        wait: vault.caught-up
        with: { node: "${node}" }
        until: result.caught_up && result.healthy
        progress:
          - when: result.caught_up
            say: It has caught up.
          - else: It is behind the leader.
          - when: "!result.healthy"
            say: Autopilot does not call it healthy yet.
        timeout: 3m
        onFailure: continue
  - point: after-unseal
  - id: done
    title: What comes next
    say:
      - when: has(steps.caught_up)
        say: "`${inputs.node}` is unsealed and has caught up."
      - else: "`${inputs.node}` is unsealed. Whether it has caught up was not verified."
      - when: nodes.ha != "lock" && !has(steps.listed)
        say: >-
          The step "Does raft list it?" could not tell, and says why. sealwatch needs `clusters[].token` with the policy
          that `sealwatch policy all` prints, and `raftNodeId` for every node whose id in raft is not its name. To check
          by hand, run `${program} operator raft autopilot state`.
      - "`${steps.led.node}` leads."
      - ${after.unsealed} of ${count(after.expected, "node is", "nodes are")} unsealed.
      - when: after.sealed > 0
        say: "Still sealed: ${after.sealed_nodes}. Start this runbook for one of them."
      - Before you sleep, find out why `${inputs.node}` was sealed.
      - when: has(steps.log)
        say: >-
          The first steps show its pod and its log as this run found them. If they do not explain it, look for sys/seal
          in the last lines of its own audit log.
      - else: Read its log around the restart, and look for sys/seal in the last lines of its own audit log.
