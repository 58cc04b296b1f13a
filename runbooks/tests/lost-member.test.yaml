# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: lost-member
inputs: { cluster: prod }
cluster: { nodes: 4, unconfigured: [vault-3], faults: [{ stop: vault-3 }] }
tests:
  - name: two people remove the member of a machine that was replaced
    people: &removing
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      says:
        - vault-3 is no configured node, so it was not asked whether it lives
        - "Failure tolerance: 1, with 3 voters."
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: two lost members are removed in one run
    cluster: { nodes: 5, unconfigured: [vault-3, vault-4], faults: [{ stop: vault-3 }, { stop: vault-4 }] }
    people:
      - { at: gone, confirm: true }
      - { at: gone, confirm: true }
      - { at: remove, by: [approver, second], approve: prod }
      - { at: remove, by: [approver, second], approve: prod }
    expect:
      calls: [vault.raft-remove-peer on vault-0, vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }, { step: remove, outcome: agreed }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: a run that removes one of two lost members names the other
    cluster: { nodes: 5, unconfigured: [vault-3, vault-4], faults: [{ stop: vault-3 }, { stop: vault-4 }] }
    people:
      - { at: gone, confirm: true }
      - { at: gone, skip: its owner is asleep }
      - { at: go_on, answer: "no" }
      - { at: remove, by: [approver, second], approve: prod }
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
      says: ["Still lost: vault-4"]

  - name: a gate that is rejected or expires removes nothing
    people:
      - { at: gone, confirm: true }
      - { at: remove, by: approver, reject: ask its owner first }
      - { at: remove, retry: true }
      - { at: remove, expire: true }
      - { at: remove, abort: tomorrow }
    expect:
      gates: [{ step: remove, outcome: rejected }, { step: remove, outcome: expired }]
      failures: [{ step: remove, reason: refused }, { step: remove, reason: refused }]
      outcome: aborted
      cluster: { members: [vault-0, vault-1, vault-2, vault-3] }

  - name: a member that comes back while people decide stays
    changes: [{ when: remove, is: agreed, do: [{ start: vault-3 }, { unseal: vault-3 }] }]
    people: *removing
    expect:
      gates: [{ step: remove, outcome: voided }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1, vault-2, vault-3] }

  - name: a member that lives is not offered
    cluster: { faults: [] }
    expect: &none
      reaches: [members]
      neverReaches: [gone]
      outcome: stopped
      says: ["Every member is a configured node, or was heard"]

  - name: a configured node is started
    cluster: { unconfigured: [] }
    changes:
      - { when: start_node, after: 10s, do: [{ start: vault-3 }, { unseal: vault-3 }] }
    expect: { neverReaches: [gone], outcome: resolved }

  - name: a server without raft has no members
    cluster: { storage: file, nodes: 1, unconfigured: [], faults: [] }
    expect: *none

  - name: a member that may be a configured node under another id is not offered
    cluster: { unconfigured: [], unmatched: [vault-3] }
    changes:
      - { when: start_node, after: 10s, do: [{ start: vault-3 }, { unseal: vault-3 }] }
    expect:
      reaches: [members]
      neverReaches: [gone]
      outcome: stopped
      says: [It is not known which member of raft vault-3 is]

  - name: without a leader, the quorum comes first
    cluster: { faults: [{ stop: vault-3 }, { stop: vault-0 }] }
    changes:
      - { when: start_node, after: 10s, do: [{ start: vault-0 }, { unseal: vault-0 }] }
    people: *removing
    expect:
      calls: [vault.raft-remove-peer on vault-0]
      gates: [{ step: remove, outcome: agreed }]
      outcome: resolved
