# yaml-language-server: $schema=../docs/runbook.schema.json
id: audit-device-failure
aliases: [audit, audit log, audit blocked, audit broken]
title: Audit devices fail
alerts: [VaultAuditBlocked]
meaning: >-
  Vault writes every request to its audit devices before it answers. When no device can write, it answers 500. When one
  device takes no more data and gives no error, Vault waits, even if another device works: HashiCorp's Vault 20 s for
  each request, OpenBao for ever. Health and seal status are not audited, so both still look well.
impact: >-
  On the nodes that this runbook names, requests with a token fail or are answered too late: logins, secrets, renewals.
  If the active node is one of them, that holds for every write. Leases end when they cannot be renewed.
verify: >-
  Every node answers a small audited read in less than a second, several times. The count of failures does not grow.
  Each device's file or receiver has new records. A person must look at that, because Vault also counts a device whose
  disk is full.
byHand:
  - Find the failing device in the active node's log.
  - "File: check its disk with `df -h`. Socket or pipe: bring back its reader."
  - Do not restart a node or send SIGHUP while a device blocks.
  - Check that every device gets new records.
escalate: >-
  Wake the owner of the disk or the receiver of the audit log (the log shipper, the SIEM). If records were lost, tell
  security: there is a gap in the evidence.
departs: >-
  The usual advice is to disable the device, or to restart the server. Disabling works on HashiCorp's Vault, as long as
  another device writes and the server got no SIGHUP. OpenBao's devices come from its configuration, and neither taking
  out the stanza nor SIGHUP frees a blocked one (tried on OpenBao 2.7.2). A restart comes last: with Shamir the node
  comes back sealed, and a target that is still stuck blocks the next leader too.
rollback: >-
  Enable a disabled audit device again with the same options. It then has another salt: what it wrote before can never
  again be matched with a token or a secret.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
  leader: steps.look.leader
  # The problems speak of the leader. On OpenBao each standby has devices of its own, so `answer` asks every node.
  answer: steps.answer
  blocks: answer.hung.size() > 0
  none_writes: "!blocks && answer.failed.size() > 0"
  one_does_not_write: problems.is.audit_device_fails == "there" || problems.is.audit_device_left_out == "there"
  idle_devices: steps.counted.idle
  all_answer: result.fast && result.hung.size() == 0 && result.failed.size() == 0
