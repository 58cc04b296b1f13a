# yaml-language-server: $schema=../docs/runbook.schema.json
id: lease-explosion
aliases: [too many leases, too many tokens, lease count, lease flood]
title: Far too many leases
alerts: []
meaning: >-
  Leases are created faster than they expire. Usually one client logs in or asks for new credentials on every request.
  Vault keeps each lease in memory and in storage.
impact: >-
  Memory and storage grow, failover takes longer, and mass expiry slows every request. Eventually the active node runs
  out of memory, and so does the next.
verify: The lease count has stopped rising, no more leases are irrevocable than before, and this run's quota is removed.
byHand:
  - say: Find the path and the client that create the leases in the audit log.
  - say: Stop that client, or set a rate limit quota on the path.
  - say: Let the leases expire.
  - say: "Do not revoke a whole mount or `auth/`: every client would fail."
escalate: Page the client's owner. Before revoking, also page the owner of the database or cloud account behind the mount.
departs: >-
  The usual advice is to revoke. But leases come back while their source runs, and revoking a whole mount or `auth/`
  takes every client down. This runbook stops the source first, and revokes at most one prefix of a secrets engine. It
  offers neither revoke-force, which leaves credentials in the backend, nor tidy, which scans every lease.
rollback: >-
  The run removes its quota; by hand, `delete sys/quotas/rate-limit/sealwatch-lease-explosion`. Revoked leases cannot be
  restored: clients ask for new ones.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
