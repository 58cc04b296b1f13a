# yaml-language-server: $schema=../docs/runbook.schema.json
id: rotate-keyring
aliases: [rotate key, encryption key, key rotation]
title: Rotate the key that encrypts storage
alerts: [VaultKeyringOld]
meaning: The encryption key is due for rotation. A new key encrypts new writes; old data keeps its old key.
impact: None. An old key breaks nothing, and the cluster stays up during the rotation.
verify: The term in sys/key-status has gone up, and every node has the new key.
byHand:
  - say: "Note the term: `vault operator key-status`"
  - say: "Rotate: `vault operator rotate`"
  - say: Check that the term has gone up.
  - say: Key shares stay the same.
    only: shamir
escalate: >-
  This can wait until morning. If key shares or a copy of the storage were stolen, tell security: a rotation does not
  protect what the attacker already has.
departs: >-
  A rotation is not a rekey: the root key, key shares, recovery keys and KMS key stay the same. Only Vault Enterprise
  needs the KMS for it, to wrap the keyring. On OpenBao, do not use sys/rotate/root instead: that replaces the root key.
rollback: A rotation cannot be undone, and need not be. Older data and older snapshots stay readable.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 365d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Check that every node is healthy, and has caught up.
    include: first-look
  - id: interrupted
    title: An earlier rotation was interrupted
    when: steps.look.problems.is.unfinished_rotation == "there"
    say: Nothing was rotated, because that would not give the standbys the missing key. Start the runbook restart-standbys.
    offer: restart-standbys
    finish: stopped
  - id: unwell
    title: The cluster is not healthy
    when: needs_recovery || steps.look.problems.critical > 0
    say:
      - Nothing was rotated. The key can wait until the cluster is healthy.
      - { when: nodes.sealed > 0, say: "Sealed: ${nodes.sealed_nodes}." }
      - { when: needs_recovery, say: Start the runbook recover-cluster., offer: recover-cluster }
      - else: Start the runbook diagnose.
        offer: diagnose
    finish: stopped
  - id: peers
    title: Is every node a healthy member?
    check: vault.raft-peers
    expect: result.unhealthy_names.size() == 0 && result.missing_names.size() == 0
    otherwise: &would_miss_it
      finish: stopped
      say: Nothing was rotated, because not every node would get the new key. Start the runbook diagnose.
      offer: diagnose
  - id: standbys
    title: Check the standbys
    forEach: nodes.unsealed_nodes.filter(name, name != leader.node)
    as: node
    steps:
      - id: lag
        title: Has `${node}` caught up?
        check: vault.caught-up
        with: &node { node: "${node}" }
        expect: result.caught_up
        otherwise: *would_miss_it
  - id: key
    title: Which key is in use?
    summary: Note the term of the key.
    byHand: ["${program} operator key-status"]
    check: vault.key-status
  - id: rotate
    phase: Rotate
    title: Rotate the key
    summary: Rotate the key.
    byHand: ["${program} operator rotate"]
    do: vault.rotate-keyring
    with: { term: "${steps.key.term}" }
    onFailure: continue # if another rotation came first, the key is new all the same
  - id: new_key
    phase: Verify
    title: Has the term gone up?
    summary: Verify that the term has gone up, and that every standby has the new key.
    check: vault.key-status
    expect: result.term > steps.key.term
    otherwise:
      finish: stopped
      say: >-
        The key was not rotated. Fix the cause, and start this runbook again. If the call was interrupted, do so before
        the leader changes: the standbys may otherwise seal themselves or lack a key.
      offer: self
  - {
      id: led,
      title: "Which node is active?",
      check: vault.leader,
      expect: result.known,
      help: Retry in a few seconds.,
    }
  - { id: written, title: Read the leader's raft index, check: vault.caught-up, with: { node: "${steps.led.node}" } }
  - id: each
    title: Wait for the standbys
    forEach: nodes.unsealed_nodes.filter(name, name != steps.led.node)
    as: node
    steps:
      - id: stored
        title: Wait for `${node}` to store the new key
        wait: vault.caught-up
        with: *node
        until: result.index >= steps.written.leader_index
        progress: Raft index ${result.index}, ${steps.written.leader_index} needed.
        every: 2s
        timeout: 2m
      # Vault's standbys forward this request to the leader, so their answer would prove nothing.
      - id: loaded
        title: Wait for `${node}` to load the new key
        only: openbao
        needs: stored
        wait: vault.key-status
        with: *node
        until: result.term > steps.key.term
        every: 2s
        timeout: 2m
        help: If it keeps the old term, skip this step to get the fix.
      - id: unseen
        title: A standby may lack the new key
        when: '!has(steps.stored) || (product == "openbao" && !has(steps.loaded))'
        say:
          - The key is rotated, but `${node}` may lack it, and later standbys were not checked. Do not rotate again.
          - needs: stored
            say: It would seal itself when it takes over. Start the runbook restart-standbys before the leader changes.
            offer: restart-standbys
          - else: It was not seen to catch up. Start the runbook diagnose.
            offer: diagnose
        finish: stopped
  # The leader stores the key first, and hands it to the standbys with a later write.
  - id: cut_off
    title: The standbys may lack the new key
    when: product == "vault" && nodes.expected > 1 && has(steps.rotate) && !has(steps.rotate.replaced_term)
    say: >-
      The key is rotated, but sealwatch saw no answer to the call, and Vault's standbys do not report their key. One that
      lacks it seals itself when it takes over, and the cluster goes down. Start the runbook restart-standbys before the
      leader changes, unless you ran the command yourself and it reported success. Another rotation does not help.
    offer: restart-standbys
    finish: stopped
  - id: done
    title: What comes next
    say:
      - unless: rotate
        say: Another operator or the server itself may have rotated the key meanwhile. One rotation is enough.
      - |
        New writes use the new key, and every node has it. No key share or recovery key has changed.
        To rotate automatically every 180 days, run this as an administrator:
        ```
        ${program} write -address=${steps.led.address} sys/rotate/config interval=4320h
        ```
goal:
  - check: vault.key-status
    expect: result.term > steps.key.term
    shows: { yes: "The key term is ${result.term}.", no: "the key term is still ${result.term}." }
names:
  nodes: steps.look.nodes
  leader: steps.look.leader
  needs_recovery: "!leader.known || nodes.unsealed < nodes.expected"
