# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: irrevocable-leases
inputs: { cluster: prod }
cluster: { faults: [{ irrevocable: 1 }] }
tests:
  - name: the backend is repaired, and the lease is revoked again
    people:
      - &repaired { at: repair, confirm: true }
      - &approved { at: revoke, by: approver, approve: true }
    expect:
      reaches: [done]
      neverReaches: [force]
      gates: [{ step: revoke, danger: disruptive, outcome: agreed }]
      calls: [vault.revoke-irrevocable on vault-0]
      outcome: resolved
      says: ["1 like `connection refused`", "Treat their credentials as valid", "accepted every revocation"]

  - name: without an approval, the leases are forced after their credentials were removed by hand
    inputs: { mount: database_1a2b3c4d }
    changes: [{ when: force, after: 10s, do: [{ irrevocable: 0 }] }]
    people:
      - { at: repair, skip: the database is gone }
      - { at: revoke, by: approver, reject: it is gone }
      - { at: revoke, retry: true }
      - { at: revoke, expire: true }
      - { at: revoke, skip: the database is gone }
      - { at: removed, answer: all are removed }
      - { at: force, answer: prod }
    expect:
      reaches: [force, done]
      gates: [{ step: revoke, outcome: rejected }, { step: revoke, outcome: expired }]
      failures: [&refused { step: revoke, reason: refused }, *refused]
      outcome: resolved
      says: ["their credentials stay valid", "only your word"]

  - name: leases that are neither revoked nor forced do not end as resolved
    cluster: { faults: [{ irrevocable: 2 }, { deny: actions }] }
    people:
      - *repaired
      - &skipped { at: revoke, skip: no token }
      - { at: removed, answer: all are removed }
      - { at: force, answer: prod }
      - { at: force, skip: no token }
    expect:
      reaches: [end]
      failures: [*refused]
      outcome: stopped
      says: ["still has 2 irrevocable leases: *treat these credentials as valid.*"]

  - name: force is not offered unless a person says that the credentials are removed
    cluster: { faults: [{ irrevocable: 2 }, { deny: actions }] }
    people: [*repaired, *skipped, { at: removed, skip: I do not know }]
    expect:
      reaches: [end]
      neverReaches: [force]
      failures: [*refused]
      outcome: stopped

  - name: a new leader voids the approval
    changes: [{ when: revoke, is: gate, do: [{ lead: vault-1 }] }]
    people: [*repaired, *approved, { at: revoke, abort: first the leader }]
    expect:
      gates: [{ step: revoke, outcome: voided }, { step: revoke, outcome: voided }]
      outcome: aborted

  - name: leases that went during the repair need no call
    changes: [{ when: repair, do: [{ irrevocable: 0 }] }]
    people: [*repaired]
    expect:
      reaches: [done]
      neverReaches: [revoke]
      outcome: resolved
      says: ["removed outside this run"]

  - name: no lease is irrevocable
    cluster: { faults: [] }
    expect: { reaches: [found], neverReaches: [repair], outcome: resolved, says: [No mount has an irrevocable lease.] }

  - name: the named mount has none, but another has
    inputs: { mount: secret }
    expect:
      {
        reaches: [found],
        neverReaches: [repair],
        outcome: resolved,
        says: ["Other mounts have irrevocable leases: database/ (1)"],
      }

  - name: no node leads
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    expect:
      { reaches: [leaderless], neverReaches: [repair], outcome: stopped, says: [Start the runbook recover-cluster.] }
