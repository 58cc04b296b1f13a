# Removes a lost node from raft, and lets it join again empty.
steps:
  - id: quiet
    title: Has the leader lost contact with it?
    when: kind == "remove" && next.member_address == "" && next.verified && !still_runs
    wait: vault.raft-peers
    with: &node { node: "${next.node}" }
    until: "!result.peer_heard && !result.peer_healthy"
    every: 2s
    timeout: 2m
    onFailure: continue
  - id: remove
    title: ${next.title}
    when: removes
    do: vault.raft-remove-peer
    with: { node: "${next.node}", running: "${still_runs}" }
  - id: stop_old
    title: ${next.title}
    when: kind == "stop"
    remedy: { kind: stop, node: "${next.nodes}", outage: true, despite: [hanging-takeover] }
    manual:
      - { when: next.subject == "problem", say: "${next.advice}" }
      - else: Nodes with old data serve old secrets, and can elect their own leader.
      - { only: kubernetes, say: "A pod cannot stay stopped: detach its old volume, and delete the pod." }
      - else: Run this on ${next.nodes}.
    commands: [{ only: kubernetes, run: "${deletePodCommand(next.nodes)}" }, { else: "${stopCommand(next.nodes)}" }]
    textFirst: in_pods
    watch: &effect { check: cluster.next-step, with: { session: "${next.session}" }, until: result.progress == "done" }
  - id: replace
    title: Rejoin ${next.nodes} now?
    when: kind == "ask-rejoin"
    ask:
      - A node outside raft can only join with an empty data directory, on its own machine or a new one.
      - when: next.node_state == "unsealed"
        say: "`${next.node}` serves old secrets: take it out of the load balancer."
      - { when: next.voters_left <= next.quorum, say: "Until then, one more failure takes ${inputs.cluster} down." }
      - { when: next.warning != "", warning: "${next.warning}" }
    answer: { type: enum, options: [replace, finish] }
    labels: { replace: Rejoin now, finish: Finish without it }
  - id: rejoin
    when: kind == "rejoin"
    steps:
      - id: claims
        title: Its claims
        when: steps.k8s.reads
        check: kubernetes.volumes
        with: *node
        onFailure: continue
      # The claim goes first: Kubernetes keeps it until its pod ends, and the next pod then gets an empty one.
      - id: wipe
        title: Delete the data volume of `${next.node}`
        when: steps.k8s.acts && claim_seen
        do: kubernetes.delete-volume
        with: { node: "${next.node}", uid: "${steps.claims.data_uid}" }
      - id: evict
        title: Restart its pod with an empty volume
        when: has(steps.wipe) && may_evict
        do: kubernetes.restart-pod
        with:
          node: ${next.node}
          uid: ${steps.old_pod.uid}
          unsealed: ${next.node_state == "unsealed"}
          update: ${has_version}
      - id: not_evicted
        when: steps.k8s.reads && !has(steps.evict)
        steps:
          - { id: pod_now, title: Its pod now, check: kubernetes.pod, with: *node, onFailure: continue }
          - { id: claims_now, title: Its claims now, check: kubernetes.volumes, with: *node, onFailure: continue }
      - id: joined
        title: ${next.title}
        remedy:
          kind: wipe
          node: ${next.node}
          despite: [non-member]
          typed: wipe_by_hand
          irreversible: You discard any old raft data of `${next.node}`. It gets a new copy from the active node.
        rollback: The other nodes have all data. If the join fails, start it empty again.
        manual:
          - { only: hosts, say: "Run this on `${next.node}`, or on a new machine with its configuration." }
          - { elseWhen: pod_is_empty, say: A new pod starts with an empty volume., warning: Do not restart it again. }
          - { else: First check the age of pod and claim., warning: Do not delete one that was just recreated. }
          - when: pod_is_stranded && !pod_is_empty
            say: >-
              Add `--grace-period=0 --force` *only if the pod stays Terminating and its host is powered off*.
              Otherwise two servers may run as `${next.node}`.
          - when: peersCommand("", "").contains("RAFT_PATH") && (kind != "rejoin" || !in_pods)
            say: RAFT_PATH is `path` in `storage "raft"`.
          - { only: shamir, say: "Only once it runs empty, the key holders unseal it." }
        textFirst: in_pods
        commands:
          - { when: wipe_by_hand, run: "${rejoinCommand(next.node, next.version)}" }
          - { elseWhen: "!pod_is_empty", run: "${deletePodCommand(next.node)}" }
          - { only: shamir, run: "${unsealCommand(next.node)}" }
        labels: { skip: It does not join }
        ifSkipped: ${inputs.cluster} stays one node short for now. Do not start `${next.node}` with its old data.
        help:
          - "- `retry_join` must name a running node. Without it, run `${program} operator raft join ${next.leader_address}` on the new node."
          - "- Check the network: it must reach the leader's API, and the leader its cluster port (${ports})."
          - "- The old node ID and address can be used again. If its address is new, update sealwatch's configuration."
          - "- Its log: `${logCommand(next.node)}`"
        watch: *effect
names:
  # A dry run has one round, and would otherwise never show the call.
  removes: kind == "remove" || (dry_run && kind == "ask-lost" && !for_quorum)
  # Only a member with old data is removed while it runs.
  still_runs: kind == "remove" && next.node_state in ["sealed", "unsealed"]
  pod_is_new: has(steps.old_pod) && has(steps.pod_now) && steps.pod_now.uid != steps.old_pod.uid
  pod_is_stranded: (host_is_down && !pod_is_new) || steps.?pod_now.?terminating.orValue(false)
  claim_seen: has(steps.claims) && steps.claims.data_uid != ""
  claim_is_new: claim_seen && has(steps.claims_now) && steps.claims_now.data_uid != steps.claims.data_uid
  wipe_by_hand: "!has(steps.wipe) && !claim_is_new"
  pod_is_empty: has(steps.evict) || (claim_is_new && pod_is_new)
