# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: certificate-expiry
inputs: { cluster: prod }
tests:
  - name: the standby is renewed before the leader, and each wrong certificate is named
    cluster: { faults: [{ certificate: { vault-0: ends-soon, vault-2: ends-soon } }] }
    changes:
      - { when: "each[0].reload", after: 10s, do: [{ certificate: { vault-2: other-name } }] }
      - { when: "each[0].reload", after: 20s, do: [{ certificate: { vault-2: unknown-authority } }] }
      - { when: "each[0].reload", after: 30s, do: [{ certificate: { vault-2: not-begun } }] }
      - { when: "each[0].reload", after: 40s, do: [{ certificate: { vault-2: fewer-names } }] }
      - { when: "each[0].reload", after: 50s, do: [{ certificate: { vault-2: good } }] }
      - { when: "each[1].reload", after: 5s, do: [{ certificate: { vault-0: good } }] }
    people: [{ at: prepare, confirm: true }]
    expect:
      reaches: ["each[1].reload"]
      outcome: resolved
      says:
        - "vault-0 (active): expires in 2d, on 2026-01-03 00:00 UTC."
        - "- vault-2: vault-2.example, vault.example; signed by Example CA"
        - "`vault-2` still serves the old certificate."
        - "vault-2: not for the name by which sealwatch knows the node"
        - signed by Other CA
        - "vault-2: not valid for another"
        - The new certificate lacks vault.example.

  - name: the only node's certificate has expired, and a restart in place of SIGHUP seals it
    cluster: { nodes: 1, faults: [{ certificate: { vault-0: ended } }] }
    changes:
      - { when: "each[0].reload", after: 5s, do: [{ stop: vault-0 }] }
      - { when: "each[0].reload", after: 15s, do: [{ certificate: { vault-0: good } }, { start: vault-0 }] }
    people:
      - { at: prepare, skip: cert-manager has renewed it }
      - { at: "each[0].reload", after: 30s, skip: the key holders come later }
    expect:
      reaches: [after]
      outcome: stopped
      says:
        - "vault-0: expired 1d ago"
        - Do not send SIGHUP if requests to `vault-0` hang
        - Is its process running?
        - has the new certificate, but is sealed.
        - "Sealed: vault-0. Start the runbook recover-cluster."

  - name: no SIGHUP is asked for while an audit device blocks
    cluster: { product: vault, faults: [{ certificate: { vault-0: ends-soon } }, { audit: one blocks }] }
    people: [{ at: prepare, confirm: true }]
    expect:
      reaches: ["each[0].safe"]
      neverReaches: [each.reload]
      outcome: stopped
      says: ["Do not send SIGHUP now:"]

  - name: good certificates are left alone
    expect:
      reaches: [done]
      neverReaches: [prepare, each.reload]
      outcome: resolved
      says: ["vault-1: valid until 2026-03-22 00:00 UTC."]

  - name: good certificates are renewed early if people ask for it
    inputs: { days: 85 }
    people: [{ at: prepare, abort: next week }]
    expect:
      neverReaches: [each.reload]
      outcome: aborted
      says: ["vault-1: expires in 80d"]

  - name: a certificate that was not seen is not called good
    cluster: { faults: [{ stop: vault-2 }] }
    expect:
      reaches: [after]
      outcome: stopped
      says: ["Not seen: vault-2."]
