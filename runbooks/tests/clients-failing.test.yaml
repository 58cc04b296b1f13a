# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: clients-failing
inputs: { cluster: prod }
tests:
  - name: nothing fails, and no cause is made up
    cluster: { faults: [{ pki: good }] }
    expect:
      neverReaches: [status, fix, fix_unwatched]
      outcome: stopped
      says: [start this runbook again with its path]

  - name: a mount that works is not blamed
    inputs: { mount: /pki }
    cluster: { faults: [{ pki: good }, { backend: refuses }] }
    expect:
      reaches: [status, log, nothing]
      outcome: stopped
      says: ["No request to `pki/` hangs"]

  - name: nobody leads because nodes are sealed
    cluster: { faults: [{ seal: [vault-1, vault-2] }] }
    expect:
      reaches: [leaderless]
      outcome: stopped
      says: [Start the runbook recover-cluster.]

  - name: a role's TTL reaches past its issuer, and a new issuer ends that
    cluster: { faults: [{ pki: issuer too short }] }
    changes: [{ when: fix, after: 1m, do: [{ pki: good }] }]
    expect:
      neverReaches: [log, fix_unwatched]
      outcome: resolved
      says: ["role web of pki/ cannot issue since", "its TTL of 1d reaches past the issuer's expiry"]
      commands: [bao write pki/config/issuers default=NEW_ISSUER]

  - name: a published CRL has expired, and skipping the fix resolves nothing
    cluster: { faults: [{ pki: crl expired }] }
    people: [{ at: fix, skip: not my PKI }]
    expect:
      outcome: stopped
      says: ["CRL of issuer root of pki/ expired on", Not fixed]
      commands: [bao read pki/crl/rotate]

  - name: OpenBao 2.7 has no LDAP plugin to load
    cluster: { faults: [{ mount: ldap }] }
    changes: [{ when: fix, after: 1m, do: [{ upgrade: { vault-1: 2.6.2 } }, { unseal: vault-1 }, { lead: vault-1 }] }]
    expect:
      outcome: resolved
      says: ["auth/ldap/ fails: its plugin is not loaded.", Do not disable the mount]
      commands: [bao plugin reload -mounts=auth/ldap/]

  - name: the log says that the database refuses Vault's password
    inputs: { mount: database/creds/app }
    cluster: { faults: [{ backend: refuses }] }
    changes: [{ when: fix_unwatched, after: 1m, do: [{ backend: works }] }]
    people: [{ at: fix_unwatched, confirm: true, after: 2m }]
    expect:
      outcome: resolved
      says: [password authentication failed for user]
      commands: [bao write database/config/orders password=@FILE]

  - name: a person's word does not count while the log still has the error
    inputs: { mount: database }
    cluster: { faults: [{ backend: refuses }] }
    people: [{ at: fix_unwatched, confirm: true }]
    expect:
      outcome: stopped
      says: [the log still has]

  - name: requests hang at a mount that nobody named
    cluster: { faults: [{ backend: hangs }] }
    people: [{ at: fix_unwatched, skip: not my database }]
    expect:
      neverReaches: [log]
      outcome: stopped
      says: ["wait for orders (db.example:5432), the oldest for 44s", Do not step down, still hang]

  - name: the path is no mount
    inputs: { mount: databse }
    people: [{ at: fix_unwatched, abort: a typing mistake }]
    expect:
      outcome: aborted
      says: [Nothing is mounted at databse/.]

  - name: the token may read nothing, so nothing is called healthy
    inputs: { mount: database }
    cluster: { faults: [{ backend: refuses }, { deny: reading }] }
    expect:
      reaches: [nothing]
      outcome: stopped
      says: [Not known whether clients fail]

  - name: the evidence cannot be read, and the diagnosis still leads to the fix
    cluster: { faults: [{ pki: issuer too short }] }
    changes:
      - { when: waiting, do: [{ audit: fails }] }
      - { when: fix, after: 1m, do: [{ audit: works }, { pki: good }] }
    expect:
      failures:
        [
          { step: waiting, reason: server-error },
          { step: status, reason: server-error },
          { step: log, reason: server-error },
        ]
      outcome: resolved
      says: [Create or import a new issuer]

  - name: a deleted secret is undeleted, and its reader succeeds again
    cluster: { faults: [{ caller: secret-deleted }] }
    changes: [{ when: fix_caller, after: 1m, do: [{ caller: succeeds }] }]
    expect:
      neverReaches: [log, fix, fix_unwatched]
      outcome: resolved
      commands: [sealwatch why --cluster prod]

  - name: an expired secret ID is replaced, and then its role is unlocked
    cluster: { faults: [{ caller: secret-id-expired }] }
    changes: [{ when: fix_caller, after: 1m, do: [{ caller: succeeds }] }]
    expect:
      outcome: resolved
      commands: [sealwatch why --cluster prod]

  - name: changed settings are restored, and another caller's failure is left to the next run
    cluster: { faults: [{ caller: changed }] }
    changes: [{ when: fix_caller, after: 1m, do: [{ caller: only-others-fail }] }]
    expect:
      reaches: [more]
      outcome: resolved
      commands: [bao read -format=json sys/locked-users]

  - name: a policy that is not restored resolves nothing
    cluster: { faults: [{ caller: policy-changed }] }
    people: [{ at: fix_caller, skip: the change was intended }]
    expect:
      outcome: stopped
      says: [Not fixed]

  - name: a caller that gives up has not recovered
    cluster: { faults: [{ caller: token-expired }] }
    changes: [{ when: fix_caller, after: 1m, do: [{ caller: gave-up }] }]
    people: [{ at: fix_caller, skip: it runs again tomorrow, after: 5m }]
    expect:
      outcome: stopped
      says: [Not verified]

  - name: a failing caller at another mount does not replace the wanted one
    inputs: { mount: pki }
    cluster: { faults: [{ pki: issuer too short }, { caller: lease-ended }] }
    changes: [{ when: fix, after: 1m, do: [{ pki: good }] }]
    expect:
      neverReaches: [fix_caller]
      outcome: resolved

  - name: the injector's webhook has no CA, and pods were created meanwhile
    cluster: { faults: [{ delivery: no ca }] }
    changes: [{ when: fix_delivery, after: 1m, do: [{ delivery: works }] }]
    people: [{ at: recreate_pods, confirm: true }]
    expect:
      reaches: [recreate_pods]
      outcome: resolved
      commands: [kubectl rollout restart -n vault deployment/vault-agent-injector]

  - name: pods are not recreated while the injector is down
    cluster: { faults: [{ delivery: injector down }] }
    people: [{ at: fix_delivery, skip: not mine }]
    expect: { neverReaches: [recreate_pods], outcome: stopped }

  - name: a store's alert goes before another failure, and a secret still fails afterwards
    inputs: { alert: VaultSecretStoreFailing }
    cluster: { faults: [{ delivery: store fails }, { pki: issuer too short }] }
    changes: [{ when: fix_delivery, after: 1m, do: [{ delivery: secret fails }] }]
    expect:
      reaches: [more_delivery]
      neverReaches: [fix, recreate_pods]
      outcome: resolved
      says: [permission denied, shop/database]

  - name: a failure in Vault goes before a secret that is not synced
    cluster: { faults: [{ delivery: secret fails }, { pki: issuer too short }] }
    changes: [{ when: fix, after: 1m, do: [{ pki: good }] }]
    expect: { neverReaches: [fix_delivery], outcome: resolved }

  - name: no store points at this cluster
    cluster: { faults: [{ delivery: no store }] }
    expect: { outcome: stopped, says: [secretDelivery.addresses] }

  - name: it is not resolved while pods may lack their agent
    cluster: { faults: [{ delivery: no ca }] }
    changes: [{ when: fix_delivery, after: 1m, do: [{ delivery: works }] }]
    people: [{ at: recreate_pods, skip: later }]
    expect: { outcome: stopped }

  - name: a slow Kubernetes API does not hold up the fix of a failure in Vault
    cluster: { faults: [{ delivery: times out }, { pki: issuer too short }] }
    changes: [{ when: fix, after: 1m, do: [{ pki: good }] }]
    expect: { failures: [{ step: delivery, reason: timeout }], outcome: resolved }
