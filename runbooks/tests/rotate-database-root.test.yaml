# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: rotate-database-root
inputs: { cluster: prod, connection: orders }
cluster: { nodes: 1, snapshots: [] }
tests:
  - name: the password is rotated between two logins, and a snapshot holds it
    people:
      - &alone { at: alone, answer: "yes" }
      - &way_in { at: way_in, answer: "yes" }
      - &before { at: before, approve: true }
      - &rotate { at: rotate, by: [approver, second], approve: prod }
      - &after { at: after, approve: true }
      - &snapshot { at: snapshot, approve: true }
    expect:
      gates:
        - &before_agreed { step: before, outcome: agreed }
        - &rotate_agreed { step: rotate, danger: destructive, outcome: agreed }
        - { step: after, outcome: agreed }
        - { step: snapshot, outcome: agreed }
      calls:
        - &login vault.database-reconnect on vault-0
        - &rotation vault.database-rotate-root on vault-0
        - *login
        - vault.snapshot-save on vault-0
      outcome: resolved
      says: [Remove the old password, Older snapshots hold it too.]

  - name: there is no leader
    cluster: { faults: [{ seal: vault-0 }] }
    expect: { reaches: [unwell], outcome: stopped, says: [it must be healthy first] }

  - name: the connection's name is mistyped
    inputs: { connection: ordres }
    expect: { reaches: [settings], neverReaches: [unwell], outcome: stopped, says: ["`bao list database/config`"] }

  - name: the policy may not read connections
    cluster: { faults: [{ deny: reading }] }
    expect:
      reaches: [unread]
      failures: [{ step: settings, reason: denied }]
      outcome: stopped
      says: ["`readDatabaseConnections: true`"]

  - name: the URL holds the password
    cluster: { faults: [{ database: password in url }] }
    expect: { reaches: [settings], outcome: stopped, says: [Put both templates into the URL] }

  - name: another connection has the same user
    cluster: { faults: [{ database: user shared }] }
    expect: { reaches: [settings], outcome: stopped, says: ["`vault` is shared with config/reports"] }

  - name: Vault does not verify the connection
    cluster: { product: vault, faults: [{ database: unverified }] }
    expect: { reaches: [settings], outcome: stopped, says: [database/config/orders verify_connection=true] }

  - name: people log in with the user
    people: [{ at: alone, answer: "no" }]
    expect: { reaches: [not_sure], neverReaches: [way_in], outcome: stopped }

  - name: a skipped question is no yes
    people: [{ at: alone, skip: no time }]
    expect: { reaches: [not_sure], outcome: stopped }

  - name: no administrator is within reach
    people: [*alone, { at: way_in, skip: asleep }]
    expect: { reaches: [not_sure], outcome: stopped }

  - name: the database is down
    cluster: { faults: [{ database: down }] }
    people: [*alone, *way_in, *before]
    expect:
      reaches: [no_login]
      neverReaches: [not_sure]
      gates: [*before_agreed]
      calls: [*login]
      failures: &before_refused [{ step: before, reason: refused }]
      outcome: stopped
      says: [connection refused, The password was not rotated]

  - name: the first login is rejected
    people: [*alone, *way_in, { at: before, reject: not now }]
    expect:
      { reaches: [no_login], gates: [{ step: before, outcome: rejected }], failures: *before_refused, outcome: stopped }

  - name: the first gate expires
    people: [*alone, *way_in, { at: before, expire: true }]
    expect:
      { reaches: [no_login], gates: [{ step: before, outcome: expired }], failures: *before_refused, outcome: stopped }

  - name: the token loses its rights at the first gate
    changes: [{ when: before, is: gate, do: [{ deny: actions }] }]
    people: [*alone, *way_in, *before]
    expect:
      { reaches: [no_login], gates: [{ step: before, outcome: voided }], failures: *before_refused, outcome: stopped }

  - name: the token has no right to log in
    cluster: { faults: [{ deny: actions }] }
    people: [*alone, *way_in]
    expect: { reaches: [no_login], failures: *before_refused, outcome: stopped, says: [database/reset/orders] }

  - name: the rotation is rejected, expires, and is void when the user becomes shared
    changes: [{ when: rotate, is: agreed, do: [{ database: user shared }] }]
    people:
      - *alone
      - *way_in
      - *before
      - { at: rotate, by: approver, reject: ask the database team }
      - { at: rotate, retry: true }
      - { at: rotate, expire: true }
      - { at: rotate, retry: true }
      - *rotate
      - { at: rotate, abort: the user is shared now }
    expect:
      neverReaches: [no_login]
      gates:
        - *before_agreed
        - { step: rotate, outcome: rejected }
        - { step: rotate, outcome: expired }
        - { step: rotate, outcome: voided }
      calls: [*login]
      failures: [&rotate_refused { step: rotate, reason: refused }, *rotate_refused, *rotate_refused]
      outcome: aborted
      says: [the user is shared with config/reports]

  - name: the answer is lost, people decide, and the last two gates expire
    changes: [{ when: rotate, do: [{ fail: { path: database/rotate-root/orders, with: drop-after-effect } }] }]
    people:
      - *alone
      - *way_in
      - *before
      - *rotate
      - { at: rotate, by: approver, markDone: the old password is refused }
      - { at: after, expire: true }
      - { at: snapshot, expire: true }
    expect:
      reaches: [unfinished]
      gates: [*before_agreed, *rotate_agreed, { step: after, outcome: expired }, { step: snapshot, outcome: expired }]
      calls: [*login, *rotation]
      failures: &both_refused [{ step: after, reason: refused }, { step: snapshot, reason: refused }]
      outcome: stopped
      says: ["`vault` was rotated.", Vault was not seen to log in afterwards., No new snapshot was taken]

  - name: the rotation is skipped, and the last two gates are rejected
    people:
      - *alone
      - *way_in
      - *before
      - { at: rotate, by: approver, reject: not today }
      - { at: rotate, skip: not today }
      - { at: after, reject: needless }
      - { at: snapshot, reject: needless }
    expect:
      reaches: [unfinished]
      gates:
        - *before_agreed
        - { step: rotate, outcome: rejected }
        - { step: after, outcome: rejected }
        - { step: snapshot, outcome: rejected }
      calls: [*login]
      failures: [*rotate_refused, { step: after, reason: refused }, { step: snapshot, reason: refused }]
      outcome: stopped
      says: [No rotation was seen.]

  - name: the last two gates are void
    changes:
      - { when: after, is: gate, do: [{ database: unverified }] }
      - { when: snapshot, is: gate, do: [{ deny: actions }] }
    cluster: { product: vault }
    people: [*alone, *way_in, *before, *rotate, *after, *snapshot]
    expect:
      reaches: [unfinished]
      gates: [*before_agreed, *rotate_agreed, { step: after, outcome: voided }, { step: snapshot, outcome: voided }]
      calls: [*login, *rotation]
      failures: *both_refused
      outcome: stopped

  - name: the token loses its rights before the rotation
    changes: [{ when: rotate, do: [{ deny: actions }] }]
    people: [*alone, *way_in, *before, { at: rotate, skip: no right }]
    expect:
      reaches: [unfinished]
      gates: [*before_agreed]
      calls: [*login]
      failures: [*rotate_refused, { step: after, reason: refused }, { step: snapshot, reason: refused }]
      outcome: stopped

  - name: a missing backup destination is named before the rotation
    cluster: { snapshots: null }
    people: [{ at: alone, abort: backups first }]
    expect: { outcome: aborted, says: [Be ready to back up] }
