# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: break-glass-root
inputs: { cluster: prod }
# A server that wants a login, as Vault does from 2.0 on.
cluster: { version: 2.7.2 }
tests:
  - name: the key holders make a token, and its revocation is seen
    changes:
      - &begun { when: begin, after: 3s, do: [{ rootToken: begun }] }
      - { when: shares, after: 3s, do: [{ rootToken: share }] }
      - &made { when: shares, after: 6s, do: [{ rootToken: made }] }
      - &revoked { when: revoke, after: 5s, do: [{ rootToken: revoked }] }
    people:
      - &reason { at: reason, answer: repair the OIDC login }
      - &login { at: login, answer: true }
      - &got { at: got, answer: true }
      - &take { at: take, confirm: true }
      - &accessor { at: accessor, answer: 9NvZXxwg74qa7qxjQP1nwQ9C }
      - &work { at: work, confirm: true }
    expect:
      reaches: [announce, revoke, done]
      outcome: resolved
      says: ["The reason: repair the OIDC login", "Progress 1/3", "is revoked (accessor `9NvZXxwg74qa7qxjQP1nwQ9C`)"]

  - name: no token works, so the servers are opened and closed again, and the revocation is only the person's word
    cluster: { faults: [{ deny: reading }] }
    changes:
      - &opened { when: open, after: 3s, do: [{ rootToken: without login }] }
      - *begun
      - *made
      - { when: close, after: 3s, do: [{ rootToken: with login }] }
    people:
      - *reason
      - &no_login { at: login, answer: false }
      - *got
      - *take
      - *accessor
      - *work
      - &revoke_unseen { at: revoke_unseen, confirm: true }
      - { at: word, answer: true }
    expect:
      reaches: [open, begin, shares, close, unproven, unfinished]
      neverReaches: [revoke]
      failures: [{ step: found, reason: denied }]
      outcome: stopped
      says: [has *only your word*, "Still open, or unreachable: vault-0, vault-1, vault-2."]
      saysNot: [may still allow root generation]

  - name: sealwatch may see nothing, and the token is not revoked
    cluster: { faults: [{ deny: reading }] }
    people:
      - *reason
      - *login
      - { at: begin_unseen, confirm: true }
      - { at: shares_unseen, confirm: true }
      - *got
      - *take
      - { at: accessor, skip: it is not shown }
      - *work
      - *revoke_unseen
      - { at: word, answer: false }
    expect:
      reaches: [unproven, unfinished]
      neverReaches: [open, begin, shares, found, close]
      outcome: stopped
      says: ["The root token of prod may still work"]

  - name: a person who skips every step gets no good word
    cluster: { faults: [{ deny: reading }] }
    people:
      - *reason
      - *no_login
      - { at: open, skip: later }
      - { at: begin_unseen, skip: later }
      - { at: shares_unseen, skip: later }
      - *got
      - { at: take, skip: later }
      - { at: accessor, skip: later }
      - { at: work, skip: later }
      - { at: revoke_unseen, skip: later }
      - { at: word, skip: later }
      - { at: close, skip: later }
    changes: [{ when: word, do: [{ rootToken: without login }] }]
    expect:
      reaches: [unproven, unfinished]
      outcome: stopped
      says: [may still work, The servers may still allow root generation without a login.]

  - name: the person's own root generation is taken up, and its token is left alive
    cluster: { faults: [{ rootToken: begun }] }
    changes: [{ when: got, do: [{ rootToken: made }] }]
    people:
      - *reason
      - { at: ours, answer: true }
      - { at: shares, skip: they are done }
      - *got
      - *take
      - *accessor
      - *work
      - { at: revoke, skip: tomorrow }
    expect:
      reaches: [unproven, unfinished]
      neverReaches: [login, begin]
      outcome: stopped
      says: [The root token of prod may still work]

  - name: a root generation that the person does not vouch for gets no share
    cluster: { faults: [{ rootToken: begun }] }
    people: [*reason, { at: ours, skip: no idea }]
    expect:
      reaches: [foreign, refused]
      neverReaches: [begin]
      outcome: stopped
      says:
        ["Do not enter a key share.", "bao operator generate-root -address=https://vault-0.prod.example:8200 -cancel"]

  - name: a root generation that is cancelled and replaced is not taken for a finished one
    changes: [*begun, { when: shares, after: 3s, do: [{ rootToken: begun }] }]
    people: [*reason, *login, { at: got, skip: I heard nothing }]
    expect:
      reaches: [begin, shares, swapped, unproven, unfinished]
      neverReaches: [take, accessor, found, work, revoke]
      outcome: stopped
      says: [Do not enter more key shares, This run has no root token for prod.]

  - name: no root generation is begun
    people: [*reason, { at: login, skip: we will see }, { at: begin, skip: an administrator is back }]
    expect:
      reaches: [not_begun]
      neverReaches: [ours, foreign, refused, shares]
      outcome: stopped

  - name: an abort says what may be left
    changes: [*opened, *begun]
    people: [*reason, *no_login, { at: shares, abort: too few key holders }]
    expect:
      reaches: [open, begin, $cancel.undo]
      neverReaches: [not_begun, take]
      outcome: aborted
      says: ["Cancel a generation in progress", "Revert that setting."]

  - name: an abort before the reason tells the channel nothing
    changes: [{ when: reason, do: [{ seal: [vault-0, vault-1, vault-2] }] }]
    people: [{ at: reason, abort: wrong runbook }]
    expect:
      neverReaches: [begin]
      failures: [{ step: $cancel.left, reason: no-leader }]
      outcome: aborted

  - name: without a reason nothing is begun
    people: [{ at: reason, skip: no time }]
    expect: { reaches: [no_reason], neverReaches: [begin], outcome: stopped }

  - name: a sealed cluster makes no root token
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    expect:
      { reaches: [leaderless], neverReaches: [begin], outcome: stopped, says: [Start the runbook recover-cluster] }

  - name: OpenBao is not restarted while that would cost the quorum
    cluster: { faults: [{ stop: vault-2 }] }
    people: [*reason, *no_login, { at: open, abort: vault-2 first }]
    expect: { outcome: aborted, says: [Do not restart any node], saysNot: [restart one node at a time] }

  - name: Vault needs only a SIGHUP, which is safe with a node down
    cluster: { product: vault, version: 2.0.1, faults: [{ stop: vault-2 }] }
    people: [*reason, *no_login, { at: open, abort: seen }]
    expect: { outcome: aborted, says: [send the server SIGHUP], saysNot: [restart one node] }

  - name: a single OpenBao node restarts in an announced outage
    cluster: { nodes: 1 }
    people: [*reason, *no_login, { at: open, abort: not now }]
    expect: { outcome: aborted, says: [The cluster is down during each restart.] }
