# yaml-language-server: $schema=../docs/runbook-test.schema.json
runbook: diagnose
inputs: { cluster: prod }
tests:
  - name: a healthy cluster has nothing to mend
    expect:
      path: [look]
      outcome: resolved
      says: [sealwatch finds no problem.]

  - name: it says what is wrong and what helps, and ends by itself when it is mended
    cluster: { faults: [{ stop: vault-0 }, { stop: vault-1 }] }
    changes:
      - { when: mend, after: 20s, do: [{ start: [vault-0, vault-1] }, { unseal: [vault-0, vault-1] }] }
    expect:
      path: [look, mend]
      outcome: resolved
      says: ["Too few nodes of prod run with their data"]

  - name: what helps is left out, or the run is given up
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    people: [{ at: mend, skip: the machines come back tomorrow }]
    expect:
      path: [look, mend]
      outcome: resolved

  - name: somebody goes on by hand
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    people: [{ at: mend, abort: the owner of the cluster takes over }]
    expect:
      path: [look, mend]
      outcome: aborted
