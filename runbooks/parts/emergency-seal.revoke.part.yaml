# Takes away the attacker's access, while other clients keep working.
steps:
  - id: tokens
    summary: Revoke the stolen tokens. Keep one admin token that you have tested.
    byHand: ["${program} token revoke -accessor ACCESSOR"]
    when: measure == "one token"
    steps:
      - id: how_to_list
        title: Find the stolen tokens
        say: |
          To list the attacker's tokens, log in as a Vault admin and run this as sealwatch's user, beside its configuration:
          ```
          ${program} print token | sealwatch audit-log search --cluster ${inputs.cluster} --token-file - --file AUDIT_LOG --accessor HASH_IN_THE_LOG --list leaked-${formatDate(now, "HHmmss")}
          ```
      - id: which_list
        title: Which tokens?
        ask: Name the list from that command, or answer `none` to revoke in a terminal.
        answer: { type: string, pattern: "[a-z0-9][a-z0-9_-]{0,62}", default: none }
      - id: listed
        title: Read the list
        when: has(steps.which_list) && steps.which_list.answer != "none"
        check: investigation.list
        with: { list: "${steps.which_list.answer}" }
        expect: result.found && result.count > 0
        fold: false
        shows:
          both:
            - { when: result.count > 0, say: '${count(result.count, "token")}: ${result.names}.' }
            - { elseWhen: result.found, say: The list is empty. }
            - else: There is no list `${steps.which_list.answer}`.
            - when: result.unresolved > 0
              say: >-
                It omits ${count(result.unresolved, "accessor")} of the log: expired, in another namespace, or batch
                tokens, which work until they expire or their parent is revoked.
        otherwise: { say: sealwatch has nothing to revoke. }
      - id: revoke_tokens
        title: Revoke these tokens
        when: has(steps.listed) && steps.listed.count > 0
        do: vault.revoke-list
        with: { list: "${steps.which_list.answer}" }
      - id: by_hand
        title: Revoke the token in your terminal
        needs: which_list
        unless: revoke_tokens
        manual: |
          Do not revoke the last admin token before you have tested another: from Vault 2.0, key shares alone make no root token.
          - With its accessor: run command 2 with your own token.
          - With the token itself: in a new shell, enter it at command 1, then run command 3.

          Its children are revoked too. Then try the token.
        textFirst: true
        secrets: true
        commands:
          - { only: openbao, run: read -rs BAO_TOKEN && export BAO_TOKEN }
          - else: read -rs VAULT_TOKEN && export VAULT_TOKEN
          - ${program} token revoke -address=${leader.address} -accessor ACCESSOR
          - ${program} token revoke -address=${leader.address} -self
        labels: { done: It gets a 403 }
        help:
          - >-
            - An accessor from an audit log is only a hash, and revokes nothing even if Vault reports success.
            `sealwatch audit-log search` finds the real one. Do not paste it into Slack.
          - >-
            - A token with thousands of children works for minutes, because they go first.
            `token renew -increment=1s -accessor ACCESSOR` expires it at once, unless it is periodic or not renewable.

  - id: prefix
    title: Which lease prefix?
    summary: Or revoke the leases of one role or user.
    byHand: ["${program} lease revoke -sync -prefix PREFIX"]
    when: measure == "one prefix"
    ask: >-
      Type it down to the role or user: `database/creds/readonly`, `auth/userpass/login/alice`. A namespace goes in
      front. Cut off the source first: an attacker who can still log in gets new leases.
    answer: { type: string, pattern: '[^\s/][^\s]{0,200}' }
  - id: revoke_prefix
    title: Revoke these leases
    needs: prefix
    do: vault.revoke-prefix
    with: { prefix: "${steps.prefix.answer}" }

  - id: method
    title: Which auth method?
    summary: Or slow down the logins of an auth method, or disable it. Disabling deletes its roles for good.
    when: measure == "one auth method"
    ask: Type its path without `auth/`, like `userpass` or `oidc/staff`. In a namespace, `NAMESPACE/auth/userpass`.
    answer: { type: string, pattern: '[^\s/][^\s]{0,100}' }
  - id: mounted
    title: Find the auth method
    needs: method
    check: vault.auth-method
    with: &method { path: "${steps.method.answer}" }
    expect: result.exists
    otherwise:
      finish: stopped
      say: >-
        No auth method has the path `${steps.method.answer}`. There are ${result.paths + result.elsewhere}. Nothing was
        changed. Start the runbook emergency-seal again.
      offer: emergency-seal
  - id: how
    title: Slow it down, or disable it?
    needs: mounted
    ask: |
      - Slowing down *does not lock the attacker out*: each address still gets one request to ${mounted.mount} every 3 minutes, per serving node, and tokens stay valid. It limits you too, so first destroy the stolen secret ID or change the password.
      - Disabling revokes all its tokens, and deletes its configuration and roles for good.
    answer: { type: enum, options: [block, disable] }
    labels: { block: Slow down logins, disable: Disable and delete it }
  - id: block
    title: Slow down its logins
    needs: { how: block }
    do: vault.rate-limit-quota-set
    with: { name: sealwatch-emergency, path: "${mounted.mount}/", rate: 1, interval_seconds: 180, strict: true }
  - id: replication
    title: Does it reach other clusters?
    needs: { how: disable }
    check: vault.replication-peers
    expect: result.peers == ""
    otherwise: { say: "*It is disabled there too.* For a local auth method, that applies only to DR secondaries." }
  - id: disable
    title: Disable the auth method
    needs: { how: disable }
    remedy:
      kind: discard
      typed: true
      irreversible: Disabling ${mounted.mount} deletes its roles and configuration for good, and logs out all its users.
    ifSkipped: ${mounted.mount} stays as it is, so the attacker can still log in.
    rollback: Enable the auth method again, and recreate its configuration and roles from what you saved.
    manual: >-
      *Command 3 deletes the roles and configuration of ${mounted.mount}*, logs out all its users, and can take minutes.
      First make sure that you have another login, and save what commands 1 and 2 show. They omit the method's own
      secrets, such as a bind password: get those from their source.
    textFirst: true
    help: From Vault 2.0, key shares make a root token only with a login or `enable_unauthenticated_access = ["generate-root"]`.
    commands:
      - when: mounted.namespace == ""
        run: ${program} auth list -address=${leader.address} -detailed
      - else: ${program} auth list -address=${leader.address} -namespace=${mounted.namespace} -detailed
      - when: mounted.namespace == ""
        run: ${program} list -address=${leader.address} ${mounted.roles_path}
      - else: ${program} list -address=${leader.address} -namespace=${mounted.namespace} ${mounted.roles_path}
      - when: mounted.namespace == ""
        run: ${program} auth disable -address=${leader.address} ${mounted.name}
      - else: ${program} auth disable -address=${leader.address} -namespace=${mounted.namespace} ${mounted.name}
    watch:
      check: vault.auth-method
      with: *method
      until: &disabled "!result.exists || result.mount != mounted.mount"

  - id: enough
    title: Is the attacker locked out?
    summary: Check the audit log. If the attacker is locked out, the run ends here.
    when: measure != "seal everything"
    ask:
      - { when: "!took_measure", say: "*This run has revoked and limited nothing.*" }
      - { elseWhen: has(steps.block), say: "*Their tokens still work, and they can log in every 3 minutes.*" }
      - sealwatch cannot tell. Check the last five minutes of the audit log for their requests.
    answer: { type: enum, options: [it is over, seal everything] }
    labels: { it is over: "Yes, end this run", seal everything: "No, seal the cluster" }
    help:
      - only: vault
        say: >-
          Vault Enterprise 2 can accept external JWTs, which cannot be revoked. Set `enabled=false` on the issuer's
          profile in `sys/config/oauth-resource-server`.
  - id: not_sealed
    title: No seal is needed
    when: it_is_over
    finish: resolved
    say:
      - A person confirmed that the attacker is locked out; sealwatch has not verified it.
      - Find the secrets that the attacker read with `sealwatch audit-log search`, and change them where they are used.
      - needs: block
        say: >-
          The quota sealwatch-emergency still slows down ${mounted.mount}, whose tokens stay valid. Once the way in is
          closed: `${program} delete -address=${leader.address} sys/quotas/rate-limit/sealwatch-emergency`.
      - { needs: disable, say: "Recreate the roles of ${mounted.mount} before people need them." }
goal:
  - check: vault.quota
    when: it_is_over && has(steps.block)
    with: { name: sealwatch-emergency }
    expect: result.exists
    shows: { yes: The quota is set., no: "the quota sealwatch-emergency is gone, so logins are not limited." }
  - check: vault.auth-method
    when: it_is_over && has(steps.disable)
    with: *method
    expect: *disabled
    shows: { yes: "${mounted.mount} is disabled.", no: "${mounted.mount} is enabled again." }
  - check: vault.leader
    when: it_is_over && !took_measure
    expect: took_measure
    shows:
      yes: A measure was taken.
      no:
        - say: this run revoked and limited nothing, so the attacker may still have access. Start the runbook emergency-seal again.
          offer: emergency-seal
names:
  measure: steps.?measure.?answer.orValue("seal everything")
  took_measure: >-
    has(steps.revoke_tokens) || has(steps.by_hand) || has(steps.revoke_prefix) || has(steps.block) || has(steps.disable)
