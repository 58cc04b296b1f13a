# yaml-language-server: $schema=../docs/runbook.schema.json
id: restore-drill
aliases: [test restore, test backup, verify backup]
title: Prove that a backup can be restored
meaning: >-
  Checksums prove that a backup is whole, but not that its keys still exist or that it holds the data. This runbook
  restores the newest backup into an isolated scratch server, compares the copy with the cluster, and destroys it.
impact: >-
  No user is affected: the cluster is only read. While the drill runs, an unsealed copy of all secrets is on the machine
  of sealwatch, or in a Pod. The copy reaches nothing but the key service, so it revokes no lease in a real database.
verify: >-
  The run ends as resolved, and says which snapshot was restored and how long that took.
escalate: >-
  A failed drill can wait until morning if the cluster is well. If the key that opens the backups is gone, tell the
  owner of the cluster today: no backup can be restored then.
departs: >-
  The usual advice restores into a test cluster that can reach the real databases. Such a copy revokes the leases that
  have ended since the snapshot, and so deletes database users that production has renewed and still needs.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
inputs:
  cluster: { type: cluster, label: vault_cluster }
  destination:
    type: string
    label: destination
    description: Name of the backup destination in the configuration.
names:
  whole: steps.whole
  before: steps.before
  after: steps.after
goal:
  - check: backup.last-drill
    with: { destination: "${inputs.destination}" }
    expect: has(steps.drill) && result.passed
    shows:
      yes: The restore drill passed.
      no: no restore drill passed in this run.
steps:
  - id: whole
    title: Is there a whole snapshot?
    check: backup.last-good
    with: { destination: "${inputs.destination}" }
    expect: result.found
    shows:
      yes:
        - "`${result.key}` of ${result.time} is whole: ${result.bytes} bytes, up to raft index ${result.index}."
        - when: size(result.passed_over) > 0
          say: "*Newer files are not usable:* ${result.passed_over}."
        - when: size(result.unread) > 0
          say: "*Not read, and perhaps newer:* ${result.unread}."
      no:
        - No whole snapshot was found at `${inputs.destination}`.
        - when: size(result.passed_over) > 0
          say: "Not usable: ${result.passed_over}."
        - when: size(result.unread) > 0
          say: "Not read, so unknown: ${result.unread}."
    otherwise:
      finish: stopped
      say: >-
        Nothing at `${inputs.destination}` is known to be restorable. Save a snapshot today, with
        `sealwatch snapshot save`. Then repair the job or the right to read, with the runbook stale-backup.
  - id: before
    title: Can a drill run here?
    check: backup.last-drill
    with: { destination: "${inputs.destination}" }
    expect: result.lacks == ""
    shows:
      both:
        - when: "!result.known"
          say: No restore from `${inputs.destination}` was rehearsed yet.
        - elseWhen: result.passed
          say: The last drill passed ${result.age} ago.
        - else: "The last drill failed ${result.age} ago: ${result.summary}"
    otherwise:
      finish: stopped
      say: >-
        No drill can run ${result.place}: ${result.lacks}. Nothing was restored, so only the checksums speak for this
        backup.
  - id: keys
    title: What opens the copy
    say:
      - when: whole.seal == "shamir"
        say: >-
          The copy needs ${count(whole.threshold, "key share")} of the time of the snapshot. Call their holders *before*
          you approve. The run will show the command that takes the shares, ${before.place}. Never type one in Slack.
      - elseWhen: whole.seal == ""
        say: The snapshot does not tell its seal. If the cluster has key shares, call their holders before you approve.
      - else: The snapshot needs a `${whole.seal}` seal. The copy unseals itself, with the stanza of `restoreDrill`.
  - id: drill
    title: Restore it into a scratch server
    do: backup.restore-drill
    with: { destination: "${inputs.destination}" }
    onFailure: stop
    shows: |-
      - ${result.report.join("\n- ")}
  - id: after
    title: Did the drill pass?
    check: backup.last-drill
    with: { destination: "${inputs.destination}" }
    expect: result.passed
    shows:
      both: ${result.summary}
    otherwise:
      finish: stopped
      say: >-
        *Do not count on the newest backup at `${inputs.destination}`* until a drill passes. The cluster was not
        changed. Repair what the drill names, and start this runbook again.
  - id: done
    title: What this proves
    say: >-
      The newest backup at `${inputs.destination}` can be restored. It took ${count(after.seconds, "second")}
      ${after.place}. A real rebuild also needs new servers and people: see the runbook rebuild-from-snapshot.
