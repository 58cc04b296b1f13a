# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: exporter-token
inputs: { cluster: prod }
tests:
  - name: a token that expires is replaced, at first with the wrong policy, and the old one is revoked
    cluster: &ending { faults: [{ ownToken: { state: ending } }] }
    changes:
      - { when: replace, after: 3s, do: [{ ownToken: { state: too-small, replaced: true } }] }
      - { when: replace, after: 9s, do: [&good { ownToken: { state: good, replaced: true } }] }
      - { when: revoke, after: 3s, do: [&revoked { ownToken: { oldRevoked: true } }] }
    people:
      - &for_runbooks { at: use, answer: runbooks too }
      - &new_token { at: how, answer: a new token }
    expect:
      reaches: [replace, revoke, still]
      outcome: resolved
      says:
        - expires in 1d, and nothing renews it
        - Or try to renew the old token
        - its policy lacks sys/metrics.
        - The old token is gone
      commands: ["sealwatch policy all | bao policy write -address=https://vault-0.prod.example:8200 sealwatch-all -"]

  - name: a refused token in a variable needs a restart, and there is none to revoke
    cluster: { faults: [{ deny: reading }, { ownToken: { from: variable, state: refused } }] }
    changes: [&replaced { when: replace, after: 3s, do: [*good] }]
    people: [{ at: use, skip: no idea }, { at: how, skip: no idea }]
    expect:
      reaches: [replace, done]
      neverReaches: [old, revoke, still, login]
      outcome: resolved
      says: [token is refused, "*restart sealwatch*"]
      saysNot: [old token]

  - name: a root token gives way to AppRole, and sealwatch may not look the old one up
    cluster: { faults: [{ deny: reading }, { ownToken: { state: root } }] }
    changes: [{ when: approle, after: 3s, do: [{ ownToken: { from: approle } }, *good] }]
    people:
      - &for_metrics { at: use, answer: metrics only }
      - { at: how, answer: AppRole }
      - { at: revoke_unseen, confirm: true }
    expect:
      reaches: [approle, done]
      neverReaches: [replace, revoke, role]
      failures: [{ step: old, reason: denied }]
      outcome: resolved
      says: [make sure that an administrator can log in, cannot see whether the old token is revoked]

  - name: the old token is kept for another program
    cluster: *ending
    changes: [*replaced]
    people: [*for_metrics, *new_token, { at: revoke, skip: the backup job uses it }]
    expect:
      reaches: [replace, done]
      outcome: resolved
      says: [The old token is still valid.]

  - name: the new token ends with the old one
    cluster: { faults: [{ deny: reading }, { ownToken: { state: ending } }] }
    changes: [*replaced, { when: revoke_unseen, do: [{ ownToken: { state: refused } }] }]
    people: [*for_metrics, *new_token, { at: revoke_unseen, skip: done already }]
    expect:
      reaches: [replace, still]
      neverReaches: [revoke]
      failures: [{ step: old, reason: denied }]
      outcome: stopped
      says: [may have been a child of the old one.]

  - name: an agent writes the missing file again
    cluster: { faults: [{ ownToken: { state: unreadable } }] }
    changes: [{ when: agent, after: 3s, do: [{ ownToken: { state: short-lived } }] }]
    people: [*for_metrics, &by_agent { at: how, answer: an agent writes it }]
    expect:
      reaches: [agent, done]
      neverReaches: [replace]
      outcome: resolved
      says: [secret is missing, did not see the agent renew the token]

  - name: a policy that is out of date is written again
    cluster: &outdated { faults: [{ ownToken: { state: too-small, policy: sealwatch-exporter } }] }
    changes: [{ when: rewrite, after: 3s, do: [&mended { ownToken: { state: good } }] }]
    people: [*for_metrics]
    expect: { reaches: [rewrite, done], neverReaches: [how, replace], outcome: resolved, saysNot: [old token] }

  - name: a login that fails gets a new secret id
    cluster: { faults: [{ ownToken: { from: approle, state: refused } }] }
    changes: [{ when: login, after: 3s, do: [*mended] }]
    expect:
      { reaches: [login, done], neverReaches: [use, rewrite], outcome: resolved, says: [login fails, lifts the lock] }

  - name: a login by certificate fails
    cluster: { faults: [{ ownToken: { from: cert, state: refused } }] }
    changes: [{ when: login, after: 3s, do: [*mended] }]
    expect:
      outcome: resolved
      saysNot: [JWT]
      commands: ["bao read -address=https://vault-0.prod.example:8200 auth/cert/certs/sealwatch"]

  - name: a login's role lacks the policy
    cluster: &small_role { faults: [{ ownToken: { from: kubernetes, state: too-small } }] }
    changes: [{ when: role, after: 3s, do: [*good] }]
    people: [*for_metrics]
    expect: { reaches: [role, done], neverReaches: [rewrite, login], outcome: resolved, says: [logs in by kubernetes] }

  - name: the new token is skipped
    cluster: *ending
    people: [*for_metrics, *new_token, { at: replace, skip: tomorrow }]
    expect: { reaches: [again], neverReaches: [revoke], outcome: stopped, says: [not fixed yet] }

  - name: the agent is skipped
    cluster: *ending
    people: [*for_metrics, *by_agent, { at: agent, skip: tomorrow }]
    expect: { reaches: [again], neverReaches: [revoke], outcome: stopped }

  - name: the policy is skipped
    cluster: *outdated
    people: [*for_metrics, { at: rewrite, skip: tomorrow }]
    expect: { reaches: [again], neverReaches: [revoke], outcome: stopped }

  - name: a cluster without a token stays without
    cluster: { faults: [{ ownToken: { from: none } }] }
    people: [*for_metrics, { at: approle, skip: it needs none }]
    expect:
      { reaches: [again], neverReaches: [rewrite, revoke], outcome: stopped, says: [has neither `token` nor `auth`] }

  - name: the login by JWT is skipped
    cluster: { faults: [{ ownToken: { from: jwt, state: refused } }] }
    people: [{ at: login, skip: tomorrow }]
    expect:
      reaches: [again]
      neverReaches: [revoke]
      outcome: stopped
      commands: ["bao read -address=https://vault-0.prod.example:8200 auth/jwt/role/sealwatch"]

  - name: the role is skipped
    cluster: *small_role
    people: [*for_metrics, { at: role, skip: tomorrow }]
    expect: { reaches: [again], neverReaches: [revoke], outcome: stopped }

  - name: the run is aborted
    cluster: *ending
    people: [{ at: use, abort: tomorrow }]
    expect: { neverReaches: [replace], outcome: aborted }

  - name: a good token is not the trouble
    expect: { reaches: [fine], neverReaches: [replace], outcome: stopped, says: [sealwatch doctor] }

  - name: a sealed cluster refuses every token
    cluster: { faults: [{ seal: [vault-0, vault-1, vault-2] }] }
    expect:
      { reaches: [leaderless], neverReaches: [replace], outcome: stopped, says: [Do not replace sealwatch's token.] }