steps:
  - id: look
    phase: Find the source
    title: Check the cluster
    summary: Find the prefix that holds the leases, and the client that creates them.
    include: first-look
  - id: leaderless
    title: No leader
    when: "!steps.look.leader.known"
    say: Only the active node counts and revokes leases, and there is none. Start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - { id: numbers, title: Count the leases, check: vault.leases-count }
  - id: queue
    title: Are revocations queued?
    check: vault.metric
    with: &queue { name: vault_expire_job_manager_total_jobs }
    onFailure: continue
  - id: culprits
    title: Which prefixes hold them?
    check: vault.lease-culprits
    expect: result.prefix != "" || !result.complete
    otherwise: { finish: resolved, say: No lease was found under any mount. }
  - id: summary
    title: Leases
    say:
      - when: at_first.total_known
        say: ${count(at_first.total, "lease")} in total.
      - else: "The total is unknown: sealwatch gets no metrics from the active node."
      - when: culprits.prefix != ""
        say: |
          Largest prefixes found:
          ${culprits.text}
      - { when: "!culprits.complete", say: "${culprits.gap}" }
      - when: problems.critical > 0
        say: "Also found: ${problems.says} See the runbook diagnose."
        offer: diagnose
  - id: which
    title: Is `${culprits.prefix}` the source?
    when: culprits.significant
    ask: It holds the most leases. The audit log shows whether new ones are created under another prefix.
    answer: { type: enum, options: [this one, another], default: this one }
    labels: { this one: Use this prefix, another: Enter another }
  - id: typed
    title: Enter the prefix
    when: '!culprits.significant || (has(steps.which) && steps.which.answer == "another")'
    ask:
      - { when: "!culprits.significant", say: No prefix that was found explains the lease count. }
      - >-
        Enter the busiest path in the audit log, down to the role: `database/creds/ROLE/` or
        `auth/userpass/login/USER/`, with any namespace in front. A whole mount is refused.
    answer: { type: string, pattern: "[^/ ]+(/[^/ ]+)+/?" }
  - id: no_prefix
    title: No prefix was entered
    when: "!culprits.significant && !has(steps.typed)"
    say: Nothing was changed. Find the busiest path in the audit log, then start this runbook again.
    offer: self
    finish: stopped
  - id: target
    title: Check the prefix
    check: vault.lease-prefix
    with: { prefix: "${steps.?typed.answer.orValue(culprits.prefix)}" }
    expect: result.allowed
    shows:
      both:
        - when: result.leases > 0
          say: "`${result.prefix}`: ${result.count}, for instance ${result.samples}."
        - { elseWhen: result.allowed, say: "`${result.prefix}` has no leases." }
        - else: Nothing was changed.
    otherwise:
      finish: stopped
      say: "`${result.prefix}` is refused: ${result.why}. Start this runbook again with the prefix of one role or user."
      offer: self
  - id: caller
    title: Who creates them?
    check: cluster.busiest-caller
    with: { of: leases, mount: "${target.mount}" }

  - id: source
    phase: Stop it
    title: Stop the client of `${target.prefix}`
    summary: Have the client's owner stop it.
    manual:
      - { when: has(steps.caller) && steps.caller.found, say: "1. ${steps.caller.says}" }
      - else: "1. Find it: the audit log has the token, entity and address of each request to `${target.path}`."
      - { when: target.logins, say: Look for an application that logs in for every request. }
      - 2. Have its owner stop it, roll it back or scale it to zero.
      - 3. If the role has no TTL, set a short one. That affects only new leases.
    secrets: true
    labels: { done: Client is stopped, skip: Cannot stop it now }
    ifSkipped: The client keeps creating leases. The run offers a rate limit next.
  - id: limit
    title: Rate limit `${target.path}`?
    summary: "If the client cannot be stopped now: limit the rate of its path."
    ask: >-
      Each client address gets one request a minute there, and 429 beyond that. This hits healthy clients too. The run
      removes the quota at the end.
    answer: { type: enum, options: [limit it, it is stopped] }
    labels: { limit it: Set the quota, it is stopped: Continue without }
  - id: quota
    title: Rate limit `${target.path}`
    needs: { limit: limit it }
    do: vault.rate-limit-quota-set
    with: { name: sealwatch-lease-explosion, path: "${target.path}", rate: 1, interval_seconds: 60, strict: true }
  - { id: stopped, title: Count the leases again, check: vault.leases-count }

  - id: next
    phase: Drain
    title: Let them expire, or revoke?
    summary: >-
      Let the leases expire, or revoke this one prefix of a secrets engine. Do not revoke a whole mount or `auth/`.
    ask:
      - >-
        `${target.prefix}` has ${target.count}. A sample of up to three expires within ${minutes_left}. Waiting is safe
        while memory lasts.
      - when: target.logins
        say: "Let them expire: these are logins, which this runbook does not revoke, because every session would end."
      - else: >-
          Revoking invalidates all their credentials at once. Do not revoke while Vault cannot reach the backend of
          `${target.mount}`: the leases would become irrevocable.
      - when: at_first.irrevocable > 0
        say: ${count(at_first.irrevocable, "lease is", "leases are")} irrevocable already, so fix that backend first.
    answer: { type: enum, options: [wait, revoke] }
    labels: { wait: Let them expire, revoke: Revoke the prefix }
  - id: trend
    title: Has the count stopped growing?
    check: vault.leases-count
    expect: is_flat
    otherwise:
      say:
        - when: is_counted
          say: Still growing, from ${steps.stopped.total} to ${result.total}. Revoked leases come back until every source stops.
        - else: Check in the audit log that no new leases are created.
  - id: logins
    title: Logins are not revoked here
    when: wants_to_revoke && target.logins
    say: "`${target.prefix}` belongs to an auth method. To end single sessions, revoke their accessors."
  - id: revoke
    title: Revoke `${target.prefix}`
    when: wants_to_revoke && !target.logins
    do: vault.revoke-prefix
    with: { prefix: "${target.prefix}" }
  - id: fallen
    title: Wait until half of them are gone
    when: has(steps.revoke) && steps.trend.total_known
    wait: vault.leases-count
    until: result.total_known && result.total < steps.trend.total && result.total + target.leases / 2 <= steps.trend.total
    timeout: 5m
  - id: left
    title: Are revocations still queued?
    needs: revoke
    check: vault.metric
    with: *queue
    onFailure: continue

  - id: client
    phase: Clean up
    title: Have the client fixed
    summary: "If you set a limit: have the client fixed, and remove the limit."
    needs: quota
    manual: >-
      It must cache or renew its credentials until they expire. The next step removes the quota, and everything that it
      held back then arrives at once.
    labels: { done: Client is fixed }
  - id: clear
    title: Remove the quota
    needs: quota
    do: vault.rate-limit-quota-clear
    with: &quota { name: sealwatch-lease-explosion }
  - id: kept_quota
    title: The quota is still set
    when: quota_is_set
    say: &remove_quota >-
      When the client is fixed, remove the quota: `${program} delete sys/quotas/rate-limit/sealwatch-lease-explosion`.
  - id: end
    title: Have leases become irrevocable?
    summary: Verify that the count has stopped growing, and that no lease has become irrevocable.
    check: vault.leases-count
    expect: result.irrevocable <= at_first.irrevocable
    otherwise:
      say: >-
        Irrevocable leases rose from ${at_first.irrevocable} to ${result.irrevocable}, and their credentials still work.
        Start the runbook irrevocable-leases.
      offer: irrevocable-leases
  - id: done
    title: Follow-up
    say:
      - when: at_first.total_known && steps.end.total_known
        say: ${count(at_first.total, "lease")} at the start, ${steps.end.total} now.
      - needs: revoke
        say: "`${target.prefix}` was revoked."
      - else: Nothing was revoked. The sampled leases expire within ${minutes_left}.
      - Give the role a short TTL, and the path a quota that healthy clients never reach. Check the count again in an hour.
  - id: partial
    title: The search was incomplete
    when: "!culprits.complete"
    say: ${culprits.gap} There may be another source, so start this runbook again when the count has fallen.
    offer: self
    finish: stopped
goal:
  - check: vault.leases-count
    expect: (culprits.complete && culprits.prefix == "") || is_flat
    shows:
      yes: The lease count is not growing.
      no:
        - when: is_counted
          say: "leases are still growing: ${steps.stopped.total} before, ${result.total} now."
        - else: the lease count is unknown, so it may still be growing.
    unverified:
      - when: has(target) && !has(steps.source) && !has(steps.client) && !quota_is_set
        say: the count is flat for now, but the client was not stopped and no quota limits it. Check again in an hour.
onCancel:
  steps:
    - id: left_quota
      title: Is the quota still set?
      check: vault.quota
      with: *quota
      expect: "!result.exists"
      shows: { yes: No quota is left., no: "It still limits `${result.path}`." }
      otherwise: { say: *remove_quota }
names:
  problems: steps.look.problems
  at_first: steps.numbers
  culprits: steps.culprits
  target: steps.target
  minutes_left: count(target.longest_seconds / 60, "minute")
  wants_to_revoke: has(steps.next) && steps.next.answer == "revoke"
  is_counted: result.total_known && has(steps.stopped) && steps.stopped.total_known
  # 2 % and 5 leases more are normal traffic.
  is_flat: is_counted && result.total <= steps.stopped.total + steps.stopped.total / 50 + 5
  quota_is_set: has(steps.quota) && !has(steps.clear)
