# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: upgrade-pod.part
inputs: { cluster: prod, node: vault-1, version: 2.7.2, image: new }
cluster: { version: 2.6.2, seal: awskms, kubernetes: { version: 2.7.2 } }
tests:
  - name: the approvers of the active node's eviction are told that it is final
    inputs: { node: vault-0, leader: true }
    people: [{ at: restart, by: approver, approve: true }]
    expect:
      calls: [evict vault-0]
      gates: [{ step: restart, outcome: agreed }]
      outcome: resolved
      says: [a rollback loses every write]

  - name: nothing is evicted without an approval and the permission
    changes: [{ when: restart, is: agreed, do: [{ kubernetes: { deny: [create pods/eviction] } }] }]
    people:
      - { at: restart, reject: not yet }
      - { at: restart, retry: true }
      - { at: restart, expire: true }
      - { at: restart, retry: true }
      - { at: restart, by: approver, approve: true }
      - { at: restart, retry: true }
      - { at: restart, skip: we do it by hand }
    expect:
      gates:
        [{ step: restart, outcome: rejected }, { step: restart, outcome: expired }, { step: restart, outcome: voided }]
      failures: [&refused { step: restart, reason: refused }, *refused, *refused, *refused]
      outcome: resolved

  - name: an installation that only reads opens no gate
    inputs: { evict: false }
    expect: { neverReaches: [restart], outcome: resolved }

  - name: the pod is gone
    changes: [{ when: pod, do: [{ kubernetes: { replicas: 1 } }] }]
    expect: { neverReaches: [restart], outcome: stopped, says: [not by this run] }

  - name: somebody else has replaced the pod
    changes: [{ when: restart, do: [{ kubernetes: { recreate: [vault-1] } }] }]
    people: [{ at: restart, skip: it is refused }]
    expect: { failures: [*refused], outcome: stopped, says: [Do not restart it again] }

  - name: the standby has become active, and the API server is unreachable
    changes: [{ when: same_pod, do: [{ kubernetes: { api: down } }, { lead: vault-1 }] }]
    people: [{ at: restart, reject: not now }, { at: restart, skip: we delete it }]
    expect:
      gates: [{ step: restart, outcome: rejected }]
      failures: [*refused, { step: same_pod, reason: unreachable }]
      outcome: stopped
      says: [Do not restart `vault-1` now]

  - name: the disruption budget never allows it
    cluster: { kubernetes: { version: 2.7.2, maxUnavailable: 0 } }
    people: [{ at: budget, after: 3m, abort: tomorrow }]
    expect: { failures: [{ step: budget, reason: timeout }], outcome: aborted }
