# yaml-language-server: $schema=../docs/runbook.schema.json
id: clients-failing
aliases: [logins fail, cannot log in, no credentials, cannot issue certificates, mount failing]
title: Clients are failing
alerts: []
meaning: >-
  Clients fail while the nodes are healthy. The usual causes are a backend that refuses Vault or does not answer, an
  issuer or token that has expired, a changed policy, quota or mount, and locked-out users.
impact: Applications cannot log in, or get no credentials or certificates. Those that still hold some fail when they expire.
verify: sealwatch sees no failing clients, and the cause that it found is gone.
byHand:
  - say: "Do not restart a node or step down: the cause stays, and a request that hangs blocks the hand-over."
  - say: "Watch the active node's log while a client tries: `vault monitor -log-level=debug`"
  - say: "Look for requests that hang: `vault read sys/in-flight-req`"
  - say: Look for `error` at the mount in the active node's audit log.
  - say: "Look for what has expired: `sealwatch expiry`"
escalate: Page the owner of the mount's backend, or of the application whose token is refused.
departs: >-
  The usual advice is to read the server's log. At its default level that shows no refused login, so this runbook listens
  at the level debug for a few seconds, without changing the server's own level.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  mount:
    type: string
    label: mount
    default: ""
    description: The mount that fails, like auth/kubernetes; without it, sealwatch finds it
names:
  found: steps.clients
  is_seen: found.state == "there"
  is_explained: found.problem in ["pki-expiry-imminent", "token-expiry-imminent", "mount-unavailable"]
  hangs: has(steps.waiting) && steps.waiting.stuck > 0
  is_ambiguous: hangs && size(steps.waiting.candidates) > 0
  has_mount: has(steps.status)
  mount: "has_mount ? steps.status.mount : hangs ? steps.waiting.mount : found.mount"
  target: 'mount == "" || is_ambiguous ? "the cause" : mount'
  plugin: 'has_mount ? steps.status.type : ""'
  backend: 'has_mount && steps.status.backend != "" ? steps.status.backend : "its backend"'
  connection: 'has_mount && steps.status.connection != "" ? steps.status.connection : "CONNECTION"'
  reported: 'has_mount ? steps.status.cause : ""'
  # Without a mount, most of what a node logs has nothing to do with its clients.
  logged: 'has(steps.log) && (has_mount || steps.log.cause == "descriptors") ? steps.log.cause : ""'
  # The log is read beside a lockout, which often only follows from another cause.
  cause: >-
    hangs ? "hangs" : found.quota != "" ? "quota" : reported != "" && logged in ["", "other"] ? reported : logged
  is_unexplained: cause in ["", "other"] && !is_explained
  is_refused: found.problem == "clients-refused"
  is_anywhere: mount == "" && !is_refused
  from_status: reported != "" && cause == reported
  from_log: logged != "" && cause == logged
  # Each of OpenBao's standbys counts failed logins itself. No unlock reaches it, and the leader does not see it refuse.
  standbys_lock: cause == "lockout" && product != "vault" && steps.look.nodes.unsealed > 1
  is_watched: is_seen && !standbys_lock
  clients_may_have_moved: is_seen && cause in ["not-mounted", "half-disabled"]
goal:
  - check: cluster.client-problems
    with: &wanted { mount: "${inputs.mount}" }
    expect: result.state == "not-there"
    shows: { yes: "${result.says}", no: "${result.says}" }
    timeout: 1m
  - when: hangs
    check: vault.oldest-requests
    with: &there { mount: "${mount}" }
    expect: result.permitted && result.stuck == 0
    shows: { yes: No request hangs., no: "requests to `${mount}` still hang." }
  - when: from_status && !clients_may_have_moved
    check: vault.mount-status
    with: *there
    expect: result.cause == "" && result.type != ""
    shows: { yes: "`${mount}` reports no fault.", no: "${result.finding}" }
  - when: from_log && !is_seen
    check: vault.server-log
    with: *there
    expect: result.permitted && result.cause != logged
    shows: { yes: The error is no longer logged., no: "the log still has `${result.error}`." }
