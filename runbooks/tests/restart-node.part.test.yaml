# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: restart-node.part
# The simulated servers started at this Unix time.
inputs:
  {
    cluster: prod,
    node: vault-1,
    process: "1700000000",
    version: 2.7.2,
    threshold: 3,
    address: ADDRESS,
    voters: 3,
    stable: 5s,
  }
cluster: { seal: awskms }
tests:
  - name: a restart between two polls shows in the start time
    changes: [&restarted { when: restart_node, after: 4s, do: [{ stop: vault-1 }, { start: vault-1 }] }]
    expect:
      reaches: [proof]
      outcome: resolved
      commands: ["bao version | grep 'v2.7.2[ ,]' && systemctl restart openbao"]

  - name: a reboot may take minutes
    changes:
      - &stopped { when: restart_node, after: 4s, do: [{ stop: vault-1 }] }
      - { when: restart_node, after: 6m, do: [{ start: vault-1 }] }
    expect: { reaches: [proof], outcome: resolved, says: [After a reboot] }

  - name: a node that was only out of reach has not restarted
    changes:
      - { when: restart_node, after: 4s, do: [{ isolate: vault-1 }] }
      - { when: restart_node, after: 20s, do: [{ reconnect: vault-1 }] }
    people: [{ at: restart_node, after: 30s, skip: later }]
    expect: { neverReaches: [back], outcome: stopped, says: ["vault-1 is unsealed, and was not seen to restart"] }

  - name: a node that was only sealed and unsealed has not restarted
    inputs: { shamir: true }
    cluster: { seal: shamir }
    changes:
      - { when: restart_node, after: 4s, do: [{ seal: vault-1 }] }
      - { when: unseal, after: 4s, do: [{ unseal: vault-1 }] }
    expect: { reaches: [proof], outcome: stopped, says: ["vault-1 is unsealed, and was not seen to restart"] }

  - name: a node that does not start ends the run
    changes: [*stopped]
    people: [{ at: restart_node, after: 20s, skip: it does not start }]
    expect: { outcome: stopped, says: [vault-1 is unreachable, journalctl -u openbao] }

  - name: another version is not unsealed
    inputs: { shamir: true }
    cluster: { seal: shamir }
    changes: [{ when: restart_node, after: 4s, do: [{ upgrade: { vault-1: 2.8.0 } }] }]
    expect: { neverReaches: [unseal], outcome: stopped, says: [came back with 2.8.0 instead of 2.7.2] }

  - name: a standby that takes over loses its turn
    changes: [{ when: restart_node, after: 4s, do: [{ lead: vault-1 }] }]
    expect: { neverReaches: [back, unfinished], outcome: resolved, says: [it has become the active node] }

  - name: a Vault standby without a start time is stopped, and then started
    inputs: &hidden { process: "", version: 1.21.2 }
    cluster: &vault { product: vault }
    changes:
      - &seen_down { when: stop_node, after: 4s, do: [{ stop: vault-1 }] }
      - &seen_up { when: start_node, after: 20s, do: [{ start: vault-1 }] }
    expect:
      reaches: [proof]
      outcome: resolved
      commands: ["vault version | grep 'v1.21.2[ ,]' && systemctl stop vault", systemctl start vault]

  - name: it is started again although it was seen sealed while it shut down
    inputs: *hidden
    cluster: *vault
    changes:
      - { when: stop_node, after: 2s, do: [{ seal: vault-1 }] }
      - *seen_down
      - *seen_up
    expect: { reaches: [start_node, proof], outcome: resolved }

  - name: a restart of it that nobody saw does not count
    inputs: *hidden
    cluster: *vault
    changes: [{ when: stop_node, after: 4s, do: [{ stop: vault-1 }, { start: vault-1 }] }]
    people: [{ at: stop_node, after: 10s, skip: I have restarted it }]
    expect: { neverReaches: [start_node], outcome: stopped }

  - name: a team that has only its own restart command gets that
    inputs: *hidden
    cluster: { product: vault, commands: { restart: "docker restart {node}" } }
    changes: [*seen_down]
    people: [{ at: start_node, skip: It does not start }]
    expect: { outcome: stopped, commands: [docker restart vault-1], saysNot: [systemctl] }

  - name: an evicted pod is waited for
    inputs: { evicted: true }
    changes: [{ when: started, after: 4s, do: [{ stop: vault-1 }, { start: vault-1 }] }]
    expect: { neverReaches: [restart_node], reaches: [proof], outcome: resolved }

  - name: it does not come, and the nodes cannot be read
    inputs: { evicted: true }
    changes: [{ when: left, do: [{ deny: reading }] }]
    people: [{ at: started, after: 11m, skip: it does not start }]
    expect: { failures: [{ step: started, reason: timeout }, { step: left, reason: denied }], outcome: stopped }

  - name: can be aborted
    people: [{ at: restart_node, abort: tomorrow }]
    expect: { outcome: aborted }
