# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: upgrade-node.part
inputs: { cluster: prod, node: vault-1, version: 2.7.2, threshold: 3, address: ADDRESS, voters: 3, stable: 30s }
cluster: { version: 2.6.2, seal: awskms }
tests:
  - name: a standby is upgraded, unsealed and watched
    inputs: { shamir: true }
    cluster: { seal: shamir }
    changes:
      - &swapped { when: swap, after: 4s, do: [{ upgrade: { vault-1: 2.7.2 } }] }
      - { when: unseal, after: 4s, do: [{ unseal: vault-1 }] }
    expect: { reaches: [calm], outcome: resolved, cluster: { sealed: [] } }

  - name: it is still unsealed after another node is lost, and then the run stops
    inputs: { shamir: true }
    cluster: { seal: shamir }
    changes:
      - *swapped
      - { when: unseal, after: 4s, do: [{ stop: vault-2 }] }
      - { when: unseal, after: 1m, do: [{ unseal: vault-1 }] }
    expect:
      {
        neverReaches: [back],
        outcome: stopped,
        says: ["lost vault-2 during the upgrade of `vault-1`: 3 voters, 2 healthy"],
      }

  - name: another node is lost while it is down
    changes: [{ when: swap, after: 4s, do: [{ stop: [vault-1, vault-2] }] }]
    expect: { outcome: stopped, says: [Do not stop another node] }

  - name: nobody upgrades or unseals it
    inputs: { shamir: true }
    cluster: { seal: shamir, faults: [{ seal: vault-1 }] }
    people: [{ at: swap, skip: later }, { at: unseal, skip: later }, { at: back, after: 6m, skip: later }]
    expect: { failures: [{ step: back, reason: timeout }], neverReaches: [calm], outcome: resolved }

  - name: it falls behind while it is watched
    changes: [*swapped, { when: calm, do: [{ lag: vault-1 }] }]
    people: [{ at: calm, after: 6m, abort: tomorrow }]
    expect: { failures: [{ step: calm, reason: timeout }], outcome: aborted }

  - name: the former leader is upgraded once a new node is active
    inputs: { node: vault-0, leader: true }
    cluster: { faults: [{ upgrade: { vault-1: 2.7.2, vault-2: 2.7.2 } }, { stop: vault-0 }] }
    changes: [{ when: swap_leader, after: 4s, do: [{ upgrade: { vault-0: 2.7.2 } }] }]
    expect: { outcome: resolved, says: [Do not start `vault-0` with the old version] }

  - name: no new node becomes active
    inputs: { node: vault-0, leader: true }
    cluster: { faults: [{ stop: vault-0 }] }
    people:
      [{ at: new_leads, after: 6m, skip: later }, { at: swap_leader, skip: later }, &left { at: back, abort: tomorrow }]
    expect: { failures: [{ step: new_leads, reason: timeout }], outcome: aborted, says: [has not seen one] }

  - name: an evicted pod comes back upgraded
    inputs: { evicted: true }
    changes: [{ when: started, after: 4s, do: [{ upgrade: { vault-1: 2.7.2 } }] }]
    expect: { neverReaches: [swap], outcome: resolved }

  - name: it does not, and its log cannot be read
    inputs: { evicted: true }
    cluster: { kubernetes: { deny: [get pods/log] } }
    people: [*left]
    expect: { failures: [&late { step: started, reason: timeout }, { step: log, reason: denied }], outcome: aborted }

  - name: it does not, and the API server is unreachable
    inputs: { evicted: true }
    cluster: { kubernetes: { api: down } }
    people: [*left]
    expect: { failures: [*late, { step: new_pod, reason: unreachable }], outcome: aborted }

  - name: a team's several stop commands are not chained to the check of the binary
    cluster: { commands: { stop: [drain, halt] } }
    changes: [*swapped]
    expect: { outcome: resolved, commands: [drain, halt, install -m 0755 ./bao /usr/bin/], saysNot: ["&&"] }

  - name: a runbook that resumes gets the turn back when the node exits
    inputs: { resumes: true, shamir: true }
    cluster: { seal: shamir }
    changes: [*swapped, { when: unseal, after: 4s, do: [{ stop: vault-1 }] }]
    expect: { neverReaches: [back], outcome: resolved }

  - name: or when it does not unseal itself
    inputs: { resumes: true }
    changes: [*swapped, { when: auto_unseal, do: [{ seal: vault-1 }] }]
    expect: { failures: [{ step: auto_unseal, reason: timeout }], neverReaches: [back], outcome: resolved }

  - name: or when it is sealed while it is watched
    inputs: { resumes: true }
    changes: [*swapped, { when: calm, do: [{ seal: vault-1 }] }]
    expect: { outcome: resolved, says: [is unavailable again] }
