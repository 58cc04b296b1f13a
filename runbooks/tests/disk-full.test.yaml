# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: disk-full
inputs: { cluster: prod }
cluster: { faults: [{ diskFull: vault-0 }] }
tests:
  - name: the leader's disk is found, and room is made before it fails
    changes: [{ when: room, after: 20s, do: [{ ease: vault-0 }] }]
    people:
      - { at: hurry, answer: make room }
      - { at: find, confirm: true }
      - { at: records, confirm: true }
    expect:
      reaches: [room, caught_up, done]
      outcome: resolved
      commands: [df -h /vault/data; df -i /vault/data]
      says: ["vault-0: 99.6 % of /vault/data used", "Do not delete or truncate audit logs", "reported free space"]

  - name: the leader of Vault hands over, and as a standby gives no figure any more
    cluster: { product: vault }
    people:
      - { at: hurry, answer: hand over }
      - { at: step_down, by: approver, approve: true }
      - { at: find, confirm: true }
      - { at: room_unseen, confirm: true }
      - { at: records, skip: it is a standby now }
      - { at: df, answer: 60 }
    expect:
      reaches: [room, done]
      gates: [{ step: step_down, outcome: agreed }]
      calls: [vault.step-down on vault-0]
      outcome: resolved
      says: ["your reading of `df`"]

  - name: the leader stays, because the gate is rejected, expires, and at last finds the standbys gone
    changes: [{ when: step_down, is: agreed, do: [{ stop: [vault-1, vault-2] }] }]
    people:
      - { at: hurry, answer: hand over }
      - { at: step_down, by: approver, reject: the volume grows already }
      - { at: step_down, retry: true }
      - { at: step_down, expire: true }
      - { at: step_down, retry: true }
      - { at: step_down, by: approver, approve: true }
      - { at: step_down, retry: true }
      - { at: step_down, abort: that comes first }
    expect:
      neverReaches: [find]
      gates:
        - { step: step_down, outcome: rejected }
        - { step: step_down, outcome: expired }
        - { step: step_down, outcome: voided }
      failures:
        - { step: step_down, reason: refused }
        - { step: step_down, reason: refused }
        - { step: step_down, reason: refused }
        - { step: step_down, reason: refused }
      outcome: aborted

  - name: a node that crashed cannot tell, is named by a person, and is started and unsealed
    cluster: { product: vault, faults: [{ stop: vault-2 }] }
    changes:
      - { when: runs, is: ended, after: 10s, do: [{ start: vault-2 }] }
      - { when: runs, is: ended, after: 20s, do: [{ unseal: vault-2 }] }
    people:
      - { at: which, answer: vault-2 }
      - { at: find, confirm: true }
      - { at: room_unseen, confirm: true }
      - { at: df, answer: 60 }
    expect:
      reaches: [start, done]
      neverReaches: [hurry, step_down, room, records]
      outcome: resolved
      says: ["Start it with its existing data."]

  - name: a leader that fails every request is offered no step-down, and skipped steps do not make it well
    inputs: { node: vault-0, mountpoint: /vault/data }
    cluster: { product: vault, faults: [{ diskFull: vault-0 }, { audit: fails }] }
    people:
      - { at: find, skip: it is the audit log }
      - { at: room, after: 10s, skip: we cannot reach the machine }
      - { at: room_unseen, skip: we cannot reach the machine }
      - { at: audited, after: 3m, skip: it still fails }
      - { at: mark, skip: it still fails }
      - { at: records, skip: there are none }
      - { at: df, skip: we cannot reach the machine }
    expect:
      reaches: [after]
      neverReaches: [hurry, step_down, caught_up]
      failures: [{ step: audited, reason: timeout }, { step: mark, reason: server-error }]
      outcome: stopped
      says: ["Then stop its server", "`vault-0` is still full or failing"]

  - name: a node that stays behind is not called well
    inputs: { node: vault-0 }
    cluster: { faults: [{ lead: vault-1 }, { lag: vault-0 }], product: vault }
    people:
      - { at: find, confirm: true }
      - { at: room_unseen, confirm: true }
      - { at: caught_up, after: 11m, skip: it does not move }
      - { at: df, answer: 60 }
    expect:
      reaches: [unproven]
      neverReaches: [which, start]
      failures: [{ step: caught_up, reason: timeout }]
      outcome: stopped
      says: ["the Raft disk is still full"]

  - name: the alert's disk has room again, and the node is checked all the same
    inputs: { node: vault-0, mountpoint: /vault/data }
    cluster: { faults: [] }
    expect:
      reaches: [done]
      neverReaches: [hurry, find, room, records]
      outcome: resolved

  - name: the node is sealed meanwhile, and the run does not get past that
    inputs: { node: vault-0 }
    cluster: { faults: [{ diskFull: vault-0 }] }
    changes: [{ when: find, do: [{ seal: vault-0 }] }]
    people:
      - { at: hurry, skip: we are at it }
      - { at: find, confirm: true }
      - { at: room_unseen, confirm: true }
      - { at: start, skip: the key holders come later }
      - { at: mark, abort: the day shift takes over }
    expect:
      reaches: [room]
      neverReaches: [records]
      failures: [{ step: mark, reason: sealed }]
      outcome: aborted

  - name: no disk is full
    cluster: { nodes: 1, faults: [] }
    expect:
      reaches: [disks]
      neverReaches: [find]
      outcome: resolved
      says: [No node reports a disk above 85 %.]

  - name: no node tells, and no person knows
    cluster: { faults: [{ deny: reading }] }
    people: [{ at: which, skip: we do not know }]
    expect:
      reaches: [unnamed]
      neverReaches: [find]
      outcome: stopped

  - name: a failing leader is not stopped once a standby is lost
    inputs: { node: vault-0 }
    cluster: { product: vault, faults: [{ diskFull: vault-0 }, { audit: fails }] }
    changes: [{ when: find, do: [{ stop: vault-2 }] }]
    people:
      - { at: find, confirm: true }
      - { at: room, after: 1m, skip: it takes hours }
      - { at: room_unseen, abort: first the standby }
    expect: { outcome: aborted, says: [Do not stop vault-0] }

  - name: a crashed pod with auto-unseal needs no command
    inputs: { node: vault-2 }
    cluster: { seal: awskms, kubernetes: {}, faults: [{ stop: vault-2 }] }
    people: &until_start [{ at: find, confirm: true }, { at: room_unseen, confirm: true }, { at: start, abort: later }]
    expect: { outcome: aborted, says: [Wait for Kubernetes, It auto-unseals], saysNot: [systemctl, operator unseal] }

  - name: an unknown seal type does not hold up the start
    inputs: { node: vault-2 }
    cluster: { faults: [{ stop: vault-2 }] }
    changes: [{ when: seal, do: [{ stop: vault-0 }] }]
    people: *until_start
    expect: { failures: [{ step: seal, reason: unreachable }], outcome: aborted, says: [With a Shamir seal] }
