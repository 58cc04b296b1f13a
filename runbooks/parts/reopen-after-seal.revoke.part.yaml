# Revokes the attacker's access as soon as a node is active.
steps:
  - id: revocation
    repeat:
      until: "!revoking_interrupted"
      max: 20
      remember:
        list: list_name
        prefix: prefix
        list_revoked: string(list_is_revoked)
        prefix_revoked: string(prefix_is_revoked)
    steps:
      - { id: opened, title: "Is a quorum unsealed?", check: vault.cluster-nodes }
      - id: led
        title: Wait for a leader
        when: steps.opened.majority
        wait: vault.leader
        until: result.known
        every: 1s
        timeout: 1m
        onFailure: continue
      - use: recovery-loop
        prefix: quorum_
        when: "!has(steps.led) && !dry_run"
        with: { goal: leader, reopening: true }
      - { id: active, title: "Which node is active?", check: vault.leader }
      - id: revoking
        phase: Revoke
        stop:
          check: vault.leader
          when: leads_on && !result.known
          say: ${inputs.cluster} has no leader. Keep clients out.
          ends: block
        steps:
          - id: how_to_list
            title: Find the stolen tokens
            when: steps.revocation.list == ""
            say: |
              To list the attacker's tokens, log in as a Vault admin and run this as sealwatch's user, beside its configuration:
              ```
              ${program} print token | sealwatch audit-log search --cluster ${inputs.cluster} --token-file - --file AUDIT_LOG --accessor HASH_IN_THE_LOG --list leaked-${formatDate(now, "HHmmss")}
              ```
          - id: which_list
            title: Which tokens were stolen?
            when: steps.revocation.list == ""
            ask: Name the list from that command, or answer `none`.
            answer: { type: string, pattern: "[a-z0-9][a-z0-9_-]{0,62}", default: none }
          - id: listed
            title: Read the list
            when: steps.revocation.list_revoked != "true" && !(list_name in ["", "none"])
            check: investigation.list
            with: { list: "${list_name}" }
            expect: result.found && result.count > 0
            fold: false
            shows:
              yes:
                - '${count(result.count, "token")}: ${result.names}.'
                - when: result.unresolved > 0
                  say: >-
                    It omits ${count(result.unresolved, "accessor")} of the log: expired, in another namespace, or batch tokens,
                    which work until they expire or their parent is revoked.
              no: The list `${list_name}` is missing or empty. Make it and retry, or skip this step.
          - id: prefix
            title: Revoke all leases of a role or user?
            when: steps.revocation.prefix == ""
            ask: Type the exact prefix, like `database/creds/readonly` or `auth/userpass/login/alice`, or answer `none`.
            answer: { type: string, pattern: '[^\s/][^\s]{0,200}', default: none }
          - id: revoke_list
            title: Revoke the listed tokens
            needs: listed
            do: vault.revoke-list
            with: { list: "${list_name}" }
          - id: revoke_prefix
            title: Revoke these leases
            when: steps.revocation.prefix_revoked != "true" && !(prefix in ["", "none"])
            do: vault.revoke-prefix
            with: { prefix: "${prefix}" }
          - id: by_hand
            title: Revoke the attacker's remaining access
            manual:
              - when: "!list_is_revoked && !prefix_is_revoked"
                say: "*sealwatch has revoked nothing.*"
              - |
                Revoke or delete what they may hold:
                - root tokens, and tokens that the search could not resolve
                - logins of a compromised role or user
                - policies, roles, users and entities that they wrote
                - wrapping tokens and AppRole secret IDs
              - only: vault
                say: "- external JWTs (Enterprise 2): set `enabled=false` on the issuer's profile in `sys/config/oauth-resource-server`"
            secrets: true
            commands:
              - ${program} token revoke -address=${leader.address} -accessor ACCESSOR
              - ${program} policy list -address=${leader.address}
              - ${program} auth list -address=${leader.address}
              - ${program} audit list -address=${leader.address}
            labels: { done: Nothing is left }
          - id: keyring
            title: Read the encryption key's term
            needs: { storage: "yes" }
            check: vault.key-status
          - id: rotate
            title: Rotate the encryption key
            needs: keyring
            do: vault.rotate-keyring
            with: { term: "${steps.keyring.term}" }
