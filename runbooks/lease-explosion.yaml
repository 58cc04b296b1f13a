# yaml-language-server: $schema=../docs/runbook.schema.json
id: lease-explosion
aliases: [too many leases, too many tokens, lease count, lease flood]
title: Far too many leases
alerts: []
meaning: >-
  Something makes leases faster than they end. Usually one client asks for new credentials, or logs in again, instead of
  using what it has. Vault keeps every lease in memory and in storage, and a timer for each.
impact: >-
  Memory and storage grow. A fail-over takes longer, because the next leader loads every lease. When very many end at
  once, their revocation slows everything. In the end the active node runs out of memory, and so does the next.
verify: >-
  The number of leases on the active node falls, or at least stops rising. The leases of the largest prefix are revoked,
  or end by themselves. The number of irrevocable leases has not risen. No quota of this runbook is left.
byHand:
  - Find the path and the client that create the leases in the audit log.
  - Stop that client, or set a rate limit quota on the path.
  - Let the leases expire.
  - "Do not revoke a whole mount or `auth/`: every client would fail."
escalate: >-
  Wake the owner of the client that makes the leases: only they can repair it. Before you revoke leases, wake the owner
  of the database or the cloud account behind their mount.
departs: >-
  The usual advice is to revoke. But revoked leases come back at once while their source goes on, and revoking a whole
  mount or the logins below auth/ takes every client down. So here you first find the source and stop it, and let the
  leases expire if you can. The runbook revokes only one exact prefix of a secrets engine, in the background. It does
  not offer revoke-force, which leaves credentials in the backend, or tidy, which scans every lease.
rollback: >-
  The runbook takes its quota away at the end. By hand, that is
  `delete sys/quotas/rate-limit/sealwatch-lease-explosion`. Revoked leases do not come back: their clients ask for new
  ones.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
names:
  problems: steps.look.problems
  leader: steps.look.leader
  at_first: steps.numbers
  culprits: steps.culprits
  # The prefix that people typed, or else the largest.
  chosen_prefix: steps.?typed.answer.orValue(culprits.prefix)
  target: steps.target
  minutes_left: count(target.longest_seconds / 60, "minute")
  wants_to_revoke: has(steps.next) && steps.next.answer == "revoke"
goal:
  - check: vault.leases-count
    expect: "!has(steps.stopped) || result.total <= steps.stopped.total + steps.stopped.total / 50 + 5"
    shows:
      yes: No further growth of leases was seen.
      no: "leases are still growing: ${steps.stopped.total} before, ${result.total} now."
