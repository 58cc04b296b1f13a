# yaml-language-server: $schema=../docs/runbook.schema.json
id: clients-failing
aliases:
  [logins fail, cannot log in, no credentials, cannot issue certificates, mount failing, secrets not synced, injector]
title: Clients are failing
alerts: []
meaning: >-
  Clients fail while the nodes are healthy. The usual causes are a backend that refuses Vault or does not answer, an
  issuer or token that has expired, a changed policy, quota or mount, locked-out users, and secret delivery in Kubernetes.
impact: Applications cannot log in, or get no credentials or certificates. Those that still hold some fail when they expire.
verify: The clients that failed succeed again, and the cause that sealwatch found is gone.
byHand:
  - say: "Do not restart a node or step down: the cause stays, and a request that hangs blocks the hand-over."
  - say: "Watch the active node's log while a client tries: `vault monitor -log-level=debug`"
  - say: "Look for requests that hang: `vault read sys/in-flight-req`"
  - say: "See who fails, and why: `sealwatch why`"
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
  client:
    type: string
    pattern: ".{0,200}"
    default: ""
    description: The caller or the path that fails, if you know it
  alert: { type: string, label: alertname, default: "", description: "The alert or problem, if the mount has several" }
steps:
  - id: look
    phase: Check
    title: Check the cluster
    summary: Find out which clients fail and why, from the audit log, the mount and the server's log.
    byHand: ["sealwatch why --cluster ${inputs.cluster}"]
    include: first-look
  - id: leaderless
    title: No leader
    when: "!steps.look.leader.known"
    say: Clients fail because there is no leader. Start the runbook recover-cluster.
    offer: recover-cluster
    finish: stopped
  - id: clients
    title: Which clients fail?
    check: cluster.client-problems
    with: { mount: "${inputs.mount}", alert: "${inputs.alert}", client: "${inputs.client}" }
  - id: delivery
    title: Do secrets reach Kubernetes?
    when: checks_delivery
    check: cluster.secret-delivery
    with: { alert: "${inputs.alert}" }
    onFailure: continue
  - id: waiting
    title: Do requests hang?
    when: "!is_delivery_alert"
    check: vault.oldest-requests
    with: { mount: "${found.mount}" }
    onFailure: continue
  - id: status
    title: Ask the mount
    when: (found.mount != "" || hangs) && !is_ambiguous && !is_delivery_alert
    check: vault.mount-status
    with: { mount: "${hangs ? steps.waiting.mount : found.mount}" }
    onFailure: continue
  - id: log
    title: Listen to the log
    when: needs_log && !is_delivery_alert
    check: vault.server-log
    with: &there { mount: "${mount}" }
    onFailure: continue
    fold: true
  - id: nothing
    title: No failure found
    when: "!is_delivery && (is_delivery_alert || sees_nothing)"
    say:
      - { needs: delivery, say: "${delivery.says}" }
      - { elseWhen: checks_delivery, say: Secret delivery could not be checked. }
      - ${found.says}
      - when: steps.look.problems.critical > 0
        say: "But: ${steps.look.problems.says} Start the runbook diagnose."
        offer: diagnose
      - elseWhen: mount == ""
        say: If one mount fails, start this runbook again with its path. Otherwise check the load balancer and DNS.
        offer: self
      - else: No request to `${mount}` hangs, and it reports no fault. Read the error that its client gets.
      - &connect
        when: "!found.has_audit_log"
        say: "To see which caller fails and why, connect the audit log: set `nodes[].auditLog`, then run `sealwatch doctor`."
    finish: stopped
  - point: before-fix
  - id: fix
    phase: Fix
    title: Fix ${target}
    summary: >-
      If Vault refuses or fails their requests: fix the cause, and wait until they succeed. Do not restart a node or
      step down.
    when: is_watched && !is_audited && !is_delivery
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
      - elseWhen: from_log && !may_log_lockout
        say: >
          *Vault logs:* `${steps.log.error}`
      - elseWhen: "!is_audited"
        say: >
          ${found.says}
      - when: cause == "hangs"
        say: Check that it answers, and the firewall in between. Do not step down or restart.
      - elseWhen: undoes
        say: ${found.helps}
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
      - elseWhen: cause == "lockout"
        say: Correct the client's credentials first, or it is locked out again. Then unlock it.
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
      - elseWhen: is_explained || is_audited
        say: ${found.helps}
      - elseWhen: found.problem == "clients-refused"
        say: "Find the client in the audit log of `${steps.look.leader.node}`. With a name, its policy denies the path; without, its token has expired:"
      - else: "Find the failing clients and paths in the audit log of `${steps.look.leader.node}`, and read the error in their own logs:"
      - when: undoes && found.fixes == ""
        say: "This run may not record names from the audit log. For the command, type `/vault why ${inputs.cluster}` in Slack, or run:"
      - when: standbys_lock
        say: "Standbys may refuse it until the lockout ends (default: 15 minutes), so try its login on each node."
    textFirst: true
    secrets: &secrets (cause == "credentials" && plugin == "kubernetes") || found.cause in ["secret-id-expired", "token-expired"]
    commands: &commands
      - { when: cause == "issuer", run: "${program} write ${mount}config/issuers default=NEW_ISSUER" }
      - { when: cause == "crl", run: "${program} read ${mount}crl/rotate" }
      - { when: cause == "crl", run: "${program} write ${mount}config/crl auto_rebuild=true" }
      - { when: cause == "plugin", run: "${program} plugin reload -mounts=${mount}" }
      - { when: cause == "not-mounted", run: "${program} secrets list; ${program} auth list" }
      - { when: cause == "quota", run: "${program} read sys/quotas/rate-limit/${found.quota}" }
      - when: cause == "credentials" && plugin == "database" && !undoes
        run: "${program} write ${mount}config/${connection} password=@FILE"
      - { when: undoes && found.fixes != "", run: "${fixCommand(found.fixes)}" }
      - { when: undoes && found.fixes == "", run: "sealwatch why --cluster ${inputs.cluster}" }
      - { when: finds_alias, run: "${program} read -format=json sys/locked-users" }
      - { when: finds_alias, run: "${program} write -f sys/locked-users/${accessor}/unlock/ALIAS" }
      - { when: is_unexplained, run: sealwatch audit-log search --file AUDIT_LOG --from 5m --failed --paths }
    help: &help
      - when: found.has_audit_log
        say: "`sealwatch changes ${inputs.cluster}` lists what was changed, and by whom."
      - *connect
      - when: finds_alias
        say: ALIAS is the user's name or the role ID, as `sys/locked-users` lists it. Unlock each.
      - { when: is_audited, say: "The run waits for a success of this caller. If it has given up, have it try again." }
      - "Watch the log while a client tries: `${program} monitor -log-level=debug`."
      - when: standbys_lock
        say: >-
          If it cannot wait, send its logins to `${steps.look.leader.node}`. Or run `${program} auth tune
          -user-lockout-disable=true PATH`, without `auth/`. Anyone can then guess without limit, so set it to `false`
          when the lockout has ended.
      - when: (is_unexplained || found.cause == "unknown") && mount != ""
        say: >-
          The audit log hashes most errors. To see them, run `${program} read -format=json sys/mounts/${mount}tune | jq
          '.data | {audit_non_hmac_response_keys} | .[] |= (. + ["error"] | unique)' | ${program} write
          sys/mounts/${mount}tune -`
      - when: is_unexplained && plugin in ["jwt", "oidc"]
        say: If the issuer has rotated its keys, check that the active node gets the new ones from ${backend}.
      - when: has(steps.log) && !steps.log.permitted
        say: With the policy that `sealwatch policy` prints now, sealwatch reads the log itself.
      - when: steps.look.problems.count > 1
        say: "All problems: ${steps.look.problems.says}"
    watch:
      check: cluster.client-problems
      with: &wanted { mount: "${inputs.mount}", alert: "${inputs.alert}" }
      until: result.state == "not-there"
      progress:
        - { when: result.problem == found.problem && result.mount == found.mount, say: Still failing. }
        - else: "${result.says}\n${result.helps}"
      every: 5s
  # sealwatch cannot watch for the recovery: it has no usual rate to compare with, or standbys refuse unseen.
  - id: fix_unwatched
    phase: Fix
    title: Fix ${target}
    when: "!is_watched && !is_audited && !is_delivery"
    manual: *advice
    textFirst: true
    secrets: *secrets
    commands: *commands
    help: *help
    labels: { done: It is fixed }
  - id: fix_caller
    phase: Fix
    title: Fix ${target}
    when: is_audited && !is_delivery
    manual: *advice
    textFirst: true
    secrets: *secrets
    commands: *commands
    help: *help
    labels: { skip: Stop waiting }
    ifSkipped: Unless the caller has succeeded by then, the run ends unresolved.
    watch:
      check: cluster.client-recovery
      with: &callers { ids: "${found.log_topics}", is_problem: "${is_seen}" }
      until: result.state == "recovered"
      progress: ${result.says}
      every: 5s
  - id: fix_delivery
    phase: Fix
    title: Fix secret delivery
    summary: "If secrets do not reach Kubernetes: fix the injector or the secret store. Do not delete the Secrets."
    when: is_delivery
    manual:
      - >
        ${delivery.says} Seen for ${delivery.age}.
      - when: delivery.message != ""
        say: >
          *It reports:* `${delivery.message}`
      - { when: delivery.problem == "injector-failing", say: Do not restart application pods yet., warning: true }
      - { else: Do not delete the Secrets., warning: true }
      - { when: delivery.cause == "scaled-to-zero", say: "Unless it was stopped on purpose, start the Deployment:" }
      - { elseWhen: delivery.cause == "unavailable", say: "Find out why the Deployment's pods are not ready:" }
      - elseWhen: delivery.cause == "missing"
        say: Apply the Helm release again, or correct `secretDelivery.injector`.
      - { elseWhen: delivery.cause == "auto-tls", say: "Restart the injector, which then writes a new CA:" }
      - elseWhen: delivery.cause == "tls"
        say: Give the injector a valid certificate, and set `injector.certs.caBundle` to its CA.
      - { elseWhen: delivery.cause == "store", say: "Check the store's address, CA and role:" }
      - else: "Check the path, role and policy. The events have the full error:"
    textFirst: true
    commands:
      - when: delivery.cause == "scaled-to-zero"
        run: kubectl scale -n ${delivery.namespace} ${delivery.object} --replicas=1
      - when: delivery.cause == "auto-tls"
        run: kubectl rollout restart -n ${delivery.namespace} ${delivery.object}
      - when: delivery.cause in ["unavailable", "store", "secrets"] && delivery.namespace != ""
        run: kubectl describe -n ${delivery.namespace} ${delivery.object}
      - { when: delivery.cause == "unavailable", run: "kubectl get pods -n ${delivery.namespace}" }
      - { when: delivery.namespace == "", run: "kubectl describe ${delivery.object}" }
    help:
      - { when: delivery.message != "", say: A fix can take seven minutes to show. }
      - when: delivery.cause == "auto-tls"
        say: If it comes back, stop Argo CD or Flux from resetting `caBundle`, and check that the injector may patch it.
      - { when: delivery.others != "", say: "Also: ${delivery.others}" }
    watch:
      check: cluster.secret-delivery
      with: &fault { id: "${delivery.id}" }
      until: result.state == "not-there"
      progress:
        - { when: result.says == delivery.says, say: Still failing. }
        - else: ${result.says}
      every: 15s
  - id: recreate_pods
    phase: Fix
    title: Recreate pods without secrets
    summary: "If the injector was down: restart the workloads whose pods were created meanwhile."
    when: has(steps.fix_delivery) && steps.fix_delivery.state == "not-there" && delivery.problem == "injector-failing"
    manual: "Pods that were created meanwhile never get an agent. List them, and restart their workloads:"
    textFirst: true
    commands:
      - >-
        kubectl get pods -A -o go-template='{{range $p := .items}}{{with .metadata.annotations}}{{$on := or (index .
        "vault.hashicorp.com/agent-inject") (index . "openbao.org/agent-inject") ""}}{{if and (eq $on "true") (not (or (index .
        "vault.hashicorp.com/agent-inject-status") (index . "openbao.org/agent-inject-status")))}}{{println
        $p.metadata.namespace $p.metadata.name}}{{end}}{{end}}{{end}}'
    labels: { done: None is left }
  - point: after-fix
  - id: more_delivery
    title: Other secrets fail too
    when: has(steps.fix_delivery) && steps.fix_delivery.others != ""
    say: "${steps.fix_delivery.others} Start this runbook again."
    offer: self
  - id: more
    title: Other clients fail too
    when: has(steps.fix_caller) && steps.fix_caller.others > 0
    say: Other callers still fail. Start this runbook again.
    offer: self