goal:
  - check: vault.answer-time
    with: { reads: 3 }
    expect: result.node != "" && !result.suspected && result.hung.size() + result.failed.size() == 0
    shows:
      yes: Audited requests are answered.
      no:
        - when: result.node == ""
          say: ${inputs.cluster} has no leader.
        - else: audited requests are still slow or failing.
  - check: cluster.problems
    when: "!has(steps.again)"
    expect: result.is.audit_device_fails != "there" && result.is.audit_device_left_out != "there"
    shows:
      yes: No audit device is known to fail.
      no: not every device writes. ${result.says} ${result.helps}
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!leader.known"
    say:
      - >-
        No node leads: ${nodes.unsealed} of ${nodes.expected} nodes are unsealed. That is another trouble, and it comes
        first.
      - when: problems.count > 0
        say: |
          ${problems.says}
          ${problems.helps}
      - when: nodes.sealed > 0
        say: Start the runbook sealed-node for ${nodes.sealed_nodes}.
    finish: stopped
  - id: answer
    title: Does health answer, and an audited read not?
    check: vault.answer-time
    with: { reads: 3 }
    expect: result.suspected || result.hung.size() > 0 || result.failed.size() > 0
    shows:
      both:
        - >-
          `${result.node}`: health in ${result.health_ms} ms, audited read ${result.outcome} after
          ${result.answer_ms} ms.
        - &hung
          when: result.hung.size() > 0
          say: Reads hang on ${result.hung}.
        - &failed
          when: result.failed.size() > 0
          say: Reads fail on ${result.failed}.
    otherwise:
      finish: resolved
      say:
        - when: one_does_not_write
          say: |
            Requests are answered, but not every device writes.
            ${problems.says}
            ${problems.helps}
        - when: result.outcome == "refused"
          say: >-
            Auditing works: `${result.node}` refused sealwatch's token for reading, and it audits a refusal too. Give
            sealwatch a valid token with the policy that `sealwatch policy all` prints.
        - elseWhen: result.node == ""
          say: No node leads at this moment. Start this runbook again when one does.
        - else: >-
            Auditing works: `${result.node}` answered every read, the slowest in ${result.answer_ms} ms, and no other
            node hangs or fails.
        - when: product != "vault"
          say: >-
            On OpenBao this does not show when one of several devices fails without blocking. The server's log names it
            (`backend failed to log request`).
  - id: devices
    title: Which audit devices are there?
    check: vault.audit-devices
    onFailure: continue
    shows: &devices '${count(result.count, "audit device")}: ${result.types}.'
  - id: before
    title: How many requests could not be written?
    check: vault.metric
    with: { name: vault_audit_log_request_failure }
    onFailure: continue
    shows: &failures
      - when: result.found
        say: ${count(int(result.sum), "request")} since the start.
      - else: The active node does not say.
  - id: finding
    title: What this means
    say:
      # What is wrong.
      - when: blocks
        say: "On ${answer.hung} health answers and an audited read hangs: ONE device BLOCKS."
      - elseWhen: none_writes
        say: >-
          On ${answer.failed} an audited read is answered with an error: NO device can write. Usually their disk is
          full.
      - else: >-
          `${answer.node}` took ${answer.answer_ms} ms for an audited read, and ${answer.health_ms} ms for its health: a
          device is SLOW.
      - when: blocks && product == "vault"
        say: Each request waits 20 s for it, and is then answered if another device writes.
      - elseWhen: blocks
        say: Each request waits for it, even if the other devices write.
      # Who still serves.
      - when: product == "vault"
        say: "- A standby passes requests on to the leader, so only the leader's devices count."
      - elseWhen: answer.answered.size() > 0
        say: "- Audited reads are still answered by ${answer.answered}."
      - else: "- No node answers audited reads."
      # Which devices there are.
      - when: has(steps.devices)
        say: "- Devices: ${steps.devices.count} (${steps.devices.types})."
      - elseWhen: product == "openbao"
        say: >-
          - The list of devices is audited as well, and could not be read. Look into the server's configuration (stanzas
          `audit`).
      - else: >-
          - The list of devices is audited as well, and could not be read. Look into the server's configuration
          management, or its log after the last start.
      # What not to do, and what helps.
      - when: nodes.margin > 0
        say: '- The cluster can lose ${count(nodes.margin, "more node")}; that alone is no reason to restart one.'
      - else: "- The cluster can lose no node: restart nothing."
      - when: problems.critical > 0
        say: ${problems.helps}

  # One device blocks.
  - id: counted
    title: Which device stands still? (takes half a minute)
    when: product == "vault" && answer.outcome == "hung"
    check: vault.audit-writes
    onFailure: continue
    shows:
      - when: result.idle.size() > 0
        say: "Stands still: ${result.idle}. Writes: ${result.writing}."
      - else: The counters of the devices do not show which one.
  - id: take_away
    title: Take the blocked device away?
    when: has(steps.counted) && idle_devices.size() > 0
    ask:
      - Can you bring back what reads `${idle_devices[0]}` at once?
      - '- If so, choose "repair it".'
      - >-
        - If not, "disable it" ends the waiting about a minute after its approval. The device's salt is then gone: what
        it wrote can never again be matched with a token or a secret.
      - "Until the device is repaired or disabled: no SIGHUP, no step-down, no restart."
    answer: { type: enum, options: [disable it, repair it] }
  - id: unblock
    title: Disable it while it blocks
    when: has(steps.take_away) && steps.take_away.answer == "disable it"
    do: vault.audit-disable
    with: { device: "${idle_devices[0]}" }
  - id: blocked
    title: Make the blocked device take data again
    when: blocks && (!has(steps.unblock) || idle_devices.size() > 1)
    manual:
      - when: product == "vault"
        say: Work on `${leader.node}`.
      - else: Work on ${answer.hung}.
      - The device is a named pipe or a socket whose reader stands still, or a file on a network disk that hangs.
      - "1. Find it: in the server's log and configuration, then with the commands below."
      - >-
        2. Make its *reader* go on: continue or restart the log shipper or the receiver, or mount the disk again. The
        requests that wait are then answered. For a named pipe any new reader will do.
      - when: product == "vault"
        say: >
          Or take the device away with `vault audit disable -address=${leader.address} DEVICE`. That works within a
          minute, as long as another device writes.

          *Send no SIGHUP*, not even to rotate the log. After it, the device cannot be taken away, and only SIGKILL ends
          the server.

          Does the command hang for more than a minute? Then the server got a SIGHUP already. Make sure that the device
          has a reader on the other nodes. Then end the leader with SIGKILL, and disable the device on the next leader.
          That costs the cluster a node.
      - else: >
          These do not help while it blocks: SIGHUP, taking the device away (by the API or in the configuration), and
          ending the reader of a named pipe.

          Only if you cannot bring the reader back: give the device another target in the configuration, and restart
          *one* node.
      - when: nodes.margin > 0
        say: The cluster can lose ${count(nodes.margin, "node")} now.
      - else: "The cluster can lose none now: wait until it can."
      - >-
        With a Shamir seal, the node comes back sealed and needs its key shares. With auto-unseal, first make sure that
        the key service works.
    commands:
      - ls -l AUDIT_TARGET
      - fuser -v AUDIT_TARGET
      - ss -tnp dst RECEIVER
    watch: &until_all_answer
      check: vault.answer-time
      with: { reads: 3 }
      until: all_answer
      progress:
        - "`${result.node}`: ${result.outcome}."
        - *hung
        - *failed

  # No device can write.
  - id: failing
    title: Let one device write again
    when: none_writes
    manual:
      - No device can write on ${answer.failed}. Vault answers again as soon as one can.
      - when: product == "vault"
        say: 1. Read why in the server's log. The lines after `failed to audit request` name the device and the error.
      - else: 1. Read why in the server's log. `backend failed to log request` names the device and the error.
      - >-
        2. Is the disk full? Make it larger, or move old audit logs elsewhere. They are evidence: do not delete what was
        not shipped. A file that the server holds open frees no room before step 3.
      - >-
        3. Was the file moved or rotated, or have its permissions changed? Send SIGHUP, and the server opens its files
        anew. Never do that while the pipe or the mount of another device hangs.
      - 4. Is the device a socket? Start its receiver.
      - "Restart nothing for this: SIGHUP does what a restart would, and does not seal the node."
    commands:
      - df -h AUDIT_DIRECTORY
      - journalctl -u ${service} --since -15min
      - kill -HUP SERVER_PID
    watch: *until_all_answer

  # A device is slow.
  - id: slow
    title: Find out why the device is slow
    when: "!blocks && !none_writes"
    manual:
      - >-
        `${answer.node}` needs ${answer.answer_ms} ms for the smallest read, and ${answer.health_ms} ms for its health.
        Does `vault_audit_log_request` in its metrics take about as long as that read?
      - >-
        - If so, a device is slow: its disk, or the way to its receiver. Each device has a metric of its own:
        `vault_audit_DEVICE__log_request`.
      - "- If not, this is no audit trouble: abort, and start the runbook high-latency."
    commands:
      - df -h AUDIT_DIRECTORY
      - iostat -x 1 5
    watch: *until_all_answer

  # Does it hold?
  - id: steady
    title: Does every node answer, several times?
    wait: vault.answer-time
    with: { reads: 3 }
    until: all_answer
    progress: "`${result.node}`: ${result.outcome}, slowest of 3 reads ${result.answer_ms} ms."
    timeout: 2m
  - id: listed
    title: Which audit devices are there now?
    check: vault.audit-devices
    shows: *devices
  - id: failures
    title: The count of failures now
    check: vault.metric
    with: { name: vault_audit_log_request_failure }
    onFailure: continue
    shows: *failures
  - id: grows
    title: Does every device write?
    manual:
      - >
        Vault answers as soon as one device writes, so look at each. Does its file grow? Has its receiver got records of
        the last minute?
      - >-
        If a file was full or rotated and does not grow, send SIGHUP. Do not send it while a pipe has no reader or a
        mount hangs.
    commands:
      - tail -c 300 AUDIT_FILE
  - id: which
    title: Take a device away?
    when: product == "vault" && steps.listed.count > 1
    ask: >-
      Will one of the devices fail again? Then you can disable it now, while another writes. Its salt is then gone: what
      it wrote can never again be matched with a token or a secret. Type its path, like file/, or `none`.
    answer: { type: string, pattern: "none|[A-Za-z0-9_-]+(/[A-Za-z0-9_-]+)*/?", default: none }
  - id: disable
    title: Disable it
    when: has(steps.which) && steps.which.answer != "none"
    do: vault.audit-disable
    with: { device: "${steps.which.answer}" }
  - id: flat
    title: Has the count of failures stayed the same?
    when: has(steps.failures)
    check: vault.metric
    with: { name: vault_audit_log_request_failure }
    expect: result.sum <= steps.failures.sum
    shows:
      both: ${count(int(result.sum), "request")}, ${steps.failures.sum} before.
    otherwise:
      say: >-
        Requests still fail to be written: ${result.sum} by now, ${steps.failures.sum} some time ago. No device has a
        record of them. Look for a device that fails from time to time.
  - id: again
    title: Is it still well?
    check: vault.answer-time
    with: { reads: 3 }
    expect: all_answer
    shows:
      both: "`${result.node}`: ${result.outcome}, slowest of 3 reads ${result.answer_ms} ms."
    otherwise:
      finish: stopped
      say:
        - "The trouble is back: `${result.node}` ${result.outcome} after ${result.answer_ms} ms."
        - *hung
        - *failed
        - Start this runbook again. This time, look for what fills the disk or stops the reader.
  - id: done
    title: What comes next
    say:
      - >-
        `${steps.again.node}` answers audited reads, the slowest of three in ${steps.again.answer_ms} ms, and no node
        hangs or fails.
      - when: steps.listed.count <= 1 || (steps.listed.count == 2 && has(steps.disable))
        say: "- There is one audit device only. Add a second on another disk, so that one failure stops nothing."
      - "- Watch the disk of the audit log. Give a socket or a pipe a receiver that never stops reading."
      - when: product == "openbao"
        say: "- To take a device away, take its stanza out of the configuration of *every* node, and send each SIGHUP."
      - when: has(steps.unblock)
        say: "- The requests that waited still hold memory in the leader. Restart it on a quiet day."
      - "- Tell security for which time the log may lack records."
