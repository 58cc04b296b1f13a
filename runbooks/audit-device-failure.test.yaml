# yaml-language-server: $schema=../docs/runbook-test.schema.json
runbook: audit-device-failure
inputs: { cluster: prod }
cluster: { faults: [{ audit: fails }] }
tests:
  - name: the disk of all devices is full, and somebody makes room
    changes: [{ when: failing, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
    expect: &mended
      path: [look, answer, devices, before, finding, failing, steady, listed, failures, grows, flat, again, done]
      failures: [{ step: devices, reason: server-error }, { step: before, reason: server-error }]
      outcome: resolved
      says:
        - On vault-0 an audited read is answered with an error
        - NO device can write. Usually their disk is full.
        - Audited reads are still answered by vault-1, vault-2.
        - The list of devices is audited as well, and could not be read
        - "(stanzas `audit`)"
        - The cluster can lose 1 more node; that alone is no reason to restart one.
        - No device can write on vault-0
        - "2 audit devices: file."
        - "`vault-0` answers audited reads"
        - take its stanza out of the configuration of *every* node
      commands:
        [df -h AUDIT_DIRECTORY, journalctl -u openbao --since -15min, kill -HUP SERVER_PID, tail -c 300 AUDIT_FILE]
      cluster: { leader: vault-0, sealed: [] }

  - name: one device blocks, nothing is restarted, and its reader goes on
    cluster: { faults: [{ audit: blocks }] }
    changes: [{ when: blocked, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
    expect: &unblocked
      reaches: [blocked, done]
      neverReaches: [failing]
      failures: [{ step: devices, reason: timeout }, { step: before, reason: timeout }]
      outcome: resolved
      says:
        - "On vault-0 health answers and an audited read hangs: ONE device BLOCKS."
        - The cluster can lose 1 node now.
        - For a named pipe any new reader will do.
      commands: [ls -l AUDIT_TARGET, fuser -v AUDIT_TARGET, ss -tnp dst RECEIVER, tail -c 300 AUDIT_FILE]

  - name: the cluster could lose no node, so nobody is told to restart one
    cluster: { faults: [{ stop: vault-2 }, { audit: blocks }] }
    changes: [{ when: blocked, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
    expect:
      reaches: [blocked, done]
      failures: [{ step: devices, reason: timeout }, { step: before, reason: timeout }]
      outcome: resolved
      says:
        - "The cluster can lose no node: restart nothing."
        - "The cluster can lose none now: wait until it can."

  - name: everything is well, and nothing is asked
    cluster: { faults: [] }
    expect:
      reaches: [answer]
      neverReaches: [failing]
      outcome: resolved
      says: ["`vault-0` answered every read, the slowest in 0 ms, and no other node hangs or fails."]

  - name: nobody leads, which is another trouble
    cluster: { faults: [{ seal: [vault-1, vault-2] }] }
    expect:
      reaches: [leaderless]
      neverReaches: [failing]
      outcome: stopped
      says:
        - "No node leads: 1 of 3 nodes are unsealed."
        - Start the runbook sealed-node for vault-1, vault-2.

  - name: on HashiCorp's server the bad device is taken away, by two people and by its exact name
    cluster: { product: vault }
    changes: [{ when: failing, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
      - { at: which, answer: file-b/ }
      - { at: disable, by: approver, approve: staging, refused: phrase }
      - { at: disable, by: [approver, second], approve: prod }
    expect:
      reaches: [failing, done]
      failures: [{ step: devices, reason: server-error }, { step: before, reason: server-error }]
      calls: [vault.audit-disable on vault-0]
      gates: [{ step: disable, danger: destructive, approvals: 2, outcome: agreed }]
      outcome: resolved
      says:
        [
          management,
          or its log after the last start.,
          so only the leader's devices count.,
          EVIDENCE IS LOST,
          There is one audit device only,
        ]

  - name: on HashiCorp's server nothing is taken away unless somebody names it
    cluster: { product: vault }
    changes: [{ when: failing, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
      - { at: which, answer: none }
    expect:
      reaches: [failing, done]
      failures: [{ step: devices, reason: server-error }, { step: before, reason: server-error }]
      outcome: resolved

  - name: a device that is not there is refused with its name
    cluster: { product: vault }
    changes: [{ when: failing, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
      - { at: which, answer: file-c/ }
      - { at: disable, skip: it is called otherwise }
    expect:
      reaches: [failing, done]
      failures:
        - { step: devices, reason: server-error }
        - { step: before, reason: server-error }
        - { step: disable, reason: refused }
      outcome: resolved
      says: [there is no audit device file-c/]

  - name: the approvers say no, and the device stays
    cluster: { product: vault }
    changes: [{ when: failing, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
      - { at: which, answer: file-b/ }
      - { at: disable, by: approver, reject: security wants it kept }
      - { at: disable, skip: it stays }
    expect:
      reaches: [failing, done]
      failures:
        - { step: devices, reason: server-error }
        - { step: before, reason: server-error }
        - { step: disable, reason: refused }
      gates: [{ step: disable, outcome: rejected }]
      outcome: resolved

  - name: nobody comes to the gate, and the run is aborted
    cluster: { product: vault }
    changes: [{ when: failing, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
      - { at: which, answer: file-b/ }
      - { at: disable, expire: true }
      - { at: disable, abort: tomorrow }
    expect:
      reaches: [failing]
      failures:
        - { step: devices, reason: server-error }
        - { step: before, reason: server-error }
        - { step: disable, reason: refused }
      gates: [{ step: disable, outcome: expired }]
      outcome: aborted

  - name: it fails again while people decide, and the approval is void
    cluster: { product: vault }
    changes:
      - { when: failing, after: 2m, do: [{ audit: works }] }
      - { when: disable, is: agreed, do: [{ audit: fails }] }
    people:
      - { at: grows, confirm: true }
      - { at: which, answer: file-b/ }
      - { at: disable, by: [approver, second], approve: prod }
      - { at: disable, abort: it is back }
    expect:
      reaches: [failing]
      failures:
        - { step: devices, reason: server-error }
        - { step: before, reason: server-error }
        - { step: disable, reason: server-error }
      gates: [{ step: disable, outcome: voided }]
      outcome: aborted

  - name: a device is slow, which is neither blocked nor full
    cluster: { faults: [{ audit: slow }] }
    changes: [{ when: slow, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
    expect:
      reaches: [slow, done]
      neverReaches: [failing]
      outcome: resolved
      says:
        - "`vault-0` took 1500 ms for an audited read, and 0 ms for its health: a device is SLOW."
        - "abort, and start the runbook high-latency."
        - "Devices: 2 (file)."

  - name: people know better than the watch, and the run sees that they do not
    people:
      - { at: failing, skip: we made room }
      - { at: steady, after: 3m, abort: we did not }
    expect:
      neverReaches: [grows]
      failures:
        - { step: devices, reason: server-error }
        - { step: before, reason: server-error }
        - { step: steady, reason: timeout }
      outcome: aborted

  - name: the blocked device is somebody else's work
    cluster: { faults: [{ audit: blocks }] }
    changes: [{ when: steady, after: 30s, do: [{ audit: works }] }]
    people:
      - { at: blocked, skip: the SIEM team does it }
      - { at: grows, skip: they look too }
    expect:
      reaches: [done]
      failures: [{ step: devices, reason: timeout }, { step: before, reason: timeout }]
      outcome: resolved

  - name: a slow device is left as it is, and gets well while people look
    cluster: { product: vault, faults: [{ audit: slow }] }
    changes: [{ when: steady, after: 30s, do: [{ audit: works }] }]
    people:
      - { at: slow, skip: it is the nightly copy }
      - { at: grows, confirm: true }
      - { at: which, skip: there is nothing to take away }
    expect:
      reaches: [done]
      outcome: resolved

  - name: the metrics cannot be read, so nothing is said of the count
    changes:
      - { when: failing, after: 2m, do: [{ audit: works }] }
      - { when: failures, do: [{ fail: { path: sys/metrics, with: "500" } }] }
    people:
      - { at: grows, confirm: true }
    expect:
      reaches: [failing, done]
      neverReaches: [flat]
      failures:
        - { step: devices, reason: server-error }
        - { step: before, reason: server-error }
        - { step: failures, reason: server-error }
      outcome: resolved

  - name: requests went unwritten while people looked, and they are told
    changes:
      - { when: failing, after: 2m, do: [{ audit: works }] }
      - { when: grows, do: [{ audit: fails }] }
      - { when: flat, is: ended, do: [{ audit: works }] }
    people:
      - { at: grows, confirm: true }
      - { at: flat, retry: true }
    expect:
      reaches: [failing, done]
      failures:
        - { step: devices, reason: server-error }
        - { step: before, reason: server-error }
        - { step: flat, reason: server-error }
      outcome: resolved
      says: ["Requests still fail to be written:"]

  - name: it comes back before the end, and is not called resolved
    changes:
      - { when: failing, after: 2m, do: [{ audit: works }] }
      - { when: flat, is: ended, do: [{ audit: fails }] }
    people:
      - { at: grows, confirm: true }
    expect:
      reaches: [failing, again]
      failures: [{ step: devices, reason: server-error }, { step: before, reason: server-error }]
      outcome: stopped
      says: ["The trouble is back: `vault-0` failed after 0 ms."]

  - name: a single server without raft
    cluster: { storage: file, faults: [{ audit: fails }] }
    changes: [{ when: failing, after: 2m, do: [{ audit: works }] }]
    people:
      - { at: grows, confirm: true }
    expect:
      reaches: [failing, done]
      failures: [{ step: devices, reason: server-error }, { step: before, reason: server-error }]
      outcome: resolved
      says: ["`vault-0` leads.", "The cluster can lose no node: restart nothing."]

  - name: on HashiCorp's server the device that blocks is named, and disabled while it blocks
    cluster: { product: vault, faults: [{ audit: one blocks }] }
    people:
      - { at: take_away, answer: disable it }
      - { at: unblock, by: [approver, second], approve: prod }
      - { at: grows, confirm: true }
    expect:
      reaches: [counted, done]
      neverReaches: [failing, blocked]
      failures: [{ step: devices, reason: timeout }, { step: before, reason: timeout }]
      calls: [vault.audit-disable on vault-0]
      gates: [{ step: unblock, danger: destructive, outcome: agreed }]
      outcome: resolved
      says: ["Stands still: file-b/. Writes: file-a/.", There is one audit device only]

  - name: the blocked device stays, because the gate is rejected, expires, and at last finds no leader
    cluster: { product: vault, faults: [{ audit: one blocks }] }
    changes: [{ when: unblock, is: agreed, do: [{ stop: [vault-0, vault-1] }] }]
    people:
      - { at: take_away, answer: disable it }
      - { at: unblock, by: approver, reject: security wants it kept }
      - { at: unblock, retry: true }
      - { at: unblock, expire: true }
      - { at: unblock, retry: true }
      - { at: unblock, by: [approver, second], approve: prod }
      - { at: unblock, retry: true }
      - { at: unblock, abort: that comes first }
    expect:
      reaches: [counted]
      neverReaches: [failing]
      failures:
        [
          { step: devices, reason: timeout },
          { step: before, reason: timeout },
          { step: unblock, reason: refused },
          { step: unblock, reason: refused },
          { step: unblock, reason: refused },
          { step: unblock, reason: refused },
        ]
      gates:
        [{ step: unblock, outcome: rejected }, { step: unblock, outcome: expired }, { step: unblock, outcome: voided }]
      outcome: aborted

  - name: people would rather bring the reader back
    cluster: { product: vault, faults: [{ audit: one blocks }] }
    people:
      - { at: take_away, skip: the shipper is being restarted }
      - { at: blocked, abort: the day shift takes over }
    expect:
      neverReaches: [unblock, failing]
      failures: [{ step: devices, reason: timeout }, { step: before, reason: timeout }]
      outcome: aborted

  - name: HashiCorp's server does not even list its devices, as after a SIGHUP, and people are told the way out
    cluster: { product: vault, faults: [{ audit: blocks }] }
    people: [{ at: blocked, abort: we end the leader }]
    expect:
      neverReaches: [take_away, failing]
      failures:
        [{ step: devices, reason: timeout }, { step: before, reason: timeout }, { step: counted, reason: timeout }]
      outcome: aborted
      says: ["end the leader with SIGKILL, and disable the device on the next leader"]