goal:
  - when: is_delivery
    check: cluster.secret-delivery
    with: *fault
    expect: result.state == "not-there"
    shows: { yes: Kubernetes no longer reports the fault., no: "${result.says}" }
    timeout: 2m
    unverified:
      - when: delivery.problem == "injector-failing" && !has(steps.recreate_pods)
        say: Pods that were created meanwhile may still have no secrets.
  - when: is_audited && !is_delivery
    check: cluster.client-recovery
    with: *callers
    expect: result.state != "failing"
    shows: { yes: "${result.says}", no: "${result.says}" }
    unverified: [{ when: result.state == "unknown", say: "${result.says}" }]
  - when: "!is_audited && !is_delivery"
    check: cluster.client-problems
    with: *wanted
    expect: result.state == "not-there"
    shows: { yes: "${result.says}", no: "${result.says}" }
    timeout: 1m
  - when: hangs
    check: vault.oldest-requests
    with: *there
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
names:
  found: steps.clients
  is_seen: found.is_problem
  # A request that hangs is a surer sign than a failure that raises no alert.
  is_audited: found.cause != "" && (is_seen || !hangs)
  is_certain: '!(found.cause in ["", "changed", "request-differs", "unknown"])'
  is_explained: found.problem in ["pki-expiry-imminent", "token-expiry-imminent", "mount-unavailable"]
  hangs: has(steps.waiting) && steps.waiting.stuck > 0
  is_ambiguous: hangs && size(steps.waiting.candidates) > 0
  has_mount: has(steps.status)
  mount: "has_mount ? steps.status.mount : hangs ? steps.waiting.mount : found.mount"
  target: 'mount == "" || is_ambiguous ? "the cause" : mount'
  plugin: 'has_mount ? steps.status.type : ""'
  backend: 'has_mount && steps.status.backend != "" ? steps.status.backend : "its backend"'
  connection: 'has_mount && steps.status.connection != "" ? steps.status.connection : "CONNECTION"'
  has_lockout: has_mount && steps.status.cause == "lockout"
  # The audit log has the error that came before a lockout.
  reported: 'has_mount && !(found.cause != "" && has_lockout) ? steps.status.cause : ""'
  # Without a mount, most of what a node logs has nothing to do with its clients.
  logged: 'has(steps.log) && (has_mount || steps.log.cause == "descriptors") ? steps.log.cause : ""'
  # The log is read beside a lockout, which often only follows from another cause.
  cause: >-
    hangs ? "hangs" : found.quota != "" ? "quota" : reported != "" && logged in ["", "other"] ? reported : logged
  sees_nothing: '!is_seen && !is_audited && cause == ""'
  is_unexplained: cause in ["", "other"] && !is_explained && !is_audited
  undoes: found.has_commands && !hangs && !from_status
  unlocks: cause == "lockout" || found.locked_out || (is_audited && has_lockout)
  finds_alias: unlocks && !(found.has_commands && found.locked_out)
  accessor: 'has_mount && steps.status.accessor != "" ? steps.status.accessor : "MOUNT_ACCESSOR"'
  may_log_lockout: found.locked_out && logged == "other"
  from_status: reported != "" && cause == reported
  from_log: logged != "" && cause == logged
  # Each of OpenBao's standbys counts failed logins itself. No unlock reaches it, and the leader does not see it refuse.
  standbys_lock: unlocks && product != "vault" && steps.look.nodes.unsealed > 1
  is_watched: is_seen && !standbys_lock
  clients_may_have_moved: is_seen && cause in ["not-mounted", "half-disabled"]
  needs_log: reported in ["", "lockout"] && !hangs && found.quota == "" && !is_certain
  checks_delivery: found.watches_delivery && inputs.mount == "" && inputs.client == ""
  delivery: steps.delivery
  is_delivery_alert: has(steps.delivery) && delivery.is_alerted
  # A secret may have been broken for months, so a failure in Vault goes first.
  is_delivery: >-
    has(steps.delivery) && delivery.state == "there" && (delivery.is_alerted || (!is_seen && cause == "" && mount ==
    ""))
