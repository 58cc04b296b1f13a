# yaml-language-server: $schema=../docs/runbook-test.schema.json
runbook: no-leader
inputs: { cluster: prod }
tests:
  - name: a node leads again before anybody looks, and the numbers are good
    expect:
      outcome: resolved
      neverReaches: [way, hand_over, repair]
      says: ["`vault-0` has been active for", "- Clock: good"]

  - name: HashiCorp's standbys tell less of their machines
    cluster: { product: vault, faults: [{ stop: vault-2 }] }
    expect:
      reaches: [numbers, fine]
      outcome: resolved
      says: ["Unknown: vault-1, vault-2", "Bring back vault-2 (unreachable), or start the runbook lost-peer."]

  - name: a cluster that was sealed on purpose is left sealed
    cluster:
      runs: [{ runbook: acme-emergency, age: 5m, outcome: open, called: [vault.seal-cluster] }]
      faults: [{ seal: [vault-0, vault-1] }]
    expect:
      outcome: stopped
      says: [Sealed on purpose by bob at, Do not unseal.]
      saysNot: [Unseal them]
      neverReaches: [sealed, bring_back]

  - name: every node is empty, so nothing is initialised and the way back is told
    cluster: { faults: [{ empty: [vault-0, vault-1, vault-2] }] }
    expect:
      reaches: [empty]
      outcome: stopped
      says: ["Do not initialize any node.", "rebuild-from-snapshot"]

  - name: those that answer are empty, and the silent one may hold everything
    cluster: { faults: [{ empty: [vault-0, vault-1] }, { stop: vault-2 }] }
    expect:
      reaches: [empty]
      outcome: stopped
      says: ["may still be on vault-2 (unreachable): save it first."]

  - name: all nodes are sealed, which another runbook answers
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    expect:
      reaches: [sealed]
      neverReaches: [empty]
      outcome: stopped
      says: ["2 more unsealed nodes. Start the runbook sealed-node for vault-0, vault-1, vault-2."]

  - name: too few nodes are unsealed
    cluster: { faults: [{ seal: [vault-1, vault-2] }] }
    expect:
      reaches: [sealed]
      outcome: stopped
      says: ["1 more unsealed node."]

  - name: the majority is lost, and comes back with its data
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: bring_back, after: 5m, do: [{ start: vault-1 }, { unseal: vault-1 }] }]
    people: [{ at: way, answer: "yes" }]
    expect:
      reaches: [way, bring_back, done]
      failures: [{ step: members, reason: timeout }]
      outcome: resolved
      saysNot: [peers.json]
      cluster: { leader: vault-0, members: [vault-0, vault-1, vault-2] }
      neverReaches: [stop, peers, step_down]
      says: ["Do not wipe, initialize, remove or upgrade vault-0", "Can 1 of vault-1, vault-2 come back"]
      commands:
        - "systemctl start openbao"
        - "bao operator unseal -address=https://vault-1.prod.example:8200"
        - "bao operator unseal -address=https://vault-2.prod.example:8200"

  - name: nodes that hang are not lost, and one that goes on is all that it takes
    cluster: { faults: [{ freeze: [vault-1, vault-2] }] }
    changes: [{ when: cause, after: 5m, do: [{ thaw: [vault-1, vault-2] }] }]
    expect:
      reaches: [cause, mended, over]
      outcome: resolved
      says: ["vault-1 of prod accepts connections, but times out", "*Not now:*"]
      neverReaches: [way, peers]

  - name: nothing is thrown away because people are impatient with nodes that hang
    cluster: { faults: [{ freeze: [vault-1, vault-2] }] }
    people:
      - { at: cause, skip: nobody knows why they hang }
      - { at: alive, abort: we look at the machines first }
    expect:
      neverReaches: [empty]
      outcome: aborted
      failures: [{ step: alive, reason: refused }]
      says: ["cannot call the majority of prod lost: vault-1 of prod accepts connections, but times out"]

  - name: the lead is lost again while the run looks whether it is over
    cluster: { faults: [{ freeze: [vault-1, vault-2] }] }
    changes:
      - { when: cause, after: 5m, do: [{ thaw: [vault-1, vault-2] }] }
      - { when: over, do: [{ stop: [vault-1, vault-2] }] }
      - { when: bring_back, after: 5m, do: [{ start: [vault-1, vault-2] }, { unseal: [vault-1, vault-2] }] }
    people: [{ at: way, answer: "yes" }]
    expect:
      reaches: [cause, mended, over, way, bring_back, done]
      outcome: resolved

  - name: a leader that comes late is not treated as a lost quorum
    cluster: { faults: [{ freeze: [vault-1, vault-2] }] }
    changes:
      - { when: cause, after: 5m, do: [{ stop: [vault-1, vault-2] }] }
      - { when: mended, after: 110s, do: [{ start: vault-1 }, { unseal: vault-1 }] }
    expect:
      neverReaches: [way]
      outcome: stopped
      failures: [{ step: mended, reason: timeout }]
      says: [has only just become active]

  - name: the processes of nodes that hang are ended, and then they may be lost
    cluster: { faults: [{ freeze: [vault-1, vault-2] }] }
    changes:
      - { when: cause, after: 5m, do: [{ stop: [vault-1, vault-2] }] }
      - { when: bring_back, after: 5m, do: [{ start: vault-1 }, { unseal: vault-1 }] }
    people: [{ at: way, answer: "yes" }]
    expect:
      reaches: [cause, way, bring_back, done]
      neverReaches: [over]
      outcome: resolved
      failures: [{ step: mended, reason: timeout }, { step: members, reason: timeout }]
      says: ["1 of 3 voters left."]

  - name: a survivor is sealed, and the lost come back sealed too
    cluster: { faults: [{ seal: vault-0 }, { stop: [vault-1, vault-2] }] }
    changes:
      - { when: bring_back, after: 1m, do: [{ start: [vault-1, vault-2] }, { unseal: [vault-0, vault-1, vault-2] }] }
    people: [{ at: way, answer: "yes" }]
    expect:
      reaches: [way, bring_back, done]
      outcome: resolved
      says: ["vault-0 may be enough", "Failure tolerance: 1."]
      commands:
        - "systemctl start openbao"
        - "bao operator unseal -address=https://vault-0.prod.example:8200"
        - "bao operator unseal -address=https://vault-1.prod.example:8200"
        - "bao operator unseal -address=https://vault-2.prod.example:8200"

  - name: the lost nodes are gone for good, and the survivor goes on alone
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes:
      - { when: stop, after: 1m, do: [{ stop: vault-0 }] }
      - { when: peers, after: 2m, do: [{ recover: vault-0 }, { unseal: vault-0 }] }
    people:
      - { at: way, answer: "no" }
      - { at: copies, confirm: true }
    expect:
      reaches: [way, still, stop, peers, done]
      neverReaches: [bring_back]
      outcome: resolved
      cluster: { leader: vault-0, members: [vault-0] }
      says:
        - '{"id":"vault-0","address":"vault-0.prod.example:8201","non_voter":false}'
        - "Take a snapshot now."

  - name: a recovery that is aborted still warns of the old data
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: stop, after: 1m, do: [{ stop: vault-0 }] }]
    people:
      - { at: way, answer: "no" }
      - { at: copies, confirm: true }
      - { at: stop, answer: prod }
      - { at: peers, abort: we finish by hand }
    expect: { outcome: aborted, says: ["Do not start vault-1, vault-2 with the old data"] }

  - name: it cannot be brought back after all, and the survivors are sealed, so that people fill in the blanks
    cluster: { nodes: 5, faults: [{ stop: [vault-2, vault-3, vault-4] }] }
    changes:
      - { when: views, do: [{ seal: [vault-0, vault-1] }] }
      - { when: stop, after: 1m, do: [{ stop: [vault-0, vault-1] }] }
      - { when: peers, after: 2m, do: [{ recover: [vault-0, vault-1] }, { unseal: [vault-0, vault-1] }] }
    people:
      - { at: way, answer: "yes" }
      - { at: bring_back, skip: the volumes are gone }
      - { at: copies, confirm: true }
    expect:
      reaches: [way, stop, peers, done]
      outcome: resolved
      cluster: { members: [vault-0, vault-1] }
      says: ["<node_id of vault-0>", "Replace each <…>"]

  - name: the majority comes back by itself while people decide to go on without it
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: way, do: [{ start: vault-1 }, { unseal: vault-1 }] }]
    people: [{ at: way, answer: "no" }]
    expect:
      reaches: [way, still]
      neverReaches: [cause]
      outcome: resolved
      saysNot: [peers.json]
      says: ["Do not go on with the survivors alone."]

  - name: without a copy, no survivor is stopped
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: final, do: [{ start: vault-1 }, { unseal: vault-1 }] }]
    people:
      - { at: way, skip: we do not know }
      - { at: copies, skip: the storage makes copies by itself }
    expect:
      reaches: [way, done]
      failures: [{ step: members, reason: timeout }]
      outcome: resolved
      neverReaches: [stop, peers]

  - name: the file is not written, because a lost node comes back after all
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes:
      - { when: stop, after: 1m, do: [{ stop: vault-0 }] }
      - { when: final, do: [{ start: [vault-0, vault-1] }, { unseal: [vault-0, vault-1] }] }
    people:
      - { at: way, answer: "no" }
      - { at: copies, confirm: true }
      - { at: peers, skip: vault-1 was found in another rack }
    expect:
      reaches: [way, stop, done]
      failures: [{ step: members, reason: timeout }]
      outcome: resolved
      cluster: { members: [vault-0, vault-1, vault-2] }

  - name: an election is under way, and its winner stays
    cluster: { nodes: 3, electionTakes: 10m, faults: [{ stop: vault-0 }] }
    changes: [{ when: election, after: 2s, do: [{ lead: vault-1 }] }]
    expect:
      reaches: [election, numbers, fine]
      outcome: resolved
      says: ["`vault-1` has been active for"]

  - name: enough nodes are unsealed, and the network between them is cut until somebody mends it
    cluster: { faults: [{ sever: [vault-0, vault-1] }] }
    changes: [{ when: repair, after: 3m, do: [{ mend: [vault-0, vault-1] }] }]
    expect:
      reaches: [numbers, repair, done]
      neverReaches: [lead, fine]
      failures: [{ step: election, reason: timeout }]
      outcome: resolved
      says: ["*Network: sealwatch reaches the API of vault-0, vault-1, but not", "Do not restart an unsealed node"]

  - name: the clocks are apart
    cluster: { electionTakes: 5m, faults: [{ clockBehind: vault-2 }, { stop: vault-0 }] }
    changes: [{ when: repair, do: [{ ease: vault-2 }] }]
    people: []
    expect:
      reaches: [numbers, repair, done]
      failures: [{ step: election, reason: timeout }, { step: members, reason: timeout }]
      outcome: resolved
      says: ["*Clock: wrong on vault-2. The skew is 39 s", "Begin with: Clock."]

  - name: a disk is full and processors are busy
    cluster: { electionTakes: 5m, faults: [{ diskFull: vault-1 }, { cpuBusy: vault-2 }, { stop: vault-0 }] }
    changes: [{ when: repair, do: [{ ease: [vault-1, vault-2] }] }]
    expect:
      reaches: [numbers, repair, done]
      failures: [{ step: election, reason: timeout }, { step: members, reason: timeout }]
      outcome: resolved
      says: ["*Disk: full on vault-1.", "*CPU and memory: short on vault-2"]

  - name: no number explains it, and the token may not read the machines
    cluster: { electionTakes: 5m, faults: [{ stop: vault-0 }, { deny: reading }] }
    expect:
      reaches: [numbers, repair, done]
      failures:
        - { step: election, reason: timeout }
        - { step: host, reason: denied }
        - { step: members, reason: timeout }
      outcome: resolved
      says: ["CPU and memory: unknown", "Network: unknown", "Not every voter is known to be healthy"]

  - name: the repair is given up by the one who is on call
    cluster: { faults: [{ sever: [vault-0, vault-1] }] }
    people:
      - { at: repair, skip: the network people have it }
      - { at: final, after: 3m, abort: it goes on tomorrow }
    expect:
      reaches: [numbers]
      failures: [{ step: election, reason: timeout }, { step: final, reason: timeout }]
      outcome: aborted

  - name: the lead comes and goes, and the network is mended
    changes: &flapping
      - { when: views, do: [{ lead: vault-1 }] }
      - { when: lead, do: [{ lead: vault-0 }] }
      - { when: lead, after: 10s, do: [{ lead: vault-1 }] }
      - { when: lead, after: 20s, do: [{ lead: vault-0 }] }
      - { when: lead, after: 30s, do: [{ lead: vault-1 }] }
      - { when: lead, after: 40s, do: [{ lead: vault-0 }] }
      - { when: lead, after: 50s, do: [{ lead: vault-1 }] }
      - { when: lead, after: 60s, do: [{ lead: vault-0 }] }
    people: [{ at: hand_over, answer: false }]
    expect:
      reaches: [numbers, repair, done]
      neverReaches: [election]
      failures: [{ step: lead, reason: timeout }]
      outcome: resolved
      says: ["leadership is flapping"]

  - name: nobody says whether the leader shall hand over, so it does not
    changes: *flapping
    people: [{ at: hand_over, skip: let us look first }]
    expect:
      reaches: [numbers, repair, done]
      failures: [{ step: lead, reason: timeout }]
      outcome: resolved

  - name: the leader's machine alone is short of CPU, and it hands over
    cluster: { faults: [{ cpuBusy: vault-0 }] }
    people:
      - { at: hand_over, answer: true }
      - { at: step_down, approve: true, refused: role }
      - { at: step_down, by: approver, approve: true }
    expect:
      reaches: [numbers, settled, done]
      neverReaches: [repair]
      calls: [vault.step-down on vault-0]
      gates: [{ step: step_down, danger: disruptive, outcome: agreed }]
      outcome: resolved
      cluster: { leader: vault-1 }
      says: ["Only its host is overloaded"]

  - name: the leader's clock alone is off
    cluster: { faults: [{ clockBehind: vault-0 }] }
    people:
      - { at: hand_over, answer: true }
      - { at: step_down, by: approver, approve: true }
    expect:
      reaches: [numbers, done]
      calls: [vault.step-down on vault-0]
      gates: [{ step: step_down, danger: disruptive, outcome: agreed }]
      outcome: resolved
      cluster: { leader: vault-1 }
      says: [Only its clock is off.]

  - name: people know that the leader's machine is sick, and the old leader comes back after ten seconds
    inputs: { leader_sick: true }
    changes: [{ when: settled, after: 12s, do: [{ lead: vault-0 }] }]
    people:
      - { at: hand_over, answer: true }
      - { at: step_down, by: approver, approve: true }
    expect:
      calls: [vault.step-down on vault-0]
      gates: [{ step: step_down, danger: disruptive, outcome: agreed }]
      cluster: { leader: vault-0 }
      says: ["Not fixed: `vault-0` stepped down, and won the election again."]
      outcome: stopped

  - name: one person says no to the step-down, and it is left out
    inputs: { leader_sick: true }
    people:
      - { at: hand_over, answer: true }
      - { at: step_down, by: approver, reject: the backup is running }
      - { at: step_down, skip: after the backup }
    expect:
      neverReaches: [repair]
      gates: [{ step: step_down, outcome: rejected }]
      failures: [{ step: step_down, reason: refused }]
      cluster: { leader: vault-0 }
      says: ["Not fixed: `vault-0` is still the active node."]
      outcome: stopped

  - name: nobody comes to approve, and then a follower is lost, which forbids it
    inputs: { leader_sick: true }
    changes: [{ when: step_down, is: gate, after: 25m, do: [{ stop: vault-2 }] }]
    people:
      - { at: hand_over, answer: true }
      - { at: step_down, expire: true }
      - { at: step_down, after: 40m, retry: true }
      - { at: step_down, abort: vault-2 first }
    expect:
      reaches: [numbers]
      neverReaches: [fine]
      gates: [{ step: step_down, outcome: expired }]
      failures: [{ step: step_down, reason: refused }, { step: step_down, reason: refused }]
      outcome: aborted
      says: ["failure tolerance 0"]

  - name: a follower is lost while people decide, which voids what they agreed to
    inputs: { leader_sick: true }
    changes: [{ when: step_down, is: agreed, do: [{ stop: vault-2 }] }]
    people:
      - { at: hand_over, answer: true }
      - { at: step_down, by: approver, approve: true }
      - { at: step_down, abort: vault-2 first }
    expect:
      reaches: [numbers]
      gates: [{ step: step_down, outcome: voided }]
      failures: [{ step: step_down, reason: refused }]
      outcome: aborted

  - name: nobody can be seen to lead after the step-down, for two others are lost
    inputs: { leader_sick: true }
    changes: [{ when: settled, do: [{ stop: [vault-1, vault-2] }] }]
    people:
      - { at: hand_over, answer: true }
      - { at: step_down, by: approver, approve: true }
      - { at: settled, after: 3m, abort: the majority is lost }
    expect:
      reaches: [numbers]
      calls: [vault.step-down on vault-0]
      gates: [{ step: step_down, outcome: agreed }]
      failures: [{ step: settled, reason: timeout }]
      outcome: aborted
      cluster: { leader: none }

  - name: the lead is lost again just when it looked over
    changes:
      - { when: fine, after: 1s, do: [{ lead: vault-1 }] }
      - { when: fine, after: 11s, do: [{ lead: vault-0 }] }
      - { when: fine, after: 21s, do: [{ lead: vault-1 }] }
      - { when: fine, after: 31s, do: [{ lead: vault-0 }] }
      - { when: fine, after: 41s, do: [{ lead: vault-1 }] }
      - { when: fine, after: 51s, do: [{ lead: vault-0 }] }
      - { when: fine, after: 61s, do: [{ lead: vault-1 }] }
    people: [{ at: hand_over, answer: false }]
    expect:
      reaches: [numbers, fine, done]
      neverReaches: [repair]
      outcome: resolved

  - name: a dry run reads the numbers and changes nothing
    inputs: { leader_sick: true }
    dryRun: true
    expect:
      reaches: [numbers, repair, done]
      outcome: planned

  - name: a single server without raft
    cluster: { storage: file, faults: [{ seal: vault-0 }] }
    expect:
      reaches: [sealed]
      outcome: stopped
      says: ["Start the runbook sealed-node for vault-0."]

  - name: non-voters are gone, and one unseal is enough
    cluster:
      { nodes: 5, nonVoters: [vault-3, vault-4], faults: [{ stop: [vault-2, vault-3, vault-4] }, { seal: vault-1 }] }
    expect:
      outcome: stopped
      saysNot: [peers.json]
      says: ["1 more unsealed node. Start the runbook sealed-node for vault-1."]

  - name: most nodes run, and most voters do not
    cluster: { nodes: 5, nonVoters: [vault-3, vault-4], faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: bring_back, after: 1m, do: [{ start: [vault-1, vault-2] }, { unseal: [vault-1, vault-2] }] }]
    people: [{ at: way, answer: "yes" }]
    expect:
      outcome: resolved
      says: ["1 of 3 voters left. Can 1 of vault-1, vault-2 come back"]

  - name: the survivors are sealed, and nobody knows which nodes vote
    cluster: { nodes: 5, faults: [{ seal: [vault-0, vault-1] }, { stop: [vault-2, vault-3, vault-4] }] }
    expect:
      outcome: stopped
      saysNot: [peers.json]
      says: ["may be enough. Start the runbook sealed-node for vault-0, vault-1."]

  - name: an ordered StatefulSet waits for its first pod
    cluster: { kubernetes: { ordered: true }, faults: [{ seal: vault-0 }, { stop: [vault-1, vault-2] }] }
    expect:
      outcome: stopped
      says: ["Kubernetes starts vault-1, vault-2 only", "sealed-node for vault-0."]

  - name: PostgreSQL is down and comes back
    cluster: { storage: postgresql, faults: [{ seal: vault-2 }, { storage: down }] }
    changes: [{ when: cause, after: 1m, do: [{ storage: up }] }]
    expect:
      neverReaches: [sealed]
      outcome: resolved
      says: [cannot use their storage, connection refused]
      saysNot: &raft [raft, Raft, RAFT, peers.json, quorum, Quorum, voter, snapshot]

  - name: no node on Consul runs
    cluster: { storage: consul }
    changes: [{ when: look.nodes, do: [{ stop: [vault-0, vault-1, vault-2] }] }]
    expect:
      outcome: stopped
      says: ["one node is enough. The data is in the storage (consul)"]
      saysNot: *raft

  - name: no node on Consul gets the lock
    cluster: { storage: consul, electionTakes: 1h, faults: [{ stop: vault-0 }] }
    changes: [{ when: repair, after: 1m, do: [{ lead: vault-1 }, { start: vault-0 }, { unseal: vault-0 }] }]
    expect:
      failures: [{ step: election, reason: timeout }]
      outcome: resolved
      says: [Begin with the storage (consul)]
      saysNot: *raft

  - name: the nodes are behind a load balancer
    cluster: { balancer: true, unconfigured: [vault-1, vault-2], faults: [{ seal: [vault-1, vault-2] }] }
    expect: { outcome: stopped, says: [No leader answers through the one address], saysNot: [peers.json] }

  - name: no node on Consul runs, and sealwatch has never seen the storage type
    cluster: { storage: consul, faults: [{ stop: [vault-0, vault-1, vault-2] }] }
    expect: { outcome: stopped, says: [start the servers that are down, sealed-node], saysNot: *raft }

  - name: the nodes on PostgreSQL find no data
    cluster: { storage: postgresql, faults: [{ empty: [vault-0, vault-1, vault-2] }] }
    expect: { outcome: stopped, says: [Do not initialize any node., "`storage` stanza"], saysNot: *raft }

  - name: a node on Consul hangs and keeps the lock
    cluster: { storage: consul, electionTakes: 1h, faults: [{ freeze: vault-0 }] }
    changes: [{ when: cause, after: 1m, do: [{ thaw: vault-0 }, { lead: vault-1 }] }]
    expect: { outcome: resolved, saysNot: *raft }

  - name: a sealed survivor that may be the only voter is unsealed before any recovery
    cluster: { faults: [{ seal: vault-0 }, { stop: [vault-1, vault-2] }] }
    people: [{ at: way, answer: "no" }]
    expect: { neverReaches: [copies, stop, peers], outcome: stopped, says: [Start the runbook sealed-node.] }

  - name: with auto-unseal nobody is asked for key shares
    cluster: { seal: awskms, faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: bring_back, after: 1m, do: [{ start: [vault-1, vault-2] }] }]
    people: [{ at: way, answer: "yes" }]
    expect: { outcome: resolved, saysNot: [key holders] }

  - name: the seal type cannot be read, so the unseal commands are shown
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    changes: [{ when: seal, do: [{ isolate: vault-0 }] }]
    people: [{ at: way, answer: "yes" }, { at: bring_back, abort: the network first }]
    expect:
      failures: [{ step: seal, reason: unreachable }]
      outcome: aborted
      says: ["the key holders unseal each node"]

  - name: on Kubernetes the claims are retained, and no file is written unless the pods were stopped
    cluster: { kubernetes: {}, faults: [{ stop: [vault-1, vault-2] }] }
    people:
      - { at: way, answer: "yes" }
      - { at: bring_back, skip: the volumes are gone }
      - { at: copies, confirm: true }
      - { at: stop, skip: we try something else }
      - { at: final, abort: tomorrow }
    expect:
      neverReaches: [peers]
      outcome: aborted
      commands:
        - "kubectl get pods -n vault"
        - "kubectl exec -it -n vault vault-1 -- bao operator unseal"
        - "kubectl exec -it -n vault vault-2 -- bao operator unseal"
        - "bao status -address=NODE_ADDRESS"
        - "tar -C RAFT_PATH -czpf /OTHER_DISK/NODE_NAME-raft.tar.gz ."
        - 'kubectl patch statefulset -n vault vault --type merge --patch ''{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}'' && kubectl scale statefulset -n vault vault --replicas=0'
