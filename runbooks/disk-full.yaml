# yaml-language-server: $schema=../docs/runbook.schema.json
id: disk-full
aliases: [disk, disk space, no space left, out of space, volume full, storage full]
title: A node's disk fills up
alerts: [VaultDiskLow, VaultDiskFull]
meaning: >-
  A file system of a node is almost full, or full. Vault does not say what lies on it: usually audit logs, the server's
  log, raft's data or snapshots.
impact: >-
  With raft's disk full, a standby falls behind while its health looks well, and a leader loses the lead or crashes.
  With the disk of every audit device full, the leader keeps the lead and answers each request with 500.
verify: >-
  The disk has room, the node is unsealed and has applied what the leader had committed, and audited reads are answered.
  A person looks at each audit file, and reads `df` on a node that gives no figure, such as a standby of Vault.
byHand:
  - "Find what fills it: `df -h`, `df -i`, `lsof -nP +L1`"
  - Grow the volume, or move rotated logs to another disk.
  - Do not delete Vault's data, or a file that the server has open.
  - Check that every audit file gets new records.
escalate: >-
  If nothing can be moved and the volume cannot grow, wake the owner of the machine. If audit records were lost, tell
  security: there is a gap in the evidence.
departs: >-
  The usual advice is to delete logs and restart. Deleting a file that the server holds open frees nothing, and a
  restart seals a node with a Shamir seal. A node that still runs goes on by itself once there is room.
rollback: A step-down needs none, and the node may lead again later. Files that were moved can be moved back.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  node: { type: string, label: vault_node, default: "", description: "The node, if you know it" }
  mountpoint: { type: string, label: mountpoint, default: "", description: "The file system, if you know it" }
  percent: { type: int, min: 1, max: 99, default: 85, description: A disk that is fuller than this needs room }
names:
  problems: steps.look.problems
  full_nodes: steps.disks.full_names
  is_named: steps.disks.nodes.exists(each, each.name == inputs.node)
  must_ask: '!is_named && (inputs.node != "" || full_nodes.size() == 0)'
  node: "is_named ? inputs.node : must_ask ? steps.which.answer : full_nodes[0]"
  # The node's disk at the start, and in a step's own reading.
  disk: steps.disks.nodes.filter(each, each.name == node)[0]
  read: result.nodes.filter(each, each.name == node)[0]
  needs_room: disk.state != "room"
  room_was_seen: >-
    !needs_room || (has(steps.room) && steps.room.nodes.exists(each, each.name == node && each.state == "room"))
  room_was_typed: has(steps.df) && steps.df.answer <= inputs.percent
  others_can_lead: steps.look.nodes.margin > 0 && full_nodes.all(name, name == node)
