# Limits a noisy client until its owner has fixed it.
steps:
  - id: caller
    title: Who makes the requests?
    check: cluster.busiest-caller
    with: { of: requests, mount: '${steps.?measure.?client_mount.orValue("")}' }
  - id: limit
    title: Rate limit `${measured.client_mount}`
    when: earlier.quota == ""
    do: vault.rate-limit-quota-set
    with:
      name: high-latency
      path: ${measured.client_mount}
      rate: ${measured.mount_limit}
      interval_seconds: 1
      strict: true
  - id: limited
    title: Wait for the load to drop
    needs: limit
    wait: vault.latency
    until: result.cause != "client"
    timeout: 2m
  - id: repair_client
    title: Have the client fixed
    commands: [{ when: "!knows_caller", run: sealwatch audit-log search --file AUDIT_LOG --from 15m }]
    manual:
      - { when: knows_caller, say: "${steps.caller.says}" }
      - else: Find the client in the audit log of `${measured.node}`.
      - Ask its owner to cache secrets, renew tokens instead of logging in, and back off after errors.
      - when: quota != ""
        say: >-
          Until then every address, healthy clients included, gets 429 above ${quota}.
          The next step removes that quota.
      - else: It is not rate limited.
    secrets: true
    help: >-
      Look for ${client}: the name is the start of its `entity_id` or `client_id`. For tokens without an
      entity it is a hash of their policies, which several applications may share.
    labels: { done: Client is fixed }
  - id: unlimit
    title: Remove the quota
    when: quota != ""
    do: vault.rate-limit-quota-clear
    with: { name: high-latency }
names:
  knows_caller: has(steps.caller) && steps.caller.found
