# yaml-language-server: $schema=../docs/runbook-test.schema.json
runbook: high-latency
inputs: { cluster: prod }
tests:
  - name: nothing is slow, and it says so
    expect:
      path: [look, measure]
      outcome: resolved
      says:
        - "`prod` is healthy: nobody asked anything within 4.5 s"
        - start this runbook again in the middle of one

  - name: nobody leads, so nothing is slow
    cluster: { faults: [{ seal: [vault-1, vault-2] }] }
    expect:
      reaches: [leaderless]
      outcome: stopped
      says: [requests are not slow but fail, Start the runbook sealed-node.]

  - name: nobody leads because nodes are gone
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    expect:
      reaches: [leaderless]
      outcome: stopped
      says: [Start the runbook no-leader.]

  - name: the token may read nothing, so nothing is guessed
    cluster: { faults: [{ deny: reading }] }
    people: [{ at: measure, abort: the token is wrong }]
    expect:
      failures: [{ step: measure, reason: denied }, { step: $cancel.left_quota, reason: denied }]
      outcome: aborted

  - name: the leader is lost while it is measured, and people end it
    changes: [{ when: measure, do: [{ seal: [vault-0, vault-1] }] }]
    people: [{ at: measure, abort: nobody leads }]
    expect:
      failures: [{ step: measure, reason: no-leader }, { step: $cancel.left_quota, reason: no-leader }]
      outcome: aborted

  - name: the audit is slow
    cluster: { faults: [{ slow: audit }] }
    expect:
      reaches: [audit]
      neverReaches: [commits_before, leases_before]
      failures: [{ step: requests_before, reason: refused }]
      outcome: stopped
      says:
        - "`audit`: audit took 480 of 495 ms of a request; the device file_a alone 479 ms."
        - Start the runbook audit-device-failure. Make room

  - name: the audit hangs, the server's metrics with it
    cluster: { faults: [{ audit: blocks }] }
    expect:
      reaches: [audit]
      failures: [{ step: requests_before, reason: refused }]
      outcome: stopped
      says:
        - "but 2 of 2 authenticated reads did not within 2 s, and neither did its metrics"
        - "It is `vault-0` alone: the other nodes are fast."
        - Calls with a token hang, so no API call can mend it

  - name: the leases are a storm
    cluster: { faults: [{ slow: leases }] }
    expect:
      reaches: [leases]
      neverReaches: [audit]
      failures: [{ step: requests_before, reason: refused }]
      outcome: stopped
      says:
        - 300 more every second, and 4000 revocations wait
        - Start the runbook lease-explosion

  - name: the key service is slow, and Prometheus shows since when
    cluster:
      faults: [{ slow: seal }]
      prometheus:
        - { query: vault_core_handle_request, values: [4, 600] }
        - { query: vault_raft_commitTime, values: [5] }
        - { query: vault_expire_num_leases, values: [120, 121] }
    expect:
      reaches: [commits_before, leases_before, key_service]
      neverReaches: [audit, leases]
      outcome: stopped
      says:
        - A request took 4 ms an hour ago, 600 now; at most 600.
        - A commit took 5 ms an hour ago, 5 now
        - 120 leases an hour ago, 121 now
        - "`kms`: the seal took 500 ms a call"
        - "Nothing says that it is `vault-0` alone."
        - Start the runbook kms-unavailable. Restart no node

  - name: Prometheus knows the requests, and neither commits nor leases
    cluster: { faults: [{ slow: audit }], prometheus: [{ query: vault_core_handle_request, values: [4, 600] }] }
    expect:
      reaches: [commits_before, leases_before, audit]
      outcome: stopped
      says: [Prometheus has no such series.]

  - name: Prometheus does not know the cluster
    cluster: { faults: [{ slow: audit }], prometheus: [{ query: something_else, values: [1] }] }
    expect:
      reaches: [audit]
      outcome: stopped
      says: [Prometheus has no such series.]

  - name: one client is limited, its owner repairs it, and the quota is taken away again
    cluster: { faults: [{ slow: client }] }
    changes: [{ when: limited, do: [{ slow: none }] }]
    people:
      - { at: limit, by: viewer, approve: true, refused: role }
      - { at: limit, approve: true }
      - { at: repair_client, confirm: true }
      - { at: unlimit, approve: true }
    expect: &limited
      reaches: [limited, done]
      neverReaches: [audit, key_service, repair, again, hand_over, caught_up, step_down]
      failures: [{ step: requests_before, reason: refused }]
      calls: [vault.rate-limit-quota-set on vault-0, vault.rate-limit-quota-clear on vault-0]
      gates:
        - { step: limit, danger: reversible, approvals: 1, outcome: agreed }
        - { step: unlimit, danger: reversible, approvals: 1, outcome: agreed }
      outcome: resolved
      says:
        - 20 requests were served at a time, 100 % of them of client
        - most on secret/, which answers 900 a second
        - 90 requests every 1 s on secret/
        - Now each address gets 90 answers a second there
        - The quota is gone.
      saysNot: [192.0.2.7]

  - name: nobody comes to limit the client, then somebody says no, and somebody repairs it meanwhile
    cluster: { faults: [{ slow: client }] }
    changes: [{ when: repair_client, do: [{ slow: none }] }]
    people:
      - { at: limit, expire: true }
      - { at: limit, retry: true }
      - { at: limit, reject: it is the payment system }
      - { at: limit, skip: its owner is awake }
      - { at: repair_client, confirm: true }
    expect:
      reaches: [done]
      neverReaches: [limited, unlimit]
      failures:
        - { step: requests_before, reason: refused }
        - { step: limit, reason: refused }
        - { step: limit, reason: refused }
      gates: [{ step: limit, outcome: expired }, { step: limit, outcome: rejected }]
      outcome: resolved
      says: [It is not limited.]
      saysNot: [The quota is gone.]

  - name: Prometheus fails in the middle, which ends nothing
    cluster:
      faults: [{ slow: audit }]
      prometheus:
        - { query: vault_core_handle_request, values: [4, 495] }
        - { query: vault_, values: fails }
    expect:
      reaches: [audit]
      failures: [{ step: commits_before, reason: unreachable }, { step: leases_before, reason: unreachable }]
      outcome: stopped

  - name: nobody may set a quota, so the client is repaired without one
    cluster: { faults: [{ slow: client }, { deny: actions }] }
    changes: [{ when: repair_client, do: [{ slow: none }] }]
    people:
      - { at: limit, skip: the token may not }
      - { at: repair_client, skip: its owner did it }
    expect:
      reaches: [done]
      failures: [{ step: requests_before, reason: refused }, { step: limit, reason: refused }]
      outcome: resolved

  - name: the leader changes while people decide about the quota, so they are asked again, twice
    cluster: { nodes: 5, faults: [{ slow: client }] }
    changes:
      - { when: limit, is: agreed, do: [{ seal: vault-0 }] }
      - { when: limited, do: [{ slow: none }] }
      - { when: unlimit, is: agreed, do: [{ seal: vault-1 }] }
    people:
      - { at: limit, approve: true }
      - { at: limit, approve: true }
      - { at: repair_client, confirm: true }
      - { at: unlimit, reject: not yet }
      - { at: unlimit, retry: true }
      - { at: unlimit, expire: true }
      - { at: unlimit, retry: true }
      - { at: unlimit, approve: true }
      - { at: unlimit, approve: true }
    expect:
      reaches: [done]
      failures:
        - { step: requests_before, reason: refused }
        - { step: unlimit, reason: refused }
        - { step: unlimit, reason: refused }
      calls: [vault.rate-limit-quota-set on vault-1, vault.rate-limit-quota-clear on vault-2]
      gates:
        - { step: limit, outcome: voided }
        - { step: limit, outcome: agreed }
        - { step: unlimit, outcome: rejected }
        - { step: unlimit, outcome: expired }
        - { step: unlimit, outcome: voided }
        - { step: unlimit, outcome: agreed }
      outcome: resolved

  - name: the quota does not help, and whoever aborts is told that it is still there
    cluster: { faults: [{ slow: client }] }
    people:
      - { at: limit, approve: true }
      - { at: limited, after: 3m, abort: it asks from many addresses }
    expect:
      reaches: [$cancel.left_quota]
      failures: [{ step: requests_before, reason: refused }, { step: limited, reason: timeout }]
      calls: [vault.rate-limit-quota-set on vault-0]
      gates: [{ step: limit, outcome: agreed }]
      outcome: aborted
      says: [The quota high-latency still limits `secret/` to 90 requests a second from each address.]

  - name: the token for actions is gone when the quota is to be taken away
    cluster: { faults: [{ slow: client }] }
    changes:
      - { when: limited, do: [{ slow: none }] }
      - { when: repair_client, do: [{ deny: actions }] }
    people:
      - { at: limit, approve: true }
      - { at: repair_client, confirm: true }
      - { at: unlimit, abort: I do it by hand }
    expect:
      reaches: [$cancel.left_quota]
      failures: [{ step: requests_before, reason: refused }, { step: unlimit, reason: refused }]
      calls: [vault.rate-limit-quota-set on vault-0]
      gates: [{ step: limit, outcome: agreed }]
      outcome: aborted
      says: [The quota high-latency still limits `secret/`]

  - name: the leader's disk is slow, and somebody repairs it
    cluster: { faults: [{ slow: disk }] }
    changes: [{ when: repair, after: 1m, do: [{ slow: none }] }]
    expect:
      reaches: [repair, again, done]
      neverReaches: [limit, repair_client]
      failures: [{ step: requests_before, reason: refused }]
      outcome: resolved
      says:
        - "`storage`: a write took 300 ms until a majority had it, 280 of them on the leader's own disk."
        - "It is `vault-0` alone: the other nodes are fast."
        - Look at the disk of `vault-0`

  - name: the followers' disks are known to be fast when raft has made up the ids, as HashiCorp's chart lets it
    cluster: { product: vault, renamed: [vault-0, vault-1, vault-2], faults: [{ slow: disk }] }
    changes: [{ when: repair, after: 1m, do: [{ slow: none }] }]
    expect:
      reaches: [repair, done]
      failures: [{ step: requests_before, reason: refused }]
      outcome: resolved
      says: ["It is `vault-0` alone: the other nodes are fast."]

  - name: the leader's disk cannot be repaired tonight, so the leadership is handed over
    cluster: { faults: [{ slow: disk }] }
    changes: [{ when: step_down, is: ended, do: [{ slow: none }] }]
    people:
      - { at: repair, skip: it cannot be repaired tonight }
      - { at: hand_over, answer: true }
      - { at: step_down, by: starter, approve: true, refused: role }
      - { at: step_down, by: approver, approve: true }
    expect: &handed
      reaches: [caught_up, done]
      failures: [{ step: requests_before, reason: refused }]
      calls: [vault.step-down on vault-0]
      gates: [{ step: step_down, danger: disruptive, approvals: 1, outcome: agreed }]
      outcome: resolved
      says: ["`vault-0` stepped down and is not repaired by that; `vault-1` leads."]

  - name: nobody looks at the machine, and nobody wants to hand over
    cluster: { faults: [{ slow: disk }] }
    people:
      - { at: repair, skip: it is virtual }
      - { at: hand_over, answer: false }
      - { at: well, after: 6m, abort: the provider repairs it }
    expect:
      reaches: [$cancel.left_quota]
      failures: [{ step: requests_before, reason: refused }, { step: well, reason: timeout }]
      outcome: aborted
      saysNot: [still limits]

  - name: nobody answers whether to hand over, and it heals and comes back
    cluster: { faults: [{ slow: disk }] }
    changes:
      - { when: well, do: [{ slow: none }] }
      - { when: stays_well, do: [{ slow: disk }] }
    people:
      - { at: repair, skip: it cannot be repaired tonight }
      - { at: hand_over, skip: nobody knows }
    expect:
      reaches: [stays_well]
      failures: [{ step: requests_before, reason: refused }]
      outcome: stopped
      says: [It was fast only once]

  - name: it heals for two looks only
    cluster: { faults: [{ slow: backend }] }
    changes:
      - { when: repair, do: [{ slow: none }] }
      - { when: still_well, do: [{ slow: network }] }
    expect:
      reaches: [repair, still_well]
      failures: [{ step: requests_before, reason: refused }]
      outcome: stopped
      says:
        - "`unknown`: a request took 700 ms"
        - "It was fast only twice, and is slow again: network"

  - name: the follower that is fast has not caught up
    cluster: { faults: [{ slow: disk }, { lag: [vault-1, vault-2] }] }
    people:
      - { at: repair, skip: it cannot be repaired tonight }
      - { at: hand_over, answer: true }
    expect:
      reaches: [caught_up]
      failures: [{ step: requests_before, reason: refused }]
      outcome: stopped
      says: ["is fast, but has not caught up"]

  - name: the disks of all nodes are slow, so nothing is handed over
    cluster: { faults: [{ slow: disks }] }
    people:
      - { at: repair, skip: it cannot be repaired tonight }
      - { at: well, after: 6m, abort: the storage team has it }
    expect:
      reaches: [$cancel.left_quota]
      neverReaches: [hand_over]
      failures: [{ step: requests_before, reason: refused }, { step: well, reason: timeout }]
      outcome: aborted
      says: ["Look at the disk of `vault-0` and of the other nodes"]

  - name: the network between the nodes is slow
    cluster: { faults: [{ slow: network }] }
    changes: [{ when: repair, after: 30s, do: [{ slow: none }] }]
    expect:
      reaches: [repair, done]
      failures: [{ step: requests_before, reason: refused }]
      outcome: resolved
      says:
        - "but the leader's disk only 2 ms and the followers' at most 2; the way to the followers and back took 290 ms"
        - The disks are fast, and the network between the nodes is slow

  - name: the leader lacks memory
    cluster: { faults: [{ slow: memory }] }
    changes: [{ when: repair, after: 30s, do: [{ slow: none }] }]
    expect:
      reaches: [repair, done]
      failures: [{ step: requests_before, reason: refused }]
      outcome: resolved
      says: [the leader's machine has 2 % of its memory left, "`vault-0` lacks memory"]

  - name: handing over is refused by the facts
    cluster: { nodes: 5, faults: [{ slow: disk }] }
    changes:
      - { when: caught_up, is: ended, do: [{ deny: actions }] }
    people:
      - { at: repair, skip: it cannot be repaired tonight }
      - { at: hand_over, answer: true }
      - { at: step_down, abort: the token may not }
    expect:
      reaches: [$cancel.left_quota]
      failures: [{ step: requests_before, reason: refused }, { step: step_down, reason: refused }]
      outcome: aborted

  - name: who approves says no to handing over, nobody comes, and then another node leads already
    cluster: { nodes: 5, faults: [{ slow: disk }] }
    changes: [{ when: step_down, is: agreed, do: [{ seal: vault-0 }, { slow: none }] }]
    people:
      - { at: repair, skip: it cannot be repaired tonight }
      - { at: hand_over, answer: true }
      - { at: step_down, by: approver, reject: in the middle of the release }
      - { at: step_down, retry: true }
      - { at: step_down, expire: true }
      - { at: step_down, retry: true }
      - { at: step_down, by: approver, approve: true }
      - { at: step_down, skip: another node leads by now }
    expect:
      reaches: [done]
      failures:
        - { step: requests_before, reason: refused }
        - { step: step_down, reason: refused }
        - { step: step_down, reason: refused }
        - { step: step_down, reason: refused }
      gates:
        - { step: step_down, outcome: rejected }
        - { step: step_down, outcome: expired }
        - { step: step_down, outcome: voided }
      outcome: resolved
      saysNot: [stepped down and is not repaired]

  - name: a single server without raft
    cluster: { storage: inmem, faults: [{ slow: memory }] }
    changes: [{ when: repair, after: 1m, do: [{ slow: none }] }]
    expect:
      reaches: [repair, done]
      failures: [{ step: requests_before, reason: refused }]
      outcome: resolved
      says: ["`vault-0` leads.", "`vault-0` lacks memory"]

  - name: PostgreSQL writes slowly
    cluster: { storage: postgresql, faults: [{ slow: disk }] }
    changes: [{ when: repair, after: 1m, do: [{ slow: none }] }]
    expect:
      failures: [{ step: requests_before, reason: refused }]
      outcome: resolved
      says: ["`storage`: a write to the storage took 310 ms", "Look at the storage, postgresql"]
      saysNot: [commit 0]