steps:
  - id: look
    title: Take a first look
    include: first-look
  - id: leaderless
    title: No node leads
    when: "!leader.known"
    say:
      - "Only the leader counts and revokes leases, and no node leads: see to the leader first."
      - when: problems.count > 0
        say: |
          ${problems.says}
          ${problems.helps}
    finish: stopped

  # Who makes them?
  - id: numbers
    title: How many leases are there?
    check: vault.leases-count
    shows: &numbers
      - when: result.total_known
        say: ${count(result.total, "lease")}, ${result.irrevocable} irrevocable.
      - else: An unknown number of leases, ${result.irrevocable} irrevocable.
  - id: queue
    title: Is Vault revoking already?
    check: vault.metric
    with: { name: vault_expire_job_manager_total_jobs }
    onFailure: continue
    shows: &queue
      - when: result.sum > 0.0
        say: ${count(int(result.sum), "revocation waits or runs", "revocations wait or run")}.
      - else: No revocation waits.
  - id: culprits
    title: Who holds them?
    check: vault.lease-culprits
    expect: result.prefix != "" || !result.complete
    shows:
      both:
        - ${count(result.counted, "lease")} seen in ${count(result.lists, "list")}.
        - when: "!result.complete"
          say: The search is incomplete.
    otherwise:
      finish: resolved
      say:
        - No lease was found below any mount.
        - when: at_first.total_known
          say: Vault counts ${at_first.total} in all.
  - id: summary
    title: What this means
    say:
      - when: at_first.total_known
        say: ${count(at_first.total, "lease")} now; ${at_first.irrevocable} irrevocable.
      - else: >-
          The number of leases is not known, because sealwatch gets no metrics from the active node.
          ${count(at_first.irrevocable, "lease is", "leases are")} irrevocable.
      - when: at_first.irrevocable > 0
        say: >-
          An irrevocable lease is a credential that still works in a backend which Vault cannot reach. Repair the
          backend before you revoke anything, or there will be more.
      - when: culprits.significant
        say: |
          Most leases are below:
          ${culprits.text}
      - elseWhen: culprits.prefix != ""
        say: |
          The largest that sealwatch found:
          ${culprits.text}
      - when: culprits.complete
        say: |
          sealwatch looked at every mount.
      - else: |
          ${culprits.gap}
      - when: culprits.significant && culprits.logins
        say: >
          The first are logins. Every login makes a token with a lease, so look for a program that logs in for every
          request.
      - when: problems.critical > 0
        say: |
          The cluster has another trouble as well: ${problems.says}
          The runbook diagnose says what helps against it.
  - id: which
    title: Which prefix?
    when: culprits.significant
    ask: >-
      `${culprits.prefix}` holds the most. The leases that are made *now* may be below another prefix: the audit log
      tells. Is this the one?
    answer: { type: enum, options: [this one, another], default: this one }
  - id: typed
    title: Name the prefix
    when: '!culprits.significant || (has(steps.which) && steps.which.answer == "another")'
    ask:
      - when: "!culprits.significant"
        say: |
          No prefix that sealwatch found explains the leases. ${culprits.gap}
      - >-
        Find the busiest path in the audit log and type it, down to the role: `database/creds/ROLE/`,
        `auth/userpass/login/USER/`. A namespace goes in front. A whole mount is refused.
    answer: { type: string, pattern: "[^/ ]+(/[^/ ]+)+/?" }
  - id: no_prefix
    title: No prefix was named
    when: "!culprits.significant && !has(steps.typed)"
    say: Nothing was changed. Find the busiest path in the audit log, then start again and type it.
    finish: stopped
  - id: target
    title: Look at this prefix
    check: vault.lease-prefix
    with: { prefix: "${chosen_prefix}" }
    expect: result.allowed
    shows:
      yes:
        - when: result.leases > 0
          say: "`${result.prefix}`: ${result.count}, for instance ${result.samples}."
        - else: "`${result.prefix}`: ${result.count}."
      no: "`${result.prefix}`: not to be touched."
    otherwise:
      finish: stopped
      say: >-
        `${result.prefix}` may not be touched: ${result.why}. Nothing was changed. Start again with the exact prefix of
        one role or user.

  # Stop the source.
  - id: source
    title: Stop the source
    manual:
      - "`${target.prefix}` has ${target.count}. Nothing helps as long as a client goes on making more."
      - "1. Find the client: the audit log names token, entity and address of each request on `${target.path}`."
      - 2. Stop it, roll it back, or scale it to zero. Its owner decides which.
      - 3. If the role has no TTL of its own, give it a short one. That holds for new leases only.
      - "Confirm when the client is stopped. If you cannot stop it now, confirm too: the next step can limit it."
  - id: limit
    title: Limit the path?
    ask: >-
      A quota on `${target.path}` holds back whatever still asks for leases there: each client address gets one request
      a minute. It holds back the good clients of this path too (they get 429). This run takes it away at its end.
    answer: { type: enum, options: [limit it, it is stopped] }
  - id: quota
    title: Limit the path
    when: has(steps.limit) && steps.limit.answer == "limit it"
    do: vault.rate-limit-quota-set
    with: { name: sealwatch-lease-explosion, path: "${target.path}", rate: 1, interval_seconds: 60 }
  - id: stopped
    title: How many are there now?
    check: vault.leases-count
    shows:
      - when: result.total_known
        say: ${count(result.total, "lease")}; ${at_first.total} at the beginning.
      - else: The number of leases is not known.

  # Wait, or revoke.
  - id: next
    title: Wait or revoke?
    ask:
      - >-
        ${target.count} below `${target.prefix}`. sealwatch looked at up to three, and the last of them ends in
        ${minutes_left}. Waiting does no harm: choose it while memory lasts.
      - when: target.logins
        say: "These are logins: revoking them would end every session there, so this runbook does not. Choose wait."
      - else: >-
          Revoking ends every credential below the prefix at once. Can Vault reach the backend of `${target.mount}`? If
          not, wait: a lease that cannot be revoked becomes irrevocable.
    answer: { type: enum, options: [wait, revoke] }
  - id: trend
    title: Has it stopped growing?
    check: vault.leases-count
    # 2 % and 5 leases more are the usual traffic.
    expect: result.total <= steps.stopped.total + steps.stopped.total / 50 + 5
    shows:
      both:
        - when: result.total_known
          say: ${count(result.total, "lease")}; ${steps.stopped.total} a moment ago.
        - else: The number of leases is not known, so sealwatch cannot tell.
    otherwise:
      say: >-
        It still grows: ${steps.stopped.total} a moment ago, ${result.total} now. The source is not stopped, or there is
        another one. What you revoke now comes back.
  - id: logins
    title: Logins are not revoked here
    when: wants_to_revoke && target.logins
    say: >-
      `${target.prefix}` lies below an auth method: nothing is revoked. To end single sessions, revoke their accessors.
      The rest ends by itself, in ${minutes_left} as far as sealwatch saw.
  - id: revoke
    title: Revoke the prefix
    when: wants_to_revoke && !target.logins
    do: vault.revoke-prefix
    with: { prefix: "${target.prefix}" }
  - id: fallen
    title: Does the number fall?
    when: has(steps.revoke) && steps.trend.total_known
    wait: vault.leases-count
    # It is enough that half of the revoked leases are gone.
    until: result.total < steps.trend.total && result.total + target.leases / 2 <= steps.trend.total
    progress: >-
      ${count(result.total, "lease")}; ${steps.trend.total} before the revocation, with ${target.leases} to revoke.
    timeout: 5m
  - id: left
    title: What is left of the queue?
    when: has(steps.revoke)
    check: vault.metric
    with: { name: vault_expire_job_manager_total_jobs }
    onFailure: continue
    shows: *queue

  # Tidy up.
  - id: client
    title: Is the client repaired?
    when: has(steps.quota)
    manual: |-
      The next step takes the quota away. Whatever it held back then comes through again, all at once.
      Confirm when the client is repaired: it renews or caches what it has, and asks again only when that ends.
  - id: clear
    title: Take the quota away
    when: has(steps.quota)
    do: vault.rate-limit-quota-clear
    with: { name: sealwatch-lease-explosion }
  - id: end
    title: Is it over?
    check: vault.leases-count
    expect: result.irrevocable <= at_first.irrevocable
    shows:
      both: *numbers
    otherwise:
      say: >-
        ${count(result.irrevocable, "lease is", "leases are")} irrevocable, ${at_first.irrevocable} at the beginning.
        Their credentials still work in the backend. First repair Vault's own account there, then revoke them again one
        by one.
  - id: done
    title: What comes next
    say:
      - when: at_first.total_known && steps.end.total_known
        say: ${count(at_first.total, "lease")} at the beginning, ${steps.end.total} now.
      - else: The number of leases is not known.
      - when: has(steps.revoke)
        say: "`${target.prefix}` was revoked."
      - else: >-
          Nothing was revoked: what is below `${target.prefix}` ends by itself, in ${minutes_left} as far as sealwatch
          saw.
      - when: has(steps.quota) && !has(steps.clear)
        say: THE QUOTA sealwatch-lease-explosion IS STILL THERE.
      - >-
        Give the role a short TTL, and give the path a quota that its good clients never reach. Look at the number again
        in an hour.
  - id: partial
    title: Not every lease was seen
    when: "!culprits.complete"
    say: ${culprits.gap} Another source may be left, so run this runbook again when the number has fallen.
    finish: stopped
onCancel:
  steps:
    - id: left_quota
      title: Is a quota left?
      check: vault.quota
      with: { name: sealwatch-lease-explosion }
      expect: "!result.exists"
      shows:
        yes: No quota is left.
        no: A quota on ${result.path} is left.
      otherwise:
        say: >-
          The quota sealwatch-lease-explosion still limits ${result.path} to ${count(int(result.rate), "request")} in
          ${result.interval_seconds} s. When the client is repaired, take it away:
          `${program} delete sys/quotas/rate-limit/sealwatch-lease-explosion`.
