# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: replication-dr
inputs: { cluster: prod }
cluster: { product: vault, version: 1.21.4+ent, faults: [{ replication: secondary cut off }] }
tests:
  - name: the link is repaired, and the secondary catches up
    changes:
      - { when: link, after: 10s, do: [{ replication: secondary syncing }] }
      - { when: catch_up, after: 10s, do: [{ replication: secondary }] }
    people: [{ at: primary, answer: it serves or can be repaired }]
    expect:
      reaches: [link, catch_up]
      neverReaches: [loss, promote]
      outcome: resolved
      says:
        - not connected, lag unknown
        - 223, connected, lag 95 s
        - untested on a real Vault Enterprise

  - name: the primary is lost, this cluster takes over, and the old primary becomes its secondary
    changes:
      - &promoted { when: promote, after: 10s, do: [{ replication: primary alone }] }
      - { when: rejoin, after: 10s, do: [{ replication: primary }] }
    people:
      - &lost { at: primary, answer: lost for good }
      - &accepted { at: loss, answer: promote }
      - &fenced { at: fence, answer: it is fenced }
      - &operation { at: operation, confirm: true }
      - { at: promote, answer: prod }
      - { at: clients, confirm: true }
      - &back { at: old, answer: "it runs, fenced" }
      - { at: demote, confirm: true }
      - { at: rejoin, answer: prod }
    expect:
      reaches: [promote, promoted, rejoin, done]
      neverReaches: [link, linked, catch_up]
      outcome: resolved
      says: [after WAL index 223, "last heartbeat was at 2025-12-31T23:40:00Z"]

  - name: a promoted cluster without a secondary does not end as resolved
    changes: [*promoted]
    people:
      - *lost
      - *accepted
      - *fenced
      - { at: operation, skip: I have one }
      - { at: promote, answer: prod }
      - { at: clients, skip: later }
      - { at: old, skip: it is gone }
    expect:
      reaches: [promote, end]
      neverReaches: [demote, rejoin]
      outcome: stopped
      says: [has no secondary to fail over to, Keep the old primary fenced., Repeat the revocations]

  - name: a primary that comes back during the key ceremony stops the promotion
    changes: [{ when: operation, do: [{ replication: secondary }] }]
    people: [*lost, *accepted, *fenced, *operation]
    expect:
      reaches: [operation]
      neverReaches: [promote, clients]
      outcome: stopped
      says: [Do not promote]

  - name: the command to promote is withdrawn when the primary comes back
    changes: [{ when: promote, after: 10s, do: [{ replication: secondary }] }]
    people: [*lost, *accepted, *fenced, *operation, { at: promote, answer: prod }]
    expect: { reaches: [promote], neverReaches: [clients], outcome: stopped, says: [the primary has been heard again] }

  - name: no client is moved to a cluster that was not promoted
    people: [*lost, *accepted, *fenced, *operation, { at: promote, answer: prod }, { at: promote, skip: Vault refuses }]
    expect:
      reaches: [promoted]
      outcome: stopped

  - name: skipping the fence promotes nothing
    people: [*lost, *accepted, { at: fence, skip: no time }]
    expect: { reaches: [unready], neverReaches: [operation], outcome: stopped }

  - name: skipping the loss promotes nothing
    people: [*lost, { at: loss, skip: no time }]
    expect: { reaches: [unready], neverReaches: [fence], outcome: stopped }

  - name: a performance secondary is not promoted
    inputs: { replication: performance }
    people: [*lost]
    expect: { reaches: [not_dr], outcome: stopped }

  - name: a link that stays broken does not end as resolved
    people: [{ at: primary, skip: I do not know }, { at: link, skip: tomorrow }]
    expect: { reaches: [end], neverReaches: [catch_up], outcome: stopped }

  - name: a secondary that stays behind does not end as resolved
    cluster: { faults: [{ replication: secondary syncing }] }
    people: [{ at: catch_up, skip: tomorrow }]
    expect: { reaches: [end], neverReaches: [primary, link], outcome: stopped }

  - name: a primary names the secondary that it misses
    cluster: { faults: [{ replication: primary cut off }] }
    changes: [{ when: link, after: 10s, do: [{ replication: primary }] }]
    expect:
      reaches: [link, done]
      neverReaches: [primary, catch_up]
      outcome: resolved
      says: ["Disconnected: other."]

  - name: a later run offers to bring the old primary back
    cluster: { faults: [{ replication: primary alone }] }
    people: [*back, { at: demote, skip: it is demoted }, { at: rejoin, answer: prod }, { at: rejoin, skip: tomorrow }]
    expect: { reaches: [end], neverReaches: [linked, catch_up], outcome: stopped }

  - name: a person aborts
    people: [{ at: primary, abort: first the network }]
    expect: { neverReaches: [link], outcome: aborted }

  - name: the community edition has no replication
    cluster: { version: 1.21.4, faults: [] }
    expect:
      {
        reaches: [status],
        neverReaches: [link],
        outcome: stopped,
        says: [this is not Vault Enterprise, rebuild-from-snapshot],
      }

  - name: there is no leader
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    expect: { reaches: [leaderless], neverReaches: [link], outcome: stopped, says: [on *its DR secondary*] }
