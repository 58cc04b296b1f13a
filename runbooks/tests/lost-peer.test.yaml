# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: lost-peer
inputs: { cluster: prod, node: vault-2 }
cluster: { faults: [{ stop: vault-2 }] }
tests:
  - name: a stopped node is started, and nobody is asked to give it up
    changes: [{ when: start_node, after: 10s, do: [{ start: vault-2 }, { unseal: vault-2 }] }]
    expect:
      neverReaches: [gone, remove]
      commands: [systemctl start openbao]
      says: [vault-2 is a healthy member again.]
      outcome: resolved
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: saying that the start is done gives up nothing
    people: [{ at: start_node, confirm: true, refused: not-now }, { at: start_node, abort: tomorrow }]
    expect: { neverReaches: [gone, remove], outcome: aborted }

  - name: someone who said by mistake that the machine is gone gets back to the start
    changes: [{ when: go_on, is: ended, after: 10s, do: [{ start: vault-2 }, { unseal: vault-2 }] }]
    people: [{ at: start_node, answer: gone }, { at: gone, skip: Its data is intact }, { at: go_on, answer: true }]
    expect: { neverReaches: [remove], outcome: resolved, cluster: { members: [vault-0, vault-1, vault-2] } }

  - name: the peer is gone for good, and two people remove it
    people:
      - &machine_is_gone { at: start_node, answer: gone }
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect: &removed
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, danger: destructive, approvals: 2, outcome: agreed }]
      outcome: resolved
      cluster: { leader: vault-0, members: [vault-0, vault-1] }
      neverReaches: [joined]
      says:
        - "3 voters, 2 healthy; without vault-2 2 voters, 2 healthy, 2 needed"
        - "One more failure takes prod down."
      saysNot: [KMS]

  - name: a node that hangs is not lost, and nothing offers to remove it
    cluster: { faults: [{ freeze: vault-2 }] }
    changes:
      - { when: cause, after: 10s, do: [{ thaw: vault-2 }] }
    expect: { neverReaches: [gone], outcome: resolved, cluster: { members: [vault-0, vault-1, vault-2] } }

  - name: HashiCorp's server is asked the same way
    cluster: { product: vault }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect: *removed

  - name: only the right people pass the gate, each once, with the cluster's name
    people:
      - *machine_is_gone
      - { at: gone, by: viewer, confirm: true, refused: role }
      - { at: gone, confirm: true }
      - { at: remove, approve: prod, refused: role }
      - { at: remove, by: approver, approve: true, refused: phrase }
      - { at: remove, by: approver, approve: staging, refused: phrase }
      - { at: remove, by: approver, approve: prod }
      - { at: remove, by: approver, approve: prod, refused: voted-already }
      - { at: remove, by: second, breakGlass: it is late, refused: break-glass }
      - { at: remove, by: second, approve: prod }
      - { at: replace, answer: finish }
    expect: *removed

  - name: who starts the run does not approve it, whatever their role
    by: admin
    people:
      - *machine_is_gone
      - { at: gone, by: admin, confirm: true }
      - { at: remove, by: admin, approve: prod, refused: self-approval }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect: *removed

  - name: one person goes past the gate where the configuration allows it
    breakGlass: admin
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: approver, breakGlass: nobody else answers, refused: break-glass }
      - { at: remove, by: admin, breakGlass: nobody else answers }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: broken }]
      outcome: resolved
      says: [nobody else answers]
      cluster: { members: [vault-0, vault-1] }

  - name: without a leader, the sealed node is unsealed before the removal
    cluster: { faults: [{ stop: vault-2 }, { seal: vault-1 }] }
    changes:
      - { when: "each[0].key_shares", after: 10s, do: [{ unseal: vault-1 }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved

  - name: two stopped nodes are started
    cluster: { faults: [{ stop: [vault-2, vault-0] }] }
    changes:
      - { when: start_node, after: 10s, do: [{ start: [vault-0, vault-2] }, { unseal: [vault-0, vault-2] }] }
    expect: { neverReaches: [remove], outcome: resolved, cluster: { members: [vault-0, vault-1, vault-2] } }

  - name: the node serves, so it is not removed
    cluster: { faults: [] }
    expect:
      reaches: [silent]
      neverReaches: [gone]
      outcome: stopped
      cluster: { members: [vault-0, vault-1, vault-2] }
      says: ["`vault-2` answers. Do not remove it."]

  - name: the node is sealed, so it is unsealed and not removed
    cluster: { faults: [{ seal: vault-2 }] }
    changes:
      - { when: "each[0].key_shares", after: 10s, do: [{ unseal: vault-2 }] }
    expect: { neverReaches: [remove], outcome: resolved, cluster: { members: [vault-0, vault-1, vault-2] } }

  - name: a node that came back empty, and does not join, may be removed
    cluster: { faults: [{ empty: vault-2 }] }
    people:
      - { at: join_empty, skip: it does not join }
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      failures: [{ step: settle, reason: timeout }]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1] }

  - name: somebody else removed it, so only the replacement is left
    cluster: { faults: [{ expel: vault-2 }, { stop: vault-2 }] }
    people: [{ at: replace, answer: finish }]
    expect: { neverReaches: [gone], outcome: resolved, says: ["`vault-2` is not a member of raft"] }

  - name: which member it is cannot be told, so nothing is removed
    cluster: { unmatched: [vault-2] }
    people: [*machine_is_gone, { at: gone, confirm: true }, { at: remove, abort: raft has made up the ids }]
    expect:
      failures: [{ step: quiet, reason: timeout }, { step: remove, reason: refused }]
      outcome: aborted
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: the leader is given time to give the node up
    cluster: { faults: [] }
    changes: [{ when: look.leader, do: [{ stop: vault-2 }] }]
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect: *removed

  - name: a node that raft hears and we do not is never given up
    cluster: { faults: [{ isolate: vault-2 }] }
    people:
      [
        *machine_is_gone,
        { at: gone, confirm: true },
        { at: remove, skip: our network is broken },
        { at: go_on, answer: false },
      ]
    expect:
      failures: [{ step: quiet, reason: timeout }, { step: remove, reason: refused }]
      outcome: stopped
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: too few voters that we see healthy would remain
    cluster: { nodes: 5, faults: [{ stop: vault-2 }, { isolate: [vault-3, vault-4] }] }
    people:
      - { at: start_node, skip: they are running }
      - { at: gone, confirm: true }
      - { at: gone, skip: it runs }
      - { at: gone, skip: it runs }
      - { at: go_on, answer: false }
      - { at: go_on, answer: false }
      - { at: remove, abort: our network first }
    expect: { failures: [{ step: remove, reason: refused }], outcome: aborted }

  - name: the machine can come back, so the run is aborted before anybody is asked to approve
    people: [*machine_is_gone, { at: gone, abort: the volume is whole }]
    expect:
      outcome: aborted
      says: [the volume is whole]
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: nothing is removed unless a person confirms the loss
    people: [*machine_is_gone, { at: gone, skip: its data is intact }, { at: go_on, answer: false }]
    expect: { neverReaches: [remove], outcome: stopped }

  - name: the node comes back before anybody is asked to approve
    changes: [{ when: gone, do: [{ start: vault-2 }, { unseal: vault-2 }] }]
    people: [*machine_is_gone]
    expect: { neverReaches: [remove], outcome: resolved, cluster: { members: [vault-0, vault-1, vault-2] } }

  - name: the token for actions may not do it, and nobody is asked to approve
    cluster: { faults: [{ stop: vault-2 }, { deny: actions }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, abort: the policy is wrong }
    expect:
      failures: [{ step: remove, reason: refused }]
      outcome: aborted
      says: [the token for actions may not do it]

  - name: one of two says no, and nothing is called
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: approver, approve: prod }
      - { at: remove, by: second, reject: the new node is not ready }
      - { at: remove, abort: not tonight }
    expect:
      gates: [{ step: remove, outcome: rejected }]
      failures: [{ step: remove, reason: refused }]
      outcome: aborted
      says: [the new node is not ready]
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: nobody comes, the gate expires, and it is asked again
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, expire: true }
      - { at: remove, retry: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: expired }, { step: remove, outcome: agreed }]
      failures: [{ step: remove, reason: refused }]
      outcome: resolved
      says: [nobody else approved within 15m]
      cluster: { members: [vault-0, vault-1] }

  - name: a yes that is too old does not count
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: approver, approve: prod }
      - { at: remove, by: second, after: 11m, approve: prod }
      - { at: remove, by: approver, approve: prod }
      - { at: replace, answer: finish }
    expect: *removed

  - name: another node is lost while people decide, which voids what they agreed to
    cluster: { nodes: 5 }
    changes:
      [
        { when: remove, is: agreed, do: [{ stop: vault-3 }] },
        { when: start_node, after: 10s, do: [{ start: vault-3 }, { unseal: vault-3 }] },
      ]
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: voided }, { step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1, vault-3, vault-4] }

  - name: the node comes back while people decide, and nothing is called
    changes: [{ when: remove, is: gate, do: [{ start: vault-2 }, { unseal: vault-2 }] }]
    people: [*machine_is_gone, { at: gone, confirm: true }]
    expect:
      {
        gates: [{ step: remove, outcome: voided }],
        outcome: resolved,
        cluster: { members: [vault-0, vault-1, vault-2] },
      }

  - name: the alert is resolved while people decide, which closes the gate and holds the call back
    alert: true
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, alert: resolved }
      - { at: remove, by: viewer, reopen: true, refused: role }
      - { at: remove, abort: the alert is over }
    expect:
      gates: [{ step: remove, outcome: voided }]
      outcome: aborted
      says: [the alert was resolved]

  - name: the call is needed although the alert is resolved, so it is asked for anew
    alert: true
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, alert: resolved }
      - { at: remove, reopen: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: voided }, { step: remove, outcome: agreed }]
      outcome: resolved

  - name: the alert fires again, so it is asked for anew by itself
    alert: true
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, alert: resolved }
      - { at: remove, alert: firing }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: voided }, { step: remove, outcome: agreed }]
      outcome: resolved

  - name: the leader changes while people decide, so they are asked again
    cluster: { nodes: 5 }
    changes:
      [
        { when: remove, is: agreed, do: [{ seal: vault-0 }] },
        { when: "each[0].key_shares", after: 10s, do: [{ unseal: vault-0 }] },
      ]
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-1]
      gates: [{ step: remove, outcome: voided }, { step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { leader: vault-1, members: [vault-0, vault-1, vault-3, vault-4] }

  - name: the connection breaks after the effect, and the effect is seen
    changes:
      - { when: remove, is: agreed, do: [{ fail: { path: sys/storage/raft/remove-peer, with: drop-after-effect } }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1] }
      says: [the call was not made again]

  - name: the connection breaks before the effect, and it takes another yes to call again
    changes: [{ when: remove, is: agreed, do: [{ fail: { path: sys/storage/raft/remove-peer, with: drop-before } }] }]
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }, { step: remove, outcome: agreed }]
      outcome: resolved
      says: [The call took no effect]
      cluster: { members: [vault-0, vault-1] }

  - name: nobody leads after the call, so nobody knows whether it took effect until somebody looks
    changes:
      - { when: remove, is: called, do: [{ fail: { path: sys/storage/raft/remove-peer, with: drop-after-effect } }] }
      - { when: remove, is: answered, do: [{ seal: vault-1 }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: remove, markDone: I looked, refused: role }
      - { at: remove, by: approver, markDone: vault-1's log shows the new configuration }
      - { at: "each[0].key_shares", abort: unseal vault-1 first }
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: aborted
      says: [vault-1's log shows the new configuration]
      cluster: { leader: none, sealed: [vault-1] }

  - name: a node that seals after the removal is unsealed in the same run
    changes:
      - { when: remove, is: ended, do: [{ seal: vault-1 }] }
      - { when: "each[0].key_shares", after: 10s, do: [{ unseal: vault-1 }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: finish }
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved

  - name: a replacement with the same name joins, is unsealed, and is followed until it has caught up
    cluster: { faults: [{ stop: vault-2 }], votesAfter: 10s }
    changes:
      - { when: joined, after: 10s, do: [{ empty: vault-2 }, { join: vault-2 }, { unseal: vault-2 }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: joined, answer: prod }
    expect:
      reaches: [joined, next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1, vault-2] }
      says: ["the key holders unseal it", "3 of 3 voters are healthy. Failure tolerance: 1."]

  - name: a replacement unseals by itself
    cluster: { seal: awskms, faults: [{ stop: vault-2 }] }
    changes: [{ when: joined, after: 10s, do: [{ empty: vault-2 }, { join: vault-2 }] }]
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: joined, answer: prod }
    expect:
      reaches: [joined, next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1, vault-2] }
      says: [only looks lost]
      saysNot: [key holders]

  - name: no replacement comes, and the run ends with the margin
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: joined, answer: prod }
      - { at: joined, skip: the new machine comes on Monday }
      - { at: go_on, answer: false }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1] }
      says: ["One more failure takes prod down."]

  - name: nobody says whether there will be a replacement
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, skip: that is decided tomorrow }
    expect:
      reaches: [next]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1] }

  - name: the replacement joins, and dies before it votes
    cluster: { faults: [{ stop: vault-2 }], votesAfter: 2h }
    changes:
      - { when: joined, after: 10s, do: [{ empty: vault-2 }, { join: vault-2 }, { unseal: vault-2 }] }
      - { when: catch_up, after: 10s, do: [{ stop: vault-2 }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: joined, answer: prod }
      - { at: start_node, abort: another machine is made ready }
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: aborted

  - name: a dry run says what would be called and who must approve, and calls nothing
    dryRun: true
    expect:
      reaches: [gone, remove, next]
      outcome: planned
      says: ["Would call: POST sys/storage/raft/remove-peer", 2 people must approve. It could be done now.]
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: a single server without raft
    cluster: { storage: file, faults: [] }
    inputs: { node: vault-0 }
    expect:
      reaches: [silent]
      neverReaches: [gone]
      outcome: stopped
      says: ["`vault-0` answers. Do not remove it."]

  - name: on Kubernetes the claim is deleted and the pod evicted, each behind its gate
    cluster: { seal: awskms, kubernetes: { log: ["error: input/output error"], events: { BackOff: It crashes } } }
    changes: [{ when: joined, do: [{ join: vault-2 }] }]
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: wipe, by: [approver, second], approve: prod }
      - { at: evict, by: approver, approve: true }
    expect:
      reaches: [pod, host, events, log, claims, joined, next]
      neverReaches: [pod_now, claims_now]
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-2, evict vault-2]
      gates:
        [
          { step: remove, outcome: agreed },
          { step: wipe, danger: destructive, approvals: 2, outcome: agreed },
          { step: evict, outcome: agreed },
        ]
      outcome: resolved
      says: [CrashLoopBackOff, "data-vault-2: Bound, 10Gi", It crashes, input/output error, Do not restart it again.]
      saysNot: [systemctl, kubectl delete]
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: a pod on a lost host is not evicted, and only people force its deletion
    cluster: { kubernetes: { stranded: [vault-2] } }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: wipe, by: [approver, second], approve: prod }
      - { at: joined, abort: the host may still run }
    expect:
      reaches: [pod_now, claims_now]
      neverReaches: [evict]
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-2]
      gates: [{ step: remove, outcome: agreed }, { step: wipe, outcome: agreed }]
      outcome: aborted
      commands:
        - kubectl get pods -n vault -o wide
        - kubectl logs -n vault vault-2 --tail=200
        - kubectl delete pod vault-2 -n vault
        - kubectl exec -it -n vault vault-2 -- bao operator unseal
      says: ["may only be disconnected", "--grace-period=0 --force", "its host is powered off"]

  - name: a pod that was replaced while people decide is not restarted again
    cluster: { kubernetes: {} }
    changes: [{ when: evict, is: gate, do: [{ kubernetes: { recreate: [vault-2] } }] }]
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: wipe, by: [approver, second], approve: prod }
      - { at: evict, by: approver, approve: true }
      - { at: evict, retry: true }
      - { at: evict, skip: it was replaced }
      - { at: joined, abort: the holders come tomorrow }
    expect:
      reaches: [log]
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-2]
      gates: [{ step: remove, outcome: agreed }, { step: wipe, outcome: agreed }, { step: evict, outcome: voided }]
      failures: [{ step: evict, reason: refused }, { step: evict, reason: refused }]
      outcome: aborted
      says: [Do not restart it again.]
      commands:
        [
          kubectl get pods -n vault -o wide,
          kubectl logs -n vault vault-2 --tail=200,
          kubectl exec -it -n vault vault-2 -- bao operator unseal,
        ]

  - name: the eviction is not approved, so people delete the pod
    cluster: { kubernetes: {} }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: wipe, by: [approver, second], approve: prod }
      - { at: evict, expire: true }
      - { at: evict, retry: true }
      - { at: evict, by: approver, reject: I do it myself }
      - { at: evict, skip: by hand }
      - { at: joined, abort: not now }
    expect:
      calls: [vault.raft-remove-peer on vault-0, delete-claim data-vault-2]
      gates:
        [
          { step: remove, outcome: agreed },
          { step: wipe, outcome: agreed },
          { step: evict, outcome: expired },
          { step: evict, outcome: rejected },
        ]
      failures: [{ step: evict, reason: refused }, { step: evict, reason: refused }]
      outcome: aborted
      commands:
        [
          kubectl get pods -n vault -o wide,
          kubectl logs -n vault vault-2 --tail=200,
          kubectl delete pod vault-2 -n vault,
        ]

  - name: the claim is not deleted, so the pod is not evicted, and people get both commands
    cluster: { kubernetes: {} }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: wipe, expire: true }
      - { at: wipe, retry: true }
      - { at: wipe, by: approver, reject: copy it first }
      - { at: wipe, skip: by hand }
      - { at: joined, answer: prod }
      - { at: joined, abort: not now }
    expect:
      reaches: [log]
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }, { step: wipe, outcome: expired }, { step: wipe, outcome: rejected }]
      failures: [{ step: wipe, reason: refused }, { step: wipe, reason: refused }]
      outcome: aborted
      commands:
        [
          kubectl get pods -n vault -o wide,
          kubectl logs -n vault vault-2 --tail=200,
          kubectl delete pvc data-vault-2 -n vault --wait=false,
          kubectl delete pod vault-2 -n vault,
        ]

  - name: the Role loses its rights in the middle, so the commands come with a warning
    cluster: { kubernetes: {} }
    changes:
      - { when: host, do: [{ kubernetes: { deny: [get pods, list events] } }] }
      - { when: wipe, is: gate, do: [{ kubernetes: { deny: [get pods, delete persistentvolumeclaims] } }] }
      - { when: pod_now, is: ended, do: [{ kubernetes: { deny: [list persistentvolumeclaims] } }] }
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: replace, answer: replace }
      - { at: wipe, by: [approver, second], approve: prod }
      - { at: wipe, retry: true }
      - { at: wipe, skip: by hand }
      - { at: joined, answer: prod }
      - { at: joined, abort: not now }
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }, { step: wipe, outcome: voided }]
      failures:
        - { step: host, reason: denied }
        - { step: events, reason: denied }
        - { step: pod_crash, reason: denied }
        - { step: log, reason: denied }
        - { step: pod, reason: denied }
        - { step: events, reason: denied }
        - { step: pod, reason: denied }
        - { step: events, reason: denied }
        - { step: wipe, reason: refused }
        - { step: wipe, reason: refused }
        - { step: pod_now, reason: denied }
        - { step: claims_now, reason: denied }
      outcome: aborted
      commands:
        [
          kubectl get pods -n vault -o wide,
          kubectl logs -n vault vault-2 --tail=200,
          kubectl delete pvc data-vault-2 -n vault --wait=false,
          kubectl delete pod vault-2 -n vault,
        ]
      says: ["Do not delete one that was just recreated."]

  - name: people decide without the pod and its claims if sealwatch may not read them
    cluster: { kubernetes: { deny: [get pods, list persistentvolumeclaims] } }
    people: [*machine_is_gone, { at: gone, abort: the volume is whole }]
    expect:
      reaches: [events]
      failures: [{ step: pod, reason: denied }, { step: pod, reason: denied }, { step: volumes, reason: denied }]
      outcome: aborted
      says: ["is not lost while its volume is intact"]

  - name: without raft there is no member to remove
    cluster: { storage: consul, faults: [{ stop: vault-2 }] }
    changes:
      - { when: start_node, after: 10s, do: [{ start: vault-2 }, { unseal: vault-2 }] }
    expect: { neverReaches: [gone], outcome: resolved, saysNot: [raft] }

  - name: a node that is still a member is not wiped
    people:
      - *machine_is_gone
      - { at: gone, confirm: true }
      - { at: remove, by: approver, reject: it may come back }
      - { at: remove, skip: rejected }
      - { at: go_on, answer: false }
    expect:
      neverReaches: [replace, wipe, joined]
      gates: [{ step: remove, outcome: rejected }]
      failures: [{ step: remove, reason: refused }]
      outcome: stopped

  - name: a scheduled run names the next step, and ends
    attended: false
    expect: { neverReaches: [gone], outcome: stopped }
