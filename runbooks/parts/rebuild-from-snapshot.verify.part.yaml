# Checks that the restored node is the old cluster, and lets the others join.
steps:
  - id: same
    phase: Verify
    title: Is it the old cluster?
    summary: >-
      Verify that the node has the old cluster ID, and check its data. Revoke again what was revoked since the snapshot.
    check: vault.restore-target
    with: { node: "${inputs.node}" }
    expect: is_restored && result.index >= snapshot.index && (old_id == "" || result.cluster_id == old_id)
    fold: false
    shows:
      yes:
        - { when: old_id != "", say: "It has the old cluster ID, ${old_id}." }
        - else: sealwatch cannot tell whether ${result.cluster_id} is the old cluster ID.
      no:
        - { when: result.cluster_id == "", say: It does not report a cluster ID. }
        - else: It has the ID ${result.cluster_id} and raft index ${result.index}. The snapshot ends at ${snapshot.index}.
    otherwise:
      finish: stopped
      say:
        - when: result.cluster_id == ""
          say: >-
            It is not known whether the restore worked. Block applications until `${inputs.node}` is unsealed, and you
            have checked its cluster ID and its data. Then let the other nodes join it empty.
        - else: >-
            *This is not the cluster that `${snapshot.key}` should bring back.* No snapshot was restored, or the wrong
            one. Keep applications blocked. Once `${inputs.node}` is stopped, start this runbook again.
          offer: self
  - { id: recognized, title: "Does sealwatch know this cluster ID?", check: vault.identity }
  - id: repin
    title: Tell sealwatch the restored cluster's ID
    when: has(steps.recognized) && steps.recognized.cluster_id != steps.same.cluster_id
    manual:
      - sealwatch expects another cluster ID, so it can neither check the restored cluster nor take its snapshots.
      - "Set `clusterId: ${steps.same.cluster_id}` for ${inputs.cluster} in sealwatch's configuration. Then reload sealwatch."
    textFirst: true
    commands: [systemctl reload sealwatch]
    labels: { skip: Continue without the ID }
    ifSkipped: sealwatch then treats the restored nodes as another cluster, and this run cannot take the new snapshot.
    watch:
      check: vault.identity
      until: result.cluster_id == steps.same.cluster_id
      every: 2s
      progress:
        [
          { when: result.known, say: "sealwatch expects the ID ${result.cluster_id}." },
          { else: The ID is not set yet. },
        ]
  # The first step that sends a token. Vault answers this request only after an audit device has logged it.
  - id: audit
    title: Can it write its audit log?
    wait: vault.audit-devices
    until: result.count >= 0
    every: 2s
    timeout: 20s
    onFailure: continue
  - id: data
    title: Check the data on `${inputs.node}`
    manual:
      - unless: audit
        say: >
          *sealwatch could not read with its token.* "permission denied": give it a new token. "internal error" or a
          timeout: fix the paths of the audit devices.
      - First log in as you did before ${then}. The temporary root token is invalid.
      - 1. Check the audit devices, mounts and auth methods, and read a secret whose value you know. Abort if they are wrong.
      - >-
        2. *Tokens, secret IDs, users and rights that were revoked since then work again.* Revoke them again, above all
        after a leak. The audit log lists them.
    secrets: true
    labels: { done: The data is right }
    textFirst: true
    commands:
      - ${program} audit list -address=${address}
      - ${program} secrets list -address=${address}
      - ${program} auth list -address=${address}
  - id: old_disks
    phase: Rejoin
    title: Keep the old disks from voting
    summary: Move the data aside on every old disk that you can reach, so that a node on that disk starts empty.
    manual:
      - One node that starts on its old disk can win an election, and overwrite the rebuilt cluster.
      - >-
        1. Run the command below on every old disk that you can reach, now or when the disk turns up. OLD_RAFT_PATH is
        the `path` of `storage "raft"` on that disk. The command deletes nothing, and a node then starts empty on that disk.
      - 2. Make sure that nothing can revert a node to an old VM snapshot, or reattach an old volume.
      - warning: Do not run the command on the restored data of `${inputs.node}`.
    textFirst: true
    commands:
      - (cd OLD_RAFT_PATH && ls vault.db raft && flock -n vault.db mv vault.db raft "$(mktemp -d old-XXXXXX)")
    labels: { done: No old disk can start }
    ifSkipped: A node that starts on an old disk can then undo every write since the rebuild.
  - id: join
    title: Let the other nodes join `${inputs.node}`
    summary: Let the other nodes join it empty, and unseal them.
    remedy: { kind: unseal, outage: true }
    manual:
      - First prepare each like `${inputs.node}`, with an *empty* data directory.
      - only: hosts
        say: If its configuration sets `node_id`, give it a new one. An old volume cannot win an election under a new ID.
      - { only: kubernetes, say: Then scale up. }
      - else: Then start them one at a time.
      - { only: shamir, say: Unseal each at its own address with the original key shares. }
      - warning: Do not start a node on old data, and do not run `init`.
    textFirst: true
    commands:
      - { only: kubernetes, run: "${scaleCommand(all_nodes)}" }
      - else: ${startCommand((nodes.unreachable_nodes + nodes.uninitialized_nodes).filter(name, name != inputs.node))}
      - { only: shamir, run: '${unsealCommand("")}' }
    labels: { skip: Add them later }
    ifSkipped: The rebuild stays unfinished, and one failure may take the cluster down.
    help: |
      - Without `retry_join`, run `${program} operator raft join ${address}` on the new node.
      - `tls: unrecognized name` in the log of `${inputs.node}`: it was not restarted after the restore. No node can join until it is.
      - A node is listed as unknown: `sealwatch status` says whether it belongs to another cluster.
    watch: { check: vault.cluster-nodes, until: result.unsealed >= all_nodes, every: 2s }
  - id: voters
    title: Is every node a healthy voter?
    wait: vault.raft-peers
    until: result.healthy_voters >= all_nodes
    every: 2s
    timeout: 2m
    onFailure: continue
  # Only new key shares also stop a disk that nobody can reach now, and a VM that is reverted with its configuration.
  - id: shares
    title: How many key shares are there?
    only: shamir
    needs: voters
    check: vault.seal-status
    with: { node: "${inputs.node}" }
  - id: rekey
    title: Replace the key shares
    summary: With a Shamir seal, replace the key shares. The new shares cannot unseal an old disk.
    needs: shares
    manual:
      - New key shares cannot unseal an old disk. Everyone who takes part logs in to ${inputs.cluster} first.
      - 1. One person runs the first command.
      - >-
        2. Then ${count(steps.shares.threshold, "key holder runs", "key holders run")} the second command, each with a current
        share. The last key holder gets the new shares, and hands them out.
      - >-
        3. Then ${count(steps.shares.threshold, "key holder runs", "key holders run")} the third command, each with a new share.
        The new shares apply only after that.
      - warning: "*Do not destroy the old shares:* older snapshots need them. Lock them away with those snapshots."
    textFirst: true
    secrets: true
    commands:
      - >-
        ${program} operator ${rekey} -address=${address} -init -verify -key-shares=${steps.shares.shares}
        -key-threshold=${steps.shares.threshold}
      - ${program} operator ${rekey} -address=${address}
      - ${program} operator ${rekey} -address=${address} -verify
    labels: { done: The new shares apply, skip: Keep the current shares }
    ifSkipped: The key holders can then unseal an old disk by mistake, which can undo every write since the rebuild.
names:
  rekey: 'product == "openbao" ? "rotate-keys" : "rekey"'
