# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: rejoined.part
inputs: { cluster: prod, node: vault-2 }
tests:
  - name: it lags behind and catches up
    cluster: { faults: [{ lag: vault-2 }] }
    changes: [{ when: caught_up, after: 1m, do: [{ catchUp: vault-2 }] }]
    expect: { outcome: resolved, says: [vault-2 has not caught up, vault-2 has caught up] }

  - name: it stays behind
    cluster: { faults: [{ lag: vault-2 }] }
    people: [{ at: caught_up, after: 4m, abort: its disk is too slow }]
    expect: { failures: [{ step: caught_up, reason: timeout }], outcome: aborted }

  - name: it stays sealed, and there is no quorum
    cluster: { faults: [{ seal: [vault-1, vault-2] }] }
    people: [{ at: unsealed, after: 3m, skip: nobody comes }]
    expect:
      failures: [{ step: unsealed, reason: timeout }]
      outcome: stopped
      says: ["1 unsealed, 2 needed. Still sealed: vault-1, vault-2."]

  - name: nobody is elected
    cluster: { electionTakes: 1h, faults: [{ stop: vault-0 }] }
    expect: { failures: [{ step: election, reason: timeout }], outcome: stopped, says: [Start the runbook no-leader] }

  - name: it is unsealed, but no member
    cluster: { faults: [{ expel: vault-2 }] }
    expect: { outcome: stopped, says: [was removed from raft] }

  - name: the token may not read raft
    cluster: { faults: [{ deny: reading }] }
    expect: { neverReaches: [caught_up], failures: [{ step: listed, reason: denied }], outcome: resolved }

  - name: PostgreSQL has no members to ask for
    cluster: { storage: postgresql }
    expect: { neverReaches: [listed], outcome: resolved }
