# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: hand-over.part
inputs: { cluster: prod, node: vault-0 }
tests:
  - name: another node becomes active
    people: [{ at: step_down, by: approver, approve: true }]
    expect:
      gates: [{ step: step_down, outcome: agreed }]
      calls: [vault.step-down on vault-0]
      reaches: [settled]
      outcome: resolved
      cluster: { leader: vault-1 }

  - name: no leader stays
    changes: [{ when: settled, do: [{ stop: [vault-1, vault-2] }] }]
    people: [{ at: step_down, by: approver, approve: true }, { at: settled, after: 5m, abort: no leader }]
    expect:
      gates: [{ step: step_down, outcome: agreed }]
      calls: [vault.step-down on vault-0]
      failures: [{ step: settled, reason: timeout }]
      outcome: aborted

  - name: it is rejected and skipped
    people: [{ at: step_down, by: approver, reject: peak traffic }, { at: step_down, skip: later }]
    expect:
      gates: [{ step: step_down, outcome: rejected }]
      failures: [{ step: step_down, reason: refused }]
      neverReaches: [settled]
      outcome: resolved

  - name: nobody approves
    people: [{ at: step_down, expire: true }, { at: step_down, abort: later }]
    expect:
      gates: [{ step: step_down, outcome: expired }]
      failures: [{ step: step_down, reason: refused }]
      outcome: aborted

  - name: the leader changes while the gate is open
    changes: [{ when: step_down, is: gate, do: [{ lead: vault-1 }] }]
    people: [{ at: step_down, by: approver, approve: true }, { at: step_down, abort: it has moved }]
    expect:
      gates: [{ step: step_down, outcome: voided }]
      failures: [{ step: step_down, reason: refused }]
      outcome: aborted

  - name: a standby cannot step down
    inputs: { node: vault-1 }
    people: [{ at: step_down, abort: wrong node }]
    expect:
      failures: [{ step: step_down, reason: refused }]
      outcome: aborted