goal:
  - check: vault.disks
    with: { mountpoint: "${inputs.mountpoint}", percent: "${inputs.percent}" }
    expect: result.full_names.size() == 0
    shows:
      yes: No node reports a full disk.
      no: the disk is still full on ${result.full_names}.
  - check: vault.health
    when: has(steps.runs)
    with: { node: "${node}" }
    expect: result.unsealed
    shows:
      yes: ${node} is unsealed.
      no:
        - when: result.reachable
          say: ${node} is still sealed.
        - else: ${node} does not answer.
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: disks
    title: How full are the disks?
    check: vault.disks
    with: { mountpoint: "${inputs.mountpoint}", percent: "${inputs.percent}" }
    expect: inputs.node != "" || result.full_names.size() + result.untold_names.size() > 0
    shows:
      both: ${result.nodes.map(each, each.words).join("\n")}
    otherwise:
      finish: resolved
      say: No node reports a disk above ${inputs.percent} %. Nodes do not report network file systems, a tmpfs or inodes.
  - id: which
    title: Which node is it?
    when: must_ask
    ask:
      - when: inputs.node != ""
        say: No configured node is called `${inputs.node}`.
      - else: >-
          No node reports a full disk, but ${steps.disks.untold_names} gave no figure. Run `df -h` there, or search the
          servers' logs for `no space left on device`.
      - Which node is it? Abort if it is none.
    answer: { type: node }
  - id: unnamed
    title: No node was named
    when: must_ask && !has(steps.which)
    say: sealwatch does not know which disk is full. Start this runbook again when you know the node.
    finish: stopped

  # A step-down is audited, so it works only before the audit log's disk is full.
  - id: hurry
    title: Should it hand over first?
    when: disk.leads && disk.percent > 95.0 && others_can_lead
    ask:
      - "`${node}` leads, and ${disk.mountpoint} is ${disk.percent} % full. Can you make room within minutes?"
      - '- If so, choose "make room".'
      - >-
        - If not, choose "hand over": an election now costs seconds, and a leader with a full disk may fail every
        request. First run `df -h` on the standbys. Their disks may be as full, and the node needs room either way.
    answer: { type: enum, options: [make room, hand over] }
  - id: step_down
    title: Hand the leadership over
    when: has(steps.hurry) && steps.hurry.answer == "hand over"
    do: vault.step-down
    with: { node: "${node}" }

  - id: find
    title: Find what fills the disk
    when: needs_room
    manual:
      - >
        Run these commands on `${node}`, as root. They show the use of space and inodes, the largest files, and files
        that are deleted but still open. Confirm when you know what fills the disk.
      - >
        *Delete nothing yet. NEVER delete or move `vault.db` or anything in the folder `raft`:* that is the node's copy
        of all data.
      - when: disk.state == "failing" && others_can_lead
        say: >
          `${node}` leads and fails requests, so it would fail a step-down too. If room takes long and the standbys
          have room, stop its server, and another node leads. With a Shamir seal it comes back sealed.
    commands:
      - when: disk.mountpoint != ""
        run: df -h ${disk.mountpoint}; df -i ${disk.mountpoint}
      - else: df -h; df -i
      - when: disk.mountpoint != ""
        run: du -xah ${disk.mountpoint} | sort -rh | head -20
      - else: du -xah MOUNTPOINT | sort -rh | head -20
      - when: disk.mountpoint != ""
        run: lsof -nP -a +L1 ${disk.mountpoint}
      - else: lsof -nP -a +L1 MOUNTPOINT
  - id: ways
    title: What makes room
    when: needs_room
    say:
      - "- *Any cause:* grow the volume, then its file system (`resize2fs DEVICE`, `xfs_growfs MOUNTPOINT`)."
      - >-
        - *An audit log* is evidence. Never delete or empty it. Rename it, send SIGHUP, and then move it to another
        disk. Rotated ones can be moved at once.
      - >-
        - *An audit log that was deleted* takes its room as long as it is open. Rescue it at once, because SIGHUP or
        a failed write ends it for good: `cp /proc/SERVER_PID/fd/FD OTHER_DISK/`, with the number that `lsof` shows under
        FD. Then send SIGHUP.
      - >-
        - *The server's log:* delete rotated ones, and empty the open one with `truncate -s 0 FILE`. For the journal:
        `journalctl --vacuum-size=200M`.
      - "- *Snapshots that you saved* (`.snap`): move them to another disk. Those in `raft/snapshots` are raft's."
      - >-
        - *`vault.db` or `raft.db`:* grow the volume. These files never shrink, even after secrets are deleted or leases
        revoked. If they grow fast, start the runbook lease-explosion afterwards.
      - when: problems.is.audit_device_blocks == "there"
        say: "- *An audit device blocks: send no SIGHUP.* Start the runbook audit-device-failure first."
      - else: "- Send no SIGHUP while requests hang, instead of failing at once. No restart is needed."
  - id: room
    title: Make room on `${node}`
    when: disk.state == "full" || disk.state == "failing"
    manual: Bring the disk to ${inputs.percent} % or less, in one of the ways above. The command is for an audit log.
    commands: &rotate
      - >-
        old=AUDIT_FILE.$(date +%s) && mv AUDIT_FILE "$old" && kill -HUP SERVER_PID && while fuser -s "$old"; do sleep 1;
        done && mv "$old" OTHER_DISK/
    watch:
      check: vault.disks
      with: { mountpoint: "${disk.mountpoint}", percent: "${inputs.percent}" }
      until: read.state == "room" || read.state == "untold"
      progress:
        - ${read.words}
        - when: read.state == "full" || read.state == "failing"
          say: Did you delete a file, and nothing changed? Then it is still open. Rescue it, and then send SIGHUP.
  - id: room_unseen
    title: Make room where sealwatch cannot watch
    when: "!room_was_seen"
    manual:
      - sealwatch has no figure that shows room on `${node}`.
      - Bring the disk to ${inputs.percent} % or less, in one of the ways above. The command is for an audit log.
      - If a deleted file freed nothing, it is still open. Rescue it, and then send SIGHUP.
    commands: *rotate

  - id: runs
    title: Does `${node}` run?
    check: vault.health
    with: { node: "${node}" }
    shows:
      - when: result.unsealed
        say: It is unsealed.
      - elseWhen: result.reachable
        say: It answers, but does not serve.
      - else: It does not answer.
  - id: start
    title: Start and unseal `${node}`
    when: "!steps.runs.unsealed"
    remedy: { kind: unseal, node: "${node}" }
    manual:
      - when: "!steps.runs.reachable"
        say: A server ends when it cannot write `vault.db`. Start it with the data that it has.
      - >-
        With a Shamir seal, each key holder then enters a share in their own terminal, never here. If it does not start
        or unseal, start the runbook sealed-node or lost-peer.
    commands:
      - when: "!steps.runs.reachable"
        run: ${startCommand(node)}
      - ${program} operator unseal -address=${disk.address}
    watch:
      check: vault.health
      with: { node: "${node}" }
      until: result.unsealed
      progress:
        - when: result.unsealed
          say: It is unsealed.
        - elseWhen: result.reachable
          say: It runs, and is not unsealed yet.
        - else: It does not answer yet.
  - id: audited
    title: Are audited reads answered?
    wait: vault.answer-time
    until: result.outcome == "answered" && !(node in result.failed) && !(node in result.hung)
    progress:
      - when: result.node == ""
        say: No node leads. If that lasts, start the runbook no-leader.
      - elseWhen: result.failed.size() + result.hung.size() > 0
        say: Reads fail or hang on ${result.failed + result.hung}. If that lasts, start the runbook audit-device-failure.
      - else: "`${result.node}` leads, and its read was ${result.outcome}."
    timeout: 2m
  # A node that cannot write may be only a few entries behind, so it must reach this index, not merely come close.
  - id: mark
    title: How far is the leader?
    check: vault.caught-up
    with: { node: "${node}" }
    shows:
      - when: result.raft
        say: It has committed entry ${result.leader_index}.
      - else: The cluster does not use raft.
  - id: caught_up
    title: Has `${node}` caught up?
    when: has(steps.mark)
    wait: vault.caught-up
    with: { node: "${node}" }
    until: result.caught_up && result.index >= steps.mark.leader_index
    progress:
      - when: "!result.raft"
        say: Without raft there is nothing to catch up with.
      - elseWhen: result.index < steps.mark.leader_index
        say: >-
          It has applied entry ${result.index} of ${steps.mark.leader_index}. If that does not rise, raft's disk is
          still full: search its log for `no space left on device`.
      - else: It has applied entry ${result.index}.
    every: 2s
  - id: records
    title: Does each audit file get records?
    when: needs_room && (product != "vault" || disk.leads)
    manual:
      - >
        Vault answers as soon as one device writes, so look at each audit file on `${node}`. Confirm when each ends with
        a record of the last minutes, and `lsof` lists no deleted one.
      - If a file is missing or stands still, send SIGHUP.
      - when: product == "vault"
        say: Only the leader writes records, so on a standby an empty file is right.
    commands:
      - tail -c 300 AUDIT_FILE
      - lsof -nP -a +L1 -p SERVER_PID
  # Asked this late, because catching up takes room too.
  - id: df
    title: How full is it now?
    when: "!room_was_seen"
    ask: Run `df -h` on `${node}`. Which number stands under `Use%` for that disk?
    answer: { type: int, min: 0, max: 100 }
  - id: after
    title: Is there still room?
    check: vault.disks
    with: { mountpoint: "${disk.mountpoint}", percent: "${inputs.percent}" }
    expect: result.full_names.size() == 0 && read.state != "failing"
    shows:
      both: ${result.nodes.map(each, each.words).join("\n")}
    otherwise:
      finish: stopped
      say:
        - when: read.state == "full" || read.state == "failing"
          say: The trouble on `${node}` is not over. Start this runbook again, and look for what fills the disk.
        - else: "`${node}` is done. Start this runbook again for ${result.full_names}."
  - id: unproven
    title: It is not known to be over
    when: "!(room_was_seen || room_was_typed) || !has(steps.audited) || !has(steps.caught_up)"
    say:
      - when: has(steps.df) && !room_was_typed
        say: The disk of `${node}` is still ${steps.df.answer} % full.
      - else: A step was skipped, so it is unknown whether `${node}` is well again.
      - Start this runbook again.
    finish: stopped
  - id: done
    title: What comes next
    say:
      - "`${node}` is unsealed and has caught up, and audited reads are answered."
      - when: room_was_seen
        say: It reported room on its disk.
      - else: It gave no figure for its disk, so the room rests on your reading of `df`.
      - Rotate and ship the logs, and give the audit log a disk of its own, so that this does not come back.
      - when: needs_room
        say: If the audit log's disk was full, records may be missing. Tell security.
