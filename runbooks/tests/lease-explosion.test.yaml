# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: lease-explosion
inputs: { cluster: prod }
cluster:
  leases:
    - database/creds/batch/b1aaaaaaaaaa
    - database/creds/batch/b2aaaaaaaaaa
    - database/creds/batch/b3aaaaaaaaaa
    - database/creds/batch/b4aaaaaaaaaa
    - database/creds/web/w1aaaaaaaaaa
    - auth/userpass/login/alice/h1aaaaaaaaaa
tests:
  - name: the source is limited first, one role is revoked by two people, and the quota goes at the end
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: revoke }
      - { at: revoke, approve: prod, refused: role }
      - { at: revoke, by: approver, approve: staging, refused: phrase }
      - { at: revoke, by: [approver, second], approve: prod }
      - { at: client, confirm: true }
      - { at: clear, approve: true }
    expect: &revoked
      reaches: [fallen, done]
      calls:
        [vault.rate-limit-quota-set on vault-0, vault.revoke-prefix on vault-0, vault.rate-limit-quota-clear on vault-0]
      gates:
        - { step: quota, danger: reversible, approvals: 1, outcome: agreed }
        - { step: revoke, danger: destructive, approvals: 2, outcome: agreed }
        - { step: clear, danger: reversible, outcome: agreed }
      outcome: resolved
      says: ["`database/creds/batch/`: 4", "Do not revoke while Vault cannot reach", "6 leases at the start, 2 now."]
      saysNot: [b1aaaaaaaaaa]

  - name: HashiCorp's server is asked the same way
    cluster: { product: vault }
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: revoke }
      - { at: revoke, by: [approver, second], approve: prod }
      - { at: client, confirm: true }
      - { at: clear, approve: true }
    expect: *revoked

  - name: the client is stopped, so nothing is limited, and the leases may end by themselves
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: wait }
    expect: &waited
      reaches: [done]
      neverReaches: [quota, revoke, fallen, left, client, clear]
      outcome: resolved
      says: ["Nothing was revoked", "within 60 minutes"]

  - name: another prefix than the largest is the one
    people:
      - { at: which, answer: another }
      - { at: typed, answer: database/creds/web }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: wait }
    expect:
      reaches: [done]
      outcome: resolved
      says: ["`database/creds/web/`: 1 lease"]

  - name: a whole mount is refused before anything is done
    people:
      - { at: which, answer: another }
      - { at: typed, answer: auth/userpass }
    expect:
      reaches: [target]
      neverReaches: [source]
      outcome: stopped
      says: ["`auth/userpass/` is refused"]

  - name: a prefix with no part below its mount is not even an answer
    people:
      - { at: which, answer: another }
      - { at: typed, answer: auth/, refused: answer }
      - { at: typed, answer: database/, refused: answer }
      - { at: typed, abort: I look it up }
    expect:
      reaches: [$cancel.left_quota]
      neverReaches: [source]
      outcome: aborted

  - name: logins are limited, and never revoked by their prefix
    cluster:
      leases: [auth/userpass/login/alice/h1aaaaaaaaaa, auth/userpass/login/alice/h2aaaaaaaaaa]
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: revoke }
      - { at: client, confirm: true }
      - { at: clear, approve: true }
    expect:
      reaches: [logins, done]
      neverReaches: [revoke, fallen, left]
      calls: [vault.rate-limit-quota-set on vault-0, vault.rate-limit-quota-clear on vault-0]
      gates: [{ step: quota, outcome: agreed }, { step: clear, outcome: agreed }]
      outcome: resolved
      says: ["logs in for every request", "revoke their accessors"]

  - name: nobody leads, so nothing is counted
    cluster: { faults: [{ seal: [vault-1, vault-2] }] }
    expect:
      reaches: [leaderless]
      neverReaches: [source]
      outcome: stopped
      says: ["Start the runbook recover-cluster."]

  - name: another critical problem is named, and does not hold up the work on the leases
    cluster: { faults: [{ seal: vault-2 }] }
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: wait }
    expect:
      reaches: [done]
      outcome: resolved
      says: ["Also found: vault-2 of prod is sealed"]

  - name: there is no lease, so there is nothing to do
    cluster: { leases: [] }
    expect:
      reaches: [culprits]
      neverReaches: [source]
      outcome: resolved
      says: ["No lease was found"]

  - name: it grows on while people decide, and they are warned before the gate
    changes:
      - when: next
        do:
          - leases:
              - database/creds/batch/b1aaaaaaaaaa
              - database/creds/batch/b2aaaaaaaaaa
              - database/creds/batch/b3aaaaaaaaaa
              - database/creds/batch/b4aaaaaaaaaa
              - database/creds/batch/b5aaaaaaaaaa
              - database/creds/batch/b6aaaaaaaaaa
              - database/creds/batch/b7aaaaaaaaaa
              - database/creds/batch/b8aaaaaaaaaa
              - database/creds/batch/b9aaaaaaaaaa
              - database/creds/batch/baaaaaaaaaaa
              - database/creds/batch/bbaaaaaaaaaa
              - database/creds/batch/bcaaaaaaaaaa
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: revoke }
      - { at: revoke, by: approver, reject: stop the source first }
      - { at: revoke, abort: stop the source first }
    expect:
      reaches: [$cancel.left_quota]
      neverReaches: [client]
      gates: [{ step: revoke, outcome: rejected }]
      failures: [{ step: revoke, reason: refused }]
      outcome: aborted
      says: ["Still growing, from 6 to 12."]

  - name: the gate expires, the run is aborted, and the quota that is left is named
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: revoke }
      - { at: revoke, expire: true }
      - { at: revoke, abort: nobody came }
    expect:
      reaches: [$cancel.left_quota]
      neverReaches: [client]
      calls: [vault.rate-limit-quota-set on vault-0]
      gates: [{ step: quota, outcome: agreed }, { step: revoke, outcome: expired }]
      failures: [{ step: revoke, reason: refused }]
      outcome: aborted
      says: ["still limits `database/creds/batch`"]

  - name: the last lease ends before the gate is agreed, so nothing is revoked
    changes:
      - { when: revoke, is: agreed, do: [{ leases: [database/creds/web/w1aaaaaaaaaa] }] }
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: revoke }
      - { at: revoke, by: [approver, second], approve: prod }
      - { at: revoke, skip: they are gone }
    expect:
      reaches: [done]
      gates: [{ step: revoke, outcome: voided }]
      failures: [{ step: revoke, reason: refused }]
      outcome: resolved

  - name: there is none left when the gate would open
    changes:
      - { when: next, do: [{ leases: [database/creds/web/w1aaaaaaaaaa] }] }
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: revoke }
      - { at: revoke, skip: they are gone }
    expect:
      reaches: [done]
      failures: [{ step: revoke, reason: refused }]
      outcome: resolved
      says: [there is no lease below database/creds/batch/]

  - name: the number does not fall, because others make leases now, and some cannot be revoked
    changes:
      - when: fallen
        do:
          - leases:
              [
                database/creds/web/w1,
                database/creds/web/w2,
                database/creds/web/w3,
                database/creds/web/w4,
                database/creds/web/w5,
                database/creds/web/w6,
              ]
          - irrevocable: 2
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: revoke }
      - { at: revoke, by: [approver, second], approve: prod }
      - { at: fallen, after: 6m, skip: that is another client }
    expect:
      reaches: [left, done]
      calls: [vault.revoke-prefix on vault-0]
      gates: [{ step: revoke, outcome: agreed }]
      failures: [{ step: fallen, reason: timeout }]
      outcome: resolved
      says: ["rose from 0 to 2", "Start the runbook irrevocable-leases."]

  - name: metrics fail for a moment, and a client that nobody stopped is not resolved
    changes:
      - { when: queue, do: [{ fail: { path: sys/metrics, with: "500" } }] }
      - { when: left, do: [{ fail: { path: sys/metrics, with: "500" } }] }
    people:
      - { at: which, skip: it is plain }
      - { at: source, skip: it is known who }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: revoke }
      - { at: revoke, by: [approver, second], approve: prod }
      - { at: client, skip: it is repaired }
      - { at: clear, approve: true }
    expect:
      reaches: [done]
      calls:
        [vault.rate-limit-quota-set on vault-0, vault.revoke-prefix on vault-0, vault.rate-limit-quota-clear on vault-0]
      gates: [{ step: quota, outcome: agreed }, { step: revoke, outcome: agreed }, { step: clear, outcome: agreed }]
      failures: [{ step: queue, reason: server-error }, { step: left, reason: server-error }]
      outcome: stopped
      says: ["Not verified: the count is flat for now"]

  - name: who leaves the questions out changes nothing
    people:
      - { at: which, answer: another }
      - { at: typed, skip: it is the largest after all }
      - { at: source, confirm: true }
      - { at: limit, skip: not needed }
      - { at: next, skip: they end by themselves }
    expect:
      reaches: [done]
      outcome: resolved

  - name: the quota is rejected, and the run goes on without it
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, reject: good clients use it too }
      - { at: quota, skip: good clients use it too }
      - { at: next, answer: wait }
    expect:
      reaches: [done]
      gates: [{ step: quota, outcome: rejected }]
      failures: [{ step: quota, reason: refused }]
      outcome: resolved

  - name: nobody agrees to the quota in time
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, expire: true }
      - { at: quota, skip: the client is stopped }
      - { at: next, answer: wait }
    expect:
      reaches: [done]
      gates: [{ step: quota, outcome: expired }]
      failures: [{ step: quota, reason: refused }]
      outcome: resolved

  - name: nothing may be changed with this token, so no gate is opened
    changes: [{ when: quota, do: [{ deny: actions }] }]
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, skip: no token may }
      - { at: next, answer: wait }
    expect:
      reaches: [done]
      failures: [{ step: quota, reason: refused }]
      outcome: resolved
      says: [the token for actions may not do it]

  - name: the token lost its rights while people agreed to the quota
    changes: [{ when: quota, is: agreed, do: [{ deny: actions }] }]
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: quota, skip: no token may }
      - { at: next, answer: wait }
    expect:
      reaches: [done]
      gates: [{ step: quota, outcome: voided }]
      failures: [{ step: quota, reason: refused }]
      outcome: resolved

  - name: the quota is to stay, so taking it away is rejected
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: wait }
      - { at: client, confirm: true }
      - { at: clear, reject: it stays until Monday }
      - { at: clear, skip: it stays until Monday }
    expect:
      reaches: [done]
      neverReaches: [logins]
      calls: [vault.rate-limit-quota-set on vault-0]
      gates: [{ step: quota, outcome: agreed }, { step: clear, outcome: rejected }]
      failures: [{ step: clear, reason: refused }]
      outcome: resolved
      says: ["delete sys/quotas/rate-limit/sealwatch-lease-explosion"]

  - name: nobody takes the quota away in time, and the abort names it
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: wait }
      - { at: client, confirm: true }
      - { at: clear, expire: true }
      - { at: clear, abort: by hand then }
    expect:
      reaches: [$cancel.left_quota]
      neverReaches: [revoke]
      calls: [vault.rate-limit-quota-set on vault-0]
      gates: [{ step: quota, outcome: agreed }, { step: clear, outcome: expired }]
      failures: [{ step: clear, reason: refused }]
      outcome: aborted
      says: ["still limits"]

  - name: the quota cannot be taken away with this token any more
    changes: [{ when: clear, do: [{ deny: actions }] }]
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: wait }
      - { at: client, confirm: true }
      - { at: clear, skip: by hand then }
    expect:
      reaches: [done]
      calls: [vault.rate-limit-quota-set on vault-0]
      gates: [{ step: quota, outcome: agreed }]
      failures: [{ step: clear, reason: refused }]
      outcome: resolved

  - name: the token lost its rights while people agreed to take the quota away
    changes: [{ when: clear, is: agreed, do: [{ deny: actions }] }]
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: wait }
      - { at: client, confirm: true }
      - { at: clear, approve: true }
      - { at: clear, skip: by hand then }
    expect:
      reaches: [done]
      calls: [vault.rate-limit-quota-set on vault-0]
      gates: [{ step: quota, outcome: agreed }, { step: clear, outcome: voided }]
      failures: [{ step: clear, reason: refused }]
      outcome: resolved

  - name: a single server without raft
    cluster: { storage: inmem }
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: wait }
    expect: *waited

  - name: a role in a nested namespace is limited and revoked
    cluster:
      namespaces: { team/sub: unsealed }
      leases: [team/sub/database/creds/batch/b1, team/sub/database/creds/batch/b2, database/creds/batch/b3]
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: limit it }
      - { at: quota, approve: true }
      - { at: next, answer: revoke }
      - { at: revoke, by: [approver, second], approve: prod }
      - { at: client, confirm: true }
      - { at: clear, approve: true }
    expect:
      reaches: [done]
      calls:
        [vault.rate-limit-quota-set on vault-0, vault.revoke-prefix on vault-0, vault.rate-limit-quota-clear on vault-0]
      gates: [{ step: quota, outcome: agreed }, { step: revoke, outcome: agreed }, { step: clear, outcome: agreed }]
      outcome: resolved
      says: ["3 leases at the start, 1 now. `team/sub/database/creds/batch/` was revoked."]

  - name: an unfinished search that found nothing asks for a prefix, and is not resolved without one
    cluster: { namespaces: { team: locked }, leases: [team/database/creds/batch/b1, team/database/creds/batch/b2] }
    people: [{ at: typed, skip: I do not know it }]
    expect:
      reaches: [no_prefix]
      neverReaches: [which, target]
      outcome: stopped
      says: ["sealwatch has not seen 2 of 2 leases. The namespace `team/` is locked."]

  - name: after an unfinished search the run is not resolved, even if a prefix was dealt with
    cluster: { namespaces: { team: sealed } }
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: wait }
    expect:
      reaches: [done, partial]
      outcome: stopped
      says: [There may be another source]

  - name: the audit log shows the caller, and the record does not name it
    cluster: { faults: [{ caller: floods }] }
    people:
      - { at: which, answer: this one }
      - { at: source, confirm: true }
      - { at: limit, answer: it is stopped }
      - { at: next, answer: wait }
    expect:
      outcome: resolved
      says: [90 % of the new leases]
      saysNot: [shop, Find it]
