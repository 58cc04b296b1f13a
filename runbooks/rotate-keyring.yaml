# yaml-language-server: $schema=../docs/runbook.schema.json
id: rotate-keyring
aliases: [rotate key, encryption key, key rotation]
title: Rotate the key that encrypts storage
alerts: [VaultKeyringOld]
meaning: >-
  The key that encrypts storage is due to be replaced. A rotation adds a new key to the keyring, for what is written
  from then on. The old keys stay, and old data is not encrypted again.
impact: >-
  None. Nothing fails because a key is old, and the cluster serves throughout the rotation.
verify: >-
  The term in sys/key-status has risen, and every node has the new key.
byHand:
  - "Note the term: `vault operator key-status`"
  - "Rotate: `vault operator rotate`"
  - Check that the term has gone up. Key shares stay the same.
escalate: >-
  This can wait until morning. If key shares or a copy of the storage were stolen, tell security: a rotation does not
  protect what the thief already has.
departs: >-
  A rotation is often taken for a rekey. It changes neither the root key nor any key share or recovery key. On OpenBao,
  do not use sys/rotate/root instead: that replaces the root key.
rollback: A rotation cannot be undone, and need not be. Older data and older snapshots stay readable.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 365d
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  leader: steps.look.leader
  old_term: steps.key.term
goal:
  - check: vault.key-status
    expect: result.term > old_term
    shows:
      yes: The key term is ${result.term}.
      no: the key term is still ${result.term}.
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: unwell
    title: The cluster is not well
    when: "!leader.known || nodes.unsealed < nodes.expected || problems.critical > 0"
    say:
      - Nothing was rotated. The key can wait until the cluster is well.
      - when: nodes.sealed > 0
        say: "Sealed: ${nodes.sealed_nodes}. Start the runbook sealed-node."
      - elseWhen: "!leader.known"
        say: No node leads. Start the runbook no-leader.
      - else: ${nodes.unsealed} of ${count(nodes.expected, "node")} are unsealed. Start the runbook diagnose.
    finish: stopped
  - id: peers
    title: Is every node a healthy member?
    check: vault.raft-peers
    expect: result.unhealthy_names.size() == 0 && result.missing_names.size() == 0
    shows:
      yes:
        - when: result.raft
          say: ${result.healthy_voters} of ${count(result.voters, "voter")} healthy.
        - else: There is no raft here, so no node can lag.
      no: "Not healthy, or no member of raft: ${result.unhealthy_names + result.missing_names}."
    otherwise: &would_miss_it
      finish: stopped
      say: Nothing was rotated, because not every node would get the new key now. Start the runbook diagnose.
  - id: standbys
    title: Do the standbys keep up?
    forEach: nodes.unsealed_nodes.filter(name, name != leader.node)
    as: node
    steps:
      - id: lag
        title: Does `${node}` keep up?
        check: vault.caught-up
        with: { node: "${node}" }
        expect: result.caught_up
        shows:
          both: It is ${count(result.lag, "entry", "entries")} behind the leader.
        otherwise: *would_miss_it
  - id: key
    title: Which key is in use?
    check: vault.key-status
    shows:
      - The key of term ${result.term}.
      - when: result.installed_seconds > 0
        say: It was installed on ${formatDate(ago(result.age_seconds), "YYYY-MM-DD")}.
  - id: seal
    title: Which seal protects the keyring?
    check: vault.seal-status
    with: { node: "${leader.node}" }
    shows:
      - when: result.auto_unseal
        say: >-
          `${result.type}`. The rotation does not touch the key in the key service, nor the recovery keys. It needs the
          key service only on Vault Enterprise, which wraps the keyring with it.
      - else: Shamir. The rotation needs no key share, and every share stays valid.
  # A failure ends nothing: if another rotation came first, the key is new all the same.
  - id: rotate
    title: Rotate the key
    do: vault.rotate-keyring
    with: { term: "${old_term}" }
    onFailure: continue
  - id: new_key
    title: Has the term risen?
    check: vault.key-status
    expect: result.term > old_term
    shows:
      yes:
        - The key in use has term ${result.term}.
        - when: "!has(steps.rotate)"
          say: Another operator or the server itself may have rotated it meanwhile. One rotation is enough.
      no: The key in use still has term ${result.term}.
    otherwise:
      finish: stopped
      say: >-
        The key was not rotated. The step before says why. Start this runbook again when that is settled. If the call
        was cut off, do so before the leader changes: the standbys may otherwise seal themselves or lack a key.
  - id: led
    title: Which node leads now?
    check: vault.leader
    expect: result.known
    shows:
      yes: "`${result.node}` leads."
      no: No node leads just now. Try again in some seconds.
  - id: written
    title: How far has the leader written?
    check: vault.caught-up
    with: { node: "${steps.led.node}" }
    shows:
      - when: result.raft
        say: A node that has applied raft entry ${result.leader_index} has stored the new key.
      - else: The new key is in the storage that all nodes share.
  - id: each
    title: See every standby follow
    forEach: nodes.unsealed_nodes.filter(name, name != steps.led.node)
    as: node
    steps:
      - id: stored
        title: Has `${node}` stored the new key?
        wait: vault.caught-up
        with: { node: "${node}" }
        until: result.index >= steps.written.leader_index
        every: 2s
        timeout: 2m
        progress:
          - when: result.index >= steps.written.leader_index
            say: It has.
          - else: It is at raft entry ${result.index} of ${steps.written.leader_index}.
      # Vault's standbys pass this question on to the leader, so their answer would prove nothing.
      - id: loaded
        title: Has `${node}` loaded it?
        when: product == "openbao" && has(steps.stored)
        wait: vault.key-status
        with: { node: "${node}" }
        until: result.term > old_term
        every: 2s
        timeout: 2m
        progress: It reports term ${result.term}.
      - id: unseen
        title: A node was not seen to follow
        when: '!has(steps.stored) || (product == "openbao" && !has(steps.loaded))'
        say: >-
          The key is rotated, but `${node}` was not seen to follow, and the nodes after it were not asked. Do not rotate
          again. If the node has caught up and keeps the old term, restart and unseal it: it would seal itself when it
          takes over. Otherwise start the runbook diagnose.
        finish: stopped
  # The leader stores the key first, and hands it to the standbys with a later write.
  - id: cut_off
    title: The call got no answer
    when: product == "vault" && nodes.expected > 1 && has(steps.rotate) && !has(steps.rotate.replaced_term)
    say: >-
      The key is rotated, but the call got no answer. So the leader may not have handed the key to the standbys, and
      Vault's standbys cannot be asked. Without it each seals itself when it takes over, and the cluster stops. Restart
      and unseal each standby, one at a time, before the leader changes. Another rotation does not help.
    finish: stopped
  - id: done
    title: What comes next
    say:
      - >
        New writes are encrypted with the key of term ${steps.new_key.term}, and every node has it. Old data keeps its
        old key until it is written again. This was no rekey: no key share or recovery key has changed.
      - |
        To let the server rotate by itself every 180 days, run this with a token that may write there:
        ```
        ${program} write -address=${steps.led.address} sys/rotate/config interval=4320h
        ```
