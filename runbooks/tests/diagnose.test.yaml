# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: diagnose
inputs: { cluster: prod }
tests:
  - name: a healthy cluster has nothing to fix
    expect:
      neverReaches: [mend, follow]
      outcome: resolved
      says: [sealwatch finds no problem.]

  - name: it says what is wrong and what helps, and ends by itself when it is fixed
    cluster: { faults: [{ stop: vault-0 }, { stop: vault-1 }] }
    changes:
      - { when: mend, after: 20s, do: [{ start: [vault-0, vault-1] }, { unseal: [vault-0, vault-1] }] }
    expect:
      reaches: [mend]
      outcome: resolved
      says: ["Too few nodes of prod are available"]

  - name: the advice follows the cluster
    cluster: { seal: awskms, kmsKey: { state: enabled }, faults: [{ ceremony: root token }] }
    changes: [{ when: mend, after: 20s, do: [{ kmsKey: { state: disabled } }] }]
    people: [{ at: mend, after: 10m, abort: the key's owner takes over }]
    expect:
      outcome: aborted
      says: [Restore KMS access., Pause automatic restarts.]

  - name: a problem that can no longer be checked is not gone
    cluster: { faults: [{ ceremony: root token }] }
    changes:
      - { when: mend, after: 20s, do: [{ deny: reading }] }
    people: [{ at: mend, after: 5m, abort: the token must be replaced first }]
    expect:
      outcome: aborted

  - name: what helps is left out, or the run is given up
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    people: [{ at: mend, skip: the machines come back tomorrow }]
    expect:
      outcome: stopped
      says: ["Not fixed:"]

  - name: somebody goes on by hand
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    people: [{ at: mend, abort: the owner of the cluster takes over }]
    expect:
      outcome: aborted

  - name: the alert of a problem that is over has nothing to fix
    inputs: { alert: VaultCertificateEndsSoon }
    expect:
      reaches: [look]
      outcome: resolved
      says: [sealwatch finds no problem.]

  - name: an alert that sealwatch does not check is not refuted, and waits for a person
    inputs: { alert: VaultKeyringOld }
    people: [{ at: follow, abort: the key is rotated next week }]
    expect:
      neverReaches: [mend]
      outcome: aborted
      says:
        - cannot confirm or rule out this alert
        - Fix what `VaultKeyringOld` reports

  - name: a critical problem goes first, and its end does not end the alert
    inputs: { alert: VaultDiskFull }
    cluster: { faults: [{ stop: [vault-0, vault-1] }] }
    changes:
      - { when: mend, after: 20s, do: [{ start: [vault-0, vault-1] }, { unseal: [vault-0, vault-1] }] }
    people: [{ at: follow, confirm: true }]
    expect:
      reaches: [mend]
      outcome: resolved
      says: ["Too few nodes of prod are available", "The alert `VaultDiskFull` comes next."]

  - name: a warning does not stand before the alert, and is named beside it
    inputs: { alert: VaultDiskFull }
    cluster: { faults: [{ ceremony: root token }] }
    people: [{ at: follow, confirm: true }]
    expect:
      outcome: resolved
      says: [Also found]

  - name: a person may leave the alert for later, with a reason
    inputs: { alert: VaultKeyringOld }
    people: [{ at: follow, skip: a ticket is open for it }]
    expect:
      outcome: stopped
      says: [Not verified]

  - name: an alert whose problem cannot be checked is not resolved, whatever a person confirms
    inputs: { alert: VaultRequestsFail }
    people: [{ at: follow, confirm: true }]
    expect:
      outcome: stopped
      says: ["sealwatch cannot check the problem behind `VaultRequestsFail`."]

  - name: an alert whose problem is skipped is not resolved
    inputs: { alert: VaultKmsKeyDisabled }
    cluster: { seal: awskms, kmsKey: { state: disabled } }
    people: [{ at: mend, skip: the key's owner is asleep }]
    expect:
      outcome: stopped
      says: ["Do not do this now:* restart", is still there]

  - name: an alert is resolved once its problem is seen to be gone
    inputs: { alert: VaultNodeSealed }
    cluster: { faults: [{ seal: vault-2 }] }
    changes: [{ when: mend, after: 20s, do: [{ unseal: vault-2 }] }]
    expect:
      reaches: [mend, gone]
      outcome: resolved