steps:
  - { id: look, phase: Check, title: Check the cluster, include: first-look }
  - id: leaderless
    title: No leader
    when: "!steps.look.leader.known"
    say: Clients fail because there is no leader. Start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - { id: clients, title: Which clients fail?, check: cluster.client-problems, with: *wanted }
  - id: waiting
    title: Do requests hang?
    check: vault.oldest-requests
    with: { mount: "${found.mount}" }
    onFailure: continue
  - id: status
    title: Ask the mount
    when: (found.mount != "" || hangs) && !is_ambiguous
    check: vault.mount-status
    with: { mount: "${hangs ? steps.waiting.mount : found.mount}" }
    onFailure: continue
  - id: log
    title: Listen to the log
    when: reported in ["", "lockout"] && !hangs && found.quota == ""
    check: vault.server-log
    with: *there
    onFailure: continue
    fold: true
  - id: nothing
    title: No failure found
    when: '!is_seen && cause == ""'
    say:
      - ${found.says}
      - when: steps.look.problems.critical > 0
        say: "But: ${steps.look.problems.says} Start the runbook diagnose."
        offer: diagnose
      - elseWhen: mount == ""
        say: If one mount fails, start this runbook again with its path. Otherwise check the load balancer and DNS.
        offer: self
      - else: No request to `${mount}` hangs, and it reports no fault. Read the error that its client gets.
    finish: stopped
  - point: before-fix
  - id: fix
    phase: Fix
    title: Fix ${target}
    when: is_watched
    manual: &advice
      - when: from_status
        say: >
          *Cause:* ${steps.status.finding}
      - elseWhen: is_ambiguous
        say: >
          Requests wait for the backend of one of ${steps.waiting.candidates}. Vault does not report their namespace.
      - elseWhen: hangs
        say: >
          *Cause:* requests to `${mount}` wait for ${backend}, the oldest for ${steps.waiting.oldest}.
      - elseWhen: from_log
        say: >
          *Vault logs:* `${steps.log.error}`
      - else: >
          ${found.says}
      - when: cause == "hangs"
        say: Check that it answers, and the firewall in between. Do not step down or restart.
      - elseWhen: cause == "issuer"
        say: "Lower the role's `ttl`, or add a new issuer and make it the default:"
      - elseWhen: cause == "crl"
        say: "Rebuild the CRL, and let Vault do that from now on:"
      - elseWhen: cause == "plugin"
        say: "Do not disable the mount: that deletes its data. Install the plugin on every node, then reload it:"
      - elseWhen: cause == "half-disabled"
        say: >-
          Find out who began that, and why its leases cannot be revoked. Do not repeat the disable until you can set the
          mount up again: it deletes its data.
      - elseWhen: cause == "quota"
        say: "If it throttles a noisy client as intended, fix that client. Otherwise raise its `rate`, and write back every field:"
      - elseWhen: cause == "not-mounted"
        say: "It was disabled or moved, or the path is wrong. Compare it with the mounts:"
      - elseWhen: standbys_lock
        say: >-
          Correct the client's credentials, then unlock it. Standbys may refuse it until the lockout ends (default: 15
          minutes), so try its login on each node.
      - elseWhen: cause == "lockout"
        say: "Correct the client's credentials first, or it is locked out again. Then unlock it:"
      - elseWhen: cause in ["backend-ca", "tls"]
        say: Compare the certificate of ${backend} with the CA in the mount's configuration, and renew what has expired.
      - elseWhen: cause == "credentials" && plugin == "kubernetes"
        say: >-
          Kubernetes refuses the token review. Renew `token_reviewer_jwt` in `${mount}config`, and check its
          `system:auth-delegator` binding.
      - elseWhen: cause == "credentials" && plugin == "database"
        say: "The database refuses Vault's login. Give Vault the current password, from a file:"
      - elseWhen: cause == "credentials"
        say: A login at ${backend} is refused. If that hits every client, renew the credentials in the mount's configuration.
      - elseWhen: cause == "unreachable"
        say: The active node does not reach ${backend}. Check that it runs, its DNS name and the firewall.
      - elseWhen: cause == "exhausted"
        say: A limit of ${backend} is reached. Raise it, or find the client that asks too often.
      - elseWhen: cause == "descriptors"
        say: The active node has no file descriptors left. Raise its limit with `prlimit`; that needs no restart.
      - elseWhen: is_explained
        say: ${found.helps}
      - elseWhen: is_anywhere
        say: "Find their path in the audit log of `${steps.look.leader.node}`, and what was changed there:"
      - elseWhen: is_refused
        say: "Find the client in the audit log of `${steps.look.leader.node}`. With a name, its policy denies the path; without, its token has expired:"
      - else: "Read the error in a failing client's log. The audit log of `${steps.look.leader.node}` lists these clients:"
    textFirst: true
    secrets: cause == "credentials" && plugin == "kubernetes"
    commands: &commands
      - { when: cause == "issuer", run: "${program} write ${mount}config/issuers default=NEW_ISSUER" }
      - { when: cause == "crl", run: "${program} read ${mount}crl/rotate" }
      - { when: cause == "crl", run: "${program} write ${mount}config/crl auto_rebuild=true" }
      - { when: cause == "plugin", run: "${program} plugin reload -mounts=${mount}" }
      - { when: cause == "not-mounted", run: "${program} secrets list; ${program} auth list" }
      - { when: cause == "quota", run: "${program} read sys/quotas/rate-limit/${found.quota}" }
      - { when: cause == "lockout", run: "${program} read -format=json sys/locked-users" }
      - { when: cause == "lockout", run: "${program} write -f sys/locked-users/${steps.status.accessor}/unlock/ALIAS" }
      - when: cause == "credentials" && plugin == "database"
        run: "${program} write ${mount}config/${connection} password=@FILE"
      - when: is_unexplained && is_anywhere
        run: >-
          tail -n 2000 AUDIT_LOG | jq -r '.response.data as $d | select(.type == "response" and (.error or $d.error or
          $d.http_status_code == 404 or (.request.operation == "read" and $d == null))) | .request.path' | grep -vE
          'sealwatch-probe|sys/monitor' | sort | uniq -c | sort -rn | head
      - when: is_unexplained && is_refused
        run: >-
          tail -n 2000 AUDIT_LOG | jq -r 'select(.error // "" | test("denied")) | [.request.remote_address, .request.path,
          .auth.display_name] | @tsv' | sort | uniq -c | sort -rn | head
      - when: is_unexplained && !is_anywhere && !is_refused
        run: >-
          tail -n 2000 AUDIT_LOG | jq -r --arg m ${mount} '(.response.data.error // .error) as $e | select($e and
          .request.operation != "help" and (.request.path | startswith($m))) | [.request.remote_address, $e] | @tsv' |
          sort | uniq -c | sort -rn | head
    help: &help
      - "Watch the log while a client tries: `${program} monitor -log-level=debug`."
      - when: standbys_lock
        say: >-
          If it cannot wait, send its logins to `${steps.look.leader.node}`. Or run `${program} auth tune
          -user-lockout-disable=true PATH`, without `auth/`. Anyone can then guess without limit, so set it to `false`
          when the lockout has ended.
      - when: is_unexplained && mount != ""
        say: >-
          The audit log hashes most errors. To see them, run `${program} write sys/mounts/${mount}tune
          audit_non_hmac_response_keys=error`, which replaces the mount's list of such keys.
      - when: is_unexplained && plugin in ["jwt", "oidc"]
        say: If the issuer has rotated its keys, check that the active node gets the new ones from ${backend}.
      - when: has(steps.log) && !steps.log.permitted
        say: With the policy that `sealwatch policy` prints now, sealwatch reads the log itself.
      - when: steps.look.problems.count > 1
        say: "All problems: ${steps.look.problems.says}"
    watch:
      check: cluster.client-problems
      with: *wanted
      until: result.state == "not-there"
      progress:
        - { when: result.problem == found.problem && result.mount == found.mount, say: Still failing. }
        - else: ${result.says} ${result.helps}
      every: 5s
  # sealwatch cannot watch for the recovery: it has no usual rate to compare with, or standbys refuse unseen.
  - id: fix_unwatched
    phase: Fix
    title: Fix ${target}
    when: "!is_watched"
    manual: *advice
    textFirst: true
    secrets: cause == "credentials" && plugin == "kubernetes"
    commands: *commands
    help: *help
    labels: { done: It is fixed }
  - point: after-fix
